import { type Clock, sleep, withDeadline } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Archive, SummaryTable } from "../../core/model/history/archive.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreLog } from "../store.js";
import { appendPackedTo, type PackedAppender, type PackedBatches, unpackBatches } from "../worker/pack.js";
import type { HistoryFeed } from "./history-feed.js";

/** Timeout for one part of a spill. A store that takes longer is considered hung. */
const APPEND_TIMEOUT_MS = 60_000;

/** Time range of one catch-up step. Progress is saved after each step, so a restart repeats at most one step. */
const CATCH_UP_STEP_MS = HOUR_MS;

const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 60_000;

export interface OutputOptions {
  readonly store: Archive & PackedAppender & { readonly starts?: number };
  readonly feed: HistoryFeed;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * A store that receives samples after they have been written to SQLite. A failing or hung store does not block anything
 * else: SQLite records where the store's backlog starts, and the store catches up from there, one hour of data at a
 * time. Stores skip samples that they already have, so duplicates are harmless.
 *
 * A store loses its in-memory state when it restarts or fails, so the values that are still valid are resent first.
 * Some metrics are reported only every 20 minutes, and their graphs would otherwise have a gap.
 */
export class Output {
  readonly store: Archive;
  readonly #options: OutputOptions;
  readonly #stopController = new AbortController();
  /** Time from which the store is missing samples, in epoch ms; undefined if there is no known backlog. */
  #backlogFromMs: number | undefined;
  #isBacklogLoaded = false;
  /** Time of the oldest sample that the store has missed since the last catch-up began. */
  #missedFromMs = Number.POSITIVE_INFINITY;
  #catchingUp: Promise<void> | undefined;
  #failure = "";
  /** The store's start count when it was last resumed. A different count means that the store has restarted. */
  #resumedStartCount: number | undefined;

  constructor(options: OutputOptions) {
    this.#options = options;
    this.store = options.store;
  }

  /**
   * Loads the backlog left by the previous process. Does nothing if it is already loaded. If the history is slow to
   * open, the first append or resume loads the backlog instead.
   * @throws StorageError if the history does not respond
   */
  async loadBacklog(): Promise<void> {
    if (this.#isBacklogLoaded) return;
    const { store, feed } = this.#options;
    this.#backlogFromMs = await feed.getBacklogStart(store.traits.name);
    this.#isBacklogLoaded = true;
  }

  get isUpToDate(): boolean {
    return this.#backlogFromMs === undefined;
  }

  /** Whether resume() must be called before the next append. */
  get needsResume(): boolean {
    return this.isUpToDate && this.#resumedStartCount !== this.#startCount;
  }

  get #startCount(): number {
    return this.#options.store.starts ?? 0;
  }

  /**
   * Sends the values that are still valid to an up-to-date store. Call this before the history receives any more
   * samples. Resolves even if the store fails.
   * @param fromMs the time before which an up-to-date store has all samples
   * @throws StorageError if the history does not respond
   */
  async resume(fromMs: number): Promise<void> {
    await this.loadBacklog();
    if (!this.isUpToDate) return;
    try {
      await this.#resume(fromMs);
    } catch (error) {
      this.#reportFailure(error);
      await this.#extendBacklog(fromMs);
    }
  }

  /**
   * Forwards samples to the store, or adds them to its backlog. Must not be called concurrently. Resolves even if the
   * store fails.
   * @param packed samples already written to SQLite; undefined if packing was skipped because the store had a backlog
   * @param firstMs the time of the oldest sample
   * @throws StorageError if the backlog cannot be recorded; the append must then be retried
   */
  async append(packed: PackedBatches | undefined, firstMs: number): Promise<void> {
    const { store } = this.#options;
    await this.loadBacklog();
    if (this.isUpToDate && packed !== undefined) {
      try {
        await this.#withTimeout(appendPackedTo(store, packed));
        return;
      } catch (error) {
        this.#reportFailure(error);
      }
    }
    await this.#extendBacklog(firstMs);
  }

  #reportFailure(error: unknown): void {
    const { store, log } = this.#options;
    this.#failure = getErrorMessage(error);
    log.warn(`${store.traits.name} is not accepting samples, will retry: ${this.#failure}`);
  }

  async #extendBacklog(firstMs: number): Promise<void> {
    const { store, feed } = this.#options;
    this.#missedFromMs = Math.min(this.#missedFromMs, firstMs);
    if (this.#backlogFromMs !== undefined && this.#backlogFromMs <= firstMs) return;
    await feed.setBacklogStart(store.traits.name, firstMs);
    this.#backlogFromMs = Math.min(this.#backlogFromMs ?? firstMs, firstMs);
  }

