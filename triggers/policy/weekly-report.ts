/**
 * Builds the weekly report, which lists open incidents, the alerts that fired, and the triggers that would be less
 * noisy with a longer `for`.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { type AlertEvent, type AlertLabels, formatUndelivered } from "../../core/model/alerts/alert.js";
import { alertKey, withCluster } from "../../core/model/alerts/alert-location.js";
import { COMMON_LOCATION_LENGTH_MAX, formatCommonLocation } from "../../core/model/alerts/common-location.js";
import type { IncidentStatus } from "../../core/model/alerts/incident.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { PlainMessage } from "../state/incident.js";
import { findCommonCluster } from "./report.js";

const LISTED_MAX = 20;

/** Minimum number of incidents before the report gives advice on a trigger. A smaller sample is not meaningful. */
const ADVICE_INCIDENTS_MIN = 5;
/** Fraction of a trigger's incidents that must be short-lived before advice is given. */
const ADVICE_FRACTION_MIN = 2 / 3;
const FOR_INCREASES_MS = [5, 10, 30, 60, 120].map((minutes) => minutes * 60_000);

export interface Week {
  readonly fromMs: number;
  readonly toMs: number;
  /** The events that the receiver should know about, oldest first. */
  readonly events: readonly AlertEvent[];
  /** Open incidents that the receiver should know about. */
  readonly open: readonly IncidentStatus[];
  /** Returns lines that describe which hosts of an open incident are out of service, and why. */
  readonly describeHosts?: (incident: string) => readonly string[];
  /** An IANA time zone name. */
  readonly timezone: string;
}

interface TriggerActivity {
  readonly trigger: string;
  isCritical: boolean;
  /** Labels of the alerts, by alertKey. */
  readonly labels: Map<string, AlertLabels>;
  /** Incidents by id. */
  readonly incidents: Map<string, FiredIncident>;
}

interface FiredIncident {
  readonly beganMs: number;
  endedMs: number;
  /** Duration of the incident's longest alert. */
  longestMs: number;
  /** Start time of each firing alert, keyed by alertKey. */
  readonly firing: Map<string, number>;
}

/** Builds the weekly report for one receiver. Returns undefined if nothing fired that week and nothing is open. */
export function buildWeeklyReport({
  fromMs,
  toMs,
  events,
  open,
  describeHosts,
  timezone,
}: Week): PlainMessage | undefined {
  const fired = groupByTrigger(events);
  if (fired.length === 0 && open.length === 0) return undefined;
  const dateFormat = new Intl.DateTimeFormat("en-GB", { timeZone: timezone, dateStyle: "medium", timeStyle: "short" });
  const suggestions = fired.flatMap(buildAdvice);
  const sections = [
    [`From ${dateFormat.format(fromMs)} to ${dateFormat.format(toMs)} (${timezone}).`],
    formatSection("Still open", open, (incident) =>
      [formatOpenLine(incident, toMs), ...(describeHosts?.(incident.id) ?? [])].join("\n    "),
    ),
    formatSection(
      "Not delivered",
      open.flatMap(({ trigger, undelivered = [] }) => undelivered.map((notice) => ({ trigger, notice }))),
      ({ trigger, notice }) => `${trigger} to ${formatUndelivered(notice, dateFormat.format)}`,
    ),
    formatSection("Triggers that fired", fired, formatFiredLine),
    suggestions.length === 0
      ? []
      : [...formatSection("Suggestions", suggestions, (line) => line), "", 'Test changes with "grate replay" first.'],
    ["This report is sent once a week; set notifications.weekly in the configuration to change the schedule."],
  ].filter((lines) => lines.length > 0);
  const incidents = new Set([...open.map(({ id }) => id), ...fired.flatMap((item) => [...item.incidents.keys()])]);
  return {
    subject: `[grate] Weekly report: ${formatCount(incidents.size, "incident")}, ${open.length || "none"} still open`,
    body: `${sections.map((lines) => lines.join("\n")).join("\n\n")}\n`,
    isWeekly: true,
  };
}

function formatSection<T>(title: string, all: readonly T[], line: (item: T) => string): string[] {
  if (all.length === 0) return [];
  const overflowLines = all.length > LISTED_MAX ? [`  and ${all.length - LISTED_MAX} more`] : [];
  return [`${title}:`, ...all.slice(0, LISTED_MAX).map((item) => `  ${line(item)}`), ...overflowLines];
}

function formatOpenLine({ trigger, place, cluster, openedMs, acknowledgement }: IncidentStatus, nowMs: number): string {
  const acknowledgementText =
    acknowledgement === undefined ? "not acknowledged" : `acknowledged by ${acknowledgement.by}`;
  return `${trigger} on ${withCluster(place, printableName(cluster))}, for ${formatDuration(nowMs - openedMs)}, ${acknowledgementText}`;
}

function formatFiredLine({ trigger, labels, incidents }: TriggerActivity): string {
  const all = [...labels.values()];
  const durationsMs = listEnded(incidents)
    .map(({ beganMs, endedMs }) => endedMs - beganMs)
    .sort((a, b) => a - b);
  const medianMs = durationsMs[durationsMs.length >> 1] ?? 0;
  const durationText =
    medianMs === 0 ? "" : `, ${incidents.size === 1 ? "for" : "typically for"} ${formatDuration(medianMs)}`;
  const place = withCluster(
    printable(formatCommonLocation(all), COMMON_LOCATION_LENGTH_MAX),
    printableName(findCommonCluster(all)),
  );
  return `${trigger}: ${formatCount(incidents.size, "incident")} on ${place}${durationText}`;
}

/** Groups the fired alerts by trigger, most frequent first. */
function groupByTrigger(events: readonly AlertEvent[]): TriggerActivity[] {
  const triggers = new Map<string, TriggerActivity>();
  for (const { kind, trigger, labels, severity, incident: id, timeMs } of events) {
    const key = alertKey(labels);
    if (kind === "fired") {
      const fired = getOrInsert(triggers, trigger, () => {
        return { trigger, isCritical: false, labels: new Map(), incidents: new Map() };
      });
      fired.isCritical ||= severity === "critical";
      fired.labels.set(key, labels);
      const createIncident = () => ({ beganMs: timeMs, endedMs: 0, longestMs: 0, firing: new Map() });
      getOrInsert(fired.incidents, id, createIncident).firing.set(key, timeMs);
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

/**
 * Recommends a longer `for` if most incidents had only short alerts. Critical triggers are exempt, because even a short
 * alert may be serious.
 */
function buildAdvice({ trigger, isCritical, incidents }: TriggerActivity): string[] {
  if (isCritical || incidents.size < ADVICE_INCIDENTS_MIN) return [];
  const ended = listEnded(incidents);
  for (const increaseMs of FOR_INCREASES_MS) {
    const shortCount = ended.filter(({ longestMs }) => longestMs <= increaseMs).length;
    if (shortCount < incidents.size * ADVICE_FRACTION_MIN) continue;
    const increase = formatDuration(increaseMs);
    return [
      `${trigger}: ${shortCount} of ${incidents.size} incidents ended within ${increase}; increase its "for" by ${increase}`,
    ];
  }
  return [];
}

const listEnded = (incidents: TriggerActivity["incidents"]) =>
  [...incidents.values()].filter(({ firing }) => firing.size === 0);

function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
