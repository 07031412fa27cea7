/** Reports every start and end of an alert to receivers that are machines, such as Alertmanager. */
import { alertKey } from "../../core/model/alerts/alert-location.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { AlertStates } from "../state/alert-states.js";
import type { Transaction } from "../state/alert-store.js";
import type { FiredAlert, Incident, IncidentReport } from "../state/incident.js";
import type { Outlook } from "./outlook.js";
import { type AlertChange, buildChangeReports } from "./report.js";
import type { PolicySettings } from "./settings.js";

/**
 * Number of waiting notifications at which a receiver gets no further starts. Ends are always queued, because there is
 * at most one for each start. Alerts that are still firing when the backlog shrinks are started then.
 */
export const BACKLOG_MAX = 5_000;

/** Creates the notifications that bring the unpaced receivers up to date, and returns their ids. */
export function sendChanges(
  transaction: Transaction,
  outlook: Outlook,
  { unpaced, triggers }: Pick<PolicySettings, "unpaced" | "triggers">,
): string[] {
  const { states, nowMs } = transaction;
  const ids: string[] = [];
  for (const receiver of unpaced) {
    for (const bare of buildReports(listChanges(states, outlook, receiver), states)) {
      const { runbook = "", condition = bare.condition } = triggers.get(bare.trigger) ?? {};
      const report = { ...bare, condition, ...(runbook !== "" && { runbook }) };
      // Every change of an alert is an event, so the number of the latest event tells runs in the same millisecond apart.
      const serial = [nowMs, states.sequence, ids.length].map((number) => number.toString(36)).join(".");
      const id = [report.incident, report.kind, serial, receiver].join("-");
      const thread = states.incidents.get(report.incident)?.notified.get(receiver)?.first ?? id;
      const head = { id, thread, receiver, createdMs: nowMs };
      transaction.add({
        k: "notification",
        notification: { ...head, reports: [report], isUnpaced: true, unrecorded: false },
      });
      ids.push(id);
    }
  }
  const sequence = unpaced.size === 0 ? undefined : states.sequence;
  if (sequence !== states.forwarded?.sequence) transaction.add({ k: "forwarded", sequence });
  return ids;
}

/** Lists the starts and ends that the receiver does not know of. The changes of each series are in order. */
function listChanges(states: AlertStates, outlook: Outlook, receiver: string): AlertChange[] {
  const { sequence = Number.POSITIVE_INFINITY, endings = [] } = states.forwarded ?? {};
  const started = new Set([...states.incidents.values()].flatMap((incident) => listStarted(incident, receiver)));
  const hasRoom = countWaiting(states, receiver) < BACKLOG_MAX;
  const isRouted = (alert: FiredAlert) =>
    outlook.getRoutes(alert).sending.get(receiver) === "at-once" && outlook.getReasonFor(alert, receiver) === "";
  const changes: AlertChange[] = [];
  for (const end of endings) {
    const { alert } = end;
    if (started.delete(alert.joined)) changes.push({ alert, end });
    else if (hasRoom && alert.sequence > sequence && isRouted(alert)) changes.push({ alert }, { alert, end });
  }
  for (const incident of states.incidents.values()) {
    // A receiver that was paced until the last reload may still be waiting for earlier ends.
    if (incident.notified.get(receiver)?.isUnpaced !== true) {
      for (const end of incident.ended.values())
        if (started.delete(end.alert.joined)) changes.push({ alert: end.alert, end });
    }
    const shown = hasRoom ? outlook.getPlans(incident).find((plan) => plan.receiver === receiver)?.shown : [];
    for (const alert of shown ?? []) if (!started.has(alert.joined)) changes.push({ alert });
  }
  return changes;
}

/** Lists the FiredAlert.joined values of the alerts that the receiver considers to be firing. */
function listStarted({ notified }: Incident, receiver: string): number[] {
  const entry = notified.get(receiver);
  return entry?.state === "firing" ? [...entry.known.keys()] : [];
}

function countWaiting({ notifications }: AlertStates, name: string): number {
  return [...notifications.values()].filter(({ receiver, acceptedMs }) => receiver === name && acceptedMs === undefined)
    .length;
}

/** Combines simultaneous changes. The second change of a series is reported after all first changes, and so on. */
function buildReports(changes: readonly AlertChange[], { incidents }: AlertStates): IncidentReport[] {
  const counts = new Map<string, number>();
  const rounds = groupBy(changes, ({ alert }) => {
    const series = `${alert.trigger} ${alertKey(alert.labels)}`;
    counts.set(series, (counts.get(series) ?? 0) + 1);
    return String(counts.get(series));
  });
  return [...rounds.values()].flatMap((round) =>
    [...groupBy(round, ({ alert, end }) => `${alert.incident} ${end === undefined}`).values()].flatMap((group) => {
      const incident = incidents.get(group[0].alert.incident);
      return incident === undefined ? [] : buildChangeReports(incident, group);
    }),
  );
}
