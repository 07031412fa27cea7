/**
 * Names of series that only Grate may write, because triggers, pages and queries rely on them. New ones must be added here,
 * which the compiler enforces. Foreign series with these names, or with a recording rule's name that contains a colon, are
 * renamed in ClusterIndex.column, where all series enter.
 */
import { CLUSTER_TOTALS } from "./cluster-totals.js";

const OWN_METRICS = [
  "ALERTS",
  "alert_journal_failing",
  "archive_failing",
  "disk_full_seconds",
  "frame_log_failing",
  "frames_lost",
  "gmetad_silent",
  "history_damaged",
  "host_silence_seconds",
  "jobs_startable",
  "jobs_waiting",
  "node_allocated",
  "node_cores",
  "node_cores_allocated",
  "node_state",
  "planned_absence",
  "pool_failing",
  "series_discarded",
  "planned_absence:metrics",
  "silent_together",
  "source_error",
  "source_up",
  "up",
  "upgrade_failed",
] as const;

export type OwnMetric = (typeof OWN_METRICS)[number];

const names: ReadonlySet<string> = new Set([...OWN_METRICS, ...CLUSTER_TOTALS.map(({ name }) => name)]);

export function isOwnMetric(metric: string): boolean {
  return names.has(metric);
}

/** Prometheus uses the same prefix for labels that a sender may not set. */
export function exportedName(name: string): string {
  return `exported_${name}`;
}
