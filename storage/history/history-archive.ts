/**
 * Combines SQLite and the other stores into one archive. Samples are appended to SQLite, then to the outputs. Reads use
 * SQLite; other stores are read, in their order, only for times when SQLite was not written.
 */
import { type Clock, withDeadline } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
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
import { cutSeries, widen } from "../series.js";
import type { StoreLog } from "../store.js";
import { copyPacked, givePacked, type PackedTaker, packBatches } from "../worker/pack.js";
import { type Gap, gapsOf } from "./gaps.js";
import type { HistoryFeed } from "./history-feed.js";
import type { Output } from "./output.js";

/** How long a hanging store can delay a read. */
const READ_MAX_MS = 40_000;

/** How often a store that cannot be read is logged. */
const UNREADABLE_LOGGED_EVERY_MS = 60_000;

export interface HistoryArchiveOptions {
  readonly history: Archive & PackedTaker;
  readonly feed: HistoryFeed;
  readonly outputs: readonly Output[];
  /** Read for times outside SQLite's intervals, in this order. Closed together with SQLite, like the outputs. */
  readonly others: readonly Archive[];
  readonly clock: Clock;
  readonly log: StoreLog;
}

export class HistoryArchive implements Archive {
  readonly traits: ArchiveTraits;
  readonly #options: HistoryArchiveOptions;
  readonly #loggedMs = new Map<Archive, number>();
  /** Serializes appends, because an output must not receive samples before older ones. */
  #turn: Promise<unknown> = Promise.resolve();
  #closing: Promise<void> | undefined;

  constructor(options: HistoryArchiveOptions) {
    this.#options = options;
    const { history, outputs } = options;
    const summariesEveryMs = outputs
      .map(({ store }) => store.traits.summariesEveryMs)
      .find((everyMs) => everyMs !== undefined);
    this.traits = Object.freeze({ ...history.traits, summariesEveryMs });
  }

