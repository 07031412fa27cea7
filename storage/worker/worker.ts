/**
 * The worker thread of a store: opens the store and handles requests, so that file access never blocks the main loop.
 * Importing this file has no effect, unless it is the entry point of such a thread.
 */
import { setPriority } from "node:os";
import { isMainThread, type MessagePort, parentPort, workerData } from "node:worker_threads";
import { systemClock, type Timer } from "../../core/base/clock.js";
import { StorageError } from "../errors.js";
import { callMethod } from "../forward.js";
import { STORES } from "../list.js";
import type { Store } from "../store.js";
import { getPackedBuffer, type PackedBatches, unpackBatches } from "./pack.js";
import {
  type RequestMessage,
  type StoreRequest,
  type StoreWorkerData,
  serializeError,
  type WorkerMessage,
} from "./worker-protocol.js";

async function serveStore(port: MessagePort, { store: name, stateDir, config }: StoreWorkerData): Promise<void> {
  const post = (message: WorkerMessage, transfer: ArrayBuffer[] = []) => port.postMessage(message, transfer);
  const log = {
    info: (message: string) => post({ kind: "log", level: "info", message }),
    warn: (message: string) => post({ kind: "log", level: "warn", message }),
  };
  let store: Store;
  try {
    const open = await STORES[name]();
    store = open({ stateDir, config, clock: systemClock, log });
  } catch (error) {
    post({ kind: "not-opened", error: serializeError(error) });
    port.close();
    return;
  }
  post({ kind: "opened" });
  const health = reportHealth(store, post);
  port.on("message", async ({ id, request }: RequestMessage) => {
    try {
      const value = await handleRequest(store, request);
      post({ kind: "done", id, value }, [...collectBuffers(value)]);
    } catch (error) {
      post({ kind: "failed", id, error: serializeError(error) });
    }
    if (request.op !== "close") return health.update();
    // Nothing else keeps the thread alive.
    health.end();
    port.close();
  });
}

/**
 * Nice value of the worker thread. At this level, the thread still gets about a third of a normal CPU share, so history
 * remains available on a busy machine.
 */
const NICENESS = 5;

/**
 * Lowers the thread's priority. During a spill, two stores can keep two cores busy and starve the main loop, which
 * handles polls and alerts. Other processes on the machine should also take precedence over history. On Linux, the
 * priority applies to a single thread, not to the whole process.
 */
function lowerPriority(): void {
  if (process.platform !== "linux") return;
  try {
    setPriority(0, NICENESS);
  } catch {
    // A sandbox may forbid changing the priority, in which case the thread keeps the default.
  }
}

/** Polling interval for health changes that are not caused by a request. Health is also checked after each request. */
const HEALTH_INTERVAL_MS = 10_000;

/**
 * Sends the store's health only when it has changed, because each message wakes the main loop. A healthy store with no
 * background work is only checked after requests, so that its thread can sleep.
 */
function reportHealth(store: Store, post: (message: WorkerMessage) => void): { update(): void; end(): void } {
  if (store.health === undefined) return { update() {}, end() {} };
  let timer: Timer | undefined;
  let ended = false;
  let sent = "";
  const update = () => {
    const health = store.health?.();
    if (health === undefined || ended) return;
    timer?.cancel();
    const needsPolling = store.hasBackgroundWork === true || health.message !== "";
    timer = needsPolling ? systemClock.setTimer(update, HEALTH_INTERVAL_MS) : undefined;
    const text = JSON.stringify(health);
    if (text === sent) return;
    sent = text;
    post({ kind: "health", health });
  };
  update();
  const end = () => {
    ended = true;
    timer?.cancel();
  };
  return { update, end };
}

async function handleRequest(store: Store, { op, part = "archive", args = [] }: StoreRequest): Promise<unknown> {
  const target = store[part];
  if (target === undefined) throw new StorageError("storage-error", "BUG: this store only holds samples");
  if (part !== "archive" || (op !== "append" && op !== "resume")) return callMethod(target, op, args);
  const [packed, ...others] = args as [PackedBatches, ...unknown[]];
  await callMethod(target, op, [unpackBatches(packed), ...others]);
  // Send the buffer back so that the main thread can reuse it.
  return getPackedBuffer(packed);
}

/**
 * Collects the buffers in a result so that they can be transferred instead of copied. This is safe because the worker
 * does not use the buffers again.
 */
function collectBuffers(value: unknown, buffers = new Set<ArrayBuffer>()): Set<ArrayBuffer> {
  if (value instanceof ArrayBuffer) buffers.add(value);
  else if (ArrayBuffer.isView(value)) buffers.add(value.buffer as ArrayBuffer);
  else if (typeof value === "object" && value !== null)
    for (const child of Object.values(value)) collectBuffers(child, buffers);
  return buffers;
}

if (!isMainThread && parentPort !== null && (workerData as Partial<StoreWorkerData> | null)?.role === "grate-store") {
  lowerPriority();
  await serveStore(parentPort, workerData as StoreWorkerData);
}
