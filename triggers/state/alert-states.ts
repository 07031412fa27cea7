import { GrateError } from "../../core/base/errors.js";
import { getOrInsert, setAndEvictOldest } from "../../core/base/maps.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import { isOpen, type Note } from "../../core/model/alerts/note.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { CommandStates } from "./command-states.js";
import { EventRing } from "./event-feed.js";
import {
  type CommandProblem,
  type DeliveryFailure,
  type EndedAlert,
  type FiredAlert,
  getDeliveredMs,
  type Incident,
  type IncidentRecord,
  type IncidentReport,
  isFirstReport,
  type Notification,
} from "./incident.js";
import { type CompletedRequest, JOURNAL_VERSION, type JournalRecord } from "./journal-records.js";
import type { ReceiverFailure } from "./receiver-failure.js";
import { compileAlertFilter, type Silence } from "./silence.js";

interface Pending {
  readonly state: "pending";
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly condition: string;
  /** When the condition became true, epoch ms. */
  readonly activeAtMs: number;
}

export interface Firing {
  readonly state: "firing";
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly alert: FiredAlert;
}

/** A pending or firing series in a trigger's result. */
export type ActiveAlert = Pending | Firing;

const NONE: ReadonlyMap<string, ActiveAlert> = new Map();

/** Maximum number of command problems retained per incident. The history contains all of them. */
const PROBLEMS_MAX = 1_000;

/**
 * Maximum number of ended alerts retained per incident. The oldest are dropped, because new host names can keep
 * appearing indefinitely.
 */
export const ENDED_MAX = 20_000;

/** Maximum number of closed notes retained. Older ones are available only in the history. */
const CLOSED_NOTES_MAX = 200;

/** Maximum number of requests retained. Retries happen within minutes, so older requests can be discarded. */
const REQUESTS_MAX = 5_000;

/**
 * Holds alerts, incidents, silences, unfinished notifications and commands, and the latest events. This state is
 * changed only by journal entries, both live and during replay, so a restart restores it exactly.
 */
export class AlertStates {
  /** Sequence number of the latest event. */
  sequence = 0;
  readonly events = new EventRing();
  /** Time of the last recorded evaluation with pending alerts, epoch ms. */
  evaluatedMs = 0;
  /** Time of the latest weekly report, epoch ms; 0 if there was none. */
  reportedMs = 0;
  /**
   * The latest event that unpaced receivers have been notified of, and the alerts that have ended since. The list is
   * emptied after every evaluation. Undefined if there are no unpaced receivers.
   */
  forwarded: { readonly sequence: number; readonly endings: EndedAlert[] } | undefined;
  /** Unfinished notifications, in order of creation. */
  readonly notifications = new Map<string, Notification>();
  /** The receivers that have failing recipients. */
  readonly receiverFailures = new Map<string, ReceiverFailure>();
  readonly commands = new CommandStates();
  /** Incidents that are still firing or fired recently, oldest first. */
  readonly incidents = new Map<string, Incident>();
  readonly silences = new Map<string, Silence>();
  /** Open notes, oldest first. */
  readonly openNotes = new Map<string, Note>();
  /** Closed notes, in the order in which they were closed. */
  readonly closedNotes = new Map<string, Note>();
  /** The latest user requests. */
  readonly requests = new Map<string, CompletedRequest>();
  /** Creation times of notifications in the last hour, by receiver, epoch ms. */
  readonly recent = new Map<string, number[]>();
  /** Active alerts, keyed by trigger and then by alertKey. */
  readonly #active = new Map<string, Map<string, ActiveAlert>>();

  /** Returns the trigger's active alerts by alertKey. The result is only valid until the next change. */
  getActive(trigger: string): ReadonlyMap<string, ActiveAlert> {
    return this.#active.get(trigger) ?? NONE;
  }