  /**
   * Finishes a spill, or starts catching up if the store is behind. At this point, SQLite has all series up to the same
   * time. A store that repeats values up to their host's newest sample must not catch up beyond that time.
   * @param newestMs the time of the newest sample in SQLite
   * @throws StorageError if the store did not accept the summaries
   */
  async endSpill(summaries: readonly SummaryTable[], newestMs: number): Promise<void> {
    const { store } = this.#options;
    const takesSummaries = store.traits.summariesEveryMs !== undefined;
    if (this.#backlogFromMs === undefined) {
      const ended = this.#withTimeout(store.endSpill?.(summaries) ?? Promise.resolve());
      // If the store does not accept summaries, there is nothing to retry.
      return takesSummaries ? ended : ended.catch(() => {});
    }
    this.#catchingUp ??= this.#catchUp(this.#backlogFromMs, newestMs).finally(() => {
      this.#catchingUp = undefined;
    });
    if (takesSummaries) throw new StorageError("storage-busy", `${store.traits.name} is still receiving older samples`);
  }

  /** Adds this output's backlog and last failure to the health that the store reported. */
  health(store: StoreHealth): StoreHealth {
    if (this.#backlogFromMs === undefined) return { ...store, counters: { ...store.counters, behindMs: 0 } };
    const since = new Date(this.#backlogFromMs).toISOString();
    const messages = [store.message, this.#failure, `samples since ${since} have not been written yet`];
    const behindMs = Math.max(1, this.#options.clock.nowMs() - this.#backlogFromMs);
    const message = [...new Set(messages.filter((text) => text !== ""))].join("; ");
    return { ...store, message, counters: { ...store.counters, behindMs } };
  }

  /** Stops catching up and closes the store. Missing samples are sent after the next start. */
  async close(): Promise<void> {
    this.#stopController.abort();
    await this.store.close();
    await this.#catchingUp;
  }

  async #catchUp(fromMs: number, newestMs: number): Promise<void> {
    const { clock, log, store } = this.#options;
    const { signal } = this.#stopController;
    this.#missedFromMs = Number.POSITIVE_INFINITY;
    let retryMs = RETRY_FIRST_MS;
    for (let atMs = fromMs; atMs <= newestMs && !signal.aborted; ) {
      const toMs = Math.min(atMs + CATCH_UP_STEP_MS, newestMs + 1);
      try {
        if (atMs === fromMs) await this.#resume(fromMs);
        await this.#sendRange(atMs, toMs);
        await this.#saveBacklog(Math.min(toMs, this.#missedFromMs));
        atMs = toMs;
        retryMs = RETRY_FIRST_MS;
      } catch (error) {
        this.#failure = getErrorMessage(error);
        await sleep(clock, retryMs, signal);
        retryMs = Math.min(2 * retryMs, RETRY_MAX_MS);
      }
    }
    // If another spill has started in the meantime, its samples will be sent when that spill ends.
    if (signal.aborted || this.#missedFromMs !== Number.POSITIVE_INFINITY) return;
    this.#failure = "";
    await this.#saveBacklog(undefined).catch(() => {});
    log.info(`${store.traits.name} has caught up with the history`);
  }

  /**
   * Saves the start of the backlog. The in-memory value is updated first. That way, an append missed during the save
   * sees the new value and saves its own, earlier start time afterwards.
   */
  async #saveBacklog(fromMs: number | undefined): Promise<void> {
    const { feed, store } = this.#options;
    this.#backlogFromMs = fromMs;
    await feed.setBacklogStart(store.traits.name, fromMs);
  }

  async #resume(fromMs: number): Promise<void> {
    const { feed, store } = this.#options;
    for (let after: number | undefined = 0; after !== undefined && store.resume !== undefined; ) {
      const { packed, next } = await feed.readHeldPage({ atMs: fromMs, after });
      this.#stopController.signal.throwIfAborted();
      if (packed.heads.length > 0) await this.#withTimeout(store.resume(unpackBatches(packed), fromMs));
      after = next;
    }
    this.#resumedStartCount = this.#startCount;
  }

  async #sendRange(fromMs: number, toMs: number): Promise<void> {
    const { feed, store } = this.#options;
    for (let after: number | undefined = 0; after !== undefined; ) {
      const { packed, next } = await feed.readPage({ fromMs, toMs, after });
      this.#stopController.signal.throwIfAborted();
      if (packed.heads.length > 0) await this.#withTimeout(appendPackedTo(store, packed));
      after = next;
    }
  }

  #withTimeout(response: Promise<void>): Promise<void> {
    const createTimeoutError = () =>
      new StorageError("storage-busy", `no response within ${formatDuration(APPEND_TIMEOUT_MS)}`);
    return withDeadline(this.#options.clock, response, APPEND_TIMEOUT_MS, createTimeoutError);
  }
}
