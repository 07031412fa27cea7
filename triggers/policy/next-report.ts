/** Rules that determine a receiver's next report about an incident and when it is due. */

import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import { formatAcknowledgement, NOT_ACKNOWLEDGED, type ReportKind } from "../../core/model/alerts/incident.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { OUTAGE_HOSTS_MIN, PLACE_HOSTS_MIN, PLACE_SILENT } from "../engine/places.js";
import {
  type CommandProblem,
  type FiredAlert,
  FLAPPING_THRESHOLD,
  getDeliveredMs,
  type Incident,
  type ProblemNoticeState,
  type ReceiverState,
} from "../state/incident.js";
import { GROUP_LOSS_TRIGGERS } from "./outage.js";

export interface Timing {
  /** How long to wait for additional alerts, so that simultaneous alerts are sent in one notification. */
  readonly groupWaitMs: number;
  /** Time after which a critical incident is reported again if nobody acknowledges it. */
  readonly repeatMs: number;
  /** How long an incident must stay clear before its end is reported. */
  readonly clearedForMs: number;
  /**
   * Minimum time that a flapping incident must stay clear before it is considered resolved. The actual time is the
   * greater of this value and twice the incident's longest clear period so far.
   */
  readonly calmForMs: number;
  /**
   * Upper limit on how long a flapping incident must stay clear. Alerts that fire after this time start a new incident.
   */
  readonly returnMs: number;
}

/** Minimum interval between notifications about a growing incident. */
export const URGENT_INTERVAL_MS = 5 * 60_000;
const SLOW_INTERVAL_MS = 30 * 60_000;
/** Interval between non-urgent updates once SLOW_UPDATES of them have been sent. */
const SLOWER_INTERVAL_MS = 2 * HOUR_MS;
const SLOW_UPDATES = 3;

/** Minimum time between a notification that did not reach all recipients and its replacement. */
const RESEND_AFTER_MS = 60_000;

/** Grace period in which a user can undo an accidental click. */
const UNDO_MS = 10_000;

/**
 * Growth factor at which an incident is treated as a new problem. The current host count is compared with the count
 * last reported to the receiver.
 */
const GROWTH_FACTOR = 1.5;
/** Each newly affected rack triggers an urgent update until this many racks are affected. */
const URGENT_RACKS_MAX = 3;

/** Fraction of an outage's hosts that must have come back before receivers are notified of what is still silent. */
const RECOVERED_SHARE_MIN = 1 / 3;

/** The parts of an incident that a receiver may be notified about. */
export interface ReceiverView {
  readonly notified: ReceiverState | undefined;
  /** Firing alerts that concern the receiver and are not suppressed. */
  readonly shown: readonly FiredAlert[];
  readonly isCritical: boolean;
  /** Whether the latest attempt to reach one of the receiver's recipients failed. */
  readonly isFailing?: boolean;
}

export interface NextReport {
  readonly kind: ReportKind;
  readonly atMs: number;
  readonly isSlow?: true;
  /** The alerts to report, if they differ from those that are not suppressed. */
  readonly alerts?: readonly FiredAlert[];
}

/** Lists the reports that will become due if nothing changes. The first one to become due is sent. */
export function planReports(
  incident: Incident,
  { notified, shown, isCritical, isFailing }: ReceiverView,
  timing: Timing,
): NextReport[] {
  const { groupWaitMs, repeatMs } = timing;
  // Recurring alerts have already been through the group wait. Do not restart the wait, because they may never fire
  // continuously for that long.
  const hasRecurred = ({ returns }: FiredAlert) => returns > 0;
  const getEarliestDueMs = (alerts: readonly FiredAlert[]) =>
    (alerts.some(hasRecurred) ? incident.openedMs : getFirstFiredMs(alerts)) + groupWaitMs;
  if (notified === undefined) return shown.length === 0 ? [] : [{ kind: "firing", atMs: getEarliestDueMs(shown) }];
  const { known, lastMs } = notified;
  const newAlerts = shown.filter(({ joined }) => !known.has(joined));
  const knownAlerts = shown.filter(({ joined }) => known.has(joined));
  if (notified.state === "ended") {
    if (knownAlerts.length > 0) return [{ kind: "flapping", atMs: getEarliestDueMs(knownAlerts) }];
    return newAlerts.length === 0 ? [] : [{ kind: "firing", atMs: getEarliestDueMs(newAlerts) }];
  }
  const reports: NextReport[] =
    newAlerts.length === 0 ? [] : [planGrowthReport(incident, notified, newAlerts, getEarliestDueMs(newAlerts))];
  const isFiring = [...incident.firing.values()].some(({ joined }) => known.has(joined));
  if (!isFiring) {
    return notified.isUndelivered === true
      ? reports
      : [...reports, { kind: "ended", atMs: getEndMs(incident, notified, timing) }];
  }
  if (knownAlerts.length > 0 && !notified.isFlapping && incident.returns - notified.returns >= FLAPPING_THRESHOLD) {
    reports.push({ kind: "flapping", atMs: lastMs + groupWaitMs });
  }
  if (GROUP_LOSS_TRIGGERS.has(incident.trigger))
    reports.push(...planPartialRecovery(incident, notified, shown, timing));
  const { failure } = notified;
  // A recipient who missed the last notification can be reached again.
  if (failure !== undefined && failure.atMs >= lastMs && isFailing === false && knownAlerts.length > 0)
    reports.push({ kind: "reminder", atMs: failure.atMs + RESEND_AFTER_MS });
  if (isCritical && knownAlerts.length > 0) {
    // A notification that arrives late must not be followed by its reminder at once.
    const notifiedMs = Math.max(lastMs, getDeliveredMs(notified));
    const sinceMs = notified.isFlapping ? Math.max(notifiedMs, getFirstFiredMs(knownAlerts)) : notifiedMs;
    const { expiredMs = 0 } = incident;
    // The incident is still firing after an acknowledgement or a silence has expired.
    reports.push({ kind: "reminder", atMs: expiredMs > lastMs ? expiredMs : sinceMs + repeatMs });
  }
  return reports;
}

