/** The `grate` commands, in the order in which the help lists them. Each help heading corresponds to a subdirectory. */
import type { CommandDefinition } from "./options.js";

export interface ListedCommand {
  readonly name: string;
  /** A short description, which must fit on one 80-column line of `grate --help`. */
  readonly summary: string;
  /** Loads the command on demand, so that `grate hosts` does not load modules that only `grate collector` needs. */
  readonly load: () => Promise<{ readonly command: CommandDefinition }>;
}

export const COMMANDS_BY_HEADING: Readonly<Record<string, readonly ListedCommand[]>> = {
  Run: [
    { name: "start", summary: "Run a collector and a viewer together.", load: () => import("./run/start.js") },
    { name: "demo", summary: "Show all features on an emulated cluster.", load: () => import("./run/demo.js") },
    {
      name: "collector",
      summary: "Collect metrics, store history and evaluate triggers.",
      load: () => import("./run/collector.js"),
    },
    { name: "viewer", summary: "Serve a collector's web pages.", load: () => import("./run/viewer.js") },
  ],
  "Set up": [
    {
      name: "adopt",
      summary: "Generate a configuration from the local Ganglia setup.",
      load: () => import("./set-up/adopt.js"),
    },
    { name: "check", summary: "Validate a configuration.", load: () => import("./set-up/check.js") },
    {
      name: "notify-test",
      summary: "Have the collector send a test notification.",
      load: () => import("./set-up/notify-test.js"),
    },
    { name: "triggers", summary: "Show what each trigger matches now.", load: () => import("./set-up/triggers.js") },
    {
      name: "replay",
      summary: "Replay stored history to see which triggers would fire.",
      load: () => import("./set-up/replay.js"),
    },
    {
      name: "test",
      summary: "Run unit tests for Prometheus rules, in promtool's format.",
      load: () => import("./set-up/test.js"),
    },
    {
      name: "sensor",
      summary: "Collect this machine's metrics once and print them.",
      load: () => import("./set-up/sensor.js"),
    },
  ],
  Inspect: [
    {
      name: "status",
      summary: "Show the state of the collector, or wait until it is ready.",
      load: () => import("./inspect/status.js"),
    },
    {
      name: "doctor",
      summary: "Show problems with Grate and conflicts with the scheduler.",
      load: () => import("./inspect/doctor.js"),
    },
    { name: "alerts", summary: "List active alerts and recent events.", load: () => import("./inspect/alerts.js") },
    { name: "hosts", summary: "List hosts with their load, CPU and memory.", load: () => import("./inspect/hosts.js") },
    {
      name: "explain",
      summary: "Show a host's jobs, resource usage and alerts.",
      load: () => import("./inspect/explain.js"),
    },
    {
      name: "jobs",
      summary: "List jobs with their CPU usage, or idle allocated hosts.",
      load: () => import("./inspect/jobs.js"),
    },
    { name: "why", summary: "Show what changed during a time range.", load: () => import("./inspect/why.js") },
    {
      name: "query",
      summary: "Evaluate a PromQL expression, now or over time.",
      load: () => import("./inspect/query.js"),
    },
    { name: "duty", summary: "Show who is on duty now and next.", load: () => import("./inspect/duty.js") },
    {
      name: "runbook",
      summary: "Print the runbook for a built-in trigger.",
      load: () => import("./inspect/runbook.js"),
    },
  ],
  Act: [
    { name: "ack", summary: "Acknowledge an incident and stop its reminders.", load: () => import("./act/ack.js") },
    {
      name: "silence",
      summary: "Silence alerts temporarily, or list silences.",
      load: () => import("./act/silence.js"),
    },
    {
      name: "maintenance",
      summary: "Schedule maintenance, during which alerts are silenced.",
      load: () => import("./act/maintenance.js"),
    },
    {
      name: "note",
      summary: "Add a note to a host, cluster, incident or point in time.",
      load: () => import("./act/note.js"),
    },
    { name: "run", summary: "Run a configured command, such as drain, on hosts.", load: () => import("./act/run.js") },
    {
      name: "forget",
      summary: "Remove decommissioned hosts and their alerts.",
      load: () => import("./act/forget.js"),
    },
  ],
  "Find a free host": [
    {
      name: "pick",
      summary: "Print the hosts with the most free cores, memory or GPUs.",
      load: () => import("./free-host/pick.js"),
    },
    {
      name: "ssh",
      summary: "Log in to the best free host, or run a command there.",
      load: () => import("./free-host/ssh.js"),
    },
  ],
  Administer: [
    {
      name: "sign-in",
      summary: "Print a link that signs you in to the web pages.",
      load: () => import("./administer/sign-in.js"),
    },
    {
      name: "token",
      summary: "Create, list and revoke access tokens for scripts.",
      load: () => import("./administer/token.js"),
    },
    {
      name: "revoke",
      summary: "Revoke all sessions and tokens of a user or everybody.",
      load: () => import("./administer/revoke.js"),
    },
    { name: "audit", summary: "Show who changed what.", load: () => import("./administer/audit.js") },
    {
      name: "backup",
      summary: "Back up history and alert state to a directory.",
      load: () => import("./administer/backup.js"),
    },
    {
      name: "restore",
      summary: "Restore a backup into a state directory.",
      load: () => import("./administer/restore.js"),
    },
    {
      name: "check-services",
      summary: "Notify the receivers if the collector or viewer is down.",
      load: () => import("./administer/check-services.js"),
    },
    {
      name: "rrd",
      summary: "Create, update and read RRD files, as rrdtool does.",
      load: () => import("./administer/rrd.js"),
    },
  ],
};
