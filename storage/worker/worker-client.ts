import type { Transferable } from "node:worker_threads";
import { type Clock, type Timer, withDeadline } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreLog } from "../store.js";
import { ThreadConnection } from "./thread-connection.js";
import type { StoreRequest, StoreWorkerData } from "./worker-protocol.js";

/**
 * Maximum number of pending requests. The limit is far above what page views generate, but low enough for the queue to
 * drain within seconds.
 */
export const REQUESTS_MAX = 256;

/** Maximum size of pending appends: 10,000 hosts x 35 metrics x 40 samples of 16 bytes come to 224 MB. */
export const BYTES_MAX = 512 * 2 ** 20;

const BACKOFF_FIRST_MS = 1_000;
const BACKOFF_MAX_MS = 60_000;

/**
 * Request timeout, including time spent in the queue. A request that timed out may still be executed, so all requests
 * are designed to be safe to retry.
 */
export const REQUEST_TIMEOUT_MS = 120_000;

/**
 * Timeout for opening a store. Checking a large file after a crash takes a few seconds. A store that takes longer
 * continues opening in the background.
 */
const OPEN_TIMEOUT_MS = 30_000;

/** How long a request may go without a response before the store is reported as unresponsive. */
const UNRESPONSIVE_AFTER_MS = 5_000;

/**
 * Timeout for closing a store, chosen so that the process can stop within 5 s. If the thread is killed during an
 * append, the file remains valid.
 */
const CLOSE_TIMEOUT_MS = 4_000;

export interface WorkerClientOptions {
  readonly url: URL;
  readonly data: StoreWorkerData;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requestsMax?: number;
  readonly bytesMax?: number;
}

/**
 * The main-thread client for a store that runs in a worker thread. If the thread dies, all pending requests are
 * rejected. The next call starts a new thread after a backoff, so that a crash-looping store does not keep a core busy.
 * Requests are never retried automatically, because only callers know what data they still have.
 */
export class WorkerClient {
  readonly #options: WorkerClientOptions;
  readonly #requestsMax: number;
  readonly #bytesMax: number;
  #thread: ThreadConnection | undefined;
  /** Number of times the thread has died since the last response. */
  #crashCount = 0;
  #retryAtMs = 0;
  #lastReason = "";
  /** Whether the store has ever been open. */
  #isOpened = false;
  /** The error to return until the store has been opened for the first time. */
  #openError: StorageError | undefined;
  #reopenTimer: Timer | undefined;
  /** Number of threads started so far. */
  starts = 0;
  #closing: Promise<void> | undefined;
  #health: StoreHealth | undefined;
  /** Time of the thread's last response, or of the request that ended its last idle period, whichever is later. */
  #lastResponseMs = 0;

  constructor(options: WorkerClientOptions) {
    this.#options = options;
    this.#requestsMax = options.requestsMax ?? REQUESTS_MAX;
    this.#bytesMax = options.bytesMax ?? BYTES_MAX;
  }

