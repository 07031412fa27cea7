import { lookupService } from "node:dns/promises";
import { type Clock, withDeadline } from "../../../core/base/clock.js";
import { setAndEvictOldest } from "../../../core/base/maps.js";
import { findNameProblem } from "../../../core/model/hosts/names.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

/** Resolves to the name of an address, or to undefined if it has none. A rejection also means that there is no name. */
export type ReverseLookup = (ip: string) => Promise<string | undefined>;

/**
 * Looks up a name with getnameinfo(3), as gmond does. This covers the hosts file and NIS. If the hosts file lists
 * several names, it returns the first, whereas a plain DNS resolver returns the aliases.
 */
export const reverseDns: ReverseLookup = async (ip) => (await lookupService(ip, 0)).hostname;

/**
 * Maximum number of concurrent lookups. Each getnameinfo(3) call occupies one of the four threads in Node's pool, and
 * the remaining threads are needed for file access.
 */
const CONCURRENT_LOOKUPS_MAX = 2;
const LOOKUP_TIMEOUT_MS = 5_000;
const POSITIVE_TTL_MS = HOUR_MS;
const NEGATIVE_TTL_MS = 60_000;
/** Maximum number of queued lookups. Matches the maximum number of hosts in a cluster. */
const QUEUE_MAX = 65_536;
const CACHE_MAX = 65_536;

type NameCallback = (name: string | undefined) => void;

/**
 * Resolves addresses to names by reverse DNS, as gmond does, but without blocking. At most two lookups run at a time,
 * and an address whose lookup times out is treated as having no name. While two lookups are hanging, all other requests
 * resolve immediately without a name.
 */
export class HostNamer {
  readonly #clock: Clock;
  readonly #lookup: ReverseLookup;
  readonly #cache = new Map<string, { readonly name: string | undefined; readonly untilMs: number }>();
  /** Callers waiting for a name, by address. */
  readonly #pending = new Map<string, NameCallback[]>();
  /** Addresses in #pending that have not been looked up yet. */
  readonly #queue: string[] = [];
  readonly #stopped = new AbortController();
  /** Number of lookups in flight. */
  #running = 0;
  /** Number of running lookups that have timed out. */
  #hanging = 0;

  constructor(clock: Clock, lookup: ReverseLookup) {
    this.#clock = clock;
    this.#lookup = lookup;
  }

  /**
   * Resolves to the name of the address, or to undefined if it has no usable name or the resolver does not respond.
   * Never rejects.
   */
  name(ip: string): Promise<string | undefined> {
    const cached = this.#cache.get(ip);
    if (cached !== undefined && cached.untilMs > this.#clock.monotonicMs()) return Promise.resolve(cached.name);
    return new Promise((resolve) => {
      const pending = this.#pending.get(ip);
      if (pending !== undefined) pending.push(resolve);
      else if (this.#pending.size >= QUEUE_MAX || this.#hanging >= CONCURRENT_LOOKUPS_MAX) resolve(undefined);
      else {
        this.#pending.set(ip, [resolve]);
        this.#queue.push(ip);
        this.#startLookups();
      }
    });
  }

  /** Resolves all pending calls with undefined and starts no more lookups. */
  stop(): void {
    this.#stopped.abort();
    this.#queue.length = 0;
    for (const ip of [...this.#pending.keys()]) this.#settle(ip, undefined);
  }

  #startLookups(): void {
    while (this.#running < CONCURRENT_LOOKUPS_MAX) {
      const ip = this.#queue.shift();
      if (ip === undefined) return;
      this.#running++;
      void this.#runLookup(ip);
    }
  }

  async #runLookup(ip: string): Promise<void> {
    const lookup = this.#lookup(ip).catch(() => undefined);
    const createTimeoutError = () => new Error("no response");
    try {
      this.#settle(
        ip,
        await withDeadline(this.#clock, lookup, LOOKUP_TIMEOUT_MS, createTimeoutError, this.#stopped.signal),
      );
    } catch {
      this.#settle(ip, undefined);
      if (++this.#hanging === CONCURRENT_LOOKUPS_MAX)
        for (const other of this.#queue.splice(0)) this.#settle(other, undefined);
      await lookup;
      this.#hanging--;
    }
    this.#running--;
    this.#startLookups();
  }

  #settle(ip: string, result: string | undefined): void {
    const name = result !== undefined && findNameProblem(result) === undefined ? result : undefined;
    const untilMs = this.#clock.monotonicMs() + (name === undefined ? NEGATIVE_TTL_MS : POSITIVE_TTL_MS);
    setAndEvictOldest(this.#cache, ip, { name, untilMs }, CACHE_MAX);
    const callbacks = this.#pending.get(ip) ?? [];
    this.#pending.delete(ip);
    for (const callback of callbacks) callback(name);
  }
}
