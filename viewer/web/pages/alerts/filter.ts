/** Filters incidents by state, severity and text. Pure. */

import type { Severity } from "../../../../core/model/alerts/alert.js";
import type { Incident, IncidentState } from "../../../api/incidents.js";
import { hostsMatching } from "../../text/typed-hosts.js";

export interface Filter {
  /** undefined: all. */
  readonly state: IncidentState | undefined;
  readonly severity: Severity | undefined;
  /** A part of the trigger or place, or hosts: cn[01-16], cn*9. */
  readonly text: string;
}

export interface Filtered {
  readonly shown: readonly Incident[];
  /** By state, regardless of the chosen one. */
  readonly counts: Readonly<Record<IncidentState, number>>;
}

export function filterIncidents(incidents: readonly Incident[], { state, severity, text }: Filter): Filtered {
  const isWanted = textTest(text.trim().toLowerCase(), incidents);
  const found = incidents.filter(
    (incident) => (severity === undefined || incident.severity === severity) && isWanted(incident),
  );
  const counts = { firing: 0, handled: 0, over: 0 };
  for (const incident of found) counts[incident.state]++;
  return { shown: state === undefined ? found : found.filter((incident) => incident.state === state), counts };
}

function textTest(text: string, incidents: readonly Incident[]): (incident: Incident) => boolean {
  if (text === "") return () => true;
  const all = incidents.flatMap(({ hosts }) => hosts.map((host) => host.toLowerCase()));
  const named = new Set(hostsMatching(text, all));
  const isHost = (host: string) => named.has(host) || host.includes(text);
  return ({ trigger, place, cluster, hosts }) =>
    [trigger, place, cluster].some((one) => one.toLowerCase().includes(text)) ||
    hosts.some((host) => isHost(host.toLowerCase()));
}
