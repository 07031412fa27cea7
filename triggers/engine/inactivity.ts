/**
 * Recognizes the conditions that detect silence or idleness, which is all that a drain can explain. Any condition that
 * is not recognized counts as a measured fault.
 */
import { isOwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { Expression } from "../../core/promql/ast.js";
import { listMetrics } from "./condition.js";

/** Metrics that are low on a silent or idle host. */
const LOW_WHEN_INACTIVE = new Set(["up", "load_one", "load_five", "load_fifteen", "cpu_user", "proc_run"]);
/** Metrics that are high on a silent or idle host. */
const HIGH_WHEN_INACTIVE = new Set(["host_silence_seconds", "cpu_idle"]);
/** Functions whose result is low or high if their metric is. */
const LEVEL_FUNCTION = /^(?:avg|min|max|last)_over_time$/;

/** Whether a condition can hold only for hosts that are silent or idle, and measures nothing else. */
export function detectsInactivity(node: Expression): boolean {
  if (node.kind === "call") return node.name.startsWith("absent");
  if (node.kind !== "binary" || node.bool) return false;
  const { operator, left, right } = node;
  if (operator === "unless") return detectsInactivity(left);
  if (operator === "or") return detectsInactivity(left) && detectsInactivity(right);
  if (operator === "and") {
    // Grate's own series, such as node_allocated, only select hosts. Idle CPUs with a high load are a fault, though.
    const measured = [left, right].filter((side) => detectsInactivity(side) || !listMetrics(side).every(isOwnMetric));
    return measured.length > 0 && measured.every(detectsInactivity);
  }
  const isLevel = left.kind === "selector" || (left.kind === "call" && LEVEL_FUNCTION.test(left.name));
  const [metric = "", other] = isLevel ? listMetrics(left) : [];
  if (other !== undefined || right.kind !== "number") return false;
  if (operator === ">" || operator === ">=") return HIGH_WHEN_INACTIVE.has(metric);
  if (operator === "!=") return metric === "up" && right.value === 1;
  const isLow = operator === "<" || operator === "<=" || (operator === "==" && right.value === 0);
  return isLow && LOW_WHEN_INACTIVE.has(metric);
}
