/** The rules for what a receiver is notified of next about an incident, and when. */

import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-place.js";
import { acknowledgementText, NOT_ACKNOWLEDGED, type ReportKind } from "../../core/model/alerts/incident.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import {
  type CommandProblem,
  type FiredAlert,
  FLAPS_AFTER,
  type Incident,
  type Informed,
  type Notified,
} from "../state/incident.js";

export interface Timing {
  /** How long a notification waits for further alerts, so that alerts that begin together share it. */
  readonly groupWaitMs: number;
  /** Time after which a critical incident is reported again if nobody acknowledges it. */
  readonly repeatMs: number;
  /** The end of an incident is reported when nothing has fired for this long. */
  readonly clearedForMs: number;
  /** A flapping incident ends when nothing has fired for this long, or for twice as long as its longest pause so far. */
  readonly calmForMs: number;
  /** Upper limit for that time; alerts that fire later start a new incident. */
  readonly returnMs: number;
}

/** Minimum time between two notifications of a growing incident. */
export const URGENT_EVERY_MS = 5 * 60_000;
const SLOW_EVERY_MS = 30 * 60_000;
/** Used after SLOW_UPDATES slow ones. */
const SLOWER_EVERY_MS = 2 * HOUR_MS;
const SLOW_UPDATES = 3;

/** Time in which people notice a wrong click. */
const UNDO_MS = 10_000;

/** With this many times the hosts that the receiver knows about, the problem is a different one. */
const MUCH_LARGER = 1.5;
/** Up to this number of racks, another one is news. */
const RACKS_OF_NEWS = 3;

/** What a receiver may be notified of. */
export interface Audible {
  readonly notified: Notified | undefined;
  /** Firing alerts that concern the receiver and are not suppressed. */
  readonly shown: readonly FiredAlert[];
  readonly isCritical: boolean;
}

export interface NextReport {
  readonly kind: ReportKind;
  readonly atMs: number;
  readonly isSlow?: true;
}

/** @returns possible reports if nothing changes; the first one that is due applies */
export function nextReports(
  incident: Incident,
  { notified, shown, isCritical }: Audible,
  timing: Timing,
): NextReport[] {
  const { groupWaitMs, repeatMs } = timing;
  // Alerts that came back have already waited, and may never fire for that long at a time.
  const isBack = ({ returns }: FiredAlert) => returns > 0;
  const soonMs = (alerts: readonly FiredAlert[]) =>
    (alerts.some(isBack) ? incident.openedMs : earliestMs(alerts)) + groupWaitMs;
  if (notified === undefined) return shown.length === 0 ? [] : [{ kind: "firing", atMs: soonMs(shown) }];
  const { known, lastMs } = notified;
  const news = shown.filter(({ joined }) => !known.has(joined));
  const familiar = shown.filter(({ joined }) => known.has(joined));
  if (notified.state === "ended") {
    if (familiar.length > 0) return [{ kind: "flapping", atMs: soonMs(familiar) }];
    return news.length === 0 ? [] : [{ kind: "firing", atMs: soonMs(news) }];
  }
  const reports: NextReport[] = news.length === 0 ? [] : [growth(incident, notified, news, soonMs(news))];
  const isFiring = [...incident.firing.values()].some(({ joined }) => known.has(joined));
  if (!isFiring) {
    return notified.isUndelivered === true
      ? reports
      : [...reports, { kind: "ended", atMs: endMs(incident, notified, timing) }];
  }
  if (familiar.length > 0 && !notified.isFlapping && incident.returns - notified.returns >= FLAPS_AFTER) {
    reports.push({ kind: "flapping", atMs: lastMs + groupWaitMs });
  }
  if (isCritical && familiar.length > 0) {
    const sinceMs = notified.isFlapping ? Math.max(lastMs, earliestMs(familiar)) : lastMs;
    const { expiredMs = 0 } = incident;
    // It still fires after an acknowledgement or a silence has expired.
    reports.push({ kind: "reminder", atMs: expiredMs > lastMs ? expiredMs : sinceMs + repeatMs });
  }
  return reports;
}

/** @returns what a chat should show about the acknowledgement; undefined if there is none and the chat does not show one */
export function acknowledgedText({ acknowledgement }: Incident, notified: Notified | undefined): string | undefined {
  if (acknowledgement !== undefined) return acknowledgementText(acknowledgement);
  return notified?.acknowledged === undefined ? undefined : NOT_ACKNOWLEDGED;
}

