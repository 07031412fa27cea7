/** The parts of a store that runs in a worker thread. Each call is a request to the thread. */
import type { Archive, ArchiveTraits, NamedSeries } from "../../core/model/history/archive.js";
import type { EventStore } from "../event-store.js";
import { forward } from "../forward.js";
import type { HistoryFeed } from "../history/history-feed.js";
import { giveBackAppendMemory } from "./append-memory.js";
import { bytesOfPacked, memoryOf, type PackedBatches, packBatches } from "./pack.js";
import type { WorkerClient } from "./worker-client.js";

export interface WorkerArchive extends Archive {
  appendPacked(packed: PackedBatches): Promise<void>;
  /** Number of times the store was started; each time, it has lost what it had in memory. */
  readonly starts: number;
}

/** @param traits of the store, see storage/traits.ts */
export function workerArchive(client: WorkerClient, traits: ArchiveTraits): WorkerArchive {
  const call = (op: string, args: readonly unknown[]) => client.request({ op, args });
  const give = async (op: "append" | "resume", packed: PackedBatches, ...args: readonly unknown[]) => {
    const bytes = bytesOfPacked(packed);
    const memory = await client.request({ op, args: [packed, ...args] }, [memoryOf(packed)], bytes);
    giveBackAppendMemory(memory as ArrayBuffer);
  };
  return {
    ...forward<Archive>(["endSpill", "read", "bucketMany", "hostsOf", "coverage"], call),
    traits,
    // The arrays of the batches are copied before this returns, so the caller may reuse them at once.
    append: async (batches) => give("append", packBatches(batches)),
    appendPacked: (packed) => give("append", packed),
    resume: async (batches, fromMs) => give("resume", packBatches(batches), fromMs),
    // A store recognizes the array by its identity, which a copy does not have.
    readMany: async (query) =>
      (await call("readMany", [{ ...query, alike: undefined }])) as readonly NamedSeries[] | undefined,
    get starts() {
      return client.starts;
    },
    close: () => client.close(),
  };
}

export function workerFeed(client: WorkerClient): HistoryFeed {
  const methods = ["written", "page", "held", "lacksFrom", "setLacksFrom"] as const;
  return forward(methods, (op, args) => client.request({ op, part: "feed", args }));
}

export function workerEvents(client: WorkerClient): EventStore {
  return forward(["append", "read"], (op, args) => client.request({ op, part: "events", args }));
}
