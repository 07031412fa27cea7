import { printable } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey, formatAlertLocation } from "../../core/model/alerts/alert-location.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { PLACE_SILENT } from "../engine/places.js";
import type { Trigger, Variant } from "../engine/trigger.js";
import type { Firing } from "./alert-states.js";
import type { Subject, Transaction } from "./alert-store.js";
import { type CommandJob, createJobId } from "./command-states.js";
import {
  createIncidentRecord,
  type EndedAlert,
  type Ending,
  type FiredAlert,
  FLAPPING_THRESHOLD,
  type Incident,
} from "./incident.js";

/** Time limits that determine which alerts belong to the same incident. */
export interface IncidentTiming {
  /** Alerts in a group belong to the same incident if they fire within this time of each other. */
  readonly joinMs: number;
  /** An alert that fires again within this time of ending belongs to the same incident. */
  readonly returnMs: number;
}

export const INCIDENT_TIMING: IncidentTiming = { joinMs: 30 * 60_000, returnMs: 24 * HOUR_MS };

export interface EvaluationContext extends IncidentTiming {
  /** Id of this collector run. It keeps ids unique across restarts, even if the journal is lost. */
  readonly run: string;
  /** Returns the id of the job that occupies the host, for triggers that group alerts by job. */
  readonly findJobId?: ((labels: AlertLabels) => string | undefined) | undefined;
  /** Returns the id of the incident that covers a silent host's place. The host joins it however late it is. */
  readonly findOutageIncident?: ((labels: AlertLabels) => string | undefined) | undefined;
  /**
   * Accepts a command, or records in the transaction why it was rejected.
   * @returns whether the command will run
   */
  request(transaction: Transaction, job: CommandJob): boolean;
}

/** Length limit for untrusted names in a line of text. */
const LOCATION_LENGTH_MAX = 200;

/**
 * Collects the alerts that begin and end in one evaluation, and turns them into incidents, events and command jobs.
 * Notifications are handled afterwards, in triggers/policy.
 */
export class Evaluation {
  readonly transaction: Transaction;
  readonly jobs: CommandJob[] = [];
  readonly #context: EvaluationContext;
  /** Open incidents keyed by their grouping labels, oldest first. */
  #groups: Map<string, Incident[]> | undefined;

  constructor(transaction: Transaction, context: EvaluationContext) {
    this.transaction = transaction;
    this.#context = context;
  }

  begin(trigger: Trigger, activeAtMs: number, series: readonly AlertLabels[]): void {
    if (series.length === 0) return;
    const { name, condition } = trigger;
    this.transaction.add({ k: "pending", trigger: name, condition, activeAtMs, series });
  }

  /** Clears pending alerts whose condition no longer holds. No notifications are sent for them. */
  clear(trigger: string, series: readonly AlertLabels[]): void {
    if (series.length > 0) this.transaction.add({ k: "cleared", trigger, series });
  }

  fire(
    trigger: Trigger,
    variant: Variant,
    labels: AlertLabels,
    activeAtMs: number,
    firedAtMs: number,
    { evidence, description, added }: Pick<FiredAlert, "evidence" | "description" | "added">,
  ): void {
    const { transaction } = this;
    const sequence = transaction.nextSequence;
    const id = `${sequence.toString(36)}-${this.#context.run}`;
    const incident = this.#getOrCreateIncident(trigger, variant, labels, id, firedAtMs);
    const previous = findRecurrence(incident, alertKey(labels), firedAtMs)?.alert;
    const returns = previous === undefined ? 0 : previous.returns + 1;
    const alert: FiredAlert = {
      id,
      incident: incident.id,
      sequence,
      joined: previous?.joined ?? sequence,
      returns,
      isFlapping: returns >= FLAPPING_THRESHOLD || (returns > 0 && (previous?.isFlapping || wasEndReported(incident))),
      trigger: trigger.name,
      labels,
      severity: variant.severity,
      condition: trigger.condition,
      ...(variant.limit === undefined ? {} : { limit: variant.limit }),
      evidence,
      description,
      ...(added && { added }),
      activeAtMs,
      firedAtMs,
    };
    transaction.add({ k: "fired", alert });
    const details = description === "" ? evidence : `${evidence}: ${description}`;
    transaction.event(
      "fired",
      toSubject(alert),
      `${trigger.name} fired on ${formatPrintableLocation(labels)}: ${details}`,
      {
        condition: trigger.condition,
        evidence,
        ...(description !== "" && { description }),
        forMs: String(variant.forMs),
        activeAtMs: String(activeAtMs),
        firedAtMs: String(firedAtMs),
      },
    );
    for (const command of trigger.run) this.#request(command, alert);
  }

