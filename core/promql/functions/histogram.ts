/**
 * Quantiles and fractions of classic histograms, in which each series is a bucket whose upper bound is in the `le`
 * label.
 */

export interface Bucket {
  readonly upperBound: number;
  /** Cumulative number of observations at or below the upper bound. */
  readonly count: number;
}

/**
 * Estimates a quantile by interpolating linearly within its bucket. Returns NaN if there are no observations, or no
 * +Inf bucket.
 */
export function histogramQuantile(q: number, rawBuckets: readonly Bucket[]): number {
  if (Number.isNaN(q)) return Number.NaN;
  if (q < 0) return Number.NEGATIVE_INFINITY;
  if (q > 1) return Number.POSITIVE_INFINITY;
  const buckets = normalizeBuckets(rawBuckets);
  const total = buckets?.at(-1)?.count ?? 0;
  if (buckets === undefined || buckets.length < 2 || !(total > 0)) return Number.NaN;
  const rank = q * total;
  const index = Math.min(
    buckets.findIndex(({ count }) => count >= rank),
    buckets.length - 1,
  );
  if (index === buckets.length - 1) return (buckets[index - 1] as Bucket).upperBound;
  const bucket = buckets[index] as Bucket;
  if (index === 0 && bucket.upperBound <= 0) return bucket.upperBound;
  const previous = buckets[index - 1] ?? { upperBound: 0, count: 0 };
  const fraction = (rank - previous.count) / (bucket.count - previous.count);
  return previous.upperBound + (bucket.upperBound - previous.upperBound) * fraction;
}

/** Estimates the fraction of observations between two values. */
export function histogramFraction(lower: number, upper: number, rawBuckets: readonly Bucket[]): number {
  const buckets = normalizeBuckets(rawBuckets);
  const total = buckets?.at(-1)?.count ?? 0;
  if (buckets === undefined || Number.isNaN(lower) || Number.isNaN(upper) || !(total > 0)) return Number.NaN;
  if (lower >= upper) return 0;
  return (countUpTo(upper, buckets) - countUpTo(lower, buckets)) / total;
}

function countUpTo(value: number, buckets: readonly Bucket[]): number {
  let previous: Bucket = { upperBound: (buckets[0] as Bucket).upperBound > 0 ? 0 : Number.NEGATIVE_INFINITY, count: 0 };
  for (const bucket of buckets) {
    if (value < bucket.upperBound) {
      if (value <= previous.upperBound || !Number.isFinite(bucket.upperBound)) return previous.count;
      // The lowest bucket has no finite lower bound to interpolate from, so include all its observations.
      if (!Number.isFinite(previous.upperBound)) return bucket.count;
      const fraction = (value - previous.upperBound) / (bucket.upperBound - previous.upperBound);
      return previous.count + (bucket.count - previous.count) * fraction;
    }
    previous = bucket;
  }
  return previous.count;
}

/**
 * Sorts buckets, merges equal bounds, and makes counts non-decreasing.
 * @returns undefined if there is no +Inf bucket
 */
function normalizeBuckets(rawBuckets: readonly Bucket[]): Bucket[] | undefined {
  const counts = new Map<number, number>();
  for (const { upperBound, count } of rawBuckets) counts.set(upperBound, (counts.get(upperBound) ?? 0) + count);
  if (!counts.has(Number.POSITIVE_INFINITY)) return undefined;
  let maxCount = 0;
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([upperBound, count]) => {
      maxCount = Math.max(maxCount, count);
      return { upperBound, count: maxCount };
    });
}
