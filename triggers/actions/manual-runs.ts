/**
 * Commands that people run on hosts of their choice. The runner handles them like those of triggers: each runs at most once.
 */
import { printable, printableName } from "../../core/base/printable.js";
import { Rejection } from "../../core/base/rejection.js";
import { hostTest } from "../../core/config/host-pattern.js";
import { KnownNames } from "../../core/config/known-names.js";
import { parsedBody } from "../../core/control-port/parsed-body.js";
import {
  type HandCommands,
  type HandRun,
  JOBS_SHOWN_MAX,
  type RunPreview,
  type RunStatus,
  runRequestSchema,
  undoRequestSchema,
} from "../../core/control-port/run-response.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostOf, withCluster } from "../../core/model/alerts/alert-place.js";
import { NOTE_LENGTH_MAX, type Note } from "../../core/model/alerts/note.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import type { JobRecord } from "../../core/model/jobs/scheduler.js";
import type { Caller } from "../../core/model/people/people.js";
import type { Changes } from "../policy/changes.js";
import type { AlertStore } from "../state/alert-store.js";
import type { CommandJob, CommandRun } from "../state/command-states.js";
import type { CommandRunner } from "./command-runner.js";
import type { CommandConfig } from "./config.js";

/** Hosts in one run. */
export const HOSTS_MAX = 1_000;
/** Hosts that commands run by hand are using or waiting for. */
const HOSTS_IN_USE_MAX = 10_000;
/** Hosts in all runs listed together; pages request the list every two seconds. */
const HOSTS_LISTED_MAX = 5_000;
/** From this many hosts on, the person has to confirm the number. */
const HOSTS_CONFIRMED = 10;

type RunningJob = Pick<JobRecord, "source" | "id" | "name" | "user" | "startMs" | "limitMs" | "hosts">;

export interface ByHandOptions {
  readonly store: AlertStore;
  readonly changes: Changes;
  readonly commands: Readonly<Record<string, CommandConfig>>;
  readonly runner: Pick<CommandRunner, "rejections" | "capacity" | "add" | "undoByHand">;
  /** Labels of every known host. */
  readonly hosts: () => Iterable<AlertLabels>;
  /** Jobs that run on a host. */
  readonly jobsOf: (cluster: string, host: string) => readonly RunningJob[];
  readonly nowMs: () => number;
}

interface Plan {
  readonly run: HandRun;
  readonly jobs: readonly CommandJob[];
  readonly preview: RunPreview;
}

export class ByHand {
  readonly #options: ByHandOptions;

  constructor(options: ByHandOptions) {
    this.#options = options;
  }

