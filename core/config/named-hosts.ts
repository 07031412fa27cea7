/**
 * Decides which hosts the site has named. Anyone who can send a packet can invent a host, so packets supply values but
 * never targets: whatever offers, contacts or acts on a host needs a NamedHost, and only this module creates one.
 */
import { getOrInsert } from "../base/maps.js";
import { type ClusterHost, type HostNamesConfig, PLAIN_HOST_NAMES } from "./host-names.js";
import { getDomain } from "./host-pattern.js";

declare const NAMED: unique symbol;

/** A host that the site has named. `host` is its name in Ganglia, which the site has written or configured. */
export interface NamedHost extends ClusterHost {
  readonly [NAMED]: true;
  /** The name as the scheduler or the configuration spells it. */
  readonly listedAs: string;
}

/** Host names without wildcards that come from the configuration or from a scheduler. */
export interface HostList {
  readonly names: readonly string[];
  /** The clusters that the hosts can be in; undefined for any cluster. */
  readonly clusters?: readonly string[] | undefined;
  /** Whether this is a source's `expected` list, which has the full names of all hosts that belong there. */
  readonly isExpected?: boolean;
  /** The name of the scheduler source that reported the list. */
  readonly scheduler?: string;
}

/** Explains why a host is not acted on, and how to change that. */
export const NOT_NAMED =
  'neither a scheduler nor the configuration names this host; if it is yours, add its full name to "expected" in its source';

/** The named hosts at one point in time. */
export class NamedHosts {
  /** The hosts by cluster and name. The cluster "" has all of them, for alerts that have no cluster label. */
  readonly #hosts = new Map<string, Map<string, NamedHost>>();
  readonly #clustersByHost = new Map<string, string[]>();
  /** The expected hosts, by name without the domain. */
  readonly #expected = new Map<string, NamedHost[]>();
  readonly #clustersWithExpected = new Set<string>();
  /** The hosts of the schedulers' nodes, by source and node name. */
  readonly #nodes = new Map<string, Map<string, NamedHost>>();

  /**
   * Matches the lists with the hosts that sources have reported. Each name stands for at most one host.
   * @param reported the reported host names, by cluster
   */
  constructor(
    lists: readonly HostList[],
    reported: ReadonlyMap<string, readonly string[]>,
    rules: HostNamesConfig = PLAIN_HOST_NAMES,
  ) {
    for (const [cluster, hosts] of reported)
      for (const host of hosts) getOrInsert(this.#clustersByHost, host, () => []).push(cluster);
    for (const list of lists) if (list.isExpected) this.#addExpected(list);
    const listSpellings = createSpeller(rules);
    for (const { names, clusters, isExpected, scheduler } of lists) {
      if (isExpected) continue;
      for (const name of names) {
        const spellings = listSpellings(name);
        const host = this.#findExpected(spellings, clusters) ?? this.#add(name, spellings, clusters);
        if (host !== undefined && scheduler !== undefined)
          getOrInsert(this.#nodes, scheduler, () => new Map()).set(name, host);
      }
    }
  }

  /** Returns the host if the site has named it. The name must match in full, and so must the cluster unless it is "". */
  find(cluster: string, host: string): NamedHost | undefined {
    return this.#hosts.get(cluster)?.get(host);
  }

  /** Returns the reported host that a scheduler's node stands for. */
  findNode(scheduler: string, node: string): NamedHost | undefined {
    const host = this.#nodes.get(scheduler)?.get(node);
    return host !== undefined && this.#isReported(host) ? host : undefined;
  }

  /** Counts the named hosts that have been reported, in one cluster or in all. */
  count(cluster?: string): number {
    let count = 0;
    for (const [name, hosts] of this.#hosts) {
      if (name !== (cluster ?? name)) continue;
      for (const host of hosts.values()) count += Number(this.#isReported(host));
    }
    return count;
  }

  /** Whether the host is not named although its cluster has an `expected` list, so that it may well be invented. */
  isUnexpected(cluster: string, host: string): boolean {
    return this.#clustersWithExpected.has(cluster) && this.find(cluster, host) === undefined;
  }

  #isReported({ cluster, host }: ClusterHost): boolean {
    return this.#clustersByHost.get(host)?.includes(cluster) === true;
  }

  #addExpected({ names, clusters }: HostList): void {
    for (const name of names) {
      const host = this.#add(name, [name], clusters);
      if (host === undefined) continue;
      this.#clustersWithExpected.add(host.cluster);
      getOrInsert(this.#expected, withoutDomain(name), () => []).push(host);
    }
  }

  /** Finds the expected host that a name refers to, so that a forged host with a closer name cannot take its place. */
  #findExpected(spellings: readonly string[], clusters: HostList["clusters"]): NamedHost | undefined {
    const [name = ""] = spellings;
    const candidates = spellings
      .flatMap((spelling) => this.#expected.get(spelling) ?? [])
      .filter(({ cluster }) => clusters?.includes(cluster) ?? true)
      .filter(({ host }) => getDomain(name) === "" || spellings.includes(host));
    const [first] = candidates;
    return candidates.every((host) => host === first) ? first : undefined;
  }

  /** Names the host with the first spelling that has been reported. Names nothing if it is in several clusters. */
  #add(listedAs: string, spellings: readonly string[], clusters: HostList["clusters"]): NamedHost | undefined {
    const onlyCluster = clusters?.length === 1 ? clusters[0] : undefined;
    for (const host of spellings) {
      const [cluster, other] = this.#clustersByHost.get(host)?.filter((name) => clusters?.includes(name) ?? true) ?? [];
      if (other !== undefined) return undefined;
      if (cluster !== undefined) return this.#insert(cluster, host, listedAs);
    }
    // A host that has never reported can still be acted on, for example to power it on.
    const host = this.#insert(onlyCluster ?? "", listedAs, listedAs);
    return onlyCluster === undefined ? undefined : host;
  }

  #insert(cluster: string, host: string, listedAs: string): NamedHost {
    const insert = (name: string) => {
      const hosts = getOrInsert(this.#hosts, name, () => new Map<string, NamedHost>());
      return getOrInsert(hosts, host, () => ({ cluster: name, host, listedAs }) as NamedHost);
    };
    insert("");
    return insert(cluster);
  }
}

const withoutDomain = (name: string) => name.slice(0, name.length - getDomain(name).length);

/**
 * Creates a function that lists the names under which Ganglia may report a host, most likely first. Every part of these
 * names comes from the site, so node01.evil.example is never a spelling of node01.
 */
function createSpeller({ aliases, domains, endings }: HostNamesConfig): (name: string) => string[] {
  const hostsByAlias = new Map<string, string[]>();
  for (const [host, names] of Object.entries(aliases))
    for (const alias of names) getOrInsert(hostsByAlias, alias.toLowerCase(), () => []).push(host);
  return (name) => {
    const short = withoutDomain(name).toLowerCase();
    const aliased = [name.toLowerCase(), short].flatMap((alias) => hostsByAlias.get(alias) ?? []);
    const variants = endings.map((ending) =>
      short.endsWith(ending) ? short.slice(0, -ending.length) : `${short}${ending}`,
    );
    const addDomains = (form: string) => [form, ...domains.map((domain) => `${form}.${domain}`)];
    return [...new Set([...aliased.flatMap(addDomains), name, ...[short, ...variants].flatMap(addDomains)])];
  };
}
