/** A database path that is not a regular file. Needs mkfifo. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openTestDatabase } from "../support/sqlite.js";
import { temporaryDirectory } from "../support/temporary.js";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

test("a FIFO in place of the database causes an error instead of blocking", () => {
  const file = join(directory.path, "history.db");
  execFileSync("mkfifo", [file]);
  expect(() => openTestDatabase(file)).toThrow("ENXIO");
});