  /** The health that the store last reported, or a message that its thread has died or is not responding. */
  get health(): StoreHealth {
    const { data, clock } = this.#options;
    const health = this.#health ?? { store: data.store, message: "", counters: {} };
    if (this.#thread === undefined && this.#isOpened) return { ...health, message: this.#lastReason };
    if (this.#openError !== undefined) return { ...health, message: this.#openError.message, isUnopened: true };
    const silentMs = clock.monotonicMs() - this.#lastResponseMs;
    if ((this.#thread?.pendingCount ?? 0) === 0 || silentMs < UNRESPONSIVE_AFTER_MS) return health;
    const silence = `no response for ${formatDuration(Math.floor(silentMs / 1_000) * 1_000)}`;
    return { ...health, message: [silence, health.message].filter((text) => text !== "").join("; ") };
  }

  /**
   * Opens the store. If that fails or times out, the promise still resolves, and requests fail until the store has been
   * opened in the background.
   * @throws StorageError if the store is on a network file system, which waiting would not change; there is no need to
   *   call close() in that case
   */
  async start(): Promise<void> {
    const { clock, data, logger } = this.#options;
    const timeoutError = new StorageError(
      "storage-busy",
      `the storage did not open within ${formatDuration(OPEN_TIMEOUT_MS)}: is its disk or file server responding?`,
    );
    const opened = this.#open();
    await withDeadline(clock, opened, OPEN_TIMEOUT_MS, () => timeoutError).catch(() => {
      this.#openError = timeoutError;
      logger.error({ store: data.store }, timeoutError.message);
    });
    if (this.#openError?.code !== "storage-network-file-system") return;
    this.#reopenTimer?.cancel();
    throw this.#openError;
  }

  /** Tries to open the store, and schedules the next attempt if that fails. Never rejects. */
  async #open(): Promise<void> {
    const { clock, data, logger } = this.#options;
    try {
      await this.#startThread().opened;
      if (this.#openError !== undefined) logger.info({ store: data.store }, "the storage is now open");
      this.#openError = undefined;
      this.#isOpened = true;
    } catch (cause) {
      if (this.#closing !== undefined) return;
      const error = cause instanceof StorageError ? cause : new StorageError("storage-error", getErrorMessage(cause));
      const isNews = error.message !== this.#openError?.message && error.code !== "storage-network-file-system";
      if (isNews) logger.error({ store: data.store, code: error.code }, `${error.message}; retrying`);
      this.#openError = error;
      const waitMs = Math.max(BACKOFF_FIRST_MS, this.#retryAtMs - clock.monotonicMs());
      this.#reopenTimer = clock.setTimer(() => void this.#open(), waitMs);
    }
  }

  /**
   * Sends a request to the store, restarting its thread if necessary, and resolves with the response.
   * @param transfer buffers to transfer to the thread
   * @param bytes the memory that the request occupies until it completes
   * @throws StorageError from the store, or storage-closed, storage-busy, storage-too-much, storage-crashed
   */
  async request(request: StoreRequest, transfer: readonly Transferable[] = [], bytes = 0): Promise<unknown> {
    // Convert the method name to kebab case for messages.
    const op = request.op.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (this.#closing !== undefined) {
      throw new StorageError("storage-closed", `cannot ${op}: the storage is closed`);
    }
    if (this.#openError !== undefined) throw this.#openError;
    const thread = this.#thread ?? this.#restart(op);
    this.#requireCapacity(thread, op, bytes);
    const { clock } = this.#options;
    const recordResponse = () => {
      this.#lastResponseMs = clock.monotonicMs();
    };
    if (thread.pendingCount === 0) recordResponse();
    const pending = thread.send(request, transfer, bytes).finally(recordResponse);
    const createTimeoutError = () =>
      new StorageError("storage-busy", `cannot ${op}: no response within ${formatDuration(REQUEST_TIMEOUT_MS)}`);
    const response = await withDeadline(clock, pending, REQUEST_TIMEOUT_MS, createTimeoutError);
    this.#crashCount = 0;
    return response;
  }

  /** Closes the store, waiting up to CLOSE_TIMEOUT_MS for pending requests. Idempotent; never rejects. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #requireCapacity(thread: ThreadConnection, op: string, bytes: number): void {
    if (bytes > this.#bytesMax) {
      throw new StorageError(
        "storage-too-much",
        `cannot ${op} ${bytes} bytes at once: the limit is ${this.#bytesMax}; split the request into smaller batches`,
      );
    }
    if (thread.pendingCount >= this.#requestsMax || thread.pendingBytes + bytes > this.#bytesMax) {
      throw new StorageError(
        "storage-busy",
        `cannot ${op}: ${thread.pendingCount} requests with ${thread.pendingBytes} bytes are already waiting for the storage, ` +
          `and the limits are ${this.#requestsMax} requests and ${this.#bytesMax} bytes; try again later`,
      );
    }
  }

  #restart(op: string): ThreadConnection {
    const waitMs = this.#retryAtMs - this.#options.clock.monotonicMs();
    if (waitMs <= 0) return this.#startThread();
    throw new StorageError(
      "storage-crashed",
      `cannot ${op}: ${this.#lastReason}; the storage will be reopened in ${formatDuration(waitMs)} at the earliest`,
    );
  }

  #startThread(): ThreadConnection {
    const { url, data, logger } = this.#options;
    this.starts++;
    this.#thread = new ThreadConnection({
      url,
      data,
      log: createStoreLog(logger, data.store),
      onHealth: (health) => {
        this.#health = health;
      },
      onEnd: (reason) => this.#handleThreadExit(reason),
    });
    return this.#thread;
  }

  #handleThreadExit(reason: StorageError): void {
    this.#thread = undefined;
    if (this.#closing !== undefined) return;
    const { clock, data, logger } = this.#options;
    const backoffMs = Math.min(BACKOFF_FIRST_MS * 2 ** this.#crashCount, BACKOFF_MAX_MS);
    this.#crashCount++;
    this.#retryAtMs = clock.monotonicMs() + backoffMs;
    this.#lastReason = reason.message;
    // Until the store has opened, #open() reports the error.
    if (this.#isOpened) logger.error({ store: data.store, code: reason.code, backoffMs }, reason.message);
  }

  async #close(): Promise<void> {
    this.#reopenTimer?.cancel();
    const thread = this.#thread;
    if (thread === undefined) return;
    const { clock, data, logger } = this.#options;
    const closed = thread.send({ op: "close" }, [], 0).then(() => thread.ended);
    const createTimeoutError = () => new Error(`it did not close within ${formatDuration(CLOSE_TIMEOUT_MS)}`);
    try {
      await withDeadline(clock, closed, CLOSE_TIMEOUT_MS, createTimeoutError);
    } catch (error) {
      logger.warn({ store: data.store }, `cannot close the storage, killing its thread: ${getErrorMessage(error)}`);
      await thread.terminate();
    }
  }
}

/** Creates a StoreLog that writes to the logger and tags each message with the store's name. */
export function createStoreLog(logger: Logger, store: string): StoreLog {
  return {
    info: (message) => logger.info({ store }, message),
    warn: (message) => logger.warn({ store }, message),
  };
}
