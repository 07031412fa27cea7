import { printable, printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { compileHostPatterns } from "../../core/config/host-pattern.js";
import { KnownNames } from "../../core/config/known-names.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import {
  JOBS_SHOWN_MAX,
  type ManualCommands,
  type ManualRun,
  type RunPreview,
  type RunStatus,
  runRequestSchema,
  undoRequestSchema,
} from "../../core/control-port/run-response.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { getAlertHost, withCluster } from "../../core/model/alerts/alert-location.js";
import { NOTE_LENGTH_MAX, type Note } from "../../core/model/alerts/note.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import type { JobRecord } from "../../core/model/jobs/scheduler.js";
import type { Caller } from "../../core/model/people/people.js";
import type { Changes } from "../policy/changes.js";
import type { AlertStore } from "../state/alert-store.js";
import type { CommandJob, CommandRun } from "../state/command-states.js";
import type { CommandRunner } from "./command-runner.js";
import type { CommandConfig } from "./config.js";

/** Maximum number of hosts in one run. */
export const HOSTS_MAX = 1_000;
/** Maximum number of hosts that can be in use by, or queued for, manual commands. */
const HOSTS_IN_USE_MAX = 10_000;
/**
 * Maximum total number of hosts in the list of runs. The list is kept small because the web UI polls it every two
 * seconds.
 */
const HOSTS_LISTED_MAX = 5_000;
/** Runs on at least this many hosts require the user to confirm the host count. */
const CONFIRMATION_HOSTS_MIN = 10;

type RunningJob = Pick<JobRecord, "source" | "id" | "name" | "user" | "startMs" | "limitMs" | "hosts">;

export interface ManualRunsOptions {
  readonly store: AlertStore;
  readonly changes: Changes;
  readonly commands: Readonly<Record<string, CommandConfig>>;
  readonly runner: Pick<CommandRunner, "findRejections" | "getCapacity" | "add" | "undoManualRuns">;
  /** Returns the labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Returns the jobs running on a host. */
  readonly getJobs: (cluster: string, host: string) => readonly RunningJob[];
  readonly nowMs: () => number;
}

interface Plan {
  readonly run: ManualRun;
  readonly jobs: readonly CommandJob[];
  readonly preview: RunPreview;
}

/**
 * Manages manual runs, in which a user runs a command on selected hosts. As with triggered commands, each job runs at
 * most once.
 */
export class ManualRuns {
  readonly #options: ManualRunsOptions;

  constructor(options: ManualRunsOptions) {
    this.#options = options;
  }

