import type { Archive } from "../core/model/history/archive.js";
import { HistoryArchive } from "./history/history-archive.js";
import { SECONDARY_STORES, STORES } from "./list.js";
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
  for (const name of SECONDARY_STORES) if (context.config[name] !== undefined) others.push((await open(name)).archive);
  if (others.length === 0 || feed === undefined) return history;
  return new HistoryArchive({ history, feed, outputs: [], others, clock: context.clock, log: context.log });
}
