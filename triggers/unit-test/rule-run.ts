import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { findFirstIndex } from "../../core/base/first-index.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { Expression } from "../../core/promql/ast.js";
import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { type Labels, METRIC_NAME, NO_LABELS } from "../../core/promql/labels.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { runQuery } from "../../core/promql/run.js";
import { getRowName } from "../../core/promql/vector.js";
import { withRuleLabels } from "../rules/recorder.js";
import type { AlertRule, RecordRule, RuleGroup } from "../rules/rule-group.js";
import type { Template, TemplateData } from "../rules/template/template.js";
import type { TemplateValue } from "../rules/template/value.js";

export interface RuleRunOptions {
  readonly data: TestData;
  /** Clock used to time queries. */
  readonly clock: Clock;
  /** Default step of subqueries. */
  readonly intervalMs: number;
  readonly externalLabels: Readonly<Record<string, string>>;
  readonly externalUrl?: string | undefined;
}

export interface ResultSample {
  readonly name: string;
  readonly labels: Labels;
  readonly value: number;
}

export interface FiringAlert {
  /** The labels, including alertname. */
  readonly labels: Labels;
  readonly annotations: Readonly<Record<string, string>>;
}

interface ActiveAlert extends FiringAlert {
  readonly activeAtMs: number;
  state: "pending" | "firing";
  /** When the condition became false. Set only if the alert has continued to fire since then. */
  keepFiringSinceMs?: number | undefined;
}

/** Signals that a template needs a query that has not run yet. */
class QueryNeededError extends Error {
  readonly query: string;

  constructor(query: string) {
    super(query);
    this.query = query;
  }
}

const ALERT_NAME = "alertname";

/** Evaluates rules over test series as Prometheus does, and tracks their alerts. */
export class RuleRun {
  readonly #options: RuleRunOptions;
  /** Active alerts of each rule, by label key. */
  readonly #active = new Map<AlertRule, Map<string, ActiveAlert>>();
  /**
   * The series that each rule wrote in its last evaluation. Series that are missing from the next evaluation are marked
   * as stale.
   */
  readonly #written = new Map<AlertRule | RecordRule, Map<string, ResultSample>>();

  constructor(options: RuleRunOptions) {
    this.#options = options;
  }

  /** Evaluates the rules in order, so that each rule sees the results of earlier ones. Rejects if a rule fails. */
  async evaluate(groups: readonly RuleGroup[], timeMs: number): Promise<void> {
    for (const { rules, limit, query_offset: offsetMs = 0 } of groups) {
      const nowMs = timeMs - offsetMs;
      for (const rule of rules) {
        try {
          const samples =
            "alert" in rule ? await this.#evaluateAlertRule(rule, nowMs) : await this.#evaluateRecordRule(rule, nowMs);
          const count = "alert" in rule ? (this.#active.get(rule)?.size ?? 0) : samples.length;
          if (limit > 0 && count > limit)
            throw new Error(`the rule returns ${count} series, but the limit is ${limit}`);
          this.#write(rule, samples, nowMs);
        } catch (error) {
          const name = "alert" in rule ? rule.alert : rule.record;
          throw new Error(`rule ${name} at ${nowMs / 1_000} s: ${getErrorMessage(error)}`, { cause: error });
        }
      }
    }
  }

  /** Returns the firing alerts of all rules with this name. */
  listFiring(alert: string): FiringAlert[] {
    return [...this.#active]
      .filter(([rule]) => rule.alert === alert)
      .flatMap(([, alerts]) => [...alerts.values()].filter(({ state }) => state === "firing"));
  }

  /**
   * Evaluates an expression at the given time.
   * @throws QueryError
   */
  async query(expression: Expression, nowMs: number): Promise<ResultSample[]> {
    const { data, clock, intervalMs } = this.#options;
    const query = { expression, startMs: nowMs, endMs: nowMs, stepMs: 1 };
    const { value } = await runQuery(query, { data, clock, defaultStepMs: intervalMs });
    if (value.kind === "string") throw new Error("a string cannot be the result of a rule");
    if (value.kind === "matrix") throw new Error("a range cannot be the result of a rule");
    if (value.kind === "scalar") return [{ name: "", labels: NO_LABELS, value: value.values[0] as number }];
    return value.rows.labels.flatMap((labels, row) =>
      value.present[row] === 1 ? [{ name: getRowName(value, row), labels, value: value.values[row] as number }] : [],
    );
  }

  async #evaluateRecordRule(rule: RecordRule, nowMs: number): Promise<ResultSample[]> {
    const samples = await this.query(rule.expr.expression, nowMs);
    return samples.map(({ labels, value }) => ({ name: rule.record, labels: withRuleLabels(labels, rule), value }));
  }

  async #evaluateAlertRule(rule: AlertRule, nowMs: number): Promise<ResultSample[]> {
    const { expr, for: forMs, keep_firing_for: keepFiringMs } = rule;
    const active = getOrInsert(this.#active, rule, () => new Map<string, ActiveAlert>());
    const holds = new Set<string>();
    for (const sample of await this.query(expr.expression, nowMs)) {
      const { labels, annotations } = await this.#describe(rule, sample, nowMs);
      if (holds.has(labels.key))
        throw new Error(`two alerts have the same labels ${JSON.stringify(labels.toObject())}`);
      holds.add(labels.key);
      const { activeAtMs = nowMs, state = "pending" } = active.get(labels.key) ?? {};
      active.set(labels.key, { labels, annotations, activeAtMs, state });
    }
    for (const [key, alert] of active) {
      if (!holds.has(key)) {
        alert.keepFiringSinceMs ??= nowMs;
        if (alert.state === "pending" || nowMs - alert.keepFiringSinceMs >= keepFiringMs) active.delete(key);
      } else if (nowMs - alert.activeAtMs >= forMs) alert.state = "firing";
    }
    return [...active.values()].flatMap(({ labels, state, activeAtMs }) => [
      { name: "ALERTS", labels: labels.with("alertstate", state), value: 1 },
      { name: "ALERTS_FOR_STATE", labels, value: Math.floor(activeAtMs / 1_000) },
    ]);
  }

  async #describe(rule: AlertRule, { name, labels, value }: ResultSample, nowMs: number): Promise<FiringAlert> {
    const { externalLabels, externalUrl } = this.#options;
    const queryResults = new Map<string, TemplateValue>();
    const query = (text: string) => {
      const samples = queryResults.get(text);
      if (samples === undefined) throw new QueryNeededError(text);
      return samples;
    };
    const data = { labels: labels.with(METRIC_NAME, name).toObject(), value, externalLabels, externalUrl, query };
    const fill = async (template: Template): Promise<string> => {
      for (;;) {
        const text = renderTemplate(template, data);
        if (!(text instanceof QueryNeededError)) return text;
        const samples = await this.query(parseQuery(text.query), nowMs);
        queryResults.set(
          text.query,
          samples.map((sample) => ({
            Labels: sample.labels.with(METRIC_NAME, sample.name).toObject(),
            Value: sample.value,
          })),
        );
      }
    };
    let alertLabels = labels;
    for (const [label, template] of Object.entries(rule.labels ?? {})) {
      alertLabels = alertLabels.with(label, await fill(template));
    }
    const annotations: Record<string, string> = {};
    for (const [label, template] of Object.entries(rule.annotations ?? {})) annotations[label] = await fill(template);
    return { labels: alertLabels.with(ALERT_NAME, rule.alert), annotations };
  }

