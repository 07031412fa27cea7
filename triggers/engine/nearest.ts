import type { NearestToLimit } from "../../core/model/alerts/trigger-info.js";
import type { Binary, Expression } from "../../core/promql/ast.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import type { Vector } from "../../core/promql/vector.js";
import { dedupeVariants } from "../definition/variants.js";
import type { CurrentSeries } from "../series/current-series.js";
import { evaluateNow } from "./condition.js";
import type { Trigger, Variant } from "./trigger.js";

/**
 * Finds the series that is closest to a trigger's limit.
 * @returns undefined if the result depends on several comparisons, or if closeness is meaningless, as with up == 0
 * @throws QueryError
 */
export function findNearestToLimit({ variants }: Trigger, series: CurrentSeries): NearestToLimit | undefined {
  const candidates = dedupeVariants(variants).flatMap((variant) => findNearestInVariant(variant, series) ?? []);
  return candidates.sort((a, b) => b.share - a.share)[0];
}

function findNearestInVariant({ shown, scope }: Variant, series: CurrentSeries): NearestToLimit | undefined {
  const comparison = findDecidingComparison(shown.expression);
  if (comparison === undefined) return undefined;
  const { left, right, operator } = comparison;
  const measured = evaluateNow(left, series, scope, "held", series.nowMs);
  const getLimit =
    right.kind === "number"
      ? () => right.value
      : createValueLookup(evaluateNow(right, series, scope, "held", series.nowMs));
  const isAbove = operator === ">" || operator === ">=";
  let nearest: Pick<NearestToLimit, "value" | "limit" | "share"> | undefined;
  let row = -1;
  for (const [i, value] of measured.values.entries()) {
    const limit = measured.present[i] === 1 ? getLimit(measured.rows.labels[i]?.key ?? "") : undefined;
    if (limit === undefined || !(limit > 0) || !(value >= 0)) continue;
    const share = isAbove ? value / limit : limit / value;
    if (nearest !== undefined && !(share > nearest.share)) continue;
    nearest = { value, limit, share: Math.min(share, RATIO_MAX) };
    row = i;
  }
  if (nearest === undefined) return undefined;
  const metric = left.kind === "selector" ? getMetricName(left.matchers) : undefined;
  return {
    ...nearest,
    measure: shown.text.slice(left.from, left.to),
    units: metric === undefined ? "" : series.getUnit(metric),
    labels: measured.rows.labels[row]?.toObject() ?? {},
  };
}

/**
 * Upper bound on the ratio between a value and its limit. Without it, a value of zero checked against a minimum would
 * produce an infinite ratio.
 */
const RATIO_MAX = 1_000;

function findDecidingComparison(node: Expression): Binary | undefined {
  if (node.kind !== "binary" || node.bool) return undefined;
  if (node.operator === "unless") return findDecidingComparison(node.left);
  return [">", ">=", "<", "<="].includes(node.operator) ? node : undefined;
}

/** Returns a function that looks up values by label key. A single value applies to every key. */
function createValueLookup({ rows, values, present }: Vector): (key: string) => number | undefined {
  const byKey = new Map<string, number>();
  for (const [i, value] of values.entries()) if (present[i] === 1) byKey.set(rows.labels[i]?.key ?? "", value);
  const [only] = byKey.values();
  return (key) => byKey.get(key) ?? (byKey.size === 1 ? only : undefined);
}
