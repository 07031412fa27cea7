/**
 * Detects whether a series left its usual range. A series has one value for each step of a Plan, with NaN for steps
 * without samples.
 */
import type { Metric } from "./metrics.js";
import type { Plan } from "./plan.js";

export type Values = Float64Array;
export type Band = readonly [low: number, high: number];
/** The direction of a change: 1 for up, -1 for down. */
export type Direction = 1 | -1;

export interface Departure {
  readonly usual: Band;
  /** The averages of the baseline and of the longest episode outside the usual range. */
  readonly before: number;
  readonly during: number;
  /** How far `during` is outside the usual range. */
  readonly distance: number;
  /** Step range of the episode (`since` inclusive, `until` exclusive). */
  readonly since: number;
  readonly until: number;
  /** Number of steps from the last normal value to the first anomalous value; Infinity if there is no normal value. */
  readonly uncertainty: number;
}

/** Maximum number of consecutive normal values allowed within an episode. */
const EPISODE_GAP_MAX = 2;
/**
 * Margin by which a value must exceed the usual range, in multiples of the range's width. The margin for earlier days
 * is larger, because a sample of only a few days is more easily exceeded by chance.
 */
const MARGIN = { before: 0.75, earlier: 1.25 } as const;
/** Additional margin factor for traffic, which has a long-tailed distribution. */
const TRAFFIC_MARGIN = 1.33;

/** Counts the values that are not NaN, from index `from` up to but excluding `to`. */
export function countValues(values: Values, from: number, to: number): number {
  let count = 0;
  for (let i = from; i < to; i++) if (!Number.isNaN(values[i])) count++;
  return count;
}

/**
 * Returns the mean of the values that are not NaN, from index `from` up to but excluding `to`, or NaN if there are
 * none.
 */
export function computeMean(values: Values, from: number, to: number): number {
  let [sum, count] = [0, 0];
  for (let i = from; i < to; i++) {
    const value = values[i] as number;
    if (Number.isNaN(value)) continue;
    sum += value;
    count++;
  }
  return sum / count;
}

/**
 * Returns the range of values over the given steps. Brief spikes are ignored, so that one busy minute does not make a
 * busy hour look normal.
 * @returns undefined if there are no values
 */
export function computeBand(values: Values, from: number, to: number, { lasting }: Plan): Band | undefined {
  const count = countValues(values, from, to);
  if (count === 0) return undefined;
  const spikes = Math.min(Math.floor(((lasting / 3) * count) / (to - from)), count >> 3);
  return [-findHighest(values, from, to, -1, spikes), findHighest(values, from, to, 1, spikes)];
}

const TOP = new Float64Array(64);

/**
 * Returns the highest value of direction * value, ignoring the top `skipped` values. This is a hot path, so it avoids
 * sorting.
 */
function findHighest(values: Values, from: number, to: number, direction: Direction, skipped: number): number {
  for (let at = 0; at <= skipped; at++) TOP[at] = Number.NEGATIVE_INFINITY;
  for (let i = from; i < to; i++) {
    const value = direction * (values[i] as number);
    if (!(value > (TOP[skipped] as number))) continue;
    let at = skipped;
    for (; at > 0 && value > (TOP[at - 1] as number); at--) TOP[at] = TOP[at - 1] as number;
    TOP[at] = value;
  }
  return TOP[skipped] as number;
}

/** Returns the smallest band that contains both bands. */
export function mergeBands(band: Band, other: Band | undefined): Band {
  return other === undefined ? band : [Math.min(band[0], other[0]), Math.max(band[1], other[1])];
}

/** Returns the upper or lower edge of a band, depending on the direction. */
export const getEdge = (band: Band, direction: Direction) => (direction > 0 ? band[1] : band[0]);

/**
 * Returns the detection threshold, multiplied by the direction. The threshold includes a margin, because values often
 * exceed the usual range slightly by chance.
 */
function computeThreshold(
  band: Band,
  direction: Direction,
  { units, isTraffic, relativeMin }: Metric,
  widths: number,
): number {
  const edge = getEdge(band, direction);
  // Cap the margin so that saturation or a drop to zero is detected even if the usual range is wide.
  const room = direction < 0 ? edge : units === "%" ? 100 - edge : 0;
  const margin = Math.min(
    (band[1] - band[0]) * widths * (isTraffic ? TRAFFIC_MARGIN : 1),
    room > 0 ? 0.7 * room : Number.POSITIVE_INFINITY,
  );
  return direction * edge + Math.max(margin, relativeMin * Math.abs(edge));
}