  *allActive(): Generator<ActiveAlert> {
    for (const alerts of this.#active.values()) yield* alerts.values();
  }

  /**
   * Applies a journal entry to the state.
   * @throws GrateError if the journal has a different version
   */
  apply(entry: JournalRecord): void {
    switch (entry.k) {
      case "reset":
        this.#reset(entry.version, entry.sequence);
        return;
      case "time":
        this.evaluatedMs = entry.timeMs;
        return;
      case "pending": {
        const { trigger, condition, activeAtMs } = entry;
        for (const labels of entry.series) this.#set({ state: "pending", trigger, labels, condition, activeAtMs });
        return;
      }
      case "incident":
        this.incidents.set(entry.incident.id, toIncident(entry.incident));
        return;
      case "fired":
        this.#fire(entry.alert, entry.known === true);
        return;
      case "cleared":
        for (const labels of entry.series) this.#remove(entry.trigger, labels);
        return;
      case "ended":
        this.#end(entry);
        return;
      case "incident-closed":
        this.incidents.delete(entry.id);
        return;
      case "acknowledged": {
        const incident = this.incidents.get(entry.id);
        if (incident === undefined) return;
        if (entry.expiredMs !== undefined) resume(incident, incident.acknowledgement?.covers ?? [], entry.expiredMs);
        incident.acknowledgement = entry.acknowledgement;
        return;
      }
      case "silence":
        this.silences.set(entry.silence.id, entry.silence);
        return;
      case "silence-ended":
        this.#removeSilence(entry.id, entry.expiredMs);
        return;
      case "note": {
        const { note } = entry;
        if (isOpen(note)) this.openNotes.set(note.id, note);
        else {
          this.openNotes.delete(note.id);
          setAndEvictOldest(this.closedNotes, note.id, note, CLOSED_NOTES_MAX);
        }
        return;
      }
      case "note-removed":
        this.openNotes.delete(entry.id);
        this.closedNotes.delete(entry.id);
        return;
      case "request":
        setAndEvictOldest(this.requests, entry.request.id, entry.request, REQUESTS_MAX);
        return;
      case "report":
        this.reportedMs = entry.timeMs;
        return;
      case "forwarded": {
        const { sequence, endings = [] } = entry;
        this.forwarded = sequence === undefined ? undefined : { sequence, endings: [...endings] };
        return;
      }
      case "recent":
        this.recent.set(entry.receiver, [...entry.timesMs]);
        return;
      case "event":
        this.sequence = entry.event.sequence;
        this.events.push(entry.event);
        return;
      case "notification":
        this.#notify(entry.notification);
        return;
      case "notification-done":
        this.#finishNotification(entry);
        return;
      case "receiver":
        if (entry.failure.recipients.length === 0) this.receiverFailures.delete(entry.receiver);
        else this.receiverFailures.set(entry.receiver, entry.failure);
        return;
      case "message":
        this.incidents.get(entry.incident)?.messages.set(entry.receiver, entry.message);
        return;
      case "command-problem":
        this.#addProblem(entry.incident, entry.problem);
        return;
      default:
        this.commands.apply(entry);
    }
  }

  /**
   * Flags a notification that was created while the journal was unwritable. The notification will include a warning
   * about possible duplicates.
   */
  markUnrecorded(notificationId: string): void {
    const notification = this.notifications.get(notificationId);
    if (notification !== undefined) this.notifications.set(notificationId, { ...notification, unrecorded: true });
  }

  /** Yields the entries that recreate this state from scratch. */
  *snapshot(): Generator<JournalRecord> {
    yield { k: "reset", version: JOURNAL_VERSION, sequence: this.sequence };
    yield { k: "time", timeMs: this.evaluatedMs };
    yield { k: "report", timeMs: this.reportedMs };
    yield { k: "forwarded", ...this.forwarded };
    // Emit notifications before incidents, because the incident records reflect later changes.
    for (const notification of this.notifications.values()) yield { k: "notification", notification };
    for (const incident of this.incidents.values()) yield { k: "incident", incident: toIncidentRecord(incident) };
    for (const active of this.allActive()) {
      if (active.state === "pending") {
        const { trigger, labels, activeAtMs, condition } = active;
        yield { k: "pending", trigger, condition, activeAtMs, series: [labels] };
      } else yield { k: "fired", alert: active.alert, known: true };
    }
    for (const [receiver, timesMs] of this.recent) yield { k: "recent", receiver, timesMs };
    for (const [receiver, failure] of this.receiverFailures) yield { k: "receiver", receiver, failure };
    for (const silence of this.silences.values()) yield { k: "silence", silence };
    for (const note of [...this.openNotes.values(), ...this.closedNotes.values()]) yield { k: "note", note };
    for (const request of this.requests.values()) yield { k: "request", request };
    yield* this.commands.snapshot();
    for (const event of this.events.all()) yield { k: "event", event };
  }

  #reset(version: number, sequence: number): void {
    if (version !== JOURNAL_VERSION) {
      throw new GrateError(
        `the alert journal has version ${version}, but this program supports version ${JOURNAL_VERSION}`,
      );
    }
    this.sequence = sequence;
    this.events.clear();
    this.evaluatedMs = 0;
    this.reportedMs = 0;
    this.forwarded = undefined;
    this.notifications.clear();
    this.receiverFailures.clear();
    this.commands.clear();
    this.incidents.clear();
    this.silences.clear();
    this.openNotes.clear();
    this.closedNotes.clear();
    this.requests.clear();
    this.recent.clear();
    this.#active.clear();
  }

