import { expect, test } from "vitest";
import { runKillRounds } from "./kill/rounds.js";

/** Number of kills. `npm run torture -- storage` runs a thousand. */
const KILLS = 5;

test("killing a collector under load five times does not lose acknowledged samples or corrupt files", {
  timeout: 600_000,
}, async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stderr.write(`kill test of the collector: GRATE_SEED=${seed}\n`);
  const { kills, samples, rows } = await runKillRounds(KILLS, seed);
  expect(kills).toBe(KILLS);
  expect(samples).toBeGreaterThan(0);
  expect(rows).toBeGreaterThan(0);
});
