/** Runs commands, a few at a time. Each start and each undo is on disk, in the journal, before the program starts. */
import type { Clock, Timer } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { alertKey, hostKey } from "../../core/model/alerts/alert-place.js";
import type { ProcessJob, ProcessResult, RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { AlertStates } from "../state/alert-states.js";
import type { AlertStore } from "../state/alert-store.js";
import type { CommandJob } from "../state/command-states.js";
import {
  recordDryRun,
  recordEffectsEnded,
  recordEnd,
  recordNotUndone,
  recordProblem,
  recordRejection,
  recordStart,
  type Task,
} from "./command-records.js";
import type { CommandConfig, PrepareCommand } from "./config.js";
import { failureOf, withLastLine } from "./outcome.js";
import { taskKey } from "./resources.js";

/** More at once would load the machine that monitors the others. */
export const RUNNING_MAX = 4;

/** Attempts of `only-if` to check a host: enough for a scheduler's controller to restart. */
const CHECKS_MAX = 3;
const CHECK_AGAIN_MS = 30_000;

export interface CommandQueueOptions {
  readonly store: AlertStore;
  readonly commands: Readonly<Record<string, CommandConfig>>;
  /** Whether the command is wanted on the host, because of a pending or firing alert. */
  readonly isWanted: (job: CommandJob) => boolean;
  readonly prepare: PrepareCommand;
  readonly run: RunProcess;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Waiting extends Task {
  /** How often `only-if` failed to give an answer. */
  readonly failedChecks: number;
  /** Monotonic time. */
  readonly notBeforeMs: number;
}

interface Running extends Waiting {
  /** undefined between two programs. */
  process: RunningProcess | undefined;
}

export class CommandQueue {
  readonly #options: CommandQueueOptions;
  readonly #waiting: Waiting[] = [];
  #wake: Timer | undefined;
  /** By taskKey: a command and its undo must never run on a host at the same time. */
  readonly #running = new Map<string, { readonly task: Running; readonly done: Promise<void> }>();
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

  /** Tasks that are already queued or running are ignored. */
  add(tasks: readonly Task[]): void {
    const idOf = ({ job, step }: Task) => `${step} ${job.id}`;
    const known = new Set([...this.#waiting, ...[...this.#running.values()].map(({ task }) => task)].map(idOf));
    const added = tasks.filter((task) => !known.has(idOf(task)));
    this.#waiting.push(...added.map((task) => ({ ...task, failedChecks: 0, notBeforeMs: 0 })));
    this.#pump();
  }

  /** Running commands have half of the time to finish, then they are terminated. Waiting ones stay in the journal. */
  async stop(limitMs: number): Promise<void> {
    this.#isStopped = true;
    this.#wake?.cancel();
    if (this.#running.size === 0) return;
    const half = limitMs / 2;
    const timer = this.#options.clock.setTimer(() => {
      for (const { task } of this.#running.values()) task.process?.terminate(half);
    }, half);
    await Promise.all([...this.#running.values()].map(({ done }) => done));
    timer.cancel();
  }

  #pump(): void {
    while (!this.#isStopped && this.#running.size < RUNNING_MAX) {
      const nowMs = this.#options.clock.monotonicMs();
      const next = this.#next(nowMs);
      if (next === undefined) {
        this.#wakeLater(nowMs);
        return;
      }
      this.#waiting.splice(this.#waiting.indexOf(next), 1);
      const task: Running = { ...next, process: undefined };
      const done = this.#perform(task)
        .catch((error) => {
          const details = { error: messageOf(error), command: task.job.id };
          this.#options.logger.error(details, "BUG: the end of a command was not recorded");
        })
        .then(() => {
          this.#running.delete(taskKey(task.job));
          this.#pump();
        });
      this.#running.set(taskKey(task.job), { task, done });
    }
  }

  /** The oldest task of the command with the fewest running, so that a slow command for many hosts does not block others. */
  #next(nowMs: number): Waiting | undefined {
    const running = [...this.#running.values()].map(({ task }) => task.job);
    const countOf = ({ job }: Waiting) => running.filter(({ command }) => command === job.command).length;
    const hasTurn = turnsOf(running);
    return this.#waiting
      .filter(({ job, notBeforeMs }) => hasTurn(job) && notBeforeMs <= nowMs && !this.#running.has(taskKey(job)))
      .reduce<Waiting | undefined>((least, one) => (least && countOf(least) <= countOf(one) ? least : one), undefined);
  }

  #wakeLater(nowMs: number): void {
    this.#wake?.cancel();
    const laterMs = this.#waiting.map(({ notBeforeMs }) => notBeforeMs).filter((timeMs) => timeMs > nowMs);
    if (laterMs.length === 0) return;
    this.#wake = this.#options.clock.setTimer(() => this.#pump(), Math.min(...laterMs) - nowMs);
  }

  async #perform(task: Running): Promise<void> {
    const { store, commands } = this.#options;
    const { job, step } = task;
    const prepared = this.#options.prepare(job, step);
    if (!this.#isDue(task)) return;
    if ("rejection" in prepared) return this.#leaveOut(task, prepared.rejection);
    const { process } = prepared;
    if (commands[job.command]?.["dry-run"] === true) {
      store.transact((transaction) => recordDryRun(transaction, task, process.argv));
      return;
    }
    if (commands[job.command]?.["only-if"] !== undefined && !(await this.#isAllowed(task))) return;
    if (!store.transactDurably((transaction) => recordStart(transaction, task, process.argv))) {
      // Retried once the journal can be written.
      if (step === "run") this.#leaveOut(task, `the journal cannot be written: ${store.health().message}`);
      return;
    }
    const result = await this.#runProgram(task, process);
    store.transact((transaction) => {
      recordEnd(transaction, task, process.argv, result);
      const hasWorked = step === "run" && failureOf(result) === undefined;
      if (hasWorked) recordEffectsEnded(transaction, job, commands[job.command]?.ends ?? []);
    });
  }

  /** Runs `only-if`: exit code 0 means yes, 1 means no, and anything else is a failed check. */
  async #isAllowed(task: Running): Promise<boolean> {
    const prepared = this.#options.prepare(task.job, task.step, "only-if");
    if ("rejection" in prepared) {
      this.#leaveOut(task, prepared.rejection);
      return false;
    }
    const result = await this.#runProgram(task, prepared.process);
    // It runs again after the next start.
    if (this.#isStopped) return false;
    const failure = failureOf(result);
    if (failure === undefined) return this.#isDue(task);
    if (result.exitCode === 1 && !result.timedOut) {
      this.#leaveOut(task, "only-if said no", result);
    } else if (task.failedChecks + 1 < CHECKS_MAX) {
      const notBeforeMs = this.#options.clock.monotonicMs() + CHECK_AGAIN_MS;
      this.#waiting.push({ job: task.job, step: task.step, failedChecks: task.failedChecks + 1, notBeforeMs });
    } else {
      const reason = `only-if could not check the host, it ${failure}`;
      const explanation = withLastLine(reason, result);
      this.#options.store.transact((transaction) => {
        if (task.step === "undo") return recordNotUndone(transaction, task.job, reason, result);
        recordRejection(transaction, task, reason, result);
        recordProblem(transaction, task, `was not run: ${explanation}`);
      });
    }
    return false;
  }

  async #runProgram(task: Running, process: ProcessJob): Promise<ProcessResult> {
    task.process = this.#options.run(process);
    const result = await task.process.result;
    task.process = undefined;
    return result;
  }

  /** Whether the task still has to be done. If a command is no longer needed, the history says so. */
  #isDue(task: Task): boolean {
    const { store, isWanted } = this.#options;
    const { job, step } = task;
    // Another command may have ended its effect in the meantime.
    if (!store.states.commands.runs.has(job.id)) return false;
    if (step === "undo") return job.hand !== undefined || !isWanted(job);
    const reason = cancelReason(job, store.states, this.#options.clock.nowMs());
    if (reason !== undefined) this.#leaveOut(task, reason);
    return reason === undefined;
  }

  #leaveOut(task: Task, reason: string, output?: ProcessResult): void {
    this.#options.store.transact((transaction) => recordRejection(transaction, task, reason, output));
  }
}

/**
 * A command run by a person has its host to itself. Such commands run in the order in which they were requested, and leave room
 * for those of triggers.
 * @returns whether a job may run now; call it for all waiting jobs, oldest first
 */
function turnsOf(running: readonly CommandJob[]): (job: CommandJob) => boolean {
  const byHand = running.filter(({ hand }) => hand !== undefined);
  const busy = new Set(running.map(({ labels }) => hostKey(labels)));
  const ofPeople = new Set(byHand.map(({ labels }) => hostKey(labels)));
  return ({ hand, labels }) => {
    const host = hostKey(labels);
    if (hand === undefined) return !ofPeople.has(host);
    const isFree = !busy.has(host) && byHand.length < RUNNING_MAX - 1;
    busy.add(host);
    return isFree;
  };
}

/** After this many failures, a command run by hand is not started on its remaining hosts. */
const FAILURES_MAX = 3;

/** @returns why the command should no longer run, or undefined if it should */
function cancelReason(job: CommandJob, states: AlertStates, nowMs: number): string | undefined {
  const { hand } = job;
  if (hand === undefined)
    return isStillFiring(states, job) ? undefined : "the alert cleared before the command could run";
  const { byHand } = states.commands;
  if (byHand.isOver(hand.run, nowMs)) return "it was ended before it could run here";
  const failures = byHand.get(hand.run)?.hosts.filter(({ state }) => state === "failed").length ?? 0;
  return failures >= FAILURES_MAX ? `it failed on ${failures} other hosts` : undefined;
}

/** Whether the alert of the job still fires. */
export function isStillFiring(states: AlertStates, { trigger, labels, alert }: CommandJob): boolean {
  const active = states.activeOf(trigger).get(alertKey(labels));
  return active?.state === "firing" && active.alert.id === alert;
}
