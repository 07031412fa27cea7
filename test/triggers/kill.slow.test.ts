import { expect, test } from "vitest";
import { killRounds } from "./kill/rounds.js";

/** `npm run torture -- triggers` does this 500 times. */
const KILLS = 5;

test("five kills of a collector: no change by people is lost, and nothing happens twice", {
  timeout: 600_000,
}, async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stderr.write(`kill test of the triggers: GRATE_SEED=${seed}\n`);
  const { kills, answers, notifications, commands, visits } = await killRounds(KILLS, seed);
  expect(kills).toBe(KILLS);
  expect(answers).toBeGreaterThan(0);
  expect(notifications).toBeGreaterThan(0);
  expect(commands).toBeGreaterThan(0);
  expect(visits).toBeGreaterThan(0);
});
