/**
 * Stores history in a SQLite file: every sample, identical to the bit, including text. All calls are synchronous inside,
 * so it should run in the worker thread (worker.ts).
 */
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
import { type HeldAt, isEverySixMinutes } from "../../core/model/history/held-at.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series, SeriesKey } from "../../core/model/history/series.js";
import { kindOf } from "../../core/model/hosts/metric.js";
import { quoteName } from "../../core/model/hosts/names.js";
import { areNames, requireBatches } from "../batch.js";
import { ChunkError, decodeChunk, forEachNumberPart, kindOfChunk } from "../codec/chunk-codec.js";
import type { Runs } from "../codec/chunk-runs.js";
import { StorageError } from "../errors.js";
import type { HeldQuery, HistoryFeed, PageQuery, SamplesPage } from "../history/history-feed.js";
import { cutSeries, endOf, firstAfter, sliceSeries, widen } from "../series.js";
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
import { areAlike, type SeriesFacts } from "./series-facts.js";
import { runOn } from "./sqlite-errors.js";
import { fits, growTail, partOf, type Segment, samplesMaxOf } from "./tail-growth.js";
import { WrittenIntervals } from "./written-intervals.js";

/** Limit of one read: five million numbers, more than two years with a sample every 15 s. */
const READ_BYTES_MAX = 80_000_000;

/** Prefix for the name of an output in the table meta. */
const LACKS = "lacks-from ";

/** The size of a part of a spill. */
const PAGE_SAMPLES = 20_000;
/** Series checked for one page: about 10 ms if they have no samples in the range. */
const PAGE_SERIES_MAX = 1_000;

export interface SqliteArchiveOptions {
  /** Runs after each append; absent: everything is kept. */
  readonly retention?: Retention | undefined;
  /** For tests. */
  readonly readBytesMax?: number;
  readonly knownBytesMax?: number;
}

export class SqliteArchive implements Archive, HistoryFeed {
  readonly traits = SQLITE_TRAITS;
  readonly #db: Database;
  readonly #file: string;
  readonly #tables: SampleTables;
  readonly #merger: ChunkMerger;
  readonly #known: KnownTails;
  readonly #hourly: HourlySums;
  readonly #written: WrittenIntervals;
  /** SQLite's data version for which the caches are valid. */
  #dataVersion: number | undefined;
  readonly #retention: Retention | undefined;
  readonly #readBytesMax: number;
  /** undefined until requested, and after samples were deleted. */
  #coverage: Coverage | undefined;

  /** @param db from openDatabase; this archive closes it @param file for messages */
  constructor(db: Database, file: string, options: SqliteArchiveOptions = {}) {
    this.#db = db;
    this.#file = file;
    this.#tables = new SampleTables(db);
    this.#merger = new ChunkMerger(db, (id, chunk) => this.#tables.insertChunk(id, chunk));
    this.#known = new KnownTails(options.knownBytesMax);
    this.#hourly = new HourlySums(db);
    this.#written = new WrittenIntervals(db);
    this.#retention = options.retention;
    this.#readBytesMax = options.readBytesMax ?? READ_BYTES_MAX;
  }

