/** The interface of a store; list.ts lists all stores. */
import type { Clock } from "../core/base/clock.js";
import type { Archive } from "../core/model/history/archive.js";
import type { StorageConfig } from "./config.js";
import type { EventStore } from "./event-store.js";
import type { StoreHealth } from "./health.js";
import type { HistoryFeed } from "./history/history-feed.js";

/** Log messages of a store, which runs in a worker thread without the logger. */
export interface StoreLog {
  info(message: string): void;
  warn(message: string): void;
}

export interface StoreContext {
  /** Absolute. Paths in the configuration are relative to it. */
  readonly stateDir: string;
  readonly config: StorageConfig;
  readonly clock: Clock;
  readonly log: StoreLog;
  /** True: opens the store read-only, because another Grate process writes to it. */
  readonly isReader?: boolean;
}

export interface Store {
  /** Closing it closes the event store too. */
  readonly archive: Archive;
  /** Absent: the store only accepts samples. */
  readonly events?: EventStore;
  /** Absent: outputs cannot catch up from this store. */
  readonly feed?: HistoryFeed;
  /** Absent: the store does not report its health. */
  health?(): StoreHealth;
  /** Its health can change without requests, even while there is no fault. Faults can always end by themselves. */
  readonly worksAlone?: boolean;
}

/** Runs in the worker thread. @throws StorageError */
export type OpenStore = (context: StoreContext) => Store;
