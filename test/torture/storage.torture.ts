/**
 * Repeatedly kills a collector under load, reusing the same state directory.
 *
 * - COUNT=1000: number of kills
 * - GRATE_SEED=N: replays a run
 */
import { expect, test } from "vitest";
import { runKillRounds } from "../collector/kill/rounds.js";

const COUNT = Number(process.env["COUNT"] ?? 1_000);
const REPORT_EVERY = 25;

test(`a collector under load survives ${COUNT} kills`, async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stdout.write(`storage torture: GRATE_SEED=${seed}\n`);
  let reported = 0;
  const report = await runKillRounds(COUNT, seed, (line) => {
    if (reported++ % REPORT_EVERY === 0) process.stdout.write(`${line}\n`);
  });
  const { kills, samples, rows, unacknowledged } = report;
  process.stdout.write(
    `${kills} kills, ${samples} acknowledged samples all there, ${rows} rows of RRD files right, ${unacknowledged} frames written but not yet acknowledged\n`,
  );
  expect(kills).toBe(COUNT);
});
