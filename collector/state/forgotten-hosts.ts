import { z } from "zod";
import { loadEntries, type TextStore } from "../../core/base/text-store.js";

/** When each host was last seen (epoch ms), by cluster and then by host. */
const storedSchema = z.record(z.string(), z.record(z.string(), z.number()));

/**
 * Tracks the hosts that a user has marked as out of service. A gmond with DMAX 0 lists such hosts indefinitely, so a
 * host is restored only when it sends a new report.
 */
export class ForgottenHosts {
  readonly #store: TextStore | undefined;
  #lastSeenMs = new Map<string, Map<string, number>>();

  constructor(store: TextStore | undefined) {
    this.#store = store;
    for (const [cluster, hosts] of loadEntries(store, storedSchema)) {
      this.#lastSeenMs.set(cluster, new Map(Object.entries(hosts)));
    }
  }

  /**
   * Marks hosts as forgotten and saves the list.
   * @param hosts when each host was last seen (epoch ms), by cluster
   * @throws errors from the store, in which case no host is forgotten
   */
  add(hosts: readonly (readonly [cluster: string, lastSeenMs: ReadonlyMap<string, number>])[]): void {
    if (hosts.length === 0) return;
    const all = new Map(this.#lastSeenMs);
    for (const [cluster, lastSeenMs] of hosts) all.set(cluster, new Map([...(all.get(cluster) ?? []), ...lastSeenMs]));
    this.#save(all);
    this.#lastSeenMs = all;
  }

  /**
   * Returns whether a source is merely repeating an old report of a forgotten host. After a newer report, the host is
   * no longer forgotten.
   */
  isRepeatedReport(cluster: string, host: string, timeMs: number): boolean {
    if (this.#lastSeenMs.size === 0) return false;
    const hosts = this.#lastSeenMs.get(cluster);
    const lastMs = hosts?.get(host);
    if (hosts === undefined || lastMs === undefined) return false;
    if (timeMs <= lastMs + REPEAT_TOLERANCE_MS) return true;
    hosts.delete(host);
    if (hosts.size === 0) this.#lastSeenMs.delete(cluster);
    return false;
  }

  #save(all: ReadonlyMap<string, ReadonlyMap<string, number>>): void {
    const plain = Object.fromEntries([...all].map(([cluster, hosts]) => [cluster, Object.fromEntries(hosts)]));
    this.#store?.save(`${JSON.stringify(plain)}\n`);
  }
}

/**
 * Tolerance for recognising a repeated report. Ages are in whole seconds and documents take time to arrive, so the same
 * report may appear this much newer.
 */
const REPEAT_TOLERANCE_MS = 5_000;
