/** Records what happens to commands, in the journal and the history. */

import { printable, printableName } from "../../core/base/printable.js";
import type { HandState } from "../../core/control-port/run-response.js";
import type { AlertEventKind } from "../../core/model/alerts/alert.js";
import { hostKey } from "../../core/model/alerts/alert-place.js";
import { formatDuration, HOUR_MS } from "../../core/model/util/duration.js";
import type { ProcessResult } from "../../core/process/process-runner.js";
import type { Transaction } from "../state/alert-store.js";
import type { CommandJob, Unhelpful } from "../state/command-states.js";
import { place } from "../state/evaluation.js";
import { failureOf, lastLineOf, type Output, outcomeOf, withLastLine } from "./outcome.js";

/** A job to run or to undo. */
export interface Task {
  readonly job: CommandJob;
  readonly step: "run" | "undo";
}

/** "drain", "undo of drain" */
const taskName = ({ job, step }: Task) => (step === "run" ? job.command : `undo of ${job.command}`);

function write(
  transaction: Transaction,
  task: Task,
  kind: AlertEventKind,
  message: string,
  details: Record<string, string>,
) {
  const { job, step } = task;
  const by = job.hand && { by: job.hand.by, why: job.hand.why };
  const about = { command: job.command, ...(step === "run" ? {} : { step }), ...by };
  transaction.event(kind, job, printable(message, 1_000), { ...about, ...details });
}

/** For a command run by hand, people see the result on each host. */
function showResult(transaction: Transaction, { hand }: CommandJob, state: HandState, message = ""): void {
  if (hand !== undefined) transaction.add({ k: "hand-result", run: hand.run, at: hand.at, state, message });
}

/** " by op1" if a person ran or ended it, else "" */
function byWhom({ states }: Transaction, { job: { hand }, step }: Task): string {
  const run = states.commands.byHand.get(hand?.run ?? "");
  const name = step === "run" ? run?.by : run?.endedBy;
  return name ? ` by ${printableName(name)}` : "";
}

/** Must be on disk before the program starts. */
export function recordStart(transaction: Transaction, task: Task, argv: readonly string[]): void {
  const { job, step } = task;
  const message = `${taskName(task)} was started for ${place(job.labels)}${byWhom(transaction, task)}`;
  write(transaction, task, "command-started", message, { argv: JSON.stringify(argv) });
  if (step === "undo") transaction.add({ k: "command-undoing", id: job.id });
  else transaction.add({ k: "command-started", id: job.id });
  showResult(transaction, job, "running");
}

export function recordEnd(transaction: Transaction, task: Task, argv: readonly string[], result: ProcessResult): void {
  const { exitCode, signal, error, timedOut, stopped, durationMs, stdout, stderr } = result;
  const message = `${taskName(task)} for ${place(task.job.labels)} ${outcomeOf(result)}`;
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
  const failure = failureOf(result);
  if (failure === undefined) {
    const { states, nowMs } = transaction;
    // The undo may be waiting for this run to finish.
    const done = states.commands.byHand.isOver(task.job.hand?.run ?? "", nowMs) ? "waiting" : "done";
    showResult(transaction, task.job, task.step === "run" ? done : "undone", lastLineOf(result));
  } else recordProblem(transaction, task, task.job.hand === undefined ? failure : withLastLine(failure, result));
  close(transaction, task, failure === undefined);
}

/** For a program that was running when Grate stopped. */
export function recordUnknown(transaction: Transaction, task: Task, reason: string): void {
  const message = `the result of ${taskName(task)} for ${place(task.job.labels)} is unknown: ${reason}; it will not run again`;
  write(transaction, task, "command-unknown", message, { reason });
  recordProblem(transaction, task, `may not have finished, because ${reason}`);
  close(transaction, task, false);
}

/**
 * Records that nothing was run, and why. The host is free again, and nothing will be undone.
 * @param output what `only-if` printed
 */
export function recordRejection(transaction: Transaction, task: Task, reason: string, output: Output = {}): void {
  const message = `${taskName(task)} was not run for ${place(task.job.labels)}: ${reason}`;
  write(transaction, task, "command-rejected", message, { reason, ...shown(output) });
  const explanation = withLastLine(reason, output);
  showResult(
    transaction,
    task.job,
    "stopped",
    task.step === "run" ? explanation : `its undo was not run: ${explanation}`,
  );
  transaction.add({ k: "command-done", id: task.job.id });
}

/** The host stays as it is, and in use, until somebody has checked it. @param reason such as "its trigger was removed" */
export function recordNotUndone(transaction: Transaction, job: CommandJob, reason: string, output: Output = {}): void {
  const task: Task = { job, step: "undo" };
  const message = `${taskName(task)} was not run for ${place(job.labels)}: ${reason}`;
  write(transaction, task, "command-rejected", message, { reason, ...shown(output) });
  recordProblem(transaction, task, `was not run, because ${withLastLine(reason, output)}`);
  close(transaction, task, false);
}

