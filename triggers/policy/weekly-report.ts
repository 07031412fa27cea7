/** The weekly report: what is still open, what fired, and which triggers would be quieter with a longer `for`. */
import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import type { AlertEvent, AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey, withCluster } from "../../core/model/alerts/alert-place.js";
import { COMMON_PLACE_LENGTH_MAX, commonPlace } from "../../core/model/alerts/common-place.js";
import type { IncidentStatus } from "../../core/model/alerts/incident.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { Letter } from "../state/incident.js";
import { clusterOf } from "./report.js";

const LISTED_MAX = 20;

/** Fewer incidents say nothing about a trigger. */
const ADVICE_INCIDENTS_MIN = 5;
/** Share of its incidents that must be short. */
const ADVICE_SHARE_MIN = 2 / 3;
const LONGER_MS = [5, 10, 30, 60, 120].map((minutes) => minutes * 60_000);

export interface Week {
  readonly fromMs: number;
  readonly toMs: number;
  /** Oldest first, and only those that the receiver should know about. */
  readonly events: readonly AlertEvent[];
  /** Incidents that have not cleared, with the same restriction. */
  readonly open: readonly IncidentStatus[];
  /** From the IANA database. */
  readonly timezone: string;
}

interface Fired {
  readonly trigger: string;
  isCritical: boolean;
  /** By alertKey. */
  readonly labels: Map<string, AlertLabels>;
  /** By id. */
  readonly incidents: Map<string, FiredIncident>;
}

interface FiredIncident {
  readonly beganMs: number;
  endedMs: number;
  /** Duration of its longest alert. */
  longestMs: number;
  /** Start of each firing alert, by alertKey. */
  readonly firing: Map<string, number>;
}

/** @returns undefined if nothing fired in that week and nothing is open */
export function weeklyReport({ fromMs, toMs, events, open, timezone }: Week): Letter | undefined {
  const fired = firedOf(events);
  if (fired.length === 0 && open.length === 0) return undefined;
  const day = new Intl.DateTimeFormat("en-GB", { timeZone: timezone, dateStyle: "medium", timeStyle: "short" });
  const quieter = fired.flatMap(adviceOf);
  const sections = [
    [`From ${day.format(fromMs)} to ${day.format(toMs)} (${timezone}).`],
    section("Still open", open, (incident) => openLine(incident, toMs)),
    section("Triggers that fired", fired, firedLine),
    quieter.length === 0
      ? []
      : [...section("Suggestions", quieter, (line) => line), "", 'Test changes with "grate replay" first.'],
    ["This report is sent once a week; notifications.weekly in the configuration changes that."],
  ].filter((lines) => lines.length > 0);
  const incidents = new Set([...open.map(({ id }) => id), ...fired.flatMap((one) => [...one.incidents.keys()])]);
  return {
    subject: `[grate] Weekly report: ${countOf(incidents.size, "incident")}, ${open.length || "none"} still open`,
    body: `${sections.map((lines) => lines.join("\n")).join("\n\n")}\n`,
    isWeekly: true,
  };
}

function section<T>(title: string, all: readonly T[], line: (one: T) => string): string[] {
  if (all.length === 0) return [];
  const more = all.length > LISTED_MAX ? [`  and ${all.length - LISTED_MAX} more`] : [];
  return [`${title}:`, ...all.slice(0, LISTED_MAX).map((one) => `  ${line(one)}`), ...more];
}

function openLine({ trigger, place, cluster, openedMs, acknowledgement }: IncidentStatus, nowMs: number): string {
  const who = acknowledgement === undefined ? "not acknowledged" : `acknowledged by ${acknowledgement.by}`;
  return `${trigger} on ${withCluster(place, printableName(cluster))}, for ${formatDuration(nowMs - openedMs)}, ${who}`;
}

function firedLine({ trigger, labels, incidents }: Fired): string {
  const all = [...labels.values()];
  const lastedMs = endedOf(incidents)
    .map(({ beganMs, endedMs }) => endedMs - beganMs)
    .sort((a, b) => a - b);
  const middleMs = lastedMs[lastedMs.length >> 1] ?? 0;
  const lasted =
    middleMs === 0 ? "" : `, ${incidents.size === 1 ? "for" : "typically for"} ${formatDuration(middleMs)}`;
  const place = withCluster(printable(commonPlace(all), COMMON_PLACE_LENGTH_MAX), printableName(clusterOf(all)));
  return `${trigger}: ${countOf(incidents.size, "incident")} on ${place}${lasted}`;
}

/** By trigger, most frequent first. */
function firedOf(events: readonly AlertEvent[]): Fired[] {
  const triggers = new Map<string, Fired>();
  for (const { kind, trigger, labels, severity, incident: id, timeMs } of events) {
    const key = alertKey(labels);
    if (kind === "fired") {
      const fired = getOrInsert(triggers, trigger, () => {
        return { trigger, isCritical: false, labels: new Map(), incidents: new Map() };
      });
      fired.isCritical ||= severity === "critical";
      fired.labels.set(key, labels);
      const begun = () => ({ beganMs: timeMs, endedMs: 0, longestMs: 0, firing: new Map() });
      getOrInsert(fired.incidents, id, begun).firing.set(key, timeMs);
    } else if (kind === "resolved") {
      const incident = triggers.get(trigger)?.incidents.get(id);
      const sinceMs = incident?.firing.get(key);
      if (incident === undefined || sinceMs === undefined) continue;
      incident.firing.delete(key);
      incident.endedMs = timeMs;
      incident.longestMs = Math.max(incident.longestMs, timeMs - sinceMs);
    }
  }
  return [...triggers.values()].sort((a, b) => b.incidents.size - a.incidents.size || (a.trigger < b.trigger ? -1 : 1));
}

/** Recommends a longer `for` if most incidents had only short alerts, unless the trigger is critical: short may be serious. */
function adviceOf({ trigger, isCritical, incidents }: Fired): string[] {
  if (isCritical || incidents.size < ADVICE_INCIDENTS_MIN) return [];
  const ended = endedOf(incidents);
  for (const longerMs of LONGER_MS) {
    const short = ended.filter(({ longestMs }) => longestMs <= longerMs).length;
    if (short < incidents.size * ADVICE_SHARE_MIN) continue;
    const longer = formatDuration(longerMs);
    return [
      `${trigger}: ${short} of ${incidents.size} incidents ended within ${longer}; increase its "for" by ${longer}`,
    ];
  }
  return [];
}

const endedOf = (incidents: Fired["incidents"]) => [...incidents.values()].filter(({ firing }) => firing.size === 0);

function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
