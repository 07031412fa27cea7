/**
 * A store that receives the samples after SQLite. If it fails or hangs, nothing else is delayed: SQLite records the time
 * from which it lacks samples, and the store catches up from there, an hour at a time. Stores skip samples that they have,
 * so repetitions are harmless.
 *
 * After a restart or a fault, a store has lost its memory. It then first receives the values that are still valid, because
 * some metrics are sent only every 20 minutes, and their graphs must not have a gap until then.
 */

import { type Clock, sleep, withDeadline } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Archive, SummaryTable } from "../../core/model/history/archive.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreLog } from "../store.js";
import { givePacked, type PackedBatches, type PackedTaker, unpackBatches } from "../worker/pack.js";
import type { HistoryFeed } from "./history-feed.js";

/** A store that takes longer for a part of a spill is considered to hang. */
const APPEND_MAX_MS = 60_000;

/** Time range of one piece. Progress is saved after each, so a restart repeats at most one. */
const PIECE_MS = HOUR_MS;

const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;

export interface OutputOptions {
  readonly store: Archive & PackedTaker & { readonly starts?: number };
  readonly feed: HistoryFeed;
  readonly clock: Clock;
  readonly log: StoreLog;
}

export class Output {
  readonly store: Archive;
  readonly #options: OutputOptions;
  readonly #stopped = new AbortController();
  /** Epoch ms; undefined: up to date, as far as is known. */
  #lacksFromMs: number | undefined;
  #isLackKnown = false;
  /** The same for appends missed since the last catch-up began. */
  #missedFromMs = Number.POSITIVE_INFINITY;
  #catchingUp: Promise<void> | undefined;
  #failure = "";
  /** Number of the store's start when it last received the valid values. */
  #resumedStart: number | undefined;

  constructor(options: OutputOptions) {
    this.#options = options;
    this.store = options.store;
  }

  /**
   * Reads, once, what the store lacked before the start. If the history opens late, the first append or resume does this.
   * @throws StorageError if the history does not answer
   */
  async readLack(): Promise<void> {
    if (this.#isLackKnown) return;
    const { store, feed } = this.#options;
    this.#lacksFromMs = await feed.lacksFrom(store.traits.name);
    this.#isLackKnown = true;
  }

  get isUpToDate(): boolean {
    return this.#lacksFromMs === undefined;
  }

  /** Whether resume() must be called before the next append. */
  get needsResume(): boolean {
    return this.isUpToDate && this.#resumedStart !== this.#start;
  }

  get #start(): number {
    return this.#options.store.starts ?? 0;
  }

  /**
   * Call this before the history receives further samples. Also resolves if the store fails.
   * @param fromMs an up-to-date store has all samples before this time
   * @throws StorageError if the history does not answer
   */
  async resume(fromMs: number): Promise<void> {
    await this.readLack();
    if (!this.isUpToDate) return;
    try {
      await this.#resume(fromMs);
    } catch (error) {
      this.#reportFailure(error);
      await this.#fallBehind(fromMs);
    }
  }

  /**
   * Must not be called concurrently. Also resolves if the store fails.
   * @param packed samples that SQLite has; absent if the store was not up to date when they were packed
   * @param firstMs time of the oldest sample
   * @throws StorageError if it cannot be recorded that the store lacks the samples; the append must then be repeated
   */
  async append(packed: PackedBatches | undefined, firstMs: number): Promise<void> {
    const { store } = this.#options;
    await this.readLack();
    if (this.isUpToDate && packed !== undefined) {
      try {
        await this.#inTime(givePacked(store, packed));
        return;
      } catch (error) {
        this.#reportFailure(error);
      }
    }
    await this.#fallBehind(firstMs);
  }