/**
 * Formats the acknowledgement status to show in a chat. Returns undefined if the incident is unacknowledged and the
 * chat has never shown an acknowledgement.
 */
export function formatAcknowledgedState(
  { acknowledgement }: Incident,
  notified: ReceiverState | undefined,
): string | undefined {
  if (acknowledgement !== undefined) return formatAcknowledgement(acknowledgement);
  return notified?.acknowledged === undefined ? undefined : NOT_ACKNOWLEDGED;
}

/**
 * Schedules a report about a changed acknowledgement. Returns undefined if the chat is up to date or has not been
 * notified of any of the firing alerts.
 */
export function planAcknowledgementReport(
  incident: Incident,
  notified: ReceiverState | undefined,
): NextReport | undefined {
  const text = formatAcknowledgedState(incident, notified);
  if (text === undefined || text === notified?.acknowledged || notified?.state !== "firing") return undefined;
  const isKnown = [...incident.firing.values()].some(({ joined }) => notified.known.has(joined));
  return isKnown ? { kind: "acknowledged", atMs: (incident.acknowledgement?.atMs ?? 0) + UNDO_MS } : undefined;
}

/**
 * Schedules the next report about failed commands. Returns undefined if no commands have failed.
 * @param problems command problems not yet reported to the receiver, oldest first
 */
export function planCommandReport(
  [first]: readonly CommandProblem[],
  informed: ProblemNoticeState | undefined,
  { groupWaitMs }: Timing,
): NextReport | undefined {
  if (first === undefined) return undefined;
  const { lastMs = 0, count = 0 } = informed ?? {};
  const intervalMs = count < 2 ? URGENT_INTERVAL_MS : SLOW_INTERVAL_MS;
  return { kind: "command", atMs: Math.max(first.atMs + groupWaitMs, lastMs + intervalMs) };
}

/**
 * Schedules a report of what is still silent, for when hosts have stopped coming back. Like the end of an incident, it
 * is sent despite an acknowledgement, which was meant for the outage rather than for the hosts that did not survive it.
 */
function planPartialRecovery(
  { firing, ended, acknowledgement }: Incident,
  { known, lastMs, recoveredMs = lastMs, isFlapping }: ReceiverState,
  shown: readonly FiredAlert[],
  { clearedForMs }: Timing,
): NextReport[] {
  // An end is dated by the start of its evaluation, so it can precede a notification that did not know of it.
  const recovered = [...ended.values()].filter(
    ({ alert, endedAtMs }) => endedAtMs > recoveredMs && known.has(alert.joined),
  );
  if (
    isFlapping ||
    recovered.length < Math.max(PLACE_HOSTS_MIN, RECOVERED_SHARE_MIN * (recovered.length + firing.size))
  )
    return [];
  const included = new Set([...shown.map(({ joined }) => joined), ...(acknowledgement?.covers ?? [])]);
  const alerts = [...firing.values()].filter(({ joined }) => included.has(joined));
  const latestMs = recovered.reduce((max, { endedAtMs }) => Math.max(max, endedAtMs), 0);
  return alerts.length === 0 ? [] : [{ kind: "reminder", atMs: latestMs + clearedForMs, alerts }];
}

