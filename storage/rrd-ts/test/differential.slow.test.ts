/** Compares rrd-ts with the installed rrdtool: files and messages must be identical after every command. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Comparison } from "./support/compare.js";
import { generateCase } from "./support/random-case.js";
import { RRDTOOL } from "./support/rrdtool.js";

const CASES = Number(process.env["RRD_CASES"] ?? 100);
const UPDATES = 25;
/** The random seed, which appears in each test name. Set RRD_SEED to reproduce a run. */
const SEED = Number(process.env["RRD_SEED"] ?? Math.floor(Math.random() * 1e9));

const suite = RRDTOOL === undefined ? describe.skip : describe;
suite(`compared with rrdtool${RRDTOOL === undefined ? " (rrdtool is not installed)" : ""}`, () => {
  let comparison: Comparison;
  beforeAll(() => {
    comparison = new Comparison();
  });
  afterAll(() => comparison.close());

  test.each(Array.from({ length: CASES }, (_, i) => SEED + i))(
    "matches rrdtool on a random case (RRD_SEED=%d)",
    async (seed) => {
      expect(await comparison.runCase(generateCase(seed, UPDATES))).toBeUndefined();
    },
  );
});