  async append(batches: readonly SeriesBatch[]): Promise<void> {
    runOn(this.#db, this.#file, "append to", () => {
      requireBatches(batches);
      let added: Coverage | undefined;
      try {
        this.#tables.inTransaction(() => {
          this.#requireOwn();
          for (const batch of batches) {
            const span = this.#appendBatch(batch);
            if (span !== undefined) this.#hourly.noteSamples(batch.key, span.fromMs);
            added = widen(added, span);
          }
          if (added !== undefined) this.#hourly.extend(added.fromMs, (query) => this.#bucketsIfIntact(query));
          this.#written.save();
        });
      } catch (error) {
        // The caches contain data that were rolled back.
        this.#known.clear();
        this.#hourly.forget();
        this.#written.forget();
        throw error;
      }
      if (this.#coverage !== undefined) this.#coverage = widen(this.#coverage, added);
      if (this.#retention?.sweep()) {
        this.#coverage = undefined;
        this.#written.forget();
      }
    });
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    return runOn(this.#db, this.#file, "read", () => this.#readOne(key, fromMs, toMs));
  }

  #readOne(key: SeriesKey, fromMs: number, toMs: number): Series | undefined {
    return this.#readSamples({ ...key, fromMs, toMs, samplesMax: Number.POSITIVE_INFINITY })[0]?.series;
  }

  async written(): Promise<readonly Coverage[]> {
    return runOn(this.#db, this.#file, "read", () => {
      this.#requireOwn();
      return this.#written.all();
    });
  }

  async page({ fromMs, toMs, after }: PageQuery): Promise<SamplesPage> {
    return runOn(this.#db, this.#file, "read", () => {
      const batches: SeriesBatch[] = [];
      let samples = 0;
      let last: number | undefined;
      const keys = this.#tables.keysAfter(after, fromMs, PAGE_SERIES_MAX);
      for (const { id, ...key } of keys) {
        last = id;
        const batch = this.#batchOf(key, fromMs, toMs);
        if (batch === undefined) continue;
        batches.push(batch);
        samples += batch.series.timesMs.length;
        if (samples >= PAGE_SAMPLES) return { packed: packBatches(batches), next: last };
      }
      return { packed: packBatches(batches), next: keys.length < PAGE_SERIES_MAX ? undefined : last };
    });
  }

  async held({ atMs, after }: HeldQuery): Promise<SamplesPage> {
    return runOn(this.#db, this.#file, "read", () => {
      const keys = this.#tables.holdingAt(after, atMs, PAGE_SERIES_MAX);
      const batches = keys.flatMap(({ id: _, holdsMs, ...key }) => {
        const batch = this.#batchOf(key, atMs - holdsMs, atMs);
        return batch === undefined
          ? []
          : [{ ...batch, series: sliceSeries(batch.series, batch.series.timesMs.length - 1) }];
      });
      return { packed: packBatches(batches), next: keys.length < PAGE_SERIES_MAX ? undefined : keys.at(-1)?.id };
    });
  }

  async lacksFrom(output: string): Promise<number | undefined> {
    return runOn(this.#db, this.#file, "read", () => {
      const fromMs = readMeta(this.#db, `${LACKS}${output}`);
      return fromMs === undefined ? undefined : Number(fromMs);
    });
  }

  async setLacksFrom(output: string, fromMs: number | undefined): Promise<void> {
    runOn(this.#db, this.#file, "write to", () => writeMeta(this.#db, `${LACKS}${output}`, fromMs?.toString()));
  }

  #batchOf(key: SeriesKey, fromMs: number, toMs: number): SeriesBatch | undefined {
    const row = this.#tables.find(key);
    if (row === undefined) return undefined;
    // Damaged samples are lost, and must not block the others.
    const series = unlessDamaged(() => this.#readOne(key, fromMs, toMs));
    // If the metric has changed between number and text since, its type has changed too.
    return series?.kind === kindOf(row.facts.type) ? { key, ...row.facts, series } : undefined;
  }

  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[]> {
    return runOn(this.#db, this.#file, "read", () => {
      const isOfAllHosts = query.host === undefined && query.metric !== undefined;
      const held = isOfAllHosts && query.heldAt ? this.#readHeld(query, query.heldAt) : undefined;
      return held ?? this.#readSamples(query);
    });
  }

  #readSamples(query: ManySamplesQuery): NamedSeries[] {
    const parts = new Map<string, { startMs: number; part: Series }[]>();
    let samples = 0;
    let bytes = 0;
    for (const segments of this.#series(query)) {
      const { name, startMs, blobs } = segments;
      for (const blob of blobs) {
        const whole = this.#withDamageReport(query, segments, () => decodeChunk(blob));
        const part = cutSeries(whole, query.fromMs, endOf(query, name));
        samples += part.timesMs.length;
        bytes += bytesOf(part);
        if (bytes > this.#readBytesMax) throw this.#tooMuch(query);
        getOrInsert(parts, name, () => []).push({ startMs, part });
      }
      if (samples > query.samplesMax) break;
    }
    const found: NamedSeries[] = [];
    for (const [name, rows] of parts) {
      const series = joinSeries(rows.sort((a, b) => a.startMs - b.startMs).map(({ part }) => part));
      if (series !== undefined) found.push({ name, series });
    }
    return found;
  }

  /** @returns undefined for texts, which are always returned completely */
  #readHeld(query: ManySamplesQuery, heldAt: HeldAt): NamedSeries[] | undefined {
    const { fromMs, samplesMax } = query;
    const held = new HeldSamples(heldAt);
    const found: NamedSeries[] = [];
    let samples = 0;
    for (const segments of this.#series(query, isEverySixMinutes(heldAt))) {
      const { name, blobs } = segments;
      if (blobs.some((blob) => kindOfChunk(blob) === "text")) return undefined;
      this.#readNumbers(query, segments, (runs) => held.add(runs, fromMs));
      const series = held.take();
      if (series === undefined) continue;
      found.push({ name, series });
      samples += series.values.length;
      if (SAMPLE_BYTES * samples > this.#readBytesMax) throw this.#tooMuch(query);
      if (samples > samplesMax) break;
    }
    return found;
  }

  async bucketMany(query: ManyBucketsQuery): Promise<NamedBuckets> {
    return runOn(this.#db, this.#file, "read", () => {
      const buckets = new NamedGrid(query, query.cellsMax);
      for (const rest of this.#hourly.addTo(buckets, query)) this.#sumUp({ ...query, ...rest }, buckets);
      return buckets.finish();
    });
  }

  #sumUp(query: ManyQuery, buckets: NamedGrid): void {
    const { fromMs } = query;
    for (const segments of this.#series(query)) {
      const { name } = segments;
      const addPart = (runs: Runs) => {
        const first = runs.firstAtOrAfter(fromMs);
        const row = first < runs.count ? buckets.rowOf(name) : undefined;
        if (row !== undefined) addRuns(buckets.grid, row, runs, first);
      };
      this.#readNumbers(query, segments, addPart);
    }
  }

  /** @returns undefined if samples are damaged, which is reported by the reads that need them */
  #bucketsIfIntact(query: ManyBucketsQuery): NamedBuckets | undefined {
    const buckets = new NamedGrid(query, query.cellsMax);
    return unlessDamaged(() => {
      this.#sumUp(query, buckets);
      return buckets.finish();
    });
  }

  /** Like forEachNumberPart, up to the end of the query; texts are skipped. */
  #readNumbers(query: ManyQuery, segments: Segments, takeRuns: (runs: Runs) => void) {
    const toMs = endOf(query, segments.name);
    if (toMs <= query.fromMs) return;
    this.#withDamageReport(query, segments, () => {
      for (const blob of segments.blobs) if (kindOfChunk(blob) === "number") forEachNumberPart(blob, takeRuns, toMs);
    });
  }

  /** See SampleTables.segmentsOf. */
  #series(query: ManyQuery, isSparse = false): Iterable<Segments> {
    const { cluster, host = cluster, metric = cluster, fromMs, toMs } = query;
    // SQLite would replace an unpaired surrogate by U+FFFD and find a series with another name.
    return areNames(cluster, host, metric) && fromMs < toMs ? this.#tables.segmentsOf(query, isSparse) : [];
  }

  async hostsOf(query: HostsQuery): Promise<HostsByMetric> {
    return runOn(this.#db, this.#file, "read", () => this.#tables.hostsOf(query));
  }

  async coverage(): Promise<Coverage | undefined> {
    return runOn(this.#db, this.#file, "read", () => {
      this.#requireOwn();
      this.#coverage ??= this.#tables.bounds();
      return this.#coverage;
    });
  }

  async close(): Promise<void> {
    closeDatabase(this.#db);
  }

  /** Clears the caches if another program has written to the file. */
  #requireOwn(): void {
    const version = this.#tables.dataVersion();
    if (version === this.#dataVersion) return;
    this.#known.clear();
    this.#hourly.forget();
    this.#written.forget();
    this.#coverage = undefined;
    this.#dataVersion = version;
  }

  /** @returns the time range of the samples that were new */
  #appendBatch(batch: SeriesBatch): Coverage | undefined {
    const place = this.#known.placeOf(batch.key);
    const fresh = place === undefined ? batch.series : newerThan(batch.series, this.#known.endsMs[place] as number);
    if (fresh.timesMs.length === 0) return undefined;
    const endMs = place === undefined ? Number.NEGATIVE_INFINITY : (this.#known.endsMs[place] as number);
    if (place === undefined || !this.#extend(place, batch, fresh)) return this.#appendUncached(batch);
    this.#written.note(endMs, fresh.timesMs);
    return spanOf(fresh);
  }

  /** Hot: used for nearly all series of a spill. @returns false if the tail is full, of the other kind, or deleted */
  #extend(place: number, batch: SeriesBatch, fresh: Series): boolean {
    const known = this.#known;
    const id = known.ids[place] as number;
    const count = (known.counts[place] as number) + fresh.timesMs.length;
    if (known.isText[place] !== (fresh.kind === "text" ? 1 : 0) || !fits(count, 0, samplesMaxOf(id))) return false;
    const part = partOf(fresh);
    const bytes = part.blob.length;
    if (!fits(count, (known.bytes[place] as number) + bytes, samplesMaxOf(id))) return false;
    // Retention has deleted the series.
    if (!this.#tables.extendTail(id, part)) return false;
    if (!known.isAs(place, batch)) {
      this.#tables.updateSeries(id, batch);
      known.describe(place, batch.key.metric, batch);
    }
    known.grow(place, part.endMs, part.count, bytes);
    return true;
  }

  /** Appends a series that is not cached, or whose tail is full, by reading it from the file. */
  #appendUncached(batch: SeriesBatch): Coverage | undefined {
    const { key } = batch;
    const row = this.#tables.find(key);
    const held = tailOf(row);
    const fresh = newerThan(batch.series, held?.endMs ?? Number.NEGATIVE_INFINITY);
    if (fresh.timesMs.length === 0) {
      if (row !== undefined && held !== undefined) this.#remember(key, row.id, row.facts, held);
      return undefined;
    }
    this.#written.note(held?.endMs ?? Number.NEGATIVE_INFINITY, fresh.timesMs);
    const id = row?.id ?? this.#tables.insertSeries(batch);
    if (row !== undefined && !areAlike(row.facts, batch)) this.#tables.updateSeries(id, batch);
    const { tail, chunks } = growTail(held, fresh, samplesMaxOf(id));
    for (const chunk of chunks) this.#tables.insertChunk(id, chunk);
    if (chunks.length > 0) this.#merger.merge(id, chunks.length);
    this.#tables.putTail(id, tail);
    this.#remember(key, id, batch, tail);
    return spanOf(fresh);
  }

  #remember(key: SeriesKey, id: number, facts: SeriesFacts, { endMs, count, blob }: Segment): void {
    const isText = kindOfChunk(blob) === "text";
    this.#known.set(key, { id, facts, isText, endMs, count, bytes: blob.length });
  }

  #withDamageReport<T>({ cluster, host, metric }: ManyQuery, { name, startMs, endMs }: Segments, work: () => T): T {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      const who = [cluster, host ?? name, metric ?? name].map(quoteName).join(" / ");
      throw new StorageError(
        "storage-corrupt",
        `cannot read samples of ${who} from ${startMs} to ${endMs} in ${this.#file}: ${error.message}; ` +
          "this part of the history is damaged, the rest can be read",
      );
    }
  }

  #tooMuch({ host, metric, fromMs, toMs }: ManyQuery): StorageError {
    return new StorageError(
      "storage-too-much",
      `cannot read ${nameOr(metric, "all metrics")} of ${nameOr(host, "all hosts")} from ${fromMs} to ${toMs}: ` +
        `the answer has more than ${this.#readBytesMax} bytes; ask for a shorter range`,
    );
  }
}

function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof StorageError && error.code === "storage-corrupt") return undefined;
    throw error;
  }
}

function nameOr(name: string | undefined, other: string): string {
  return name === undefined ? other : quoteName(name);
}

function tailOf(row: SeriesRow | undefined): Segment | undefined {
  return row !== undefined && row.blob !== null ? row : undefined;
}

function newerThan(series: Series, timeMs: number): Series {
  return sliceSeries(series, firstAfter(series.timesMs, timeMs));
}

/** @param series at least one sample */
function spanOf({ timesMs }: Series): Coverage {
  return { fromMs: timesMs[0] as number, toMs: timesMs.at(-1) as number };
}

/** Size of a time and a number. */
const SAMPLE_BYTES = 16;

/** Approximate size in memory: eight bytes for a time, eight for a number, two for a character. */
function bytesOf(series: Series): number {
  const count = series.timesMs.length;
  if (series.kind === "number") return SAMPLE_BYTES * count;
  return series.texts.reduce((total, text) => total + 2 * text.length, 8 * count);
}
