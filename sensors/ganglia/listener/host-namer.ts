/**
 * Looks up names of addresses by reverse DNS, as gmond does, but blocks nothing: at most two lookups run at a time, and an
 * address without an answer in time has no name. Once two lookups hang, all others end at once without a name.
 */

import { lookupService } from "node:dns/promises";
import { type Clock, withDeadline } from "../../../core/base/clock.js";
import { keepNewest } from "../../../core/base/maps.js";
import { nameFault } from "../../../core/model/hosts/names.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

/** @returns the name of an address, undefined if it has none. A rejection also means that there is no name. */
export type ReverseLookup = (ip: string) => Promise<string | undefined>;

/**
 * Uses getnameinfo(3), like gmond: it includes the hosts file and NIS, and returns the first of several names in a hosts file,
 * where a plain DNS resolver returns the others.
 */
export const reverseDns: ReverseLookup = async (ip) => (await lookupService(ip, 0)).hostname;

/** getnameinfo(3) occupies one of the four threads of Node's pool until it returns; file access needs the others. */
const LOOKUPS_AT_ONCE = 2;
const ANSWER_LIMIT_MS = 5_000;
const KNOWN_FOR_MS = HOUR_MS;
const UNKNOWN_FOR_MS = 60_000;
/** The highest number of hosts in a cluster. */
const QUEUE_MAX = 65_536;
const CACHE_MAX = 65_536;

type Answered = (name: string | undefined) => void;

export class HostNamer {
  readonly #clock: Clock;
  readonly #lookup: ReverseLookup;
  readonly #cache = new Map<string, { readonly name: string | undefined; readonly untilMs: number }>();
  /** Callers that wait for a name, by address. */
  readonly #open = new Map<string, Answered[]>();
  /** Addresses in #open that have not been looked up yet. */
  readonly #queue: string[] = [];
  readonly #stopped = new AbortController();
  /** Lookups that have not returned. */
  #asking = 0;
  /** Of those, given up. */
  #hanging = 0;

  constructor(clock: Clock, lookup: ReverseLookup) {
    this.#clock = clock;
    this.#lookup = lookup;
  }

  /** @returns undefined if the address has no usable name or the resolver does not answer. Never rejects. */
  name(ip: string): Promise<string | undefined> {
    const cached = this.#cache.get(ip);
    if (cached !== undefined && cached.untilMs > this.#clock.monotonicMs()) return Promise.resolve(cached.name);
    return new Promise((resolve) => {
      const open = this.#open.get(ip);
      if (open !== undefined) open.push(resolve);
      else if (this.#open.size >= QUEUE_MAX || this.#hanging >= LOOKUPS_AT_ONCE) resolve(undefined);
      else {
        this.#open.set(ip, [resolve]);
        this.#queue.push(ip);
        this.#ask();
      }
    });
  }

  /** Answers all waiting callers with undefined; no more lookups are started. */
  stop(): void {
    this.#stopped.abort();
    this.#queue.length = 0;
    for (const ip of [...this.#open.keys()]) this.#answer(ip, undefined);
  }

  #ask(): void {
    while (this.#asking < LOOKUPS_AT_ONCE) {
      const ip = this.#queue.shift();
      if (ip === undefined) return;
      this.#asking++;
      void this.#askFor(ip);
    }
  }

  async #askFor(ip: string): Promise<void> {
    const lookup = this.#lookup(ip).catch(() => undefined);
    const late = () => new Error("no answer");
    try {
      this.#answer(ip, await withDeadline(this.#clock, lookup, ANSWER_LIMIT_MS, late, this.#stopped.signal));
    } catch {
      this.#answer(ip, undefined);
      if (++this.#hanging === LOOKUPS_AT_ONCE)
        for (const other of this.#queue.splice(0)) this.#answer(other, undefined);
      await lookup;
      this.#hanging--;
    }
    this.#asking--;
    this.#ask();
  }

  #answer(ip: string, found: string | undefined): void {
    const name = found !== undefined && nameFault(found) === undefined ? found : undefined;
    const untilMs = this.#clock.monotonicMs() + (name === undefined ? UNKNOWN_FOR_MS : KNOWN_FOR_MS);
    keepNewest(this.#cache, ip, { name, untilMs }, CACHE_MAX);
    const answered = this.#open.get(ip) ?? [];
    this.#open.delete(ip);
    for (const answer of answered) answer(name);
  }
}
