/** Explains the series that the collector itself writes, for docs/reference/metrics.md. */
import { COLLECTOR_PROBLEMS, type OwnMetric, toReasonMetric } from "../../core/model/hosts/own-metrics.js";

export interface OwnMetricExplanation {
  readonly topic: "hosts" | "scheduler" | "collector";
  readonly labels: string;
  readonly unit?: string;
  readonly meaning: string;
}

const HOST_LABELS = "cluster, host";

const REASON_EXPLANATIONS = Object.fromEntries(
  COLLECTOR_PROBLEMS.map((metric): [string, OwnMetricExplanation] => [
    toReasonMetric(metric),
    { topic: "collector", labels: "collector", unit: "text", meaning: `Why \`${metric}\` is above 0.` },
  ]),
) as Record<ReturnType<typeof toReasonMetric>, OwnMetricExplanation>;

export const OWN_METRIC_EXPLANATIONS: Readonly<Record<OwnMetric, OwnMetricExplanation>> = {
  up: {
    topic: "hosts",
    labels: HOST_LABELS,
    meaning:
      "0 for a host that has been silent for four times its TMAX (usually 80 s) and is not known to be running; 1 otherwise.",
  },
  host_silence_seconds: {
    topic: "hosts",
    labels: HOST_LABELS,
    unit: "s",
    meaning: "Time since a silent host last reported; 0 while the host is reporting.",
  },
  host_unexpected: {
    topic: "hosts",
    labels: HOST_LABELS,
    meaning: "1 for a host that is not named although its cluster has an `expected` list.",
  },
  silent_together: {
    topic: "hosts",
    labels: HOST_LABELS,
    meaning: "1 for a silent host that is part of an outage of a rack, another place or many hosts.",
  },
  planned_absence: {
    topic: "hosts",
    labels: HOST_LABELS,
    meaning: "1 for a silent host that has a planned absence or is in maintenance.",
  },
  "planned_absence:metrics": {
    topic: "hosts",
    labels: HOST_LABELS,
    meaning: "The result of the `metric` entries of `planned-absence`, for internal use.",
  },
  disk_full_seconds: {
    topic: "hosts",
    labels: HOST_LABELS,
    unit: "s",
    meaning:
      "Estimated time until the host's fullest disk is full. The series exists only while that disk is more than 80 % full and filling steadily.",
  },
  ALERTS: {
    topic: "hosts",
    labels: "alertname, alertstate, and the alert's own labels",
    meaning: "1 for each pending or firing alert, as in Prometheus. Queries can read it, but triggers cannot.",
  },

  node_state: {
    topic: "scheduler",
    labels: `${HOST_LABELS}, state, reason`,
    meaning:
      "1 for the node's current state: `available`, `draining`, `drained`, `maintenance`, `reserved`, `powered-down`, `rebooting`, `down` or `unknown`.",
  },
  hosts_drained: {
    topic: "scheduler",
    labels: HOST_LABELS,
    unit: "hosts",
    meaning:
      "For a host that the scheduler has unexpectedly drained or marked as down: how many hosts of its cluster, including itself, were taken out of service within the same 15 minutes and are still out. It is 0 or absent for other hosts.",
  },
  node_allocated: {
    topic: "scheduler",
    labels: HOST_LABELS,
    meaning: "1 while any of the node's cores are allocated to jobs; 0 otherwise.",
  },
  node_cores: {
    topic: "scheduler",
    labels: HOST_LABELS,
    unit: "cores",
    meaning: "Number of cores on the node, as reported by the scheduler.",
  },
  node_cores_allocated: {
    topic: "scheduler",
    labels: HOST_LABELS,
    unit: "cores",
    meaning: "Number of cores on the node that are allocated to jobs.",
  },
  jobs_waiting: {
    topic: "scheduler",
    labels: "source",
    unit: "jobs",
    meaning: "Number of waiting jobs, counting each task of a job array. Not available with `scheduler: file`.",
  },
  jobs_startable: {
    topic: "scheduler",
    labels: "source",
    unit: "jobs",
    meaning:
      "Number of waiting jobs that would fit on idle nodes; 0 if a job has started since the last poll. Slurm only.",
  },

  source_up: { topic: "collector", labels: "source", meaning: "0 for a failing source; 1 otherwise." },
  source_error: {
    topic: "collector",
    labels: "source",
    unit: "text",
    meaning: "Why the source is failing. Only triggers can read it.",
  },
  receiver_up: {
    topic: "collector",
    labels: "receiver",
    meaning: "0 if the latest attempt to notify any of the receiver's recipients failed; 1 otherwise.",
  },
  receiver_error: {
    topic: "collector",
    labels: "receiver",
    unit: "text",
    meaning: "Why the receiver is failing. Only triggers can read it.",
  },
  series_discarded: {
    topic: "collector",
    labels: "cluster or rule",
    meaning: "Above 0 if series were discarded because of a limit, an invalid name or `drop-labels`.",
  },
  frame_log_failing: {
    topic: "collector",
    labels: "collector",
    meaning: "1 while recent values cannot be written to disk and exist only in memory.",
  },
  frames_lost: {
    topic: "collector",
    labels: "collector",
    unit: "frames",
    meaning: "Above 0 if values were dropped from memory before they could be stored.",
  },
  archive_failing: {
    topic: "collector",
    labels: "collector",
    meaning: "Above 0 while history cannot be stored, or a store is more than ten minutes behind.",
  },
  history_damaged: {
    topic: "collector",
    labels: "collector",
    unit: "files",
    meaning: "Number of history or state files that are damaged or unreadable.",
  },
  alert_journal_failing: {
    topic: "collector",
    labels: "collector",
    meaning: "1 while the alert state cannot be written to disk.",
  },
  gmetad_silent: {
    topic: "collector",
    labels: "collector",
    meaning: "1 while gmetad is not updating the RRD files that Grate reads.",
  },
  upgrade_failed: {
    topic: "collector",
    labels: "collector",
    meaning: "1 if an upgrade failed and the previous version is still running.",
  },
  ...REASON_EXPLANATIONS,
  collector_part_up: {
    topic: "collector",
    labels: "part",
    meaning: "0 while the collector is running without an optional part, such as a port or a store; 1 otherwise.",
  },
  collector_part_error: {
    topic: "collector",
    labels: "part",
    unit: "text",
    meaning: "Why the part is failing. Only triggers can read it.",
  },
  pool_failing: { topic: "collector", labels: "pool", meaning: "1 while DNS updates for a pool are failing." },
};
