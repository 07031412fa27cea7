/** Tests paths that are not regular files. Requires mkfifo. */
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { COMMANDS } from "./support/file-commands.js";
import { createPipe, type PipeResponse } from "./support/our-pipe.js";

let directory: string;
let send: (line: string) => PipeResponse;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
  send = createPipe(directory);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("every command rejects a FIFO", () => {
  const fifo = join(directory, "x.rrd");
  rmSync(fifo, { force: true });
  execFileSync("sh", ["-c", `mkfifo "${fifo}"`]);
  // If a command waits for a writer, the test should fail rather than hang.
  const writer = spawn("sh", ["-c", `sleep 10; for i in 1 2 3 4 5 6 7 8 9; do : > "${fifo}"; done`], {
    detached: true,
  });
  try {
    for (const command of COMMANDS) expect(send(command).result, command).toMatch(/^ERROR/);
  } finally {
    process.kill(-(writer.pid as number), "SIGKILL");
    rmSync(fifo);
  }
});