/** @returns undefined if the chat is up to date, or does not know any of the firing alerts */
export function acknowledgementReport(incident: Incident, notified: Notified | undefined): NextReport | undefined {
  const text = acknowledgedText(incident, notified);
  if (text === undefined || text === notified?.acknowledged || notified?.state !== "firing") return undefined;
  const isKnown = [...incident.firing.values()].some(({ joined }) => notified.known.has(joined));
  return isKnown ? { kind: "acknowledged", atMs: (incident.acknowledgement?.atMs ?? 0) + UNDO_MS } : undefined;
}

/**
 * @param problems with commands that the receiver does not know about, oldest first
 * @returns undefined if there are none
 */
export function nextCommandReport(
  [first]: readonly CommandProblem[],
  informed: Informed | undefined,
  { groupWaitMs }: Timing,
): NextReport | undefined {
  if (first === undefined) return undefined;
  const { lastMs = 0, count = 0 } = informed ?? {};
  const everyMs = count < 2 ? URGENT_EVERY_MS : SLOW_EVERY_MS;
  return { kind: "command", atMs: Math.max(first.atMs + groupWaitMs, lastMs + everyMs) };
}

/** Reports alerts that the receiver does not know: the more the problem has changed, the sooner. */
function growth(incident: Incident, notified: Notified, news: readonly FiredAlert[], soonMs: number): NextReport {
  const { known, lastMs, slowUpdates } = notified;
  const members = [...incident.firing.values(), ...[...incident.ended.values()].map(({ alert }) => alert)];
  const before = members.filter(({ joined }) => known.has(joined));
  // Flapping alerts do not count, so that they cannot delay news about others.
  const steady = hostsOf(before.filter(({ isFlapping }) => !isFlapping));
  if (steady.size === 0) return { kind: "growing", atMs: soonMs };
  const all = new Set([...steady, ...hostsOf(news)]);
  if (all.size >= MUCH_LARGER * steady.size || isElsewhere(news, before)) {
    return { kind: "growing", atMs: Math.max(soonMs, lastMs + URGENT_EVERY_MS) };
  }
  const everyMs = slowUpdates < SLOW_UPDATES ? SLOW_EVERY_MS : SLOWER_EVERY_MS;
  return { kind: "growing", atMs: Math.max(soonMs, lastMs + everyMs), isSlow: true };
}

/** Whether the news is from another room or cluster, or from a second or third rack. */
function isElsewhere(news: readonly FiredAlert[], before: readonly FiredAlert[]): boolean {
  const hasNew = (label: string, most: number) => {
    const places = new Set(before.flatMap(({ labels }) => labels[label] ?? []));
    return places.size < most && news.some(({ labels: { [label]: name } }) => name !== undefined && !places.has(name));
  };
  return (
    hasNew("cluster", Number.POSITIVE_INFINITY) ||
    hasNew("room", Number.POSITIVE_INFINITY) ||
    hasNew("rack", RACKS_OF_NEWS)
  );
}

/** Alerts without a host count individually. */
function hostsOf(alerts: readonly FiredAlert[]): Set<string> {
  const keyOf = ({ cluster = "", host, ...others }: AlertLabels) =>
    host === undefined ? alertKey({ cluster, ...others }) : `${cluster}\0${host}`;
  return new Set(alerts.map(({ labels }) => keyOf(labels)));
}

function earliestMs(alerts: readonly FiredAlert[]): number {
  return alerts.reduce((least, { firedAtMs }) => Math.min(least, firedAtMs), Number.POSITIVE_INFINITY);
}

/** When the alerts that the receiver knows about count as over. */
function endMs({ ended, pauseMs }: Incident, { known, isFlapping }: Notified, timing: Timing): number {
  let clearedMs = 0;
  for (const { alert, endedAtMs } of ended.values()) {
    if (known.has(alert.joined)) clearedMs = Math.max(clearedMs, endedAtMs);
  }
  // Receivers that know about the flapping are not notified each time.
  const calmMs = Math.max(timing.calmForMs, Math.min(2 * pauseMs, timing.returnMs));
  return clearedMs + (isFlapping ? calmMs : timing.clearedForMs);
}
