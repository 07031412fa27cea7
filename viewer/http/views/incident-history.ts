/** The history of one incident, built from its events. Pure, like the other views. */
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { alertKey } from "../../../core/model/alerts/alert-place.js";
import { commonPlace } from "../../../core/model/alerts/common-place.js";
import type { HistoryEntry } from "../../api/incidents.js";

/** Shown in one line if they happen together, such as forty when a rack loses power. Others get a line each. */
const FOLDED = new Set<AlertEvent["kind"]>(["fired", "resolved", "expired", "command-rejected"]);
const TOGETHER_MS = 60_000;
const ENTRIES_MAX = 500;

/** @param events newest first @returns oldest first; only the newest if there are too many */
export function incidentHistoryOf(events: readonly AlertEvent[], incident: string): HistoryEntry[] {
  const groups: AlertEvent[][] = [];
  for (const event of events.toReversed()) {
    if (event.incident !== incident) continue;
    const group = FOLDED.has(event.kind) ? groups.findLast(([first]) => first?.kind === event.kind) : undefined;
    if (group !== undefined && event.timeMs - (group[0]?.timeMs ?? 0) <= TOGETHER_MS) group.push(event);
    else groups.push([event]);
  }
  return groups.slice(-ENTRIES_MAX).map(entryOf);
}

function entryOf(group: readonly AlertEvent[]): HistoryEntry {
  const [{ timeMs, kind, message, details }] = group as [AlertEvent, ...AlertEvent[]];
  const labels = new Map(group.map((event) => [alertKey(event.labels), event.labels]));
  const isSingle = group.length === 1;
  return {
    timeMs,
    kind,
    count: group.length,
    place: commonPlace([...labels.values()]),
    message: isSingle ? message : "",
    details: isSingle ? details : {},
  };
}
