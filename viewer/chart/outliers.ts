/** Pure functions that select the outliers among many lines. The remaining lines are drawn as a band. */

import type { MetricColumn } from "../../core/chart/column.js";
import type { Values } from "../../core/chart/paths.js";
import type { Layer } from "./strips.js";

export interface Ranked<Line> {
  readonly line: Line;
  /** The line's difference score, in the same unit as its values; 0 if the line always equals the median. */
  readonly difference: number;
}

/**
 * Ranks lines by their difference score: the root mean square of their distance from the median. At each step, a line's
 * distance is divided by the number of lines that are at least half as far away on the same side. One hot host
 * therefore ranks higher than any of thirty idle hosts. Gaps count as 0.
 * @param lines must all have the same steps
 * @returns all lines in descending order of difference; ties keep their original order
 */
export function rankByDifference<Line extends MetricColumn>(lines: readonly Line[]): Ranked<Line>[] {
  const columns = lines.map(({ values, now }) => [...values, now ?? null]);
  const sums = new Float64Array(lines.length);
  const steps = sortValuesPerStep(columns);
  for (const [step, sorted] of steps.entries()) {
    // With only two lines, neither is an outlier.
    if (sorted.length < 3) continue;
    const median = computeQuantile(sorted, 0.5);
    for (let i = 0; i < columns.length; i++) {
      const distance = (columns[i]?.[step] ?? median) - median;
      if (distance === 0) continue;
      const below = countBelow(sorted, median + distance / 2);
      sums[i] = (sums[i] ?? 0) + distance ** 2 / Math.max(1, distance > 0 ? sorted.length - below : below);
    }
  }
  return lines
    .map((line, i) => ({ line, difference: Math.sqrt((sums[i] ?? 0) / steps.length) }))
    .sort((a, b) => b.difference - a.difference);
}

/** Splits lines into the top `count` outliers, in descending order of difference, and the rest. */
export function splitByDifference<Line extends MetricColumn>(lines: readonly Line[], count: number): [Line[], Line[]] {
  const ranked = rankByDifference(lines).map(({ line }) => line);
  return [ranked.slice(0, count), ranked.slice(count)];
}

/**
 * Creates a grey band that covers the lines, with gaps where no line has a value.
 * @param tail fraction of the lines to omit on each side: 0 for the full range, 0.25 for the interquartile range
 */
export function createBand(label: string, lines: readonly MetricColumn[], tail = 0): Layer {
  const steps = sortValuesPerStep(lines.map(({ values }) => values));
  const computeEdge = (quantile: number) =>
    steps.map((sorted) => (sorted.length === 0 ? null : computeQuantile(sorted, quantile)));
  return { label, colour: 7, shape: "band", values: computeEdge(1 - tail), lower: computeEdge(tail) };
}

/** Returns the known values at each step, in ascending order. */
function sortValuesPerStep(columns: readonly Values[]): Float64Array[] {
  const length = columns.reduce((max, values) => Math.max(max, values.length), 0);
  return Array.from({ length }, (_, step) => {
    const known = new Float64Array(columns.length);
    let count = 0;
    for (const values of columns) {
      const value = values[step];
      if (typeof value === "number") known[count++] = value;
    }
    return known.subarray(0, count).sort();
  });
}

function computeQuantile(sorted: Float64Array, quantile: number): number {
  const at = quantile * (sorted.length - 1);
  const lower = sorted[Math.floor(at)] ?? 0;
  return lower + ((sorted[Math.ceil(at)] ?? 0) - lower) * (at % 1);
}

function countBelow(sorted: Float64Array, limit: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] ?? 0) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
