/** Functions over the samples in a range, keyed by their PromQL names. */
import { findExtreme, mean, quantile, sum, variance } from "./statistics.js";

/**
 * A non-empty view of the samples from index `from` (inclusive) to `to` (exclusive). The time range is (startMs,
 * endMs].
 */
export interface RangeView {
  timesMs: Float64Array;
  values: Float64Array;
  from: number;
  to: number;
  startMs: number;
  endMs: number;
  /** Evaluation time in epoch ms, from which predict_linear extrapolates. */
  nowMs: number;
}

/**
 * A range function, which returns undefined if there are too few samples. `parameter` is its numeric parameter, if it
 * takes one.
 */
type RangeFunction = (range: RangeView, parameter: number) => number | undefined;

const value = ({ values }: RangeView, i: number) => values[i] as number;
const timeMs = ({ timesMs }: RangeView, i: number) => timesMs[i] as number;

/** Predicates for changes() and resets(). Each predicate decides whether a pair of adjacent samples is counted. */
const PAIR_PREDICATES: Readonly<Record<string, (before: number, after: number) => boolean>> = {
  changes: (a, b) => a !== b && !(Number.isNaN(a) && Number.isNaN(b)),
  resets: (before, after) => after < before,
};

/**
 * Returns prefix sums of the sample pairs that changes() or resets() counts. Overlapping ranges can then be evaluated
 * without rescanning their samples.
 * @returns undefined for any other function
 */
export function accumulatePairCounts(name: string, values: Float64Array): Uint32Array | undefined {
  const isCounted = PAIR_PREDICATES[name];
  if (isCounted === undefined) return undefined;
  const sums = new Uint32Array(values.length);
  for (let i = 1; i < values.length; i++) {
    sums[i] = (sums[i - 1] as number) + Number(isCounted(values[i - 1] as number, values[i] as number));
  }
  return sums;
}

function createPairCounter(name: string): RangeFunction {
  const isCounted = PAIR_PREDICATES[name] as (typeof PAIR_PREDICATES)[string];
  return (range) => {
    let count = 0;
    for (let i = range.from + 1; i < range.to; i++) if (isCounted(value(range, i - 1), value(range, i))) count++;
    return count;
  };
}

/** Functions that keep the metric name, because they return one of the range's samples. */
export const NAME_PRESERVING_FUNCTIONS: ReadonlySet<string> = new Set(["first_over_time", "last_over_time"]);

export const RANGE_FUNCTIONS: Readonly<Record<string, RangeFunction>> = {
  avg_over_time: ({ values, from, to }) => mean(values, from, to),
  count_over_time: ({ from, to }) => to - from,
  first_over_time: (range) => value(range, range.from),
  last_over_time: (range) => value(range, range.to - 1),
  max_over_time: ({ values, from, to }) => findExtreme(values, (a, b) => a > b, from, to),
  min_over_time: ({ values, from, to }) => findExtreme(values, (a, b) => a < b, from, to),
  present_over_time: () => 1,
  stddev_over_time: ({ values, from, to }) => Math.sqrt(variance(values, from, to)),
  stdvar_over_time: ({ values, from, to }) => variance(values, from, to),
  sum_over_time: ({ values, from, to }) => sum(values, from, to),
  quantile_over_time: ({ values, from, to }, q) => quantile(q, values.slice(from, to)),
  changes: createPairCounter("changes"),
  resets: createPairCounter("resets"),
  delta: (range) => extrapolateChange(range, false),
  increase: (range) => extrapolateChange(range, true),
  rate(range) {
    const increase = extrapolateChange(range, true);
    return increase === undefined ? undefined : increase / ((range.endMs - range.startMs) / 1_000);
  },
  idelta: (range) => computeLastChange(range, false),
  irate: (range) => computeLastChange(range, true),
  deriv: (range) => fitLine(range, timeMs(range, range.from))?.slopePerS,
  predict_linear(range, aheadS) {
    const line = fitLine(range, range.nowMs);
    return line && line.slopePerS * aheadS + line.intercept;
  },
};

/**
 * Extrapolates the change between the first and the last sample to the whole range. If the gap between a range boundary
 * and the nearest sample exceeds the average sample interval, extrapolation covers only half an interval. Counters are
 * not extrapolated below zero.
 */
function extrapolateChange(range: RangeView, isCounter: boolean): number | undefined {
  const { from, to, startMs, endMs } = range;
  const steps = to - from - 1;
  if (steps < 1) return undefined;
  let change = value(range, to - 1) - value(range, from);
  if (isCounter) {
    for (let i = from + 1; i < to; i++) if (value(range, i) < value(range, i - 1)) change += value(range, i - 1);
  }
  const sampledMs = timeMs(range, to - 1) - timeMs(range, from);
  const spacingMs = sampledMs / steps;
  const limitGapMs = (distanceMs: number) => (distanceMs >= spacingMs * 1.1 ? spacingMs / 2 : distanceMs);
  let beforeMs = limitGapMs(timeMs(range, from) - startMs);
  const first = value(range, from);
  if (isCounter && change > 0 && first >= 0) beforeMs = Math.min(beforeMs, sampledMs * (first / change));
  const afterMs = limitGapMs(endMs - timeMs(range, to - 1));
  return (change * (sampledMs + beforeMs + afterMs)) / sampledMs;
}

/** Returns the change between the last two samples, per second for counters. */
function computeLastChange(range: RangeView, isCounter: boolean): number | undefined {
  const last = range.to - 1;
  if (last - 1 < range.from) return undefined;
  const [before, after] = [value(range, last - 1), value(range, last)];
  if (!isCounter) return after - before;
  const change = after < before ? after : after - before;
  return change / ((timeMs(range, last) - timeMs(range, last - 1)) / 1_000);
}

/** Fits a line by least squares. The intercept is the value at originMs. */
function fitLine(range: RangeView, originMs: number): { slopePerS: number; intercept: number } | undefined {
  const { from, to } = range;
  const count = to - from;
  if (count < 2) return undefined;
  const first = value(range, from);
  let isConstant = true;
  let [sumX, sumY, sumXY, sumXX] = [0, 0, 0, 0];
  for (let i = from; i < to; i++) {
    const x = (timeMs(range, i) - originMs) / 1_000;
    // Values are taken relative to the first one, so that large numbers with small changes keep their precision.
    const y = value(range, i) - first;
    if (y !== 0) isConstant = false;
    sumX += x;
    sumY += y;
    sumXY += x * y;
    sumXX += x * x;
  }
  if (isConstant) return { slopePerS: Number.isFinite(first) ? 0 : Number.NaN, intercept: first };
  const slopePerS = (sumXY - (sumX * sumY) / count) / (sumXX - (sumX * sumX) / count);
  return { slopePerS, intercept: first + sumY / count - (slopePerS * sumX) / count };
}
