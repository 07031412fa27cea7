/** The part of `grate check --live` about schedulers: finds nodes that match no host, before the file is in use. */

import { loadConfiguration } from "../../../app/config/configuration.js";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { systemClock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import { HostNames, type HostNamesConfig } from "../../../core/config/host-names.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import type { SeenHost } from "../../../core/model/jobs/disagreements.js";
import type { SchedulerReport } from "../../../core/model/jobs/scheduler.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import type { SchedulerConfig } from "../../../sensors/scheduler/config.js";
import { createReader } from "../../../sensors/scheduler/scheduler-source.js";
import { seenHosts } from "../../../viewer/client/seen-hosts.js";
import { type Finding, findingOf } from "../../terminal/disagreements.js";
import { count } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { ask, printLines } from "../terminal.js";

/** Asks each scheduler in the file, and the running collector. @throws GrateError if the collector cannot be reached */
export async function checkSchedulers(file: string): Promise<void> {
  const { config } = loadConfiguration(file);
  const sources = config.sources.filter((source) => source.type === "scheduler");
  if (sources.length === 0) return;
  const hosts = await ask({ config: file }, seenHosts);
  for (const source of sources) printLines(await linesAbout(source, hosts, config["host-names"]));
}

async function linesAbout(
  source: SchedulerConfig,
  hosts: readonly SeenHost[],
  names: HostNamesConfig,
): Promise<string[]> {
  const { name, clusters, every } = source;
  try {
    const { nodes } = await createReader(source, systemClock).read(new AbortController().signal);
    const report = { source: name, clusters, timeMs: systemClock.nowMs(), everyMs: every, nodes, jobs: [] };
    const found = nodeFindings(report, hosts, names);
    if (found.length === 0) return [`${name}: ${count(nodes.length, "node")}, all known to Ganglia`];
    return found.flatMap(({ what, advice }) => [what, `  ${advice}`]);
  } catch (error) {
    return [printable(`${name} cannot be queried from here: ${messageOf(error)}`)];
  }
}

/** @returns advice about nodes that match no host in Ganglia, or hosts in several clusters */
export function nodeFindings(report: SchedulerReport, hosts: readonly SeenHost[], names: HostNamesConfig): Finding[] {
  const byCluster = groupBy(hosts, ({ cluster }) => cluster);
  const known = new Map(Array.from(byCluster, ([cluster, all]) => [cluster, all.map(({ host }) => host)]));
  const state = new SchedulerState({ hosts: () => known, names, clock: systemClock });
  state.accept(report);
  const unmatched = state.views().flatMap((view) => view.unmatched);
  const clusters = [...known]
    .filter(([cluster]) => report.clusters.length === 0 || report.clusters.includes(cluster))
    .map(([cluster, ofCluster]) => ({ cluster, names: new HostNames(ofCluster, names) }));
  const having = (node: string) => clusters.filter((one) => one.names.find(node) !== undefined);
  const shared = unmatched.filter((node) => having(node).length > 1);
  const unknown = unmatched.filter((node) => !shared.includes(node));
  return [
    ...(shared.length === 0 ? [] : [sharedNodes(report.source, shared, new Set(shared.flatMap(having)))]),
    ...(unknown.length === 0 ? [] : [findingOf({ kind: "unknown-to-ganglia", source: report.source, hosts: unknown })]),
  ];
}

/** Only the user can tell which cluster is meant. */
function sharedNodes(
  source: string,
  nodes: readonly string[],
  clusters: Iterable<{ readonly cluster: string }>,
): Finding {
  const lines = Array.from(clusters, ({ cluster }) => `clusters: [${printableJson(cluster)}]`);
  return {
    what: `${count(nodes.length, "node")} of ${source} could be in several clusters: ${foldHosts(nodes.map(printable))}`,
    advice: `Add a line with its own clusters to this source: ${lines.join(" or ")}`,
  };
}