function shown({ stdout, stderr }: Output): Record<string, string> {
  return { ...(stdout !== undefined && { stdout }), ...(stderr !== undefined && { stderr }) };
}

/** Counts as a run, to show the effect of its limits. */
export function recordDryRun(transaction: Transaction, task: Task, argv: readonly string[]): void {
  const { id, labels } = task.job;
  const message = `${taskName(task)} was not run for ${place(labels)}: dry run`;
  write(transaction, task, "command-rejected", message, { reason: "dry run", argv: JSON.stringify(argv) });
  showResult(transaction, task.job, "done", "dry run");
  transaction.add({ k: "command-ended", id, atMs: transaction.nowMs, hasWorked: false });
}

/** Ends the effect of other commands on the same host. @param ended their names */
export function recordEffectsEnded(transaction: Transaction, by: CommandJob, ended: readonly string[]): void {
  if (ended.length === 0) return;
  for (const { job, phase } of [...transaction.states.commands.runs.values()]) {
    const isOver = phase === "worked" || phase === "failed";
    if (!isOver || !ended.includes(job.command) || hostKey(job.labels) !== hostKey(by.labels)) continue;
    showResult(transaction, job, "undone", `by ${by.command}`);
    transaction.add({ k: "command-done", id: job.id });
  }
}

/** @param condition the one in `verify` */
export function recordHelp(transaction: Transaction, job: CommandJob, condition: string, afterMs: number): void {
  const message = `${job.command} helped on ${place(job.labels)}: ${condition} is true after ${formatDuration(afterMs)}`;
  write(transaction, { job, step: "run" }, "command-verified", message, {});
  transaction.add({ k: "command-verified", id: job.id, hasHelped: true });
  // Earlier runs no longer count against the command.
  if (transaction.states.commands.unhelpful.has(job.command)) {
    transaction.add({ k: "command-unhelpful", command: job.command, runs: 0, lastMs: 0 });
  }
}

/** @param condition the one in `verify` */
export function recordNoHelp(transaction: Transaction, job: CommandJob, condition: string, withinMs: number): void {
  const { unhelpful } = transaction.states.commands;
  const reason = `${condition} has not become true within ${formatDuration(withinMs)}`;
  const task: Task = { job, step: "run" };
  write(transaction, task, "command-unverified", `${job.command} did not help on ${place(job.labels)}: ${reason}`, {});
  transaction.add({ k: "command-verified", id: job.id, hasHelped: false });
  const runs = (unhelpful.get(job.command)?.runs ?? 0) + 1;
  transaction.add({ k: "command-unhelpful", command: job.command, runs, lastMs: transaction.nowMs });
  const isStopped = stoppedUntilMs(unhelpful.get(job.command), transaction.nowMs) > 0;
  recordProblem(transaction, task, `was run, but ${reason}${isStopped ? `; ${stoppedText(job.command)}` : ""}`);
}

/**
 * Notifies people of the event that was written last.
 * @param failure such as "exited with code 1"
 * @param alert FiredAlert.id if the problem no longer matters once that alert has ended
 */
export function recordProblem(transaction: Transaction, { job, step }: Task, failure: string, alert = ""): void {
  const { incident, command, labels } = job;
  const reason = step === "run" ? `it ${failure}` : `its undo ${failure}, and the host stays as it is`;
  showResult(transaction, job, "failed", reason);
  const sequence = transaction.nextSequence - 1;
  const problem = { command, labels, reason, alert, atMs: transaction.nowMs, sequence };
  // Without an incident, the person who ran the command is waiting for the result and needs no notification.
  if (incident !== "") transaction.add({ k: "command-problem", incident, problem });
}

/** If the undo failed, the host stays in use, as after a failed command. */
function close(transaction: Transaction, { job, step }: Task, hasWorked: boolean): void {
  if (step === "undo" && hasWorked) transaction.add({ k: "command-done", id: job.id });
  else transaction.add({ k: "command-ended", id: job.id, atMs: transaction.nowMs, hasWorked });
}

/** After this many runs in a row without effect, a command is suspended, before it reaches every host in vain. */
const RUNS_MAX = 3;
const STOPPED_MS = 24 * HOUR_MS;

/** @returns when it may run again, epoch ms; 0 if it may run now */
export function stoppedUntilMs(unhelpful: Unhelpful | undefined, nowMs: number): number {
  if (unhelpful === undefined || unhelpful.runs < RUNS_MAX) return 0;
  const untilMs = unhelpful.lastMs + STOPPED_MS;
  return nowMs < untilMs ? untilMs : 0;
}

/** Describes a suspended command. */
export function stoppedText(command: string): string {
  return `it has not helped ${RUNS_MAX} times in a row and is suspended for a day; "grate run --resume ${command}" ends that`;
}
