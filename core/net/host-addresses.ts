import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import pLimit from "p-limit";
import { type Clock, withDeadline } from "../base/clock.js";
import type { Component } from "../base/component.js";
import { getErrorCode } from "../base/errors.js";
import { setAndEvictOldest } from "../base/maps.js";
import type { NamedHost } from "../config/named-hosts.js";

/** Returns all addresses of a name, or rejects as `dns.lookup` does. */
export type LookUp = (name: string) => Promise<readonly string[]>;

const lookUpInSystem: LookUp = async (name) => (await lookup(name, { all: true })).map(({ address }) => address);

/** How long a result is used before the name is looked up again. */
export const ADDRESS_VALID_MS = 5 * 60_000;
/** How long `resolve` waits for the resolver. The lookup continues after that. */
export const RESOLVE_TIMEOUT_MS = 1_000;
/** Maximum number of cached names, and of waiting lookups. The oldest names are evicted, and further lookups wait. */
const NAMES_MAX = 65_536;
/** Debian maps a machine's own name to this address, which is of no use to other machines. */
const OWN_NAME_ADDRESS = "127.0.1.1";

interface Entry {
  address: string | undefined;
  /** Monotonic time of the next lookup. */
  dueMs: number;
  pending: Promise<void> | undefined;
}

/** Looks up the addresses of named hosts with the system's resolver, because an address in a packet can be forged. */
export class HostAddresses implements Component {
  readonly #clock: Clock;
  readonly #lookUp: LookUp;
  readonly #entries = new Map<string, Entry>();
  /** Node.js runs two lookups at a time. Using one leaves the other to sources and receivers while DNS is down. */
  readonly #serialize = pLimit(1);
  #isStopped = false;

  constructor(clock: Clock, lookUp = lookUpInSystem) {
    this.#clock = clock;
    this.#lookUp = lookUp;
  }

  /** Returns the last known address without waiting, and starts a lookup if one is due. */
  peek(host: NamedHost): { readonly address: string | undefined; readonly isPending: boolean } {
    const { address, pending } = this.#refresh(host);
    return { address, isPending: pending !== undefined };
  }

  /** Returns the host's address, or undefined if it has none or the resolver is slow. Never rejects. */
  async resolve(host: NamedHost): Promise<string | undefined> {
    const entry = this.#refresh(host);
    if (entry.address === undefined && entry.pending !== undefined)
      await withDeadline(this.#clock, entry.pending, RESOLVE_TIMEOUT_MS, () => new Error("timed out")).catch(() => {});
    return entry.address;
  }

  async start(): Promise<void> {
    this.#isStopped = false;
  }

  /** Skips the lookups that have not started, so that they do not delay the exit. */
  async stop(): Promise<void> {
    this.#isStopped = true;
  }

  #refresh({ host }: NamedHost): Entry {
    if (isIP(host) !== 0) return { address: host, dueMs: 0, pending: undefined };
    const entry = this.#entries.get(host) ?? { address: undefined, dueMs: 0, pending: undefined };
    const isDue = entry.pending === undefined && this.#clock.monotonicMs() >= entry.dueMs;
    if (!isDue || this.#serialize.pendingCount >= NAMES_MAX) return entry;
    setAndEvictOldest(this.#entries, host, entry, NAMES_MAX);
    entry.pending = this.#serialize(() => this.#update(host, entry));
    return entry;
  }

  async #update(name: string, entry: Entry): Promise<void> {
    try {
      const addresses = this.#isStopped ? [] : await this.#lookUp(name);
      const usable = addresses.filter((address) => address !== OWN_NAME_ADDRESS && !address.includes("%"));
      entry.address = usable.find((address) => isIP(address) === 4) ?? usable[0];
    } catch (error) {
      // The last address stays valid while the resolver is failing, so that an outage does not empty the pools.
      if (getErrorCode(error) === "ENOTFOUND") entry.address = undefined;
    }
    entry.dueMs = this.#clock.monotonicMs() + (entry.address === undefined ? ADDRESS_VALID_MS / 10 : ADDRESS_VALID_MS);
    entry.pending = undefined;
  }
}
