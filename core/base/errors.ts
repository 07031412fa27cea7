/**
 * User-facing errors. Each message states what failed, the offending value and what was expected. The error class
 * determines how the process responds.
 */

/** Exit codes shared by all commands. */
export const EXIT = Object.freeze({ ok: 0, runtime: 1, usage: 2, config: 78 });

/** An expected failure, printed on one line without a stack trace. */
export class GrateError extends Error {
  override readonly name: string = "GrateError";
  readonly exitCode: number = EXIT.runtime;
}

/** Thrown when the command line is invalid. */
export class UsageError extends GrateError {
  override readonly name = "UsageError";
  override readonly exitCode = EXIT.usage;
}

/** One problem in a configuration file. Lines and columns start at 1. */
export interface ConfigProblem {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** What is wrong and what was expected. */
  readonly message: string;
}

/** Thrown when the configuration is invalid. All problems are reported together, one per line. */
export class ConfigError extends GrateError {
  override readonly name = "ConfigError";
  override readonly exitCode = EXIT.config;
  readonly problems: readonly ConfigProblem[];

  constructor(problems: readonly ConfigProblem[]) {
    super(
      problems.map((problem) => `${problem.file}:${problem.line}:${problem.column}: ${problem.message}`).join("\n"),
    );
    this.problems = problems;
  }
}

/** Returns the message of any thrown value, on one line. */
export function getErrorMessage(error: unknown): string {
  // If a host name resolves to several addresses, each has its own error.
  if (error instanceof AggregateError) return error.errors.map(getErrorMessage).join("; ") || error.message;
  const text = error instanceof Error ? error.message || error.name : String(error);
  return text.replaceAll(/\s*\n\s*/g, " ");
}

/** Returns the code of a system error, such as ECONNREFUSED, or "" for anything else. */
export function getErrorCode(error: unknown): string {
  const code = (error as { code?: unknown } | null | undefined)?.code;
  return typeof code === "string" ? code : "";
}
