/**
 * Compares rrd-ts with the installed rrdtool, in many random cases:
 *   npm run torture -- rrd
 * SEED, CASES and UPDATES can be set in the environment. It stops at the first difference and prints the seed.
 */
import { expect, test } from "vitest";
import { Comparison } from "./support/compare.js";
import { randomCase } from "./support/random-case.js";
import { RRDTOOL } from "./support/rrdtool.js";

const CASES = Number(process.env["CASES"] ?? 2_000);
const UPDATES = Number(process.env["UPDATES"] ?? 40);
const SEED = Number(process.env["SEED"] ?? Math.floor(Math.random() * 1e9));
const PRINT_EVERY = 500;

test.skipIf(RRDTOOL === undefined)(`same as rrdtool: SEED=${SEED} CASES=${CASES} UPDATES=${UPDATES}`, async () => {
  const comparison = new Comparison();
  try {
    for (let i = 0; i < CASES; i++) {
      const fault = await comparison.runCase(randomCase(SEED + i, UPDATES));
      if (fault !== undefined) expect.fail(`SEED=${SEED + i} CASES=1 UPDATES=${UPDATES}\n${fault}`);
      if ((i + 1) % PRINT_EVERY === 0) {
        process.stdout.write(`${i + 1} cases, ${comparison.commandCount} commands, no difference\n`);
      }
    }
  } finally {
    await comparison.end();
  }
  expect(comparison.commandCount).toBeGreaterThan(CASES * UPDATES);
});
