/**
 * Replays a trigger over stored history. Evaluating every minute of a month for all hosts would take hours. However, a
 * condition that must hold for half an hour also holds at some multiple of half an hour, so a coarse search checks only
 * those times first. Each minute around the hits is then evaluated, but only for the matching hosts.
 */
import { findFirstIndex } from "../../core/base/first-index.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertLabels, Severity } from "../../core/model/alerts/alert.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { Labels } from "../../core/promql/labels.js";
import type { TriggerConfig } from "../config.js";
import { splitIntoVariants, type VariantConfig } from "../definition/variants.js";
import {
  buildQuery,
  restrictToHosts,
  toDataCheck,
  toDecidabilityCheck,
  toNecessaryCondition,
  usesHistory,
} from "./expressions.js";

/** Maximum number of steps per query. At this limit, the result for a thousand hosts takes 15 MB. */
const STEPS_MAX = 1_440;
/** Query span for conditions over a time range, which have to read every sample. */
const LOOKBACK_SPAN_MS = DAY_MS;
/** Query span for the minute-by-minute evaluation around coarse search hits. */
const FINE_SPAN_MS = 6 * HOUR_MS;
/** Minimum query span. If a query is still too large at this span, shortening it further does not help. */
const SPAN_MS_MIN = HOUR_MS;
const COARSE_MS_MAX = HOUR_MS;

export interface ReplaySeries {
  /** Labels without the metric name. */
  readonly labels: { entries(): Iterable<readonly [string, string]> };
  /** 1 for each step that has a value, otherwise 0. */
  readonly present: Uint8Array;
}

export interface ReplayRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** Runs a range query. Rejects with a QueryError if the query is too large. */
export type RangeQuery = (query: string, range: ReplayRange) => Promise<readonly ReplaySeries[]>;

export interface ReplayedTrigger {
  readonly trigger: TriggerConfig;
  readonly incidents: readonly ReplayedIncident[];
  /**
   * The first time at which there was enough data to evaluate the condition for any series; undefined if there never
   * was.
   */
  readonly knownFromMs: number | undefined;
}

/**
 * Replays a trigger over a time range and returns the incidents that it would have caused.
 * @param onProgress receives the progress as a fraction between 0 and 1
 */
export async function replayTrigger(
  trigger: TriggerConfig,
  range: ReplayRange,
  runQuery: RangeQuery,
  onProgress: (done: number) => void = () => {},
): Promise<ReplayedTrigger> {
  const variants = splitIntoVariants(trigger);
  const replayed: ReplayedTrigger[] = [];
  for (const variant of variants) {
    const replay = new VariantReplay(trigger, variant, range, runQuery);
    replayed.push(await replay.run((done) => onProgress((replayed.length + done) / variants.length)));
  }
  const knownFromMs = Math.min(...replayed.map((result) => result.knownFromMs ?? Number.POSITIVE_INFINITY));
  return {
    trigger,
    incidents: replayed.flatMap(({ incidents }) => incidents).sort((a, b) => a.fromMs - b.fromMs),
    knownFromMs: Number.isFinite(knownFromMs) ? knownFromMs : undefined,
  };
}

interface MatchedSeries {
  readonly labels: Labels;
  /** 1 for each step that has a value, otherwise 0. */
  readonly present: Uint8Array;
}

/** Matched series, by label key. */
type Matches = ReadonlyMap<string, MatchedSeries>;

const identity = (expression: Expression) => expression;

/** Functions that derive query expressions from a condition. */
const TRANSFORMS = {
  when: identity,
  recover: identity,
  decidable: toDecidabilityCheck,
  necessary: toNecessaryCondition,
} as const;

/** Times at which a coarse search found that a condition holds. */
interface Hits {
  readonly labels: Labels;
  readonly timesMs: number[];
}

class VariantReplay {
  readonly #trigger: TriggerConfig;
  readonly #variant: VariantConfig;
  readonly #range: ReplayRange;
  readonly #runQuery: RangeQuery;
  /** Time between two steps of the coarse search. */
  readonly #coarseMs: number;
  readonly #timelines = new Map<string, AlertTimeline>();

