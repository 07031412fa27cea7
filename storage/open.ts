/** The entry point of the storage layer, used by composition roots. */
import { resolve } from "node:path";
import type { Clock } from "../core/base/clock.js";
import type { Logger } from "../core/base/log.js";
import type { Archive } from "../core/model/history/archive.js";
import type { StorageConfig } from "./config.js";
import type { EventStore } from "./event-store.js";
import type { StoreHealth } from "./health.js";
import { HistoryArchive } from "./history/history-archive.js";
import type { HistoryFeed } from "./history/history-feed.js";
import { Output } from "./history/output.js";
import { getTraits, SECONDARY_STORES, type StoreName } from "./list.js";
import {
  createWorkerArchive,
  createWorkerEventStore,
  createWorkerFeed,
  type WorkerArchive,
} from "./worker/worker-archive.js";
import { createStoreLog, WorkerClient } from "./worker/worker-client.js";

export interface StorageOptions {
  /** Base directory for relative paths in the configuration. It is created if missing. */
  readonly stateDir: string;
  readonly config: StorageConfig;
  readonly logger: Logger;
  readonly clock: Clock;
  /** The worker script. Defaults to the compiled worker.ts; tests run from source and pass their own. */
  readonly workerUrl?: URL;
}

export interface Storage {
  readonly archive: Archive;
  readonly events: EventStore;
  /** Returns the last reported health of each store. */
  health(): readonly StoreHealth[];
  /** Closes all stores, waiting a few seconds for appends in progress. Idempotent; never rejects. */
  close(): Promise<void>;
}

/** A store that runs in its own thread. */
interface OpenedStore {
  readonly client: WorkerClient;
  readonly archive: WorkerArchive;
}

/**
 * Opens the configured stores, each in its own worker thread.
 * A store that cannot be opened reports that in its health, and is opened in the background.
 * @throws StorageError for a network file system; the message says what to do
 */
export async function openStorage(options: StorageOptions): Promise<Storage> {
  const opened: OpenedStore[] = [];
  const open = async (name: StoreName) => {
    const store = await startStore(name, options);
    opened.push(store);
    return store;
  };
  try {
    // The stores are opened one at a time, because the first one creates the state directory.
    const history = await open("sqlite");
    const events = createWorkerEventStore(history.client);
    const outputs = new Map<WorkerClient, Output>();
    for (const name of SECONDARY_STORES) {
      if (options.config[name] === undefined) continue;
      const { client, archive } = await open(name);
      if (name === "rrd" && options.config.rrd?.mode === "read") continue;
      outputs.set(client, await createOutput(name, archive, createWorkerFeed(history.client), options));
    }
    const archive = opened.length === 1 ? history.archive : combineStores(opened, [...outputs.values()], options);
    const health = () => opened.map(({ client }) => outputs.get(client)?.health(client.health) ?? client.health);
    return { archive, events, health, close: () => archive.close() };
  } catch (error) {
    await Promise.all(opened.map(({ archive }) => archive.close()));
    throw error;
  }
}

async function startStore(name: StoreName, { stateDir, config, logger, clock, workerUrl }: StorageOptions) {
  const client = new WorkerClient({
    url: workerUrl ?? new URL("./worker/worker.js", import.meta.url),
    data: { role: "grate-store", store: name, stateDir: resolve(stateDir), config },
    logger,
    clock,
  });
  await client.start();
  return { client, archive: createWorkerArchive(client, getTraits(name, config)) };
}

async function createOutput(
  name: StoreName,
  store: WorkerArchive,
  feed: HistoryFeed,
  { clock, logger }: StorageOptions,
) {
  const output = new Output({ store, feed, clock, log: createStoreLog(logger, name) });
  // If the history is not open yet, the first append loads the backlog.
  await output.loadBacklog().catch(() => {});
  return output;
}

function combineStores(
  [history, ...others]: readonly OpenedStore[],
  outputs: readonly Output[],
  options: StorageOptions,
): Archive {
  if (history === undefined) throw new Error("BUG: no history store is configured");
  return new HistoryArchive({
    history: history.archive,
    feed: createWorkerFeed(history.client),
    outputs,
    others: others.map(({ archive }) => archive),
    clock: options.clock,
    log: createStoreLog(options.logger, "storage"),
  });
}
