/** Describes which of an incident's hosts the scheduler does not use, and why. */
import { printable, printableName } from "../../core/base/printable.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import { NOTE_LENGTH_MAX } from "../../core/model/alerts/note.js";
import { parseReason } from "../../core/model/jobs/absence.js";
import type { NodeState, SchedulerNode } from "../../core/model/jobs/scheduler.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { formatHostNames } from "../notify/findings.js";
import type { FiredAlert, Incident, IncidentReport } from "../state/incident.js";

/** Returns the scheduler's latest report on a host, or undefined if no scheduler manages it. */
export type FindNode = (cluster: string, host: string) => SchedulerNode | undefined;

interface HostLookup {
  readonly findNode: FindNode;
  /** Whether the description should say that the host is silent. */
  readonly isSilent: (labels: FiredAlert["labels"]) => boolean;
}

const STATE_TEXTS: Partial<Record<NodeState, string>> = {
  draining: "draining",
  drained: "drained",
  down: "down in the scheduler",
};

const REASONS_SHOWN_MAX = 5;

interface RemovedHost {
  readonly host: string;
  readonly state: string;
  readonly text: string;
  readonly by: string | undefined;
  readonly sinceMs: number;
}

/**
 * Describes the scheduler's state of the hosts of some alerts.
 * @param isEnded whether the alerts have ended, so that readers would expect the hosts to be back in service
 * @returns one line for each reason, most frequent first, and for ended alerts also a clause that sums them up
 */
export function describeOutOfService(
  alerts: readonly FiredAlert[],
  isEnded: boolean,
  lookup: HostLookup,
  formatTime: (timeMs: number) => string,
): { readonly lines: readonly string[]; readonly stillOut?: string } {
  const hosts = findRemovedHosts(alerts, lookup);
  const adverb = isEnded ? "still " : "";
  const groups = groupByReason(hosts);
  const lines = groups.slice(0, REASONS_SHOWN_MAX).map((group) => {
    const [{ state, text, by, sinceMs }] = group;
    const origin = [by && printableName(by), sinceMs > 0 && formatTime(sinceMs)].filter(Boolean).join(", ");
    const reason = text === "" ? "" : `: ${printable(text, NOTE_LENGTH_MAX)}`;
    return `${formatSubject(group)} ${adverb}${state}${reason}${origin === "" ? "" : ` (${origin})`}`;
  });
  const others = groups.slice(REASONS_SHOWN_MAX).flat();
  if (others.length > 0) lines.push(`${formatSubject(others)} ${adverb}out of service for other reasons`);
  const [state, otherState] = new Set(hosts.map((host) => host.state));
  if (!isEnded || state === undefined) return { lines };
  return { lines, stillOut: `${formatSubject(hosts)} still ${otherState === undefined ? state : "out of service"}` };
}

/** Lists all alerts of a report, including those that exceed the limit on its items. */
export function listReportedAlerts({ alerts }: IncidentReport, incident: Incident | undefined): FiredAlert[] {
  if (incident === undefined) return [];
  const reported = new Set(alerts);
  const members = [...incident.firing.values(), ...[...incident.ended.values()].map(({ alert }) => alert)];
  return members.filter(({ joined }) => reported.has(joined));
}

function findRemovedHosts(alerts: readonly FiredAlert[], { findNode, isSilent }: HostLookup): RemovedHost[] {
  const distinct = new Map(alerts.map(({ labels }) => [hostKey(labels), labels]));
  return [...distinct.values()].flatMap((labels) => {
    const { cluster = "", host = "" } = labels;
    const node = findNode(cluster, host);
    const text = node && STATE_TEXTS[node.state];
    if (node === undefined || text === undefined) return [];
    const state = isSilent(labels) ? `${text} and silent` : text;
    return [{ host, state, ...parseReason(node), sinceMs: node.reasonSinceMs }];
  });
}

function groupByReason(hosts: readonly RemovedHost[]) {
  const groups = groupBy(hosts, ({ state, text, by }) => JSON.stringify([state, text, by]));
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** Formats hosts as the subject of a sentence: "cn7 is", "3 hosts (cn[1-3]) are". */
function formatSubject(hosts: readonly RemovedHost[]): string {
  const names = formatHostNames(hosts.map(({ host }) => host));
  return hosts.length === 1 ? `${names} is` : `${hosts.length} hosts (${names}) are`;
}
