/**
 * Reserved series names. Only Grate may write these series, because triggers, pages and queries rely on them. The
 * compiler enforces that new names are added here. An external series is renamed if its name is reserved or matches a
 * recording rule whose name contains a colon. The renaming happens in ClusterIndex.column, which every series passes
 * through.
 */
import { CLUSTER_TOTALS } from "./cluster-totals.js";

/** Metrics that are above 0 while the collector itself has a problem. Each has a text metric with the cause. */
export const COLLECTOR_PROBLEMS = [
  "frame_log_failing",
  "archive_failing",
  "frames_lost",
  "alert_journal_failing",
  "gmetad_silent",
  "history_damaged",
  "upgrade_failed",
] as const;

export type CollectorProblem = (typeof COLLECTOR_PROBLEMS)[number];

/** Returns the name of the text metric that holds the cause of a problem. */
export function toReasonMetric(metric: CollectorProblem): `${CollectorProblem}_reason` {
  return `${metric}_reason`;
}

const OWN_METRICS = [
  ...COLLECTOR_PROBLEMS,
  ...COLLECTOR_PROBLEMS.map(toReasonMetric),
  "ALERTS",
  "collector_part_error",
  "collector_part_up",
  "disk_full_seconds",
  "host_silence_seconds",
  "host_unexpected",
  "hosts_drained",
  "jobs_startable",
  "jobs_waiting",
  "node_allocated",
  "node_cores",
  "node_cores_allocated",
  "node_state",
  "planned_absence",
  "pool_failing",
  "receiver_error",
  "receiver_up",
  "series_discarded",
  "planned_absence:metrics",
  "silent_together",
  "source_error",
  "source_up",
  "up",
] as const;

export type OwnMetric = (typeof OWN_METRICS)[number];

const names: ReadonlySet<string> = new Set([...OWN_METRICS, ...CLUSTER_TOTALS.map(({ name }) => name)]);

/** Whether the name is reserved for a series that only Grate may write. */
export function isOwnMetric(metric: string): boolean {
  return names.has(metric);
}

/**
 * Adds the prefix "exported_" to a name. Prometheus uses the same prefix when a scraped label conflicts with one of its
 * own labels.
 */
export function toExportedName(name: string): string {
  return `exported_${name}`;
}

/** The series that has, for each host that a scheduler took out of service, the number removed together with it. */
export const HOSTS_DRAINED = "hosts_drained" satisfies OwnMetric;
