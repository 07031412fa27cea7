/**
 * The interface of all stores of history. test/contract/archive-contract.ts tests that each store behaves as it declares here.
 *
 * If a store does not implement readMany or bucketMany, or they return undefined, each series is read separately. endSpill is
 * for stores that keep summaries of clusters in addition to hosts.
 */

import type { MetricType, Slope } from "../hosts/metric.js";
import type { BucketTable, GridShape } from "./bucket-table.js";
import type { HeldAt } from "./held-at.js";
import type { Series, SeriesKey } from "./series.js";

/** Capabilities of a store. Callers must use these, never its name. */
export interface ArchiveTraits {
  /** For messages and the status page. */
  readonly name: string;
  /** 0: every sample is kept. Otherwise, one value for each step of this length. */
  readonly resolutionMs: number;
  /** Whether values are returned without any loss of precision. */
  readonly exact: boolean;
  /** Whether text metrics are stored; otherwise they are skipped. */
  readonly text: boolean;
  /** How long after append resolves a read may still miss the samples. */
  readonly visibilityDelayMs: number;
  /** Interval of the stored summaries of clusters and grids, which are passed to endSpill; absent if none are stored. */
  readonly summariesEveryMs?: number | undefined;
}

/** New samples of one series, oldest first. */
export interface SeriesBatch {
  readonly key: SeriesKey;
  readonly type: MetricType;
  readonly units: string;
  /** Longest expected time between two samples, seconds; absent if unknown. */
  readonly tmaxS?: number | undefined;
  /** Absent if unknown. */
  readonly slope?: Slope | undefined;
  /** The exporter that sent the metric, see targetOf in core/promql/target-labels.ts; absent if it is from none. */
  readonly target?: string | undefined;
  readonly series: Series;
}

/** Summaries of a cluster or grid over time: a row for each time, with a number for each metric. */
export interface SummaryTable {
  /** whole: the sum of all clusters and grids, without a name. */
  readonly kind: "cluster" | "grid" | "whole";
  readonly name: string;
  readonly metrics: readonly SummedMetric[];
  /** Strictly increasing, epoch ms. */
  readonly timesMs: Float64Array;
  /** Row by row. NaN if no host had the metric at that time. */
  readonly sums: Float64Array;
  /** Row by row, the number of hosts in the sum. */
  readonly hosts: Float64Array;
}

export interface SummedMetric {
  readonly name: string;
  readonly slope: Slope;
}

/** Samples with fromMs <= time < toMs. */
export interface SeriesQuery {
  readonly key: SeriesKey;
  /** The metric has always been a text, so stores without texts need not be queried. */
  readonly isText?: boolean | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

/** One metric of all hosts in a cluster, all metrics of one host, or one series. At least one of the two names is set. */
export interface ManyNames {
  readonly cluster: string;
  /** Absent: all hosts that have the metric. */
  readonly host?: string | undefined;
  /** Absent: all metrics of the host. */
  readonly metric?: string | undefined;
  /**
   * Columns of the same metric, including this one, that are queried one after another with this same array. Remote stores can
   * read them together.
   */
  readonly alike?: readonly string[] | undefined;
  /** See SeriesQuery. */
  readonly isText?: boolean | undefined;
}

export interface ManyQuery extends ManyNames {
  /** Samples with fromMs <= time < toMs. */
  readonly fromMs: number;
  readonly toMs: number;
  /** By the name that is not set: an earlier end for that series. */
  readonly endsMs?: ReadonlyMap<string, number> | undefined;
}

export interface ManySamplesQuery extends ManyQuery {
  /** After reading more samples than this, the store may omit the rest, because the caller rejects the result. */
  readonly samplesMax: number;
  /** Numbers that are not needed for these times may be omitted (samplesOf), and so may those after the last of them. */
  readonly heldAt?: HeldAt | undefined;
}

export interface ManyBucketsQuery extends ManyQuery, GridShape {
  /** If the table has more cells than this, further series may be omitted, because the caller rejects the result. */
  readonly cellsMax: number;
}

/** From this number of hosts on, the means of a metric are many times as fast to read if the steps are whole hours. */
export const HOURLY_SUMS_HOSTS_MIN = 200;

/** Asks which hosts of a cluster had samples of these metrics. */
export interface HostsQuery {
  readonly cluster: string;
  readonly metrics: readonly string[];
  /** Epoch ms, both inclusive. */
  readonly fromMs: number;
  readonly toMs: number;
}

/** Host names by metric. */
export type HostsByMetric = ReadonlyMap<string, readonly string[]>;

/** `name` is the one that the query did not set; if it set both, the metric's. */
export interface NamedSeries {
  readonly name: string;
  readonly series: Series;
}

export interface NamedBuckets {
  /** Distinct, in the order of the table's rows. */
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
   * Resolves when the samples survive the end of the process. Appends all or nothing: after a rejection, none of them may
   * become visible later. Afterwards, the caller may reuse the arrays.
   *
   * Idempotent: samples that are not newer than the newest stored one of their series are skipped, so that a batch can be
   * repeated after a crash.
   */
  append(batches: readonly SeriesBatch[]): Promise<void>;

  /**
   * For stores that repeat values while they are valid: restores what they had in memory before a restart or failure. Newer
   * data in the store has precedence.
   * @param batches the newest sample of each series before fromMs, if it was still valid then
   * @param fromMs the store contains everything before this time
   */
  resume?(batches: readonly SeriesBatch[], fromMs: number): Promise<void>;

  /**
   * Called when everything so far has been appended. Stores with summaries (traits.summariesEveryMs) receive those since the
   * last call; after a rejection they are repeated with the next ones.
   */
  endSpill?(summaries: readonly SummaryTable[]): Promise<void>;

  /** @returns undefined if the series has no samples in the range */
  read(query: SeriesQuery): Promise<Series | undefined>;

  /**
   * Omits series without samples in the range; the order is undefined.
   * @returns undefined if the store can only read single series
   */
  readMany?(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined>;

  /**
   * Aggregates the numbers of many series by steps; texts are skipped. Steps begin at multiples of stepMs, but only samples in
   * the range are counted.
   * @returns undefined if the store does not support it
   */
  bucketMany?(query: ManyBucketsQuery): Promise<NamedBuckets | undefined>;

  /**
   * Does not read samples, so hosts with gaps shorter than a chunk are included.
   * @returns undefined if the store does not support it
   */
  hostsOf?(query: HostsQuery): Promise<HostsByMetric | undefined>;

  /** @returns undefined if the archive is empty */
  coverage(): Promise<Coverage | undefined>;

  /** Waits for running appends. Idempotent; any other call afterwards rejects. */
  close(): Promise<void>;
}