  #set(alert: ActiveAlert): void {
    getOrInsert(this.#active, alert.trigger, () => new Map()).set(alertKey(alert.labels), alert);
  }

  #remove(trigger: string, labels: AlertLabels): ActiveAlert | undefined {
    const alerts = this.#active.get(trigger);
    const key = alertKey(labels);
    const alert = alerts?.get(key);
    alerts?.delete(key);
    if (alerts?.size === 0) this.#active.delete(trigger);
    return alert;
  }

  #fire(alert: FiredAlert, isKnown: boolean): void {
    const { trigger, labels } = alert;
    this.#set({ state: "firing", trigger, labels, alert });
    const incident = this.incidents.get(alert.incident);
    if (incident === undefined) return;
    const key = alertKey(labels);
    incident.firing.set(key, alert);
    if (isKnown) return;
    if (!incident.ended.delete(key)) incident.total++;
    if (incident.clearedMs > 0) {
      incident.returns++;
      incident.pauseMs = Math.max(incident.pauseMs, alert.firedAtMs - incident.clearedMs);
    }
    incident.clearedMs = 0;
    incident.joinedMs = alert.firedAtMs;
    incident.version = alert.sequence;
  }

  #end({ trigger, labels, ending, endedAtMs, evidence, reason }: Extract<JournalRecord, { k: "ended" }>): void {
    const active = this.#remove(trigger, labels);
    if (active?.state !== "firing") return;
    const { alert } = active;
    const incident = this.incidents.get(alert.incident);
    if (incident === undefined) return;
    const key = alertKey(labels);
    incident.firing.delete(key);
    const end = { alert, ending, endedAtMs, evidence, reason };
    incident.ended.set(key, end);
    this.forwarded?.endings.push(end);
    const [oldest] = incident.ended.keys();
    if (incident.ended.size > ENDED_MAX && oldest !== undefined) incident.ended.delete(oldest);
    if (incident.problems.length > 0) incident.problems = incident.problems.filter((item) => item.alert !== alert.id);
    if (incident.firing.size === 0) incident.clearedMs = endedAtMs;
  }

  #removeSilence(id: string, expiredMs: number | undefined): void {
    const silence = this.silences.get(id);
    this.silences.delete(id);
    if (silence === undefined || expiredMs === undefined) return;
    const isSilenced = compileAlertFilter(silence.filter);
    for (const incident of this.incidents.values()) {
      const covered = [...incident.firing.values()].filter(isSilenced).map(({ joined }) => joined);
      if (covered.length > 0) resume(incident, covered, expiredMs);
    }
  }

  #addProblem(incidentId: string, problem: CommandProblem): void {
    const incident = this.incidents.get(incidentId);
    if (incident !== undefined) incident.problems = [...incident.problems.slice(1 - PROBLEMS_MAX), problem];
  }

  #notify(notification: Notification): void {
    const { id, receiver, createdMs } = notification;
    const isNew = !this.notifications.has(id);
    this.notifications.set(id, notification);
    // Partial results are recorded with the same id.
    if (!isNew) {
      if (notification.acceptedMs !== undefined) this.#markAccepted(notification, notification.acceptedMs);
      return;
    }
    if (notification.isUnpaced) {
      for (const report of notification.reports) this.#markForwarded(notification, report);
      return;
    }
    const recent = (this.recent.get(receiver) ?? []).filter((timeMs) => createdMs - timeMs < HOUR_MS);
    this.recent.set(receiver, [...recent, createdMs]);
    for (const report of notification.reports) {
      this.#markInformed(notification, report);
      if (report.kind !== "command") this.#markNotified(notification, report);
    }
  }

  /**
   * Records that the receiver was informed of the incident's command problems. Every kind of report includes these
   * problems.
   */
  #markInformed({ receiver, createdMs }: Notification, report: IncidentReport): void {
    const { problems = [], informed } = this.incidents.get(report.incident) ?? {};
    const previous = informed?.get(receiver);
    const sequence = problems.at(-1)?.sequence ?? 0;
    if (sequence <= (previous?.sequence ?? 0)) return;
    informed?.set(receiver, { lastMs: createdMs, count: (previous?.count ?? 0) + 1, sequence });
  }

  /** Records which alerts an unpaced receiver considers to be firing. */
  #markForwarded({ id, receiver, createdMs }: Notification, { kind, incident, alerts, returns }: IncidentReport): void {
    const notified = this.incidents.get(incident)?.notified;
    const previous = notified?.get(receiver);
    const ongoing = previous?.state === "firing" ? previous : undefined;
    const known = new Map(ongoing?.known);
    for (const joined of alerts) {
      if (kind === "ended") known.delete(joined);
      else known.set(joined, createdMs);
    }
    const unconfirmed = new Set([...(ongoing?.unconfirmed ?? []), ...alerts].filter((joined) => known.has(joined)));
    notified?.set(receiver, {
      first: previous?.first ?? id,
      firstMs: ongoing?.firstMs ?? createdMs,
      lastMs: createdMs,
      known,
      unconfirmed,
      deliveredMs: previous === undefined ? 0 : getDeliveredMs(previous),
      slowUpdates: 0,
      state: known.size === 0 ? "ended" : "firing",
      returns,
      isFlapping: false,
      isUnpaced: true,
    });
  }

  #markNotified({ id, receiver, createdMs }: Notification, report: IncidentReport): void {
    const { kind, incident: incidentId, alerts, isSlow = false, returns, acknowledged } = report;
    const incident = this.incidents.get(incidentId);
    const previous = incident?.notified.get(receiver);
    if (previous !== undefined && acknowledged !== undefined) {
      incident?.notified.set(receiver, { ...previous, acknowledged });
      return;
    }
    const alsoNotified = previous?.state === "firing" ? (previous.toldOf ?? []) : [];
    const others = [...(report.before ?? []).map((item) => item.receiver), ...(report.escalatedTo ?? [])];
    const known = new Map(previous?.known);
    const unconfirmed = new Set(previous?.unconfirmed);
    for (const joined of alerts) {
      if (!known.has(joined) || previous?.state === "ended") unconfirmed.add(joined);
      if (!known.has(joined)) known.set(joined, createdMs);
    }
    incident?.notified.set(receiver, {
      ...(previous?.acknowledged !== undefined && { acknowledged: previous.acknowledged }),
      first: previous?.first ?? id,
      firstMs: previous?.state === "firing" ? previous.firstMs : createdMs,
      lastMs: createdMs,
      known,
      unconfirmed,
      deliveredMs: previous === undefined ? 0 : getDeliveredMs(previous),
      slowUpdates: (previous?.slowUpdates ?? 0) + Number(isSlow),
      state: kind === "ended" ? "ended" : "firing",
      returns,
      isFlapping: kind === "flapping" || (previous?.isFlapping === true && kind !== "ended"),
      toldOf: [...alsoNotified, ...others],
      ...(report.recoveredMs !== undefined && { recoveredMs: report.recoveredMs }),
      ...((report.isResponder || previous?.isResponder) && { isResponder: true }),
    });
  }

  /** Records the time at which the receiver learned of the alerts. */
  #markAccepted({ receiver, createdMs, reports }: Notification, atMs = createdMs): void {
    for (const { incident: id, alerts, kind } of reports) {
      const notified = this.incidents.get(id)?.notified.get(receiver);
      if (notified === undefined || kind === "command" || kind === "acknowledged") continue;
      const known = new Map(notified.known);
      const unconfirmed = new Set(notified.unconfirmed);
      for (const joined of alerts) if (unconfirmed.delete(joined)) known.set(joined, atMs);
      const previousMs = getDeliveredMs(notified);
      const firstMs = previousMs < notified.firstMs ? Math.max(atMs, notified.firstMs) : notified.firstMs;
      const deliveredMs = Math.max(atMs, previousMs);
      this.incidents.get(id)?.notified.set(receiver, { ...notified, known, unconfirmed, firstMs, deliveredMs });
    }
  }

  /** Records the notification's final failure, or clears an earlier one if it reached all recipients. */
  #setFailure({ receiver, reports }: Notification, failure: DeliveryFailure | undefined): void {
    for (const { incident: id } of reports) {
      const notified = this.incidents.get(id)?.notified;
      const previous = notified?.get(receiver);
      if (previous === undefined) continue;
      const { failure: _, ...state } = previous;
      notified?.set(receiver, { ...state, ...(failure && { failure }) });
    }
  }

  #finishNotification({ id, delivered, atMs, failure }: Extract<JournalRecord, { k: "notification-done" }>): void {
    const notification = this.notifications.get(id);
    if (notification === undefined) return;
    this.notifications.delete(id);
    this.#setFailure(notification, failure);
    if (delivered) {
      this.#markAccepted(notification, atMs);
      return;
    }
    const { receiver } = notification;
    for (const report of notification.reports) {
      // A receiver that was never notified of a problem is not notified of its resolution.
      if (!isFirstReport(report)) continue;
      const incidentId = report.incident;
      const incident = this.incidents.get(incidentId);
      const isOver = incident === undefined || incident.firing.size === 0;
      // The other notifications for an unpaced receiver may be about alerts that it does know.
      if (isOver && !notification.isUnpaced) this.#withdraw(receiver, incidentId);
      const notified = incident?.notified.get(receiver);
      if (notified !== undefined) incident?.notified.set(receiver, { ...notified, isUndelivered: true });
    }
  }

  /** Removes the incident from the receiver's queued notifications. */
  #withdraw(receiver: string, incidentId: string): void {
    for (const other of [...this.notifications.values()]) {
      if (other.receiver !== receiver || other.letter !== undefined) continue;
      const reports = other.reports.filter(({ incident }) => incident !== incidentId);
      if (reports.length === 0) this.notifications.delete(other.id);
      else if (reports.length < other.reports.length) this.notifications.set(other.id, { ...other, reports });
    }
  }
}