  constructor(trigger: TriggerConfig, variant: VariantConfig, range: ReplayRange, runQuery: RangeQuery) {
    this.#trigger = trigger;
    this.#variant = variant;
    this.#range = range;
    this.#runQuery = runQuery;
    const steps = Math.floor(Math.min(variant.forMs, COARSE_MS_MAX) / range.stepMs);
    this.#coarseMs = Math.max(1, steps) * range.stepMs;
  }

  async run(onProgress: (done: number) => void): Promise<ReplayedTrigger> {
    const { fromMs, toMs, stepMs } = this.#range;
    const toProgress = (timeMs: number) => Math.min(1, (timeMs - fromMs) / (toMs - fromMs));
    const knownFromMs = await this.#findDataStart();
    if (knownFromMs !== undefined) {
      const dataRange = { fromMs: knownFromMs, toMs, stepMs };
      const hits = new Map<string, Hits>();
      await this.#forEachSpan({ ...dataRange, stepMs: this.#coarseMs }, STEPS_MAX * this.#coarseMs, async (span) => {
        addHits(hits, await this.#find("necessary", span), span);
        onProgress(toProgress(span.toMs) / 2);
      });
      await this.#forEachSpan(dataRange, FINE_SPAN_MS, async (span) => {
        await this.#evaluateSpan(hits, span);
        onProgress((1 + toProgress(span.toMs)) / 2);
      });
    }
    const incidents = [...this.#timelines.values()].flatMap((timeline) => timeline.incidents);
    return { trigger: this.#trigger, incidents, knownFromMs };
  }

  /**
   * Finds the first time for which the condition has data. Checks at one-minute resolution, because a new collector may
   * have less history than one coarse step.
   */
  async #findDataStart(): Promise<number | undefined> {
    const { when, on } = this.#variant;
    const needed = toDataCheck(when.expression);
    if (needed === undefined) return this.#range.fromMs;
    const query = buildQuery(needed, when, on);
    let foundMs: number | undefined;
    await this.#forEachSpan(this.#range, DAY_MS, async (span) => {
      if (foundMs !== undefined) return;
      const step = (await this.#runQuery(query, span))[0]?.present.indexOf(1) ?? -1;
      if (step >= 0) foundMs = span.fromMs + step * span.stepMs;
    });
    return foundMs;
  }

  /**
   * Evaluates each step of a span for the series that may be pending or firing during it. Leaves the state unchanged if
   * a query fails.
   */
  async #evaluateSpan(hits: ReadonlyMap<string, Hits>, span: ReplayRange): Promise<void> {
    const [firstMs, lastMs] = [span.fromMs - this.#coarseMs, span.toMs + this.#coarseMs];
    const series = new Map<string, Labels>();
    for (const [key, { labels, timesMs }] of hits) {
      const next = findFirstIndex(0, timesMs.length, (i) => (timesMs[i] as number) >= firstMs);
      const isNear = (timesMs[next] ?? Number.POSITIVE_INFINITY) <= lastMs;
      if (isNear || this.#timelines.get(key)?.isActive === true) series.set(key, labels);
    }
    if (series.size === 0) return;
    const candidates = [...series.values()];
    const holds = await this.#find("when", span, candidates);
    const known = await this.#find("decidable", span, candidates);
    const recovers = this.#variant.recover === undefined ? undefined : await this.#find("recover", span, candidates);
    const isPresent = (matches: Matches, key: string, step: number) => matches.get(key)?.present[step] === 1;
    for (const [key, labels] of series) {
      const timeline = getOrInsert(this.#timelines, key, () => {
        return new AlertTimeline({ ...this.#trigger, ...this.#variant }, labels.toObject());
      });
      for (let step = 0, timeMs = span.fromMs; timeMs <= span.toMs; step++, timeMs += span.stepMs) {
        timeline.step(timeMs, {
          holds: isPresent(holds, key, step),
          isKnown: isPresent(known, key, step),
          recovers: recovers === undefined || isPresent(recovers, key, step),
        });
      }
    }
  }

  /**
   * Queries an expression derived from the condition.
   * @param series if given, only these series are needed
   */
  async #find(kind: keyof typeof TRANSFORMS, range: ReplayRange, series: readonly Labels[] = []): Promise<Matches> {
    const { when, recover, on } = this.#variant;
    const condition = kind === "recover" ? (recover ?? when) : when;
    const expression = restrictToHosts(TRANSFORMS[kind](condition.expression), series);
    const matches = await this.#runQuery(buildQuery(expression, condition, on), range);
    return new Map(
      matches.map(({ labels: entries, present }) => {
        const labels = Labels.of(entries.entries());
        return [labels.key, { labels, present }];
      }),
    );
  }

  /** Processes a range in spans that are small enough for the collector to handle. */
  async #forEachSpan(
    { fromMs, toMs, stepMs }: ReplayRange,
    longestMs: number,
    work: (span: ReplayRange) => Promise<void>,
  ): Promise<void> {
    const looksFarBack = usesHistory(toNecessaryCondition(this.#variant.when.expression));
    let lengthMs = looksFarBack ? Math.min(longestMs, LOOKBACK_SPAN_MS) : longestMs;
    for (let startMs = fromMs; startMs <= toMs; ) {
      const steps = Math.max(0, Math.floor((Math.min(startMs + lengthMs - stepMs, toMs) - startMs) / stepMs));
      const endMs = startMs + steps * stepMs;
      try {
        await work({ fromMs: startMs, toMs: endMs, stepMs });
      } catch (error) {
        const isTooLarge = error instanceof QueryError && (error.reason === "limit" || error.reason === "timeout");
        if (!isTooLarge || lengthMs <= SPAN_MS_MIN) throw error;
        lengthMs /= 2;
        continue;
      }
      startMs = endMs + stepMs;
    }
  }
}

function addHits(hits: Map<string, Hits>, matches: Matches, { fromMs, stepMs }: ReplayRange): void {
  for (const [key, { labels, present }] of matches) {
    const entry = getOrInsert(hits, key, () => ({ labels, timesMs: [] }));
    for (let step = present.indexOf(1); step >= 0; step = present.indexOf(1, step + 1)) {
      entry.timesMs.push(fromMs + step * stepMs);
    }
  }
}

export interface ReplayedIncident {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly severity: Severity;
  /** When the alert fired, in epoch ms. */
  readonly fromMs: number;
  /** When the alert resolved; undefined if it is still firing at the end of the replay. */
  toMs: number | undefined;
}

/** The results of a trigger's conditions at one point in time. */
interface Observation {
  readonly holds: boolean;
  /** Whether there was enough data to evaluate the condition. */
  readonly isKnown: boolean;
  readonly recovers: boolean;
}

type TriggerTiming = Pick<TriggerConfig, "name" | "forMs" | "keepFiringMs" | "severity">;

/** Tracks the alert state of one series over time, using the same rules as engine/evaluator.ts. */
export class AlertTimeline {
  readonly incidents: ReplayedIncident[] = [];
  readonly #trigger: TriggerTiming;
  readonly #labels: AlertLabels;
  #activeAtMs: number | undefined;
  #firing: ReplayedIncident | undefined;
  #clearSinceMs: number | undefined;

  constructor(trigger: TriggerTiming, labels: AlertLabels) {
    this.#trigger = trigger;
    this.#labels = labels;
  }

  /** Whether the alert is pending or firing. */
  get isActive(): boolean {
    return this.#activeAtMs !== undefined || this.#firing !== undefined;
  }

  step(timeMs: number, { holds, isKnown, recovers }: Observation): void {
    const { name, forMs, severity, keepFiringMs = 0 } = this.#trigger;
    if (holds) {
      this.#clearSinceMs = undefined;
      if (this.#firing !== undefined) return;
      this.#activeAtMs ??= timeMs;
      if (timeMs - this.#activeAtMs < forMs) return;
      this.#firing = { trigger: name, labels: this.#labels, severity, fromMs: timeMs, toMs: undefined };
      this.incidents.push(this.#firing);
      return;
    }
    this.#activeAtMs = undefined;
    if (this.#firing === undefined || !isKnown || !recovers) return;
    this.#clearSinceMs ??= timeMs;
    if (timeMs - this.#clearSinceMs < keepFiringMs) return;
    this.#firing.toMs = timeMs;
    this.#firing = undefined;
    this.#clearSinceMs = undefined;
  }
}
