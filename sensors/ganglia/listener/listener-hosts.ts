import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { DEFAULT_HOST_TMAX_S, type HostFacts } from "../../../core/model/hosts/host.js";
import { findNameProblem } from "../../../core/model/hosts/names.js";
import { toAddressKey } from "./addresses.js";
import type { HeldPacket, ListenerHost } from "./listener-host.js";

export interface HostLimits {
  readonly hostsMax: number;
  /** Maximum number of packets waiting for names, across all hosts; additional packets are dropped. */
  readonly heldMax: number;
}

/**
 * Default limits. hostsMax matches the capacity of an index. heldMax (about 10 MB) covers the packets that 1,000 hosts
 * send in the first five seconds after all gmonds restart; a name lookup never takes longer than five seconds.
 */
export const DEFAULT_HOST_LIMITS: HostLimits = Object.freeze({ hostsMax: 65_536, heldMax: 20_000 });

/**
 * How often resolved names are compared with the names in documents, in one-second ticks. A duplicate host must be
 * removed before it counts as down, which happens after 80 s.
 */
const REVIEW_TICKS = 10;

/** The DMAX assigned to a host that turns out to be a duplicate, so that it soon expires from its cluster. */
const WITHDRAWN_DMAX_S = 1;

export interface HostEvents {
  /** Called when the host has a name and a row, so that its held packets can be processed. */
  onNamed(host: ListenerHost, held: readonly HeldPacket[]): void;
  /** Called when a host has been removed. Its state must not be used afterwards. */
  onForgotten(host: ListenerHost): void;
}

/** Provides host names. Its methods must never reject. */
export interface NameSource {
  /** Resolves once the initial metadata poll has had time to provide host names. lookUp is not called before then. */
  ready(): Promise<void>;
  /** Resolves to the name of an address, or to undefined if it has none. */
  lookUp(ip: string): Promise<string | undefined>;
}

/** Placeholder name for an address that several hosts in the cluster share. No real host has an empty name. */
const AMBIGUOUS = "";

/**
 * Tracks the hosts on the channel. Like gmond, we ignore the name in an ordinary packet, identify its host by the
 * source address, and show it under its reverse DNS name; only spoofed packets specify the host name. A host therefore
 * has the same identity in packets and in documents.
 *
 * While a name is being looked up, the host's packets are held, up to a limit.
 */
export class ListenerHosts {
  /** Number of packets dropped because of a limit or a rejected name. */
  dropped = 0;
  readonly #index: ClusterIndex;
  readonly #source: string;
  readonly #names: NameSource;
  readonly #events: HostEvents;
  readonly #limits: HostLimits;
  readonly #hosts = new Map<string, ListenerHost>();
  /** Number of packets waiting for a name. */
  held = 0;
  /** Names of the index's hosts by address, as of #indexedVersion. */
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

  /** Returns the host, or undefined if it is unknown or has been removed from the cluster's index. */
  find(key: string): ListenerHost | undefined {
    const host = this.#hosts.get(key);
    if (host === undefined || host.row === NONE) return host;
    if (this.#index.host(host.row)?.name === host.name) return host;
    this.#forget(host);
    return undefined;
  }

  /** Returns the host with this name, if it has a node sensor. */
  findSensor(name: string): ListenerHost | undefined {
    for (const host of this.#hosts.values()) if (host.name === name && host.sensorPort !== 0) return host;
    return undefined;
  }

  /**
   * Adds a host whose packet specifies its name. A name from an XML document takes precedence, just as gmond keeps the
   * existing name of a known address.
   * @param origin the packet's source address
   * @returns undefined if the host limit is reached or the name is rejected
   */
  addNamed(key: string, name: string, origin: string): ListenerHost | undefined {
    const host = this.#add(key, origin, true);
    if (host === undefined) return undefined;
    return this.#assignRow(host, this.#findKnownName(key) ?? name) ? host : undefined;
  }

  /** Adds a host by its address. Its row is NONE while its name is being looked up. */
  addByAddress(ip: string): ListenerHost | undefined {
    const host = this.#add(ip, ip, false);
    if (host === undefined) return undefined;
    const known = this.#findKnownName(ip);
    if (known !== undefined) return this.#assignRow(host, known) ? host : undefined;
    void this.#lookUp(host);
    return host;
  }

  /** Holds the packet until the host has a name. */
  hold(host: ListenerHost, packet: HeldPacket): void {
    if (this.held >= this.#limits.heldMax) {
      this.dropped++;
      return;
    }
    this.held++;
    host.held.push(packet);
  }

  /** Performs work that is too expensive to do for every packet. Call once a second. */
  tick(): void {
    this.#mayIndexAll = true;
    this.#maySweep = true;
    if (++this.#ticks % REVIEW_TICKS === 0) this.#reviewNames();
  }

  #add(key: string, origin: string, spoofed: boolean): ListenerHost | undefined {
    if (this.#hosts.size >= this.#limits.hostsMax) this.#sweep();
    if (this.#hosts.size >= this.#limits.hostsMax || findNameProblem(key) !== undefined) {
      this.dropped++;
      return undefined;
    }
    const host = createHost(key, origin, spoofed);
    this.#hosts.set(key, host);
    return host;
  }

  async #lookUp(host: ListenerHost): Promise<void> {
    const ip = host.key;
    await this.#names.ready();
    const name = this.#findKnownName(ip) ?? (await this.#names.lookUp(ip));
    // A document may have provided the name meanwhile.
    this.#onNameResolved(host, this.#findKnownName(ip) ?? name ?? ip);
  }

  #onNameResolved(host: ListenerHost, name: string): void {
    if (this.#hosts.get(host.key) !== host || !this.#assignRow(host, name)) return;
    const { held } = host;
    host.held = [];
    this.held -= held.length;
    this.#events.onNamed(host, held);
  }

  #assignRow(host: ListenerHost, name: string, wasRenamed = false): boolean {
    const row = this.#index.row(name, this.#source, host.origin);
    if (row === NONE) {
      this.dropped += 1 + host.held.length;
      this.#forget(host);
      return false;
    }
    host.name = name;
    host.row = row;
    // A later document may still rename the host, unless documents already list several names for its address.
    host.provisional = !wasRenamed && this.#nameByIp.get(host.key) !== AMBIGUOUS;
    const facts = this.#index.host(row);
    if (facts === undefined) return true;
    const ip = facts.ip === "" ? host.key : facts.ip;
    // If the row was marked to expire as a duplicate, cancel the expiry, because the name is in use again.
    const dmaxS = isWithdrawn(facts) ? 0 : facts.dmaxS;
    this.#index.setHostFacts(row, { ...facts, ip, dmaxS });
    return true;
  }

  #forget(host: ListenerHost): void {
    this.#hosts.delete(host.key);
    this.held -= host.held.length;
    host.held = [];
    this.#events.onForgotten(host);
  }