  /**
   * Ends a firing alert and records the event.
   * @param evidence current values of the condition; "" if unknown
   * @param reason a human-readable reason if the alert ended without recovering
   */
  end(ending: Ending, { alert }: Firing, endedAtMs: number, evidence: string, reason: string): void {
    const { trigger, labels, condition } = alert;
    this.transaction.add({ k: "ended", trigger, labels, ending, endedAtMs, evidence, reason });
    const lasted = formatDuration(Math.max(0, endedAtMs - alert.firedAtMs));
    const message = ending === "resolved" ? `cleared after ${lasted}: ${evidence}` : `ended after ${lasted}: ${reason}`;
    this.transaction.event(
      ending === "expired" ? "expired" : "resolved",
      toSubject(alert),
      `${trigger} on ${formatPrintableLocation(labels)} ${message}`,
      { condition, evidence, reason, endedAtMs: String(endedAtMs), lasted },
    );
  }

  /** Returns the incident containing the alerts that started together with this one, or creates a new incident. */
  #getOrCreateIncident(trigger: Trigger, variant: Variant, labels: AlertLabels, id: string, nowMs: number): Incident {
    const { states } = this.transaction;
    const { joinMs, returnMs } = this.#context;
    const common = Object.fromEntries(
      trigger.groupBy
        .map((name) => [name, labels[name] ?? (name === "job" && this.#context.findJobId?.(labels))])
        .filter(([, value]) => typeof value === "string"),
    ) as AlertLabels;
    this.#groups ??= groupBy(states.incidents.values(), getGroupKey);
    const key = getGroupKey({ trigger: trigger.name, labels: common });
    const group = this.#groups.get(key) ?? [];
    const series = alertKey(labels);
    const returning = group.find(
      (incident) => nowMs - (findRecurrence(incident, series, nowMs)?.endedAtMs ?? -Infinity) <= returnMs,
    );
    const outage = trigger.name === PLACE_SILENT ? this.#context.findOutageIncident?.(labels) : undefined;
    const existing =
      group.find((incident) => incident.id === outage) ??
      returning ??
      group.findLast((incident) => nowMs - incident.joinedMs <= joinMs && isOngoing(incident));
    if (existing !== undefined) return existing;
    const { name, condition } = trigger;
    const { severity, forMs } = variant;
    const head = { id, trigger: name, severity, condition, forMs, labels: common, openedMs: nowMs };
    this.transaction.add({ k: "incident", incident: createIncidentRecord(head) });
    const created = states.incidents.get(id) as Incident;
    this.#groups.set(key, [...group, created]);
    return created;
  }

  #request(command: string, alert: FiredAlert): void {
    const { trigger, labels, severity, id, incident, evidence } = alert;
    const job = { id: createJobId(id, command), command, trigger, labels, severity, alert: id, incident, evidence };
    if (this.#context.request(this.transaction, job)) this.jobs.push(job);
  }
}

/** A host that has been back for this long has left its outage, even if other hosts keep the incident open. */
const RECOVERED_MS = 5 * 60_000;

/**
 * Returns the series' previous alert if a new one counts as its recurrence. Otherwise, one host that never came back
 * would extend an old notification or acknowledgement to the next outage of its rack.
 */
function findRecurrence({ trigger, firing, ended }: Incident, series: string, nowMs: number): EndedAlert | undefined {
  const previous = ended.get(series);
  if (previous === undefined || trigger !== PLACE_SILENT || nowMs - previous.endedAtMs < RECOVERED_MS) return previous;
  const [oldest] = firing.values();
  return oldest !== undefined && oldest.firedAtMs <= previous.endedAtMs ? undefined : previous;
}

/** Whether at least one paced receiver was notified that the incident ended. */
function wasEndReported({ notified }: Incident): boolean {
  return [...notified.values()].some(({ state, isUnpaced }) => state === "ended" && !isUnpaced);
}

/**
 * Whether new alerts may join the incident. If the incident is resolved or only flapping, new alerts start a separate
 * incident so that they are not masked.
 */
function isOngoing(incident: Incident): boolean {
  for (const { isFlapping } of incident.firing.values()) if (!isFlapping) return true;
  if (wasEndReported(incident)) return false;
  for (const { alert } of incident.ended.values()) if (!alert.isFlapping) return true;
  return incident.total === 0;
}

function getGroupKey({ trigger, labels }: Pick<Incident, "trigger" | "labels">): string {
  return `${trigger} ${alertKey(labels)}`;
}

/** Formats an alert's location in printable form, as in "node3 (khab)". */
export function formatPrintableLocation(labels: AlertLabels): string {
  return printable(formatAlertLocation(labels), LOCATION_LENGTH_MAX);
}

function toSubject({ trigger, labels, added, severity, incident }: FiredAlert): Subject {
  return { trigger, labels, ...(added && { added }), severity, incident };
}
