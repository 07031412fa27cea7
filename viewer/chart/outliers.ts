/** Decides which of many lines matter: those that differ most from the others. The rest are drawn as a band. Pure. */

import type { MetricColumn } from "../../core/chart/column.js";
import type { Values } from "../../core/chart/paths.js";
import type { Layer } from "./strips.js";

export interface Ranked<Line> {
  readonly line: Line;
  /** In the unit of the values; 0 for a line that always equals the median. */
  readonly difference: number;
}

/**
 * The difference is the root mean square of a line's distance from the median. At each step, a distance is shared among all lines
 * that are at least half as far away on the same side: one hot host matters more than each of thirty idle ones. Gaps count as 0.
 * @param lines on the same steps
 * @returns all lines, most different first; equal ones keep their order
 */
export function byDifference<Line extends MetricColumn>(lines: readonly Line[]): Ranked<Line>[] {
  const columns = lines.map(({ values, now }) => [...values, now ?? null]);
  const sums = new Float64Array(lines.length);
  const steps = sortedSteps(columns);
  for (const [step, sorted] of steps.entries()) {
    // Neither of two lines is the outlier.
    if (sorted.length < 3) continue;
    const median = quantileOf(sorted, 0.5);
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

/** Applies a drawing limit. @returns the lines to keep, most different first, and the rest */
export function mostDifferent<Line extends MetricColumn>(lines: readonly Line[], count: number): [Line[], Line[]] {
  const ranked = byDifference(lines).map(({ line }) => line);
  return [ranked.slice(0, count), ranked.slice(count)];
}

/**
 * @param tail share of the lines that is left out at each side: 0 for lowest to highest, 0.25 for the middle half
 * @returns a grey band, with gaps where no line has a value
 */
export function bandOf(label: string, lines: readonly MetricColumn[], tail = 0): Layer {
  const steps = sortedSteps(lines.map(({ values }) => values));
  const edge = (share: number) => steps.map((sorted) => (sorted.length === 0 ? null : quantileOf(sorted, share)));
  return { label, colour: 7, shape: "band", values: edge(1 - tail), lower: edge(tail) };
}

/** @returns the known values at each step, ascending */
function sortedSteps(columns: readonly Values[]): Float64Array[] {
  const length = columns.reduce((most, values) => Math.max(most, values.length), 0);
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

function quantileOf(sorted: Float64Array, share: number): number {
  const at = share * (sorted.length - 1);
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
