/** Tests reads where another process updates the file after we read its state but before we read its rows. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetchRows, RrdFile } from "rrd-ts";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readSeries } from "../../../../storage/gmetad/archive/read-series.js";
import { createPipe } from "../../../../storage/rrd-ts/test/support/our-pipe.js";

const STEP_S = 15;
const START_S = 1_700_000_100 - (1_700_000_100 % 600);
const ROWS = 20;

let directory: string;
let send: ReturnType<typeof createPipe>;
/** Number of steps written. */
let stepsWritten: number;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-meanwhile-"));
  send = createPipe(directory);
  send(`create x.rrd --start ${START_S} --step ${STEP_S} DS:sum:GAUGE:120:U:U RRA:AVERAGE:0.5:1:${ROWS}`);
  stepsWritten = 0;
  write(30);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const timeS = (step: number) => START_S + step * STEP_S;

/** Writes the given number of steps. The value of each step is its number. */
function write(steps: number): void {
  const updates = Array.from({ length: steps }, (_, i) => `${timeS(stepsWritten + i + 1)}:${stepsWritten + i + 1}`);
  send(`update x.rrd ${updates.join(" ")}`);
  stepsWritten += steps;
}

/** An RRD file that simulates a concurrent update just before its rows are read, up to a given number of times. */
class ConcurrentlyUpdatedFile extends RrdFile {
  times = 0;

  override readRows(rra: number, firstRow: number, count: number): Float64Array {
    if (this.times-- > 0) write(3);
    return super.readRows(rra, firstRow, count);
  }
}

/** Lists the values that appear at the wrong time, as "time:value". */
function findMisplaced(timesS: Iterable<number>, values: Float64Array): string[] {
  return [...timesS].flatMap((each, i) => {
    const value = values[i] as number;
    return Number.isNaN(value) || value === (each - START_S) / STEP_S ? [] : [`${each}:${value}`];
  });
}

const reads: [name: string, read: (file: RrdFile) => { timesS: Iterable<number>; values: Float64Array }][] = [
  [
    "history",
    (file) => {
      const series = readSeries(file, 0, timeS(1_000));
      if (series?.kind !== "number") throw new Error("nothing is there");
      return { timesS: Array.from(series.timesMs, (timeMs) => timeMs / 1_000), values: series.values };
    },
  ],
  ["fetch", (file) => fetchRows(file, "AVERAGE", timeS(stepsWritten - ROWS), timeS(stepsWritten + 10), STEP_S)],
];

test.each(reads)("%s: returns the correct time for every row, including the newest", (_, read) => {
  for (const times of [0, 1, 2]) {
    const file = new ConcurrentlyUpdatedFile(join(directory, "x.rrd"), "r");
    file.times = times;
    const { timesS, values } = read(file);
    file.close();
    expect(findMisplaced(timesS, values), `${times} updates meanwhile`).toEqual([]);
    expect([...values]).toContain(stepsWritten);
  }
});

test.each(reads)("%s: can read a file that is constantly being updated", (_, read) => {
  const file = new ConcurrentlyUpdatedFile(join(directory, "x.rrd"), "r");
  file.times = 1_000;
  expect(read(file).values.length).toBeGreaterThan(0);
  expect(stepsWritten).toBeLessThan(30 + 3 * 20);
  file.close();
});
