import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printableName } from "../../core/base/printable.js";
import { formatLocalTime } from "../../core/chart/time-zone.js";
import type { NamedHosts } from "../../core/config/named-hosts.js";
import type { Absence } from "../../core/model/jobs/absence.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { RunProcess } from "../../core/process/process-runner.js";
import type { ConditionTest } from "../definition/condition-text.js";
import type { AlertStore, Transaction } from "../state/alert-store.js";
import type { CommandJob, CommandRun } from "../state/command-states.js";
import { CommandQueue, isStillFiring, RUNNING_MAX } from "./command-queue.js";
import {
  formatSuspension,
  getSuspendedUntilMs,
  recordProblem,
  recordRejection,
  recordUnknownOutcome,
  type Task,
} from "./command-records.js";
import { type CommandsConfig, createCommandPreparer, type NodeName, type PrepareCommand } from "./config.js";
import { findManualJobsToUndo, runFollowUps } from "./follow-ups.js";
import { getResourceCluster, Resources, taskKey } from "./resources.js";

/** Maximum number of queued triggered commands. Additional commands are rejected. */
export const WAITING_MAX = 256;

/**
 * Maximum downtime after which queued manual commands are still started. Users would not expect a host to reboot the
 * next morning.
 */
const DOWNTIME_MS_MAX = 15 * 60_000;

export interface CommandHealth {
  readonly running: number;
  readonly waiting: number;
}

export interface CommandRunnerOptions extends CommandsConfig {
  readonly store: AlertStore;
  /** Names of the commands that each trigger runs. */
  readonly commandsByTrigger: ReadonlyMap<string, readonly string[]>;
  /** Returns the named hosts. Commands run only on those, and percentages refer to their number. */
  readonly namedHosts: () => NamedHosts;
  /** Returns why a host is out of service, or undefined if it is in service. */
  readonly findAbsence: (cluster: string, host: string) => Absence | undefined;
  readonly nodeName: NodeName;
  readonly run: RunProcess;
  /** Time zone for times in messages. */
  readonly timezone: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Manages commands from request to outcome. Each command and each undo runs at most once: if a crash loses the outcome
 * of a started program, the program is not run again.
 */
export class CommandRunner {
  readonly #options: CommandRunnerOptions;
  readonly #prepare: PrepareCommand;
  readonly #resources: Resources;
  readonly #queue: CommandQueue;
  #downtime = { fromMs: 0, toMs: 0 };
  /**
   * Jobs from before the restart, keyed by cluster. They are held until an evaluation shows whether their alerts are
   * still firing.
   */
  readonly #heldJobs = new Map<string, CommandJob[]>();

