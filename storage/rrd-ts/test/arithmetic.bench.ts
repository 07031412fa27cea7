/** Measures the CPU time of the update arithmetic, excluding file I/O. Run it with `npm run bench -- storage`. */
import { expect, test } from "vitest";
import { RrdMachine } from "../arithmetic/machine.js";
import { PendingRows } from "../arithmetic/pending-rows.js";
import { toReading } from "../arithmetic/reading-value.js";
import { RrdState } from "../arithmetic/state.js";
import { parseDefinitions } from "../text/definitions.js";

const STEP_S = 15;
const START_S = 1_700_000_000;
const SPILL_SAMPLES = 40;

/** The definition that gmetad uses for a host's metric. */
const GMETAD_DEFINITION = {
  stepS: STEP_S,
  ...parseDefinitions(
    ["DS:sum:GAUGE:120:U:U", "RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"],
    STEP_S,
  ),
};

const print = (text: string) => process.stdout.write(`${text}\n`);

test("measures the CPU time of the update arithmetic", { timeout: 120_000 }, () => {
  const machine = new RrdMachine(GMETAD_DEFINITION);
  const state = new RrdState(1, 3);
  const rows = new PendingRows(GMETAD_DEFINITION);
  const updates = 1_000_000;
  for (const [name, makeValue] of [
    ["whole numbers", (i: number) => i % 1_000],
    ["two decimals", (i: number) => (i % 100_000) / 100],
    ["three decimals", (i: number) => (i % 100_000) / 1_000],
    ["seventeen digits", (i: number) => Math.sin(i) * 100],
  ] as const) {
    const values = Float64Array.from({ length: 100_000 }, (_, i) => makeValue(i));
    let bestTime = Number.POSITIVE_INFINITY;
    for (let round = 0; round < 4; round++) {
      machine.reset(state, START_S);
      const start = process.cpuUsage();
      for (let i = 0; i < updates; i++) {
        const timeS = START_S + 1 + STEP_S * i;
        machine.amounts[0] = toReading(values[i % 100_000] as number) * machine.intervalS(state, timeS, 0);
        machine.advance(state, timeS, 0, rows);
        if (i % SPILL_SAMPLES === 0) rows.clear();
      }
      const { user, system } = process.cpuUsage(start);
      bestTime = Math.min(bestTime, user + system);
    }
    print(`arithmetic alone, ${name}: CPU ${(bestTime / updates).toFixed(3)} us an update`);
  }
  expect(state.lastUpS).toBe(START_S + 1 + STEP_S * (updates - 1));
});