  /** Returns the name that XML documents list for this address, or undefined if they list no name or several. */
  #findKnownName(ip: string): string | undefined {
    if (this.#indexedVersion !== this.#index.version) this.#indexAddresses();
    return this.#nameByIp.get(ip) || undefined;
  }

  /** Updates #nameByIp. New rows are read on every call; existing rows are rechecked only once a second. */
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
      const ip = toAddressKey(facts.ip);
      if (!this.#isSelfAssigned(facts, ip))
        this.#nameByIp.set(ip, chooseBetterName(this.#nameByIp.get(ip), facts.name, ip));
    }
  }

  /**
   * Checks whether the row's name is just our own provisional name for the host. Such a row is not independent
   * confirmation of the name.
   */
  #isSelfAssigned(facts: HostFacts, ip: string): boolean {
    const host = this.#hosts.get(ip);
    return host?.provisional === true && host.name === facts.name;
  }

  /**
   * Renames hosts for which a document has since provided a different name. Their packets are then attributed to the
   * new name, and the duplicate host with the old name is withdrawn. Each host is renamed at most once, so that two
   * conflicting documents cannot make it flip back and forth.
   */
  #reviewNames(): void {
    if (this.#reviewedVersion === this.#index.version) return;
    this.#indexedVersion = -1;
    this.#indexAddresses();
    this.#mayIndexAll = true;
    for (const host of [...this.#hosts.values()]) {
      const betterName = host.provisional && host.row !== NONE ? this.#nameByIp.get(host.key) : undefined;
      if (betterName !== undefined && betterName !== AMBIGUOUS && betterName !== host.key)
        this.#renameHost(host, betterName);
    }
    this.#reviewedVersion = this.#index.version;
  }

  #renameHost(host: ListenerHost, name: string): void {
    const before = this.#index.host(host.row);
    if (before?.name !== host.name || this.#index.row(name) === NONE) return;
    this.#events.onForgotten(host);
    if (isOnlyFromChannels(before)) {
      this.#index.setHostFacts(host.row, { ...before, dmaxS: WITHDRAWN_DMAX_S });
    }
    this.#assignRow(host, name, true);
  }

  /** Frees capacity by dropping hosts that have been removed from the cluster's index. */
  #sweep(): void {
    if (!this.#maySweep) return;
    this.#maySweep = false;
    for (const key of [...this.#hosts.keys()]) this.find(key);
  }
}

function createHost(key: string, origin: string, spoofed: boolean): ListenerHost {
  return {
    key,
    origin,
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

/** Chooses between two names for an address. A name that equals the address only means that no name was found. */
function chooseBetterName(known: string | undefined, name: string, ip: string): string {
  if (known === undefined || known === name || known === ip) return name;
  return name === ip ? known : AMBIGUOUS;
}

function isWithdrawn(facts: HostFacts): boolean {
  return facts.dmaxS === WITHDRAWN_DMAX_S && isOnlyFromChannels({ ...facts, dmaxS: 0 });
}

/**
 * Checks whether a host appears to be known only from packets. Hosts from XML documents usually have non-default
 * attributes; if one does not, the next document restores its attributes anyway.
 */
function isOnlyFromChannels(facts: HostFacts): boolean {
  return facts.tags === "" && facts.tmaxS === DEFAULT_HOST_TMAX_S && facts.dmaxS === 0;
}
