import type { Severity } from "../../../../core/model/alerts/alert.js";
import type { Incident, IncidentState } from "../../../api/incidents.js";
import { findMatchingHosts } from "../../text/typed-hosts.js";

export interface Filter {
  /** The state to match; undefined matches all states. */
  readonly state: IncidentState | undefined;
  readonly severity: Severity | undefined;
  /** A substring of the trigger or location, or a host pattern such as cn[01-16] or cn*9. */
  readonly text: string;
}

export interface FilterResult {
  readonly shown: readonly Incident[];
  /** Number of matches in each state, regardless of the selected state. */
  readonly counts: Readonly<Record<IncidentState, number>>;
}

/** Filters incidents by state, severity and text, and counts the matches in each state. */
export function filterIncidents(incidents: readonly Incident[], { state, severity, text }: Filter): FilterResult {
  const matchesText = createTextMatcher(text.trim().toLowerCase(), incidents);
  const matches = incidents.filter(
    (incident) => (severity === undefined || incident.severity === severity) && matchesText(incident),
  );
  const counts = { firing: 0, handled: 0, over: 0 };
  for (const incident of matches) counts[incident.state]++;
  return { shown: state === undefined ? matches : matches.filter((incident) => incident.state === state), counts };
}

function createTextMatcher(text: string, incidents: readonly Incident[]): (incident: Incident) => boolean {
  if (text === "") return () => true;
  const all = incidents.flatMap(({ hosts }) => hosts.map((host) => host.toLowerCase()));
  const matchedHosts = new Set(findMatchingHosts(text, all));
  const isHost = (host: string) => matchedHosts.has(host) || host.includes(text);
  return ({ trigger, place, cluster, hosts }) =>
    [trigger, place, cluster].some((field) => field.toLowerCase().includes(text)) ||
    hosts.some((host) => isHost(host.toLowerCase()));
}
