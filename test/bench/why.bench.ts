/**
 * Measures "what was different?" from the request to the parsed response, for 1,000 hosts with 50 metrics that are
 * sampled every 15 s and read from SQLite. Jobs come and go, and during one slow hour a file server is busy and most
 * hosts are waiting. HOSTS and DAYS set the size (each day takes 160 MB and 15 s; a day is compared with the previous
 * nine). FILE keeps the database for the next run.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { compile } from "../storage/support/compiled.js";

const SOURCE = "test/bench/why/measure.ts";

test('measures the response time of the "what was different?" analysis (budget 1 s)', {
  timeout: 1_200_000,
}, async () => {
  // This runs in a separate process, because the test runner slows down calls between modules.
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