/**
 * Finds the longest episode in which a series left its usual range in the given direction. Returns undefined if there
 * is no significant episode.
 * @param earlier the range of values during the same hours on earlier days
 */
export function findDeparture(
  values: Values,
  direction: Direction,
  metric: Metric,
  plan: Plan,
  earlier?: Band,
): Departure | undefined {
  const { first, count, isJoined } = plan;
  // Most series are ruled out here, after a single pass.
  const extreme = findHighest(values, first, count, direction, 0);
  const stableEnd = isJoined && countValues(values, 0, first >> 1) > 2 ? first >> 1 : first;
  const typical = computeMean(values, 0, stableEnd);
  if (!(extreme > direction * typical + metric.relativeMin * Math.abs(typical))) return undefined;

  // Users select time ranges by eye, so the change may have begun before the range. Exclude those earlier steps from
  // the baseline.
  const stableEdge = direction * getEdge(computeBand(values, 0, stableEnd, plan) as Band, direction);
  let end = first;
  while (end > stableEnd && !(direction * (values[end - 1] as number) <= stableEdge)) end--;
  const usual = mergeBands(computeBand(values, 0, end, plan) as Band, earlier);
  const limit = computeThreshold(usual, direction, metric, earlier === undefined ? MARGIN.before : MARGIN.earlier);
  if (!(extreme > limit)) return undefined;

  const isOutside = (step: number) => direction * (values[step] as number) > limit;
  const episode = findLongestEpisode(values, isOutside, plan);
  const density = countValues(values, first, count) / (count - first);
  const needed = metric.isEvent ? 1 : Math.max(Math.min(2, plan.lasting), plan.lasting * density);
  if (episode.outside < needed) return undefined;

  let { since } = episode;
  const earliest = isJoined ? 0 : first;
  let last = since - 1;
  for (; last >= earliest && (isOutside(last) || Number.isNaN(values[last])); last--) if (isOutside(last)) since = last;
  const during = computeMean(values, since, episode.until);
  const distance = direction * (during - getEdge(usual, direction));
  if (!(distance > 0)) return undefined;
  const uncertainty = last < earliest ? Number.POSITIVE_INFINITY : since - last;
  return { usual, before: computeMean(values, 0, end), during, distance, since, until: episode.until, uncertainty };
}

/**
 * Returns the magnitude of a departure, from 0 to 1. Percentages are compared in percentage points, because a rise from
 * 0.01% to 0.5% is a large factor but a negligible load.
 */
export function computeMagnitude(departure: Pick<Departure, "during" | "usual" | "distance">, metric: Metric): number {
  const { during, usual, distance } = departure;
  if (metric.units === "%") return Math.min(1, distance / 50);
  return distance / (Math.max(Math.abs(during), ...usual.map(Math.abs)) + 10 * metric.absoluteMin);
}

/** Returns the steps of the longest episode, and the number of anomalous values in the whole range. */
function findLongestEpisode(values: Values, isOutside: (step: number) => boolean, { first, count }: Plan) {
  const longest = { since: first, until: first, outside: 0 };
  let [since, dip] = [first, Number.POSITIVE_INFINITY];
  for (let step = first; step < count; step++) {
    if (!isOutside(step)) {
      if (!Number.isNaN(values[step])) dip++;
      continue;
    }
    if (dip > EPISODE_GAP_MAX) since = step;
    dip = 0;
    longest.outside++;
    if (step + 1 - since > longest.until - longest.since) [longest.since, longest.until] = [since, step + 1];
  }
  return longest;
}

/**
 * Fills gaps of up to `stepsMax` steps with the preceding value, or with the following one at the start. Returns a copy
 * if anything was filled.
 */
export function fillGaps(values: Values, stepsMax: number): Values {
  const { length } = values;
  let result = values;
  for (let from = 0; from < length; from++) {
    if (!Number.isNaN(values[from])) continue;
    let to = from + 1;
    while (to < length && Number.isNaN(values[to])) to++;
    if (to - from <= stepsMax && to - from < length) {
      if (result === values) result = values.slice();
      result.fill(values[from === 0 ? to : from - 1] as number, from, to);
    }
    from = to;
  }
  return result;
}

/** Returns the average for each step, ignoring series that have no value in that step. */
export function averageSeries(series: readonly Values[], count: number): Values {
  const [sums, counts] = [new Float64Array(count), new Float64Array(count)];
  for (const values of series) {
    for (let i = 0; i < count; i++) {
      const value = values[i] as number;
      if (Number.isNaN(value)) continue;
      sums[i] = (sums[i] as number) + value;
      counts[i] = (counts[i] as number) + 1;
    }
  }
  return sums.map((sum, i) => sum / (counts[i] as number));
}
