/**
 * Reads many series from an archive, one time chunk at a time. Falls back to reading series individually if the archive
 * does not support bulk reads.
 */

import { getErrorCode } from "../../core/base/errors.js";
import type {
  Archive,
  ManyBucketsQuery,
  ManyQuery,
  NamedBuckets,
  NamedSeries,
  SeriesSelection,
} from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import type { TimeGrid } from "../../core/model/history/time-grid.js";
import { DAY_MS } from "../../core/model/util/duration.js";

/**
 * Time span of one bulk read. One metric on 1,000 hosts, sampled every 15 s, yields 5.8 million samples a day, which
 * takes about 100 ms in the store's thread.
 */
const CHUNK_MS = DAY_MS;
/**
 * Time span of one bulk read of means. It is longer than CHUNK_MS because means mostly come from precomputed sums, so
 * merging small chunks would take as long as reading them.
 */
const MEANS_CHUNK_MS = 3 * CHUNK_MS;
/**
 * Minimum time span of a chunk. If a chunk exceeds the archive's sample limit, it is halved repeatedly until it fits or
 * reaches this minimum.
 */
const CHUNK_MS_MIN = 10 * 60_000;
const TOO_MUCH_DATA_CODE = "storage-too-much";
/** Time span of one read of a single series. At one sample per second, such a chunk uses 10 MB. */
const SINGLE_SERIES_CHUNK_MS = 7 * CHUNK_MS;

export interface OlderQuery {
  readonly names: SeriesSelection;
  readonly fromMs: number;
  readonly toMs: number;
  /** End times for the series that must be cut off before the end of the range, keyed by name. */
  readonly endsMs?: ReadonlyMap<string, number> | undefined;
  /** Returns the names to read individually if the archive does not support bulk reads. */
  readonly listKnownNames: () => Iterable<string>;
  /** Cancels the remaining reads when aborted. */
  readonly signal: AbortSignal | undefined;
}

export type OlderChunk = { readonly series: readonly NamedSeries[] } | { readonly buckets: NamedBuckets };

export interface OlderReadOptions {
  /** Maximum total number of samples across all chunks. Reading may stop once this limit has been exceeded. */
  readonly samplesMax?: number;
  /** The evaluation times. Samples that are not needed at these times may be omitted. */
  readonly heldAt?: TimeGrid | undefined;
  /**
   * If set, numeric samples are aggregated into buckets, up to the given number of cells. Ignored if the archive does
   * not support bucketing.
   */
  readonly buckets?: Omit<ManyBucketsQuery, keyof ManyQuery> | undefined;
}

/** Reads the range from the archive and yields it in chronological chunks. */
export async function* readOlder(
  archive: Archive,
  query: OlderQuery,
  options: OlderReadOptions,
): AsyncGenerator<OlderChunk> {
  const { names, endsMs, signal } = query;
  const isSingle = names.host !== undefined && names.metric !== undefined;
  let chunkMs = isSingle ? SINGLE_SERIES_CHUNK_MS : options.buckets?.isMeanOnly ? MEANS_CHUNK_MS : CHUNK_MS;
  const coverage = query.fromMs < query.toMs ? await archive.coverage() : undefined;
  if (coverage === undefined) return;
  // The coverage's end time is inclusive.
  const endMs = Math.min(query.toMs, coverage.toMs + 1);
  let samplesLeft = options.samplesMax ?? Number.MAX_SAFE_INTEGER;
  for (let fromMs = Math.max(query.fromMs, coverage.fromMs), toMs = fromMs; fromMs < endMs; fromMs = toMs) {
    if (signal?.aborted === true) return;
    toMs = Math.min(fromMs + chunkMs, endMs);
    const part: ManyQuery = { ...names, fromMs, toMs, endsMs };
    if (options.buckets !== undefined) {
      const buckets = await archive.bucketMany?.({ ...part, ...options.buckets });
      if (buckets !== undefined) {
        yield { buckets };
        continue;
      }
    }
    const { heldAt } = options;
    let series: readonly NamedSeries[];
    try {
      const bulkResult = isSingle ? undefined : await archive.readMany?.({ ...part, samplesMax: samplesLeft, heldAt });
      series = bulkResult ?? (await readEach(archive, part, query, samplesLeft));
    } catch (error) {
      if (getErrorCode(error) !== TOO_MUCH_DATA_CODE || chunkMs <= CHUNK_MS_MIN) throw error;
      chunkMs /= 2;
      toMs = fromMs;
      continue;
    }
    for (const entry of series) samplesLeft -= entry.series.timesMs.length;
    yield { series };
  }
}

async function readEach(
  archive: Archive,
  { cluster, host, metric, fromMs, toMs, endsMs, isText }: ManyQuery,
  { listKnownNames, signal }: OlderQuery,
  samplesMax: number,
): Promise<NamedSeries[]> {
  const results: NamedSeries[] = [];
  let samples = 0;
  for (const name of listKnownNames()) {
    if (signal?.aborted === true || samples > samplesMax) break;
    const endMs = Math.min(toMs, endsMs?.get(name) ?? toMs);
    if (fromMs >= endMs) continue;
    const key: SeriesKey = { cluster, host: host ?? name, metric: metric ?? name };
    const series = await archive.read({ key, fromMs, toMs: endMs, isText });
    if (series === undefined) continue;
    results.push({ name, series });
    samples += series.timesMs.length;
  }
  return results;
}
