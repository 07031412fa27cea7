/** The history of one metric on one host, either as raw samples or aggregated by step. */

export interface SeriesKey {
  readonly cluster: string;
  readonly host: string;
  readonly metric: string;
}

/** Numeric samples. Times are strictly increasing, epoch ms. */
export interface NumberSeries {
  readonly kind: "number";
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

export interface TextSeries {
  readonly kind: "text";
  readonly timesMs: Float64Array;
  readonly texts: readonly string[];
}

export type Series = NumberSeries | TextSeries;

/**
 * Aggregated samples: bucket i covers [startMs + i*stepMs, startMs + (i+1)*stepMs). startMs is a multiple of stepMs, so that
 * different queries use the same buckets. Buckets without samples contain NaN.
 */
export interface Buckets {
  readonly startMs: number;
  readonly stepMs: number;
  readonly min: Float64Array;
  /** Unweighted mean of the samples in each bucket. */
  readonly avg: Float64Array;
  readonly max: Float64Array;
}
