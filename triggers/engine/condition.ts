/** Evaluates conditions against the current series. */
import { getOrInsert } from "../../core/base/maps.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import type { ComparisonOperator, Expression } from "../../core/promql/ast.js";
import { CellBudget } from "../../core/promql/evaluate/budget.js";
import { Evaluator } from "../../core/promql/evaluate/evaluator.js";
import { withoutName } from "../../core/promql/evaluate/names.js";
import { Labels } from "../../core/promql/labels.js";
import { listSelectors } from "../../core/promql/loaded-inputs.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import type { Vector } from "../../core/promql/vector.js";
import type { ConditionTest } from "../definition/condition-text.js";
import type { VariantConfig } from "../definition/variants.js";
import { type CurrentSeries, DEFAULT_STEP_MS, EVERYTHING, type Scope } from "../series/current-series.js";
import type { Bounds, Mode } from "../series/window.js";

/**
 * Maximum number of cells for the evaluation of one trigger. For comparison, a day of per-minute values for a thousand
 * hosts takes 1.4 million cells.
 */
const CELLS_MAX = 100_000_000;

export interface Outcome {
  readonly holds: readonly Labels[];
  /** Label keys of the series for which the result is unknown. */
  readonly unknown: ReadonlySet<string>;
}

const NO_KEYS: ReadonlySet<string> = new Set();
const EMPTY_OUTCOME: Outcome = { holds: [], unknown: NO_KEYS };

/**
 * Finds the series for which a condition holds. A condition that uses overdue values is evaluated twice: once without
 * them, and once with the last known values. The outcome is true or false if both evaluations agree, and unknown
 * otherwise.
 * @param overdue with "missing", metrics that a host no longer sends are treated as absent, and the outcome is never
 *   unknown
 * @throws QueryError
 */
export function evaluateCondition(
  expression: Expression,
  series: CurrentSeries,
  scope: Scope,
  nowMs: number,
  overdue: VariantConfig["overdue"] = "unknown",
): Outcome {
  if (matchesNoSeries(expression, series)) return EMPTY_OUTCOME;
  if (overdue === "missing") {
    return { holds: listPresentLabels(evaluateNow(expression, series, scope, "sent", nowMs)), unknown: NO_KEYS };
  }
  const held = evaluateNow(expression, series, scope, "held", nowMs);
  if (!series.hasOverdue(expression)) return { holds: listPresentLabels(held), unknown: NO_KEYS };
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
  const freshKeys = new Set(listPresentLabels(fresh).map(({ key }) => key));
  for (const labels of listPresentLabels(held)) {
    if (freshKeys.delete(labels.key)) holds.push(labels);
    else unknown.add(labels.key);
  }
  for (const key of freshKeys) unknown.add(key);
  return { holds, unknown };
}

/**
 * Evaluates an expression at the current time.
 * @returns one value for each series, without the metric name
 * @throws QueryError
 */
export function evaluateNow(
  expression: Expression,
  series: CurrentSeries,
  scope: Scope,
  mode: Mode | "sent",
  nowMs: number,
): Vector {
  const times = { startMs: nowMs, endMs: nowMs, defaultStepMs: DEFAULT_STEP_MS };
  const createEvaluator = (inputs: Mode | "sent", absent?: Evaluator) =>
    new Evaluator({ inputs: series.createInputs(scope, inputs), budget: new CellBudget(CELLS_MAX), ...times, absent });
  // Last known values would hide missing series, so absence checks use only fresh values.
  const evaluator = mode === "held" ? createEvaluator("held", createEvaluator("fresh")) : createEvaluator(mode);
  return runToCompletion(withoutName(runToCompletion(evaluator.vector(expression, Float64Array.of(nowMs))), 1));
}

