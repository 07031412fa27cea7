/** Functions of the samples in a range, by their PromQL names. */
import { extreme, mean, quantile, sum, variance } from "./statistics.js";

/** The samples with indices from `from` up to, but excluding, `to`; at least one. The range is (startMs, endMs]. */
export interface RangeView {
  timesMs: Float64Array;
  values: Float64Array;
  from: number;
  to: number;
  startMs: number;
  endMs: number;
  /** Time of evaluation, epoch ms; predict_linear starts from it. */
  nowMs: number;
}

/** @returns undefined if there are too few samples. `parameter`: the function's number, if it takes one. */
type OverTime = (range: RangeView, parameter: number) => number | undefined;

const value = ({ values }: RangeView, i: number) => values[i] as number;
const timeMs = ({ timesMs }: RangeView, i: number) => timesMs[i] as number;

/** Functions that count pairs of adjacent samples. */
const COUNTED: Readonly<Record<string, (before: number, after: number) => boolean>> = {
  changes: (a, b) => a !== b && !(Number.isNaN(a) && Number.isNaN(b)),
  resets: (before, after) => after < before,
};

/**
 * Cumulative counts, because overlapping ranges share most of their samples.
 * @returns for each sample the number of pairs up to it; undefined if the function does not count pairs
 */
export function pairsUpTo(name: string, values: Float64Array): Uint32Array | undefined {
  const counts = COUNTED[name];
  if (counts === undefined) return undefined;
  const sums = new Uint32Array(values.length);
  for (let i = 1; i < values.length; i++) {
    sums[i] = (sums[i - 1] as number) + Number(counts(values[i - 1] as number, values[i] as number));
  }
  return sums;
}

function countPairs(name: string): OverTime {
  const counts = COUNTED[name] as (typeof COUNTED)[string];
  return (range) => {
    let count = 0;
    for (let i = range.from + 1; i < range.to; i++) if (counts(value(range, i - 1), value(range, i))) count++;
    return count;
  };
}

/** These return a sample of the range, so the result keeps the metric's name. */
export const KEEPS_NAME: ReadonlySet<string> = new Set(["first_over_time", "last_over_time"]);

export const OVER_TIME: Readonly<Record<string, OverTime>> = {
  avg_over_time: ({ values, from, to }) => mean(values, from, to),
  count_over_time: ({ from, to }) => to - from,
  first_over_time: (range) => value(range, range.from),
  last_over_time: (range) => value(range, range.to - 1),
  max_over_time: ({ values, from, to }) => extreme(values, (a, b) => a > b, from, to),
  min_over_time: ({ values, from, to }) => extreme(values, (a, b) => a < b, from, to),
  present_over_time: () => 1,
  stddev_over_time: ({ values, from, to }) => Math.sqrt(variance(values, from, to)),
  stdvar_over_time: ({ values, from, to }) => variance(values, from, to),
  sum_over_time: ({ values, from, to }) => sum(values, from, to),
  quantile_over_time: ({ values, from, to }, q) => quantile(q, values.slice(from, to)),
  changes: countPairs("changes"),
  resets: countPairs("resets"),
  delta: (range) => extrapolated(range, false),
  increase: (range) => extrapolated(range, true),
  rate(range) {
    const increase = extrapolated(range, true);
    return increase === undefined ? undefined : increase / ((range.endMs - range.startMs) / 1_000);
  },
  idelta: (range) => lastStep(range, false),
  irate: (range) => lastStep(range, true),
  deriv: (range) => regression(range, timeMs(range, range.from))?.slopePerS,
  predict_linear(range, aheadS) {
    const line = regression(range, range.nowMs);
    return line && line.slopePerS * aheadS + line.intercept;
  },
};

/**
 * Extrapolates the change between the first and the last sample to the whole range. If an end of the range is farther from its
 * sample than samples are apart, only half that interval is added. Counters are not extrapolated below zero.
 */
function extrapolated(range: RangeView, isCounter: boolean): number | undefined {
  const { from, to, startMs, endMs } = range;
  const steps = to - from - 1;
  if (steps < 1) return undefined;
  let change = value(range, to - 1) - value(range, from);
  if (isCounter) {
    for (let i = from + 1; i < to; i++) if (value(range, i) < value(range, i - 1)) change += value(range, i - 1);
  }
  const sampledMs = timeMs(range, to - 1) - timeMs(range, from);
  const spacingMs = sampledMs / steps;
  const gapMs = (distanceMs: number) => (distanceMs >= spacingMs * 1.1 ? spacingMs / 2 : distanceMs);
  let beforeMs = gapMs(timeMs(range, from) - startMs);
  const first = value(range, from);
  if (isCounter && change > 0 && first >= 0) beforeMs = Math.min(beforeMs, sampledMs * (first / change));
  const afterMs = gapMs(endMs - timeMs(range, to - 1));
  return (change * (sampledMs + beforeMs + afterMs)) / sampledMs;
}

/** The change between the last two samples; for counters, per second. */
function lastStep(range: RangeView, isCounter: boolean): number | undefined {
  const last = range.to - 1;
  if (last - 1 < range.from) return undefined;
  const [before, after] = [value(range, last - 1), value(range, last)];
  if (!isCounter) return after - before;
  const change = after < before ? after : after - before;
  return change / ((timeMs(range, last) - timeMs(range, last - 1)) / 1_000);
}

/** Linear regression by least squares; the intercept is the value at originMs. */
function regression(range: RangeView, originMs: number): { slopePerS: number; intercept: number } | undefined {
  const { from, to } = range;
  const count = to - from;
  if (count < 2) return undefined;
  const first = value(range, from);
  let isConstant = true;
  let [sumX, sumY, sumXY, sumXX] = [0, 0, 0, 0];
  for (let i = from; i < to; i++) {
    const x = (timeMs(range, i) - originMs) / 1_000;
    // Relative to the first value, so that large numbers with small changes keep their precision.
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
