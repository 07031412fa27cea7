/**
 * Measures "what was different?" for 1,000 hosts with 50 metrics, a sample every 15 s, read from SQLite: from the request to the
 * parsed answer. Jobs come and go, and in one slow hour a file server is busy and most hosts wait. HOSTS and DAYS set the size
 * (160 MB and 15 s for each day; a day is compared with the nine before it); FILE keeps the database for the next run.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { compile } from "../storage/support/compiled.js";

const SOURCE = "test/bench/why/measure.ts";

test("what was different, within 1 s", { timeout: 1_200_000 }, async () => {
  // In a process of its own, because the test runner makes calls between modules slower.
  const compiled = await compile(SOURCE);
  try {
    execFileSync(process.execPath, [fileURLToPath(compiled.url(SOURCE))], {
      stdio: "inherit",
      env: { ...ALLOCATOR_ENVIRONMENT, ...process.env },
    });
  } finally {
    compiled.remove();
  }
});