/**
 * Records that an acknowledgement or silence has expired.
 * @param covered the FiredAlert.joined values of the alerts that it covered
 */
function resume(incident: Incident, covered: readonly number[], expiredMs: number): void {
  incident.expiredMs = expiredMs;
  incident.resumedMs = { ...incident.resumedMs, ...Object.fromEntries(covered.map((joined) => [joined, expiredMs])) };
}

function toIncident(record: IncidentRecord): Incident {
  return {
    ...record,
    problems: record.problems ?? [],
    informed: new Map(record.informed),
    messages: new Map(record.messages),
    acknowledgement: record.acknowledgement,
    firing: new Map(),
    ended: new Map(record.ended.map((end) => [alertKey(end.alert.labels), end])),
    notified: new Map(
      record.notified.map(([receiver, item]) => [
        receiver,
        { ...item, known: new Map(item.known), unconfirmed: new Set(item.unconfirmed) },
      ]),
    ),
  };
}

function toIncidentRecord({ firing: _, ended, notified, informed, messages, ...record }: Incident): IncidentRecord {
  return {
    ...record,
    ended: [...ended.values()],
    notified: [...notified].map(([receiver, item]) => [
      receiver,
      { ...item, known: [...item.known], unconfirmed: [...(item.unconfirmed ?? [])] },
    ]),
    informed: [...informed],
    messages: [...messages],
  };
}
