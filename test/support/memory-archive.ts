import type {
  Archive,
  ArchiveTraits,
  Coverage,
  ManyBucketsQuery,
  ManyQuery,
  ManySamplesQuery,
  NamedBuckets,
  NamedSeries,
  SeriesBatch,
  SeriesQuery,
} from "../../core/model/history/archive.js";
import { NamedGrid } from "../../core/model/history/bucket-table.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series, SeriesKey } from "../../core/model/history/series.js";
import { requireBatches } from "../../storage/batch.js";
import { StorageError } from "../../storage/errors.js";
import { findFirstAfter, getRangeEndMs, sliceByTime, sliceSeries } from "../../storage/series.js";

/**
 * The parts of each series in chronological order, indexed by formatted key. Like a file, this data can outlive the
 * archive.
 */
export type MemoryData = Map<string, Series[]>;

/** A minimal in-memory implementation of the Archive port that serves as the reference for other stores. */
export class MemoryArchive implements Archive {
  readonly traits: ArchiveTraits = Object.freeze({
    name: "memory",
    resolutionMs: 0,
    exact: true,
    text: true,
    visibilityDelayMs: 0,
  });
  readonly #data: MemoryData;
  #closed = false;

  constructor(data: MemoryData = new Map()) {
    this.#data = data;
  }

  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    requireBatches(batches);
    for (const { key, series } of batches) {
      const parts = this.#data.get(formatKey(key)) ?? [];
      const newestMs = parts.at(-1)?.timesMs.at(-1) ?? Number.NEGATIVE_INFINITY;
      // The data is always copied, so that the caller can reuse the arrays.
      const fresh = joinSeries([sliceSeries(series, findFirstAfter(series.timesMs, newestMs))]);
      if (fresh === undefined) continue;
      parts.push(fresh);
      this.#data.set(formatKey(key), parts);
    }
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    this.#requireOpen();
    const parts = this.#data.get(formatKey(key)) ?? [];
    return joinSeries(parts.map((part) => sliceByTime(part, fromMs, toMs)));
  }

  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[]> {
    this.#requireOpen();
    const found: NamedSeries[] = [];
    let samples = 0;
    for (const { name, parts } of this.#selectMany(query)) {
      const series = joinSeries(parts);
      if (series === undefined) continue;
      found.push({ name, series });
      samples += series.timesMs.length;
      if (samples > query.samplesMax) break;
    }
    return found;
  }

  async bucketMany(query: ManyBucketsQuery): Promise<NamedBuckets> {
    this.#requireOpen();
    const buckets = new NamedGrid(query, query.cellsMax);
    for (const { name, parts } of this.#selectMany(query)) for (const part of parts) buckets.addSeries(name, part);
    return buckets.finish();
  }

  /** Yields the samples of each requested series. */
  *#selectMany(query: ManyQuery): Generator<{ name: string; parts: Series[] }> {
    for (const [text, parts] of this.#data) {
      const [cluster, host, metric] = text.split("\0") as [string, string, string];
      if (cluster !== query.cluster || (query.host ?? host) !== host || (query.metric ?? metric) !== metric) continue;
      const name = query.host === undefined ? host : metric;
      yield { name, parts: parts.map((part) => sliceByTime(part, query.fromMs, getRangeEndMs(query, name))) };
    }
  }

  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    let fromMs = Number.POSITIVE_INFINITY;
    let toMs = Number.NEGATIVE_INFINITY;
    for (const parts of this.#data.values()) {
      fromMs = Math.min(fromMs, parts.at(0)?.timesMs.at(0) ?? fromMs);
      toMs = Math.max(toMs, parts.at(-1)?.timesMs.at(-1) ?? toMs);
    }
    return fromMs <= toMs ? { fromMs, toMs } : undefined;
  }

  async close(): Promise<void> {
    this.#closed = true;
  }

  #requireOpen(): void {
    if (this.#closed) throw new StorageError("storage-closed", "the memory archive is closed");
  }
}

/** Joins the parts of a key with NUL, which is safe because names contain no control characters. */
function formatKey(key: SeriesKey): string {
  return `${key.cluster}\0${key.host}\0${key.metric}`;
}
