/** Pure functions that search a host's metrics and measure how much they change. */
import type { Values } from "../../../../core/chart/paths.js";
import type { HostMetric } from "../../../api/responses.js";

/** Returns the metrics whose name, title or groups contain every word of the search text. */
export function findMetrics<T extends Pick<HostMetric, "name" | "title" | "groups">>(
  metrics: readonly T[],
  text: string,
): readonly T[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return metrics;
  return metrics.filter(({ name, title, groups }) => {
    const all = [name, title, ...groups].join(" ").toLowerCase();
    return words.every((word) => all.includes(word));
  });
}

/**
 * Scores how much a metric has changed, ignoring noise. The score is the range of the values divided by their total
 * variation.
 * @returns 0 for a constant, 1 for a metric that rose from 0 and stayed at the new level
 */
export function computeChangeScore(values: Values): number {
  let [low, high, pathLength] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0];
  let previous: number | undefined;
  for (const value of values) {
    if (value === null) continue;
    low = Math.min(low, value);
    high = Math.max(high, value);
    pathLength += Math.abs(value - (previous ?? value));
    previous = value;
  }
  const span = high - low;
  if (!(span > 0)) return 0;
  return (span / Math.max(Math.abs(low), Math.abs(high), span)) * (span / pathLength);
}
