/** Describes how a program exited. */
import { printable } from "../../core/base/printable.js";
import { formatDuration } from "../../core/model/util/duration.js";
import type { ProcessResult } from "../../core/process/process-runner.js";

const REASON_LENGTH_MAX = 300;

/** The output of a program. */
export type Output = Partial<Pick<ProcessResult, "stdout" | "stderr">>;

function describeExit({ exitCode, signal, error, timedOut, stopped }: ProcessResult, after: string): string {
  if (error !== "") return `failed to start: ${printable(error, REASON_LENGTH_MAX)}`;
  if (timedOut) return `timed out${after} and was killed`;
  if (stopped) return `was stopped${after} because Grate is shutting down`;
  return `${signal === undefined ? `exited with code ${exitCode}` : `was killed by ${signal}`}${after}`;
}

/** Describes how a program exited, including its duration: "exited with code 1 after 20 ms". */
export function describeOutcome(result: ProcessResult): string {
  return describeExit(result, ` after ${formatDuration(result.durationMs)}`);
}

/**
 * Describes why a program failed, such as "exited with code 1", omitting details that vary between runs. Returns
 * undefined if it succeeded.
 */
export function describeFailure(result: ProcessResult): string | undefined {
  const { exitCode, timedOut, stopped } = result;
  return exitCode === 0 && !timedOut && !stopped ? undefined : describeExit(result, "");
}

/**
 * Appends the last line of a program's output to the reason, because that line usually explains the failure. The line
 * may contain a secret, so use the result only in notifications. The plain reason is safe to show to all users.
 */
export function withLastLine(reason: string, output: Output): string {
  const lastLine = getLastLine(output);
  return printable(lastLine === "" ? reason : `${reason}: ${lastLine}`, REASON_LENGTH_MAX);
}

/** Returns the last line that a program printed, preferring stderr. */
export function getLastLine({ stdout = "", stderr = "" }: Output): string {
  return printable((stderr.trim() || stdout.trim()).split("\n").at(-1) ?? "", REASON_LENGTH_MAX);
}
