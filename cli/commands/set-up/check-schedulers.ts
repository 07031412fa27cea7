/**
 * The part of `grate check --live` that checks schedulers. It finds nodes without a matching host before the
 * configuration is deployed.
 */

import { loadConfiguration } from "../../../app/config/configuration.js";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { systemClock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { HostNames, type HostNamesConfig } from "../../../core/config/host-names.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import type { SeenHost } from "../../../core/model/jobs/disagreements.js";
import type { SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { SchedulerConfig } from "../../../sensors/scheduler/config.js";
import { createReader } from "../../../sensors/scheduler/scheduler-source.js";
import { fetchSeenHosts } from "../../../viewer/client/seen-hosts.js";
import { describeDisagreement, type Finding } from "../../terminal/disagreements.js";
import { pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { printLines, withQueryClient } from "../terminal.js";

/**
 * Compares the nodes of each configured scheduler with the running collector's hosts.
 * @throws GrateError if the collector cannot be reached
 */
export async function checkSchedulers(file: string): Promise<void> {
  const { config } = loadConfiguration(file);
  const sources = config.sources.filter((source) => source.type === "scheduler");
  if (sources.length === 0) return;
  const hosts = await withQueryClient({ config: file }, fetchSeenHosts);
  for (const source of sources) printLines(await checkScheduler(source, hosts, config["host-names"]));
  printLines(["not checked: whether the collector's user can query the scheduler from its sandbox; see grate status"]);
}

async function checkScheduler(
  source: SchedulerConfig,
  hosts: readonly SeenHost[],
  names: HostNamesConfig,
): Promise<string[]> {
  const { name, clusters, every } = source;
  try {
    const { nodes } = await createReader(source, systemClock).read(new AbortController().signal);
    const report = { source: name, clusters, timeMs: systemClock.nowMs(), everyMs: every, nodes, jobs: [] };
    const findings = checkNodes(report, hosts, names);
    if (findings.length === 0) return [`${name}: ${pluralize(nodes.length, "node")}, all known to Ganglia`];
    return findings.flatMap(({ what, advice }) => [what, `  ${advice}`]);
  } catch (error) {
    return [printable(`${name} cannot be queried from here: ${getErrorMessage(error)}`)];
  }
}

/** Returns advice for nodes that do not match any Ganglia host or that match hosts in several clusters. */
export function checkNodes(report: SchedulerReport, hosts: readonly SeenHost[], names: HostNamesConfig): Finding[] {
  const byCluster = groupBy(hosts, ({ cluster }) => cluster);
  const hostsByCluster = new Map(
    Array.from(byCluster, ([cluster, clusterHosts]) => [cluster, clusterHosts.map(({ host }) => host)]),
  );
  const state = new SchedulerState({ hosts: () => hostsByCluster, names, clock: systemClock });
  state.accept(report);
  const unmatched = state.views().flatMap((view) => view.unmatched);
  const clusters = [...hostsByCluster]
    .filter(([cluster]) => report.clusters.length === 0 || report.clusters.includes(cluster))
    .map(([cluster, hostNames]) => ({ cluster, names: new HostNames(hostNames, names) }));
  const findClusters = (node: string) => clusters.filter((entry) => entry.names.find(node) !== undefined);
  const ambiguous = unmatched.filter((node) => findClusters(node).length > 1);
  const unknown = unmatched.filter((node) => !ambiguous.includes(node));
  return [
    ...(ambiguous.length === 0
      ? []
      : [describeAmbiguousNodes(report.source, ambiguous, new Set(ambiguous.flatMap(findClusters)))]),
    ...(unknown.length === 0
      ? []
      : [describeDisagreement({ kind: "unknown-to-ganglia", source: report.source, hosts: unknown })]),
  ];
}

/** Describes nodes that match hosts in several clusters. Only the user can decide which cluster is intended. */
function describeAmbiguousNodes(
  source: string,
  nodes: readonly string[],
  clusters: Iterable<{ readonly cluster: string }>,
): Finding {
  const lines = Array.from(clusters, ({ cluster }) => `clusters: [${printableJson(cluster)}]`);
  return {
    what: `${pluralize(nodes.length, "node")} of ${source} could be in several clusters: ${foldHosts(nodes.map(printable))}`,
    advice: `Add one of these lines to the source: ${lines.join(" or ")}`,
  };
}