/** Schedules a report of alerts that are new to the receiver. Larger changes to the incident are reported sooner. */
function planGrowthReport(
  incident: Incident,
  notified: ReceiverState,
  newAlerts: readonly FiredAlert[],
  minDueMs: number,
): NextReport {
  const { known, lastMs, slowUpdates } = notified;
  const members = [...incident.firing.values(), ...[...incident.ended.values()].map(({ alert }) => alert)];
  const knownAlerts = members.filter(({ joined }) => known.has(joined));
  // Ignore flapping alerts so that they cannot delay updates about other alerts.
  const steadyHosts = getHostKeys(knownAlerts.filter(({ isFlapping }) => !isFlapping));
  if (steadyHosts.size === 0) return { kind: "growing", atMs: minDueMs };
  const outageMs = incident.trigger === PLACE_SILENT ? getOutageIntervalMs(incident, notified, newAlerts) : undefined;
  if (outageMs !== undefined) return { kind: "growing", atMs: Math.max(minDueMs, lastMs + outageMs) };
  const allHosts = new Set([...steadyHosts, ...getHostKeys(newAlerts)]);
  if (allHosts.size >= GROWTH_FACTOR * steadyHosts.size || affectsNewLocation(newAlerts, knownAlerts)) {
    return { kind: "growing", atMs: Math.max(minDueMs, lastMs + URGENT_INTERVAL_MS) };
  }
  const intervalMs = slowUpdates < SLOW_UPDATES ? SLOW_INTERVAL_MS : SLOWER_INTERVAL_MS;
  return { kind: "growing", atMs: Math.max(minDueMs, lastMs + intervalMs), isSlow: true };
}

/**
 * Returns the minimum time between the last report of an outage and the report of its growth, or undefined if the
 * general rules apply. Hosts that would be an outage on their own must not wait because another one is larger.
 */
function getOutageIntervalMs(
  { firing, acknowledgement }: Incident,
  { known, firstMs, lastMs }: ReceiverState,
  newAlerts: readonly FiredAlert[],
): number | undefined {
  const listRacks = (alerts: readonly FiredAlert[]) =>
    [...groupBy(alerts, ({ labels }) => JSON.stringify([labels["cluster"], labels["rack"]]))].flatMap(
      ([rack, members]) => (members.length >= PLACE_HOSTS_MIN ? [rack] : []),
    );
  const knownRacks = new Set(listRacks([...firing.values()].filter(({ joined }) => known.has(joined))));
  const hasNewRack = listRacks(newAlerts).some((rack) => !knownRacks.has(rack));
  if (hasNewRack && knownRacks.size < URGENT_RACKS_MAX) return 0;
  if (hasNewRack || newAlerts.length >= OUTAGE_HOSTS_MIN) return acknowledgement === undefined ? URGENT_INTERVAL_MS : 0;
  // The first notifications are often sent while hosts are still failing, so their numbers are corrected soon.
  return lastMs - firstMs < SLOW_INTERVAL_MS ? URGENT_INTERVAL_MS : undefined;
}

/** Whether the new alerts are in another room or cluster, or in a second or third rack. */
function affectsNewLocation(newAlerts: readonly FiredAlert[], knownAlerts: readonly FiredAlert[]): boolean {
  const hasNew = (label: string, max: number) => {
    const locations = new Set(knownAlerts.flatMap(({ labels }) => labels[label] ?? []));
    return (
      locations.size < max &&
      newAlerts.some(({ labels: { [label]: name } }) => name !== undefined && !locations.has(name))
    );
  };
  return (
    hasNew("cluster", Number.POSITIVE_INFINITY) ||
    hasNew("room", Number.POSITIVE_INFINITY) ||
    hasNew("rack", URGENT_RACKS_MAX)
  );
}

/** Returns the keys of the alerts' hosts. Each alert without a host gets its own key. */
function getHostKeys(alerts: readonly FiredAlert[]): Set<string> {
  const getKey = ({ cluster = "", host, ...others }: AlertLabels) =>
    host === undefined ? alertKey({ cluster, ...others }) : `${cluster}\0${host}`;
  return new Set(alerts.map(({ labels }) => getKey(labels)));
}

function getFirstFiredMs(alerts: readonly FiredAlert[]): number {
  return alerts.reduce((earliestMs, { firedAtMs }) => Math.min(earliestMs, firedAtMs), Number.POSITIVE_INFINITY);
}

/**
 * Returns the time at which the incident is considered resolved, based on the alerts that were reported to the
 * receiver.
 */
function getEndMs({ ended, pauseMs }: Incident, notified: ReceiverState, timing: Timing): number {
  const { known, isFlapping, lastMs } = notified;
  let clearedMs = 0;
  for (const { alert, endedAtMs } of ended.values()) {
    if (known.has(alert.joined)) clearedMs = Math.max(clearedMs, endedAtMs);
  }
  // Receivers that already know about the flapping are not notified each time the incident clears.
  const calmMs = Math.max(timing.calmForMs, Math.min(2 * pauseMs, timing.returnMs));
  if (isFlapping) return clearedMs + calmMs;
  // If the last report is still queued, the end replaces it at once, so that it does not arrive as stale news.
  return clearedMs + (getDeliveredMs(notified) < lastMs ? 0 : timing.clearedForMs);
}
