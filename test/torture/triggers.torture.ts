/**
 * Repeatedly kills a collector, reusing the same state directory, while users silence and acknowledge alerts. Requires
 * a build.
 *
 * - COUNT=500: number of kills
 * - GRATE_SEED=N: replays a run, except for timing
 */
import { expect, test } from "vitest";
import { runKillRounds } from "../triggers/kill/rounds.js";

const COUNT = Number(process.env["COUNT"] ?? 500);
const REPORT_EVERY = 25;

test(`a collector survives ${COUNT} kills while users silence and acknowledge alerts`, async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stdout.write(`triggers torture: GRATE_SEED=${seed}\n`);
  let reported = 0;
  const report = await runKillRounds(COUNT, seed, (line) => {
    if (reported++ % REPORT_EVERY === 0) process.stdout.write(`${line}\n`);
  });
  const { kills, confirmedChanges: answers, notifications, repeated, commands } = report;
  process.stdout.write(
    `${kills} kills, ${answers} changes by people all there, ${notifications} notifications, ${repeated} of them copies, ` +
      `${commands} commands\n`,
  );
  expect(kills).toBe(COUNT);
});
