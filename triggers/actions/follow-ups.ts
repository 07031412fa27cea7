/** Follows up on finished commands: verifies that they were effective, and decides which ones to undo. */
import { getOrInsert } from "../../core/base/maps.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import type { ConditionTest } from "../definition/condition-text.js";
import type { Transaction } from "../state/alert-store.js";
import type { CommandJob, CommandRun, CommandStates } from "../state/command-states.js";
import { recordSkippedUndo, recordUnverified, recordVerified } from "./command-records.js";
import type { CommandConfig } from "./config.js";
import { isInUse, taskKey } from "./resources.js";

export interface FollowUpContext {
  readonly commands: Readonly<Record<string, CommandConfig>>;
  /** Task keys of the commands that pending and firing alerts require. */
  readonly wanted: ReadonlySet<string>;
  readonly isTrue: ConditionTest;
  /**
   * The downtime before the last startup, in epoch ms. Nothing was evaluated during this period, so it does not count
   * toward `verify-within`.
   */
  readonly unwatched: { readonly fromMs: number; readonly toMs: number };
}

/** Verifies finished commands and releases their hosts. @returns jobs to undo now */
export function runFollowUps(transaction: Transaction, context: FollowUpContext): CommandJob[] {
  const { states, nowMs } = transaction;
  /** Jobs that can be undone, by taskKey, newest last. */
  const undoable = new Map<string, CommandJob[]>();
  for (const run of [...states.commands.runs.values()]) {
    const { job, phase } = run;
    const command = context.commands[job.command];
    if (phase !== "worked" && phase !== "failed") continue;
    const isVerifying = verify(transaction, run, command, context);
    if (phase === "worked" && command?.undo !== undefined) {
      getOrInsert(undoable, taskKey(job), () => []).push(job);
    } else if (!isVerifying && !isInUse(run, command, nowMs)) transaction.add({ k: "command-done", id: job.id });
  }
  return [...undoable].flatMap(([key, jobs]) => {
    if (jobs.at(-1)?.hand === undefined) return context.wanted.has(key) ? [] : selectJobsToUndo(transaction, jobs);
    // A user has taken over the host and decides when to undo the command.
    for (const { id } of jobs.slice(0, -1)) transaction.add({ k: "command-done", id });
    return [];
  });
}

/** Returns the manual jobs that have to be undone now. */
export function findManualJobsToUndo(
  { runs, manualRuns }: CommandStates,
  commands: FollowUpContext["commands"],
  nowMs: number,
): CommandJob[] {
  return [...runs.values()].flatMap(({ job, phase }) => {
    const isOver = job.hand !== undefined && manualRuns.isOver(job.hand.run, nowMs);
    return isOver && phase === "worked" && commands[job.command]?.undo !== undefined ? [job] : [];
  });
}

/**
 * Selects the job to undo once no alert requires the command. The undo is skipped unless the last alert ended by
 * resolving.
 */
function selectJobsToUndo(transaction: Transaction, jobs: readonly CommandJob[]): CommandJob[] {
  for (const { id } of jobs.slice(0, -1)) transaction.add({ k: "command-done", id });
  return jobs.slice(-1).filter((job) => {
    const incident = transaction.states.incidents.get(job.incident);
    const ending = incident?.ended.get(alertKey(job.labels))?.ending;
    if (ending === "resolved") return true;
    const reason =
      ending === "closed" ? "its trigger was removed or changed" : "it is unknown whether the host has recovered";
    recordSkippedUndo(transaction, job, reason);
    return false;
  });
}

/**
 * Evaluates a command's `verify` condition and records the result. Returns whether the verification is still pending.
 */
function verify(
  transaction: Transaction,
  { job, phase, hasHelped, endedMs }: CommandRun,
  command: CommandConfig | undefined,
  { isTrue, unwatched }: FollowUpContext,
): boolean {
  if (command?.verify === undefined || phase !== "worked" || hasHelped !== undefined) return false;
  const { nowMs } = transaction;
  const withinMs = command["verify-within"];
  const unwatchedMs = Math.max(0, unwatched.toMs - Math.max(unwatched.fromMs, endedMs));
  const isMet = isTrue(command.verify, job.labels);
  if (isMet === true) recordVerified(transaction, job, command.verify.text, nowMs - endedMs);
  else if (isMet === false && nowMs - endedMs - unwatchedMs >= withinMs) {
    recordUnverified(transaction, job, command.verify.text, withinMs);
  } else return nowMs - endedMs < withinMs + command["in-use-for"];
  return false;
}