  #reportFailure(error: unknown): void {
    const { store, log } = this.#options;
    this.#failure = messageOf(error);
    log.warn(`${store.traits.name} cannot accept samples, and will receive them later: ${this.#failure}`);
  }

  async #fallBehind(firstMs: number): Promise<void> {
    const { store, feed } = this.#options;
    this.#missedFromMs = Math.min(this.#missedFromMs, firstMs);
    if (this.#lacksFromMs !== undefined && this.#lacksFromMs <= firstMs) return;
    await feed.setLacksFrom(store.traits.name, firstMs);
    this.#lacksFromMs = Math.min(this.#lacksFromMs ?? firstMs, firstMs);
  }

  /**
   * SQLite now has all series up to the same time. A store that repeats values up to the newest sample of their host may
   * only catch up to this time.
   * @param newestMs time of the newest sample in SQLite
   * @throws StorageError if the store did not accept the summaries
   */
  async endSpill(summaries: readonly SummaryTable[], newestMs: number): Promise<void> {
    const { store } = this.#options;
    const takesSummaries = store.traits.summariesEveryMs !== undefined;
    if (this.#lacksFromMs === undefined) {
      const ended = this.#inTime(store.endSpill?.(summaries) ?? Promise.resolve());
      // Without summaries, there is nothing to repeat.
      return takesSummaries ? ended : ended.catch(() => {});
    }
    this.#catchingUp ??= this.#catchUp(this.#lacksFromMs, newestMs).finally(() => {
      this.#catchingUp = undefined;
    });
    if (takesSummaries) throw new StorageError("storage-busy", `${store.traits.name} is still receiving older samples`);
  }

  /** @param store the health reported by the store */
  health(store: StoreHealth): StoreHealth {
    if (this.#lacksFromMs === undefined) return { ...store, counters: { ...store.counters, behindMs: 0 } };
    const since = new Date(this.#lacksFromMs).toISOString();
    const messages = [store.message, this.#failure, `samples since ${since} have not been written yet`];
    const behindMs = Math.max(1, this.#options.clock.nowMs() - this.#lacksFromMs);
    const message = [...new Set(messages.filter((each) => each !== ""))].join("; ");
    return { ...store, message, counters: { ...store.counters, behindMs } };
  }

  /** Missing samples are sent after the next start. */
  async close(): Promise<void> {
    this.#stopped.abort();
    await this.store.close();
    await this.#catchingUp;
  }

  async #catchUp(fromMs: number, newestMs: number): Promise<void> {
    const { clock, log, store } = this.#options;
    const { signal } = this.#stopped;
    this.#missedFromMs = Number.POSITIVE_INFINITY;
    let retryMs = RETRY_FIRST_MS;
    for (let atMs = fromMs; atMs <= newestMs && !signal.aborted; ) {
      const toMs = Math.min(atMs + PIECE_MS, newestMs + 1);
      try {
        if (atMs === fromMs) await this.#resume(fromMs);
        await this.#givePiece(atMs, toMs);
        await this.#noteLack(Math.min(toMs, this.#missedFromMs));
        atMs = toMs;
        retryMs = RETRY_FIRST_MS;
      } catch (error) {
        this.#failure = messageOf(error);
        await sleep(clock, retryMs, signal);
        retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
      }
    }
    // If another spill has begun meanwhile, its samples follow after its end.
    if (signal.aborted || this.#missedFromMs !== Number.POSITIVE_INFINITY) return;
    this.#failure = "";
    await this.#noteLack(undefined).catch(() => {});
    log.info(`${store.traits.name} has caught up with the history`);
  }

  /** Updates memory first, so that an append missed in the meantime records its earlier time afterwards. */
  async #noteLack(fromMs: number | undefined): Promise<void> {
    const { feed, store } = this.#options;
    this.#lacksFromMs = fromMs;
    await feed.setLacksFrom(store.traits.name, fromMs);
  }

  async #resume(fromMs: number): Promise<void> {
    const { feed, store } = this.#options;
    for (let after: number | undefined = 0; after !== undefined && store.resume !== undefined; ) {
      const { packed, next } = await feed.held({ atMs: fromMs, after });
      this.#stopped.signal.throwIfAborted();
      if (packed.heads.length > 0) await this.#inTime(store.resume(unpackBatches(packed), fromMs));
      after = next;
    }
    this.#resumedStart = this.#start;
  }

  async #givePiece(fromMs: number, toMs: number): Promise<void> {
    const { feed, store } = this.#options;
    for (let after: number | undefined = 0; after !== undefined; ) {
      const { packed, next } = await feed.page({ fromMs, toMs, after });
      this.#stopped.signal.throwIfAborted();
      if (packed.heads.length > 0) await this.#inTime(givePacked(store, packed));
      after = next;
    }
  }

  #inTime(answer: Promise<void>): Promise<void> {
    const tooLate = () => new StorageError("storage-busy", `no answer within ${formatDuration(APPEND_MAX_MS)}`);
    return withDeadline(this.#options.clock, answer, APPEND_MAX_MS, tooLate);
  }
}
