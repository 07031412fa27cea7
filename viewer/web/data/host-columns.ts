/** Combines the history and current values of a host's numeric metrics, which arrive in separate responses. */

import type { MetricColumn } from "../../../core/chart/column.js";
import type { Values } from "../../../core/chart/paths.js";
import { DEFAULT_HOST_TMAX_S } from "../../../core/model/hosts/host.js";
import { TMAX_FACTOR } from "../../../core/model/hosts/liveness.js";
import type { HostHistoryResponse } from "../../api/chart.js";
import type { HostMetric, HostResponse } from "../../api/responses.js";
import type { MetricColumns } from "../../chart/strips.js";

/** How long a silent host is still considered up: gmond's default of 4 x 20 s. */
const SILENCE_MS_MAX = DEFAULT_HOST_TMAX_S * 1_000 * TMAX_FACTOR;

/**
 * Builds a column for each metric in a host's history. Gaps are filled with the previous value until it becomes stale,
 * because gmond sends the CPU count only every 20 minutes. Gaps during which the host sent no data at all are not
 * filled.
 * @param metrics the host's metrics, with their intervals and slopes
 */
export function buildHistoryColumns(
  history: HostHistoryResponse | undefined,
  metrics: readonly HostMetric[] = [],
): ReadonlyMap<string, Values> {
  const columns = new Map<string, Values>();
  if (history === undefined) return columns;
  const { stepMs } = history;
  const metricsByName = new Map(metrics.map((metric) => [metric.name, metric]));
  const isSilent = findSilentSteps(history);
  for (const { name, avg } of history.metrics) {
    const { tmaxS = 0, slope } = metricsByName.get(name) ?? {};
    // A constant is assumed to have had the same value before its first sample.
    const isFixed = slope === "zero";
    const first = isFixed ? (avg.find((value) => value !== null) ?? null) : null;
    const stepsMax = isFixed ? Number.POSITIVE_INFINITY : Math.floor((tmaxS * 1_000 * TMAX_FACTOR) / stepMs);
    let [previous, age] = [first, 0];
    const filled = avg.map((value, i) => {
      if (value === null) return ++age <= stepsMax && !isSilent[i] ? previous : null;
      [previous, age] = [value, 0];
      return value;
    });
    columns.set(name, isCounter({ slope }) ? computeRates(avg, stepMs) : filled);
  }
  return columns;
}

/** Whether the metric is monotonically increasing, in which case its rate is shown instead. */
export function isCounter({ slope }: { readonly slope?: HostMetric["slope"] | undefined }): boolean {
  return slope === "positive";
}

/** Returns the metric's display unit. A rate in seconds per second is dimensionless. */
export function getDisplayUnits(metric: Pick<HostMetric, "slope" | "units">): string {
  if (!isCounter(metric)) return metric.units;
  return metric.units === "s" ? "" : `${metric.units}/s`;
}

/** Converts counter values to rates per second. The rate is null after a counter reset. */
export function computeRates(values: Values, stepMs: number): Values {
  let [previous, step] = [0, -1];
  return values.map((value, i) => {
    if (value === null) return null;
    const rate = step < 0 || value < previous ? null : ((value - previous) * 1_000) / ((i - step) * stepMs);
    [previous, step] = [value, i];
    return rate;
  });
}

/** Returns a flag for each step that is true if the host had been silent long enough to be considered down. */
function findSilentSteps({ stepMs, count, metrics }: HostHistoryResponse): boolean[] {
  const hasValue = Array.from({ length: count }, (_, i) => metrics.some(({ avg }) => typeof avg[i] === "number"));
  const stepsWithValues = hasValue.flatMap((isPresent, i) => (isPresent ? [i] : []));
  const gapsMs = stepsWithValues.slice(1).map((step, i) => (step - (stepsWithValues[i] ?? 0)) * stepMs);
  // Older values may be stored at a lower resolution.
  const medianGapMs = gapsMs.sort((a, b) => a - b)[gapsMs.length >> 1] ?? 0;
  const limitMs = Math.max(SILENCE_MS_MAX, 1.5 * medianGapMs);
  let silentMs = Number.POSITIVE_INFINITY;
  return hasValue.map((isPresent) => {
    silentMs = isPresent ? 0 : silentMs + stepMs;
    return silentMs > limitMs;
  });
}

/**
 * Combines a host's history with its current values.
 * @param isLive whether the visible range ends now
 */
export function buildHostColumns(
  history: ReadonlyMap<string, Values>,
  host: HostResponse,
  isLive: boolean,
): MetricColumns {
  const columns = new Map<string, MetricColumn>();
  for (const [name, values] of history) columns.set(name, { values });
  if (!isLive || host.state !== "up") return columns;
  for (const { name, value, stale, slope } of host.metrics) {
    if (typeof value === "number" && !stale && !isCounter({ slope }))
      columns.set(name, { values: history.get(name) ?? [], now: value });
  }
  return columns;
}

/** Metrics that contain Unix timestamps, although gmond reports them as plain numbers. */
const TIMESTAMP_METRICS = ["boottime", "sys_clock"];

/**
 * Whether the metric is a string, a timestamp or a constant. These metrics describe a host's properties rather than its
 * performance.
 */
export function isFact({ name, type, slope }: HostMetric): boolean {
  return type === "string" || slope === "zero" || isTimestamp({ name, type });
}

/** Whether the metric's value is a timestamp. */
export function isTimestamp({ name, type }: Pick<HostMetric, "name" | "type">): boolean {
  return type === "timestamp" || TIMESTAMP_METRICS.includes(name);
}

/** The group that contains a sensor's self-monitoring metrics. */
const SENSOR_GROUP = "grate";

/** Whether the metric is one of a sensor's self-monitoring metrics. */
export function isSensorMetric({ groups }: HostMetric): boolean {
  return groups.includes(SENSOR_GROUP);
}
