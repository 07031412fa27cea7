/** Runs the built program in a separate process, as a user would. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { createTestEnvironment } from "./environment.js";

/** Path of the built program. GRATE_ENTRY_POINT selects a different build. */
const ENTRY_POINT = process.env["GRATE_ENTRY_POINT"] ?? resolve(import.meta.dirname, "../../dist/cli/grate.js");

function requireBuild(): void {
  if (!existsSync(ENTRY_POINT)) throw new Error(`${ENTRY_POINT} is not there: run "npm run build" before these tests`);
}

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs the program and waits for it to exit. If the process itself is not under test, `grate` in in-process.ts is
 * faster.
 */
export function runGrateProcess(args: readonly string[], env: Readonly<Record<string, string>> = {}): CommandResult {
  requireBuild();
  const result = spawnSync(process.execPath, [ENTRY_POINT, ...args], {
    encoding: "utf8",
    env: createTestEnvironment(env),
  });
  return { code: result.status, stdout: result.stdout, stderr: result.stderr };
}

export interface RunningGrate {
  readonly pid: number;
  stdout(): string;
  stderr(): string;
  /** Resolves when the predicate is true for the output; rejects if the process exits first. */
  until(predicate: (running: RunningGrate) => boolean): Promise<void>;
  /** Sends the signal and waits for the process to exit. */
  kill(signal?: NodeJS.Signals): Promise<CommandResult>;
  signal(signal: NodeJS.Signals): void;
  readonly ended: Promise<CommandResult>;
}

/** Starts the program and leaves it running. */
export function startGrate(args: readonly string[], env: Readonly<Record<string, string>> = {}): RunningGrate {
  requireBuild();
  const child = spawn(process.execPath, [ENTRY_POINT, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: createTestEnvironment(env),
  });
  let stdout = "";
  let stderr = "";
  const waiters = new Set<() => void>();
  const notifyWaiters = () => {
    for (const check of [...waiters]) check();
  };
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
    notifyWaiters();
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
    notifyWaiters();
  });
  const ended = once(child, "close").then(([code]) => ({ code: code as number | null, stdout, stderr }));
  const running: RunningGrate = {
    pid: child.pid ?? -1,
    stdout: () => stdout,
    stderr: () => stderr,
    ended,
    signal: (signal) => void child.kill(signal),
    kill(signal = "SIGTERM") {
      child.kill(signal);
      return ended;
    },
    until(predicate) {
      return new Promise((resolve, reject) => {
        const check = () => {
          if (!predicate(running)) return;
          waiters.delete(check);
          resolve();
        };
        waiters.add(check);
        void ended.then(({ code }) => {
          waiters.delete(check);
          reject(new Error(`the process ended with ${code} before that: ${stdout}${stderr}`));
        });
        check();
      });
    },
  };
  return running;
}
