import { getErrorMessage } from "../../core/base/errors.js";
import type { RateLimitedLog } from "../../core/base/log.js";
import type { RecordingInfo } from "../../core/model/alerts/trigger-info.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import { CLUSTER_TOTALS } from "../../core/model/hosts/cluster-totals.js";
import type { Labels } from "../../core/promql/labels.js";
import { EMPTY_VECTOR } from "../../core/promql/vector.js";
import { evaluateNow } from "../engine/condition.js";
import { type CurrentSeries, EVERYTHING } from "../series/current-series.js";
import { type RecordRule, type RuleGroup, ruleGroupsSchema } from "./rule-group.js";

const DEFAULT_INTERVAL_MS = 60_000;

/**
 * Maximum number of recorded series, enough for one per host in the largest clusters. Each series uses a few kB, and a
 * rule with the wrong labels can produce millions of series.
 */
const SERIES_MAX = 100_000;

/** Tolerance for evaluations that start slightly early. */
const EARLY_TOLERANCE_MS = 1_000;

/** How long an ended series continues to be reported, so that every reader sees that it has ended. */
const END_RETENTION_MS = 10 * 60_000;

export interface RecordedSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly metric: string;
  /** The recorded value, or NaN if the series has ended. */
  readonly value: number;
}

interface RecordedResult extends RecordedSample {
  /** Time of the last evaluation that produced this series, in epoch ms. */
  readonly timeMs: number;
}

export interface Recording {
  readonly rule: RecordRule;
  readonly group: string;
  readonly intervalMs: number;
  readonly seriesMax: number;
  /** Time of the last evaluation, epoch ms. */
  timeMs: number;
  /** Number of series in the last result if that result was discarded for exceeding the limit; otherwise 0. */
  oversizedCount: number;
  /** Total number of series discarded because of the limit, across all evaluations. */
  discarded: number;
  /** The latest results, by label key. */
  results: Map<string, RecordedResult>;
}

/**
 * Evaluates recording rules. Their results become series with the rule's name, which other rules, queries and charts
 * can use.
 */
export class Recorder {
  readonly #series: CurrentSeries;
  readonly #warnings: RateLimitedLog;
  readonly #recordings: readonly Recording[];

  constructor(groups: readonly RuleGroup[], series: CurrentSeries, warnings: RateLimitedLog) {
    this.#series = series;
    this.#warnings = warnings;
    this.#recordings = groups.flatMap(({ name: group, rules, limit, interval: intervalMs = DEFAULT_INTERVAL_MS }) => {
      const initialState = { timeMs: Number.NEGATIVE_INFINITY, oversizedCount: 0, discarded: 0 };
      const common = { group, intervalMs, seriesMax: limit || SERIES_MAX, ...initialState };
      return rules.flatMap((rule) => ("record" in rule ? [{ rule, ...common, results: new Map() }] : []));
    });
    for (const { rule } of this.#recordings) series.track(rule.expr.expression);
  }

  listRules(): RecordingInfo[] {
    return this.#recordings.map(({ rule: { record: name, expr, labels }, group, intervalMs }) => {
      return { name, expression: expr.text, group, intervalMs, labels: labels ?? {} };
    });
  }

  /** Yields the rules whose interval has elapsed. */
  *listDue(nowMs: number): Generator<Recording> {
    for (const recording of this.#recordings) {
      // Setting the clock back must not delay evaluations.
      const sinceMs = Math.abs(nowMs - recording.timeMs);
      if (sinceMs >= recording.intervalMs - EARLY_TOLERANCE_MS) yield recording;
    }
  }

  evaluate(recording: Recording, nowMs: number): void {
    const { rule, results } = recording;
    recording.timeMs = nowMs;
    try {
      const isTaken = this.#series.isSentByHosts(rule.record);
      const { rows, present, values } = isTaken
        ? EMPTY_VECTOR
        : evaluateNow(rule.expr.expression, this.#series, EVERYTHING, "fresh", nowMs);
      const count = present.reduce((sum, flag) => sum + flag, 0);
      recording.oversizedCount = count > recording.seriesMax ? count : 0;
      recording.discarded += recording.oversizedCount;
      const next = new Map<string, RecordedResult>();
      rows.labels.forEach((row, i) => {
        if (present[i] !== 1 || recording.oversizedCount > 0) return;
        const labels = withRuleLabels(row, rule);
        next.set(labels.key, {
          labels: labels.toObject(),
          metric: rule.record,
          value: values[i] as number,
          timeMs: nowMs,
        });
      });
      for (const [key, ended] of results) {
        if (!next.has(key) && nowMs - ended.timeMs < END_RETENTION_MS) next.set(key, { ...ended, value: Number.NaN });
      }
      recording.results = next;
    } catch (error) {
      const context = { rule: rule.record, error: getErrorMessage(error) };
      this.#warnings.warn(rule.record, context, "a recording rule could not be evaluated");
    }
  }

  /** Returns a one-line warning for each rule that is not recording anything. */
  messages(): string[] {
    const names = new Set(this.#recordings.map(({ rule }) => rule.record));
    const oversized = this.#recordings.filter(({ oversizedCount }) => oversizedCount > 0);
    return [
      ...[...names].filter((name) => this.#series.isSentByHosts(name)).map(formatNameConflict),
      ...oversized.map(
        ({ rule, oversizedCount, seriesMax }) =>
          `the recording rule ${rule.record} is not being recorded: it returns ${oversizedCount} series, but its group's limit is ${seriesMax}`,
      ),
    ];
  }

  /** Yields the latest results of all rules. */
  *samples(): Generator<RecordedSample> {
    for (const { results, rule, discarded } of this.#recordings) {
      yield* results.values();
      if (discarded > 0) yield { labels: { rule: rule.record }, metric: SERIES_DISCARDED, value: discarded };
    }
  }
}

/**
 * Formats the warning for a rule whose name conflicts with a metric sent by hosts. Computed values never replace
 * measured values and are never mixed with them.
 */
export function formatNameConflict(record: string): string {
  return `the recording rule ${record} is not being recorded: hosts already send a metric with that name; use a different name, such as cluster:${record}:avg`;
}

/**
 * Whether the metric name is reserved for a recording rule in these groups. By convention, only recorded metric names
 * contain a colon.
 */
export function isReservedForRule(metric: string, groups: readonly RuleGroup[] = []): boolean {
  if (!metric.includes(":")) return false;
  return groups.some(({ rules }) => rules.some((rule) => "record" in rule && rule.record === metric));
}

/** Applies the rule's labels to the labels of a result. */
export function withRuleLabels(labels: Labels, rule: RecordRule): Labels {
  return Object.entries(rule.labels ?? {}).reduce((all, [name, text]) => all.with(name, text), labels);
}

/** Returns the built-in recording rules that feed the cluster-wide charts. */
export function createClusterTotalRules(): RuleGroup[] {
  const rules = CLUSTER_TOTALS.map(({ name, expression }) => ({ record: name, expr: expression }));
  return ruleGroupsSchema.parse([{ name: "cluster-totals", interval: "15s", rules }]);
}
