import { getOrInsert } from "../../core/base/maps.js";
import { printable } from "../../core/base/printable.js";
import { formatLocalTime } from "../../core/chart/time-zone.js";
import type { Alert, AlertLabels, Audience, Notice, Severity } from "../../core/model/alerts/alert.js";
import { alertKey, hostKey } from "../../core/model/alerts/alert-location.js";
import { COMMON_LOCATION_LENGTH_MAX, formatCommonLocation } from "../../core/model/alerts/common-location.js";
import {
  type Acknowledgement,
  formatAcknowledgement,
  type IncidentStatus,
  type SilenceStatus,
} from "../../core/model/alerts/incident.js";
import { isDrainReason } from "../../core/model/alerts/note.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { isHostSilentEvidence } from "../notify/findings.js";
import type { AlertStates } from "../state/alert-states.js";
import type { Transaction } from "../state/alert-store.js";
import {
  type FiredAlert,
  type Incident,
  type IncidentReport,
  type Notification,
  toIncidentSubject,
} from "../state/incident.js";
import { type FilterableAlert, formatFilter, getCoveredHosts, type Silence } from "../state/silence.js";
import { describeOutOfService, listReportedAlerts } from "./out-of-service.js";
import { Outages } from "./outage.js";
import { Outlook, type Plan } from "./outlook.js";
import { buildReport, findCommonCluster, formatNotes, summarizeCommands } from "./report.js";
import { pickMostUrgent, RECEIVER_FAILING, type Routes, resolveRosters, routeAroundReceiver } from "./routes.js";
import type { PolicySettings } from "./settings.js";
import { getWorstSeverity, HOST_LOSS_TRIGGERS } from "./suppression.js";
import { sendChanges } from "./unpaced.js";
import { buildWeeklyReport } from "./weekly-report.js";

/**
 * Maximum number of events to scan for an incident's commands. This is enough because commands run within minutes of an
 * alert.
 */
const EVENTS_SCANNED_MAX = 1_000;

const NOTHING_DUE: ReadonlyMap<FiredAlert, number> = new Map();

/**
 * Number of notifications in each receiver's hourly limit that are reserved for digests. Once only this many remain,
 * incidents are batched into digests. Digests are sent 15 minutes apart, or one minute apart if there is a critical
 * update.
 */
const DIGESTS_PER_HOUR = 4;
const URGENT_DIGEST_INTERVAL_MS = 60_000;

/** Report kinds that announce alerts that are new to the receiver or were last reported as resolved. */
const NEWS_KINDS = new Set<IncidentReport["kind"]>(["firing", "growing", "flapping", "escalated"]);

const isUrgent = ({ kind, severity }: Pick<IncidentReport, "kind" | "severity">) =>
  severity === "critical" && NEWS_KINDS.has(kind);

/**
 * Decides who is notified of which incident, and when. Instead of reacting to events, the policy compares what each
 * receiver knows with the current state, so expired silences, new receivers and restarts need no special handling.
 */
export class Policy {
  readonly #options: PolicySettings;
  /** Time of the next check, epoch ms. */
  #nextMs = Number.POSITIVE_INFINITY;
  /** Cached due time of the weekly report that follows the one sent at fromMs. */
  #week: { readonly fromMs: number; readonly dueMs: number } | undefined;
  /**
   * Cached routes by alert and severity. The cache never needs to be invalidated, because the routing inputs do not
   * change.
   */
  readonly #routes = new WeakMap<FilterableAlert, Map<string, Routes>>();

  constructor(options: PolicySettings) {
    this.#options = options;
  }