  /** Lists the commands that the caller may run. */
  list(caller: Caller): ManualCommands {
    const commands = Object.entries(this.#options.commands).filter(([, command]) => isPermitted(command, caller));
    return {
      commands: commands.map(([name, { run, undo }]) => ({
        name,
        ...(caller.permissions.includes("output") && { run }),
        canUndo: undo !== undefined,
      })),
    };
  }

  /** Lists recent runs, newest first. */
  runs(): { readonly runs: RunStatus[] } {
    let hosts = 0;
    const all = this.#options.store.states.commands.manualRuns.all().reverse();
    const recent = all.filter((run) => {
      hosts += run.hosts.length;
      return hosts <= HOSTS_LISTED_MAX;
    });
    return { runs: recent.map((run) => this.#toStatus(run)) };
  }

  /**
   * Shows which hosts and jobs a run would affect, without starting it.
   * @throws Rejection
   */
  preview(body: unknown, caller: Caller): RunPreview {
    return this.#createPlan(body, caller, "preview").preview;
  }

  /**
   * Records a run in the journal and queues its jobs.
   * @throws Rejection
   */
  run(body: unknown, caller: Caller, requestId?: string): RunStatus {
    const { changes, runner } = this.#options;
    let jobs: readonly CommandJob[] = [];
    const id = changes.apply("run", requestId, (transaction) => {
      const plan = this.#createPlan(body, caller, changes.generateId("r"));
      const { run } = plan;
      checkConfirmed(plan, parseBody(runRequestSchema, body).confirmedHosts);
      jobs = plan.jobs;
      transaction.add({ k: "hand-run", run });
      for (const job of jobs) transaction.add({ k: "command", job });
      transaction.add({ k: "note", note: { id: changes.generateId("n"), ...toNote(run) } });
      return run.id;
    });
    runner.add(jobs);
    return this.#getStatus(id);
  }

  /**
   * Undoes the run now, as if it had expired.
   * @throws Rejection
   */
  undo(body: unknown, caller: Caller): RunStatus {
    const { id } = parseBody(undoRequestSchema, body);
    const { store, runner, nowMs } = this.#options;
    const run = store.states.commands.manualRuns.get(id);
    if (run === undefined)
      throw new Rejection("conflict", `there is no run ${printableName(id)}; it may have ended long ago`);
    this.#getCommand(run.command, caller);
    const atMs = nowMs();
    if (!store.states.commands.manualRuns.isOver(id, atMs)) {
      const reversible = this.#findReversibleHosts(run);
      if (reversible.size === 0) {
        throw new Rejection("conflict", `${run.command} cannot be undone: no part of this run is in effect`);
      }
      const hosts = run.hosts.map((host, at) =>
        reversible.has(at) ? { ...host, state: "waiting" as const, message: "" } : host,
      );
      const ended = { ...run, hosts, untilMs: atMs, endedBy: caller.name };
      store.change((transaction) => transaction.add({ k: "hand-run", run: ended }));
      runner.undoManualRuns();
    }
    return this.#getStatus(id);
  }

  #createPlan(body: unknown, caller: Caller, id: string): Plan {
    const { store, runner, nowMs } = this.#options;
    const { command, hosts: patterns, cluster, why, forMs } = parseBody(runRequestSchema, body);
    const config = this.#getCommand(command, caller);
    if (forMs !== undefined && config.undo === undefined) {
      throw new Rejection("invalid", `${command} has no undo, so it cannot expire automatically`);
    }
    const inUse = [...store.states.commands.runs.values()].filter(({ job }) => job.hand !== undefined);
    if (inUse.length >= HOSTS_IN_USE_MAX) {
      throw new Rejection(
        "excessive",
        `manual commands are already in effect on ${HOSTS_IN_USE_MAX} hosts: undo some of those commands first`,
      );
    }
    const requested = this.#findHosts(patterns, cluster);
    const by = caller.name;
    const createJob = (labels: AlertLabels, at: number): CommandJob => ({
      id: `${id}/${at}`,
      command,
      labels,
      hand: { run: id, at, by, why },
      trigger: "",
      alert: "",
      incident: "",
      severity: "info",
      evidence: "",
    });
    const reasons = runner.findRejections(requested.map(createJob));
    const excluded = requested.flatMap((labels, i) => {
      const reason = reasons[i];
      return reason === undefined ? [] : [{ ...getAlertHost(labels), reason }];
    });
    const jobs = requested.filter((_, i) => reasons[i] === undefined).map(createJob);
    const hosts = jobs.map(({ labels }) => getAlertHost(labels));
    const running = this.#findRunningJobs(hosts);
    const atMs = nowMs();
    const waiting = hosts.map((host) => ({ ...host, state: "waiting" as const, message: "" }));
    return {
      run: {
        id,
        command,
        by,
        why,
        atMs,
        hosts: waiting,
        untilMs: forMs === undefined ? 0 : atMs + forMs,
        endedBy: "",
      },
      jobs,
      preview: {
        description: config.description,
        hosts,
        excluded,
        capacity: runner.getCapacity(command),
        jobs: running.slice(0, JOBS_SHOWN_MAX),
        moreJobs: Math.max(0, running.length - JOBS_SHOWN_MAX),
        mustConfirm: hosts.length >= CONFIRMATION_HOSTS_MIN || running.length > 0,
      },
    };
  }

  /**
   * Returns the configuration of a manual command.
   * @throws Rejection if the command does not exist or the caller may not run it
   */
  #getCommand(name: string, caller: Caller): CommandConfig {
    const { commands } = this.#options;
    const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (command?.["by-hand"] === undefined) {
      const known = this.list(caller).commands.map((entry) => entry.name);
      const expected =
        known.length === 0 ? "no commands are configured with by-hand" : `expected one of ${known.join(", ")}`;
      throw new Rejection("invalid", `there is no command ${printableName(name)} to run manually, ${expected}`);
    }
    if (!isPermitted(command, caller)) throw new Rejection("forbidden", `${name} can only be run by admins`);
    return command;
  }

  #findHosts(patterns: readonly string[], cluster: string | undefined): AlertLabels[] {
    const all = [...this.#options.hosts()].filter((labels) => cluster === undefined || labels["cluster"] === cluster);
    const problem = new KnownNames({}, all).findProblem({ of: "host", patterns });
    if (problem !== undefined) throw new Rejection("invalid", problem);
    const isRequested = compileHostPatterns(patterns);
    const hosts = all.filter(({ host = "" }) => isRequested(host)).map(getAlertHost);
    if (hosts.length === 0) throw new Rejection("invalid", "no known host matches");
    if (hosts.length <= HOSTS_MAX) return hosts;
    throw new Rejection("invalid", `${hosts.length} hosts match, but the limit is ${HOSTS_MAX} per run`);
  }

  #findRunningJobs(hosts: readonly { readonly cluster: string; readonly host: string }[]): RunPreview["jobs"] {
    const jobs = new Map<string, RunPreview["jobs"][number]>();
    for (const { cluster, host } of hosts) {
      for (const { source, id, name, user, startMs, limitMs } of this.#options.getJobs(cluster, host)) {
        const untilMs = limitMs > 0 && startMs > 0 ? startMs + limitMs : 0;
        const key = `${source}\0${id}`;
        const known = jobs.get(key);
        if (known === undefined) jobs.set(key, { id, name, user, untilMs, hosts: [host] });
        else known.hosts.push(host);
      }
    }
    return [...jobs.values()];
  }

