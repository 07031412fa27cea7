/** Tests a database path that is not a regular file. Requires mkfifo. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openTestDatabase } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

test("fails instead of blocking when the database path is a FIFO", () => {
  const file = join(directory.path, "history.db");
  execFileSync("mkfifo", [file]);
  expect(() => openTestDatabase(file)).toThrow("ENXIO");
});
