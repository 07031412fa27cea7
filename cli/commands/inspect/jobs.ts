/** `grate jobs`: lists current and past jobs and their host utilization. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { idleResponseSchema } from "../../../core/control-port/idle-response.js";
import { type JobsResponse, jobsResponseSchema } from "../../../core/control-port/jobs-response.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { ControlClient } from "../../../viewer/client/control-client.js";
import { formatIdle } from "../../terminal/idle.js";
import { pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { readControl, requestChange, withControlClient } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseCount, parseDurationArgument } from "../options.js";
import { getOutputOptions, printLines, printNote, type TerminalOptions } from "../terminal.js";
import { formatJobs } from "./jobs-output.js";

export const command: CommandDefinition = {
  details: "By default, lists jobs from the last 24 hours.",
  define: (command) =>
    addTerminalOptions(command)
      .argument("[host...]", "only jobs on these hosts, such as node07 or node[01-04]")
      .option("--user <name>", "only this user's jobs")
      .option(
        "--id <id>",
        "show this job or job array, regardless of age; with multiple schedulers, prefix the ID with the source, as in pbs/48213",
      )
      .option("--cluster <name>", "only jobs in this cluster")
      .addOption(
        new Option("--since <duration>", "only jobs that ran within this period (default: 1d)").argParser(
          parseDurationArgument,
        ),
      )
      .addOption(new Option("--running", "only running jobs").conflicts(["ended", "since"]))
      .option("--ended", "only jobs that have ended")
      .addOption(
        new Option("--limit <count>", "maximum number of jobs to list, newest first").argParser(parseCount).default(50),
      )
      .addOption(
        new Option("--idle", "list allocated but mostly idle hosts and the likely cause, instead of jobs").conflicts([
          "user",
          "id",
          "cluster",
          "since",
          "running",
          "ended",
          "limit",
          "eraseUser",
        ]),
      )
      .addOption(
        new Option(
          "--erase-user <name>",
          "erase a user's name, accounts and job names from all records; the request itself remains in the audit log",
        ).conflicts(["user", "id", "cluster", "since", "running", "ended", "limit"]),
      ),
  examples: [
    "grate jobs --running",
    "grate jobs 'node[01-04]' --since 7d",
    "grate jobs --user eva --ended --limit 200",
    "grate jobs --id 48213 --json",
    "grate jobs --idle",
    "grate jobs --idle --json | jq '.idle[] | select(.cause == \"paging\").host'",
    "grate jobs --erase-user eva                            after the user has left",
  ],
  run: listJobs,
};

export interface JobsOptions extends TerminalOptions {
  readonly user?: string;
  readonly id?: string;
  readonly cluster?: string;
  /** How far back to look, in ms. */
  readonly since?: number;
  readonly ended?: true;
  readonly running?: true;
  readonly limit: number;
  readonly idle?: true;
  readonly eraseUser?: string;
}

/** Maximum number of hosts to filter by. Each host requires a separate request. */
const HOSTS_MAX = 200;

/** Lists the matching jobs or the idle hosts, or erases a user's data, depending on the options. */
export async function listJobs(hosts: readonly string[], options: JobsOptions): Promise<void> {
  if (options.eraseUser !== undefined) {
    if (hosts.length > 0) {
      throw new UsageError(
        "jobs: --erase-user cannot be used with hosts, because it erases the user's jobs on all hosts",
      );
    }
    return eraseUser(options.eraseUser, options);
  }
  if (options.idle) {
    if (hosts.length > 0)
      throw new UsageError("jobs: --idle cannot be used with hosts; for one host, use grate explain HOST");
    return listIdleHosts(options);
  }
  const hostNames = expandHosts(hosts.join(","), HOSTS_MAX);
  if (hostNames === undefined) {
    throw new UsageError(`jobs: expected host names or host lists such as node[01-04] (at most ${HOSTS_MAX} hosts)`);
  }
  const nowMs = systemClock.nowMs();
  const responses: JobsResponse[] = [];
  for (const host of hostNames.length === 0 ? [""] : hostNames) {
    responses.push(await withControlClient("jobs", options, ({ client }) => fetchJobs(client, host, nowMs, options)));
  }
  const response = mergeResponses(responses, options);
  const { id, user, cluster, ended } = options;
  // The waiting job counts cannot be filtered, so they are omitted if a filter is set.
  const isFiltered = hostNames.length > 0 || [id, user, cluster, ended].some((filter) => filter !== undefined);
  const schedulers = isFiltered
    ? response.schedulers.map(({ waiting: _, ...scheduler }) => scheduler)
    : response.schedulers;
  printLines(formatJobs({ ...response, schedulers }, nowMs, getOutputOptions(options)), options);
}

/** Fetches the jobs that match the options. By default, only the last day is searched, unless a job ID is given. */
function fetchJobs(
  client: ControlClient,
  host: string,
  nowMs: number,
  options: JobsOptions,
): Promise<JobsResponse | undefined> {
  const { id = "", user = "", cluster = "", since = id === "" ? DAY_MS : nowMs, running, ended, limit } = options;
  const fromMs = running ? nowMs : nowMs - since;
  const state = running ? "running" : ended ? "ended" : "";
  const parameters = { from: Math.max(0, fromMs) / 1_000, limit, id, user, cluster, host, state };
  return client.read("/jobs", parameters, jobsResponseSchema);
}

/**
 * Merges the responses for several hosts, newest job first. A job that runs on several of the hosts appears only once.
 */
function mergeResponses(responses: readonly JobsResponse[], { limit }: JobsOptions): Omit<JobsResponse, "running"> {
  const getKey = ({ source, id, startMs }: JobRecord) => [source, id, startMs].join("\0");
  const byKey = new Map(responses.flatMap((response) => response.jobs).map((job) => [getKey(job), job]));
  const sorted = [...byKey.values()].sort((a, b) => b.startMs - a.startMs);
  return {
    jobs: sorted.slice(0, limit),
    schedulers: responses[0]?.schedulers ?? [],
    more: sorted.length > limit || responses.some(({ more }) => more),
  };
}

async function listIdleHosts(options: TerminalOptions): Promise<void> {
  const response = await readControl("jobs", options, "/idle", {}, idleResponseSchema);
  printLines(formatIdle(response, systemClock.nowMs(), getOutputOptions(options)), options);
}

const erasedSchema = z.object({ jobs: z.number(), damagedFiles: z.array(z.string()) });

async function eraseUser(user: string, options: JobsOptions): Promise<void> {
  const erased = await requestChange("jobs", options, "/jobs/erase-user", { user }, erasedSchema);
  if (options.json) printLines([printableJson(erased)]);
  else printLines([`erased the user, account and job name from ${pluralize(erased.jobs, "job")}`]);
  for (const file of erased.damagedFiles) {
    printNote(`grate: ${printable(file)} is damaged and may still contain the name; delete it`);
  }
}
