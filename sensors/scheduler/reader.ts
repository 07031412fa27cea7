/** Code shared by all scheduler readers. Each scheduler has its own directory. */
import { join } from "node:path";
import { type Clock, withDeadline } from "../../core/base/clock.js";
import { printable } from "../../core/base/printable.js";
import type { SchedulerReport } from "../../core/model/jobs/scheduler.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { DEFAULT_PATH, type RunProcess } from "../../core/process/process-runner.js";
import type { SchedulerConfig } from "./config.js";

export interface SchedulerResponse extends Pick<SchedulerReport, "nodes" | "jobs" | "waiting" | "privacy"> {
  /** A one-line, user-facing summary of what was skipped; "" if nothing was. */
  readonly warning: string;
}

export interface ReaderDeps {
  readonly run: RunProcess;
  readonly clock: Clock;
}

export interface SchedulerReader {
  /**
   * Queries the scheduler once, using one call for nodes and one for jobs, never one call per node.
   * @param signal kills the running commands
   * @throws Error with a one-line reason; the last response stays valid
   */
  read(signal: AbortSignal): Promise<SchedulerResponse>;
}

export type ReaderFactory = (config: SchedulerConfig, deps: ReaderDeps) => SchedulerReader;

/**
 * Timeout for a scheduler command. Long enough for a controller under load, but short enough that a hung controller
 * does not delay the next round for long.
 */
export const COMMAND_TIMEOUT_MS = 25_000;
/**
 * Maximum output size, which is enough for 100,000 jobs in JSON. The output is briefly held in memory twice, as bytes
 * and as a string.
 */
export const OUTPUT_BYTES_MAX = 128 * 2 ** 20;
const STOP_MS = 1_000;
const OUTPUT_SHOWN_MAX = 200;

/**
 * Runs a scheduler command and returns its standard output.
 * @throws Error with a one-line, user-facing reason
 */
export type RunCommand = (argv: readonly string[], signal: AbortSignal) => Promise<string>;

/**
 * Creates a function that runs scheduler commands with TZ=UTC, a timeout and an output limit.
 * @param config specifies the directory that contains the commands, if they are not in PATH
 */
export function createCommandRunner(
  { commands: directory = "" }: Pick<SchedulerConfig, "commands">,
  run: RunProcess,
  env: Readonly<Record<string, string>>,
): RunCommand {
  return async ([program = "", ...args], signal) => {
    const process = run({
      argv: [join(directory, program), ...args],
      env: { ...env, TZ: "UTC" },
      timeoutMs: COMMAND_TIMEOUT_MS,
      dataBytesMax: OUTPUT_BYTES_MAX,
    });
    const stop = () => process.terminate(STOP_MS);
    signal.addEventListener("abort", stop);
    const { exitCode, signal: killedBy, error, timedOut, isCut, stdout, stderr } = await process.result;
    signal.removeEventListener("abort", stop);
    if (error !== "") throw new Error(`${program} cannot be run: ${error}`);
    if (timedOut) throw new Error(`${program} timed out after ${formatDuration(COMMAND_TIMEOUT_MS)}`);
    if (isCut) throw new Error(`${program} printed more than ${OUTPUT_BYTES_MAX} bytes and was killed`);
    if (exitCode === 0) return stdout;
    const [message = ""] = stderr.trim().split("\n");
    const outcome = killedBy === undefined ? `exited with code ${exitCode}` : `was killed by ${killedBy}`;
    throw new Error(`${program} ${outcome}${message === "" ? "" : `: ${printable(message, OUTPUT_SHOWN_MAX)}`}`);
  };
}

/** The search path for scheduler commands, which includes the directories that PBS packages use. */
const SCHEDULER_PATH = `${DEFAULT_PATH}:/opt/pbs/bin:/opt/torque/bin`;
/** Variables that specify where a scheduler keeps its configuration. */
const INHERITED_VARIABLES = /^(?:SLURM_CONF|PBS_CONF_FILE|SGE_.+)$/;
/** Grid Engine's commands are in $SGE_ROOT/bin/lx-amd64, or the equivalent for another platform. */
const SGE_BIN_DIRECTORY = /^(.+)\/bin\/[^/]+\/*$/;

/**
 * Builds the environment that scheduler commands need to find their controller. It is used both for Grate's own queries
 * and for commands run by triggers.
 * @param sources the schedulers that are queried
 * @param processEnv the environment of this process
 */
export function createSchedulerEnvironment(
  sources: readonly Pick<SchedulerConfig, "scheduler" | "commands">[],
  processEnv: NodeJS.ProcessEnv,
): Record<string, string> {
  const directories = sources.flatMap(({ commands = [] }) => commands);
  const gridEngine = sources.find(({ scheduler }) => scheduler === "grid-engine");
  const root = SGE_BIN_DIRECTORY.exec(gridEngine?.commands ?? "")?.[1];
  const inherited = Object.entries(processEnv).filter((entry): entry is [string, string] =>
    INHERITED_VARIABLES.test(entry[0]),
  );
  return {
    PATH: [...directories, SCHEDULER_PATH].join(":"),
    LC_ALL: "C.UTF-8",
    ...(root !== undefined && { SGE_ROOT: root }),
    ...Object.fromEntries(inherited),
  };
}

const READ_TIMEOUT_MS = 10_000;

/**
 * Wraps a file read with a deadline, because the file may be on a hung mount. After a timeout, the next call waits for
 * the same read, so that at most one read hangs and a late result is not lost.
 * @returns a function that rethrows errors from `read`, or throws an Error at the deadline
 */
export function readWithDeadline<T>(
  path: string,
  read: () => Promise<T>,
  clock: Clock,
): (signal: AbortSignal) => Promise<T> {
  let pending: Promise<T> | undefined;
  return async (signal) => {
    pending ??= read();
    const createTimeoutError = () =>
      new ReadTimeoutError(`${path} cannot be read: no response within ${formatDuration(READ_TIMEOUT_MS)}`);
    try {
      const value = await withDeadline(clock, pending, READ_TIMEOUT_MS, createTimeoutError, signal);
      pending = undefined;
      return value;
    } catch (error) {
      if (!(error instanceof ReadTimeoutError)) pending = undefined;
      throw error;
    }
  };
}

class ReadTimeoutError extends Error {}
