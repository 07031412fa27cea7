import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import type { Clock, Timer } from "../base/clock.js";
import { getErrorMessage } from "../base/errors.js";
import { OutputHead } from "./output-head.js";

export interface ProcessJob {
  /** The program and its arguments. */
  readonly argv: readonly string[];
  /** The complete environment; nothing is inherited. */
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Standard input; empty by default. */
  readonly input?: string | Buffer;
  /**
   * Maximum size of standard output when it is captured as data. A process that exceeds this size is terminated. If
   * unset, only the first few lines are kept for display.
   */
  readonly dataBytesMax?: number;
}

/** The search path for programs specified without a directory. */
export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export interface ProcessResult {
  /** The exit code; undefined if the process was killed by a signal or never started. */
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  /** Why the program could not be started; "" if it started successfully. */
  readonly error: string;
  readonly timedOut: boolean;
  /** Whether terminate() was called before the process exited. */
  readonly stopped: boolean;
  readonly durationMs: number;
  /**
   * Standard output. If dataBytesMax is set, this is the unmodified output, or "" if the process was terminated before
   * it finished printing.
   */
  readonly stdout: string;
  /** Whether the output was truncated. If dataBytesMax is set, this also means that the process was terminated. */
  readonly isCut: boolean;
  readonly stderr: string;
}

export interface RunningProcess {
  /** Resolves when the process has exited; never rejects. */
  readonly result: Promise<ProcessResult>;
  /** Sends SIGTERM to the process group, and SIGKILL after graceMs. */
  terminate(graceMs: number): void;
}

export type RunProcess = (job: ProcessJob) => RunningProcess;

/** Time between SIGTERM and SIGKILL. */
export const KILL_GRACE_MS = 5_000;

/**
 * How long to wait for remaining output after the process exits. The wait is bounded because a daemon started by the
 * process may keep the pipes open.
 */
const DRAIN_MS = 1_000;

/**
 * Creates a function that runs a program without a shell, in its own environment, with a time limit for the whole
 * process group.
 */
export function createProcessRunner(clock: Clock): RunProcess {
  return (job) => {
    const [program, ...args] = job.argv;
    const startedMs = clock.monotonicMs();
    try {
      const child = spawn(program as string, args, {
        cwd: "/",
        env: { ...job.env },
        shell: false,
        // The child gets its own process group, so that its children can be terminated too.
        detached: true,
        stdio: ["pipe", "pipe", "pipe"],
      });
      // The process may exit without reading all its input.
      child.stdin.on("error", () => {});
      child.stdin.end(job.input ?? "");
      return watch(child, job, clock, startedMs);
    } catch (error) {
      // The arguments are invalid, for example longer than the system limit.
      const result = { ...NOT_STARTED_RESULT, error: getErrorMessage(error) };
      return { result: Promise.resolve(result), terminate: () => {} };
    }
  };
}

const NOT_STARTED_RESULT: ProcessResult = {
  exitCode: undefined,
  signal: undefined,
  error: "",
  timedOut: false,
  stopped: false,
  durationMs: 0,
  stdout: "",
  isCut: false,
  stderr: "",
};

function watch(
  child: ChildProcessByStdio<Writable, Readable, Readable>,
  job: ProcessJob,
  clock: Clock,
  startedMs: number,
): RunningProcess {
  const stdout = new OutputHead(job.dataBytesMax);
  const stderr = new OutputHead();
  const exceedsOutputLimit = () => job.dataBytesMax !== undefined && stdout.isTruncated;
  child.stdout.on("data", (chunk: Buffer) => {
    stdout.push(chunk);
    if (!exceedsOutputLimit()) return;
    child.stdout.destroy();
    terminate(KILL_GRACE_MS);
  });
  child.stderr.on("data", (chunk: Buffer) => stderr.push(chunk));
  let timedOut = false;
  let stopped = false;
  let killTimer: Timer | undefined;
  let drainTimer: Timer | undefined;

  let finish: (error: string) => void = () => {};

  const drain = () => {
    drainTimer ??= clock.setTimer(() => finish(""), DRAIN_MS);
  };
  const terminate = (graceMs: number) => {
    signalGroup(child.pid, "SIGTERM");
    killTimer?.cancel();
    killTimer = clock.setTimer(() => {
      signalGroup(child.pid, "SIGKILL");
      drain();
    }, graceMs);
  };
  const timeLimit = clock.setTimer(() => {
    timedOut = true;
    terminate(KILL_GRACE_MS);
  }, job.timeoutMs);

  const result = new Promise<ProcessResult>((resolve) => {
    let exitCode: number | undefined;
    let signal: string | undefined;
    finish = (error) => {
      timeLimit.cancel();
      killTimer?.cancel();
      drainTimer?.cancel();
      // If the process was terminated, any children that are still running are killed too.
      const wasTerminated = timedOut || stopped || exceedsOutputLimit();
      if (wasTerminated) signalGroup(child.pid, "SIGKILL");
      child.stdin.destroy();
      child.stdout.destroy();
      child.stderr.destroy();
      const durationMs = Math.round(clock.monotonicMs() - startedMs);
      resolve({
        exitCode,
        signal,
        error,
        timedOut,
        stopped,
        durationMs,
        stdout: job.dataBytesMax === undefined ? stdout.text() : wasTerminated ? "" : stdout.data(),
        isCut: stdout.isTruncated,
        stderr: stderr.text(),
      });
    };
    child.once("error", (error) => {
      // The "error" event is also emitted when a running process cannot be signalled.
      if (child.pid === undefined) finish(getErrorMessage(error));
    });
    child.once("exit", (code, exitSignal) => {
      timeLimit.cancel();
      exitCode = code ?? undefined;
      signal = exitSignal ?? undefined;
      // After a SIGTERM, the children get the rest of the grace period.
      if (killTimer === undefined) drain();
    });
    child.once("close", () => finish(""));
  });

  return {
    result,
    terminate(graceMs) {
      stopped = true;
      terminate(graceMs);
    },
  };
}

/** Sends a signal to the process group, whose ID is the PID of its leader. */
function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // The group no longer exists.
  }
}
