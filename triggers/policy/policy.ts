/**
 * Decides who is notified of which incident, and when. It compares what each receiver knows with the current state instead of
 * reacting to events, so the end of a silence, a new receiver and a restart need no rules of their own.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { clockText } from "../../core/chart/time-zone.js";
import type { Alert, Audience, Notice, Severity } from "../../core/model/alerts/alert.js";
import { alertKey, hostKey } from "../../core/model/alerts/alert-place.js";
import { COMMON_PLACE_LENGTH_MAX, commonPlace } from "../../core/model/alerts/common-place.js";
import type { Acknowledgement, IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { AlertStates } from "../state/alert-states.js";
import type { Transaction } from "../state/alert-store.js";
import {
  type FiredAlert,
  type Incident,
  type IncidentReport,
  incidentSubject,
  type Notification,
} from "../state/incident.js";
import { coveredHosts, type Filtered, filterText, type Silence } from "../state/silence.js";
import { Outlook, type Plan } from "./outlook.js";
import { clusterOf, commandSummary, notesAbout, reportOf, smallestPlace } from "./report.js";
import { type Routes, soonest, withPeople } from "./routes.js";
import type { PolicySettings } from "./settings.js";
import { worst } from "./suppression.js";
import { weeklyReport } from "./weekly-report.js";

/** Enough to find the commands of an incident, which run within minutes of an alert. */
const EVENTS_LOOKED_AT = 1_000;

const NOTHING_DUE: ReadonlyMap<FiredAlert, number> = new Map();

/** Triggers for hosts that are lost together: their place says more than their names. */
const TOGETHER = new Set(["place-silent", "cluster-down"]);

/**
 * The last notifications that a receiver may get in an hour, and all later ones, are digests of several incidents, 15 minutes
 * apart, or one minute if there is critical news.
 */
const DIGESTS = 4;
const URGENT_MS = 60_000;

/** Kinds of reports about alerts that the receiver does not know, or believes to be over. */
const NEWS = new Set<IncidentReport["kind"]>(["firing", "growing", "flapping", "escalated"]);

const isUrgent = ({ kind, severity }: Pick<IncidentReport, "kind" | "severity">) =>
  severity === "critical" && NEWS.has(kind);

export class Policy {
  readonly #options: PolicySettings;
  /** Time of the next check, epoch ms. */
  #nextMs = Number.POSITIVE_INFINITY;
  /** When the report after the one of fromMs is due. */
  #week: { readonly fromMs: number; readonly dueMs: number } | undefined;
  /** Routes by severity, cached because they depend on nothing that changes. */
  readonly #routes = new WeakMap<Filtered, Map<string, Routes>>();

  constructor(options: PolicySettings) {
    this.#options = options;
  }