  /** Creates the notifications that are due. Returns their ids and the time of the next check, epoch ms. */
  run(transaction: Transaction): { readonly notifications: readonly string[]; readonly nextMs: number } {
    const { states, nowMs } = transaction;
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.#expire(transaction);
    const outlook = this.#createOutlook(states, nowMs);
    const changes = sendChanges(transaction, outlook, this.#options);
    this.#closeIncidents(transaction, outlook);
    const notifications = [
      ...changes,
      ...[...this.#collectDueReports(states, nowMs, outlook)].flatMap(([receiver, reports]) =>
        this.#send(transaction, receiver, reports),
      ),
      ...this.#sendWeeklyReport(transaction),
    ];
    return { notifications, nextMs: this.#nextMs };
  }

  /** Removes expired silences, expired acknowledgements, and acknowledgements of incidents that have worsened. */
  #expire(transaction: Transaction): void {
    const { states, nowMs } = transaction;
    for (const { id, untilMs } of [...states.silences.values()]) {
      if (this.#isPast(untilMs, nowMs)) transaction.add({ k: "silence-ended", id, expiredMs: nowMs });
    }
    for (const incident of states.incidents.values()) {
      const { id, acknowledgement } = incident;
      if (acknowledgement === undefined) continue;
      const { by, untilMs } = acknowledgement;
      const worseAlert = findWorseAlert(incident, states);
      if (worseAlert !== undefined) {
        const message = `the acknowledgement by ${by} ended: ${worseAlert.trigger} fired on ${worseAlert.labels["host"]}`;
        transaction.event("acknowledged", toIncidentSubject(incident), message, { by, ended: "true" });
      }
      if (worseAlert !== undefined || (untilMs > 0 && this.#isPast(untilMs, nowMs))) {
        transaction.add({ k: "acknowledged", id, ...(worseAlert === undefined && { expiredMs: nowMs }) });
      }
    }
  }

  /** Closes incidents that cleared long ago and have no reports left to send. */
  #closeIncidents(transaction: Transaction, outlook: Outlook): void {
    const { states, nowMs } = transaction;
    for (const incident of [...states.incidents.values()]) {
      const { id, clearedMs } = incident;
      if (clearedMs === 0 || this.#options.isAwaited(id)) continue;
      const isReported = outlook.getPlans(incident).every(({ reports }) => reports.length === 0);
      if (isReported && this.#isPast(clearedMs + this.#options.timing.returnMs, nowMs)) {
        transaction.add({ k: "incident-closed", id });
        for (const note of [...states.openNotes.values()].filter(({ incident }) => incident === id)) {
          transaction.add({ k: "note", note: { ...note, closedMs: nowMs } });
        }
      }
    }
  }

  #collectDueReports(states: AlertStates, nowMs: number, outlook: Outlook): Map<string, IncidentReport[]> {
    const due = new Map<string, IncidentReport[]>();
    const outages = new Outages(states, this.#options.presence);
    for (const incident of states.incidents.values()) {
      for (const plan of outlook.getPlans(incident)) {
        const heldUntilMs = this.#getHeldUntilMs(plan, nowMs);
        const next = plan.reports.find(({ atMs }) => this.#isPast(Math.max(atMs, heldUntilMs), nowMs));
        if (next === undefined) continue;
        const { receiver, escalated } = plan;
        const report = {
          ...buildReport(next, incident, plan),
          ...escalated.describeOthers(next.kind, receiver),
          ...(escalated.isResponder(receiver) && { isResponder: true as const }),
        };
        const described = { ...report, ...outages.describeReport(incident, report) };
        getOrInsert(due, receiver, () => []).push(this.#enrichReport(described, states, outages, nowMs));
      }
    }
    return due;
  }

  /**
   * Returns the time until which quiet hours delay the plan's notifications, or 0 if there is no delay. Critical
   * notifications are never delayed.
   */
  #getHeldUntilMs({ isCritical, receiver }: Plan, nowMs: number): number {
    if (this.#options.unpaced.has(receiver)) return 0;
    return isCritical ? 0 : (this.#options.quietHours?.getPeriodEndMs(nowMs) ?? 0);
  }

  /**
   * Lists incidents for the web pages and the CLI, with firing incidents first and then the newest.
   * @param silences overrides the current silences
   */
  incidents(states: AlertStates, nowMs: number, silences?: Iterable<Silence>): IncidentStatus[] {
    const outlook = this.#createOutlook(states, nowMs, silences);
    const outages = new Outages(states, this.#options.presence);
    const statuses = [...states.incidents.values()].map((incident) =>
      this.#getStatus(incident, states, outlook, outages, nowMs),
    );
    return statuses.sort(
      (a, b) => Number(a.clearedMs > 0) - Number(b.clearedMs > 0) || b.openedMs - a.openedMs || (a.id < b.id ? -1 : 1),
    );
  }

  /** Creates a function that returns who is notified of an alert and when, or why nobody is notified. */
  createAudienceLookup(states: AlertStates, nowMs: number): (alert: Alert, firesAtMs: number) => Audience {
    const outlook = this.#createOutlook(states, nowMs);
    const { receivers, unpaced, timing, weekly } = this.#options;
    const weeklyMs = weekly.getNextStartMs(nowMs) ?? 0;
    /** Compute the due times for all of a plan's alerts at once, because there may be 10,000 of them. */
    const due = new Map<Plan, ReadonlyMap<FiredAlert, number>>();
    const getDueTimes = (incident: Incident, receiver: string): ReadonlyMap<FiredAlert, number> => {
      const plan = outlook.getPlans(incident).find((candidate) => candidate.receiver === receiver);
      if (plan === undefined) return NOTHING_DUE;
      return getOrInsert(due, plan, () => {
        const next = this.#listUpcoming(plan, states, nowMs).find(({ kind }) => kind !== "acknowledged");
        return new Map(next === undefined ? [] : plan.shown.map((alert) => [alert, next.atMs]));
      });
    };
    return (alert, firesAtMs) => {
      if (receivers.size === 0) return { notices: [], held: "no receivers are configured" };
      const incident = states.incidents.get(alert.incident);
      const fired = incident?.firing.get(alertKey(alert.labels));
      const { sending: routes } =
        fired === undefined ? this.#getRoutes(alert, alert.severity, nowMs) : outlook.getRoutes(fired);
      const reason = fired === undefined ? outlook.getSilenceReason(alert) : this.#getReason(fired, outlook);
      const names = [...new Set([...routes.keys(), ...(incident?.notified.keys() ?? [])])];
      const notices = names.flatMap((receiver): Notice[] => {
        const created = incident && fired && outlook.deliveries.listNotices(incident, fired, receiver);
        if (created !== undefined) return created;
        const sending = routes.get(receiver) ?? "never";
        if (sending === "weekly") return [{ receiver, state: "weekly", atMs: weeklyMs }];
        if (sending === "never") return [];
        if (incident === undefined || fired === undefined) {
          if (reason !== "") return [];
          const waitMs = unpaced.has(receiver) ? 0 : timing.groupWaitMs;
          return [{ receiver, state: "due", atMs: Math.max(firesAtMs, nowMs) + waitMs }];
        }
        const atMs = getDueTimes(incident, receiver).get(fired);
        return atMs === undefined ? [] : [{ receiver, state: "due", atMs }];
      });
      if (reason !== "") return { notices, held: reason };
      return notices.length > 0
        ? { notices }
        : { notices, held: `${alert.severity} alerts are displayed but not sent` };
    };
  }

  /**
   * Lists a trigger's alerts whose notifications are not suppressed by silences, maintenance, causes or
   * acknowledgements.
   */
  listReportable(trigger: string, states: AlertStates, nowMs: number): FiredAlert[] {
    if (this.#options.quietHours?.getPeriodEndMs(nowMs) !== undefined) return [];
    const outlook = this.#createOutlook(states, nowMs);
    return [...states.incidents.values()]
      .filter((incident) => incident.trigger === trigger)
      .flatMap(({ firing }) => [...firing.values()].filter((alert) => outlook.getSuppressionReason(alert) === ""));
  }

  /** Lists silences for the web pages and the CLI, sorted by end time. */
  silences(states: AlertStates, nowMs: number): SilenceStatus[] {
    const firing = [...states.incidents.values()].flatMap((incident) => [...incident.firing.values()]);
    return this.allSilences(states, nowMs)
      .sort((a, b) => a.untilMs - b.untilMs)
      .map((silence) => {
        const { id, kind, filter, fromMs, untilMs, by, why } = silence;
        const silencedAlerts = firing.filter(
          (alert) => fromMs <= nowMs && this.#options.suppression.matches(silence, alert),
        );
        const description = formatFilter(filter);
        return {
          id,
          kind,
          what: description,
          fromMs,
          untilMs,
          by,
          why,
          firing: silencedAlerts.length,
          ...getCoveredHosts(filter),
        };
      });
  }

  /** Lists all silences, including configured maintenance periods. */
  allSilences(states: AlertStates, nowMs: number): Silence[] {
    return [...states.silences.values(), ...this.#options.suppression.listConfigured(nowMs)];
  }

  #createOutlook(states: AlertStates, nowMs: number, silences?: Iterable<Silence>): Outlook {
    const { timing, receivers, chats, unpaced, suppression, duty } = this.#options;
    const options = {
      timing,
      receivers,
      chats,
      unpaced,
      getRoutes: (alert: FiredAlert, severity: Severity) => this.#getRoutes(alert, severity, nowMs),
      resolveReceiver: (receiver: string) => duty?.resolveReceiver(receiver, nowMs) ?? [receiver],
    };
    return new Outlook(options, states, suppression.at(states, nowMs, silences), nowMs);
  }

  #getRoutes(alert: FilterableAlert, severity: Severity, nowMs: number): Routes {
    const { findRoutes, triggers, duty, receivers, isPartlyFailing } = this.#options;
    const failing = alert.trigger === RECEIVER_FAILING ? alert.labels["receiver"] : undefined;
    if (failing !== undefined) {
      const isOffDuty = (receiver: string) => duty?.isOffDuty(receiver, nowMs) === true;
      return routeAroundReceiver(failing, receivers, { isOffDuty, isPartial: isPartlyFailing(failing) });
    }
    const known = getOrInsert(this.#routes, alert, () => new Map<string, Routes>());
    const routes = getOrInsert(known, severity, () => findRoutes(alert, severity, triggers.get(alert.trigger)));
    return duty === undefined ? routes : resolveRosters(routes, (receiver) => duty.resolveReceiver(receiver, nowMs));
  }

  #getStatus(
    incident: Incident,
    states: AlertStates,
    outlook: Outlook,
    outages: Outages,
    nowMs: number,
  ): IncidentStatus {
    const { id, version, trigger, severity, forMs, total, returns, openedMs, clearedMs } = incident;
    const { condition } = this.#options.triggers.get(trigger) ?? incident;
    const firing = [...incident.firing.values()];
    const alerts = firing.length > 0 ? firing : [...incident.ended.values()].map(({ alert }) => alert);
    const labels = alerts.map((alert) => alert.labels);
    const { covers = [], ...acknowledgement } = incident.acknowledgement ?? {};
    const covered = new Set(covers);
    const acknowledged = firing.filter(({ joined }) => covered.has(joined));
    const silenced = acknowledged.map((alert) => outlook.getSilenceReason(alert)).find((reason) => reason !== "");
    const reasons = new Map<string, number>();
    for (const alert of firing.filter(({ joined }) => !covered.has(joined))) {
      const reason = this.#getReason(alert, outlook);
      if (reason !== "") reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
    }
    const upcoming = outlook
      .getPlans(incident)
      .flatMap((plan) => this.#listUpcoming(plan, states, nowMs))
      .sort((a, b) => a.atMs - b.atMs);
    // The all-clear for someone whose alerts have ended must not hide a pending escalation of the others.
    const nextNews = upcoming.find(({ kind }) => kind !== "ended");
    const next = nextNews?.kind === "escalated" ? nextNews : upcoming[0];
    return {
      id,
      version,
      trigger,
      severity,
      condition,
      forMs,
      total,
      returns,
      openedMs,
      clearedMs,
      cluster: findCommonCluster(labels),
      place:
        outages.formatPlace(incident, alerts) ?? printable(formatCommonLocation(labels), COMMON_LOCATION_LENGTH_MAX),
      firing: firing.length,
      sending: pickMostUrgent(alerts.flatMap((alert) => [...outlook.getRoutes(alert).sending.values()])),
      ...(incident.acknowledgement !== undefined && {
        acknowledgement: {
          ...(acknowledgement as Acknowledgement),
          covered: acknowledged.length,
          ...(silenced !== undefined && { silenced }),
        },
      }),
      ...outlook.deliveries.summarize(incident),
      ...(next === undefined ? {} : { next }),
      suppressed: [...reasons].map(([reason, count]) => ({ reason, count })),
    };
  }

  /**
   * Returns why the alert is suppressed. Returns "" if the alert is reported, or if it is simply not routed to any
   * receiver for immediate delivery.
   */
  #getReason(alert: FiredAlert, outlook: Outlook): string {
    const routed = [...outlook.getRoutes(alert).sending];
    // If the alert is routed to people, report why they are not notified.
    const paced = routed.filter(([name]) => !this.#options.unpaced.has(name));
    const receivers = (paced.length > 0 ? paced : routed).flatMap(([name, sending]) =>
      sending === "at-once" ? [name] : [],
    );
    if (receivers.length === 0) return outlook.getSuppressionReason(alert);
    const reasons = receivers.map((receiver) => outlook.getReasonFor(alert, receiver));
    return reasons.includes("") ? "" : (reasons[0] as string);
  }

  /** Lists the plan's upcoming reports, taking into account delays from quiet hours and the hourly limit. */
  #listUpcoming(plan: Plan, states: AlertStates, nowMs: number): NonNullable<IncidentStatus["next"]>[] {
    const { receiver, severity } = plan;
    return plan.reports
      .map(({ kind, atMs }) => {
        const { freeMs } = this.#getRateLimit(receiver, states, nowMs, isUrgent({ kind, severity }));
        return { receiver, kind, atMs: Math.max(atMs, this.#getHeldUntilMs(plan, nowMs), freeMs) };
      })
      .sort((a, b) => a.atMs - b.atMs);
  }

  /**
   * Updates a report that could not be delivered on time to the current state of its incident, and mentions the delay.
   * @param queuedMs when the report was queued, epoch ms
   */
  refreshReport(report: IncidentReport, queuedMs: number, states: AlertStates, nowMs: number): IncidentReport {
    // What other receivers knew at the time is out of date.
    const { before: _before, escalatedTo: _escalatedTo, ...original } = report;
    const { kind, severity, suppressed, problems } = report;
    const formatTime = (timeMs: number) => formatLocalTime(timeMs, nowMs, this.#options.timezone);
    const notes = [`This notification is late: it could not be delivered at ${formatTime(queuedMs)}.`];
    const incident = states.incidents.get(report.incident);
    let current: IncidentReport = original;
    if (incident !== undefined && (NEWS_KINDS.has(kind) || kind === "reminder")) {
      const alerts = new Set(report.alerts);
      const shown = [...incident.firing.values()].filter(({ joined }) => alerts.has(joined));
      const { acknowledgement } = incident;
      if (acknowledgement !== undefined) notes.push(`It has been ${formatAcknowledgement(acknowledgement)}.`);
      if (shown.length === 0) notes.push("It is not firing at the moment.");
      else if (shown.length < alerts.size) {
        const view = { notified: undefined, shown, severity, isCritical: false, reasons: new Map(), problems: [] };
        const outages = new Outages(states, this.#options.presence);
        const rebuilt = this.#enrichReport(buildReport({ kind, atMs: nowMs }, incident, view), states, outages, nowMs);
        const outage = outages.describeReport(incident, rebuilt);
        current = { ...rebuilt, ...outage, suppressed, ...(problems && { problems }) };
      }
    }
    return { ...current, notes: [...notes, ...(current.notes ?? [])] };
  }

  /** Lists the people's receivers that the routes name for a report, and that were never notified of its incident. */
  listUninformed({ trigger, severity, items, incident }: IncidentReport, states: AlertStates, nowMs: number): string[] {
    const routed = items.flatMap((item) => [...this.#getRoutes({ ...item, trigger }, severity, nowMs).sending]);
    const names = new Set(routed.flatMap(([name, sending]) => (sending === "at-once" ? [name] : [])));
    const notified = states.incidents.get(incident)?.notified;
    return [...names].filter((name) => !this.#options.unpaced.has(name) && notified?.has(name) !== true);
  }

  /** Adds notes, the start of each silence, the outcome of commands and the runbook. */
  #enrichReport(
    report: IncidentReport,
    { events, incidents }: AlertStates,
    outages: Outages,
    nowMs: number,
  ): IncidentReport {
    const { triggers, openNotes, findNode, timezone } = this.#options;
    const formatTime = (timeMs: number) => formatLocalTime(timeMs, nowMs, timezone);
    const alerts = listReportedAlerts(report, incidents.get(report.incident));
    const isEnded = report.kind === "ended";
    // A report about silent hosts need not repeat that they are silent.
    const isObvious = !isEnded && HOST_LOSS_TRIGGERS.includes(report.trigger);
    const isSilent = (labels: AlertLabels) => !isObvious && outages.getSilentSinceMs(labels) !== undefined;
    const { lines, stillOut } = describeOutOfService(alerts, isEnded, { findNode, isSilent }, formatTime);
    const items = report.items.map((item) => {
      const isAboutSilence = item.endedAtMs === 0 && isHostSilentEvidence(item.evidence);
      const heardMs = isAboutSilence ? outages.getSilentSinceMs(item.labels) : undefined;
      return heardMs === undefined ? item : { ...item, heardMs };
    });
    const userNotes = openNotes().filter((note) => !isDrainReason(note));
    const notes = [...lines, ...formatNotes(report, userNotes, formatTime)];
    const { run = [], runbook = "", condition = report.condition } = triggers.get(report.trigger) ?? {};
    const incidentEvents = events.newest(EVENTS_SCANNED_MAX).filter(({ incident }) => incident === report.incident);
    const commands = run.length === 0 ? [] : summarizeCommands(incidentEvents);
    return {
      ...report,
      items,
      condition,
      ...(notes.length === 0 ? {} : { notes }),
      ...(stillOut !== undefined && { stillOut }),
      ...(commands.length === 0 ? {} : { commands }),
      ...(runbook === "" ? {} : { runbook }),
    };
  }

  /** Sends the weekly report, which includes alerts that were not reported individually. */
  #sendWeeklyReport(transaction: Transaction): string[] {
    const { states, nowMs } = transaction;
    const { weekly, timezone, receivers, unpaced, findNode } = this.#options;
    const fromMs = states.reportedMs;
    // Compute the due time only once a week, because calendar lookups are slow.
    if (this.#week?.fromMs !== fromMs)
      this.#week = { fromMs, dueMs: weekly.getNextStartMs(fromMs) ?? Number.POSITIVE_INFINITY };
    if (fromMs > 0 && !this.#isPast(this.#week.dueMs, nowMs)) return [];
    transaction.add({ k: "report", timeMs: nowMs });
    // On the first run, start the first weekly period without sending a report.
    if (fromMs === 0) return [];
    const events = states.events.all().filter(({ trigger, timeMs }) => trigger !== "" && timeMs >= fromMs);
    const open = this.incidents(states, nowMs).filter(({ clearedMs }) => clearedMs === 0);
    const outages = new Outages(states, this.#options.presence);
    const hosts = { findNode, isSilent: (labels: AlertLabels) => outages.getSilentSinceMs(labels) !== undefined };
    const describeHosts = (id: string) => {
      const alerts = [...(states.incidents.get(id)?.firing.values() ?? [])];
      return describeOutOfService(alerts, false, hosts, (timeMs) => formatLocalTime(timeMs, nowMs, timezone)).lines;
    };
    return [...receivers].flatMap((receiver) => {
      if (unpaced.has(receiver)) return [];
      const isForReceiver = (alert: FilterableAlert & { readonly severity: Severity }) => {
        const sending = this.#getRoutes(alert, alert.severity, nowMs).sending.get(receiver);
        return sending !== undefined && sending !== "never";
      };
      const receiverIncidents = open.filter(({ id }) =>
        [...(states.incidents.get(id)?.firing.values() ?? [])].some(isForReceiver),
      );
      const plainMessage = buildWeeklyReport({
        fromMs,
        toMs: nowMs,
        events: events.filter(isForReceiver),
        open: receiverIncidents,
        describeHosts,
        timezone,
      });
      if (plainMessage === undefined) return [];
      const notification = { ...createNotification(transaction, receiver, []), letter: plainMessage };
      transaction.add({ k: "notification", notification });
      return [notification.id];
    });
  }

  /** Sends one notification per incident, switching to digests as the hourly limit approaches. */
  #send(transaction: Transaction, receiver: string, reports: readonly IncidentReport[]): string[] {
    const { states, nowMs } = transaction;
    const isCritical = ({ severity }: IncidentReport) => severity === "critical";
    const waiting = [...reports.filter(isCritical), ...reports.filter((report) => !isCritical(report))];
    const sent: string[] = [];
    while (waiting.length > 0) {
      const { isDigest, freeMs } = this.#getRateLimit(receiver, states, nowMs, waiting.some(isUrgent));
      if (!this.#isPast(freeMs, nowMs)) break;
      const batch = waiting.splice(0, isDigest ? waiting.length : 1);
      const notification = createNotification(transaction, receiver, batch);
      transaction.add({ k: "notification", notification });
      sent.push(notification.id);
    }
    // Sending a notification may make others due, so check again immediately.
    if (sent.length > 0) this.#wakeAt(nowMs);
    return sent;
  }

  /** Returns the state of the hourly limit: whether the next notification is a digest, and when it may be sent. */
  #getRateLimit(receiver: string, { recent }: AlertStates, nowMs: number, hasUrgentNews: boolean) {
    const { perHour, unpaced } = this.#options;
    if (unpaced.has(receiver)) return { isDigest: false, freeMs: 0 };
    const sent = (recent.get(receiver) ?? []).filter((timeMs) => nowMs - timeMs < HOUR_MS);
    const digests = sent.length - (perHour - DIGESTS_PER_HOUR);
    const pauseMs = hasUrgentNews ? URGENT_DIGEST_INTERVAL_MS : HOUR_MS / DIGESTS_PER_HOUR;
    return { isDigest: digests >= 0, freeMs: digests > 0 ? (sent.at(-1) ?? 0) + pauseMs : 0 };
  }

  /** Whether the given time has passed. If it has not, schedules a check for that time. */
  #isPast(timeMs: number, nowMs: number): boolean {
    if (timeMs > nowMs) this.#wakeAt(timeMs);
    return timeMs <= nowMs;
  }

  #wakeAt(timeMs: number): void {
    this.#nextMs = Math.min(this.#nextMs, timeMs);
  }
}

/** Finds a more severe alert that fired on one of the incident's hosts after the acknowledgement. */
function findWorseAlert(incident: Incident, states: AlertStates): FiredAlert | undefined {
  const { acknowledgement, severity, firing } = incident;
  if (acknowledgement === undefined || severity === "critical") return undefined;
  const covers = new Set(acknowledgement.covers);
  const hosts = new Set(
    [...firing.values()].filter(({ joined }) => covers.has(joined)).map(({ labels }) => hostKey(labels)),
  );
  for (const other of states.incidents.values()) {
    if (getWorstSeverity([severity, other.severity]) === severity) continue;
    for (const alert of other.firing.values()) {
      const isNew = alert.firedAtMs > acknowledgement.atMs && alert.labels["host"] !== undefined;
      if (isNew && hosts.has(hostKey(alert.labels))) return alert;
    }
  }
  return undefined;
}

function createNotification(
  { states, nowMs }: Transaction,
  receiver: string,
  reports: readonly IncidentReport[],
): Notification {
  const [first] = reports;
  const isSingle = reports.length === 1 && first !== undefined;
  const idParts = isSingle ? [first.incident, first.kind] : ["digest"];
  const id = [...idParts, nowMs.toString(36), receiver].join("-");
  const thread = isSingle ? states.incidents.get(first.incident)?.notified.get(receiver)?.first : undefined;
  return { id, thread: thread ?? id, receiver, createdMs: nowMs, reports, unrecorded: false };
}