  /** The commands that the caller may run. */
  list(caller: Caller): HandCommands {
    const commands = Object.entries(this.#options.commands).filter(([, command]) => isPermitted(command, caller));
    return {
      commands: commands.map(([name, { run, undo }]) => ({
        name,
        ...(caller.permissions.includes("output") && { run }),
        canUndo: undo !== undefined,
      })),
    };
  }

  /** Recent runs, newest first. */
  runs(): { readonly runs: RunStatus[] } {
    let hosts = 0;
    const all = this.#options.store.states.commands.byHand.all().reverse();
    const recent = all.filter((run) => {
      hosts += run.hosts.length;
      return hosts <= HOSTS_LISTED_MAX;
    });
    return { runs: recent.map((run) => this.#statusOf(run)) };
  }

  /** @throws Rejection */
  preview(body: unknown, caller: Caller): RunPreview {
    return this.#planOf(body, caller, "preview").preview;
  }

  /** @throws Rejection */
  run(body: unknown, caller: Caller, requestId?: string): RunStatus {
    const { changes, runner } = this.#options;
    let jobs: readonly CommandJob[] = [];
    const id = changes.make("run", requestId, (transaction) => {
      const plan = this.#planOf(body, caller, changes.newId("r"));
      const { run } = plan;
      checkConfirmed(plan, parsedBody(runRequestSchema, body).confirmedHosts);
      jobs = plan.jobs;
      transaction.add({ k: "hand-run", run });
      for (const job of jobs) transaction.add({ k: "command", job });
      transaction.add({ k: "note", note: { id: changes.newId("n"), ...noteOf(run) } });
      return run.id;
    });
    runner.add(jobs);
    return this.#found(id);
  }

  /** Undoes the run now, as if its time were up. @throws Rejection */
  undo(body: unknown, caller: Caller): RunStatus {
    const { id } = parsedBody(undoRequestSchema, body);
    const { store, runner, nowMs } = this.#options;
    const run = store.states.commands.byHand.get(id);
    if (run === undefined)
      throw new Rejection("conflict", `there is no run ${printableName(id)}; it may have ended long ago`);
    this.#commandOf(run.command, caller);
    const atMs = nowMs();
    if (!store.states.commands.byHand.isOver(id, atMs)) {
      const reversible = this.#reversible(run);
      if (reversible.size === 0) {
        throw new Rejection("conflict", `${run.command} cannot be undone: nothing of this run is in effect`);
      }
      const hosts = run.hosts.map((host, at) =>
        reversible.has(at) ? { ...host, state: "waiting" as const, message: "" } : host,
      );
      const ended = { ...run, hosts, untilMs: atMs, endedBy: caller.name };
      store.change((transaction) => transaction.add({ k: "hand-run", run: ended }));
      runner.undoByHand();
    }
    return this.#found(id);
  }

  #planOf(body: unknown, caller: Caller, id: string): Plan {
    const { store, runner, nowMs } = this.#options;
    const { command, hosts: patterns, cluster, why, forMs } = parsedBody(runRequestSchema, body);
    const config = this.#commandOf(command, caller);
    if (forMs !== undefined && config.undo === undefined) {
      throw new Rejection("invalid", `${command} has no undo, so it cannot end by itself`);
    }
    const inUse = [...store.states.commands.runs.values()].filter(({ job }) => job.hand !== undefined);
    if (inUse.length >= HOSTS_IN_USE_MAX) {
      throw new Rejection("excessive", `commands by hand have ${HOSTS_IN_USE_MAX} hosts in use: undo some first`);
    }
    const asked = this.#hostsOf(patterns, cluster);
    const by = caller.name;
    const jobOf = (labels: AlertLabels, at: number): CommandJob => ({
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
    const reasons = runner.rejections(asked.map(jobOf));
    const excluded = asked.flatMap((labels, i) => {
      const reason = reasons[i];
      return reason === undefined ? [] : [{ ...hostOf(labels), reason }];
    });
    const jobs = asked.filter((_, i) => reasons[i] === undefined).map(jobOf);
    const hosts = jobs.map(({ labels }) => hostOf(labels));
    const running = this.#runningOn(hosts);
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
        capacity: runner.capacity(command),
        jobs: running.slice(0, JOBS_SHOWN_MAX),
        moreJobs: Math.max(0, running.length - JOBS_SHOWN_MAX),
        mustConfirm: hosts.length >= HOSTS_CONFIRMED || running.length > 0,
      },
    };
  }

  /** @throws Rejection if the command does not exist or the caller may not run it */
  #commandOf(name: string, caller: Caller): CommandConfig {
    const { commands } = this.#options;
    const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (command?.["by-hand"] === undefined) {
      const known = this.list(caller).commands.map((one) => one.name);
      const expected = known.length === 0 ? "none has by-hand" : `expected one of ${known.join(", ")}`;
      throw new Rejection("invalid", `there is no command ${printableName(name)} to run by hand, ${expected}`);
    }
    if (!isPermitted(command, caller)) throw new Rejection("forbidden", `${name} can only be run by admins`);
    return command;
  }

  #hostsOf(patterns: readonly string[], cluster: string | undefined): AlertLabels[] {
    const all = [...this.#options.hosts()].filter((labels) => cluster === undefined || labels["cluster"] === cluster);
    const fault = new KnownNames({}, all).fault({ of: "host", patterns });
    if (fault !== undefined) throw new Rejection("invalid", fault);
    const isAsked = hostTest(patterns);
    const hosts = all.filter(({ host = "" }) => isAsked(host)).map(hostOf);
    if (hosts.length === 0) throw new Rejection("invalid", "no known host matches");
    if (hosts.length <= HOSTS_MAX) return hosts;
    throw new Rejection("invalid", `${hosts.length} hosts match, expected at most ${HOSTS_MAX} at a time`);
  }

  #runningOn(hosts: readonly { readonly cluster: string; readonly host: string }[]): RunPreview["jobs"] {
    const jobs = new Map<string, RunPreview["jobs"][number]>();
    for (const { cluster, host } of hosts) {
      for (const { source, id, name, user, startMs, limitMs } of this.#options.jobsOf(cluster, host)) {
        const untilMs = limitMs > 0 && startMs > 0 ? startMs + limitMs : 0;
        const key = `${source}\0${id}`;
        const known = jobs.get(key);
        if (known === undefined) jobs.set(key, { id, name, user, untilMs, hosts: [host] });
        else known.hosts.push(host);
      }
    }
    return [...jobs.values()];
  }

  #found(id: string): RunStatus {
    const run = this.#options.store.states.commands.byHand.get(id);
    if (run === undefined) throw new Rejection("conflict", "this command was run, and ended long ago");
    return this.#statusOf(run);
  }

  #statusOf(run: HandRun): RunStatus {
    return { ...run, canUndo: this.#reversible(run).size > 0 };
  }

  /** Indexes of the hosts where the run can still be undone or canceled. */
  #reversible({ id, command }: HandRun): ReadonlySet<number> {
    const { store, commands, nowMs } = this.#options;
    if (store.states.commands.byHand.isOver(id, nowMs())) return new Set();
    const hasUndo = commands[command]?.undo !== undefined;
    const phases: readonly CommandRun["phase"][] = hasUndo ? ["waiting", "started", "worked"] : ["waiting"];
    const jobs = [...store.states.commands.runs.values()].filter(({ phase }) => phases.includes(phase));
    return new Set(jobs.flatMap(({ job: { hand } }) => (hand?.run === id ? [hand.at] : [])));
  }
}

/** @throws Rejection if no host is left to run it on, or the confirmed number is missing or outdated */
function checkConfirmed({ run, jobs, preview }: Plan, confirmedHosts: number | undefined): void {
  const [first] = preview.excluded;
  if (jobs.length === 0 && first !== undefined) {
    const reason = `${withCluster(first.host, first.cluster)}: ${first.reason}`;
    throw new Rejection("conflict", `${run.command} was not run: ${printable(reason, 500)}`);
  }
  if (confirmedHosts === undefined ? !preview.mustConfirm : confirmedHosts === jobs.length) return;
  const hosts = `${jobs.length} ${jobs.length === 1 ? "host" : "hosts"}`;
  const busy = preview.jobs.length === 0 ? "" : ", and jobs are running there";
  throw new Rejection(
    "unconfirmed",
    confirmedHosts === undefined
      ? `${run.command} would run on ${hosts}${busy}: confirm the number of hosts`
      : `${run.command} would now run on ${hosts}, not ${confirmedHosts}: look at the preview again`,
  );
}

/** The run as a note on the time axis. */
function noteOf({ command, by, why, atMs, hosts }: HandRun): Omit<Note, "id"> {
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
  const who = command["by-hand"];
  return who !== undefined && permissions.includes(who === "admins" ? "commands" : "run");
}
