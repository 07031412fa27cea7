import { compileHostPatterns, compileNamePatterns } from "../../../core/config/host-pattern.js";
import type { Incident } from "../../api/incidents.js";
import type { ClusterColumns } from "../../api/responses.js";
import type { SilenceFields } from "../text/commands.js";

export interface SilenceMatches {
  /**
   * One flag per host that indicates whether the silence matches it. Includes the hosts of the selected cluster, or of
   * all clusters if none is selected.
   */
  readonly hosts: readonly boolean[];
  readonly count: number;
  /** Firing incidents in which at least one alert matches the silence. */
  readonly firing: readonly Incident[];
  /** Notifications that would be due before the silence expires. */
  readonly held: readonly { readonly receiver: string; readonly atMs: number }[];
}

/**
 * Estimates what a silence would match, for the preview. The collector's own matching is authoritative.
 * @param untilMs when the silence would expire, in epoch ms
 */
export function findSilenceMatches(
  { cluster, hosts, trigger }: Pick<SilenceFields, "cluster" | "hosts" | "trigger">,
  clusters: readonly Pick<ClusterColumns, "name" | "hosts">[],
  incidents: readonly Incident[],
  untilMs: number,
): SilenceMatches {
  const isHost = hosts.trim() === "" ? () => true : compileHostPatterns([hosts]);
  const isCluster = cluster === "" ? () => true : compileNamePatterns([cluster]);
  const isTrigger = trigger === "" ? () => true : compileNamePatterns([trigger]);
  const hostMatches = clusters.filter(({ name }) => isCluster(name)).flatMap((entry) => entry.hosts.map(isHost));
  const firing = incidents.filter(
    (incident) =>
      incident.state !== "over" &&
      isTrigger(incident.trigger) &&
      isCluster(incident.cluster) &&
      (hosts.trim() === "" || incident.hosts.some(isHost)),
  );
  const held = firing
    .flatMap(({ status }) => status?.next ?? [])
    .filter(({ atMs }) => atMs < untilMs)
    .map(({ receiver, atMs }) => ({ receiver, atMs }));
  return { hosts: hostMatches, count: hostMatches.filter(Boolean).length, firing, held };
}
