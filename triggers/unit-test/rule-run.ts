/** Evaluates rules over test series as Prometheus does, and tracks their alerts. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { firstIndex } from "../../core/base/first-index.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { Expression } from "../../core/promql/ast.js";
import type { QueryData, Selection, SeriesData } from "../../core/promql/data.js";
import { type Labels, METRIC_NAME, NO_LABELS } from "../../core/promql/labels.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { runQuery } from "../../core/promql/run.js";
import { nameOf } from "../../core/promql/vector.js";
import { labelled } from "../rules/recorder.js";
import type { AlertRule, RecordRule, RuleGroup } from "../rules/rule-group.js";
import type { Template, TemplateData } from "../rules/template/template.js";
import type { TemplateValue } from "../rules/template/value.js";

export interface RuleRunOptions {
  readonly data: TestData;
  /** Measures how long a query takes. */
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
  /** Includes alertname. */
  readonly labels: Labels;
  readonly annotations: Readonly<Record<string, string>>;
}

interface ActiveAlert extends FiringAlert {
  readonly activeAtMs: number;
  state: "pending" | "firing";
  /** Since when the alert has kept firing although its condition is false. */
  keptSinceMs?: number | undefined;
}

/** A template needs a query that has not run yet. */
class QueryWanted extends Error {
  readonly query: string;

  constructor(query: string) {
    super(query);
    this.query = query;
  }
}

const ALERT_NAME = "alertname";

export class RuleRun {
  readonly #options: RuleRunOptions;
  /** By the labels' key. */
  readonly #active = new Map<AlertRule, Map<string, ActiveAlert>>();
  /** What each rule wrote last: series that are missing now have ended. */
  readonly #written = new Map<AlertRule | RecordRule, Map<string, ResultSample>>();

  constructor(options: RuleRunOptions) {
    this.#options = options;
  }

  /** Evaluates rules in order, so that each sees the results of those before it. Rejects if a rule fails. */
  async evaluate(groups: readonly RuleGroup[], timeMs: number): Promise<void> {
    for (const { rules, limit, query_offset: offsetMs = 0 } of groups) {
      const nowMs = timeMs - offsetMs;
      for (const rule of rules) {
        try {
          const samples = "alert" in rule ? await this.#alert(rule, nowMs) : await this.#record(rule, nowMs);
          const count = "alert" in rule ? (this.#active.get(rule)?.size ?? 0) : samples.length;
          if (limit > 0 && count > limit) throw new Error(`it yields ${count} series, the limit is ${limit}`);
          this.#write(rule, samples, nowMs);
        } catch (error) {
          const name = "alert" in rule ? rule.alert : rule.record;
          throw new Error(`rule ${name} at ${nowMs / 1_000} s: ${messageOf(error)}`, { cause: error });
        }
      }
    }
  }

  /** Firing alerts of all rules with this name. */
  firing(alert: string): FiringAlert[] {
    return [...this.#active]
      .filter(([rule]) => rule.alert === alert)
      .flatMap(([, alerts]) => [...alerts.values()].filter(({ state }) => state === "firing"));
  }

  /** @throws QueryError */
  async query(expression: Expression, nowMs: number): Promise<ResultSample[]> {
    const { data, clock, intervalMs } = this.#options;
    const query = { expression, startMs: nowMs, endMs: nowMs, stepMs: 1 };
    const { value } = await runQuery(query, { data, clock, defaultStepMs: intervalMs });
    if (value.kind === "string") throw new Error("a string cannot be the result of a rule");
    if (value.kind === "matrix") throw new Error("a range cannot be the result of a rule");
    if (value.kind === "scalar") return [{ name: "", labels: NO_LABELS, value: value.values[0] as number }];
    return value.rows.labels.flatMap((labels, row) =>
      value.present[row] === 1 ? [{ name: nameOf(value, row), labels, value: value.values[row] as number }] : [],
    );
  }

  async #record(rule: RecordRule, nowMs: number): Promise<ResultSample[]> {
    const samples = await this.query(rule.expr.expression, nowMs);
    return samples.map(({ labels, value }) => ({ name: rule.record, labels: labelled(labels, rule), value }));
  }

  async #alert(rule: AlertRule, nowMs: number): Promise<ResultSample[]> {
    const { expr, for: forMs, keep_firing_for: keepFiringMs } = rule;
    const active = getOrInsert(this.#active, rule, () => new Map<string, ActiveAlert>());
    const holds = new Set<string>();
    for (const sample of await this.query(expr.expression, nowMs)) {
      const { labels, annotations } = await this.#describe(rule, sample, nowMs);
      if (holds.has(labels.key)) throw new Error(`two alerts have the labels ${JSON.stringify(labels.toObject())}`);
      holds.add(labels.key);
      const { activeAtMs = nowMs, state = "pending" } = active.get(labels.key) ?? {};
      active.set(labels.key, { labels, annotations, activeAtMs, state });
    }
    for (const [key, alert] of active) {
      if (!holds.has(key)) {
        alert.keptSinceMs ??= nowMs;
        if (alert.state === "pending" || nowMs - alert.keptSinceMs >= keepFiringMs) active.delete(key);
      } else if (nowMs - alert.activeAtMs >= forMs) alert.state = "firing";
    }
    return [...active.values()].flatMap(({ labels, state, activeAtMs }) => [
      { name: "ALERTS", labels: labels.with("alertstate", state), value: 1 },
      { name: "ALERTS_FOR_STATE", labels, value: Math.floor(activeAtMs / 1_000) },
    ]);
  }

  async #describe(rule: AlertRule, { name, labels, value }: ResultSample, nowMs: number): Promise<FiringAlert> {
    const { externalLabels, externalUrl } = this.#options;
    const known = new Map<string, TemplateValue>();
    const query = (text: string) => {
      const samples = known.get(text);
      if (samples === undefined) throw new QueryWanted(text);
      return samples;
    };
    const data = { labels: labels.with(METRIC_NAME, name).toObject(), value, externalLabels, externalUrl, query };
    const fill = async (template: Template): Promise<string> => {
      for (;;) {
        const text = filledIn(template, data);
        if (!(text instanceof QueryWanted)) return text;
        const samples = await this.query(parseQuery(text.query), nowMs);
        known.set(
          text.query,
          samples.map((one) => ({ Labels: one.labels.with(METRIC_NAME, one.name).toObject(), Value: one.value })),
        );
      }
    };
    let described = labels;
    for (const [label, template] of Object.entries(rule.labels ?? {})) {
      described = described.with(label, await fill(template));
    }
    const annotations: Record<string, string> = {};
    for (const [label, template] of Object.entries(rule.annotations ?? {})) annotations[label] = await fill(template);
    return { labels: described.with(ALERT_NAME, rule.alert), annotations };
  }

