/**
 * Collects the alerts that begin and end in one evaluation, and turns them into incidents, events and command jobs. Who is
 * notified of an incident is decided afterwards, in triggers/policy.
 */

import { printable } from "../../core/base/printable.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey, placeOf } from "../../core/model/alerts/alert-place.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { Trigger, Variant } from "../engine/trigger.js";
import type { Firing } from "./alert-states.js";
import type { Subject, Transaction } from "./alert-store.js";
import { type CommandJob, jobId } from "./command-states.js";
import { type Ending, type FiredAlert, FLAPS_AFTER, type Incident, newIncident } from "./incident.js";

/** Decides which alerts belong to one incident. */
export interface IncidentTiming {
  /** Alerts of a group belong together if they fire this soon after each other. */
  readonly joinMs: number;
  /** An alert that fires again this soon after its end belongs to the same incident. */
  readonly returnMs: number;
}

export const INCIDENT_TIMING: IncidentTiming = { joinMs: 30 * 60_000, returnMs: 24 * HOUR_MS };

export interface EvaluationContext extends IncidentTiming {
  /** Makes ids unique across restarts, even if the journal is lost. */
  readonly run: string;
  /** The id of the job that holds the host, for triggers that group alerts by job. */
  readonly jobOf?: ((labels: AlertLabels) => string | undefined) | undefined;
  /** Accepts a command, or records in the transaction why not. @returns whether it will run */
  request(transaction: Transaction, job: CommandJob): boolean;
}

/** Limit for names from the network in a line of text. */
const PLACE_SHOWN_MAX = 200;

export class Evaluation {
  readonly transaction: Transaction;
  readonly jobs: CommandJob[] = [];
  readonly #context: EvaluationContext;
  /** Open incidents by the labels that group their alerts, newest last. */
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

  /** Pending alerts that did not last; nobody needs to know about them. */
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
    const incident = this.#incidentFor(trigger, variant, labels, id, firedAtMs);
    const before = incident.ended.get(alertKey(labels))?.alert;
    const returns = before === undefined ? 0 : before.returns + 1;
    const alert: FiredAlert = {
      id,
      incident: incident.id,
      sequence,
      joined: before?.joined ?? sequence,
      returns,
      isFlapping: returns >= FLAPS_AFTER || (returns > 0 && (before?.isFlapping || wasEndReported(incident))),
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
    transaction.event("fired", subjectOf(alert), `${trigger.name} fired on ${place(labels)}: ${details}`, {
      condition: trigger.condition,
      evidence,
      ...(description !== "" && { description }),
      forMs: String(variant.forMs),
      activeAtMs: String(activeAtMs),
      firedAtMs: String(firedAtMs),
    });
    for (const command of trigger.run) this.#request(command, alert);
  }

  /**
   * @param evidence current values of the condition; "" if unknown
   * @param reason for people to read, if the alert ended without recovery
   */
  end(ending: Ending, { alert }: Firing, endedAtMs: number, evidence: string, reason: string): void {
    const { trigger, labels, condition } = alert;
    this.transaction.add({ k: "ended", trigger, labels, ending, endedAtMs, evidence, reason });
    const lasted = formatDuration(Math.max(0, endedAtMs - alert.firedAtMs));
    const message = ending === "resolved" ? `cleared after ${lasted}: ${evidence}` : `ended after ${lasted}: ${reason}`;
    this.transaction.event(
      ending === "expired" ? "expired" : "resolved",
      subjectOf(alert),
      `${trigger} on ${place(labels)} ${message}`,
      { condition, evidence, reason, endedAtMs: String(endedAtMs), lasted },
    );
  }

  /** The incident of alerts that began together with this one, or a new one. */
  #incidentFor(trigger: Trigger, variant: Variant, labels: AlertLabels, id: string, nowMs: number): Incident {
    const { states } = this.transaction;
    const { joinMs, returnMs } = this.#context;
    const common = Object.fromEntries(
      trigger.groupBy
        .map((name) => [name, labels[name] ?? (name === "job" && this.#context.jobOf?.(labels))])
        .filter(([, value]) => typeof value === "string"),
    ) as AlertLabels;
    this.#groups ??= groupBy(states.incidents.values(), groupKey);
    const key = groupKey({ trigger: trigger.name, labels: common });
    const group = this.#groups.get(key) ?? [];
    const series = alertKey(labels);
    const returning = group.find(
      (incident) => nowMs - (incident.ended.get(series)?.endedAtMs ?? -Infinity) <= returnMs,
    );
    const found = returning ?? group.findLast((incident) => nowMs - incident.joinedMs <= joinMs && isLasting(incident));
    if (found !== undefined) return found;
    const { name, condition } = trigger;
    const { severity, forMs } = variant;
    const head = { id, trigger: name, severity, condition, forMs, labels: common, openedMs: nowMs };
    this.transaction.add({ k: "incident", incident: newIncident(head) });
    const made = states.incidents.get(id) as Incident;
    this.#groups.set(key, [...group, made]);
    return made;
  }

  #request(command: string, alert: FiredAlert): void {
    const { trigger, labels, severity, id, incident, evidence } = alert;
    const job = { id: jobId(id, command), command, trigger, labels, severity, alert: id, incident, evidence };
    if (this.#context.request(this.transaction, job)) this.jobs.push(job);
  }
}

/** Whether at least one receiver was notified of its end. */
function wasEndReported({ notified }: Incident): boolean {
  return [...notified.values()].some(({ state }) => state === "ended");
}

/** An incident that is over, or only flaps, must not hide other problems: they become incidents of their own. */
function isLasting(incident: Incident): boolean {
  for (const { isFlapping } of incident.firing.values()) if (!isFlapping) return true;
  if (wasEndReported(incident)) return false;
  for (const { alert } of incident.ended.values()) if (!alert.isFlapping) return true;
  return incident.total === 0;
}

function groupKey({ trigger, labels }: Pick<Incident, "trigger" | "labels">): string {
  return `${trigger} ${alertKey(labels)}`;
}

/** "node3 (khab)", in printable form. */
export function place(labels: AlertLabels): string {
  return printable(placeOf(labels), PLACE_SHOWN_MAX);
}

function subjectOf({ trigger, labels, added, severity, incident }: FiredAlert): Subject {
  return { trigger, labels, ...(added && { added }), severity, incident };
}
