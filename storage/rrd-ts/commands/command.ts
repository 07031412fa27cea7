/** The common interface of the rrdtool commands. */
import { RrdError } from "../rrd-error.js";

export interface CommandContext {
  /** Returns the Unix time in milliseconds, including a fractional part if the clock provides one. */
  nowMs(): number;
  /** Returns a random integer in [0, limit). */
  random(limit: number): number;
  /** Resolves a file path to an absolute path. */
  resolvePath(path: string): string;
}

/**
 * Runs one command.
 * @param args the arguments after the command name
 * @returns the output: either "" or newline-terminated lines
 * @throws RrdError
 */
export type Command = (args: readonly string[], context: CommandContext) => string;

/** Runs a command that prints a time. If the command fails, -1 is printed instead. */
export function withMinusOneOnError(work: () => string): string {
  try {
    return work();
  } catch (error) {
    throw error instanceof RrdError ? new RrdError(error.message, { output: "-1\n" }) : error;
  }
}

/** Joins lines into a single string, terminating each line with a newline. */
export function joinLines(...lines: readonly string[]): string {
  return lines.map((text) => `${text}\n`).join("");
}
