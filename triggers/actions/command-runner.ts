/**
 * Takes commands from request to outcome. A command runs at most once: if it was started and a crash hid its outcome, it never
 * runs again. The same applies to its undo.
 */
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printableName } from "../../core/base/printable.js";
import { clockText } from "../../core/chart/time-zone.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { RunProcess } from "../../core/process/process-runner.js";
import type { IsTrue } from "../definition/condition-text.js";
import type { AlertStore, Transaction } from "../state/alert-store.js";
import type { CommandJob, CommandRun } from "../state/command-states.js";
import { CommandQueue, isStillFiring, RUNNING_MAX } from "./command-queue.js";
import {
  recordProblem,
  recordRejection,
  recordUnknown,
  stoppedText,
  stoppedUntilMs,
  type Task,
} from "./command-records.js";
import { type CommandsConfig, commandPreparer, type NodeName, type PrepareCommand } from "./config.js";
import { followUps, overByHand } from "./follow-ups.js";
import { clusterOf, Resources, taskKey } from "./resources.js";

/** Waiting commands of triggers; any more are rejected. */
export const WAITING_MAX = 256;

/** Commands requested by people do not start if Grate was down for longer: a reboot the next morning would be a surprise. */
const PAUSE_MS_MAX = 15 * 60_000;

export interface CommandHealth {
  readonly running: number;
  readonly waiting: number;
}

