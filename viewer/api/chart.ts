/** Types for chart data, which is sampled at regular steps. null means "no value". */

/**
 * Maximum number of values across all series of one expression: 5,000 hosts at 500 steps, or 20,000 at 125. That is
 * about 12 MB, or 4 MB compressed.
 */
export const CHART_VALUES_MAX = 2_500_000;

export interface Steps {
  /** Time of the first step in epoch ms. Always a multiple of stepMs. */
  readonly startMs: number;
  readonly stepMs: number;
  readonly count: number;
}

/** The response to `chart?query=&query=`. */
export interface ChartResponse extends Steps {
  /** One result per query, in request order. */
  readonly results: readonly ChartResult[];
}

export interface ChartResult {
  readonly series: readonly ChartSeries[];
  /** Units derived from those declared for the query's metrics; absent if none are declared. */
  readonly units?: string;
  /** Error message if the query failed. Other results are not affected. */
  readonly error?: string;
  /** Offset of the error in the query. */
  readonly errorAt?: number;
}

export interface ChartSeries {
  readonly labels: Readonly<Record<string, string>>;
  /** One value for each step. */
  readonly values: readonly (number | null)[];
  /** The current value. It is included if the range ends now, because the last step may be hours old. */
  readonly now?: number | null;
}

/** All numeric metrics of one host over time. */
export interface HostHistoryResponse extends Steps {
  readonly metrics: readonly MetricHistory[];
}

/** The history of one metric. Each value covers the interval from its step to the next. */
export interface MetricHistory {
  readonly name: string;
  readonly avg: readonly (number | null)[];
  /** Minimum value of each step; absent if the minimums equal the averages. */
  readonly min?: readonly (number | null)[];
  readonly max?: readonly (number | null)[];
}
