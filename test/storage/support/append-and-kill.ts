import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect } from "vitest";

export interface KillOptions {
  /** The program to run. It receives the first batch number in the environment variable FIRST. */
  readonly child: string;
  readonly first: number;
  /** Number of acknowledgements to wait for before killing the process. */
  readonly acknowledgements: number;
  /** Additional delay before the process is killed. */
  readonly delayMs: number;
}

/**
 * Runs a process that appends numbered batches and prints each acknowledged batch number, then kills the process.
 * Returns the total number of acknowledged batches, including those from earlier runs.
 */
export async function appendAndKill({
  child: program,
  first,
  acknowledgements,
  delayMs,
}: KillOptions): Promise<number> {
  const child = spawn(process.execPath, [program], {
    env: { ...process.env, FIRST: String(first) },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  let acknowledged = first;
  for await (const line of createInterface({ input: child.stdout })) {
    expect(Number(line)).toBe(acknowledged);
    acknowledged++;
    if (acknowledged === first + acknowledgements) setTimeout(() => child.kill("SIGKILL"), delayMs);
  }
  expect((await exited)[1]).toBe("SIGKILL");
  return acknowledged;
}
