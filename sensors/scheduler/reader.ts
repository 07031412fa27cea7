/** What readers of schedulers have in common. Each scheduler has its own folder. */
import { join } from "node:path";
import { type Clock, withDeadline } from "../../core/base/clock.js";
import { printable } from "../../core/base/printable.js";
import type { SchedulerReport } from "../../core/model/jobs/scheduler.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { DEFAULT_PATH, type RunProcess } from "../../core/process/process-runner.js";
import type { SchedulerConfig } from "./config.js";

export interface SchedulerAnswer extends Pick<SchedulerReport, "nodes" | "jobs" | "waiting" | "privacy"> {
  /** What was skipped, in one line for users; "" if nothing was. */
  readonly warning: string;
}

export interface ReaderDeps {
  readonly run: RunProcess;
  readonly clock: Clock;
}

export interface SchedulerReader {
  /**
   * Queries the scheduler once: one call for nodes and one for jobs, never one for each node.
   * @param signal ends the running commands
   * @throws Error with a one-line reason; the last answer stays valid
   */
  read(signal: AbortSignal): Promise<SchedulerAnswer>;
}

export type MakeReader = (config: SchedulerConfig, deps: ReaderDeps) => SchedulerReader;

/** A controller under load takes its time; one that hangs must not delay the next round for long. */
export const LIMIT_MS = 25_000;
/** 100,000 jobs in JSON. For a moment it is in memory twice, as bytes and as text. */
export const OUTPUT_BYTES_MAX = 128 * 2 ** 20;
const STOP_MS = 1_000;
const OUTPUT_SHOWN_MAX = 200;

/** @returns standard output @throws Error with a one-line reason for users */
export type Ask = (argv: readonly string[], signal: AbortSignal) => Promise<string>;

/** @param config names the folder of the commands, if they are not in PATH */
export function askerOf(
  { commands: folder = "" }: Pick<SchedulerConfig, "commands">,
  run: RunProcess,
  env: Readonly<Record<string, string>>,
): Ask {
  return async ([program = "", ...args], signal) => {
    const process = run({
      argv: [join(folder, program), ...args],
      env: { ...env, TZ: "UTC" },
      timeoutMs: LIMIT_MS,
      dataBytesMax: OUTPUT_BYTES_MAX,
    });
    const stop = () => process.terminate(STOP_MS);
    signal.addEventListener("abort", stop);
    const { exitCode, signal: endedBy, error, timedOut, isCut, stdout, stderr } = await process.result;
    signal.removeEventListener("abort", stop);
    if (error !== "") throw new Error(`${program} cannot be run: ${error}`);
    if (timedOut) throw new Error(`${program} did not answer within ${formatDuration(LIMIT_MS)}`);
    if (isCut) throw new Error(`${program} printed more than ${OUTPUT_BYTES_MAX} bytes and was ended`);
    if (exitCode === 0) return stdout;
    const [message = ""] = stderr.trim().split("\n");
    const how = endedBy === undefined ? `ended with code ${exitCode}` : `was ended by ${endedBy}`;
    throw new Error(`${program} ${how}${message === "" ? "" : `: ${printable(message, OUTPUT_SHOWN_MAX)}`}`);
  };
}

/** Includes the folders used by packages of PBS. */
const USUAL_PATH = `${DEFAULT_PATH}:/opt/pbs/bin:/opt/torque/bin`;
/** Variables that say where a scheduler keeps its configuration. */
const HANDED_ON = /^(?:SLURM_CONF|PBS_CONF_FILE|SGE_.+)$/;
/** Grid Engine's commands are in $SGE_ROOT/bin/lx-amd64, or another system's name. */
const IN_SGE_ROOT = /^(.+)\/bin\/[^/]+\/*$/;

/**
 * The environment in which a scheduler's commands find their controller, for our own questions and for commands of triggers.
 * @param sources the schedulers that are asked
 * @param own environment of this process
 */
export function schedulerEnvironment(
  sources: readonly Pick<SchedulerConfig, "scheduler" | "commands">[],
  own: NodeJS.ProcessEnv,
): Record<string, string> {
  const folders = sources.flatMap(({ commands = [] }) => commands);
  const gridEngine = sources.find(({ scheduler }) => scheduler === "grid-engine");
  const root = IN_SGE_ROOT.exec(gridEngine?.commands ?? "")?.[1];
  const given = Object.entries(own).filter((entry): entry is [string, string] => HANDED_ON.test(entry[0]));
  return {
    PATH: [...folders, USUAL_PATH].join(":"),
    LC_ALL: "C.UTF-8",
    ...(root !== undefined && { SGE_ROOT: root }),
    ...Object.fromEntries(given),
  };
}

const READ_LIMIT_MS = 10_000;

/**
 * Reads a file that may be on a dead mount. After a timeout, the next call waits for the same read, so that at most one hangs
 * and a late result is not lost.
 * @returns a function that throws errors of `read`, or an Error at the deadline
 */
export function readWithDeadline<T>(
  path: string,
  read: () => Promise<T>,
  clock: Clock,
): (signal: AbortSignal) => Promise<T> {
  let underWay: Promise<T> | undefined;
  return async (signal) => {
    underWay ??= read();
    const late = () => new LateError(`${path} cannot be read: no answer within ${formatDuration(READ_LIMIT_MS)}`);
    try {
      const value = await withDeadline(clock, underWay, READ_LIMIT_MS, late, signal);
      underWay = undefined;
      return value;
    } catch (error) {
      if (!(error instanceof LateError)) underWay = undefined;
      throw error;
    }
  };
}

class LateError extends Error {}
