/**
 * Finds each target's host in the cluster even if the names differ: an exporter beside a gmond is not a second host. An
 * unknown target becomes a new host; if it later turns out to have another name, the new host is withdrawn.
 */
import { isIP } from "node:net";
import { HostNames, type HostNamesConfig } from "../../core/config/host-names.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { type HostFacts, newHostFacts } from "../../core/model/hosts/host.js";

/** DMAX of a host that turned out to be another one: the cluster forgets it at its next check. */
const WITHDRAWN_DMAX_S = 1;

export class TargetHosts {
  readonly #index: ClusterIndex;
  readonly #config: HostNamesConfig;
  readonly #tmaxS: number;
  /** Names by row, as of the last update(). */
  #hosts: (string | undefined)[] = [];
  #names: HostNames;
  /** Hosts that this source added, with the facts that it gave them. */
  readonly #made = new Map<string, HostFacts | undefined>();

  constructor(index: ClusterIndex, config: HostNamesConfig, tmaxS: number) {
    this.#index = index;
    this.#config = config;
    this.#tmaxS = tmaxS;
    this.#names = new HostNames([], config);
  }

  /** Updates the known hosts; cheap if they have not changed. */
  update(): void {
    const { rowCount } = this.#index;
    const hosts = Array.from({ length: rowCount }, (_, row) => this.#index.host(row)?.name);
    if (hosts.length === this.#hosts.length && hosts.every((host, row) => host === this.#hosts[row])) return;
    this.#hosts = hosts;
    const others = hosts.filter((host) => host !== undefined && !this.#made.has(host)) as string[];
    const aliases = { ...this.#config.aliases, ...this.#addresses(others) };
    this.#names = new HostNames(others, { ...this.#config, aliases });
  }

  /** @returns the row of a host that another source reports; NONE if there is none */
  find(target: string): number {
    const name = this.#names.find(target);
    return name === undefined ? NONE : this.#index.findRow(name);
  }

  /**
   * @param ip of the host; "" if unknown
   * @returns the row of the target's host, added if it is new; NONE if there is no room
   */
  rowOf(target: string, ip: string): number {
    // Without reverse DNS a gmond shows its hosts by their addresses.
    const known = this.#names.find(target) ?? (ip === "" ? undefined : this.#names.find(ip));
    if (known !== undefined && known !== target) this.#withdraw(target);
    const name = known ?? target;
    const found = this.#index.findRow(name);
    if (found !== NONE) return found;
    const row = this.#index.row(name);
    if (row === NONE) return NONE;
    this.#index.describeHost(row, { ...newHostFacts(name), ip, tmaxS: this.#tmaxS });
    this.#made.set(name, this.#index.host(row));
    return row;
  }

  #withdraw(name: string): void {
    if (!this.#made.has(name)) return;
    const facts = this.#made.get(name);
    this.#made.delete(name);
    const row = this.#index.findRow(name);
    // Another source has described it since, so it is a host of its own.
    if (row === NONE || facts === undefined || this.#index.host(row) !== facts) return;
    this.#index.describeHost(row, { ...facts, dmaxS: WITHDRAWN_DMAX_S });
  }

  /** Targets may be IP addresses. One that several hosts share identifies none of them. */
  #addresses(hosts: readonly string[]): Record<string, string[]> {
    const byAddress = new Map<string, string | undefined>();
    for (const host of hosts) {
      const ip = this.#index.host(this.#index.findRow(host))?.ip ?? "";
      if (isIP(ip) !== 0) byAddress.set(ip, byAddress.has(ip) ? undefined : host);
    }
    const { aliases } = this.#config;
    const known = [...byAddress].flatMap(([ip, host]) => (host === undefined ? [] : [[host, ip] as const]));
    return Object.fromEntries(known.map(([host, ip]) => [host, [ip, ...(aliases[host] ?? [])]]));
  }
}
