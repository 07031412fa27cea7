/** Pure functions that find the spans that were active at a point in time. */
import { bySeverity, type Severity } from "../../../core/model/alerts/alert.js";
import type { FiringSpan } from "../../api/incidents.js";
import type { TimelineSpan } from "../../api/timeline.js";

/** Returns the spans that were active at the given time, most severe first. */
export function findSpansAt(spans: readonly TimelineSpan[], timeMs: number): TimelineSpan[] {
  return spans.filter(({ fromMs, toMs }) => fromMs <= timeMs && (toMs === 0 || toMs > timeMs)).sort(bySeverity);
}

/** Returns the highest severity among the alerts that were firing on each host at the given time. */
export function getSeveritiesAt(spans: readonly TimelineSpan[], timeMs: number): Map<string, Severity> {
  const alerts = findSpansAt(spans, timeMs).filter(({ kind }) => kind === "alert");
  return new Map(alerts.toReversed().flatMap(({ hosts, severity }) => hosts.map((host) => [host, severity])));
}

/**
 * Whether an alert was firing at the given time.
 * @param stepMs the chart's step; the sample that cleared the alert is excluded from the firing period
 */
export function isFiringAt(spans: readonly FiringSpan[], timeMs: number, stepMs: number): boolean {
  return spans.some(({ fromMs, toMs }) => fromMs <= timeMs && (toMs === 0 || toMs >= timeMs + stepMs));
}
