/** The store interface. See list.ts for the implementations. */
import type { Clock } from "../core/base/clock.js";
import type { Archive } from "../core/model/history/archive.js";
import type { StorageConfig } from "./config.js";
import type { EventStore } from "./event-store.js";
import type { StoreHealth } from "./health.js";
import type { HistoryFeed } from "./history/history-feed.js";

/** Logging interface for stores, which run in a worker thread and cannot access the logger directly. */
export interface StoreLog {
  info(message: string): void;
  warn(message: string): void;
}

export interface StoreContext {
  /** Absolute path of the state directory. Paths in the configuration are relative to it. */
  readonly stateDir: string;
  readonly config: StorageConfig;
  readonly clock: Clock;
  readonly log: StoreLog;
  /** Whether to open the store read-only, because another Grate process writes to it. */
  readonly isReader?: boolean;
}

export interface Store {
  /** The sample archive. Closing it also closes the event store. */
  readonly archive: Archive;
  /** The event store; absent if the store only accepts samples. */
  readonly events?: EventStore;
  /** The history feed; absent if outputs cannot catch up from this store. */
  readonly feed?: HistoryFeed;
  /** Returns the store's current health. Absent if the store does not report it. */
  health?(): StoreHealth;
  /**
   * Whether a healthy store can become unhealthy while idle. Recovery while idle is possible for every store,
   * regardless of this flag.
   */
  readonly hasBackgroundWork?: boolean;
}

/**
 * Opens a store. It runs in the worker thread.
 * @throws StorageError
 */
export type OpenStore = (context: StoreContext) => Store;
