/**
 * Runs a trigger over stored history. Evaluating every minute of a month for all hosts would take hours. A condition that has
 * to hold for half an hour also holds at some full half hour, so only those times are searched first. Then each minute around
 * the hits is evaluated, only for the hosts that were found.
 */
import { firstIndex } from "../../core/base/first-index.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertLabels, Severity } from "../../core/model/alerts/alert.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { Labels } from "../../core/promql/labels.js";
import type { TriggerConfig } from "../config.js";
import { type VariantConfig, variantsOf } from "../definition/variants.js";
import { decidable, looksBack, necessary, ofHosts, queryText, recorded } from "./expressions.js";

/** Limit for one query: a thousand hosts with this many values each take 15 MB. */
const STEPS_MAX = 1_440;
/** For conditions that look back, because they read every sample. */
const BACK_SPAN_MS = DAY_MS;
/** For the minutes around hits. */
const CLOSE_SPAN_MS = 6 * HOUR_MS;
/** If a query is too large even for this time, shorter ones do not help. */
const SHORTEST_MS = HOUR_MS;
const COARSE_MS_MAX = HOUR_MS;

export interface ReplaySeries {
  /** Without the metric's name. */
  readonly labels: { entries(): Iterable<readonly [string, string]> };
  /** For each step, 1 if there is a value. */
  readonly present: Uint8Array;
}

export interface ReplayRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** Rejects with a QueryError if the query is too large. */
export type AskHistory = (query: string, range: ReplayRange) => Promise<readonly ReplaySeries[]>;

export interface ReplayedTrigger {
  readonly trigger: TriggerConfig;
  readonly incidents: readonly ReplayedIncident[];
  /** When its condition could first be decided anywhere; undefined if never. */
  readonly knownFromMs: number | undefined;
}

/** @param onProgress gets the completed share, from 0 to 1 */
export async function replayTrigger(
  trigger: TriggerConfig,
  range: ReplayRange,
  ask: AskHistory,
  onProgress: (done: number) => void = () => {},
): Promise<ReplayedTrigger> {
  const variants = variantsOf(trigger);
  const replayed: ReplayedTrigger[] = [];
  for (const variant of variants) {
    const replay = new VariantReplay(trigger, variant, range, ask);
    replayed.push(await replay.run((done) => onProgress((replayed.length + done) / variants.length)));
  }
  const knownFromMs = Math.min(...replayed.map((one) => one.knownFromMs ?? Number.POSITIVE_INFINITY));
  return {
    trigger,
    incidents: replayed.flatMap(({ incidents }) => incidents).sort((a, b) => a.fromMs - b.fromMs),
    knownFromMs: Number.isFinite(knownFromMs) ? knownFromMs : undefined,
  };
}

interface Found {
  readonly labels: Labels;
  /** By step. */
  readonly present: Uint8Array;
}

/** By the labels' key. */
type AllFound = ReadonlyMap<string, Found>;

const itself = (expression: Expression) => expression;

/** Expressions derived from a condition. */
const PARTS = { when: itself, recover: itself, decidable, necessary } as const;

/** Times at which a coarse search found that a condition holds. */
interface Hits {
  readonly labels: Labels;
  readonly timesMs: number[];
}

class VariantReplay {
  readonly #trigger: TriggerConfig;
  readonly #variant: VariantConfig;
  readonly #range: ReplayRange;
  readonly #ask: AskHistory;
  /** Time between two steps of the coarse search. */
  readonly #coarseMs: number;
  readonly #timelines = new Map<string, AlertTimeline>();

  constructor(trigger: TriggerConfig, variant: VariantConfig, range: ReplayRange, ask: AskHistory) {
    this.#trigger = trigger;
    this.#variant = variant;
    this.#range = range;
    this.#ask = ask;
    const steps = Math.floor(Math.min(variant.forMs, COARSE_MS_MAX) / range.stepMs);
    this.#coarseMs = Math.max(1, steps) * range.stepMs;
  }

