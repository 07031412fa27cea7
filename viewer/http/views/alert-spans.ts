/** Pure functions that derive each alert's start and end times from events. */
import type { Alert, AlertEvent, AlertLabels } from "../../../core/model/alerts/alert.js";
import { alertKey } from "../../../core/model/alerts/alert-location.js";

export interface AlertSpan extends Pick<AlertEvent, "trigger" | "severity" | "labels" | "incident"> {
  /** The condition as configured; "" if no longer known. */
  readonly condition: string;
  /**
   * How long the condition had to hold before the alert fired, in ms; 0 if there is no delay or the delay is unknown.
   */
  readonly forMs: number;
  /** The latest evidence, or the evidence from when the alert fired. */
  readonly evidence: string;
  /** Start time in epoch ms. If the alert started before all available events, this is the time of the oldest event. */
  readonly fromMs: number;
  /** End time in epoch ms; 0 if the alert is still firing. */
  toMs: number;
}

/** The cluster and host that a page shows. */
export interface Subject {
  readonly cluster?: string | undefined;
  readonly host?: string | undefined;
}

const END_KINDS = new Set<AlertEvent["kind"]>(["resolved", "expired"]);

/**
 * Derives the period in which each alert fired, from the current alerts and past events.
 * @param events newest first
 */
export function deriveAlertSpans(alerts: readonly Alert[], events: readonly AlertEvent[]): AlertSpan[] {
  const open = new Map<string, AlertSpan>();
  const spans = new Set<AlertSpan>();
  const oldestMs = events.at(-1)?.timeMs ?? 0;
  for (const event of events.toReversed()) {
    const key = getSpanKey(event);
    if (event.kind === "fired") {
      const span = toAlertSpan(event, event.timeMs, 0);
      open.set(key, span);
      spans.add(span);
    } else if (END_KINDS.has(event.kind)) {
      const span = open.get(key);
      if (span === undefined) spans.add(toAlertSpan(event, oldestMs, event.timeMs));
      else span.toMs = event.timeMs;
      open.delete(key);
    }
  }
  // Current alerts carry their own start time, which may be older than all events.
  for (const alert of alerts) {
    if (alert.state === "pending") continue;
    const { trigger, severity, labels, incident, condition, evidence, firedAtMs } = alert;
    const existing = open.get(getSpanKey(alert));
    if (existing !== undefined) spans.delete(existing);
    open.delete(getSpanKey(alert));
    spans.add({ trigger, severity, labels, incident, condition, forMs: 0, evidence, fromMs: firedAtMs, toMs: 0 });
  }
  // Drop alerts that are no longer firing but have no end event, because their duration is unknown.
  for (const spanWithoutEnd of open.values()) spans.delete(spanWithoutEnd);
  return [...spans];
}

/**
 * Checks whether an alert concerns a subject. An alert without a cluster or host label applies to all clusters or
 * hosts.
 */
export function isAbout(labels: AlertLabels, { cluster, host }: Subject): boolean {
  return (
    (cluster === undefined || labels["cluster"] === undefined || labels["cluster"] === cluster) &&
    (host === undefined || labels["host"] === undefined || labels["host"] === host)
  );
}

/** An uninterrupted firing period and the alerts that fired during it. */
export interface FiringPeriod extends Pick<AlertSpan, "fromMs" | "toMs"> {
  readonly alerts: readonly AlertSpan[];
}

/** Merges overlapping alerts into periods, oldest first. */
export function mergeFiringPeriods(alerts: readonly AlertSpan[]): FiringPeriod[] {
  const periods: { fromMs: number; toMs: number; alerts: AlertSpan[] }[] = [];
  for (const alert of [...alerts].sort((a, b) => a.fromMs - b.fromMs)) {
    const { fromMs, toMs } = alert;
    const last = periods.at(-1);
    if (last === undefined || (last.toMs > 0 && fromMs > last.toMs)) {
      periods.push({ fromMs, toMs, alerts: [alert] });
      continue;
    }
    last.toMs = last.toMs === 0 || toMs === 0 ? 0 : Math.max(last.toMs, toMs);
    last.alerts.push(alert);
  }
  return periods;
}

function toAlertSpan(event: AlertEvent, fromMs: number, toMs: number): AlertSpan {
  const { trigger, severity, labels, incident, details } = event;
  const { condition = "", forMs = "0", evidence = "" } = details;
  return { trigger, severity, labels, incident, condition, forMs: Number(forMs) || 0, evidence, fromMs, toMs };
}

function getSpanKey({ incident, labels }: Pick<AlertSpan, "incident" | "labels">): string {
  return `${incident} ${alertKey(labels)}`;
}

/** Lists the distinct label sets of alerts, so that an alert that fired repeatedly appears once. */
export function listDistinctLabels(alerts: readonly AlertSpan[]): AlertLabels[] {
  return [...new Map(alerts.map(({ labels }) => [alertKey(labels), labels])).values()];
}
