import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { alertKey, hostKey } from "../../core/model/alerts/alert-location.js";
import type { ProcessJob, ProcessResult, RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { AlertStates } from "../state/alert-states.js";
import type { AlertStore } from "../state/alert-store.js";
import type { CommandJob } from "../state/command-states.js";
import {
  recordDryRun,
  recordEffectsCanceled,
  recordEnd,
  recordProblem,
  recordRejection,
  recordSkippedUndo,
  recordStart,
  type Task,
} from "./command-records.js";
import type { CommandConfig, PrepareCommand } from "./config.js";
import { describeFailure, withLastLine } from "./outcome.js";
import { taskKey } from "./resources.js";

/** Maximum number of concurrent commands. More would overload the monitoring server. */
export const RUNNING_MAX = 4;

/**
 * Maximum number of `only-if` attempts per host. The retries allow enough time for a scheduler's controller to restart.
 */
const CHECK_ATTEMPTS_MAX = 3;
const CHECK_RETRY_MS = 30_000;

export interface CommandQueueOptions {
  readonly store: AlertStore;
  readonly commands: Readonly<Record<string, CommandConfig>>;
  /** Whether a pending or firing alert requires the command on the host. */
  readonly isWanted: (job: CommandJob) => boolean;
  readonly prepare: PrepareCommand;
  readonly run: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface WaitingTask extends Task {
  /** Number of times `only-if` failed to produce a result. */
  readonly failedChecks: number;
  /** Earliest start time on the monotonic clock. */
  readonly notBeforeMs: number;
}

interface RunningTask extends WaitingTask {
  /** The running process, or undefined if no program is currently running for the task. */
  process: RunningProcess | undefined;
}

/**
 * Runs commands with limited concurrency. Each run and each undo is written to the on-disk journal before the program
 * starts.
 */
export class CommandQueue {
  readonly #options: CommandQueueOptions;
  readonly #waiting: WaitingTask[] = [];
  #wakeTimer: Timer | undefined;
  /** Running tasks by taskKey. A command and its undo must never run on a host at the same time. */
  readonly #running = new Map<string, { readonly task: RunningTask; readonly done: Promise<void> }>();
  #isStopped = false;

  constructor(options: CommandQueueOptions) {
    this.#options = options;
  }

  get running(): number {
    return this.#running.size;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Queues the tasks, ignoring those that are already queued or running. */
  add(tasks: readonly Task[]): void {
    const getId = ({ job, step }: Task) => `${step} ${job.id}`;
    const known = new Set([...this.#waiting, ...[...this.#running.values()].map(({ task }) => task)].map(getId));
    const added = tasks.filter((task) => !known.has(getId(task)));
    this.#waiting.push(...added.map((task) => ({ ...task, failedChecks: 0, notBeforeMs: 0 })));
    this.#startWaitingTasks();
  }

  /**
   * Stops the queue. Running commands are terminated if they have not finished after half of `limitMs`. Queued commands
   * remain in the journal.
   */
  async stop(limitMs: number): Promise<void> {
    this.#isStopped = true;
    this.#wakeTimer?.cancel();
    if (this.#running.size === 0) return;
    const halfMs = limitMs / 2;
    const timer = this.#options.clock.setTimer(() => {
      for (const { task } of this.#running.values()) task.process?.terminate(halfMs);
    }, halfMs);
    await Promise.all([...this.#running.values()].map(({ done }) => done));
    timer.cancel();
  }

  #startWaitingTasks(): void {
    while (!this.#isStopped && this.#running.size < RUNNING_MAX) {
      const nowMs = this.#options.clock.monotonicMs();
      const next = this.#pickNext(nowMs);
      if (next === undefined) {
        this.#scheduleWakeup(nowMs);
        return;
      }
      this.#waiting.splice(this.#waiting.indexOf(next), 1);
      const task: RunningTask = { ...next, process: undefined };
      const done = this.#runTask(task)
        .catch((error) => {
          const details = { error: getErrorMessage(error), command: task.job.id };
          this.#options.logger.error(details, "BUG: the result of a command was not recorded");
        })
        .then(() => {
          this.#running.delete(taskKey(task.job));
          this.#startWaitingTasks();
        });
      this.#running.set(taskKey(task.job), { task, done });
    }
  }

  /**
   * Picks the oldest task of the command with the fewest running tasks, so that a slow command on many hosts does not
   * block others.
   */
  #pickNext(nowMs: number): WaitingTask | undefined {
    const running = [...this.#running.values()].map(({ task }) => task.job);
    const countRunning = ({ job }: WaitingTask) => running.filter(({ command }) => command === job.command).length;
    const canStart = createStartCheck(running);
    return this.#waiting
      .filter(({ job, notBeforeMs }) => canStart(job) && notBeforeMs <= nowMs && !this.#running.has(taskKey(job)))
      .reduce<WaitingTask | undefined>(
        (minRunning, task) => (minRunning && countRunning(minRunning) <= countRunning(task) ? minRunning : task),
        undefined,
      );
  }

  #scheduleWakeup(nowMs: number): void {
    this.#wakeTimer?.cancel();
    const laterMs = this.#waiting.map(({ notBeforeMs }) => notBeforeMs).filter((timeMs) => timeMs > nowMs);
    if (laterMs.length === 0) return;
    this.#wakeTimer = this.#options.clock.setTimer(() => this.#startWaitingTasks(), Math.min(...laterMs) - nowMs);
  }

  async #runTask(task: RunningTask): Promise<void> {
    const { store, commands } = this.#options;
    const { job, step } = task;
    const prepared = this.#options.prepare(job, step);
    if (!this.#isStillNeeded(task)) return;
    if ("rejection" in prepared) return this.#skip(task, prepared.rejection);
    const { process } = prepared;
    if (commands[job.command]?.["dry-run"] === true) {
      store.transact((transaction) => recordDryRun(transaction, task, process.argv));
      return;
    }
    if (commands[job.command]?.["only-if"] !== undefined && !(await this.#isAllowed(task))) return;
    if (!store.transactDurably((transaction) => recordStart(transaction, task, process.argv))) {
      // An undo is retried once the journal is writable again.
      if (step === "run") this.#skip(task, `the journal cannot be written: ${store.health().message}`);
      return;
    }
    const result = await this.#runProgram(task, process);
    store.transact((transaction) => {
      recordEnd(transaction, task, process.argv, result);
      const succeeded = step === "run" && describeFailure(result) === undefined;
      if (succeeded) recordEffectsCanceled(transaction, job, commands[job.command]?.ends ?? []);
    });
  }

  /** Runs `only-if`. Exit code 0 allows the command, 1 denies it, and anything else means that the check failed. */
  async #isAllowed(task: RunningTask): Promise<boolean> {
    const prepared = this.#options.prepare(task.job, task.step, "only-if");
    if ("rejection" in prepared) {
      this.#skip(task, prepared.rejection);
      return false;
    }
    const result = await this.#runProgram(task, prepared.process);
    // The check runs again after the next startup.
    if (this.#isStopped) return false;
    const failure = describeFailure(result);
    if (failure === undefined) return this.#isStillNeeded(task);
    if (result.exitCode === 1 && !result.timedOut) {
      this.#skip(task, "the only-if condition was not met", result);
    } else if (task.failedChecks + 1 < CHECK_ATTEMPTS_MAX) {
      const notBeforeMs = this.#options.clock.monotonicMs() + CHECK_RETRY_MS;
      this.#waiting.push({ job: task.job, step: task.step, failedChecks: task.failedChecks + 1, notBeforeMs });
    } else {
      const reason = `only-if could not check the host: it ${failure}`;
      const explanation = withLastLine(reason, result);
      this.#options.store.transact((transaction) => {
        if (task.step === "undo") return recordSkippedUndo(transaction, task.job, reason, result);
        recordRejection(transaction, task, reason, result);
        recordProblem(transaction, task, `was not run: ${explanation}`);
      });
    }
    return false;
  }

  async #runProgram(task: RunningTask, process: ProcessJob): Promise<ProcessResult> {
    task.process = this.#options.run(process);
    const result = await task.process.result;
    task.process = undefined;
    return result;
  }

  /** Whether the task still needs to run. If a command is no longer needed, this is recorded in the history. */
  #isStillNeeded(task: Task): boolean {
    const { store, isWanted } = this.#options;
    const { job, step } = task;
    // Another command may have canceled this job's effect in the meantime.
    if (!store.states.commands.runs.has(job.id)) return false;
    if (step === "undo") return job.hand !== undefined || !isWanted(job);
    const reason = findCancelReason(job, store.states, this.#options.clock.nowMs());
    if (reason !== undefined) this.#skip(task, reason);
    return reason === undefined;
  }

  #skip(task: Task, reason: string, output?: ProcessResult): void {
    this.#options.store.transact((transaction) => recordRejection(transaction, task, reason, output));
  }
}

/**
 * Creates a predicate that determines whether a job may start now. Call the predicate for every waiting job, oldest
 * first.
 *
 * A manual command has exclusive use of its host. Manual commands run in request order, and always leave one slot free
 * for triggered commands.
 */
function createStartCheck(running: readonly CommandJob[]): (job: CommandJob) => boolean {
  const manualJobs = running.filter(({ hand }) => hand !== undefined);
  const busyHosts = new Set(running.map(({ labels }) => hostKey(labels)));
  const manualHosts = new Set(manualJobs.map(({ labels }) => hostKey(labels)));
  return ({ hand, labels }) => {
    const host = hostKey(labels);
    if (hand === undefined) return !manualHosts.has(host);
    const isFree = !busyHosts.has(host) && manualJobs.length < RUNNING_MAX - 1;
    busyHosts.add(host);
    return isFree;
  };
}

/** Number of failures after which a manual run is canceled on its remaining hosts. */
const FAILURES_MAX = 3;

/** Returns the reason why the command should no longer run, or undefined if it should still run. */
function findCancelReason(job: CommandJob, states: AlertStates, nowMs: number): string | undefined {
  const { hand } = job;
  if (hand === undefined)
    return isStillFiring(states, job) ? undefined : "the alert cleared before the command could run";
  const { manualRuns } = states.commands;
  if (manualRuns.isOver(hand.run, nowMs)) return "it was cancelled before it could run on this host";
  const failures = manualRuns.get(hand.run)?.hosts.filter(({ state }) => state === "failed").length ?? 0;
  return failures >= FAILURES_MAX ? `it failed on ${failures} other hosts` : undefined;
}

/** Whether the job's alert is still firing. */
export function isStillFiring(states: AlertStates, { trigger, labels, alert }: CommandJob): boolean {
  const active = states.getActive(trigger).get(alertKey(labels));
  return active?.state === "firing" && active.alert.id === alert;
}