  /** @returns the new notifications, and the time of the next check, epoch ms */
  run(transaction: Transaction): { readonly notifications: readonly string[]; readonly nextMs: number } {
    const { states, nowMs } = transaction;
    this.#nextMs = Number.POSITIVE_INFINITY;
    this.#expire(transaction);
    const outlook = this.#outlook(states, nowMs);
    this.#closeIncidents(transaction, outlook);
    const notifications = [
      ...[...this.#due(states, nowMs, outlook)].flatMap(([receiver, reports]) =>
        this.#send(transaction, receiver, reports),
      ),
      ...this.#reportWeek(transaction),
    ];
    return { notifications, nextMs: this.#nextMs };
  }

  /** Ends silences and acknowledgements that have expired, and acknowledgements of incidents that got worse. */
  #expire(transaction: Transaction): void {
    const { states, nowMs } = transaction;
    for (const { id, untilMs } of [...states.silences.values()]) {
      if (this.#isPast(untilMs, nowMs)) transaction.add({ k: "silence-ended", id, expiredMs: nowMs });
    }
    for (const incident of states.incidents.values()) {
      const { id, acknowledgement } = incident;
      if (acknowledgement === undefined) continue;
      const { by, untilMs } = acknowledgement;
      const worse = worseThan(incident, states);
      if (worse !== undefined) {
        const message = `the acknowledgement by ${by} ended: ${worse.trigger} fired on ${worse.labels["host"]}`;
        transaction.event("acknowledged", incidentSubject(incident), message, { by, ended: "true" });
      }
      if (worse !== undefined || (untilMs > 0 && this.#isPast(untilMs, nowMs))) {
        transaction.add({ k: "acknowledged", id, ...(worse === undefined && { expiredMs: nowMs }) });
      }
    }
  }

  /** Closes incidents that cleared long ago and whose end has been reported. */
  #closeIncidents(transaction: Transaction, outlook: Outlook): void {
    const { states, nowMs } = transaction;
    for (const incident of [...states.incidents.values()]) {
      const { id, clearedMs } = incident;
      if (clearedMs === 0 || this.#options.isAwaited(id)) continue;
      const isReported = outlook.plansOf(incident).every(({ reports }) => reports.length === 0);
      if (isReported && this.#isPast(clearedMs + this.#options.timing.returnMs, nowMs)) {
        transaction.add({ k: "incident-closed", id });
        for (const note of [...states.openNotes.values()].filter(({ incident }) => incident === id)) {
          transaction.add({ k: "note", note: { ...note, closedMs: nowMs } });
        }
      }
    }
  }

  #due(states: AlertStates, nowMs: number, outlook: Outlook): Map<string, IncidentReport[]> {
    const due = new Map<string, IncidentReport[]>();
    for (const incident of states.incidents.values()) {
      for (const plan of outlook.plansOf(incident)) {
        const heldUntilMs = this.#heldUntilMs(plan, nowMs);
        const next = plan.reports.find(({ atMs }) => this.#isPast(Math.max(atMs, heldUntilMs), nowMs));
        if (next === undefined) continue;
        const { receiver, escalated } = plan;
        const report = { ...reportOf(next, incident, plan), ...escalated.othersIn(next.kind, receiver) };
        getOrInsert(due, receiver, () => []).push(this.#completed(report, states, nowMs));
      }
    }
    return due;
  }

  /** Quiet hours delay notifications that are not critical. */
  #heldUntilMs({ isCritical }: Plan, nowMs: number): number {
    return isCritical ? 0 : (this.#options.quietHours?.activeUntilMs(nowMs) ?? 0);
  }

  /**
   * Incidents for pages and the terminal: firing ones first, then the newest.
   * @param silences replace the current ones
   */
  incidents(states: AlertStates, nowMs: number, silences?: Iterable<Silence>): IncidentStatus[] {
    const outlook = this.#outlook(states, nowMs, silences);
    const statuses = [...states.incidents.values()].map((incident) => this.#statusOf(incident, states, outlook, nowMs));
    return statuses.sort(
      (a, b) => Number(a.clearedMs > 0) - Number(b.clearedMs > 0) || b.openedMs - a.openedMs || (a.id < b.id ? -1 : 1),
    );
  }

  /** @returns a function that tells who is notified of an alert, and when, or why nobody is */
  audience(states: AlertStates, nowMs: number): (alert: Alert, firesAtMs: number) => Audience {
    const outlook = this.#outlook(states, nowMs);
    const { receivers, timing, weekly } = this.#options;
    const weeklyMs = weekly.nextMs(nowMs) ?? 0;
    /** Calculated for all alerts of a plan at once, because there may be 10,000. */
    const due = new Map<Plan, ReadonlyMap<FiredAlert, number>>();
    const dueOf = (incident: Incident, receiver: string): ReadonlyMap<FiredAlert, number> => {
      const plan = outlook.plansOf(incident).find((one) => one.receiver === receiver);
      if (plan === undefined) return NOTHING_DUE;
      return getOrInsert(due, plan, () => {
        const next = this.#upcoming(plan, states, nowMs).find(({ kind }) => kind !== "acknowledged");
        return new Map(next === undefined ? [] : plan.shown.map((alert) => [alert, next.atMs]));
      });
    };
    return (alert, firesAtMs) => {
      if (receivers.size === 0) return { notices: [], held: "no receivers are configured" };
      const incident = states.incidents.get(alert.incident);
      const fired = incident?.firing.get(alertKey(alert.labels));
      const { sending: routes } =
        fired === undefined ? this.#routesOf(alert, alert.severity, nowMs) : outlook.routesOf(fired);
      const names = [...new Set([...routes.keys(), ...(incident?.notified.keys() ?? [])])];
      const notices = names.flatMap((receiver): Notice[] => {
        const sentMs = incident?.notified.get(receiver)?.known.get(fired?.joined ?? 0);
        if (sentMs !== undefined) return [{ receiver, state: "sent", atMs: sentMs }];
        const sending = routes.get(receiver) ?? "never";
        if (sending === "weekly") return [{ receiver, state: "weekly", atMs: weeklyMs }];
        if (sending === "never") return [];
        if (incident === undefined || fired === undefined) {
          return [{ receiver, state: "due", atMs: Math.max(firesAtMs, nowMs) + timing.groupWaitMs }];
        }
        const atMs = dueOf(incident, receiver).get(fired);
        return atMs === undefined ? [] : [{ receiver, state: "due", atMs }];
      });
      const reason = fired === undefined ? "" : this.#reasonOf(fired, outlook);
      if (reason !== "") return { notices, held: reason };
      return notices.length > 0 ? { notices } : { notices, held: `${alert.severity}, only shown here` };
    };
  }

  /** Alerts of a trigger whose notifications are not suppressed by silences, maintenance, causes or acknowledgements. */
  reportable(trigger: string, states: AlertStates, nowMs: number): FiredAlert[] {
    if (this.#options.quietHours?.activeUntilMs(nowMs) !== undefined) return [];
    const outlook = this.#outlook(states, nowMs);
    return [...states.incidents.values()]
      .filter((incident) => incident.trigger === trigger)
      .flatMap(({ firing }) => [...firing.values()].filter((alert) => outlook.reasonOf(alert) === ""));
  }

  /** Silences for pages and the terminal; those that end first come first. */
  silences(states: AlertStates, nowMs: number): SilenceStatus[] {
    const firing = [...states.incidents.values()].flatMap((incident) => [...incident.firing.values()]);
    return this.allSilences(states, nowMs)
      .sort((a, b) => a.untilMs - b.untilMs)
      .map((silence) => {
        const { id, kind, filter, fromMs, untilMs, by, why } = silence;
        const hidden = firing.filter((alert) => fromMs <= nowMs && this.#options.suppression.matches(silence, alert));
        const what = filterText(filter);
        return { id, kind, what, fromMs, untilMs, by, why, firing: hidden.length, ...coveredHosts(filter) };
      });
  }

  /** Includes maintenance from the configuration. */
  allSilences(states: AlertStates, nowMs: number): Silence[] {
    return [...states.silences.values(), ...this.#options.suppression.configured(nowMs)];
  }

  #outlook(states: AlertStates, nowMs: number, silences?: Iterable<Silence>): Outlook {
    const { timing, receivers, chats, suppression, duty } = this.#options;
    const options = {
      timing,
      receivers,
      chats,
      routesOf: (alert: FiredAlert, severity: Severity) => this.#routesOf(alert, severity, nowMs),
      peopleOf: (receiver: string) => duty?.peopleOf(receiver, nowMs) ?? [receiver],
    };
    return new Outlook(options, states, suppression.at(states, nowMs, silences), nowMs);
  }

  #routesOf(alert: Filtered, severity: Severity, nowMs: number): Routes {
    const { findRoutes, triggers, duty } = this.#options;
    const known = getOrInsert(this.#routes, alert, () => new Map<string, Routes>());
    const routes = getOrInsert(known, severity, () => findRoutes(alert, severity, triggers.get(alert.trigger)));
    return duty === undefined ? routes : withPeople(routes, (receiver) => duty.peopleOf(receiver, nowMs));
  }

  #statusOf(incident: Incident, states: AlertStates, outlook: Outlook, nowMs: number): IncidentStatus {
    const { id, version, trigger, severity, forMs, total, returns, openedMs, clearedMs } = incident;
    const { condition } = this.#options.triggers.get(trigger) ?? incident;
    const firing = [...incident.firing.values()];
    const alerts = firing.length > 0 ? firing : [...incident.ended.values()].map(({ alert }) => alert);
    const labels = alerts.map((alert) => alert.labels);
    const { covers = [], ...acknowledgement } = incident.acknowledgement ?? {};
    const covered = new Set(covers);
    const acknowledged = firing.filter(({ joined }) => covered.has(joined));
    const silenced = acknowledged.map((alert) => outlook.silenceOn(alert)).find((reason) => reason !== "");
    const reasons = new Map<string, number>();
    for (const alert of firing.filter(({ joined }) => !covered.has(joined))) {
      const reason = this.#reasonOf(alert, outlook);
      if (reason !== "") reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
    }
    const [next] = outlook
      .plansOf(incident)
      .flatMap((plan) => this.#upcoming(plan, states, nowMs))
      .sort((a, b) => a.atMs - b.atMs);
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
      cluster: clusterOf(labels),
      place: printable(commonPlace(labels), COMMON_PLACE_LENGTH_MAX),
      firing: firing.length,
      sending: soonest(alerts.flatMap((alert) => [...outlook.routesOf(alert).sending.values()])),
      ...(incident.acknowledgement !== undefined && {
        acknowledgement: {
          ...(acknowledgement as Acknowledgement),
          covered: acknowledged.length,
          ...(silenced !== undefined && { silenced }),
        },
      }),
      notified: [...incident.notified].map(([receiver, { lastMs, state }]) => ({
        receiver,
        lastMs,
        isEnded: state === "ended",
      })),
      ...(next === undefined ? {} : { next }),
      suppressed: [...reasons].map(([reason, count]) => ({ reason, count })),
    };
  }

  /** @returns why the alert is not reported; "" if it is, or would be if it were important enough */
  #reasonOf(alert: FiredAlert, outlook: Outlook): string {
    const receivers = [...outlook.routesOf(alert).sending].flatMap(([name, sending]) =>
      sending === "at-once" ? [name] : [],
    );
    if (receivers.length === 0) return outlook.reasonOf(alert);
    const reasons = receivers.map((receiver) => outlook.reasonFor(alert, receiver));
    return reasons.includes("") ? "" : (reasons[0] as string);
  }

  /** The plan's reports, delayed by quiet hours and the hourly limit. */
  #upcoming(plan: Plan, states: AlertStates, nowMs: number): NonNullable<IncidentStatus["next"]>[] {
    const { receiver, severity } = plan;
    return plan.reports
      .map(({ kind, atMs }) => {
        const { freeMs } = this.#hourOf(receiver, states, nowMs, isUrgent({ kind, severity }));
        return { receiver, kind, atMs: Math.max(atMs, this.#heldUntilMs(plan, nowMs), freeMs) };
      })
      .sort((a, b) => a.atMs - b.atMs);
  }

  /** Adds notes, the outcome of commands, the runbook, and the place of hosts that went silent together. */
  #completed(report: IncidentReport, { events }: AlertStates, nowMs: number): IncidentReport {
    const { triggers, hosts, openNotes, timezone } = this.#options;
    const notes = notesAbout(report, openNotes(), (timeMs) => clockText(timeMs, nowMs, timezone));
    const { run = [], runbook = "", condition = report.condition } = triggers.get(report.trigger) ?? {};
    const about = events.newest(EVENTS_LOOKED_AT).filter(({ incident }) => incident === report.incident);
    const commands = run.length === 0 ? [] : commandSummary(about);
    const isPlace = TOGETHER.has(report.trigger) && report.kind !== "command";
    const silent = isPlace
      ? smallestPlace(
          report.items.map(({ labels }) => labels),
          hosts(),
        )
      : undefined;
    return {
      ...report,
      condition,
      ...(notes.length === 0 ? {} : { notes }),
      ...(commands.length === 0 ? {} : { commands }),
      ...(runbook === "" ? {} : { runbook }),
      ...(silent !== undefined && { silent: printableName(silent) }),
    };
  }

  /** Sends the weekly report, which includes alerts without a notification of their own. */
  #reportWeek(transaction: Transaction): string[] {
    const { states, nowMs } = transaction;
    const { weekly, timezone, receivers } = this.#options;
    const fromMs = states.reportedMs;
    // Calculated once a week, because the calendar is slow.
    if (this.#week?.fromMs !== fromMs)
      this.#week = { fromMs, dueMs: weekly.nextMs(fromMs) ?? Number.POSITIVE_INFINITY };
    if (fromMs > 0 && !this.#isPast(this.#week.dueMs, nowMs)) return [];
    transaction.add({ k: "report", timeMs: nowMs });
    // The first week begins now.
    if (fromMs === 0) return [];
    const events = states.events.all().filter(({ trigger, timeMs }) => trigger !== "" && timeMs >= fromMs);
    const open = this.incidents(states, nowMs).filter(({ clearedMs }) => clearedMs === 0);
    return [...receivers].flatMap((receiver) => {
      const isFor = (alert: Filtered & { readonly severity: Severity }) => {
        const sending = this.#routesOf(alert, alert.severity, nowMs).sending.get(receiver);
        return sending !== undefined && sending !== "never";
      };
      const own = open.filter(({ id }) => [...(states.incidents.get(id)?.firing.values() ?? [])].some(isFor));
      const letter = weeklyReport({ fromMs, toMs: nowMs, events: events.filter(isFor), open: own, timezone });
      if (letter === undefined) return [];
      const notification = { ...notificationOf(transaction, receiver, []), letter };
      transaction.add({ k: "notification", notification });
      return [notification.id];
    });
  }

  /** Sends one notification per incident until the hourly limit is near, then digests. */
  #send(transaction: Transaction, receiver: string, reports: readonly IncidentReport[]): string[] {
    const { states, nowMs } = transaction;
    const isCritical = ({ severity }: IncidentReport) => severity === "critical";
    const waiting = [...reports.filter(isCritical), ...reports.filter((report) => !isCritical(report))];
    const sent: string[] = [];
    while (waiting.length > 0) {
      const { isDigest, freeMs } = this.#hourOf(receiver, states, nowMs, waiting.some(isUrgent));
      if (!this.#isPast(freeMs, nowMs)) break;
      const together = waiting.splice(0, isDigest ? waiting.length : 1);
      const notification = notificationOf(transaction, receiver, together);
      transaction.add({ k: "notification", notification });
      sent.push(notification.id);
    }
    // The notification may have consequences.
    if (sent.length > 0) this.#wakeAt(nowMs);
    return sent;
  }

  /** The state of the hourly limit: whether the next notification is a digest, and when it may be sent. */
  #hourOf(receiver: string, { recent }: AlertStates, nowMs: number, hurries: boolean) {
    const { perHour } = this.#options;
    const sent = (recent.get(receiver) ?? []).filter((timeMs) => nowMs - timeMs < HOUR_MS);
    const digests = sent.length - (perHour - DIGESTS);
    const pauseMs = hurries ? URGENT_MS : HOUR_MS / DIGESTS;
    return { isDigest: digests >= 0, freeMs: digests > 0 ? (sent.at(-1) ?? 0) + pauseMs : 0 };
  }

  /** Whether the time has passed. If not, a check is scheduled for it. */
  #isPast(timeMs: number, nowMs: number): boolean {
    if (timeMs > nowMs) this.#wakeAt(timeMs);
    return timeMs <= nowMs;
  }

  #wakeAt(timeMs: number): void {
    this.#nextMs = Math.min(this.#nextMs, timeMs);
  }
}

/** @returns a more severe alert that fired on one of the incident's hosts after the acknowledgement */
function worseThan(incident: Incident, states: AlertStates): FiredAlert | undefined {
  const { acknowledgement, severity, firing } = incident;
  if (acknowledgement === undefined || severity === "critical") return undefined;
  const covers = new Set(acknowledgement.covers);
  const hosts = new Set(
    [...firing.values()].filter(({ joined }) => covers.has(joined)).map(({ labels }) => hostKey(labels)),
  );
  for (const other of states.incidents.values()) {
    if (worst([severity, other.severity]) === severity) continue;
    for (const alert of other.firing.values()) {
      const isNew = alert.firedAtMs > acknowledgement.atMs && alert.labels["host"] !== undefined;
      if (isNew && hosts.has(hostKey(alert.labels))) return alert;
    }
  }
  return undefined;
}

function notificationOf(
  { states, nowMs }: Transaction,
  receiver: string,
  reports: readonly IncidentReport[],
): Notification {
  const [first] = reports;
  const isSingle = reports.length === 1 && first !== undefined;
  const about = isSingle ? [first.incident, first.kind] : ["digest"];
  const id = [...about, nowMs.toString(36), receiver].join("-");
  const thread = isSingle ? states.incidents.get(first.incident)?.notified.get(receiver)?.first : undefined;
  return { id, thread: thread ?? id, receiver, createdMs: nowMs, reports, unrecorded: false };
}
