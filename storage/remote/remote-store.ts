/** The remote store. It receives only samples; events stay on this machine. */
import type { Store, StoreContext } from "../store.js";
import { RemoteArchive } from "./remote-archive.js";

/** Opens the remote store without connecting to it, because it may be unavailable. */
export function openRemoteStore({ config, clock, log }: StoreContext): Store {
  if (config.remote === undefined) throw new Error("BUG: opened a remote store that is not configured");
  const archive = new RemoteArchive({ config: config.remote, clock, log });
  return { archive, health: () => archive.health() };
}
