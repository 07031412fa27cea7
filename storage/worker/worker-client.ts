/**
 * The main thread's side of a store that runs in a worker thread. If the thread dies, all waiting requests are rejected, and
 * the next call starts a new one after a back-off: a store that crashes immediately must not keep a core busy. Requests are
 * never repeated automatically, because callers know what they still have.
 */
import type { Transferable } from "node:worker_threads";
import { type Clock, withDeadline } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreLog } from "../store.js";
import { ThreadConnection } from "./thread-connection.js";
import type { StoreRequest, StoreWorkerData } from "./worker-protocol.js";

/** Maximum number of waiting requests: far more than the viewers of a page cause, but answered within seconds. */
export const REQUESTS_MAX = 256;

/** Maximum size of waiting appends: 10,000 hosts x 35 metrics x 40 samples of 16 bytes are 224 MB. */
export const BYTES_MAX = 512 * 2 ** 20;

const BACKOFF_FIRST_MS = 1_000;
const BACKOFF_MAX_MS = 60_000;

/**
 * Maximum time for an answer, including earlier requests. A request that timed out may still be carried out, so all of them are
 * safe to repeat.
 */
export const ANSWER_MAX_MS = 120_000;

/** Checking a large file after a crash takes a few seconds. A store that needs longer continues to open in the background. */
const OPEN_MAX_MS = 30_000;

/** If a store has not answered a request for this long, its health reports it. */
const SILENT_MS = 5_000;

/** The process must stop within 5 s. If the thread is killed during an append, the file remains valid. */
const CLOSE_MAX_MS = 4_000;

export interface WorkerClientOptions {
  readonly url: URL;
  readonly data: StoreWorkerData;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly requestsMax?: number;
  readonly bytesMax?: number;
}

export class WorkerClient {
  readonly #options: WorkerClientOptions;
  readonly #requestsMax: number;
  readonly #bytesMax: number;
  #thread: ThreadConnection | undefined;
  /** Number of times the thread died since the last answer. */
  #failures = 0;
  #retryAtMs = 0;
  #lastReason = "";
  /** Whether start() has completed. */
  #opened = false;
  /** Why requests fail before the store has opened: its disk does not respond. */
  #late: StorageError | undefined;
  /** Number of threads started so far. */
  starts = 0;
  #closing: Promise<void> | undefined;
  #health: StoreHealth | undefined;
  /** When the thread last answered, or received a request while none was pending. */
  #answeredMs = 0;

  constructor(options: WorkerClientOptions) {
    this.#options = options;
    this.#requestsMax = options.requestsMax ?? REQUESTS_MAX;
    this.#bytesMax = options.bytesMax ?? BYTES_MAX;
  }

