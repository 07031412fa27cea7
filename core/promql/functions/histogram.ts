/** Quantiles and fractions of classic histograms: series whose label `le` is the upper bound of a bucket. */

export interface Bucket {
  readonly upperBound: number;
  /** Observations up to the bound. */
  readonly count: number;
}

/** @returns NaN if there are no observations, or no bucket up to infinity */
export function histogramQuantile(q: number, given: readonly Bucket[]): number {
  if (Number.isNaN(q)) return Number.NaN;
  if (q < 0) return Number.NEGATIVE_INFINITY;
  if (q > 1) return Number.POSITIVE_INFINITY;
  const buckets = prepared(given);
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
  const before = buckets[index - 1] ?? { upperBound: 0, count: 0 };
  const share = (rank - before.count) / (bucket.count - before.count);
  return before.upperBound + (bucket.upperBound - before.upperBound) * share;
}

/** @returns the fraction of observations between two values */
export function histogramFraction(lower: number, upper: number, given: readonly Bucket[]): number {
  const buckets = prepared(given);
  const total = buckets?.at(-1)?.count ?? 0;
  if (buckets === undefined || Number.isNaN(lower) || Number.isNaN(upper) || !(total > 0)) return Number.NaN;
  if (lower >= upper) return 0;
  return (countUpTo(upper, buckets) - countUpTo(lower, buckets)) / total;
}

function countUpTo(value: number, buckets: readonly Bucket[]): number {
  let before: Bucket = { upperBound: (buckets[0] as Bucket).upperBound > 0 ? 0 : Number.NEGATIVE_INFINITY, count: 0 };
  for (const bucket of buckets) {
    if (value < bucket.upperBound) {
      if (value <= before.upperBound || !Number.isFinite(bucket.upperBound)) return before.count;
      // The lower bound of the lowest bucket is unknown, so all its observations count.
      if (!Number.isFinite(before.upperBound)) return bucket.count;
      const share = (value - before.upperBound) / (bucket.upperBound - before.upperBound);
      return before.count + (bucket.count - before.count) * share;
    }
    before = bucket;
  }
  return before.count;
}

/** Sorts buckets, merges equal bounds, and makes counts non-decreasing. @returns undefined without a bucket up to infinity */
function prepared(given: readonly Bucket[]): Bucket[] | undefined {
  const counts = new Map<number, number>();
  for (const { upperBound, count } of given) counts.set(upperBound, (counts.get(upperBound) ?? 0) + count);
  if (!counts.has(Number.POSITIVE_INFINITY)) return undefined;
  let most = 0;
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([upperBound, count]) => {
      most = Math.max(most, count);
      return { upperBound, count: most };
    });
}
