/** Explains the series that the collector itself writes, for docs/reference/metrics.md. */
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";

export interface OwnMetricExplanation {
  readonly topic: "hosts" | "scheduler" | "collector";
  readonly labels: string;
  readonly unit?: string;
  readonly meaning: string;
}

const OF_HOST = "cluster, host";

export const OWN_METRIC_EXPLANATIONS: Readonly<Record<OwnMetric, OwnMetricExplanation>> = {
  up: {
    topic: "hosts",
    labels: OF_HOST,
    meaning:
      "0 for a host that has been silent for four times its TMAX (usually 80 s) and is not known to be running, else 1.",
  },
  host_silence_seconds: {
    topic: "hosts",
    labels: OF_HOST,
    unit: "s",
    meaning: "How long a silent host has sent nothing; 0 while it reports.",
  },
  silent_together: {
    topic: "hosts",
    labels: OF_HOST,
    meaning: "1 for a host that fell silent together with most hosts of its rack or another place.",
  },
  planned_absence: {
    topic: "hosts",
    labels: OF_HOST,
    meaning: "1 for a silent host that is absent on purpose or in maintenance.",
  },
  "planned_absence:metrics": {
    topic: "hosts",
    labels: OF_HOST,
    meaning: "The result of the `metric` entries of `planned-absence`, for Grate's own use.",
  },
  disk_full_seconds: {
    topic: "hosts",
    labels: OF_HOST,
    unit: "s",
    meaning:
      "Estimated time until the host's fullest disk is full. It exists only while that disk is more than 80 % full and filling steadily.",
  },
  ALERTS: {
    topic: "hosts",
    labels: "alertname, alertstate, and those of the alert",
    meaning: "1 for each pending or firing alert, as in Prometheus. Queries can read it, but triggers cannot.",
  },

  node_state: {
    topic: "scheduler",
    labels: `${OF_HOST}, state, reason`,
    meaning:
      "1 for the node's current state: `available`, `draining`, `drained`, `maintenance`, `reserved`, `powered-down`, `rebooting`, `down` or `unknown`.",
  },
  node_allocated: {
    topic: "scheduler",
    labels: OF_HOST,
    meaning: "1 while any of the node's cores are allocated to jobs, else 0.",
  },
  node_cores: {
    topic: "scheduler",
    labels: OF_HOST,
    unit: "cores",
    meaning: "The node's cores, as counted by the scheduler.",
  },
  node_cores_allocated: {
    topic: "scheduler",
    labels: OF_HOST,
    unit: "cores",
    meaning: "Those that are allocated to jobs.",
  },
  jobs_waiting: {
    topic: "scheduler",
    labels: "source",
    unit: "jobs",
    meaning: "Waiting jobs, counting each one of an array. Not with `scheduler: file`.",
  },
  jobs_startable: {
    topic: "scheduler",
    labels: "source",
    unit: "jobs",
    meaning: "Waiting jobs that would fit on idle nodes; 0 if a job has started since the last poll. Slurm only.",
  },

  source_up: { topic: "collector", labels: "source", meaning: "0 for a source that fails, else 1." },
  source_error: { topic: "collector", labels: "source", unit: "text", meaning: "Why the source fails." },
  series_discarded: {
    topic: "collector",
    labels: "cluster or rule",
    meaning: "Above 0 if series were left out because of a limit, an invalid name or `drop-labels`.",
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
    meaning: "Files of history or state that are damaged or unreadable.",
  },
  alert_journal_failing: {
    topic: "collector",
    labels: "collector",
    meaning: "1 while the state of alerts cannot be written to disk.",
  },
  gmetad_silent: {
    topic: "collector",
    labels: "collector",
    meaning: "1 while gmetad does not update the RRD files that Grate reads.",
  },
  upgrade_failed: {
    topic: "collector",
    labels: "collector",
    meaning: "1 if a new package did not take over, and the previous version is still running.",
  },
  pool_failing: { topic: "collector", labels: "pool", meaning: "1 while the DNS name of a pool cannot be updated." },
};