  #write(rule: AlertRule | RecordRule, samples: readonly ResultSample[], nowMs: number): void {
    const { data } = this.#options;
    const ended = this.#written.get(rule) ?? new Map<string, ResultSample>();
    const written = new Map<string, ResultSample>();
    for (const sample of samples) {
      const key = `${sample.name}\0${sample.labels.key}`;
      if (written.has(key)) throw new Error(`two series have the labels ${JSON.stringify(sample.labels.toObject())}`);
      written.set(key, sample);
      ended.delete(key);
      data.add(sample.name, sample.labels, nowMs, sample.value);
    }
    for (const { name, labels } of ended.values()) data.end(name, labels, nowMs);
    this.#written.set(rule, written);
  }
}

/** Like Prometheus, puts errors into the text of the alert. */
function filledIn(template: Template, data: TemplateData): string | QueryWanted {
  try {
    return template.fill(data);
  } catch (error) {
    return error instanceof QueryWanted ? error : `<error expanding template: ${messageOf(error)}>`;
  }
}

/** As in Prometheus, a sample is valid for this long, or until its series ends. */
const HOLD_MS = 5 * 60_000;

/** @returns how many of the ascending times are not later */
const countUntil = (timesMs: readonly number[], timeMs: number) =>
  firstIndex(0, timesMs.length, (i) => (timesMs[i] as number) > timeMs);

interface Series {
  readonly name: string;
  readonly labels: Labels;
  readonly timesMs: number[];
  readonly values: number[];
  readonly endsMs: number[];
}

export class TestData implements QueryData {
  /** By name, then by the labels' key. */
  readonly #series = new Map<string, Map<string, Series>>();

  /** Times must ascend; a second value for the same time is ignored. */
  add(name: string, labels: Labels, timeMs: number, value: number): void {
    const { timesMs, values } = this.#seriesOf(name, labels);
    if (timeMs <= (timesMs.at(-1) ?? Number.NEGATIVE_INFINITY)) return;
    timesMs.push(timeMs);
    values.push(value);
  }

  end(name: string, labels: Labels, timeMs: number): void {
    this.#seriesOf(name, labels).endsMs.push(timeMs);
  }

  async select({ matchers, fromMs, toMs }: Selection): Promise<readonly SeriesData[]> {
    const exact = metricNameOf(matchers);
    const named =
      exact === undefined ? [...this.#series.values()] : [this.#series.get(exact) ?? new Map<string, Series>()];
    const found: SeriesData[] = [];
    for (const { name, labels, timesMs, values, endsMs } of named.flatMap((all) => [...all.values()])) {
      const textOf = (label: string) => (label === METRIC_NAME ? name : labels.get(label));
      if (!matchers.every((matcher) => matches(matcher, textOf(matcher.label)))) continue;
      const [first, last] = [countUntil(timesMs, fromMs - HOLD_MS), countUntil(timesMs, toMs)];
      if (first === last) continue;
      found.push({
        name,
        labels,
        timesMs: Float64Array.from(timesMs.slice(first, last)),
        values: Float64Array.from(values.slice(first, last)),
        endsMs: Float64Array.from(endsMs.filter((timeMs) => timeMs > fromMs - HOLD_MS && timeMs <= toMs)),
        holdMs: HOLD_MS,
        repeatMs: 0,
      });
    }
    return found;
  }

  #seriesOf(name: string, labels: Labels): Series {
    const named = getOrInsert(this.#series, name, () => new Map<string, Series>());
    return getOrInsert(named, labels.key, () => {
      return { name, labels, timesMs: [], values: [], endsMs: [] };
    });
  }
}
