import type { Database } from "better-sqlite3";
import { getOrInsert } from "../../core/base/maps.js";
import type {
  Archive,
  Coverage,
  HostsByMetric,
  HostsQuery,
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
import { isEverySixMinutes, type TimeGrid } from "../../core/model/history/time-grid.js";
import { getValueKind } from "../../core/model/hosts/metric.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { areValidNames, requireBatches } from "../batch.js";
import { ChunkError, decodeChunk, forEachNumberPart, getChunkKind } from "../codec/chunk-codec.js";
import type { Runs } from "../codec/chunk-runs.js";
import { StorageError } from "../errors.js";
import type { HeldQuery, HistoryFeed, PageQuery, SamplesPage } from "../history/history-feed.js";
import { findFirstAfter, getRangeEndMs, mergeRanges, sliceByTime, sliceSeries } from "../series.js";
import { SQLITE_TRAITS } from "../traits.js";
import { packBatches } from "../worker/pack.js";
import { ChunkMerger } from "./chunk-merging.js";
import { closeDatabase, readMeta, writeMeta } from "./database.js";
import { HeldSamples } from "./held-samples.js";
import { HourlySums } from "./hourly-sums.js";
import { KnownTails } from "./known-tails.js";
import type { Retention } from "./retention.js";
import { addRuns } from "./runs-buckets.js";
import { SampleTables, type Segments, type SeriesRow } from "./sample-tables.js";
import { isMetadataEqual, type SeriesMetadata } from "./series-metadata.js";
import { withDatabase } from "./sqlite-errors.js";
import { createPart, fitsInTail, getSamplesMax, growTail, type Segment } from "./tail-growth.js";
import { WrittenIntervals } from "./written-intervals.js";

/** Size limit for one read: five million numbers, or more than two years with a sample every 15 s. */
const READ_BYTES_MAX = 80_000_000;

/** Prefix of the meta table key that holds the start of an output's backlog. */
const BACKLOG_KEY_PREFIX = "lacks-from ";

/** Number of samples per page, which matches the size of one part of a spill. */
const PAGE_SAMPLES = 20_000;
/**
 * Maximum number of series scanned per page. Scanning this many series takes about 10 ms if none has samples in the
 * range.
 */
const PAGE_SERIES_MAX = 1_000;

export interface SqliteArchiveOptions {
  /** The retention policy, applied after each append. If absent, nothing is deleted. */
  readonly retention?: Retention | undefined;
  /** Overrides for the limits, used by tests. */
  readonly readBytesMax?: number;
  readonly knownBytesMax?: number;
}

/**
 * Stores history losslessly in a SQLite file, including string values. All calls are synchronous internally, so it
 * should run in the worker thread (worker.ts).
 */
export class SqliteArchive implements Archive, HistoryFeed {
  readonly traits = SQLITE_TRAITS;
  readonly #db: Database;
  readonly #file: string;
  readonly #tables: SampleTables;
  readonly #merger: ChunkMerger;
  readonly #tails: KnownTails;
  readonly #hourlySums: HourlySums;
  readonly #writtenIntervals: WrittenIntervals;
  /** The SQLite data version at which the caches were last validated. */
  #dataVersion: number | undefined;
  readonly #retention: Retention | undefined;
  readonly #readBytesMax: number;
  /** Cached coverage; undefined until it is requested, and after samples are deleted. */
  #coverage: Coverage | undefined;

  /**
   * Creates an archive on an open database.
   * @param db the result of openDatabase; the archive is responsible for closing it
   * @param file the path to use in messages
   */
  constructor(db: Database, file: string, options: SqliteArchiveOptions = {}) {
    this.#db = db;
    this.#file = file;
    this.#tables = new SampleTables(db);
    this.#merger = new ChunkMerger(db, (id, chunk) => this.#tables.insertChunk(id, chunk));
    this.#tails = new KnownTails(options.knownBytesMax);
    this.#hourlySums = new HourlySums(db);
    this.#writtenIntervals = new WrittenIntervals(db);
    this.#retention = options.retention;
    this.#readBytesMax = options.readBytesMax ?? READ_BYTES_MAX;
  }

  async append(batches: readonly SeriesBatch[]): Promise<void> {
    withDatabase(this.#db, this.#file, "append to", () => {
      requireBatches(batches);
      let added: Coverage | undefined;
      try {
        this.#tables.inTransaction(() => {
          this.#revalidateCaches();
          for (const batch of batches) {
            const span = this.#appendBatch(batch);
            if (span !== undefined) this.#hourlySums.invalidateFrom(batch.key, span.fromMs);
            added = mergeRanges(added, span);
          }
          if (added !== undefined) this.#hourlySums.extend(added.fromMs, (query) => this.#tryComputeBuckets(query));
          this.#writtenIntervals.save();
        });
      } catch (error) {
        // The caches contain data that was rolled back.
        this.#tails.clear();
        this.#hourlySums.clearCache();
        this.#writtenIntervals.clearCache();
        throw error;
      }
      if (this.#coverage !== undefined) this.#coverage = mergeRanges(this.#coverage, added);
      if (this.#retention?.sweep()) {
        this.#coverage = undefined;
        this.#writtenIntervals.clearCache();
      }
    });
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    return withDatabase(this.#db, this.#file, "read", () => this.#readOne(key, fromMs, toMs));
  }

  #readOne(key: SeriesKey, fromMs: number, toMs: number): Series | undefined {
    return this.#readSamples({ ...key, fromMs, toMs, samplesMax: Number.POSITIVE_INFINITY })[0]?.series;
  }

  async listIntervals(): Promise<readonly Coverage[]> {
    return withDatabase(this.#db, this.#file, "read", () => {
      this.#revalidateCaches();
      return this.#writtenIntervals.list();
    });
  }

  async readPage({ fromMs, toMs, after }: PageQuery): Promise<SamplesPage> {
    return withDatabase(this.#db, this.#file, "read", () => {
      const batches: SeriesBatch[] = [];
      let samples = 0;
      let last: number | undefined;
      const keys = this.#tables.listKeysAfter(after, fromMs, PAGE_SERIES_MAX);
      for (const { id, ...key } of keys) {
        last = id;
        const batch = this.#readBatch(key, fromMs, toMs);
        if (batch === undefined) continue;
        batches.push(batch);
        samples += batch.series.timesMs.length;
        if (samples >= PAGE_SAMPLES) return { packed: packBatches(batches), next: last };
      }
      return { packed: packBatches(batches), next: keys.length < PAGE_SERIES_MAX ? undefined : last };
    });
  }

  async readHeldPage({ atMs, after }: HeldQuery): Promise<SamplesPage> {
    return withDatabase(this.#db, this.#file, "read", () => {
      const keys = this.#tables.listValidAt(after, atMs, PAGE_SERIES_MAX);
      const batches = keys.flatMap(({ id: _, holdsMs, ...key }) => {
        const batch = this.#readBatch(key, atMs - holdsMs, atMs);
        return batch === undefined
          ? []
          : [{ ...batch, series: sliceSeries(batch.series, batch.series.timesMs.length - 1) }];
      });
      return { packed: packBatches(batches), next: keys.length < PAGE_SERIES_MAX ? undefined : keys.at(-1)?.id };
    });
  }

  async getBacklogStart(output: string): Promise<number | undefined> {
    return withDatabase(this.#db, this.#file, "read", () => {
      const fromMs = readMeta(this.#db, `${BACKLOG_KEY_PREFIX}${output}`);
      return fromMs === undefined ? undefined : Number(fromMs);
    });
  }

  async setBacklogStart(output: string, fromMs: number | undefined): Promise<void> {
    withDatabase(this.#db, this.#file, "write to", () =>
      writeMeta(this.#db, `${BACKLOG_KEY_PREFIX}${output}`, fromMs?.toString()),
    );
  }

  #readBatch(key: SeriesKey, fromMs: number, toMs: number): SeriesBatch | undefined {
    const row = this.#tables.find(key);
    if (row === undefined) return undefined;
    // Skip a series with damaged samples, so that it does not block the others.
    const series = readIfIntact(() => this.#readOne(key, fromMs, toMs));
    // Skip the samples if the metric has since switched between numeric and string values, because the stored type no
    // longer describes them.
    return series?.kind === getValueKind(row.metadata.type) ? { key, ...row.metadata, series } : undefined;
  }

  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[]> {
    return withDatabase(this.#db, this.#file, "read", () => {
      const isForAllHosts = query.host === undefined && query.metric !== undefined;
      const heldSeries = isForAllHosts && query.heldAt ? this.#readHeld(query, query.heldAt) : undefined;
      return heldSeries ?? this.#readSamples(query);
    });
  }

  #readSamples(query: ManySamplesQuery): NamedSeries[] {
    const parts = new Map<string, { startMs: number; part: Series }[]>();
    let samples = 0;
    let bytes = 0;
    for (const segments of this.#readSegments(query)) {
      const { name, startMs, blobs } = segments;
      for (const blob of blobs) {
        const decoded = this.#withDamageReport(query, segments, () => decodeChunk(blob));
        const part = sliceByTime(decoded, query.fromMs, getRangeEndMs(query, name));
        samples += part.timesMs.length;
        bytes += estimateBytes(part);
        if (bytes > this.#readBytesMax) throw this.#createTooLargeError(query);
        getOrInsert(parts, name, () => []).push({ startMs, part });
      }
      if (samples > query.samplesMax) break;
    }
    const results: NamedSeries[] = [];
    for (const [name, rows] of parts) {
      const series = joinSeries(rows.sort((a, b) => a.startMs - b.startMs).map(({ part }) => part));
      if (series !== undefined) results.push({ name, series });
    }
    return results;
  }

  /**
   * Reads only the most recent sample at each time of the grid. Returns undefined for string series, which are always
   * read in full.
   */
  #readHeld(query: ManySamplesQuery, heldAt: TimeGrid): NamedSeries[] | undefined {
    const { fromMs, samplesMax } = query;
    const held = new HeldSamples(heldAt);
    const results: NamedSeries[] = [];
    let samples = 0;
    for (const segments of this.#readSegments(query, isEverySixMinutes(heldAt))) {
      const { name, blobs } = segments;
      if (blobs.some((blob) => getChunkKind(blob) === "text")) return undefined;
      this.#readNumbers(query, segments, (runs) => held.add(runs, fromMs));
      const series = held.take();
      if (series === undefined) continue;
      results.push({ name, series });
      samples += series.values.length;
      if (SAMPLE_BYTES * samples > this.#readBytesMax) throw this.#createTooLargeError(query);
      if (samples > samplesMax) break;
    }
    return results;
  }

  async bucketMany(query: ManyBucketsQuery): Promise<NamedBuckets> {
    return withDatabase(this.#db, this.#file, "read", () => {
      const buckets = new NamedGrid(query, query.cellsMax);
      for (const rest of this.#hourlySums.addTo(buckets, query)) this.#addToBuckets({ ...query, ...rest }, buckets);
      return buckets.finish();
    });
  }

  #addToBuckets(query: ManyQuery, buckets: NamedGrid): void {
    const { fromMs } = query;
    for (const segments of this.#readSegments(query)) {
      const { name } = segments;
      const addPart = (runs: Runs) => {
        const first = runs.findFirstAtOrAfter(fromMs);
        const row = first < runs.count ? buckets.getOrAddRow(name) : undefined;
        if (row !== undefined) addRuns(buckets.grid, row, runs, first);
      };
      this.#readNumbers(query, segments, addPart);
    }
  }

  /**
   * Computes buckets, or returns undefined if samples are damaged. The damage is reported later by the reads that need
   * those samples.
   */
  #tryComputeBuckets(query: ManyBucketsQuery): NamedBuckets | undefined {
    const buckets = new NamedGrid(query, query.cellsMax);
    return readIfIntact(() => {
      this.#addToBuckets(query, buckets);
      return buckets.finish();
    });
  }

  /** Like forEachNumberPart, but stops at the end of the query and skips string series. */
  #readNumbers(query: ManyQuery, segments: Segments, onRuns: (runs: Runs) => void) {
    const toMs = getRangeEndMs(query, segments.name);
    if (toMs <= query.fromMs) return;
    this.#withDamageReport(query, segments, () => {
      for (const blob of segments.blobs) if (getChunkKind(blob) === "number") forEachNumberPart(blob, onRuns, toMs);
    });
  }

  /** Reads the segments that match a query; see SampleTables.readSegments. */
  #readSegments(query: ManyQuery, isSparse = false): Iterable<Segments> {
    const { cluster, host = cluster, metric = cluster, fromMs, toMs } = query;
    // SQLite would replace an unpaired surrogate with U+FFFD and find a series with a different name.
    return areValidNames(cluster, host, metric) && fromMs < toMs ? this.#tables.readSegments(query, isSparse) : [];
  }

  async listHosts(query: HostsQuery): Promise<HostsByMetric> {
    return withDatabase(this.#db, this.#file, "read", () => this.#tables.listHosts(query));
  }

  async coverage(): Promise<Coverage | undefined> {
    return withDatabase(this.#db, this.#file, "read", () => {
      this.#revalidateCaches();
      this.#coverage ??= this.#tables.readBounds();
      return this.#coverage;
    });
  }

  async close(): Promise<void> {
    closeDatabase(this.#db);
  }

  /** Clears the caches if another program has written to the file. */
  #revalidateCaches(): void {
    const version = this.#tables.readDataVersion();
    if (version === this.#dataVersion) return;
    this.#tails.clear();
    this.#hourlySums.clearCache();
    this.#writtenIntervals.clearCache();
    this.#coverage = undefined;
    this.#dataVersion = version;
  }

  /** Appends one batch, and returns the time range of the samples that were new. */
  #appendBatch(batch: SeriesBatch): Coverage | undefined {
    const slot = this.#tails.findSlot(batch.key);
    const newSamples = slot === undefined ? batch.series : sliceAfter(batch.series, this.#tails.endsMs[slot] as number);
    if (newSamples.timesMs.length === 0) return undefined;
    const endMs = slot === undefined ? Number.NEGATIVE_INFINITY : (this.#tails.endsMs[slot] as number);
    if (slot === undefined || !this.#extend(slot, batch, newSamples)) return this.#appendUncached(batch);
    this.#writtenIntervals.record(endMs, newSamples.timesMs);
    return getSpan(newSamples);
  }

  /**
   * Appends samples to a cached tail. Hot path: used for nearly all series in a spill.
   * @returns false if the tail is full, holds a different kind of value, or was deleted
   */
  #extend(slot: number, batch: SeriesBatch, newSamples: Series): boolean {
    const tails = this.#tails;
    const id = tails.ids[slot] as number;
    const count = (tails.counts[slot] as number) + newSamples.timesMs.length;
    if (tails.isText[slot] !== (newSamples.kind === "text" ? 1 : 0) || !fitsInTail(count, 0, getSamplesMax(id)))
      return false;
    const part = createPart(newSamples);
    const bytes = part.blob.length;
    if (!fitsInTail(count, (tails.bytes[slot] as number) + bytes, getSamplesMax(id))) return false;
    // This fails if retention has deleted the series.
    if (!this.#tables.extendTail(id, part)) return false;
    if (!tails.hasMetadata(slot, batch)) {
      this.#tables.updateSeries(id, batch);
      tails.setMetadata(slot, batch.key.metric, batch);
    }
    tails.grow(slot, part.endMs, part.count, bytes);
    return true;
  }

  /** Appends to a series that is not cached, or whose tail is full, by reading its tail from the file. */
  #appendUncached(batch: SeriesBatch): Coverage | undefined {
    const { key } = batch;
    const row = this.#tables.find(key);
    const oldTail = getTail(row);
    const newSamples = sliceAfter(batch.series, oldTail?.endMs ?? Number.NEGATIVE_INFINITY);
    if (newSamples.timesMs.length === 0) {
      if (row !== undefined && oldTail !== undefined) this.#cacheTail(key, row.id, row.metadata, oldTail);
      return undefined;
    }
    this.#writtenIntervals.record(oldTail?.endMs ?? Number.NEGATIVE_INFINITY, newSamples.timesMs);
    const id = row?.id ?? this.#tables.insertSeries(batch);
    if (row !== undefined && !isMetadataEqual(row.metadata, batch)) this.#tables.updateSeries(id, batch);
    const { tail, chunks } = growTail(oldTail, newSamples, getSamplesMax(id));
    for (const chunk of chunks) this.#tables.insertChunk(id, chunk);
    if (chunks.length > 0) this.#merger.merge(id, chunks.length);
    this.#tables.putTail(id, tail);
    this.#cacheTail(key, id, batch, tail);
    return getSpan(newSamples);
  }

  #cacheTail(key: SeriesKey, id: number, metadata: SeriesMetadata, { endMs, count, blob }: Segment): void {
    const isText = getChunkKind(blob) === "text";
    this.#tails.set(key, { id, metadata, isText, endMs, count, bytes: blob.length });
  }

  #withDamageReport<T>({ cluster, host, metric }: ManyQuery, { name, startMs, endMs }: Segments, work: () => T): T {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      const seriesName = [cluster, host ?? name, metric ?? name].map(quoteName).join(" / ");
      throw new StorageError(
        "storage-corrupt",
        `cannot read samples of ${seriesName} from ${startMs} to ${endMs} in ${this.#file}: ${error.message}; ` +
          "this part of the history is damaged, but the rest can be read",
      );
    }
  }

  #createTooLargeError({ host, metric, fromMs, toMs }: ManyQuery): StorageError {
    return new StorageError(
      "storage-too-much",
      `cannot read ${quoteNameOrDefault(metric, "all metrics")} of ${quoteNameOrDefault(host, "all hosts")} from ${fromMs} to ${toMs}: ` +
        `the response exceeds ${this.#readBytesMax} bytes; request a shorter range`,
    );
  }
}

function readIfIntact<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof StorageError && error.code === "storage-corrupt") return undefined;
    throw error;
  }
}

function quoteNameOrDefault(name: string | undefined, fallback: string): string {
  return name === undefined ? fallback : quoteName(name);
}

function getTail(row: SeriesRow | undefined): Segment | undefined {
  return row !== undefined && row.blob !== null ? row : undefined;
}

function sliceAfter(series: Series, timeMs: number): Series {
  return sliceSeries(series, findFirstAfter(series.timesMs, timeMs));
}

/** Returns the time range of a non-empty series. */
function getSpan({ timesMs }: Series): Coverage {
  return { fromMs: timesMs[0] as number, toMs: timesMs.at(-1) as number };
}

/** Size of one sample: a timestamp and a numeric value. */
const SAMPLE_BYTES = 16;

/** Estimates the size in memory: eight bytes per timestamp, eight per number, and two per character. */
function estimateBytes(series: Series): number {
  const count = series.timesMs.length;
  if (series.kind === "number") return SAMPLE_BYTES * count;
  return series.texts.reduce((total, text) => total + 2 * text.length, 8 * count);
}