  /** The health that the store last reported, or a message that its thread has died or does not answer. */
  get health(): StoreHealth {
    const { data, clock } = this.#options;
    const health = this.#health ?? { store: data.store, message: "", counters: {} };
    if (this.#thread === undefined && this.#opened) return { ...health, message: this.#lastReason };
    if (this.#late !== undefined) return { ...health, message: this.#late.message };
    const silentMs = clock.monotonicMs() - this.#answeredMs;
    if ((this.#thread?.pendingCount ?? 0) === 0 || silentMs < SILENT_MS) return health;
    const silence = `no answer for ${formatDuration(Math.floor(silentMs / 1_000) * 1_000)}`;
    return { ...health, message: [silence, health.message].filter((each) => each !== "").join("; ") };
  }

  /**
   * Opens the store. Also resolves if that takes too long; requests then fail until it is open.
   * @throws StorageError if it cannot be opened; there is then nothing to close
   */
  async start(): Promise<void> {
    const { clock, data, logger } = this.#options;
    const { opened } = this.#startThread();
    const late = new StorageError(
      "storage-busy",
      `the storage has not opened within ${formatDuration(OPEN_MAX_MS)}: does its disk or file server answer?`,
    );
    try {
      await withDeadline(clock, opened, OPEN_MAX_MS, () => late);
    } catch (error) {
      if (error !== late) throw error;
      this.#late = late;
      logger.error({ store: data.store }, late.message);
      const isOver = () => {
        this.#late = undefined;
      };
      opened.then(isOver, isOver);
    }
    this.#opened = true;
  }

  /**
   * @param transfer buffers to transfer to the thread
   * @param bytes memory that the request takes until it is answered
   * @throws StorageError from the store, or storage-closed, storage-busy, storage-too-much, storage-crashed
   */
  async request(request: StoreRequest, transfer: readonly Transferable[] = [], bytes = 0): Promise<unknown> {
    // In words, for messages.
    const op = request.op.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (this.#closing !== undefined) {
      throw new StorageError("storage-closed", `cannot ${op}: the storage is closed`);
    }
    if (this.#late !== undefined) throw this.#late;
    const thread = this.#thread ?? this.#restart(op);
    this.#requireRoom(thread, op, bytes);
    const { clock } = this.#options;
    const noteAnswer = () => {
      this.#answeredMs = clock.monotonicMs();
    };
    if (thread.pendingCount === 0) noteAnswer();
    const asked = thread.ask(request, transfer, bytes).finally(noteAnswer);
    const tooLate = () =>
      new StorageError("storage-busy", `cannot ${op}: no answer within ${formatDuration(ANSWER_MAX_MS)}`);
    const answer = await withDeadline(clock, asked, ANSWER_MAX_MS, tooLate);
    this.#failures = 0;
    return answer;
  }

  /** Waits for earlier requests, up to CLOSE_MAX_MS. Idempotent; never rejects. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #requireRoom(thread: ThreadConnection, op: string, bytes: number): void {
    if (bytes > this.#bytesMax) {
      throw new StorageError(
        "storage-too-much",
        `cannot ${op} ${bytes} bytes at once: at most ${this.#bytesMax}; send them in several parts`,
      );
    }
    if (thread.pendingCount >= this.#requestsMax || thread.pendingBytes + bytes > this.#bytesMax) {
      throw new StorageError(
        "storage-busy",
        `cannot ${op}: ${thread.pendingCount} requests with ${thread.pendingBytes} bytes wait for the storage already, ` +
          `at most ${this.#requestsMax} and ${this.#bytesMax} may; try again later`,
      );
    }
  }

  #restart(op: string): ThreadConnection {
    const waitMs = this.#retryAtMs - this.#options.clock.monotonicMs();
    if (waitMs <= 0) return this.#startThread();
    throw new StorageError(
      "storage-crashed",
      `cannot ${op}: ${this.#lastReason}; the storage is opened again in ${formatDuration(waitMs)} at the earliest`,
    );
  }

  #startThread(): ThreadConnection {
    const { url, data, logger } = this.#options;
    this.starts++;
    this.#thread = new ThreadConnection({
      url,
      data,
      log: storeLog(logger, data.store),
      onHealth: (health) => {
        this.#health = health;
      },
      onEnd: (reason) => this.#threadEnded(reason),
    });
    return this.#thread;
  }

  #threadEnded(reason: StorageError): void {
    this.#thread = undefined;
    if (this.#closing !== undefined) return;
    const { clock, data, logger } = this.#options;
    const backoffMs = Math.min(BACKOFF_FIRST_MS * 2 ** this.#failures, BACKOFF_MAX_MS);
    this.#failures++;
    this.#retryAtMs = clock.monotonicMs() + backoffMs;
    this.#lastReason = reason.message;
    // Before that, the caller of start() reports the error.
    if (this.#opened) logger.error({ store: data.store, code: reason.code, backoffMs }, reason.message);
  }

  async #close(): Promise<void> {
    const thread = this.#thread;
    if (thread === undefined) return;
    const { clock, data, logger } = this.#options;
    const closed = thread.ask({ op: "close" }, [], 0).then(() => thread.ended);
    const tooLate = () => new Error(`it did not close within ${formatDuration(CLOSE_MAX_MS)}`);
    try {
      await withDeadline(clock, closed, CLOSE_MAX_MS, tooLate);
    } catch (error) {
      logger.warn({ store: data.store }, `cannot close the storage, ending its thread: ${messageOf(error)}`);
      await thread.terminate();
    }
  }
}

export function storeLog(logger: Logger, store: string): StoreLog {
  return {
    info: (message) => logger.info({ store }, message),
    warn: (message) => logger.warn({ store }, message),
  };
}
