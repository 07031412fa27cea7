/**
 * The hosts on the channel. Like gmond, we ignore the name in an ordinary packet and identify its host by the source address,
 * shown under its reverse DNS name; only spoofed packets name their host. So a host is the same whether it comes from packets
 * or from documents.
 *
 * While a name is being looked up the host's packets wait, up to a limit.
 */
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { DEFAULT_HOST_TMAX_S, type HostFacts } from "../../../core/model/hosts/host.js";
import { nameFault } from "../../../core/model/hosts/names.js";
import { addressKey } from "./addresses.js";
import type { HeldPacket, ListenerHost } from "./listener-host.js";

export interface HostLimits {
  readonly hostsMax: number;
  /** Packets of all hosts that wait for names; further ones are dropped. */
  readonly heldMax: number;
}

/**
 * As many hosts as an index holds, and the packets that 1,000 hosts send in the first five seconds after a restart of all
 * gmonds, the longest that a name may take: some 10 MB.
 */
export const DEFAULT_HOST_LIMITS: HostLimits = Object.freeze({ hostsMax: 65_536, heldMax: 20_000 });

/**
 * How often names that we looked up are compared with those of documents, in ticks of a second. A duplicate host must disappear
 * before it counts as down, which takes 80 s.
 */
const REVIEW_TICKS = 10;

/** DMAX of a host that turned out to be a duplicate, so that its cluster soon forgets it. */
const WITHDRAWN_DMAX_S = 1;

export interface HostEvents {
  /** The host now has a name and a row, so its waiting packets can be processed. */
  onNamed(host: ListenerHost, held: readonly HeldPacket[]): void;
  /** The host was forgotten, and nothing about it may be used any more. */
  onForgotten(host: ListenerHost): void;
}

/** Where names come from. Neither promise may reject. */
export interface NameSource {
  /** Resolves once documents have had time to provide names; only then is nameOf called. */
  ready(): Promise<void>;
  /** @returns the name of an address, undefined if it has none */
  nameOf(ip: string): Promise<string | undefined>;
}

/** Replaces the name if several hosts of the cluster have the address. No host has an empty name. */
const AMBIGUOUS = "";

export class ListenerHosts {
  /** Packets dropped because of a limit or a name that is rejected. */
  dropped = 0;
  readonly #index: ClusterIndex;
  readonly #source: string;
  readonly #names: NameSource;
  readonly #events: HostEvents;
  readonly #limits: HostLimits;
  readonly #hosts = new Map<string, ListenerHost>();
  /** Packets that wait for a name. */
  held = 0;
  /** Names of the index's hosts by their addresses, as of one of its versions. */
  #nameByIp = new Map<string, string>();
  #indexedVersion = -1;
  #indexedRows = 0;
  #mayIndexAll = true;
  #maySweep = true;
  #ticks = 0;
  #reviewedVersion = -1;

  constructor(
    index: ClusterIndex,
    source: string,
    names: NameSource,
    events: HostEvents,
    limits = DEFAULT_HOST_LIMITS,
  ) {
    this.#index = index;
    this.#source = source;
    this.#names = names;
    this.#events = events;
    this.#limits = limits;
  }

  /** @returns the host if it is known; undefined if it is not, or was forgotten by its cluster */
  find(key: string): ListenerHost | undefined {
    const host = this.#hosts.get(key);
    if (host === undefined || host.row === NONE) return host;
    if (this.#index.host(host.row)?.name === host.name) return host;
    this.#forget(host);
    return undefined;
  }

  /** @returns the host if it has a node sensor */
  sensorOf(name: string): ListenerHost | undefined {
    for (const host of this.#hosts.values()) if (host.name === name && host.sensorPort !== 0) return host;
    return undefined;
  }

  /**
   * Adds a host that is named by its packet. A name from documents takes precedence, as gmond also keeps the name of a host
   * whose address it knows.
   * @returns undefined if there is no room or the name is rejected
   */
  admitNamed(key: string, name: string): ListenerHost | undefined {
    const host = this.#add(key, true);
    if (host === undefined) return undefined;
    return this.#place(host, this.#knownName(key) ?? name) ? host : undefined;
  }

  /** Adds a host by its address. Its row is NONE while its name is being looked up. */
  admit(ip: string): ListenerHost | undefined {
    const host = this.#add(ip, false);
    if (host === undefined) return undefined;
    const known = this.#knownName(ip);
    if (known !== undefined) return this.#place(host, known) ? host : undefined;
    void this.#lookUp(host);
    return host;
  }

  /** Keeps the packet until the host has its name. */
  hold(host: ListenerHost, packet: HeldPacket): void {
    if (this.held >= this.#limits.heldMax) {
      this.dropped++;
      return;
    }
    this.held++;
    host.held.push(packet);
  }

  /** Call once a second. Allows work that is too expensive to do for every packet. */
  tick(): void {
    this.#mayIndexAll = true;
    this.#maySweep = true;
    if (++this.#ticks % REVIEW_TICKS === 0) this.#review();
  }

  #add(key: string, spoofed: boolean): ListenerHost | undefined {
    if (this.#hosts.size >= this.#limits.hostsMax) this.#sweep();
    if (this.#hosts.size >= this.#limits.hostsMax || nameFault(key) !== undefined) {
      this.dropped++;
      return undefined;
    }
    const host = newHost(key, spoofed);
    this.#hosts.set(key, host);
    return host;
  }

  async #lookUp(host: ListenerHost): Promise<void> {
    const ip = host.key;
    await this.#names.ready();
    const name = this.#knownName(ip) ?? (await this.#names.nameOf(ip));
    // A document may have provided the name meanwhile.
    this.#named(host, this.#knownName(ip) ?? name ?? ip);
  }

  #named(host: ListenerHost, name: string): void {
    if (this.#hosts.get(host.key) !== host || !this.#place(host, name)) return;
    const { held } = host;
    host.held = [];
    this.held -= held.length;
    this.#events.onNamed(host, held);
  }

  #place(host: ListenerHost, name: string, wasMoved = false): boolean {
    const row = this.#index.row(name, this.#source);
    if (row === NONE) {
      this.dropped += 1 + host.held.length;
      this.#forget(host);
      return false;
    }
    host.name = name;
    host.row = row;
    // A later document may still rename the host, unless documents already gave its address several names.
    host.provisional = !wasMoved && this.#nameByIp.get(host.key) !== AMBIGUOUS;
    const facts = this.#index.host(row);
    if (facts === undefined) return true;
    const ip = facts.ip === "" ? host.key : facts.ip;
    // The host was withdrawn under this name, and is back.
    const dmaxS = isWithdrawn(facts) ? 0 : facts.dmaxS;
    this.#index.describeHost(row, { ...facts, ip, dmaxS });
    return true;
  }

  #forget(host: ListenerHost): void {
    this.#hosts.delete(host.key);
    this.held -= host.held.length;
    host.held = [];
    this.#events.onForgotten(host);
  }

