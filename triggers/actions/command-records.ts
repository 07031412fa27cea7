/** Records command lifecycle events in the journal and the history. */

import { printable, printableName } from "../../core/base/printable.js";
import type { ManualRunState } from "../../core/control-port/run-response.js";
import type { AlertEventKind } from "../../core/model/alerts/alert.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import type { ProcessResult } from "../../core/process/process-runner.js";
import type { Transaction } from "../state/alert-store.js";
import type { CommandJob, IneffectiveStreak } from "../state/command-states.js";
import { formatPrintableLocation } from "../state/evaluation.js";
import { describeFailure, describeOutcome, getLastLine, type Output, withLastLine } from "./outcome.js";

/** A job to run or to undo. */
export interface Task {
  readonly job: CommandJob;
  readonly step: "run" | "undo";
}

/** Formats the name of a task, such as "drain" or "undo of drain". */
const formatTaskName = ({ job, step }: Task) => (step === "run" ? job.command : `undo of ${job.command}`);

function write(
  transaction: Transaction,
  task: Task,
  kind: AlertEventKind,
  message: string,
  details: Record<string, string>,
) {
  const { job, step } = task;
  const by = job.hand && { by: job.hand.by, why: job.hand.why };
  const baseDetails = { command: job.command, ...(step === "run" ? {} : { step }), ...by };
  transaction.event(kind, job, printable(message, 1_000), { ...baseDetails, ...details });
}

/** Records the result of a manual run on one host, so that users can see it. */
function recordManualResult(transaction: Transaction, { hand }: CommandJob, state: ManualRunState, message = ""): void {
  if (hand !== undefined) transaction.add({ k: "hand-result", run: hand.run, at: hand.at, state, message });
}

/** Returns a suffix such as " by op1" if a user ran or undid the command, otherwise "". */
function formatAuthor({ states }: Transaction, { job: { hand }, step }: Task): string {
  const run = states.commands.manualRuns.get(hand?.run ?? "");
  const name = step === "run" ? run?.by : run?.endedBy;
  return name ? ` by ${printableName(name)}` : "";
}

/** Records the start of a task. The record must be on disk before the program starts. */
export function recordStart(transaction: Transaction, task: Task, argv: readonly string[]): void {
  const { job, step } = task;
  const message = `${formatTaskName(task)} was started for ${formatPrintableLocation(job.labels)}${formatAuthor(transaction, task)}`;
  write(transaction, task, "command-started", message, { argv: JSON.stringify(argv) });
  if (step === "undo") transaction.add({ k: "command-undoing", id: job.id });
  else transaction.add({ k: "command-started", id: job.id });
  recordManualResult(transaction, job, "running");
}

/** Records how the task's program exited, reports a problem if it failed, and closes the task. */
export function recordEnd(transaction: Transaction, task: Task, argv: readonly string[], result: ProcessResult): void {
  const { exitCode, signal, error, timedOut, stopped, durationMs, stdout, stderr } = result;
  const message = `${formatTaskName(task)} for ${formatPrintableLocation(task.job.labels)} ${describeOutcome(result)}`;
  write(transaction, task, "command-finished", message, {
    argv: JSON.stringify(argv),
    ...(exitCode === undefined ? {} : { exitCode: String(exitCode) }),
    ...(signal === undefined ? {} : { signal }),
    ...(error === "" ? {} : { error: printable(error, 1_000) }),
    ...(stopped ? { stopped: "true" } : {}),
    timedOut: String(timedOut),
    durationMs: String(durationMs),
    stdout,
    stderr,
  });
  const failure = describeFailure(result);
  if (failure === undefined) {
    const { states, nowMs } = transaction;
    // If the manual run is already over, the host still has to wait for its undo.
    const done = states.commands.manualRuns.isOver(task.job.hand?.run ?? "", nowMs) ? "waiting" : "done";
    recordManualResult(transaction, task.job, task.step === "run" ? done : "undone", getLastLine(result));
  } else recordProblem(transaction, task, task.job.hand === undefined ? failure : withLastLine(failure, result));
  closeTask(transaction, task, failure === undefined);
}

/** Records an unknown result for a program that was running when Grate stopped. */
export function recordUnknownOutcome(transaction: Transaction, task: Task, reason: string): void {
  const message = `the result of ${formatTaskName(task)} for ${formatPrintableLocation(task.job.labels)} is unknown: ${reason}; it will not run again`;
  write(transaction, task, "command-unknown", message, { reason });
  recordProblem(transaction, task, `may not have finished, because ${reason}`);
  closeTask(transaction, task, false);
}

/**
 * Records that a task was rejected without running, and why. The host is released, and there is nothing to undo.
 * @param output the output of `only-if`
 */
export function recordRejection(transaction: Transaction, task: Task, reason: string, output: Output = {}): void {
  const message = `${formatTaskName(task)} was not run for ${formatPrintableLocation(task.job.labels)}: ${reason}`;
  write(transaction, task, "command-rejected", message, { reason, ...pickOutput(output) });
  const explanation = withLastLine(reason, output);
  recordManualResult(
    transaction,
    task.job,
    "stopped",
    task.step === "run" ? explanation : `its undo was not run: ${explanation}`,
  );
  transaction.add({ k: "command-done", id: task.job.id });
}

/**
 * Records that an undo was skipped. The host is left unchanged, and counts as in use until an operator checks it.
 * @param reason such as "its trigger was removed"
 */
export function recordSkippedUndo(
  transaction: Transaction,
  job: CommandJob,
  reason: string,
  output: Output = {},
): void {
  const task: Task = { job, step: "undo" };
  const message = `${formatTaskName(task)} was not run for ${formatPrintableLocation(job.labels)}: ${reason}`;
  write(transaction, task, "command-rejected", message, { reason, ...pickOutput(output) });
  recordProblem(transaction, task, `was not run, because ${withLastLine(reason, output)}`);
  closeTask(transaction, task, false);
}