  #write(rule: AlertRule | RecordRule, samples: readonly ResultSample[], nowMs: number): void {
    const { data } = this.#options;
    const ended = this.#written.get(rule) ?? new Map<string, ResultSample>();
    const written = new Map<string, ResultSample>();
    for (const sample of samples) {
      const key = `${sample.name}\0${sample.labels.key}`;
      if (written.has(key))
        throw new Error(`two series have the same labels ${JSON.stringify(sample.labels.toObject())}`);
      written.set(key, sample);
      ended.delete(key);
      data.add(sample.name, sample.labels, nowMs, sample.value);
    }
    for (const { name, labels } of ended.values()) data.end(name, labels, nowMs);
    this.#written.set(rule, written);
  }
}

/** Renders a template. As in Prometheus, errors become part of the alert's text. */
function renderTemplate(template: Template, data: TemplateData): string | QueryNeededError {
  try {
    return template.fill(data);
  } catch (error) {
    return error instanceof QueryNeededError ? error : `<error expanding template: ${getErrorMessage(error)}>`;
  }
}

/** Lookback period: how long a sample stays valid unless its series is marked as stale, as in Prometheus. */
const HOLD_MS = 5 * 60_000;

/** Counts the timestamps in an ascending list that are at or before `timeMs`. */
const countAtOrBefore = (timesMs: readonly number[], timeMs: number) =>
  findFirstIndex(0, timesMs.length, (i) => (timesMs[i] as number) > timeMs);

interface Series {
  readonly name: string;
  readonly labels: Labels;
  readonly timesMs: number[];
  readonly values: number[];
  readonly endsMs: number[];
}

/** An in-memory store for the input series of a test and the series that its rules write. */
export class TestData implements QueryData {
  /** Series by name, then by label key. */
  readonly #series = new Map<string, Map<string, Series>>();

  /** Adds a sample. Timestamps must be in ascending order; a second value for the same timestamp is ignored. */
  add(name: string, labels: Labels, timeMs: number, value: number): void {
    const { timesMs, values } = this.#getOrAddSeries(name, labels);
    if (timeMs <= (timesMs.at(-1) ?? Number.NEGATIVE_INFINITY)) return;
    timesMs.push(timeMs);
    values.push(value);
  }

  end(name: string, labels: Labels, timeMs: number): void {
    this.#getOrAddSeries(name, labels).endsMs.push(timeMs);
  }

  async select({ matchers, fromMs, toMs }: Selection): Promise<readonly SeriesData[]> {
    const exactName = getMetricName(matchers);
    const byName =
      exactName === undefined ? [...this.#series.values()] : [this.#series.get(exactName) ?? new Map<string, Series>()];
    const results: SeriesData[] = [];
    for (const { name, labels, timesMs, values, endsMs } of byName.flatMap((all) => [...all.values()])) {
      const getLabel = (label: string) => (label === METRIC_NAME ? name : labels.get(label));
      if (!matchers.every((matcher) => matches(matcher, getLabel(matcher.label)))) continue;
      const [first, last] = [countAtOrBefore(timesMs, fromMs - HOLD_MS), countAtOrBefore(timesMs, toMs)];
      if (first === last) continue;
      results.push({
        name,
        labels,
        timesMs: Float64Array.from(timesMs.slice(first, last)),
        values: Float64Array.from(values.slice(first, last)),
        endsMs: Float64Array.from(endsMs.filter((timeMs) => timeMs > fromMs - HOLD_MS && timeMs <= toMs)),
        holdMs: HOLD_MS,
        repeatMs: 0,
      });
    }
    return results;
  }

  #getOrAddSeries(name: string, labels: Labels): Series {
    const byName = getOrInsert(this.#series, name, () => new Map<string, Series>());
    return getOrInsert(byName, labels.key, () => {
      return { name, labels, timesMs: [], values: [], endsMs: [] };
    });
  }
}
