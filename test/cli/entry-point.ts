/** Runs the built program as a process, as a user does. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { ownEnvironment } from "./environment.js";

/** GRATE_ENTRY_POINT can name a different build. */
const ENTRY_POINT = process.env["GRATE_ENTRY_POINT"] ?? resolve(import.meta.dirname, "../../dist/cli/grate.js");

function needBuild(): void {
  if (!existsSync(ENTRY_POINT)) throw new Error(`${ENTRY_POINT} is not there: run "npm run build" before these tests`);
}

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Waits until the process ends. If the process itself is not under test, `grate` of in-process.ts is faster. */
export function grateProcess(args: readonly string[], env: Readonly<Record<string, string>> = {}): Ended {
  needBuild();
  const result = spawnSync(process.execPath, [ENTRY_POINT, ...args], { encoding: "utf8", env: ownEnvironment(env) });
  return { code: result.status, stdout: result.stdout, stderr: result.stderr };
}

export interface RunningGrate {
  readonly pid: number;
  stdout(): string;
  stderr(): string;
  /** Resolves when the test returns true for the output; rejects if the process ends first. */
  until(test: (running: RunningGrate) => boolean): Promise<void>;
  /** Sends the signal and waits for the end. */
  end(signal?: NodeJS.Signals): Promise<Ended>;
  signal(signal: NodeJS.Signals): void;
  readonly ended: Promise<Ended>;
}

/** Starts the program and leaves it running. */
export function startGrate(args: readonly string[], env: Readonly<Record<string, string>> = {}): RunningGrate {
  needBuild();
  const child = spawn(process.execPath, [ENTRY_POINT, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
    env: ownEnvironment(env),
  });
  let stdout = "";
  let stderr = "";
  const waiting = new Set<() => void>();
  const tell = () => {
    for (const look of [...waiting]) look();
  };
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
    tell();
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
    tell();
  });
  const ended = once(child, "close").then(([code]) => ({ code: code as number | null, stdout, stderr }));
  const running: RunningGrate = {
    pid: child.pid ?? -1,
    stdout: () => stdout,
    stderr: () => stderr,
    ended,
    signal: (signal) => void child.kill(signal),
    end(signal = "SIGTERM") {
      child.kill(signal);
      return ended;
    },
    until(test) {
      return new Promise((resolve, reject) => {
        const look = () => {
          if (!test(running)) return;
          waiting.delete(look);
          resolve();
        };
        waiting.add(look);
        void ended.then(({ code }) => {
          waiting.delete(look);
          reject(new Error(`the process ended with ${code} before that: ${stdout}${stderr}`));
        });
        look();
      });
    },
  };
  return running;
}