  constructor(options: CommandRunnerOptions) {
    this.#options = options;
    this.#prepare = createCommandPreparer(options.commands, options.nodeName, options.namedHosts);
    this.#resources = new Resources(options);
    this.#queue = new CommandQueue({
      ...options,
      prepare: this.#prepare,
      isWanted: (job) => this.#getWantedKeys().has(taskKey(job)),
    });
  }

  /** Whether a `verify` check is pending. If so, the elapsed verification time must be persisted across restarts. */
  get isVerifying(): boolean {
    const { store, commands } = this.#options;
    return [...store.states.commands.runs.values()].some(
      ({ job, phase, hasHelped }) =>
        phase === "worked" && hasHelped === undefined && commands[job.command]?.verify !== undefined,
    );
  }

  health(): CommandHealth {
    const held = [...this.#heldJobs.values()].reduce((sum, jobs) => sum + jobs.length, 0);
    return { running: this.#queue.running, waiting: this.#queue.waiting + held };
  }

  /** Describes suspended commands and exhausted resources, one sentence each. */
  messages(): string[] {
    const { store, clock } = this.#options;
    const { commands } = store.states;
    const nowMs = clock.nowMs();
    const suspended = [...commands.unhelpful].filter(([, runs]) => getSuspendedUntilMs(runs, nowMs) > 0);
    return [
      ...suspended.map(([command]) => `command ${command}: ${formatSuspension(command)}`),
      ...this.#resources.messages(commands, nowMs),
    ];
  }

  /** Whether any of the incident's commands may still fail. */
  hasUnfinishedCommands(incident: string): boolean {
    const { store, commands } = this.#options;
    return [...store.states.commands.runs.values()].some(({ job, phase, hasHelped }) => {
      if (job.incident !== incident || phase === "failed") return false;
      const { undo, verify } = commands[job.command] ?? {};
      return phase !== "worked" || undo !== undefined || (verify !== undefined && hasHelped === undefined);
    });
  }

  /** Resumes work that was unfinished before the restart. */
  restore(): void {
    const { store, commands } = this.#options;
    const { runs } = store.states.commands;
    const seenMs = store.states.events.newest(1)[0]?.timeMs ?? 0;
    this.#downtime = { fromMs: store.states.evaluatedMs, toMs: this.#options.clock.nowMs() };
    store.transact((transaction) => {
      for (const { job, phase } of [...runs.values()]) {
        // If the journal is damaged, the record that the command started may have been lost.
        const isLost = store.damaged && (phase === "waiting" || phase === "worked");
        const isUndo = phase === "undoing" || (phase === "worked" && commands[job.command]?.undo !== undefined);
        if (phase === "started" || phase === "undoing") {
          recordUnknownOutcome(transaction, { job, step: isUndo ? "undo" : "run" }, "Grate stopped before it finished");
        } else if (isLost && (phase === "waiting" || isUndo)) {
          const reason = "part of the journal was lost, so the command may already have started";
          recordUnknownOutcome(transaction, { job, step: isUndo ? "undo" : "run" }, reason);
        } else if (phase === "waiting" && job.hand !== undefined) {
          const { atMs = 0 } = store.states.commands.manualRuns.get(job.hand.run) ?? {};
          const downtimeMs = transaction.nowMs - Math.max(seenMs, atMs);
          if (downtimeMs <= DOWNTIME_MS_MAX) continue;
          recordRejection(transaction, { job, step: "run" }, `Grate was down for ${formatDuration(downtimeMs)}`);
        }
      }
    });
    for (const { job, phase } of runs.values()) {
      if (phase !== "waiting") continue;
      const cluster = job.hand === undefined ? job.labels["cluster"] : "";
      getOrInsert(this.#heldJobs, cluster ?? "", () => []).push(job);
    }
  }

  /** Queues a cluster's held jobs after the cluster's first evaluation since startup. */
  release(cluster: string): void {
    const held = this.#heldJobs.get(cluster);
    if (held === undefined) return;
    this.#heldJobs.delete(cluster);
    this.add(held);
  }

  /** Accepts the job, or records why it was rejected. @returns whether it will run */
  request(transaction: Transaction, job: CommandJob): boolean {
    const { nowMs } = transaction;
    const { commands } = transaction.states;
    const task: Task = { job, step: "run" };
    const reason = this.#findRejection(job, nowMs);
    if (reason !== undefined) {
      recordRejection(transaction, task, reason);
      return false;
    }
    const exhausted = this.#resources.findExhausted(job, commands, nowMs);
    if (exhausted === undefined) {
      for (const resource of this.#resources.listRequired(job)) {
        // The job may have been accepted only because its host is already in use, so check that the resource really has
        // free capacity.
        const hasRoom =
          commands.exhaustedResources.has(resource) && this.#resources.hasCapacity(resource, commands, nowMs);
        if (hasRoom) transaction.add({ k: "resource", resource, usedUpMs: 0 });
      }
      transaction.add({ k: "command", job });
      return true;
    }
    const { resource } = exhausted;
    recordRejection(transaction, task, exhausted.reason);
    if (!commands.exhaustedResources.has(resource)) transaction.add({ k: "resource", resource, usedUpMs: nowMs });
    // The problem is reported once for all hosts rejected at the same time. Later rejections only appear in the
    // history.
    if (
      commands.exhaustedResources.get(resource) === nowMs &&
      this.#options.commands[job.command]?.["dry-run"] !== true
    ) {
      recordProblem(transaction, task, `was not run: ${exhausted.reason}`, job.alert);
    }
    return false;
  }

  /** Returns the rejection reason for each manual job, in the same order; undefined for jobs that may run. */
  findRejections(jobs: readonly CommandJob[]): (string | undefined)[] {
    const { store, clock } = this.#options;
    const { commands } = store.states;
    const nowMs = clock.nowMs();
    const planned = new Map<string, number>();
    return jobs.map((job) => {
      const reason =
        this.#findRejection(job, nowMs) ?? this.#resources.findExhausted(job, commands, nowMs, planned)?.reason;
      if (reason !== undefined) return reason;
      for (const resource of this.#resources.listRequired(job)) planned.set(resource, (planned.get(resource) ?? 0) + 1);
      return undefined;
    });
  }

  /** Returns the free and total capacity, in hosts, of each resource that a manual command needs. */
  getCapacity(command: string): { readonly resource: string; readonly free: number; readonly total: number }[] {
    const { store, commands, clock } = this.#options;
    const needs = commands[command]?.needs ?? [];
    const getAvailability = (resource: string) =>
      this.#resources.getAvailability(resource, store.states.commands, clock.nowMs());
    return needs.map((resource) => ({ resource, ...getAvailability(resource) }));
  }

  /** Undoes manual runs that users have canceled or that have expired. */
  undoManualRuns(): void {
    const { store, commands, clock } = this.#options;
    const dueJobs = findManualJobsToUndo(store.states.commands, commands, clock.nowMs());
    this.#queue.add(dueJobs.map((job): Task => ({ job, step: "undo" })));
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

  /** Verifies commands and undoes those whose alerts have cleared. Called after each evaluation. */
  update(isTrue: ConditionTest): void {
    const { store, commands } = this.#options;
    // Do not run an undo unless it can be recorded in the journal.
    if (store.states.commands.runs.size === 0 || !store.health().ok) return;
    let undo: readonly CommandJob[] = [];
    store.transact((transaction) => {
      undo = runFollowUps(transaction, { commands, wanted: this.#getWantedKeys(), isTrue, unwatched: this.#downtime });
    });
    this.#queue.add(undo.map((job): Task => ({ job, step: "undo" })));
    this.undoManualRuns();
    // Release held jobs whose alerts have cleared, without waiting for their clusters, which may never report again.
    for (const [cluster, jobs] of this.#heldJobs) {
      this.#heldJobs.set(
        cluster,
        jobs.filter((job) => isStillFiring(store.states, job)),
      );
      this.add(jobs.filter((job) => !isStillFiring(store.states, job)));
    }
  }

  /** Stops the runner. Running commands have half of `limitMs` to finish. Queued commands remain in the journal. */
  stop(limitMs: number): Promise<void> {
    return this.#queue.stop(limitMs);
  }

  #findRejection(job: CommandJob, nowMs: number): string | undefined {
    const { store, findAbsence } = this.#options;
    const { cluster = "", host = "" } = job.labels;
    const { runs, unhelpful } = store.states.commands;
    const manualConflict = this.#findManualConflict(job, nowMs);
    if (manualConflict !== undefined) return manualConflict;
    if (job.hand === undefined) {
      // Whoever took the host out of service decides when it returns, so an undo must not resume it.
      const absence = findAbsence(cluster, host);
      if (absence?.drainedMs !== undefined) return `the host is already ${absence.reason}`;
      if (absence !== undefined) return `planned absence: ${absence.reason}`;
      const isOpen = ({ job: { hand }, phase }: CommandRun) =>
        hand === undefined && (phase === "waiting" || phase === "started");
      if ([...runs.values()].filter(isOpen).length >= RUNNING_MAX + WAITING_MAX) {
        return `${WAITING_MAX} commands are already waiting`;
      }
    }
    if (getSuspendedUntilMs(unhelpful.get(job.command), nowMs) > 0) return formatSuspension(job.command);
    const foreignResource = this.#resources
      .listRequired(job)
      .find((name) => (getResourceCluster(name) ?? cluster) !== cluster);
    if (foreignResource !== undefined)
      return `${foreignResource} applies only to hosts in cluster ${getResourceCluster(foreignResource)}`;
    const prepared = this.#prepare(job, "run");
    return "rejection" in prepared ? prepared.rejection : undefined;
  }

  /**
   * Returns a rejection reason if a manual run of the same command is still in effect on the host, because the command
   * must not run twice.
   */
  #findManualConflict({ command, labels }: CommandJob, nowMs: number): string | undefined {
    const { store, commands, timezone } = this.#options;
    const { runs, manualRuns: manualConflict } = store.states.commands;
    const hasUndo = commands[command]?.undo !== undefined;
    for (const { job, phase } of runs.values()) {
      if (job.hand === undefined || job.command !== command || job.labels["host"] !== labels["host"]) continue;
      if (job.labels["cluster"] !== labels["cluster"] || phase === "failed" || (phase === "worked" && !hasUndo))
        continue;
      const since = formatLocalTime(manualConflict.get(job.hand.run)?.atMs ?? 0, nowMs, timezone);
      return `${command} by ${printableName(job.hand.by)} has been in effect since ${since}`;
    }
    return undefined;
  }

  /** Returns the task keys of the commands that pending and firing alerts require. */
  #getWantedKeys(): ReadonlySet<string> {
    const { store, commandsByTrigger } = this.#options;
    const wanted = new Set<string>();
    for (const [trigger, commands] of commandsByTrigger) {
      for (const { labels } of store.states.getActive(trigger).values()) {
        for (const command of commands) wanted.add(taskKey({ command, labels }));
      }
    }
    return wanted;
  }
}