function pickOutput({ stdout, stderr }: Output): Record<string, string> {
  return { ...(stdout !== undefined && { stdout }), ...(stderr !== undefined && { stderr }) };
}

/** Records a dry run. Dry runs count toward the command's limits, so that users can see the effect of those limits. */
export function recordDryRun(transaction: Transaction, task: Task, argv: readonly string[]): void {
  const { id, labels } = task.job;
  const message = `${formatTaskName(task)} was not run for ${formatPrintableLocation(labels)}: dry run`;
  write(transaction, task, "command-rejected", message, { reason: "dry run", argv: JSON.stringify(argv) });
  recordManualResult(transaction, task.job, "done", "dry run");
  transaction.add({ k: "command-ended", id, atMs: transaction.nowMs, hasWorked: false });
}

/**
 * Records that a job has canceled the effect of other commands on the same host.
 * @param ended the names of those commands
 */
export function recordEffectsCanceled(transaction: Transaction, by: CommandJob, ended: readonly string[]): void {
  if (ended.length === 0) return;
  for (const { job, phase } of [...transaction.states.commands.runs.values()]) {
    const isOver = phase === "worked" || phase === "failed";
    if (!isOver || !ended.includes(job.command) || hostKey(job.labels) !== hostKey(by.labels)) continue;
    recordManualResult(transaction, job, "undone", `by ${by.command}`);
    transaction.add({ k: "command-done", id: job.id });
  }
}

/**
 * Records that a command had the intended effect, and resets its count of ineffective runs.
 * @param condition the `verify` condition
 */
export function recordVerified(transaction: Transaction, job: CommandJob, condition: string, afterMs: number): void {
  const message = `${job.command} helped on ${formatPrintableLocation(job.labels)}: ${condition} is true after ${formatDuration(afterMs)}`;
  write(transaction, { job, step: "run" }, "command-verified", message, {});
  transaction.add({ k: "command-verified", id: job.id, hasHelped: true });
  // Reset the command's count of consecutive ineffective runs.
  if (transaction.states.commands.unhelpful.has(job.command)) {
    transaction.add({ k: "command-unhelpful", command: job.command, runs: 0, lastMs: 0 });
  }
}

/**
 * Records and reports that a command did not take effect in time. Too many consecutive ineffective runs suspend the
 * command.
 * @param condition the `verify` condition
 */
export function recordUnverified(transaction: Transaction, job: CommandJob, condition: string, withinMs: number): void {
  const { unhelpful } = transaction.states.commands;
  const reason = `${condition} has not become true within ${formatDuration(withinMs)}`;
  const task: Task = { job, step: "run" };
  write(
    transaction,
    task,
    "command-unverified",
    `${job.command} did not help on ${formatPrintableLocation(job.labels)}: ${reason}`,
    {},
  );
  transaction.add({ k: "command-verified", id: job.id, hasHelped: false });
  const runs = (unhelpful.get(job.command)?.runs ?? 0) + 1;
  transaction.add({ k: "command-unhelpful", command: job.command, runs, lastMs: transaction.nowMs });
  const isSuspended = getSuspendedUntilMs(unhelpful.get(job.command), transaction.nowMs) > 0;
  recordProblem(transaction, task, `was run, but ${reason}${isSuspended ? `; ${formatSuspension(job.command)}` : ""}`);
}

/**
 * Attaches a problem to the most recently written event, so that users are notified.
 * @param failure such as "exited with code 1"
 * @param alert ID of the alert whose resolution clears this problem, or "" if there is none
 */
export function recordProblem(transaction: Transaction, { job, step }: Task, failure: string, alert = ""): void {
  const { incident, command, labels } = job;
  const reason = step === "run" ? `it ${failure}` : `its undo ${failure}, and the host was left unchanged`;
  recordManualResult(transaction, job, "failed", reason);
  const sequence = transaction.nextSequence - 1;
  const problem = { command, labels, reason, alert, atMs: transaction.nowMs, sequence };
  // If there is no incident, the user who ran the command is waiting for the result and does not need a notification.
  if (incident !== "") transaction.add({ k: "command-problem", incident, problem });
}

/** Closes the task. After a failed undo, the host still counts as in use, just as it does after a failed command. */
function closeTask(transaction: Transaction, { job, step }: Task, hasWorked: boolean): void {
  if (step === "undo" && hasWorked) transaction.add({ k: "command-done", id: job.id });
  else transaction.add({ k: "command-ended", id: job.id, atMs: transaction.nowMs, hasWorked });
}

/**
 * Number of consecutive ineffective runs after which a command is suspended, so that it is not run pointlessly on every
 * host.
 */
const INEFFECTIVE_RUNS_MAX = 3;
const SUSPENSION_MS = 24 * HOUR_MS;

/** Returns the time (epoch ms) until which a command is suspended, or 0 if it may run now. */
export function getSuspendedUntilMs(unhelpful: IneffectiveStreak | undefined, nowMs: number): number {
  if (unhelpful === undefined || unhelpful.runs < INEFFECTIVE_RUNS_MAX) return 0;
  const untilMs = unhelpful.lastMs + SUSPENSION_MS;
  return nowMs < untilMs ? untilMs : 0;
}

/** Describes a suspended command. */
export function formatSuspension(command: string): string {
  return `it had no effect ${INEFFECTIVE_RUNS_MAX} times in a row and is suspended for a day; "grate run --resume ${command}" lifts the suspension`;
}
