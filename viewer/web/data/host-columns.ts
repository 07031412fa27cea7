/** All numeric metrics of a host: history from one answer, current values from another. */

import type { MetricColumn } from "../../../core/chart/column.js";
import type { Values } from "../../../core/chart/paths.js";
import { DEFAULT_HOST_TMAX_S } from "../../../core/model/hosts/host.js";
import { TMAX_FACTOR } from "../../../core/model/hosts/liveness.js";
import type { HostHistoryAnswer } from "../../api/chart.js";
import type { HostAnswer, HostMetric } from "../../api/responses.js";
import type { MetricColumns } from "../../chart/strips.js";

/** A silent host counts as up for this long: gmond's usual 4 x 20 s. */
const SILENCE_MS_MAX = DEFAULT_HOST_TMAX_S * 1_000 * TMAX_FACTOR;

/**
 * Fills gaps with the previous value until it is overdue: gmond sends the number of CPUs only every 20 minutes. Gaps in which
 * the host sent nothing at all remain.
 * @param metrics of the host, with their intervals and slopes
 */
export function pastColumns(
  history: HostHistoryAnswer | undefined,
  metrics: readonly HostMetric[] = [],
): ReadonlyMap<string, Values> {
  const columns = new Map<string, Values>();
  if (history === undefined) return columns;
  const { stepMs } = history;
  const known = new Map(metrics.map((metric) => [metric.name, metric]));
  const isSilent = silenceOf(history);
  for (const { name, avg } of history.metrics) {
    const { tmaxS = 0, slope } = known.get(name) ?? {};
    // A constant had the same value before its first sample.
    const isFixed = slope === "zero";
    const first = isFixed ? (avg.find((value) => value !== null) ?? null) : null;
    const stepsMax = isFixed ? Number.POSITIVE_INFINITY : Math.floor((tmaxS * 1_000 * TMAX_FACTOR) / stepMs);
    let [before, age] = [first, 0];
    const held = avg.map((value, i) => {
      if (value === null) return ++age <= stepsMax && !isSilent[i] ? before : null;
      [before, age] = [value, 0];
      return value;
    });
    columns.set(name, isCounter({ slope }) ? ratesOf(avg, stepMs) : held);
  }
  return columns;
}

/** Whether the metric only grows, so that its rate is shown instead. */
export function isCounter({ slope }: { readonly slope?: HostMetric["slope"] | undefined }): boolean {
  return slope === "positive";
}

/** @returns the unit in which the metric is shown; seconds per second have none */
export function shownUnits(metric: Pick<HostMetric, "slope" | "units">): string {
  if (!isCounter(metric)) return metric.units;
  return metric.units === "s" ? "" : `${metric.units}/s`;
}

/** @returns growth per second since the previous value; null after a counter was reset */
export function ratesOf(values: Values, stepMs: number): Values {
  let [before, step] = [0, -1];
  return values.map((value, i) => {
    if (value === null) return null;
    const rate = step < 0 || value < before ? null : ((value - before) * 1_000) / ((i - step) * stepMs);
    [before, step] = [value, i];
    return rate;
  });
}

/** @returns for each step whether the host had sent nothing for too long */
function silenceOf({ stepMs, count, metrics }: HostHistoryAnswer): boolean[] {
  const hasValue = Array.from({ length: count }, (_, i) => metrics.some(({ avg }) => typeof avg[i] === "number"));
  const known = hasValue.flatMap((has, i) => (has ? [i] : []));
  const gapsMs = known.slice(1).map((step, i) => (step - (known[i] ?? 0)) * stepMs);
  // Older values may be stored at a lower resolution.
  const usualMs = gapsMs.sort((a, b) => a - b)[gapsMs.length >> 1] ?? 0;
  const limitMs = Math.max(SILENCE_MS_MAX, 1.5 * usualMs);
  let silentMs = Number.POSITIVE_INFINITY;
  return hasValue.map((has) => {
    silentMs = has ? 0 : silentMs + stepMs;
    return silentMs > limitMs;
  });
}

/** @param isLive whether the shown time ends now */
export function hostColumns(past: ReadonlyMap<string, Values>, host: HostAnswer, isLive: boolean): MetricColumns {
  const columns = new Map<string, MetricColumn>();
  for (const [name, values] of past) columns.set(name, { values });
  if (!isLive || host.state !== "up") return columns;
  for (const { name, value, stale, slope } of host.metrics) {
    if (typeof value === "number" && !stale && !isCounter({ slope }))
      columns.set(name, { values: past.get(name) ?? [], now: value });
  }
  return columns;
}

/** gmond reports these as plain numbers, though they are seconds since the epoch. */
const INSTANTS = ["boottime", "sys_clock"];

/** Text, timestamps and constants: what a host is, not how it is doing. */
export function isFact({ name, type, slope }: HostMetric): boolean {
  return type === "string" || slope === "zero" || isInstant({ name, type });
}

export function isInstant({ name, type }: Pick<HostMetric, "name" | "type">): boolean {
  return type === "timestamp" || INSTANTS.includes(name);
}

/** The group in which a sensor reports on itself. */
const OWN_GROUP = "grate";

export function isOwn({ groups }: HostMetric): boolean {
  return groups.includes(OWN_GROUP);
}