  /** @returns the host's name in documents, undefined if there is none or more than one */
  #knownName(ip: string): string | undefined {
    if (this.#indexedVersion !== this.#index.version) this.#indexAddresses();
    return this.#nameByIp.get(ip) || undefined;
  }

  /** Reads new rows each time, but rows that may have changed only once a second. */
  #indexAddresses(): void {
    if (this.#mayIndexAll) {
      this.#mayIndexAll = false;
      this.#indexedVersion = this.#index.version;
      this.#indexedRows = 0;
      this.#nameByIp = new Map();
    }
    for (; this.#indexedRows < this.#index.rowCount; this.#indexedRows++) {
      const facts = this.#index.host(this.#indexedRows);
      if (facts === undefined || facts.ip === "") continue;
      const ip = addressKey(facts.ip);
      if (!this.#isOurs(facts, ip)) this.#nameByIp.set(ip, betterName(this.#nameByIp.get(ip), facts.name, ip));
    }
  }

  /** Whether the row exists only because we gave the host this name, so that it confirms nothing. */
  #isOurs(facts: HostFacts, ip: string): boolean {
    const host = this.#hosts.get(ip);
    return host?.provisional === true && host.name === facts.name;
  }

  /**
   * Renames hosts for which a document has since provided another name. From then on their packets count for the new name, and
   * the host with the old name, a duplicate of the same machine, is withdrawn. This is done once for each host, so that two
   * documents that disagree do not rename it back and forth.
   */
  #review(): void {
    if (this.#reviewedVersion === this.#index.version) return;
    this.#indexedVersion = -1;
    this.#indexAddresses();
    this.#mayIndexAll = true;
    for (const host of [...this.#hosts.values()]) {
      const better = host.provisional && host.row !== NONE ? this.#nameByIp.get(host.key) : undefined;
      if (better !== undefined && better !== AMBIGUOUS && better !== host.key) this.#move(host, better);
    }
    this.#reviewedVersion = this.#index.version;
  }

  #move(host: ListenerHost, name: string): void {
    const before = this.#index.host(host.row);
    if (before?.name !== host.name || this.#index.row(name) === NONE) return;
    this.#events.onForgotten(host);
    if (isOnlyFromChannels(before)) {
      this.#index.describeHost(host.row, { ...before, dmaxS: WITHDRAWN_DMAX_S });
    }
    this.#place(host, name, true);
  }

  /** Makes room by dropping hosts that their cluster has forgotten. */
  #sweep(): void {
    if (!this.#maySweep) return;
    this.#maySweep = false;
    for (const key of [...this.#hosts.keys()]) this.find(key);
  }
}

function newHost(key: string, spoofed: boolean): ListenerHost {
  return {
    key,
    spoofed,
    claimedName: "",
    name: "",
    row: NONE,
    seenMs: 0,
    held: [],
    metrics: new Map(),
    identity: undefined,
    byShape: [],
    sensorPort: 0,
    provisional: false,
  };
}

/** An address in place of a name says only that the name was not found. */
function betterName(known: string | undefined, name: string, ip: string): string {
  if (known === undefined || known === name || known === ip) return name;
  return name === ip ? known : AMBIGUOUS;
}

function isWithdrawn(facts: HostFacts): boolean {
  return facts.dmaxS === WITHDRAWN_DMAX_S && isOnlyFromChannels({ ...facts, dmaxS: 0 });
}

/** Hosts in documents have more attributes, or are described again by the next document. */
function isOnlyFromChannels(facts: HostFacts): boolean {
  return facts.tags === "" && facts.tmaxS === DEFAULT_HOST_TMAX_S && facts.dmaxS === 0;
}
