import { isIP } from "node:net";
import { HostNames, type HostNamesConfig } from "../../core/config/host-names.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { createHostFacts, type HostFacts } from "../../core/model/hosts/host.js";

/**
 * DMAX for a host that turned out to be a duplicate. It is short so that the cluster removes the host at its next
 * check.
 */
const WITHDRAWN_DMAX_S = 1;

/**
 * Maps scrape targets to cluster hosts, even if their names differ, so that an exporter running alongside gmond does
 * not appear as a second host. An unknown target is added as a new host. That host is withdrawn if it later turns out
 * to be a duplicate.
 */
export class TargetHosts {
  readonly #index: ClusterIndex;
  readonly #config: HostNamesConfig;
  readonly #tmaxS: number;
  /** Host names by row, as of the last update(). */
  #hosts: (string | undefined)[] = [];
  #names: HostNames;
  /** Hosts that this source added, with the facts that it recorded for them. */
  readonly #added = new Map<string, HostFacts | undefined>();

  constructor(index: ClusterIndex, config: HostNamesConfig, tmaxS: number) {
    this.#index = index;
    this.#config = config;
    this.#tmaxS = tmaxS;
    this.#names = new HostNames([], config);
  }

  /** Refreshes the list of known hosts. This is cheap if they have not changed. */
  update(): void {
    const { rowCount } = this.#index;
    const hosts = Array.from({ length: rowCount }, (_, row) => this.#index.host(row)?.name);
    if (hosts.length === this.#hosts.length && hosts.every((host, row) => host === this.#hosts[row])) return;
    this.#hosts = hosts;
    const others = hosts.filter((host) => host !== undefined && !this.#added.has(host)) as string[];
    const aliases = { ...this.#config.aliases, ...this.#createAddressAliases(others) };
    this.#names = new HostNames(others, { ...this.#config, aliases });
  }

  /** Returns the row of a host that another source reports, or NONE if there is none. */
  find(target: string): number {
    const name = this.#names.find(target);
    return name === undefined ? NONE : this.#index.findRow(name);
  }

  /**
   * Returns the row of the target's host, adding the host if it is new. Returns NONE if that would exceed a limit.
   * @param ip the host's address; "" if unknown
   */
  findOrAdd(target: string, ip: string): number {
    // Without reverse DNS, gmond identifies hosts by their IP addresses.
    const knownName = this.#names.find(target) ?? (ip === "" ? undefined : this.#names.find(ip));
    if (knownName !== undefined && knownName !== target) this.#withdraw(target);
    const name = knownName ?? target;
    const existingRow = this.#index.findRow(name);
    if (existingRow !== NONE) return existingRow;
    const row = this.#index.row(name);
    if (row === NONE) return NONE;
    this.#index.setHostFacts(row, { ...createHostFacts(name), ip, tmaxS: this.#tmaxS });
    this.#added.set(name, this.#index.host(row));
    return row;
  }

  #withdraw(name: string): void {
    if (!this.#added.has(name)) return;
    const facts = this.#added.get(name);
    this.#added.delete(name);
    const row = this.#index.findRow(name);
    // If another source has described the host in the meantime, it is a real host and must be kept.
    if (row === NONE || facts === undefined || this.#index.host(row) !== facts) return;
    this.#index.setHostFacts(row, { ...facts, dmaxS: WITHDRAWN_DMAX_S });
  }

  /**
   * Returns the hosts' addresses as aliases, because targets may be IP addresses. An address that is shared by several
   * hosts is ignored as ambiguous.
   */
  #createAddressAliases(hosts: readonly string[]): Record<string, string[]> {
    const byAddress = new Map<string, string | undefined>();
    for (const host of hosts) {
      const ip = this.#index.host(this.#index.findRow(host))?.ip ?? "";
      if (isIP(ip) !== 0) byAddress.set(ip, byAddress.has(ip) ? undefined : host);
    }
    const { aliases } = this.#config;
    const knownName = [...byAddress].flatMap(([ip, host]) => (host === undefined ? [] : [[host, ip] as const]));
    return Object.fromEntries(knownName.map(([host, ip]) => [host, [ip, ...(aliases[host] ?? [])]]));
  }
}
