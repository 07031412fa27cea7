/** Messages between the main thread and a store's worker thread. They contain only plain data. */
import { getErrorMessage } from "../../core/base/errors.js";
import type { StorageConfig } from "../config.js";
import { StorageError, type StorageErrorCode } from "../errors.js";
import type { StoreHealth } from "../health.js";
import type { StoreName } from "../list.js";

/** Data passed to the thread at startup. */
export interface StoreWorkerData {
  readonly role: "grate-store";
  readonly store: StoreName;
  readonly stateDir: string;
  readonly config: StorageConfig;
}

/** A call to one of the store's methods. */
export interface StoreRequest {
  /** The method name. After "close", the thread exits. */
  readonly op: string;
  /** The part of the store on which to call the method. Defaults to the archive. */
  readonly part?: "archive" | "events" | "feed";
  /** The method arguments as plain data. Batches are packed. */
  readonly args?: readonly unknown[];
}

/** A message from the main thread to the worker. */
export interface RequestMessage {
  /** Request id, echoed in the response. */
  readonly id: number;
  readonly request: StoreRequest;
}

/** A message from the worker to the main thread. */
export type WorkerMessage =
  /** Sent as the first message if the store opened successfully. */
  | { readonly kind: "opened" }
  /** Sent if the store could not be opened. The thread exits afterwards. */
  | { readonly kind: "not-opened"; readonly error: ErrorData }
  /** Sent when the store's health has changed. */
  | { readonly kind: "health"; readonly health: StoreHealth }
  | { readonly kind: "log"; readonly level: "info" | "warn"; readonly message: string }
  | { readonly kind: "done"; readonly id: number; readonly value: unknown }
  | { readonly kind: "failed"; readonly id: number; readonly error: ErrorData };

/** An error as plain data, because an error object would lose its class and code when cloned. */
export interface ErrorData {
  readonly code: StorageErrorCode;
  readonly message: string;
}

/** Converts any error to plain data that can be sent between threads. */
export function serializeError(error: unknown): ErrorData {
  return { code: error instanceof StorageError ? error.code : "storage-error", message: getErrorMessage(error) };
}

/** Rebuilds a StorageError from the data sent by another thread. */
export function deserializeError({ code, message }: ErrorData): StorageError {
  return new StorageError(code, message);
}
