/** Finds what was going on at a point in time. Pure. */
import { bySeverity, type Severity } from "../../../core/model/alerts/alert.js";
import type { FiringSpan } from "../../api/incidents.js";
import type { TimelineSpan } from "../../api/timeline.js";

/** @returns most severe first */
export function spansAt(spans: readonly TimelineSpan[], timeMs: number): TimelineSpan[] {
  return spans.filter(({ fromMs, toMs }) => fromMs <= timeMs && (toMs === 0 || toMs > timeMs)).sort(bySeverity);
}

/** @returns the highest severity that fired on each host */
export function severitiesAt(spans: readonly TimelineSpan[], timeMs: number): Map<string, Severity> {
  const alerts = spansAt(spans, timeMs).filter(({ kind }) => kind === "alert");
  return new Map(alerts.toReversed().flatMap(({ hosts, severity }) => hosts.map((host) => [host, severity])));
}

/** @param stepMs how long a value of the chart lasts: the value that ended the alert is not part of it */
export function firesAt(spans: readonly FiringSpan[], timeMs: number, stepMs: number): boolean {
  return spans.some(({ fromMs, toMs }) => fromMs <= timeMs && (toMs === 0 || toMs >= timeMs + stepMs));
}
