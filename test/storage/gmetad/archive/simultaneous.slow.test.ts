/** Tests that the real rrdtool can read a file without locking while we write to it. See storage/rrd-ts/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../../core/model/history/archive.js";
import { parseArchives } from "../../../../storage/gmetad/archive/archives.js";
import { RrdArchive } from "../../../../storage/gmetad/archive/rrd-archive.js";
import { RRDTOOL, Rrdtool } from "../../../../storage/rrd-ts/test/support/rrdtool.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const STEP_S = 15;
const START_S = 1_700_000_100 - (1_700_000_100 % 600);
const KEY = { cluster: "khab", host: "node1", metric: "load_one" };
const RRD_FILE = "khab/node1/load_one.rrd";
const ROWS = 5_856;
/** The number of steps that one append writes. */
const STEPS_PER_APPEND = 3;
const APPENDS = 1_500;
/** The minimum number of reads. On a busy machine, rrdtool takes longer to complete them. */
const READS = 50;
const APPENDS_MAX = 50_000;

/** Returns a unique value for each step, so that a misplaced value is detected. */
const computeStepValue = (step: number) => step + 0.25;

function createBatch(fromStep: number, count: number): SeriesBatch {
  const steps = Array.from({ length: count }, (_, i) => fromStep + i);
  return {
    key: KEY,
    type: "float",
    units: "",
    series: {
      kind: "number",
      timesMs: Float64Array.from(steps, (step) => (START_S + step * STEP_S) * 1_000),
      values: Float64Array.from(steps, computeStepValue),
    },
  };
}

const suite = RRDTOOL === undefined ? describe.skip : describe;
suite(`rrdtool, reading a file that we write,${RRDTOOL === undefined ? " (rrdtool is not installed)" : ""}`, () => {
  let directory: string;
  let archive: RrdArchive;
  let rrdtool: Rrdtool;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "grate-simultaneous-"));
    archive = new RrdArchive({
      directory,
      mode: "write",
      stepS: STEP_S,
      getArchives: (stepS) => parseArchives([`RRA:AVERAGE:0.5:1:${ROWS}`, "RRA:AVERAGE:0.5:4:2016"], stepS),
      lowerCaseHosts: false,
      clock: new VirtualClock(),
      log: { info: () => {}, warn: () => {} },
      random: () => 0,
    });
    await archive.append([createBatch(0, 1)]);
    rrdtool = new Rrdtool(directory);
  });
  afterEach(async () => {
    await rrdtool.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Returns the rows of the finest archive between two steps. Unknown values are NaN. */
  async function fetchRows(fromStep: number, toStep: number): Promise<{ result: string; values: Map<number, number> }> {
    const [from, to] = [START_S + (fromStep - 1) * STEP_S, START_S + toStep * STEP_S];
    const { output, result } = await rrdtool.send(`fetch ${RRD_FILE} AVERAGE -s ${from} -e ${to} -r ${STEP_S}`);
    const values = new Map<number, number>();
    for (const line of output.split("\n")) {
      const [, time, value] = /^(\d+): (\S+)$/.exec(line.trim()) ?? [];
      if (time !== undefined)
        values.set((Number(time) - START_S) / STEP_S, value?.includes("nan") ? Number.NaN : Number(value));
    }
    return { result, values };
  }

  test("a concurrent rrdtool read never fails and returns correctly timed rows after at most one retry", async () => {
    let writtenThrough = 0;
    let isDone = false;
    let [reads, concurrentReads] = [0, 0];
    const write = async () => {
      for (let i = 0; i < APPENDS || (reads <= READS && i < APPENDS_MAX); i++) {
        await archive.append([createBatch(writtenThrough + 1, STEPS_PER_APPEND)]);
        writtenThrough += STEPS_PER_APPEND;
        await setImmediate();
      }
      isDone = true;
    };
    /** Reads the file and describes what is wrong with the response. Returns undefined if it is correct. */
    const check = async (): Promise<string | undefined> => {
      const before = writtenThrough;
      const first = Math.max(1, before - 20);
      const { result, values } = await fetchRows(first, before + 40);
      reads++;
      if (writtenThrough > before) concurrentReads++;
      if (!result.startsWith("OK")) return result;
      for (const [step, value] of values) {
        const isWritten = step >= first && step <= before;
        const isRight = value === computeStepValue(step) || (!isWritten && Number.isNaN(value));
        if (!isRight) return `step ${step}: ${value}, ${before} steps were written`;
      }
      return undefined;
    };
    const problems: string[] = [];
    let tornReads = 0;
    const read = async () => {
      while (!isDone) {
        if ((await check()) === undefined) continue;
        tornReads++;
        const retry = await check();
        if (retry !== undefined) problems.push(retry);
      }
    };
    await Promise.all([write(), read()]);
    expect(problems.slice(0, 5)).toEqual([]);
    // A torn read occurs when rrdtool reads the timestamp before our write and the row after our write. We measured
    // about one torn read in a few thousand.
    expect(tornReads).toBeLessThanOrEqual(1 + reads / 100);
    expect(concurrentReads).toBeGreaterThan(reads / 10);
    expect(reads).toBeGreaterThan(READS);
  });
});
