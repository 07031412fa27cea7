/** Runs a command within the process of the test, because a separate one takes half a second. */
import { vi } from "vitest";
import { runCommandLine } from "../../cli/command-line.js";
import type { Ended } from "./entry-point.js";
import { ownEnvironment } from "./environment.js";

/** Waits until the command ends. Not for services, which run until a signal. */
export async function grate(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Ended> {
  let [stdout, stderr] = ["", ""];
  const { env: before } = process;
  const umask = process.umask();
  process.env = ownEnvironment(env);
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
