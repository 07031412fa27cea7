/**
 * Simulates a file system that becomes read-only while a program is using it. The kernel refuses to remount a file
 * system that has files open for writing, and a file system that was remounted because of errors cannot be restored.
 * Instead, strace injects EROFS into every system call that would modify the program's files.
 */
import type { PEERS } from "../../setup/peers.mjs";
import { eventually } from "./eventually.js";
import { type RunningProcess, startProcess } from "./process.js";

/** The system calls used by our programs that fail on a read-only file system. */
const FAILING_CALLS = [
  "write",
  "pwrite64",
  "writev",
  "pwritev",
  "ftruncate",
  "fallocate",
  "openat",
  "unlink",
  "rename",
];

export const READ_ONLY_PROGRAMS = "strace" satisfies keyof typeof PEERS;

export interface ReadOnly {
  /** Makes the files writable again. */
  restore(): Promise<void>;
}

/**
 * Attaches strace to a process so that its attempts to modify `paths` fail.
 * @param paths existing files, plus any files that may be created while strace is attached
 */
export async function makeReadOnly(pid: number, paths: readonly string[]): Promise<ReadOnly> {
  const args = ["-f", "-p", String(pid), "-e", `trace=${FAILING_CALLS.join(",")}`];
  args.push("-e", `inject=${FAILING_CALLS.join(",")}:error=EROFS`);
  const tracer: RunningProcess = startProcess("strace", [...args, ...paths.flatMap((path) => ["-P", path])]);
  await eventually("strace has attached to the program", () => {
    if (!/attached/.test(tracer.stderr())) throw new Error(`strace: ${tracer.stderr().slice(-500)}`);
  });
  return {
    // On SIGINT, strace detaches from the program.
    restore: async () => void (await tracer.stop("SIGINT")),
  };
}
