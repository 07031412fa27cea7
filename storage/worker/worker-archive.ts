/** Proxies for the parts of a store that runs in a worker thread. Each call is a request to the thread. */
import type { Archive, ArchiveTraits, NamedSeries } from "../../core/model/history/archive.js";
import type { EventStore } from "../event-store.js";
import { createForwardingProxy } from "../forward.js";
import type { HistoryFeed } from "../history/history-feed.js";
import { releaseAppendMemory } from "./append-memory.js";
import { estimatePackedBytes, getPackedBuffer, type PackedBatches, packBatches } from "./pack.js";
import type { WorkerClient } from "./worker-client.js";

export interface WorkerArchive extends Archive {
  appendPacked(packed: PackedBatches): Promise<void>;
  /** Number of times the store has been started. The store loses its in-memory state on each restart. */
  readonly starts: number;
}

/**
 * Creates a proxy for the archive of a store in a worker thread. Batches are packed and transferred to the thread.
 * @param traits the store's traits; see storage/traits.ts
 */
export function createWorkerArchive(client: WorkerClient, traits: ArchiveTraits): WorkerArchive {
  const call = (op: string, args: readonly unknown[]) => client.request({ op, args });
  const sendPacked = async (op: "append" | "resume", packed: PackedBatches, ...args: readonly unknown[]) => {
    const bytes = estimatePackedBytes(packed);
    const memory = await client.request({ op, args: [packed, ...args] }, [getPackedBuffer(packed)], bytes);
    releaseAppendMemory(memory as ArrayBuffer);
  };
  return {
    ...createForwardingProxy<Archive>(["endSpill", "read", "bucketMany", "listHosts", "coverage"], call),
    traits,
    // The batches' arrays are copied before this returns, so the caller may reuse them immediately.
    append: async (batches) => sendPacked("append", packBatches(batches)),
    appendPacked: (packed) => sendPacked("append", packed),
    resume: async (batches, fromMs) => sendPacked("resume", packBatches(batches), fromMs),
    // Omit `alike`: stores use the array's identity as a cache key, and identity is lost when the array is cloned to
    // another thread.
    readMany: async (query) =>
      (await call("readMany", [{ ...query, alike: undefined }])) as readonly NamedSeries[] | undefined,
    get starts() {
      return client.starts;
    },
    close: () => client.close(),
  };
}

/** Creates a proxy for the history feed of a store in a worker thread. */
export function createWorkerFeed(client: WorkerClient): HistoryFeed {
  const methods = ["listIntervals", "readPage", "readHeldPage", "getBacklogStart", "setBacklogStart"] as const;
  return createForwardingProxy(methods, (op, args) => client.request({ op, part: "feed", args }));
}

/** Creates a proxy for the event store of a store in a worker thread. */
export function createWorkerEventStore(client: WorkerClient): EventStore {
  return createForwardingProxy(["append", "read"], (op, args) => client.request({ op, part: "events", args }));
}