export interface CommandRunnerOptions extends CommandsConfig {
  readonly store: AlertStore;
  /** Names of the commands that each trigger runs. */
  readonly commandsOf: ReadonlyMap<string, readonly string[]>;
  /** Number of known hosts, in one cluster or in all. */
  readonly hostCount: (cluster?: string) => number;
  /** Why a host is absent on purpose; undefined if it is not. */
  readonly absenceReason: (cluster: string, host: string) => string | undefined;
  readonly nodeName: NodeName;
  readonly run: RunProcess;
  /** For times in messages. */
  readonly timezone: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class CommandRunner {
  readonly #options: CommandRunnerOptions;
  readonly #prepare: PrepareCommand;
  readonly #resources: Resources;
  readonly #queue: CommandQueue;
  #unwatched = { fromMs: 0, toMs: 0 };
  /** Jobs from before the start, by cluster, held until an evaluation shows whether their alerts still fire. */
  readonly #held = new Map<string, CommandJob[]>();

  constructor(options: CommandRunnerOptions) {
    this.#options = options;
    this.#prepare = commandPreparer(options.commands, options.nodeName);
    this.#resources = new Resources(options);
    this.#queue = new CommandQueue({
      ...options,
      prepare: this.#prepare,
      isWanted: (job) => this.#wanted().has(taskKey(job)),
    });
  }

  /** Whether a `verify` is pending. Its waiting time has to survive a restart. */
  get isVerifying(): boolean {
    const { store, commands } = this.#options;
    return [...store.states.commands.runs.values()].some(
      ({ job, phase, hasHelped }) =>
        phase === "worked" && hasHelped === undefined && commands[job.command]?.verify !== undefined,
    );
  }

  health(): CommandHealth {
    const held = [...this.#held.values()].reduce((sum, jobs) => sum + jobs.length, 0);
    return { running: this.#queue.running, waiting: this.#queue.waiting + held };
  }

  /** Suspended commands and exhausted resources, one sentence each. */
  messages(): string[] {
    const { store, clock } = this.#options;
    const { commands } = store.states;
    const nowMs = clock.nowMs();
    const stopped = [...commands.unhelpful].filter(([, runs]) => stoppedUntilMs(runs, nowMs) > 0);
    return [
      ...stopped.map(([command]) => `command ${command}: ${stoppedText(command)}`),
      ...this.#resources.messages(commands, nowMs),
    ];
  }

  /** Whether a command of the incident may still fail. */
  isAwaited(incident: string): boolean {
    const { store, commands } = this.#options;
    return [...store.states.commands.runs.values()].some(({ job, phase, hasHelped }) => {
      if (job.incident !== incident || phase === "failed") return false;
      const { undo, verify } = commands[job.command] ?? {};
      return phase !== "worked" || undo !== undefined || (verify !== undefined && hasHelped === undefined);
    });
  }

  /** Resumes what the previous run left unfinished. */
  restore(): void {
    const { store, commands } = this.#options;
    const { runs } = store.states.commands;
    const seenMs = store.states.events.newest(1)[0]?.timeMs ?? 0;
    this.#unwatched = { fromMs: store.states.evaluatedMs, toMs: this.#options.clock.nowMs() };
    store.transact((transaction) => {
      for (const { job, phase } of [...runs.values()]) {
        // If part of the journal is lost, so may be the record of a start.
        const isLost = store.damaged && (phase === "waiting" || phase === "worked");
        const isUndo = phase === "undoing" || (phase === "worked" && commands[job.command]?.undo !== undefined);
        if (phase === "started" || phase === "undoing") {
          recordUnknown(transaction, { job, step: isUndo ? "undo" : "run" }, "Grate stopped before it finished");
        } else if (isLost && (phase === "waiting" || isUndo)) {
          const reason = "part of the journal is lost, and it may have been started";
          recordUnknown(transaction, { job, step: isUndo ? "undo" : "run" }, reason);
        } else if (phase === "waiting" && job.hand !== undefined) {
          const { atMs = 0 } = store.states.commands.byHand.get(job.hand.run) ?? {};
          const pauseMs = transaction.nowMs - Math.max(seenMs, atMs);
          if (pauseMs <= PAUSE_MS_MAX) continue;
          recordRejection(transaction, { job, step: "run" }, `Grate did not run for ${formatDuration(pauseMs)}`);
        }
      }
    });
    for (const { job, phase } of runs.values()) {
      if (phase !== "waiting") continue;
      const cluster = job.hand === undefined ? job.labels["cluster"] : "";
      getOrInsert(this.#held, cluster ?? "", () => []).push(job);
    }
  }

  /** Queues the jobs of a cluster that has been evaluated since the start. */
  release(cluster: string): void {
    const held = this.#held.get(cluster);
    if (held === undefined) return;
    this.#held.delete(cluster);
    this.add(held);
  }

  /** Accepts the job, or records why it was rejected. @returns whether it will run */
  request(transaction: Transaction, job: CommandJob): boolean {
    const { nowMs } = transaction;
    const { commands } = transaction.states;
    const task: Task = { job, step: "run" };
    const reason = this.#rejection(job, nowMs);
    if (reason !== undefined) {
      recordRejection(transaction, task, reason);
      return false;
    }
    const full = this.#resources.usedUp(job, commands, nowMs);
    if (full === undefined) {
      for (const resource of this.#resources.neededBy(job)) {
        // If the host is in use already, accepting the job does not mean that there is room for others.
        const hasRoom = commands.usedUp.has(resource) && this.#resources.hasRoom(resource, commands, nowMs);
        if (hasRoom) transaction.add({ k: "resource", resource, usedUpMs: 0 });
      }
      transaction.add({ k: "command", job });
      return true;
    }
    const { resource } = full;
    recordRejection(transaction, task, full.reason);
    if (!commands.usedUp.has(resource)) transaction.add({ k: "resource", resource, usedUpMs: nowMs });
    // Reported once for all hosts rejected at this moment; later ones only appear in the history.
    if (commands.usedUp.get(resource) === nowMs && this.#options.commands[job.command]?.["dry-run"] !== true) {
      recordProblem(transaction, task, `was not run: ${full.reason}`, job.alert);
    }
    return false;
  }

  /** @returns for each job run by hand, in the same order, why it may not run; undefined if it may */
  rejections(jobs: readonly CommandJob[]): (string | undefined)[] {
    const { store, clock } = this.#options;
    const { commands } = store.states;
    const nowMs = clock.nowMs();
    const planned = new Map<string, number>();
    return jobs.map((job) => {
      const reason = this.#rejection(job, nowMs) ?? this.#resources.usedUp(job, commands, nowMs, planned)?.reason;
      if (reason !== undefined) return reason;
      for (const resource of this.#resources.neededBy(job)) planned.set(resource, (planned.get(resource) ?? 0) + 1);
      return undefined;
    });
  }

  /** For each resource of a command run by hand, how many more hosts it can use. */
  capacity(command: string): { readonly resource: string; readonly free: number; readonly total: number }[] {
    const { store, commands, clock } = this.#options;
    const needs = commands[command]?.needs ?? [];
    const roomOf = (resource: string) => this.#resources.roomOf(resource, store.states.commands, clock.nowMs());
    return needs.map((resource) => ({ resource, ...roomOf(resource) }));
  }

  /** Undoes runs that people have ended, and those whose time is up. */
  undoByHand(): void {
    const { store, commands, clock } = this.#options;
    const over = overByHand(store.states.commands, commands, clock.nowMs());
    this.#queue.add(over.map((job): Task => ({ job, step: "undo" })));
  }

  /** Queues jobs that are already in the journal. */
  add(jobs: readonly CommandJob[]): void {
    this.#queue.add(jobs.map((job): Task => ({ job, step: "run" })));
  }

  /** Rejects jobs that could not be written to the journal. */
  rejectAll(jobs: readonly CommandJob[], reason: string): void {
    if (jobs.length === 0) return;
    this.#options.store.transact((transaction) => {
      for (const job of jobs) recordRejection(transaction, { job, step: "run" }, reason);
    });
  }

  /** Called after each evaluation: verifies commands, and undoes those whose alerts have cleared. */
  update(isTrue: IsTrue): void {
    const { store, commands } = this.#options;
    // If an undo cannot be recorded, it must not run.
    if (store.states.commands.runs.size === 0 || !store.health().ok) return;
    let undo: readonly CommandJob[] = [];
    store.transact((transaction) => {
      undo = followUps(transaction, { commands, wanted: this.#wanted(), isTrue, unwatched: this.#unwatched });
    });
    this.#queue.add(undo.map((job): Task => ({ job, step: "undo" })));
    this.undoByHand();
    // Alerts that have cleared in the meantime: their clusters may never report again.
    for (const [cluster, jobs] of this.#held) {
      this.#held.set(
        cluster,
        jobs.filter((job) => isStillFiring(store.states, job)),
      );
      this.add(jobs.filter((job) => !isStillFiring(store.states, job)));
    }
  }

  /** Running commands get half of the time to finish. Waiting ones stay in the journal. */
  stop(limitMs: number): Promise<void> {
    return this.#queue.stop(limitMs);
  }

  #rejection(job: CommandJob, nowMs: number): string | undefined {
    const { store, absenceReason } = this.#options;
    const { cluster = "", host = "" } = job.labels;
    const { runs, unhelpful } = store.states.commands;
    const byHand = this.#byHandOn(job, nowMs);
    if (byHand !== undefined) return byHand;
    if (job.hand === undefined) {
      // People are working on the host, or have already drained it.
      const away = absenceReason(cluster, host);
      if (away !== undefined) return `planned absence: ${away}`;
      const isOpen = ({ job: { hand }, phase }: CommandRun) =>
        hand === undefined && (phase === "waiting" || phase === "started");
      if ([...runs.values()].filter(isOpen).length >= RUNNING_MAX + WAITING_MAX) {
        return `${WAITING_MAX} commands are already waiting`;
      }
    }
    if (stoppedUntilMs(unhelpful.get(job.command), nowMs) > 0) return stoppedText(job.command);
    const other = this.#resources.neededBy(job).find((name) => (clusterOf(name) ?? cluster) !== cluster);
    if (other !== undefined) return `${other} is for the hosts of cluster ${clusterOf(other)} only`;
    const prepared = this.#prepare(job, "run");
    return "rejection" in prepared ? prepared.rejection : undefined;
  }

  /** @returns a message if a person ran the same command on the host and it is still in effect; it must not run twice */
  #byHandOn({ command, labels }: CommandJob, nowMs: number): string | undefined {
    const { store, commands, timezone } = this.#options;
    const { runs, byHand } = store.states.commands;
    const hasUndo = commands[command]?.undo !== undefined;
    for (const { job, phase } of runs.values()) {
      if (job.hand === undefined || job.command !== command || job.labels["host"] !== labels["host"]) continue;
      if (job.labels["cluster"] !== labels["cluster"] || phase === "failed" || (phase === "worked" && !hasUndo))
        continue;
      const since = clockText(byHand.get(job.hand.run)?.atMs ?? 0, nowMs, timezone);
      return `${command} by ${printableName(job.hand.by)} has been in effect since ${since}`;
    }
    return undefined;
  }

  /** By taskKey: commands of pending and firing alerts. */
  #wanted(): ReadonlySet<string> {
    const { store, commandsOf } = this.#options;
    const wanted = new Set<string>();
    for (const [trigger, commands] of commandsOf) {
      for (const { labels } of store.states.activeOf(trigger).values()) {
        for (const command of commands) wanted.add(taskKey({ command, labels }));
      }
    }
    return wanted;
  }
}
