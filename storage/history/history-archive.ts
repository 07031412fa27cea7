import { type Clock, withDeadline } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type {
  Archive,
  ArchiveTraits,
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
  SummaryTable,
} from "../../core/model/history/archive.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { Series, SeriesKey } from "../../core/model/history/series.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import { mergeRanges, sliceByTime } from "../series.js";
import type { StoreLog } from "../store.js";
import { appendPackedTo, copyPacked, type PackedAppender, packBatches } from "../worker/pack.js";
import { findGaps, type Gap } from "./gaps.js";
import type { HistoryFeed } from "./history-feed.js";
import type { Output } from "./output.js";

/** Maximum time by which a hung store can delay a read. */
const READ_TIMEOUT_MS = 40_000;

/** Minimum interval between warnings about a store that cannot be read. */
const UNREADABLE_LOG_INTERVAL_MS = 60_000;

/** The beginning of the warning about a store that cannot be read. */
export const SKIPPING_STORE = "history queries are skipping";

export interface HistoryArchiveOptions {
  readonly history: Archive & PackedAppender;
  readonly feed: HistoryFeed;
  readonly outputs: readonly Output[];
  /**
   * Fallback stores for time ranges that SQLite does not cover, in order of preference. Like the outputs, they are
   * closed together with SQLite.
   */
  readonly others: readonly Archive[];
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * Combines SQLite and the other stores into one archive. Samples are appended to SQLite, then to the outputs. Reads use
 * SQLite; the other stores are read, in order, only for periods when nothing was written to SQLite.
 */
export class HistoryArchive implements Archive {
  readonly traits: ArchiveTraits;
  readonly #options: HistoryArchiveOptions;
  readonly #lastLoggedMs = new Map<Archive, number>();
  /** Serializes appends, because an output must receive samples in chronological order. */
  #queue: Promise<unknown> = Promise.resolve();
  #closing: Promise<void> | undefined;

  constructor(options: HistoryArchiveOptions) {
    this.#options = options;
    const { history, outputs } = options;
    const summariesEveryMs = outputs
      .map(({ store }) => store.traits.summariesEveryMs)
      .find((everyMs) => everyMs !== undefined);
    this.traits = Object.freeze({ ...history.traits, summariesEveryMs });
  }

  /**
   * Appends samples. Resolves once SQLite has stored them and each output has either received them or been marked as
   * behind.
   */
  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    const appended = this.#queue.then(() => this.#append(batches));
    this.#queue = appended.catch(() => {});
    await appended;
  }

