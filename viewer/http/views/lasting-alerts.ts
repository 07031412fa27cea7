/** When each alert began and ended, derived from events. Pure. */
import type { Alert, AlertEvent, AlertLabels } from "../../../core/model/alerts/alert.js";
import { alertKey } from "../../../core/model/alerts/alert-place.js";

export interface LastingAlert extends Pick<AlertEvent, "trigger" | "severity" | "labels" | "incident"> {
  /** As configured; "" if no longer known. */
  readonly condition: string;
  /** How long it had to hold, ms; also 0 if unknown. */
  readonly forMs: number;
  /** The latest evidence, or that from the time when it fired. */
  readonly evidence: string;
  /** Epoch ms; if it began before all available events, the time of the oldest event. */
  readonly fromMs: number;
  /** Epoch ms; 0: still firing. */
  toMs: number;
}

/** The cluster and host that a page shows. */
export interface Subject {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
}

const ENDS = new Set<AlertEvent["kind"]>(["resolved", "expired"]);

/** @param events newest first */
export function lastingAlerts(alerts: readonly Alert[], events: readonly AlertEvent[]): LastingAlert[] {
  const open = new Map<string, LastingAlert>();
  const all = new Set<LastingAlert>();
  const oldestMs = events.at(-1)?.timeMs ?? 0;
  for (const event of events.toReversed()) {
    const key = keyOf(event);
    if (event.kind === "fired") {
      const lasting = lastingOf(event, event.timeMs, 0);
      open.set(key, lasting);
      all.add(lasting);
    } else if (ENDS.has(event.kind)) {
      const lasting = open.get(key);
      if (lasting === undefined) all.add(lastingOf(event, oldestMs, event.timeMs));
      else lasting.toMs = event.timeMs;
      open.delete(key);
    }
  }
  // Current alerts have their own beginning, which may be older than all events.
  for (const alert of alerts) {
    if (alert.state === "pending") continue;
    const { trigger, severity, labels, incident, condition, evidence, firedAtMs } = alert;
    const known = open.get(keyOf(alert));
    if (known !== undefined) all.delete(known);
    open.delete(keyOf(alert));
    all.add({ trigger, severity, labels, incident, condition, forMs: 0, evidence, fromMs: firedAtMs, toMs: 0 });
  }
  // Alerts that no longer fire, and whose end is not among the events, have an unknown duration.
  for (const lost of open.values()) all.delete(lost);
  return [...all];
}

/** An alert without a cluster or host label applies to all of them. */
export function isAbout(labels: AlertLabels, { cluster, host }: Subject): boolean {
  return (
    (cluster === undefined || labels["cluster"] === undefined || labels["cluster"] === cluster) &&
    (host === undefined || labels["host"] === undefined || labels["host"] === host)
  );
}

/** An uninterrupted period in which alerts fired, with those alerts. */
export interface FiringTime extends Pick<LastingAlert, "fromMs" | "toMs"> {
  readonly alerts: readonly LastingAlert[];
}

/** Alerts that overlap form one period. @returns oldest first */
export function firingTimes(alerts: readonly LastingAlert[]): FiringTime[] {
  const times: { fromMs: number; toMs: number; alerts: LastingAlert[] }[] = [];
  for (const alert of [...alerts].sort((a, b) => a.fromMs - b.fromMs)) {
    const { fromMs, toMs } = alert;
    const last = times.at(-1);
    if (last === undefined || (last.toMs > 0 && fromMs > last.toMs)) {
      times.push({ fromMs, toMs, alerts: [alert] });
      continue;
    }
    last.toMs = last.toMs === 0 || toMs === 0 ? 0 : Math.max(last.toMs, toMs);
    last.alerts.push(alert);
  }
  return times;
}

function lastingOf(event: AlertEvent, fromMs: number, toMs: number): LastingAlert {
  const { trigger, severity, labels, incident, details } = event;
  const { condition = "", forMs = "0", evidence = "" } = details;
  return { trigger, severity, labels, incident, condition, forMs: Number(forMs) || 0, evidence, fromMs, toMs };
}

function keyOf({ incident, labels }: Pick<LastingAlert, "incident" | "labels">): string {
  return `${incident} ${alertKey(labels)}`;
}

/** An alert that fired repeatedly is listed once. */
export function distinctLabels(alerts: readonly LastingAlert[]): AlertLabels[] {
  return [...new Map(alerts.map(({ labels }) => [alertKey(labels), labels])).values()];
}
