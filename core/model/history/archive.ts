/**
 * The interface that all history stores implement. test/contract/archive-contract.ts verifies that each store behaves
 * as its traits declare.
 *
 * If a store does not implement readMany or bucketMany, or they return undefined, each series is read separately.
 * endSpill is for stores that keep cluster summaries in addition to host data.
 */

import type { MetricType, Slope } from "../hosts/metric.js";
import type { BucketTable, GridShape } from "./bucket-table.js";
import type { Series, SeriesKey } from "./series.js";
import type { TimeGrid } from "./time-grid.js";

/** Capabilities of a store. Callers must check these rather than the store's name. */
export interface ArchiveTraits {
  /** Display name, used in messages and on the status page. */
  readonly name: string;
  /** Length of a storage step in ms. The store keeps one value per step; 0 means that it keeps every sample. */
  readonly resolutionMs: number;
  /** Whether values are returned without any loss of precision. */
  readonly exact: boolean;
  /** Whether text metrics are stored; otherwise they are skipped. */
  readonly text: boolean;
  /** Maximum delay between append resolving and the samples becoming visible to reads. */
  readonly visibilityDelayMs: number;
  /**
   * Interval between the cluster and grid summaries that are passed to endSpill; absent if the store does not keep
   * summaries.
   */
  readonly summariesEveryMs?: number | undefined;
}

/** New samples of one series, oldest first. */
export interface SeriesBatch {
  readonly key: SeriesKey;
  readonly type: MetricType;
  readonly units: string;
  /** Longest expected time between two samples, seconds; absent if unknown. */
  readonly tmaxS?: number | undefined;
  /** The metric's slope; absent if unknown. */
  readonly slope?: Slope | undefined;
  /**
   * The exporter that sent the metric (see core/promql/target-labels.ts); absent if it did not come from an exporter.
   */
  readonly target?: string | undefined;
  readonly series: Series;
}

/** Summaries of a cluster or grid over time, with one row per timestamp and one column per metric. */
export interface SummaryTable {
  /** What is summarized. "whole" is the sum of all clusters and grids, and has no name. */
  readonly kind: "cluster" | "grid" | "whole";
  readonly name: string;
  readonly metrics: readonly SummedMetric[];
  /** Timestamps in epoch ms, strictly increasing. */
  readonly timesMs: Float64Array;
  /** The sums in row-major order. NaN if no host had the metric at that time. */
  readonly sums: Float64Array;
  /** The number of hosts in each sum, in row-major order. */
  readonly hosts: Float64Array;
}

export interface SummedMetric {
  readonly name: string;
  readonly slope: Slope;
}

/** Selects the samples with fromMs <= time < toMs. */
export interface SeriesQuery {
  readonly key: SeriesKey;
  /** Whether the metric has always been a text metric, in which case stores that do not support text can be skipped. */
  readonly isText?: boolean | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Selects one metric across all hosts in a cluster, all metrics of one host, or a single series. At least one of `host`
 * and `metric` is set.
 */
export interface SeriesSelection {
  readonly cluster: string;
  /** If absent, all hosts that have the metric are selected. */
  readonly host?: string | undefined;
  /** If absent, all metrics of the host are selected. */
  readonly metric?: string | undefined;
  /**
   * All columns of the same metric, including this one. The caller queries them in sequence and passes the same array
   * each time, so a remote store can fetch them all in one request.
   */
  readonly alike?: readonly string[] | undefined;
  /** See SeriesQuery. */
  readonly isText?: boolean | undefined;
}

export interface ManyQuery extends SeriesSelection {
  /** Selects the samples with fromMs <= time < toMs. */
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * Per-series overrides that end the range earlier. Keys are host names if the query selects a metric, and metric
   * names if it selects a host.
   */
  readonly endsMs?: ReadonlyMap<string, number> | undefined;
}

export interface ManySamplesQuery extends ManyQuery {
  /**
   * Maximum number of samples. Once it is exceeded, the store may omit the rest, because the caller will reject the
   * result.
   */
  readonly samplesMax: number;
  /**
   * The times for which the caller needs values. The store may omit numeric samples that are not needed for these times
   * (see countNeededSamples) or that come after the last of them.
   */
  readonly heldAt?: TimeGrid | undefined;
}

export interface ManyBucketsQuery extends ManyQuery, GridShape {
  /**
   * Maximum number of cells in the table. Once it is exceeded, the store may omit the remaining series, because the
   * caller will reject the result.
   */
  readonly cellsMax: number;
}

/**
 * Minimum cluster size at which whole-hour steps are preferred. From this size upward, reading a metric's means in
 * whole-hour steps is many times faster.
 */
export const HOURLY_SUMS_HOSTS_MIN = 200;

/** A query for the hosts in a cluster that have samples of the given metrics. */
export interface HostsQuery {
  readonly cluster: string;
  readonly metrics: readonly string[];
  /** The time range in epoch ms; both ends are inclusive. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Host names by metric. */
export type HostsByMetric = ReadonlyMap<string, readonly string[]>;

/**
 * A series in a query result. `name` is the host name if the query did not specify a host, and otherwise the metric
 * name.
 */
export interface NamedSeries {
  readonly name: string;
  readonly series: Series;
}

export interface NamedBuckets {
  /** Unique names, in the order of the table's rows. */
  readonly names: readonly string[];
  readonly table: BucketTable;
}

/** Times of the first and last sample, both inclusive, epoch ms. */
export interface Coverage {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Archive {
  readonly traits: ArchiveTraits;

  /**
   * Stores samples, and resolves once they would survive a process exit. The append is atomic: if it rejects, none of
   * the samples may become visible later. The caller may reuse the arrays afterwards.
   *
   * It is also idempotent: samples that are not newer than the newest stored sample of their series are skipped, so a
   * batch can be retried after a crash.
   */
  append(batches: readonly SeriesBatch[]): Promise<void>;

  /**
   * Restores the store's in-memory state after a restart or failure. Only needed by stores that carry a value forward
   * until it expires. Newer data in the store takes precedence.
   * @param batches the newest sample of each series before fromMs, if it was still valid at that time
   * @param fromMs the store contains everything before this time
   */
  resume?(batches: readonly SeriesBatch[], fromMs: number): Promise<void>;

  /**
   * Called once all samples so far have been appended. Stores that keep summaries (traits.summariesEveryMs) receive the
   * summaries created since the last call. If the call rejects, those summaries are included again in the next call.
   */
  endSpill?(summaries: readonly SummaryTable[]): Promise<void>;

  /** Reads one series; undefined if it has no samples in the range. */
  read(query: SeriesQuery): Promise<Series | undefined>;

  /**
   * Reads many series, in no particular order. Series without samples in the range are omitted.
   * @returns undefined if the store can only read single series
   */
  readMany?(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined>;

  /**
   * Aggregates many numeric series by step; text series are skipped. Steps begin at multiples of stepMs, but only
   * samples in the range are counted.
   * @returns undefined if the store does not support it
   */
  bucketMany?(query: ManyBucketsQuery): Promise<NamedBuckets | undefined>;

  /**
   * Finds the hosts that have each metric in the range. Samples are not read, so a host is still included during a gap
   * shorter than a chunk.
   * @returns undefined if the store does not support this query
   */
  listHosts?(query: HostsQuery): Promise<HostsByMetric | undefined>;

  /** Returns the time range of the stored samples; undefined if the archive is empty. */
  coverage(): Promise<Coverage | undefined>;

  /**
   * Closes the store once pending appends have finished. Closing is idempotent, but all other methods reject
   * afterwards.
   */
  close(): Promise<void>;
}