  async #append(batches: readonly SeriesBatch[]): Promise<void> {
    const { history, outputs } = this.#options;
    const packed = packBatches(batches);
    await this.#resumeOutputs();
    const copies = outputs.map(({ isUpToDate }) => (isUpToDate ? copyPacked(packed) : undefined));
    await appendPackedTo(history, packed);
    let firstMs = Number.POSITIVE_INFINITY;
    for (const { series } of batches) firstMs = Math.min(firstMs, series.timesMs[0] ?? firstMs);
    if (firstMs === Number.POSITIVE_INFINITY) return;
    await awaitAll(outputs.map((output, i) => output.append(copies[i], firstMs)));
  }

  async #resumeOutputs(): Promise<void> {
    const { history, outputs, clock } = this.#options;
    const needingResume = outputs.filter(({ needsResume }) => needsResume);
    if (needingResume.length === 0) return;
    // If the file is damaged, the next append replaces it, and the outputs are resumed one append later.
    const coverage = await history.coverage().catch(() => undefined);
    if (coverage === undefined) return;
    // Cap at the current time, so that a source whose clock runs ahead does not affect other sources.
    const fromMs = Math.min(coverage.toMs + 1, clock.nowMs());
    await awaitAll(needingResume.map((output) => output.resume(fromMs)));
  }

  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    this.#requireOpen();
    const { history, outputs } = this.#options;
    const newestMs = (await history.coverage())?.toMs ?? Number.NEGATIVE_INFINITY;
    await awaitAll(outputs.map((output) => output.endSpill(summaries, newestMs)));
  }

  async read(query: SeriesQuery): Promise<Series | undefined> {
    this.#requireOpen();
    const { history, feed } = this.#options;
    const others = this.#selectOthers(query);
    const sqliteResult = await history.read(query);
    const failures: unknown[] = [];
    const parts: Series[] = [];
    let atMs = query.fromMs;
    const addSqliteSamples = (toMs: number) => {
      if (sqliteResult !== undefined) parts.push(sliceByTime(sqliteResult, atMs, toMs));
    };
    for (const gap of findGaps(await feed.listIntervals(), query, sqliteResult)) {
      for (const found of await this.#readGap(query.key, gap, others, failures)) {
        addSqliteSamples(found.fromMs);
        parts.push(found.series);
        // Discard any isolated samples that SQLite has within the gap.
        atMs = found.toMs;
      }
    }
    addSqliteSamples(query.toMs);
    const series = joinSeries(parts);
    if (series === undefined && failures.length > 0) throw failures[0];
    return series;
  }

  /**
   * Reads many series at once. Returns undefined if several stores cover the same gap; the caller then reads the series
   * one by one.
   */
  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    const store = await this.#chooseStore(query);
    if (store === undefined) return this.#readManyParts(query);
    return store.readMany?.(store === this.#options.history ? { ...query, alike: undefined } : query);
  }

  /**
   * Reads from SQLite, then fills each gap from the one store that covers it. This takes one request per gap instead of
   * one per series.
   */
  async #readManyParts(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    const { history, feed } = this.#options;
    const others = this.#selectOthers(query);
    const parts: { readonly gap: Gap; readonly store: Archive }[] = [];
    for (const gap of findGaps(await feed.listIntervals(), query)) {
      let isCovered = false;
      for (const store of others) {
        const coverage = await this.#readCoverage(store);
        const overlap = coverage && findCoveredPart(gap, coverage, store);
        if (overlap === undefined) continue;
        if (isCovered || store.readMany === undefined) return undefined;
        isCovered = true;
        parts.push({ gap: overlap, store });
      }
    }
    const sqliteResult = await history.readMany?.({ ...query, alike: undefined });
    if (sqliteResult === undefined) return undefined;
    const found = new Map(sqliteResult.map(({ name, series }) => [name, series]));
    const failures: unknown[] = [];
    for (const { gap, store } of parts) {
      const { fromMs, toMs } = gap;
      const inGap = await this.#awaitStore(
        store,
        Promise.resolve(store.readMany?.({ ...query, fromMs, toMs })),
        failures,
      );
      for (const { name, series } of inGap ?? []) {
        const existing = found.get(name);
        // Discard any isolated samples that SQLite has within the gap.
        const surroundingParts = existing
          ? [sliceByTime(existing, query.fromMs, fromMs), sliceByTime(existing, toMs, query.toMs)]
          : [];
        const joined = joinSeries([...surroundingParts.slice(0, 1), series, ...surroundingParts.slice(1)]);
        if (joined !== undefined) found.set(name, joined);
      }
    }
    if (found.size === 0 && failures.length > 0) throw failures[0];
    return Array.from(found, ([name, series]) => ({ name, series }));
  }

  async bucketMany(query: ManyBucketsQuery): Promise<NamedBuckets | undefined> {
    return (await this.#chooseStore(query))?.bucketMany?.(query);
  }

  /**
   * Lists the hosts that report each metric. Returns undefined unless SQLite covers the whole time range, because the
   * RRD files would have to be read otherwise.
   */
  async listHosts(query: HostsQuery): Promise<HostsByMetric | undefined> {
    const { history } = this.#options;
    const store = await this.#chooseStore({ ...query, toMs: query.toMs + 1 });
    return store === history ? history.listHosts?.(query) : undefined;
  }

  /** Returns the combined coverage of all stores that respond. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    const { history, others } = this.#options;
    const coverage = await Promise.all([history.coverage(), ...others.map((store) => this.#readCoverage(store))]);
    return coverage.reduce(mergeRanges);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { history, outputs, others } = this.#options;
    await Promise.allSettled([...outputs, ...others].map((store) => store.close()));
    // The history is closed last, because it records which samples the outputs are missing.
    await this.#queue;
    await history.close();
  }

  /**
   * Reads a gap from the first store that covers part of it. The other stores are read for the remainder, or if the
   * first store has no samples.
   */
  async #readGap(
    key: SeriesKey,
    gap: Gap,
    [store, ...remaining]: readonly Archive[],
    failures: unknown[],
  ): Promise<GapPart[]> {
    if (store === undefined || !(gap.fromMs < gap.toMs)) return [];
    const coverage = await this.#readCoverage(store);
    const overlap = coverage && findCoveredPart(gap, coverage, store);
    if (overlap === undefined) return this.#readGap(key, gap, remaining, failures);
    const { fromMs, toMs } = overlap;
    const series = await this.#awaitStore(store, store.read({ key, fromMs, toMs }), failures);
    return [
      ...(await this.#readGap(
        key,
        { ...gap, toMs: Math.min(gap.toMs, coverage?.fromMs ?? gap.toMs) },
        remaining,
        failures,
      )),
      ...(series === undefined ? await this.#readGap(key, overlap, remaining, failures) : [{ fromMs, toMs, series }]),
      ...(await this.#readGap(key, { fromMs: toMs, toMs: gap.toMs, isAfterData: true }, remaining, failures)),
    ];
  }

  /** Returns the single store that can serve the whole query, or undefined if several are needed. */
  async #chooseStore(query: ManyQuery): Promise<Archive | undefined> {
    this.#requireOpen();
    const { fromMs, toMs } = query;
    const { history, feed } = this.#options;
    const others = this.#selectOthers(query);
    const gaps = findGaps(await feed.listIntervals(), { fromMs, toMs });
    const candidates: Archive[] = [];
    for (const store of others) {
      const coverage = await this.#readCoverage(store);
      if (coverage !== undefined && gaps.some((gap) => findCoveredPart(gap, coverage, store) !== undefined))
        candidates.push(store);
    }
    if (candidates.length === 0) return history;
    const [gap] = gaps;
    const isAllOutside = gap?.fromMs === fromMs && gap.toMs === toMs;
    return isAllOutside && candidates.length === 1 ? candidates[0] : undefined;
  }

  #selectOthers({ isText }: Pick<ManyQuery, "isText">): readonly Archive[] {
    const { others } = this.#options;
    return isText === true ? others.filter(({ traits }) => traits.text) : others;
  }

  #readCoverage(store: Archive): Promise<Coverage | undefined> {
    return this.#awaitStore(store, store.coverage(), []);
  }

  /**
   * Waits for a store's response. Returns undefined if the store fails or hangs, so that the other stores can still be
   * used.
   */
  async #awaitStore<T>(store: Archive, response: Promise<T>, failures: unknown[]): Promise<T | undefined> {
    const { clock, log } = this.#options;
    try {
      const createTimeoutError = () =>
        new StorageError("storage-busy", `no response within ${formatDuration(READ_TIMEOUT_MS)}`);
      return await withDeadline(clock, response, READ_TIMEOUT_MS, createTimeoutError);
    } catch (error) {
      failures.push(error);
      const nowMs = clock.monotonicMs();
      if (nowMs - (this.#lastLoggedMs.get(store) ?? Number.NEGATIVE_INFINITY) >= UNREADABLE_LOG_INTERVAL_MS) {
        this.#lastLoggedMs.set(store, nowMs);
        log.warn(`${SKIPPING_STORE} ${store.traits.name}: ${getErrorMessage(error)}`);
      }
      return undefined;
    }
  }

  #requireOpen(): void {
    if (this.#closing !== undefined) throw new StorageError("storage-closed", "the storage is closed");
  }
}

interface GapPart {
  readonly fromMs: number;
  readonly toMs: number;
  readonly series: Series;
}

/** Returns the part of a gap that a store covers, or undefined if they do not overlap. */
function findCoveredPart(gap: Gap, coverage: Coverage, { traits }: Archive): Gap | undefined {
  const firstMs = gap.fromMs + (gap.isAfterData ? Math.max(1, traits.resolutionMs) : 0);
  // The end of the coverage is inclusive.
  const part = {
    fromMs: Math.max(firstMs, coverage.fromMs),
    toMs: Math.min(gap.toMs, coverage.toMs + 1),
    isAfterData: gap.isAfterData,
  };
  return part.fromMs < part.toMs ? part : undefined;
}

/**
 * Waits for all promises to settle.
 * @throws the first error
 */
async function awaitAll(promises: readonly Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(promises);
  const failed = results.find((result) => result.status === "rejected");
  if (failed !== undefined) throw failed.reason;
}
