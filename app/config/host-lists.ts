/** Finds the places where the configuration names hosts. */
import { hostname } from "node:os";
import type { ConfigProblem } from "../../core/base/errors.js";
import { expandHosts, splitList } from "../../core/config/host-pattern.js";
import type { HostList } from "../../core/config/named-hosts.js";
import type { SourceConfig } from "../../sensors/config.js";
import { Racks, SERVERS } from "../../sensors/emulated/scenario.js";
import { EXPECTED_HOSTS_MAX } from "../../sensors/expected-hosts.js";
import { listTargets } from "../../sensors/openmetrics/targets.js";
import type { Configuration } from "./configuration.js";
import type { LocatedConfiguration } from "./unmatched-names.js";

/** Returns the clusters that a source is known to report. */
type ListClusters = (source: string) => readonly string[];

/** Lists the host names in the configuration: those of the sources, and the closed lists among the host patterns. */
export function listConfiguredHosts(
  { sources, commands, pools, infra = [] }: Pick<Configuration, "sources" | "commands" | "pools" | "infra">,
  listClusters: ListClusters,
): HostList[] {
  const patterns = [...infra, ...[...Object.values(commands), ...pools].flatMap(({ hosts }) => hosts)];
  return [
    ...sources.flatMap((source) => listExpectedHosts(source, listClusters)),
    ...sources.map((source) => ({ names: listOwnHosts(source), clusters: getClusters(source, listClusters) })),
    { names: expandClosedLists(patterns) },
  ];
}

/** Returns a source's `expected` lists. */
export function listExpectedHosts(source: SourceConfig, listClusters: ListClusters): HostList[] {
  return (source.expected ?? []).map(({ cluster, names }) => ({
    names,
    clusters: cluster === undefined ? getClusters(source, listClusters) : [cluster],
    isExpected: true,
  }));
}

/** Returns the clusters that a source's hosts can be in, or undefined for any cluster. */
export function getClusters(source: SourceConfig, listClusters: ListClusters): HostList["clusters"] {
  if (source.type !== "scheduler") return listClusters(source.name);
  return source.clusters.length === 0 ? undefined : source.clusters;
}

/** Lists the hosts that a source's own settings name. A new type of source must say which those are. */
function listOwnHosts(source: SourceConfig): string[] {
  switch (source.type) {
    case "sensor":
      return [source.host ?? hostname()];
    case "openmetrics":
      return listTargets(source).map(({ host }) => host);
    case "emulated": {
      const racks = new Racks(source.hosts);
      return Array.from({ length: source.hosts + SERVERS.length }, (_, host) => racks.getHostName(host));
    }
    case "ganglia-xml":
    case "ganglia-udp":
    case "ganglia-files":
    case "scheduler":
      return [];
  }
}

const expandClosedLists = (patterns: readonly string[]) =>
  patterns.flatMap(splitList).flatMap((pattern) => expandHosts(pattern, EXPECTED_HOSTS_MAX) ?? []);

/** Warns about each source whose hosts the commands and pools cannot use, because nothing names them. */
export function findUnnamedHostWarnings({ config, createProblemAt }: LocatedConfiguration): ConfigProblem[] {
  const { sources, commands, pools } = config;
  const isOpen = ({ hosts }: { readonly hosts: readonly string[] }) =>
    hosts.some((pattern) => expandHosts(pattern, EXPECTED_HOSTS_MAX) === undefined);
  // A pool never has a scheduler's nodes, so only commands can do without a list if there is a scheduler.
  const hasScheduler = sources.some(({ type }) => type === "scheduler");
  const users = [
    ...(!hasScheduler && Object.values(commands).some(isOpen) ? ["commands"] : []),
    ...(pools.some(isOpen) ? ["pools"] : []),
  ];
  if (users.length === 0 || sources.some(({ expected }) => expected !== undefined)) return [];
  const message = `${users.join(" and ")} will skip this source's hosts, because anyone can invent a host; list their full names, as in expected: "node[01-40]"`;
  return sources.flatMap((source, i) =>
    source.type === "scheduler" || listOwnHosts(source).length > 0 ? [] : [createProblemAt(["sources", i], message)],
  );
}
