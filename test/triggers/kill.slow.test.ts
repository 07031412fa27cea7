import { expect, test } from "vitest";
import { runKillRounds } from "./kill/rounds.js";

/** How many times the collector is killed. `npm run torture -- triggers` kills it 500 times. */
const KILLS = 5;

test("user changes are not lost and actions are not repeated when the collector is killed five times", {
  timeout: 600_000,
}, async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stderr.write(`kill test of the triggers: GRATE_SEED=${seed}\n`);
  const { kills, confirmedChanges, notifications, commands, visits } = await runKillRounds(KILLS, seed);
  expect(kills).toBe(KILLS);
  expect(confirmedChanges).toBeGreaterThan(0);
  expect(notifications).toBeGreaterThan(0);
  expect(commands).toBeGreaterThan(0);
  expect(visits).toBeGreaterThan(0);
});
