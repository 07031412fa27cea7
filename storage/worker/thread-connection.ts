import { type Transferable, Worker } from "node:worker_threads";
import { getErrorMessage } from "../../core/base/errors.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreLog } from "../store.js";
import { deserializeError, type StoreRequest, type StoreWorkerData, type WorkerMessage } from "./worker-protocol.js";

/**
 * Size of the worker's young generation. An append creates thousands of blobs, which hold off-heap memory until they
 * are garbage collected. Collecting early saves about 50 MB over the default with 1,000 hosts. At that scale, 4 or 8 MB
 * did not speed up spills or queries.
 */
const YOUNG_GENERATION_MB = 2;

interface PendingRequest {
  readonly bytes: number;
  resolve(value: unknown): void;
  reject(error: StorageError): void;
}

export interface WorkerThreadOptions {
  readonly url: URL;
  readonly data: StoreWorkerData;
  readonly log: StoreLog;
  onHealth(health: StoreHealth): void;
  /** Called once when the thread exits, before pending requests are rejected. */
  onEnd(reason: StorageError): void;
}

/**
 * Connects the main thread to one instance of a store's worker thread. Matches responses to requests by id, and handles
 * the thread's exit.
 */
export class ThreadConnection {
  /** Rejects if the store cannot be opened. */
  readonly opened: Promise<void>;
  /** Resolves when the thread exits, for whatever reason. */
  readonly ended: Promise<void>;

  readonly #worker: Worker;
  readonly #pending = new Map<number, PendingRequest>();
  #pendingBytes = 0;
  #nextId = 1;
  #reason: StorageError | undefined;
  #exitError: StorageError | undefined;

  constructor({ url, data, log, onHealth, onEnd }: WorkerThreadOptions) {
    this.#worker = new Worker(url, {
      workerData: data,
      name: `grate ${data.store}`,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    // After an error, the thread is unusable; "exit" follows.
    this.#worker.on("error", (error) => this.#fail(getErrorMessage(error)));
    this.#worker.on("messageerror", (error) => {
      this.#fail(`a message could not be read: ${getErrorMessage(error)}`);
      void this.terminate();
    });
    this.ended = new Promise((resolve) => {
      this.#worker.once("exit", (code) => {
        this.#handleExit(this.#fail(`it exited with code ${code}`), onEnd);
        resolve();
      });
    });
    this.opened = new Promise((resolve, reject) => {
      this.#worker.on("message", (message: WorkerMessage) => {
        if (message.kind === "opened") resolve();
        else if (message.kind === "not-opened") this.#reason = deserializeError(message.error);
        else if (message.kind === "health") onHealth(message.health);
        else if (message.kind === "log") log[message.level](message.message);
        else this.#settle(message);
      });
      this.#worker.once("exit", () => reject(this.#reason));
    });
    // Callers of send() receive the same error, so this rejection is safe to ignore.
    this.opened.catch(() => {});
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Sum of the sizes passed to send() for the pending requests. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * Sends a request to the thread and resolves with its response.
   * @param bytes the memory that the request occupies until it completes
   */
  send(request: StoreRequest, transfer: readonly Transferable[], bytes: number): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#exitError !== undefined) return reject(this.#exitError);
      const id = this.#nextId++;
      // If the request cannot be cloned, this throws and the promise is rejected before the request is registered as
      // pending.
      this.#worker.postMessage({ id, request }, transfer);
      this.#pending.set(id, { bytes, resolve, reject });
      this.#pendingBytes += bytes;
    });
  }

  /** Kills the thread immediately. A write in progress may or may not complete. */
  async terminate(): Promise<void> {
    await this.#worker.terminate();
  }

  /**
   * Records why the thread died, and returns the reason. Only the first reason is kept, so an uncaught error takes
   * precedence over the exit that follows.
   */
  #fail(cause: string): StorageError {
    this.#reason ??= new StorageError(
      "storage-crashed",
      `the storage worker died: ${cause}; an append in progress may or may not have been written, and is safe to retry`,
    );
    return this.#reason;
  }

  #settle(message: Extract<WorkerMessage, { id: number }>): void {
    const pending = this.#pending.get(message.id);
    if (pending === undefined) return;
    this.#pending.delete(message.id);
    this.#pendingBytes -= pending.bytes;
    if (message.kind === "done") pending.resolve(message.value);
    else pending.reject(deserializeError(message.error));
  }

  #handleExit(reason: StorageError, onEnd: (reason: StorageError) => void): void {
    this.#exitError = reason;
    onEnd(reason);
    for (const pending of this.#pending.values()) pending.reject(reason);
    this.#pending.clear();
    this.#pendingBytes = 0;
  }
}