  #getStatus(id: string): RunStatus {
    const run = this.#options.store.states.commands.manualRuns.get(id);
    if (run === undefined) throw new Rejection("conflict", "this command has already run and finished long ago");
    return this.#toStatus(run);
  }

  #toStatus(run: ManualRun): RunStatus {
    return { ...run, canUndo: this.#findReversibleHosts(run).size > 0 };
  }

  /** Returns the indexes of the hosts where the run can still be undone or canceled. */
  #findReversibleHosts({ id, command }: ManualRun): ReadonlySet<number> {
    const { store, commands, nowMs } = this.#options;
    if (store.states.commands.manualRuns.isOver(id, nowMs())) return new Set();
    const hasUndo = commands[command]?.undo !== undefined;
    const phases: readonly CommandRun["phase"][] = hasUndo ? ["waiting", "started", "worked"] : ["waiting"];
    const jobs = [...store.states.commands.runs.values()].filter(({ phase }) => phases.includes(phase));
    return new Set(jobs.flatMap(({ job: { hand } }) => (hand?.run === id ? [hand.at] : [])));
  }
}

/**
 * Checks that the run may start.
 * @throws Rejection if no eligible hosts remain, or the confirmed host count is missing or outdated
 */
function checkConfirmed({ run, jobs, preview }: Plan, confirmedHosts: number | undefined): void {
  const [first] = preview.excluded;
  if (jobs.length === 0 && first !== undefined) {
    const reason = `${withCluster(first.host, first.cluster)}: ${first.reason}`;
    throw new Rejection("conflict", `${run.command} was not run: ${printable(reason, 500)}`);
  }
  if (confirmedHosts === undefined ? !preview.mustConfirm : confirmedHosts === jobs.length) return;
  const hosts = `${jobs.length} ${jobs.length === 1 ? "host" : "hosts"}`;
  const busy = preview.jobs.length === 0 ? "" : ", where jobs are running";
  throw new Rejection(
    "unconfirmed",
    confirmedHosts === undefined
      ? `${run.command} would run on ${hosts}${busy}: confirm the number of hosts`
      : `${run.command} would now run on ${hosts}, not ${confirmedHosts}: check the preview again`,
  );
}

/** Converts the run to a note on the timeline. */
function toNote({ command, by, why, atMs, hosts }: ManualRun): Omit<Note, "id"> {
  const [first, other] = hosts;
  const clusters = new Set(hosts.map(({ cluster }) => cluster));
  const text = `${command} on ${foldHosts(hosts.map(({ host }) => printableName(host)))}${why === "" ? "" : `: ${why}`}`;
  return {
    cluster: clusters.size === 1 ? (first?.cluster ?? "") : "",
    host: other === undefined ? (first?.host ?? "") : "",
    incident: "",
    text: printable(text, NOTE_LENGTH_MAX),
    by,
    atMs,
    closedMs: atMs,
  };
}

function isPermitted(command: CommandConfig, { permissions }: Caller): boolean {
  const role = command["by-hand"];
  return role !== undefined && permissions.includes(role === "admins" ? "commands" : "run");
}
