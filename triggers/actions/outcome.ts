/** Describes how a program ended. */
import { printable } from "../../core/base/printable.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { ProcessResult } from "../../core/process/process-runner.js";

const REASON_LENGTH_MAX = 300;

/** What a program printed. */
export type Output = Partial<Pick<ProcessResult, "stdout" | "stderr">>;

function ending({ exitCode, signal, error, timedOut, stopped }: ProcessResult, after: string): string {
  if (error !== "") return `failed to start: ${printable(error, REASON_LENGTH_MAX)}`;
  if (timedOut) return `timed out${after} and was killed`;
  if (stopped) return `was stopped${after} because Grate is shutting down`;
  return `${signal === undefined ? `exited with code ${exitCode}` : `was killed by ${signal}`}${after}`;
}

/** @returns "exited with code 1 after 20 ms" */
export function outcomeOf(result: ProcessResult): string {
  return ending(result, ` after ${formatDuration(result.durationMs)}`);
}

/** @returns why it failed, without details that vary, such as "exited with code 1"; undefined if it succeeded */
export function failureOf(result: ProcessResult): string | undefined {
  const { exitCode, timedOut, stopped } = result;
  return exitCode === 0 && !timedOut && !stopped ? undefined : ending(result, "");
}

/**
 * Adds the last line that a program printed, which usually says why it failed. Only for people who are notified: the line may
 * contain a secret, and everybody can see the reason.
 */
export function withLastLine(reason: string, output: Output): string {
  const lastLine = lastLineOf(output);
  return printable(lastLine === "" ? reason : `${reason}: ${lastLine}`, REASON_LENGTH_MAX);
}

/** The last line that a program printed, preferably to stderr. */
export function lastLineOf({ stdout = "", stderr = "" }: Output): string {
  return printable((stderr.trim() || stdout.trim()).split("\n").at(-1) ?? "", REASON_LENGTH_MAX);
}
