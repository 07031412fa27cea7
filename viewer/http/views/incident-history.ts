/** Pure functions that build an incident's history from its events. */
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { alertKey } from "../../../core/model/alerts/alert-location.js";
import { formatCommonLocation } from "../../../core/model/alerts/common-location.js";
import type { HistoryEntry } from "../../api/incidents.js";

/**
 * Event kinds that are grouped into one entry when they occur together, such as when a rack loses power and forty
 * alerts fire. Every other event gets its own entry.
 */
const GROUPED_KINDS = new Set<AlertEvent["kind"]>(["fired", "resolved", "expired", "command-rejected"]);
const GROUP_SPAN_MS = 60_000;
const ENTRIES_MAX = 500;

/**
 * Builds the history of an incident, oldest first. If there are too many entries, only the newest are returned.
 * @param events newest first
 */
export function buildIncidentHistory(events: readonly AlertEvent[], incident: string): HistoryEntry[] {
  const groups: AlertEvent[][] = [];
  for (const event of events.toReversed()) {
    if (event.incident !== incident) continue;
    const group = GROUPED_KINDS.has(event.kind) ? groups.findLast(([first]) => first?.kind === event.kind) : undefined;
    if (group !== undefined && event.timeMs - (group[0]?.timeMs ?? 0) <= GROUP_SPAN_MS) group.push(event);
    else groups.push([event]);
  }
  return groups.slice(-ENTRIES_MAX).map(toHistoryEntry);
}

function toHistoryEntry(group: readonly AlertEvent[]): HistoryEntry {
  const [{ timeMs, kind, message, details }] = group as [AlertEvent, ...AlertEvent[]];
  const labels = new Map(group.map((event) => [alertKey(event.labels), event.labels]));
  const isSingle = group.length === 1;
  return {
    timeMs,
    kind,
    count: group.length,
    place: formatCommonLocation([...labels.values()]),
    message: isSingle ? message : "",
    details: isSingle ? details : {},
  };
}
