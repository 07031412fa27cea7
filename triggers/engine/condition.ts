/**
 * Evaluates a condition twice if it uses overdue values: once without them, and once with the last known ones. The condition
 * holds if it does both times, does not hold if it does neither time, and is unknown otherwise.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { hostKey } from "../../core/model/alerts/alert-place.js";
import type { ComparisonOperator, Expression } from "../../core/promql/ast.js";
import { CellBudget } from "../../core/promql/evaluate/budget.js";
import { Evaluator } from "../../core/promql/evaluate/evaluator.js";
import { withoutName } from "../../core/promql/evaluate/names.js";
import { Labels } from "../../core/promql/labels.js";
import { selectorsOf } from "../../core/promql/loaded.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import type { Vector } from "../../core/promql/vector.js";
import type { IsTrue } from "../definition/condition-text.js";
import type { VariantConfig } from "../definition/variants.js";
import { type CurrentSeries, DEFAULT_STEP_MS, EVERYTHING, type Scope } from "../series/current-series.js";
import type { Bounds, Mode } from "../series/window.js";

/** Limit for one trigger. A thousand hosts with a value for each minute of a day need 1.4 million. */
const CELLS_MAX = 100_000_000;

export interface Outcome {
  readonly holds: readonly Labels[];
  /** By the labels' key. */
  readonly unknown: ReadonlySet<string>;
}

const NOBODY: ReadonlySet<string> = new Set();
const NOWHERE: Outcome = { holds: [], unknown: NOBODY };

/**
 * @param overdue "missing": metrics that a host no longer sends are treated as absent, and nothing is unknown
 * @throws QueryError
 */
export function evaluateCondition(
  expression: Expression,
  series: CurrentSeries,
  scope: Scope,
  nowMs: number,
  overdue: VariantConfig["overdue"] = "unknown",
): Outcome {
  if (holdsNowhere(expression, series)) return NOWHERE;
  if (overdue === "missing") {
    return { holds: rowsOf(evaluateNow(expression, series, scope, "sent", nowMs)), unknown: NOBODY };
  }
  const held = evaluateNow(expression, series, scope, "held", nowMs);
  if (!series.hasOverdue(expression)) return { holds: rowsOf(held), unknown: NOBODY };
  const fresh = evaluateNow(expression, series, scope, "fresh", nowMs);
  const holds: Labels[] = [];
  const unknown = new Set<string>();
  if (fresh.rows === held.rows) {
    const { labels } = held.rows;
    for (let row = 0; row < labels.length; row++) {
      const times = (held.present[row] as number) + (fresh.present[row] as number);
      if (times === 2) holds.push(labels[row] as Labels);
      else if (times === 1) unknown.add((labels[row] as Labels).key);
    }
    return { holds, unknown };
  }
  const known = new Set(rowsOf(fresh).map(({ key }) => key));
  for (const labels of rowsOf(held)) {
    if (known.delete(labels.key)) holds.push(labels);
    else unknown.add(labels.key);
  }
  for (const key of known) unknown.add(key);
  return { holds, unknown };
}

/** @returns one value for each series, without the metric's name @throws QueryError */
export function evaluateNow(
  expression: Expression,
  series: CurrentSeries,
  scope: Scope,
  look: Mode | "sent",
  nowMs: number,
): Vector {
  const times = { startMs: nowMs, endMs: nowMs, defaultStepMs: DEFAULT_STEP_MS };
  const make = (inputs: Mode | "sent", absent?: Evaluator) =>
    new Evaluator({ inputs: series.inputs(scope, inputs), budget: new CellBudget(CELLS_MAX), ...times, absent });
  // Absence can only be detected without the held values.
  const evaluator = look === "held" ? make("held", make("fresh")) : make(look);
  return atOnce(withoutName(atOnce(evaluator.vector(expression, Float64Array.of(nowMs))), 1));
}

function atOnce<T>(work: Generator<void, T>): T {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

function rowsOf({ rows, present }: Vector): Labels[] {
  const found: Labels[] = [];
  // Nearly all conditions hold nowhere.
  for (let row = present.indexOf(1); row >= 0; row = present.indexOf(1, row + 1))
    found.push(rows.labels[row] as Labels);
  return found;
}

/**
 * Most conditions hold nowhere. Often the minimum and maximum of a metric are enough to know that, without looking at each
 * series.
 * @returns true only if the condition certainly holds nowhere, with and without overdue values
 */
export function holdsNowhere(node: Expression, series: CurrentSeries): boolean {
  if (node.kind !== "binary" || node.bool) return false;
  const { operator, left, right } = node;
  switch (operator) {
    case "and":
      return holdsNowhere(left, series) || holdsNowhere(right, series);
    case "or":
      return holdsNowhere(left, series) && holdsNowhere(right, series);
    case "unless":
      return holdsNowhere(left, series);
    default: {
      const excludes = EXCLUDES[operator as ComparisonOperator];
      if (excludes === undefined || right.kind !== "number") return false;
      const bounds = series.boundsOf(left);
      return bounds !== undefined && excludes(bounds, right.value);
    }
  }
}

/** Whether the comparison with the limit is false for all values within the bounds. */
const EXCLUDES: Partial<Record<ComparisonOperator, (bounds: Bounds, limit: number) => boolean>> = {
  ">": ({ max }, limit) => max <= limit,
  ">=": ({ max }, limit) => max < limit,
  "<": ({ min }, limit) => min >= limit,
  "<=": ({ min }, limit) => min > limit,
  "==": ({ min, max }, limit) => limit < min || limit > max,
};

/** @returns the names of the metrics that the expression uses, without duplicates and without those given only as a pattern */
export function metricsOf(expression: Expression): string[] {
  const times = { startMs: 0, endMs: 0, defaultStepMs: 60_000 };
  const names = selectorsOf(expression, times).map(({ selector }) => metricNameOf(selector.matchers));
  return [...new Set(names.filter((name) => name !== undefined))];
}

/** Hosts in a result, by cluster and name. A result without the label `cluster` covers all clusters. */
type Hosts = ReadonlySet<string>;

/**
 * @returns whether a condition is true for a host in the current evaluation; undefined if unknown
 * @throws QueryError when the returned function is called
 */
export function hostConditions(series: CurrentSeries): IsTrue {
  const hostsWhere = (expression: Expression, look: "held" | "fresh"): Hosts => {
    const { rows, present } = evaluateNow(expression, series, EVERYTHING, look, series.nowMs);
    const labels = rows.labels.filter((_, row) => present[row] === 1);
    return new Set(labels.map((one) => hostKey({ cluster: one.get("cluster"), host: one.get("host") })));
  };
  const known = new Map<Expression, readonly [held: Hosts, fresh: Hosts]>();
  return ({ expression }, { cluster = "", host = "" }) => {
    const [labels, metrics] = [Labels.of({ cluster, host }), metricsOf(expression)];
    if (!series.isReady || !series.knows(labels, metrics)) return undefined;
    // As for triggers, the condition must hold both with and without overdue values.
    const [isHeld, isFresh] = getOrInsert(known, expression, (): readonly [Hosts, Hosts] => [
      hostsWhere(expression, "held"),
      hostsWhere(expression, "fresh"),
    ]).map((hosts) => hosts.has(hostKey({ cluster, host })) || hosts.has(hostKey({ host })));
    if (isHeld !== isFresh) return undefined;
    // It was false when the host last sent values, but may be true by now.
    return isHeld || !series.isOverdue(labels, metrics) ? isHeld : undefined;
  };
}
