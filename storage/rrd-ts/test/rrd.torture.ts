/**
 * Compares rrd-ts with the installed rrdtool on many random cases. Run it with `npm run torture -- rrd`.
 *
 * SEED, CASES and UPDATES can be set in the environment. The test stops at the first difference and prints the seed.
 */
import { expect, test } from "vitest";
import { Comparison } from "./support/compare.js";
import { generateCase } from "./support/random-case.js";
import { RRDTOOL } from "./support/rrdtool.js";

const CASES = Number(process.env["CASES"] ?? 2_000);
const UPDATES = Number(process.env["UPDATES"] ?? 40);
const SEED = Number(process.env["SEED"] ?? Math.floor(Math.random() * 1e9));
const PRINT_EVERY = 500;

test.skipIf(RRDTOOL === undefined)(`matches rrdtool: SEED=${SEED} CASES=${CASES} UPDATES=${UPDATES}`, async () => {
  const comparison = new Comparison();
  try {
    for (let i = 0; i < CASES; i++) {
      const mismatch = await comparison.runCase(generateCase(SEED + i, UPDATES));
      if (mismatch !== undefined) expect.fail(`SEED=${SEED + i} CASES=1 UPDATES=${UPDATES}\n${mismatch}`);
      if ((i + 1) % PRINT_EVERY === 0) {
        process.stdout.write(`${i + 1} cases, ${comparison.commandCount} commands, no difference\n`);
      }
    }
  } finally {
    await comparison.close();
  }
  expect(comparison.commandCount).toBeGreaterThan(CASES * UPDATES);
});
