/** Finds how close a trigger is to its limit, for the series that comes closest. */
import type { NearestToLimit } from "../../core/model/alerts/trigger-info.js";
import type { Binary, Expression } from "../../core/promql/ast.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import type { Vector } from "../../core/promql/vector.js";
import { shownOnce } from "../definition/variants.js";
import type { CurrentSeries } from "../series/current-series.js";
import { evaluateNow } from "./condition.js";
import type { Trigger, Variant } from "./trigger.js";

/**
 * @returns undefined if several comparisons decide, or if closeness means nothing, as with up == 0
 * @throws QueryError
 */
export function nearestOf({ variants }: Trigger, series: CurrentSeries): NearestToLimit | undefined {
  const found = shownOnce(variants).flatMap((variant) => nearestIn(variant, series) ?? []);
  return found.sort((a, b) => b.share - a.share)[0];
}

function nearestIn({ shown, scope }: Variant, series: CurrentSeries): NearestToLimit | undefined {
  const comparison = deciding(shown.expression);
  if (comparison === undefined) return undefined;
  const { left, right, operator } = comparison;
  const measured = evaluateNow(left, series, scope, "held", series.nowMs);
  const limitOf =
    right.kind === "number" ? () => right.value : valuesOf(evaluateNow(right, series, scope, "held", series.nowMs));
  const isAbove = operator === ">" || operator === ">=";
  let nearest: Pick<NearestToLimit, "value" | "limit" | "share"> | undefined;
  let row = -1;
  for (const [i, value] of measured.values.entries()) {
    const limit = measured.present[i] === 1 ? limitOf(measured.rows.labels[i]?.key ?? "") : undefined;
    if (limit === undefined || !(limit > 0) || !(value >= 0)) continue;
    const share = isAbove ? value / limit : limit / value;
    if (nearest !== undefined && !(share > nearest.share)) continue;
    nearest = { value, limit, share: Math.min(share, SHARE_MAX) };
    row = i;
  }
  if (nearest === undefined) return undefined;
  const metric = left.kind === "selector" ? metricNameOf(left.matchers) : undefined;
  return {
    ...nearest,
    measure: shown.text.slice(left.from, left.to),
    units: metric === undefined ? "" : series.unitOf(metric),
    labels: measured.rows.labels[row]?.toObject() ?? {},
  };
}

/** A value of zero is infinitely far below a limit. */
const SHARE_MAX = 1_000;

function deciding(node: Expression): Binary | undefined {
  if (node.kind !== "binary" || node.bool) return undefined;
  if (node.operator === "unless") return deciding(node.left);
  return [">", ">=", "<", "<="].includes(node.operator) ? node : undefined;
}

/** @returns values by the labels' key; a single value applies to every key */
function valuesOf({ rows, values, present }: Vector): (key: string) => number | undefined {
  const byKey = new Map<string, number>();
  for (const [i, value] of values.entries()) if (present[i] === 1) byKey.set(rows.labels[i]?.key ?? "", value);
  const [only] = byKey.values();
  return (key) => byKey.get(key) ?? (byKey.size === 1 ? only : undefined);
}
