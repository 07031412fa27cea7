/** `grate jobs`: current and past jobs, and how much of their hosts they use. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { idleAnswerSchema } from "../../../core/control-port/idle-response.js";
import { type JobsAnswer, jobsAnswerSchema } from "../../../core/control-port/jobs-response.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { ControlClient } from "../../../viewer/client/control-client.js";
import { formatIdle } from "../../terminal/idle.js";
import { count } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { askControl, change, readControl } from "../control-access.js";
import { asCount, asDuration, type CommandDefinition, terminalOptions } from "../options.js";
import { outputOptions, printLines, type TerminalOptions } from "../terminal.js";
import { formatJobs } from "./jobs-output.js";

export const command: CommandDefinition = {
  details: "By default, it lists the jobs of the last day.",
  define: (command) =>
    terminalOptions(command)
      .argument("[host...]", "only jobs on these hosts, names or lists: node07, node[01-04]")
      .option("--user <name>", "only jobs of this user")
      .option("--id <id>", "one job, or all jobs of an array, however old; with several schedulers: pbs/48213")
      .option("--cluster <name>", "only jobs of this cluster")
      .addOption(new Option("--since <duration>", "jobs that ran within this time (default: 1d)").argParser(asDuration))
      .addOption(new Option("--running", "only running jobs").conflicts(["ended", "since"]))
      .option("--ended", "only jobs that have ended")
      .addOption(new Option("--limit <count>", "at most this many, newest first").argParser(asCount).default(50))
      .addOption(
        new Option("--idle", "list the allocated hosts that are hardly used instead, with the likely cause").conflicts([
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
          "erase a user's name, accounts and names of jobs in all records; the audit log keeps the request",
        ).conflicts(["user", "id", "cluster", "since", "running", "ended"]),
      ),
  examples: [
    "grate jobs --running",
    "grate jobs 'node[01-04]' --since 7d",
    "grate jobs --user eva --ended --limit 200",
    "grate jobs --id 48213 --json",
    "grate jobs --idle",
    "grate jobs --idle --json | jq '.idle[] | select(.cause == \"paging\").host'",
    "grate jobs --erase-user eva                            she has left",
  ],
  run: jobs,
};

export interface JobsOptions extends TerminalOptions {
  readonly user?: string;
  readonly id?: string;
  readonly cluster?: string;
  /** How far back, ms. */
  readonly since?: number;
  readonly ended?: true;
  readonly running?: true;
  readonly limit: number;
  readonly idle?: true;
  readonly eraseUser?: string;
}

/** Each host takes a separate request. */
const HOSTS_MAX = 200;

export async function jobs(hosts: readonly string[], options: JobsOptions): Promise<void> {
  if (options.eraseUser !== undefined) return eraseUser(options.eraseUser, options);
  if (options.idle) {
    if (hosts.length > 0)
      throw new UsageError("jobs: --idle cannot be used with hosts; for one host, use grate explain HOST");
    return listIdleHosts(options);
  }
  const named = expandHosts(hosts.join(","), HOSTS_MAX);
  if (named === undefined) {
    throw new UsageError(`jobs: expected names or lists of hosts such as node[01-04], at most ${HOSTS_MAX} hosts`);
  }
  const nowMs = systemClock.nowMs();
  const answers: JobsAnswer[] = [];
  for (const host of named.length === 0 ? [""] : named) {
    answers.push(await askControl("jobs", options, ({ client }) => askJobs(client, host, nowMs, options)));
  }
  const answer = joined(answers, options);
  const { id, user, cluster, ended } = options;
  // Numbers of waiting jobs cover all jobs, so they are omitted if only some were requested.
  const isOfSome = named.length > 0 || [id, user, cluster, ended].some((one) => one !== undefined);
  const schedulers = isOfSome ? answer.schedulers.map(({ waiting: _, ...known }) => known) : answer.schedulers;
  printLines(formatJobs({ ...answer, schedulers }, nowMs, outputOptions(options)));
}

/** By default, asks for jobs of the last day; with an id, of any age. */
function askJobs(
  client: ControlClient,
  host: string,
  nowMs: number,
  options: JobsOptions,
): Promise<JobsAnswer | undefined> {
  const { id = "", user = "", cluster = "", since = id === "" ? DAY_MS : nowMs, running, ended, limit } = options;
  const fromMs = running ? nowMs : nowMs - since;
  const state = running ? "running" : ended ? "ended" : "";
  const parameters = { from: Math.max(0, fromMs) / 1_000, limit, id, user, cluster, host, state };
  return client.read("/jobs", parameters, jobsAnswerSchema);
}

/** A job that runs on several of the hosts appears only once. */
function joined(answers: readonly JobsAnswer[], { limit }: JobsOptions): Omit<JobsAnswer, "running"> {
  const keyOf = ({ source, id, startMs }: JobRecord) => [source, id, startMs].join("\0");
  const byKey = new Map(answers.flatMap((answer) => answer.jobs).map((job) => [keyOf(job), job]));
  const wanted = [...byKey.values()].sort((a, b) => b.startMs - a.startMs);
  return {
    jobs: wanted.slice(0, limit),
    schedulers: answers[0]?.schedulers ?? [],
    more: wanted.length > limit || answers.some(({ more }) => more),
  };
}

async function listIdleHosts(options: TerminalOptions): Promise<void> {
  const response = await readControl("jobs", options, "/idle", {}, idleAnswerSchema);
  printLines(formatIdle(response, systemClock.nowMs(), outputOptions(options)));
}

const erasedSchema = z.object({ jobs: z.number(), damagedFiles: z.array(z.string()) });

async function eraseUser(user: string, options: JobsOptions): Promise<void> {
  const erased = await change("jobs", options, "/jobs/erase-user", { user }, erasedSchema);
  if (options.json) printLines([printableJson(erased)]);
  else printLines([`erased: user, account and name of ${count(erased.jobs, "job")}`]);
  for (const file of erased.damagedFiles) {
    process.stderr.write(`grate: ${printable(file)} is damaged and may still have the name; delete it\n`);
  }
}