  async run(onProgress: (done: number) => void): Promise<ReplayedTrigger> {
    const { fromMs, toMs, stepMs } = this.#range;
    const shareOf = (timeMs: number) => Math.min(1, (timeMs - fromMs) / (toMs - fromMs));
    const knownFromMs = await this.#learnSince();
    if (knownFromMs !== undefined) {
      const known = { fromMs: knownFromMs, toMs, stepMs };
      const hits = new Map<string, Hits>();
      await this.#inSpans({ ...known, stepMs: this.#coarseMs }, STEPS_MAX * this.#coarseMs, async (span) => {
        addHits(hits, await this.#find("necessary", span), span);
        onProgress(shareOf(span.toMs) / 2);
      });
      await this.#inSpans(known, CLOSE_SPAN_MS, async (span) => {
        await this.#follow(hits, span);
        onProgress((1 + shareOf(span.toMs)) / 2);
      });
    }
    const incidents = [...this.#timelines.values()].flatMap((timeline) => timeline.incidents);
    return { trigger: this.#trigger, incidents, knownFromMs };
  }

  /** Looks at each minute, because a new collector may have recorded less than one coarse step. */
  async #learnSince(): Promise<number | undefined> {
    const { when, on } = this.#variant;
    const needed = recorded(when.expression);
    if (needed === undefined) return this.#range.fromMs;
    const query = queryText(needed, when, on);
    let foundMs: number | undefined;
    await this.#inSpans(this.#range, DAY_MS, async (span) => {
      if (foundMs !== undefined) return;
      const step = (await this.#ask(query, span))[0]?.present.indexOf(1) ?? -1;
      if (step >= 0) foundMs = span.fromMs + step * span.stepMs;
    });
    return foundMs;
  }

  /** Evaluates each step of a span for the series that may be pending or firing in it. Changes nothing if a query fails. */
  async #follow(hits: ReadonlyMap<string, Hits>, span: ReplayRange): Promise<void> {
    const [firstMs, lastMs] = [span.fromMs - this.#coarseMs, span.toMs + this.#coarseMs];
    const series = new Map<string, Labels>();
    for (const [key, { labels, timesMs }] of hits) {
      const next = firstIndex(0, timesMs.length, (i) => (timesMs[i] as number) >= firstMs);
      const isNear = (timesMs[next] ?? Number.POSITIVE_INFINITY) <= lastMs;
      if (isNear || this.#timelines.get(key)?.isActive === true) series.set(key, labels);
    }
    if (series.size === 0) return;
    const of = [...series.values()];
    const holds = await this.#find("when", span, of);
    const known = await this.#find("decidable", span, of);
    const recovers = this.#variant.recover === undefined ? undefined : await this.#find("recover", span, of);
    const isPresent = (found: AllFound, key: string, step: number) => found.get(key)?.present[step] === 1;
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

  /** @param series if given, only these matter */
  async #find(what: keyof typeof PARTS, range: ReplayRange, series: readonly Labels[] = []): Promise<AllFound> {
    const { when, recover, on } = this.#variant;
    const condition = what === "recover" ? (recover ?? when) : when;
    const expression = ofHosts(PARTS[what](condition.expression), series);
    const found = await this.#ask(queryText(expression, condition, on), range);
    return new Map(
      found.map(({ labels: entries, present }) => {
        const labels = Labels.of(entries.entries());
        return [labels.key, { labels, present }];
      }),
    );
  }

  /** Works through a range in spans that the collector can answer. */
  async #inSpans(
    { fromMs, toMs, stepMs }: ReplayRange,
    longestMs: number,
    work: (span: ReplayRange) => Promise<void>,
  ): Promise<void> {
    const looksFarBack = looksBack(necessary(this.#variant.when.expression));
    let lengthMs = looksFarBack ? Math.min(longestMs, BACK_SPAN_MS) : longestMs;
    for (let startMs = fromMs; startMs <= toMs; ) {
      const steps = Math.max(0, Math.floor((Math.min(startMs + lengthMs - stepMs, toMs) - startMs) / stepMs));
      const endMs = startMs + steps * stepMs;
      try {
        await work({ fromMs: startMs, toMs: endMs, stepMs });
      } catch (error) {
        const isTooMuch = error instanceof QueryError && (error.reason === "limit" || error.reason === "timeout");
        if (!isTooMuch || lengthMs <= SHORTEST_MS) throw error;
        lengthMs /= 2;
        continue;
      }
      startMs = endMs + stepMs;
    }
  }
}

function addHits(hits: Map<string, Hits>, found: AllFound, { fromMs, stepMs }: ReplayRange): void {
  for (const [key, { labels, present }] of found) {
    const known = getOrInsert(hits, key, () => ({ labels, timesMs: [] }));
    for (let step = present.indexOf(1); step >= 0; step = present.indexOf(1, step + 1)) {
      known.timesMs.push(fromMs + step * stepMs);
    }
  }
}

export interface ReplayedIncident {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly severity: Severity;
  /** When it fired, epoch ms. */
  readonly fromMs: number;
  /** undefined if it still fires when the replay ends. */
  toMs: number | undefined;
}

/** Results of the conditions at one time. */
interface Observed {
  readonly holds: boolean;
  /** Whether there was enough data to decide. */
  readonly isKnown: boolean;
  readonly recovers: boolean;
}

type Timed = Pick<TriggerConfig, "name" | "forMs" | "keepFiringMs" | "severity">;

/** The alert state of one series over time, by the same rules as engine/evaluator.ts. */
export class AlertTimeline {
  readonly incidents: ReplayedIncident[] = [];
  readonly #trigger: Timed;
  readonly #labels: AlertLabels;
  #activeAtMs: number | undefined;
  #firing: ReplayedIncident | undefined;
  #clearSinceMs: number | undefined;

  constructor(trigger: Timed, labels: AlertLabels) {
    this.#trigger = trigger;
    this.#labels = labels;
  }

  /** Whether the alert is pending or firing. */
  get isActive(): boolean {
    return this.#activeAtMs !== undefined || this.#firing !== undefined;
  }

  step(timeMs: number, { holds, isKnown, recovers }: Observed): void {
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
