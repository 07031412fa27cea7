/**
 * The registry of stores. To add one, create a directory and add a line here; see README.md. Each store is loaded only
 * by the thread that opens it, because loading the modules of all stores takes about 10 MB per thread.
 */
import type { ArchiveTraits } from "../core/model/history/archive.js";
import type { StorageConfig } from "./config.js";
import type { OpenStore } from "./store.js";
import { createRrdTraits, REMOTE_TRAITS, SQLITE_TRAITS } from "./traits.js";

export const STORES = Object.freeze({
  sqlite: async () => (await import("./sqlite/sqlite-store.js")).openSqliteStore,
  rrd: async () => (await import("./gmetad/archive/rrd-store.js")).openRrdStore,
  remote: async () => (await import("./remote/remote-store.js")).openRemoteStore,
}) satisfies Readonly<Record<string, () => Promise<OpenStore>>>;

export type StoreName = keyof typeof STORES;

/** Fallback stores for time ranges that are missing from the history, in the order in which they are queried. */
export const SECONDARY_STORES = ["rrd", "remote"] as const satisfies readonly StoreName[];

/** Returns the traits of a configured store without opening it. */
export function getTraits(name: StoreName, { rrd }: StorageConfig): ArchiveTraits {
  if (name === "sqlite") return SQLITE_TRAITS;
  if (name === "remote") return REMOTE_TRAITS;
  if (rrd === undefined) throw new Error("BUG: the configuration has no storage.rrd");
  return createRrdTraits(rrd.step, rrd.mode);
}
