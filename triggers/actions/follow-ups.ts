/** What happens after commands have ended: whether they helped, and which are undone. */
import { getOrInsert } from "../../core/base/maps.js";
import { alertKey } from "../../core/model/alerts/alert-place.js";
import type { IsTrue } from "../definition/condition-text.js";
import type { Transaction } from "../state/alert-store.js";
import type { CommandJob, CommandRun, CommandStates } from "../state/command-states.js";
import { recordHelp, recordNoHelp, recordNotUndone } from "./command-records.js";
import type { CommandConfig } from "./config.js";
import { isInUse, taskKey } from "./resources.js";

export interface FollowUpContext {
  readonly commands: Readonly<Record<string, CommandConfig>>;
  /** By taskKey: commands of pending and firing alerts. */
  readonly wanted: ReadonlySet<string>;
  readonly isTrue: IsTrue;
  /** Time before the last start when nothing was evaluated; it does not count against a command. Epoch ms. */
  readonly unwatched: { readonly fromMs: number; readonly toMs: number };
}

/** Verifies finished commands and releases their hosts. @returns jobs to undo now */
export function followUps(transaction: Transaction, context: FollowUpContext): CommandJob[] {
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
    if (jobs.at(-1)?.hand === undefined) return context.wanted.has(key) ? [] : undoOf(transaction, jobs);
    // A person has taken over the host and decides when to undo the command.
    for (const { id } of jobs.slice(0, -1)) transaction.add({ k: "command-done", id });
    return [];
  });
}

/** @returns jobs run by people that have to be undone now */
export function overByHand(
  { runs, byHand }: CommandStates,
  commands: FollowUpContext["commands"],
  nowMs: number,
): CommandJob[] {
  return [...runs.values()].flatMap(({ job, phase }) => {
    const isOver = job.hand !== undefined && byHand.isOver(job.hand.run, nowMs);
    return isOver && phase === "worked" && commands[job.command]?.undo !== undefined ? [job] : [];
  });
}

/** Called when no alert needs the command any more. It is undone only if the last alert resolved. */
function undoOf(transaction: Transaction, jobs: readonly CommandJob[]): CommandJob[] {
  for (const { id } of jobs.slice(0, -1)) transaction.add({ k: "command-done", id });
  return jobs.slice(-1).filter((job) => {
    const incident = transaction.states.incidents.get(job.incident);
    const ending = incident?.ended.get(alertKey(job.labels))?.ending;
    if (ending === "resolved") return true;
    const reason =
      ending === "closed" ? "its trigger was removed or changed" : "it is unknown whether the host has recovered";
    recordNotUndone(transaction, job, reason);
    return false;
  });
}

/** @returns whether it is still open if the command has helped */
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
  const isNow = isTrue(command.verify, job.labels);
  if (isNow === true) recordHelp(transaction, job, command.verify.text, nowMs - endedMs);
  else if (isNow === false && nowMs - endedMs - unwatchedMs >= withinMs) {
    recordNoHelp(transaction, job, command.verify.text, withinMs);
  } else return nowMs - endedMs < withinMs + command["in-use-for"];
  return false;
}
