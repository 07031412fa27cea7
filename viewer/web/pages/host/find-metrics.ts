/** Finds metrics of a host, and measures how much they change. Pure. */
import type { Values } from "../../../../core/chart/paths.js";
import type { HostMetric } from "../../../api/responses.js";

/** @returns metrics that have every word in their name, title or groups */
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
 * Measures lasting change rather than noise: the range of the values, as a share of the total distance up and down.
 * @returns 0 for a constant, 1 for a metric that rose from 0 and stayed there
 */
export function movementOf(values: Values): number {
  let [low, high, pathLength] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0];
  let before: number | undefined;
  for (const value of values) {
    if (value === null) continue;
    low = Math.min(low, value);
    high = Math.max(high, value);
    pathLength += Math.abs(value - (before ?? value));
    before = value;
  }
  const span = high - low;
  if (!(span > 0)) return 0;
  return (span / Math.max(Math.abs(low), Math.abs(high), span)) * (span / pathLength);
}
