/** Runs real programs as child processes of a test. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/** Maximum output retained for error messages, so that a verbose child cannot exhaust memory. */
const OUTPUT_CHARS_MAX = 1_000_000;

export interface RunningProcess {
  readonly child: ChildProcess;
  stdout(): string;
  stderr(): string;
  /** Resolves with the exit code, or -1 if the process was killed by a signal. */
  readonly exited: Promise<number>;
  /** Sends the signal and waits for the process to exit. */
  stop(signal?: NodeJS.Signals): Promise<number>;
}

export interface StartOptions {
  /** Network namespace to run in. */
  readonly namespace?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/** Starts a program, optionally inside a namespace, and captures its output. */
export function startProcess(program: string, args: readonly string[], options: StartOptions = {}): RunningProcess {
  const [command, fullArgs] =
    options.namespace === undefined
      ? [program, [...args]]
      : ["ip", ["netns", "exec", options.namespace, program, ...args]];
  const child = spawn(command, fullArgs, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...options.env },
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
  });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].setEncoding("utf8");
    child[name].on("data", (text: string) => {
      output[name] = (output[name] + text).slice(-OUTPUT_CHARS_MAX);
    });
  }
  const exited = once(child, "close").then(([code]) => (code as number | null) ?? -1);
  return {
    child,
    stdout: () => output.stdout,
    stderr: () => output.stderr,
    exited,
    stop(signal = "SIGTERM") {
      child.kill(signal);
      return exited;
    },
  };
}

/** Runs a program to completion and returns its exit code and output. */
export async function runProcess(program: string, args: readonly string[], options: StartOptions = {}) {
  const running = startProcess(program, args, options);
  const code = await running.exited;
  return { code, stdout: running.stdout(), stderr: running.stderr() };
}
