/** Previews what a silence would match. The collector has the final say. Pure. */
import { hostTest, nameTest } from "../../../core/config/host-pattern.js";
import type { Incident } from "../../api/incidents.js";
import type { ClusterColumns } from "../../api/responses.js";
import type { SilenceFields } from "../text/commands.js";

export interface SilenceMatches {
  /** One for each host of the cluster, or of all clusters; true if it matches. */
  readonly hosts: readonly boolean[];
  readonly count: number;
  /** Incidents that are firing now and match at least in part. */
  readonly firing: readonly Incident[];
  /** Notifications that would be sent before it ends. */
  readonly held: readonly { readonly receiver: string; readonly atMs: number }[];
}

/** @param untilMs when it would end, epoch ms */
export function silenceMatches(
  { cluster, hosts, trigger }: Pick<SilenceFields, "cluster" | "hosts" | "trigger">,
  clusters: readonly Pick<ClusterColumns, "name" | "hosts">[],
  incidents: readonly Incident[],
  untilMs: number,
): SilenceMatches {
  const isHost = hosts.trim() === "" ? () => true : hostTest([hosts]);
  const isCluster = cluster === "" ? () => true : nameTest([cluster]);
  const isTrigger = trigger === "" ? () => true : nameTest([trigger]);
  const lit = clusters.filter(({ name }) => isCluster(name)).flatMap((one) => one.hosts.map(isHost));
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
  return { hosts: lit, count: lit.filter(Boolean).length, firing, held };
}