  /** Resolves when SQLite has the samples, and each output has them or is recorded as lacking them. */
  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    const appended = this.#turn.then(() => this.#append(batches));
    this.#turn = appended.catch(() => {});
    await appended;
  }

  async #append(batches: readonly SeriesBatch[]): Promise<void> {
    const { history, outputs } = this.#options;
    const packed = packBatches(batches);
    await this.#resumeOutputs();
    const copies = outputs.map(({ isUpToDate }) => (isUpToDate ? copyPacked(packed) : undefined));
    await givePacked(history, packed);
    let firstMs = Number.POSITIVE_INFINITY;
    for (const { series } of batches) firstMs = Math.min(firstMs, series.timesMs[0] ?? firstMs);
    if (firstMs === Number.POSITIVE_INFINITY) return;
    await allOf(outputs.map((output, i) => output.append(copies[i], firstMs)));
  }

  async #resumeOutputs(): Promise<void> {
    const { history, outputs, clock } = this.#options;
    const needingResume = outputs.filter(({ needsResume }) => needsResume);
    if (needingResume.length === 0) return;
    // The following append replaces a damaged file; outputs resume with the next one.
    const held = await history.coverage().catch(() => undefined);
    if (held === undefined) return;
    // A source whose clock is ahead must not affect the others.
    const fromMs = Math.min(held.toMs + 1, clock.nowMs());
    await allOf(needingResume.map((output) => output.resume(fromMs)));
  }

  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    this.#requireOpen();
    const { history, outputs } = this.#options;
    const newestMs = (await history.coverage())?.toMs ?? Number.NEGATIVE_INFINITY;
    await allOf(outputs.map((output) => output.endSpill(summaries, newestMs)));
  }

  async read(query: SeriesQuery): Promise<Series | undefined> {
    this.#requireOpen();
    const { history, feed } = this.#options;
    const others = this.#othersFor(query);
    const own = await history.read(query);
    const failures: unknown[] = [];
    const parts: Series[] = [];
    let atMs = query.fromMs;
    const addOwn = (toMs: number) => {
      if (own !== undefined) parts.push(cutSeries(own, atMs, toMs));
    };
    for (const gap of gapsOf(await feed.written(), query, own)) {
      for (const found of await this.#readGap(query.key, gap, others, failures)) {
        addOwn(found.fromMs);
        parts.push(found.series);
        // Isolated SQLite samples in the gap are replaced.
        atMs = found.toMs;
      }
    }
    addOwn(query.toMs);
    const series = joinSeries(parts);
    if (series === undefined && failures.length > 0) throw failures[0];
    return series;
  }

  /** Returns undefined if several stores cover the same part of the time; series are then read one by one. */
  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    const store = await this.#storeFor(query);
    if (store === undefined) return this.#readManyParts(query);
    return store.readMany?.(store === this.#options.history ? { ...query, alike: undefined } : query);
  }

  /** Reads SQLite, and each gap from the one store that covers it: one request for each part instead of each series. */
  async #readManyParts(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    const { history, feed } = this.#options;
    const others = this.#othersFor(query);
    const parts: { readonly gap: Gap; readonly store: Archive }[] = [];
    for (const gap of gapsOf(await feed.written(), query)) {
      let isCovered = false;
      for (const store of others) {
        const held = await this.#coverageOf(store);
        const inside = held && partOf(gap, held, store);
        if (inside === undefined) continue;
        if (isCovered || store.readMany === undefined) return undefined;
        isCovered = true;
        parts.push({ gap: inside, store });
      }
    }
    const own = await history.readMany?.({ ...query, alike: undefined });
    if (own === undefined) return undefined;
    const found = new Map(own.map(({ name, series }) => [name, series]));
    const failures: unknown[] = [];
    for (const { gap, store } of parts) {
      const { fromMs, toMs } = gap;
      const inGap = await this.#ask(store, Promise.resolve(store.readMany?.({ ...query, fromMs, toMs })), failures);
      for (const { name, series } of inGap ?? []) {
        const known = found.get(name);
        // Isolated SQLite samples in the gap are replaced.
        const around = known ? [cutSeries(known, query.fromMs, fromMs), cutSeries(known, toMs, query.toMs)] : [];
        const joined = joinSeries([...around.slice(0, 1), series, ...around.slice(1)]);
        if (joined !== undefined) found.set(name, joined);
      }
    }
    if (found.size === 0 && failures.length > 0) throw failures[0];
    return Array.from(found, ([name, series]) => ({ name, series }));
  }

  async bucketMany(query: ManyBucketsQuery): Promise<NamedBuckets | undefined> {
    return (await this.#storeFor(query))?.bucketMany?.(query);
  }

  /** RRD files cannot answer this without reading them. */
  async hostsOf(query: HostsQuery): Promise<HostsByMetric | undefined> {
    const { history } = this.#options;
    const store = await this.#storeFor({ ...query, toMs: query.toMs + 1 });
    return store === history ? history.hostsOf?.(query) : undefined;
  }

  /** Combined coverage of all stores that respond. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    const { history, others } = this.#options;
    const held = await Promise.all([history.coverage(), ...others.map((store) => this.#coverageOf(store))]);
    return held.reduce(widen);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { history, outputs, others } = this.#options;
    await Promise.allSettled([...outputs, ...others].map((each) => each.close()));
    // Closed last, because it records what outputs lack.
    await this.#turn;
    await history.close();
  }

  /** Reads a gap from the first store that covers a part of it. The others are read for the rest, or if it has no samples. */
  async #readGap(
    key: SeriesKey,
    gap: Gap,
    [store, ...further]: readonly Archive[],
    failures: unknown[],
  ): Promise<FoundPart[]> {
    if (store === undefined || !(gap.fromMs < gap.toMs)) return [];
    const held = await this.#coverageOf(store);
    const inside = held && partOf(gap, held, store);
    if (inside === undefined) return this.#readGap(key, gap, further, failures);
    const { fromMs, toMs } = inside;
    const series = await this.#ask(store, store.read({ key, fromMs, toMs }), failures);
    return [
      ...(await this.#readGap(key, { ...gap, toMs: Math.min(gap.toMs, held?.fromMs ?? gap.toMs) }, further, failures)),
      ...(series === undefined ? await this.#readGap(key, inside, further, failures) : [{ fromMs, toMs, series }]),
      ...(await this.#readGap(key, { fromMs: toMs, toMs: gap.toMs, follows: true }, further, failures)),
    ];
  }

  /** @returns the one store that can answer the whole query; undefined if several are needed */
  async #storeFor(query: ManyQuery): Promise<Archive | undefined> {
    this.#requireOpen();
    const { fromMs, toMs } = query;
    const { history, feed } = this.#options;
    const others = this.#othersFor(query);
    const gaps = gapsOf(await feed.written(), { fromMs, toMs });
    const asked: Archive[] = [];
    for (const store of others) {
      const held = await this.#coverageOf(store);
      if (held !== undefined && gaps.some((gap) => partOf(gap, held, store) !== undefined)) asked.push(store);
    }
    if (asked.length === 0) return history;
    const [gap] = gaps;
    const isAllOutside = gap?.fromMs === fromMs && gap.toMs === toMs;
    return isAllOutside && asked.length === 1 ? asked[0] : undefined;
  }

  #othersFor({ isText }: Pick<ManyQuery, "isText">): readonly Archive[] {
    const { others } = this.#options;
    return isText === true ? others.filter(({ traits }) => traits.text) : others;
  }

  #coverageOf(store: Archive): Promise<Coverage | undefined> {
    return this.#ask(store, store.coverage(), []);
  }

  /** @returns undefined if the store fails or hangs, so that the others can still be used */
  async #ask<T>(store: Archive, answer: Promise<T>, failures: unknown[]): Promise<T | undefined> {
    const { clock, log } = this.#options;
    try {
      const tooLate = () => new StorageError("storage-busy", `no answer within ${formatDuration(READ_MAX_MS)}`);
      return await withDeadline(clock, answer, READ_MAX_MS, tooLate);
    } catch (error) {
      failures.push(error);
      const nowMs = clock.monotonicMs();
      if (nowMs - (this.#loggedMs.get(store) ?? Number.NEGATIVE_INFINITY) >= UNREADABLE_LOGGED_EVERY_MS) {
        this.#loggedMs.set(store, nowMs);
        log.warn(`history queries skip ${store.traits.name}: ${messageOf(error)}`);
      }
      return undefined;
    }
  }

  #requireOpen(): void {
    if (this.#closing !== undefined) throw new StorageError("storage-closed", "the storage is closed");
  }
}

interface FoundPart {
  readonly fromMs: number;
  readonly toMs: number;
  readonly series: Series;
}

/** @returns the part of a gap that a store covers; undefined if there is none */
function partOf(gap: Gap, held: Coverage, { traits }: Archive): Gap | undefined {
  const firstMs = gap.fromMs + (gap.follows ? Math.max(1, traits.resolutionMs) : 0);
  // The end of the coverage is included.
  const part = {
    fromMs: Math.max(firstMs, held.fromMs),
    toMs: Math.min(gap.toMs, held.toMs + 1),
    follows: gap.follows,
  };
  return part.fromMs < part.toMs ? part : undefined;
}

/** Waits for all promises. @throws the first error */
async function allOf(works: readonly Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(works);
  const failed = results.find((result) => result.status === "rejected");
  if (failed !== undefined) throw failed.reason;
}
