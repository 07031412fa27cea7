/** Pure functions that compute summary statistics for a line over the visible time range. */
import type { Values } from "../../../core/chart/paths.js";
import { chooseUnitScale, NO_VALUE } from "../../../core/chart/units.js";
import type { Steps } from "../../api/chart.js";
import type { Span } from "../time/range.js";

/** Minimum fraction of the current values that must have a corresponding earlier value for a comparison to be shown. */
const OVERLAP_FRACTION_MIN = 0.25;

export interface SeriesStats {
  /** The mean value; undefined if there are no values. */
  readonly average: number | undefined;
  readonly highest: number | undefined;
}

/** Computes the average and maximum values within a time span. */
export function computeSeriesStats(values: Values, { startMs, stepMs }: Steps, { fromMs, toMs }: Span): SeriesStats {
  let [sum, count, highest] = [0, 0, Number.NEGATIVE_INFINITY];
  for (const [i, value] of values.entries()) {
    const timeMs = startMs + i * stepMs;
    if (value === null || timeMs < fromMs || timeMs > toMs) continue;
    sum += value;
    count++;
    highest = Math.max(highest, value);
  }
  return count === 0 ? { average: undefined, highest: undefined } : { average: sum / count, highest };
}

/**
 * Returns the value at the nearest step. A range rarely begins or ends exactly on a step, so times up to one step
 * outside the data are also accepted.
 */
export function getNearestValue(values: Values, { startMs, stepMs }: Steps, timeMs: number): number | undefined {
  const index = (timeMs - startMs) / stepMs;
  if (index < -1 || index > values.length) return undefined;
  return values[Math.min(values.length - 1, Math.max(0, Math.round(index)))] ?? undefined;
}

/**
 * Detects data that starts late in the range.
 * @param lines a line with only a current value counts as starting after the last step
 * @returns the time of the step before the first value, in epoch ms, if more than `emptyMax` steps precede that value;
 *   otherwise 0
 */
export function findLateStartMs(
  lines: readonly Values[],
  { startMs, stepMs, count }: Steps,
  emptyMax = count / 2,
): number {
  const firstIndexes = lines.map((values) => values.findIndex((value) => value !== null)).filter((index) => index >= 0);
  const first = firstIndexes.reduce((min, index) => Math.min(min, index), count);
  return lines.length > 0 && first > emptyMax ? startMs + (first - 1) * stepMs : 0;
}

/** Computes the mean difference between the current and earlier values, using only steps where both are present. */
export function computeChange(values: Values, earlier: Values): number | undefined {
  let [sum, count, knownCount] = [0, 0, 0];
  for (const [i, value] of values.entries()) {
    const before = earlier[i];
    if (value === null) continue;
    knownCount++;
    if (typeof before !== "number") continue;
    sum += value - before;
    count++;
  }
  return count === 0 || count < knownCount * OVERLAP_FRACTION_MIN ? undefined : sum / count;
}

/** Formats all numbers in a table with the same unit and number of decimal places. */
export interface FigureScale {
  readonly units: string;
  format(value: number | null | undefined): string;
}

/**
 * Chooses the unit and number of decimal places for a table.
 * @param highest the largest value that will be shown
 */
export function createFigureScale(highest: number, declaredUnits: string): FigureScale {
  const { factor, units } = chooseUnitScale(highest, declaredUnits);
  const size = Math.abs(highest * factor);
  const digits = size >= 1_000 ? 0 : size >= 10 ? 1 : 2;
  const format = new Intl.NumberFormat("en", {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
    // Omit the minus sign for values that round to 0.
    signDisplay: "negative",
  });
  return {
    units,
    format: (value) => (typeof value === "number" ? format.format(value * factor).replace("-", "−") : NO_VALUE),
  };
}
