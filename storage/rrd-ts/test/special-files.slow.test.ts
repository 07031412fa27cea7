/** Paths that are not regular files. Needs mkfifo. */
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { COMMANDS } from "./support/file-commands.js";
import { type Answer, ourPipe } from "./support/our-pipe.js";

let directory: string;
let answer: (line: string) => Answer;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
  answer = ourPipe(directory);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("a FIFO is rejected by every command", () => {
  const fifo = join(directory, "x.rrd");
  rmSync(fifo, { force: true });
  execFileSync("sh", ["-c", `mkfifo "${fifo}"`]);
  // A command that waits for a writer should fail the test, but not block forever.
  const writer = spawn("sh", ["-c", `sleep 10; for i in 1 2 3 4 5 6 7 8 9; do : > "${fifo}"; done`], {
    detached: true,
  });
  try {
    for (const command of COMMANDS) expect(answer(command).result, command).toMatch(/^ERROR/);
  } finally {
    process.kill(-(writer.pid as number), "SIGKILL");
    rmSync(fifo);
  }
});
