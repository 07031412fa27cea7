/** Recording rules: their results become series with the rule's name, for other rules, queries and charts. */
import { messageOf } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import type { RecordingInfo } from "../../core/model/alerts/trigger-info.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import { CLUSTER_TOTALS } from "../../core/model/hosts/cluster-totals.js";
import type { Labels } from "../../core/promql/labels.js";
import { NOTHING } from "../../core/promql/vector.js";
import { evaluateNow } from "../engine/condition.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import { type RecordRule, type RuleGroup, ruleGroupsSchema } from "./rule-group.js";

const DEFAULT_INTERVAL_MS = 60_000;

/** One series per host in the largest clusters. Each takes a few kB, and a rule with wrong labels can yield millions. */
const SERIES_MAX = 100_000;

/** Evaluations may start slightly early. */
const EARLY_MS = 1_000;

/** How long the end of a series is reported, so that every reader sees it. */
const ENDED_MS = 10 * 60_000;

export interface RecordedSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly metric: string;
  /** NaN if the series has ended. */
  readonly value: number;
}

interface Recorded extends RecordedSample {
  /** Time of the last evaluation that yielded it, epoch ms. */
  readonly timeMs: number;
}

export interface Recording {
  readonly rule: RecordRule;
  readonly group: string;
  readonly intervalMs: number;
  readonly seriesMax: number;
  /** Time of the last evaluation, epoch ms. */
  timeMs: number;
  /** Number of series if it exceeds the limit, else 0. None of them are recorded in that case. */
  tooMany: number;
  /** Series not recorded because of the limit, summed over all evaluations. */
  discarded: number;
  /** By the labels' key. */
  results: Map<string, Recorded>;
}

export class Recorder {
  readonly #series: CurrentSeries;
  readonly #warnings: RateLimitedLog;
  readonly #recordings: readonly Recording[];

  constructor(groups: readonly RuleGroup[], series: CurrentSeries, warnings: RateLimitedLog) {
    this.#series = series;
    this.#warnings = warnings;
    this.#recordings = groups.flatMap(({ name: group, rules, limit, interval: intervalMs = DEFAULT_INTERVAL_MS }) => {
      const begun = { timeMs: Number.NEGATIVE_INFINITY, tooMany: 0, discarded: 0 };
      const common = { group, intervalMs, seriesMax: limit || SERIES_MAX, ...begun };
      return rules.flatMap((rule) => ("record" in rule ? [{ rule, ...common, results: new Map() }] : []));
    });
    for (const { rule } of this.#recordings) series.follow(rule.expr.expression);
  }

  infos(): RecordingInfo[] {
    return this.#recordings.map(({ rule: { record: name, expr, labels }, group, intervalMs }) => {
      return { name, expression: expr.text, group, intervalMs, labels: labels ?? {} };
    });
  }

  /** Rules whose interval has passed. */
  *due(nowMs: number): Generator<Recording> {
    for (const recording of this.#recordings) {
      // Setting the clock back must not delay evaluations.
      const sinceMs = Math.abs(nowMs - recording.timeMs);
      if (sinceMs >= recording.intervalMs - EARLY_MS) yield recording;
    }
  }

  evaluate(recording: Recording, nowMs: number): void {
    const { rule, results } = recording;
    recording.timeMs = nowMs;
    try {
      const isTaken = this.#series.isSentByHosts(rule.record);
      const { rows, present, values } = isTaken
        ? NOTHING
        : evaluateNow(rule.expr.expression, this.#series, EVERYTHING, "fresh", nowMs);
      const count = present.reduce((sum, one) => sum + one, 0);
      recording.tooMany = count > recording.seriesMax ? count : 0;
      recording.discarded += recording.tooMany;
      const next = new Map<string, Recorded>();
      rows.labels.forEach((row, i) => {
        if (present[i] !== 1 || recording.tooMany > 0) return;
        const labels = labelled(row, rule);
        next.set(labels.key, {
          labels: labels.toObject(),
          metric: rule.record,
          value: values[i] as number,
          timeMs: nowMs,
        });
      });
      for (const [key, ended] of results) {
        if (!next.has(key) && nowMs - ended.timeMs < ENDED_MS) next.set(key, { ...ended, value: Number.NaN });
      }
      recording.results = next;
    } catch (error) {
      const context = { rule: rule.record, error: messageOf(error) };
      this.#warnings.warn(rule.record, context, "a recording rule could not be evaluated");
    }
  }

  /** Rules that record nothing, one line each. */
  messages(): string[] {
    const names = new Set(this.#recordings.map(({ rule }) => rule.record));
    const large = this.#recordings.filter(({ tooMany }) => tooMany > 0);
    return [
      ...[...names].filter((name) => this.#series.isSentByHosts(name)).map(takenMessage),
      ...large.map(
        ({ rule, tooMany, seriesMax }) =>
          `the recording rule ${rule.record} records nothing: it yields ${tooMany} series, and the limit of its group is ${seriesMax}`,
      ),
    ];
  }

  /** The latest results of all rules. */
  *samples(): Generator<RecordedSample> {
    for (const { results, rule, discarded } of this.#recordings) {
      yield* results.values();
      if (discarded > 0) yield { labels: { rule: rule.record }, metric: SERIES_DISCARDED, value: discarded };
    }
  }
}

/** Calculated values never replace measured ones, and are never mixed with them. */
export function takenMessage(record: string): string {
  return `the recording rule ${record} records nothing: hosts send a metric of that name; use another, such as cluster:${record}:avg`;
}

/** Whether the name belongs to a rule in these groups. By convention, only rules use names with a colon. */
export function isReservedForRule(metric: string, groups: readonly RuleGroup[] = []): boolean {
  if (!metric.includes(":")) return false;
  return groups.some(({ rules }) => rules.some((rule) => "record" in rule && rule.record === metric));
}

/** The labels of a result with those that the rule sets. */
export function labelled(labels: Labels, rule: RecordRule): Labels {
  return Object.entries(rule.labels ?? {}).reduce((all, [name, text]) => all.with(name, text), labels);
}

/** Built-in recording rules, for charts of whole clusters. */
export function clusterTotals(): RuleGroup[] {
  const rules = CLUSTER_TOTALS.map(({ name, expression }) => ({ record: name, expr: expression }));
  return ruleGroupsSchema.parse([{ name: "cluster-totals", interval: "15s", rules }]);
}
