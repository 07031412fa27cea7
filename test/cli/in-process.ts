import { vi } from "vitest";
import { runCommandLine } from "../../cli/command-line.js";
import type { CommandResult } from "./entry-point.js";
import { createTestEnvironment } from "./environment.js";

/**
 * Runs a command in the test process and waits for it to finish. This avoids the half second needed to spawn a process.
 * Do not use it for services, which run until they receive a signal.
 */
export async function grate(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<CommandResult> {
  let [stdout, stderr] = ["", ""];
  const { env: before } = process;
  const umask = process.umask();
  process.env = createTestEnvironment(env);
  const out = vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    stdout += text;
    return true;
  });
  const err = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    stderr += text;
    return true;
  });
  try {
    const code = await runCommandLine(args);
    return { code, stdout, stderr };
  } finally {
    out.mockRestore();
    err.mockRestore();
    process.env = before;
    process.umask(umask);
  }
}