function runToCompletion<T>(work: Generator<void, T>): T {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

function listPresentLabels({ rows, present }: Vector): Labels[] {
  const labels: Labels[] = [];
  // Most conditions do not match any series.
  for (let row = present.indexOf(1); row >= 0; row = present.indexOf(1, row + 1))
    labels.push(rows.labels[row] as Labels);
  return labels;
}

/**
 * Cheaply checks whether a condition matches no series, which is the common case. A metric's minimum and maximum are
 * often enough to decide this without scanning each series.
 * @returns true only if the condition definitely matches no series, with or without overdue values
 */
export function matchesNoSeries(node: Expression, series: CurrentSeries): boolean {
  if (node.kind !== "binary" || node.bool) return false;
  const { operator, left, right } = node;
  switch (operator) {
    case "and":
      return matchesNoSeries(left, series) || matchesNoSeries(right, series);
    case "or":
      return matchesNoSeries(left, series) && matchesNoSeries(right, series);
    case "unless":
      return matchesNoSeries(left, series);
    default: {
      const isAlwaysFalse = ALWAYS_FALSE_TESTS[operator as ComparisonOperator];
      if (isAlwaysFalse === undefined || right.kind !== "number") return false;
      const bounds = series.getBounds(left);
      return bounds !== undefined && isAlwaysFalse(bounds, right.value);
    }
  }
}

/**
 * For each comparison operator, a function that returns whether the comparison is false for every value within the
 * bounds.
 */
const ALWAYS_FALSE_TESTS: Partial<Record<ComparisonOperator, (bounds: Bounds, limit: number) => boolean>> = {
  ">": ({ max }, limit) => max <= limit,
  ">=": ({ max }, limit) => max < limit,
  "<": ({ min }, limit) => min >= limit,
  "<=": ({ min }, limit) => min > limit,
  "==": ({ min, max }, limit) => limit < min || limit > max,
};

/** Lists the distinct metric names that the expression uses, excluding names that are only matched by a pattern. */
export function listMetrics(expression: Expression): string[] {
  const times = { startMs: 0, endMs: 0, defaultStepMs: 60_000 };
  const names = listSelectors(expression, times).map(({ selector }) => getMetricName(selector.matchers));
  return [...new Set(names.filter((name) => name !== undefined))];
}

/**
 * The hosts in a result, keyed by cluster and host name. A result without a `cluster` label matches that host name in
 * any cluster.
 */
type Hosts = ReadonlySet<string>;

/**
 * Creates a function that tests whether a condition is true for a host in the current evaluation. It returns undefined
 * if the result is unknown.
 * @throws QueryError when the returned function is called
 */
export function createHostConditionTest(series: CurrentSeries): ConditionTest {
  const findMatchingHosts = (expression: Expression, mode: "held" | "fresh"): Hosts => {
    const { rows, present } = evaluateNow(expression, series, EVERYTHING, mode, series.nowMs);
    const labels = rows.labels.filter((_, row) => present[row] === 1);
    return new Set(labels.map((entry) => hostKey({ cluster: entry.get("cluster"), host: entry.get("host") })));
  };
  const cache = new Map<Expression, readonly [held: Hosts, fresh: Hosts]>();
  return ({ expression }, { cluster = "", host = "" }) => {
    const [labels, metrics] = [Labels.of({ cluster, host }), listMetrics(expression)];
    if (!series.isReady || !series.hasAnyMetric(labels, metrics)) return undefined;
    // As with triggers, the condition must hold both with and without overdue values.
    const [isHeld, isFresh] = getOrInsert(cache, expression, (): readonly [Hosts, Hosts] => [
      findMatchingHosts(expression, "held"),
      findMatchingHosts(expression, "fresh"),
    ]).map((hosts) => hosts.has(hostKey({ cluster, host })) || hosts.has(hostKey({ host })));
    if (isHeld !== isFresh) return undefined;
    // If the host's values are overdue, a false result is inconclusive, because the condition may have become true
    // since.
    return isHeld || !series.isOverdue(labels, metrics) ? isHeld : undefined;
  };
}
