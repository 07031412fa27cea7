/** Opens the configured stores, each in its own worker thread. Called by composition roots. */
import { resolve } from "node:path";
import type { Clock } from "../core/base/clock.js";
import { codeOf } from "../core/base/errors.js";
import type { Logger } from "../core/base/log.js";
import type { Archive, ArchiveTraits } from "../core/model/history/archive.js";
import type { StorageConfig } from "./config.js";
import type { EventStore } from "./event-store.js";
import type { StoreHealth } from "./health.js";
import { HistoryArchive } from "./history/history-archive.js";
import type { HistoryFeed } from "./history/history-feed.js";
import { Output } from "./history/output.js";
import { BESIDE_HISTORY, type StoreName } from "./list.js";
import { REMOTE_TRAITS, rrdTraits, SQLITE_TRAITS } from "./traits.js";
import { type WorkerArchive, workerArchive, workerEvents, workerFeed } from "./worker/worker-archive.js";
import { storeLog, WorkerClient } from "./worker/worker-client.js";

export interface StorageOptions {
  /** Paths in the configuration are relative to it. Created if missing. */
  readonly stateDir: string;
  readonly config: StorageConfig;
  readonly logger: Logger;
  readonly clock: Clock;
  /** By default the compiled worker.ts; tests run from sources and pass their own. */
  readonly workerUrl?: URL;
}

export interface Storage {
  readonly archive: Archive;
  readonly events: EventStore;
  /** The last reported health of each store. */
  health(): readonly StoreHealth[];
  /** Waits a few seconds for appends in progress. Idempotent; never rejects. */
  close(): Promise<void>;
}

/** A store that runs in its own thread. */
interface Opened {
  readonly client: WorkerClient;
  readonly archive: WorkerArchive;
}

/** @throws StorageError, for example for a damaged file or a network file system; the message says what to do */
export async function openStorage(options: StorageOptions): Promise<Storage> {
  const opened: Opened[] = [];
  const open = async (name: StoreName) => {
    const store = await openOne(name, options);
    opened.push(store);
    return store;
  };
  try {
    // Not in parallel, because the first one creates the state directory.
    const history = await open("sqlite");
    const events = workerEvents(history.client);
    const outputs = new Map<WorkerClient, Output>();
    for (const name of BESIDE_HISTORY) {
      if (options.config[name] === undefined) continue;
      const { client, archive } = await open(name);
      if (name === "rrd" && options.config.rrd?.mode === "read") continue;
      outputs.set(client, await follow(name, archive, workerFeed(history.client), options));
    }
    const archive = opened.length === 1 ? history.archive : joined(opened, [...outputs.values()], options);
    const health = () => opened.map(({ client }) => outputs.get(client)?.health(client.health) ?? client.health);
    return { archive, events, health, close: () => archive.close() };
  } catch (error) {
    await Promise.all(opened.map(({ archive }) => archive.close()));
    throw error;
  }
}

async function openOne(name: StoreName, { stateDir, config, logger, clock, workerUrl }: StorageOptions) {
  const client = new WorkerClient({
    url: workerUrl ?? new URL("./worker/worker.js", import.meta.url),
    data: { role: "grate-store", store: name, stateDir: resolve(stateDir), config },
    logger,
    clock,
  });
  await client.start();
  return { client, archive: workerArchive(client, traitsOf(name, config)) };
}

function traitsOf(name: StoreName, { rrd }: StorageConfig): ArchiveTraits {
  if (name === "sqlite") return SQLITE_TRAITS;
  if (name === "remote") return REMOTE_TRAITS;
  if (rrd === undefined) throw new Error("BUG: the configuration has no storage.rrd");
  return rrdTraits(rrd.step, rrd.mode);
}

async function follow(name: StoreName, store: WorkerArchive, feed: HistoryFeed, { clock, logger }: StorageOptions) {
  const output = new Output({ store, feed, clock, log: storeLog(logger, name) });
  await output.readLack().catch((error: unknown) => {
    if (codeOf(error) !== "storage-busy") throw error;
  });
  return output;
}

function joined([history, ...others]: readonly Opened[], outputs: readonly Output[], options: StorageOptions): Archive {
  if (history === undefined) throw new Error("BUG: no store keeps the history");
  return new HistoryArchive({
    history: history.archive,
    feed: workerFeed(history.client),
    outputs,
    others: others.map(({ archive }) => archive),
    clock: options.clock,
    log: storeLog(options.logger, "storage"),
  });
}
