import type { Archive, ArchiveTraits } from "../core/model/history/archive.js";
import { callMethod, createForwardingProxy } from "./forward.js";
import { HistoryArchive } from "./history/history-archive.js";
import { getTraits, SECONDARY_STORES, STORES } from "./list.js";
import type { Store, StoreContext } from "./store.js";

/**
 * Opens the configured stores read-only in this thread. The collector may be writing to them at the same time.
 * @throws StorageError
 */
export async function openReader(context: StoreContext): Promise<Archive> {
  const open = async (name: keyof typeof STORES): Promise<Store> =>
    (await STORES[name]())({ ...context, isReader: true });
  const { archive: history, feed } = await open("sqlite");
  const others: Archive[] = [];
  for (const name of SECONDARY_STORES) {
    if (context.config[name] === undefined) continue;
    const openArchive = async () => (await open(name)).archive;
    others.push(await openArchive().catch(() => openOnDemand(openArchive, getTraits(name, context.config))));
  }
  if (others.length === 0 || feed === undefined) return history;
  return new HistoryArchive({ history, feed, outputs: [], others, clock: context.clock, log: context.log });
}

/** Stands in for a store that could not be opened. Each call tries again, and rejects until that succeeds. */
function openOnDemand(open: () => Promise<Archive>, traits: ArchiveTraits): Archive {
  let opening: Promise<Archive> | undefined;
  const call = async (method: string, args: readonly unknown[]) => {
    opening ??= open();
    const archive = await opening.catch((error: unknown) => {
      opening = undefined;
      throw error;
    });
    return callMethod(archive, method, args);
  };
  return {
    ...createForwardingProxy<Archive>(["read", "readMany", "bucketMany", "listHosts", "coverage"], call),
    traits,
    close: async () => (await opening?.catch(() => undefined))?.close(),
  };
}
