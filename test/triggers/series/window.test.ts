import { expect, test } from "vitest";
import { Labels } from "../../../core/promql/labels.js";
import { Rows } from "../../../core/promql/rows.js";
import type { MetricValues } from "../../../triggers/series/metric-values.js";
import { ColumnCopies, MetricWindow, type Mode } from "../../../triggers/series/window.js";
import { createFakeSeries } from "../../support/memory-query-data.js";
import { SeededRandom } from "../../support/seeded-random.js";

const STEP_MS = 15_000;
const DEPTH_MS = 20 * STEP_MS;

/** The values of one host at one time. */
interface Cell {
  readonly value: number;
  readonly fresh: number;
  readonly held: number;
}

const createRows = (hosts: readonly string[]) => new Rows(hosts.map((host) => Labels.of({ host })));

function toMetricValues(rows: Rows, cells: readonly Cell[]): MetricValues {
  return {
    rows,
    values: Float64Array.from(cells, ({ value }) => value),
    fresh: Uint8Array.from(cells, ({ fresh }) => fresh),
    held: Uint8Array.from(cells, ({ held }) => held),
  };
}

/** Reads the window's value for each row, or undefined for rows without a value. */
function read(window: MetricWindow, name: string, mode: Mode): (number | undefined)[] {
  const { values, present } = window.computeOverTime(name, 0, mode);
  return Array.from(values, (value, row) => (present[row] === 1 ? value : undefined));
}

test.each([1, 2, 3])("aggregates match the values in the range as hosts are added and removed (seed %i)", (seed) => {
  const random = new SeededRandom(seed);
  // Three windows over the same metric share their columns.
  const copies = new ColumnCopies();
  const window = new MetricWindow("x", DEPTH_MS, copies);
  const longer = [2 * DEPTH_MS, 9 * DEPTH_MS].map((depthMs) => ({
    sharing: new MetricWindow("x", depthMs, copies),
    alone: new MetricWindow("x", depthMs),
  }));
  let hosts = ["a", "b", "c"];
  let rows = createRows(hosts);
  let pastFrames: { readonly timeMs: number; readonly cells: Map<string, Cell> }[] = [];
  let timeMs = 1_700_000_000_000;
  for (let i = 0; i < 1_000; i++) {
    timeMs += random.chance(0.01) ? -1_001 - random.below(DEPTH_MS) : STEP_MS + random.below(500);
    if (random.chance(0.05)) {
      hosts = ["a", "b", "c", "d", "e", "f"].filter(() => random.chance(0.6));
      rows = createRows(hosts);
      // A host that left and came back starts from scratch.
      for (const { cells } of pastFrames)
        for (const host of cells.keys()) if (!hosts.includes(host)) cells.delete(host);
    }
    // Multiples of 0.25 add up without rounding errors.
    const cells = hosts.map((): Cell => {
      const held = Number(random.chance(0.9));
      return { value: random.below(4_000) / 4, held, fresh: held * Number(random.chance(0.9)) };
    });
    const values = toMetricValues(rows, cells);
    window.add(timeMs, values);
    for (const { sharing, alone } of longer) {
      sharing.add(timeMs, values);
      alone.add(timeMs, values);
      for (const name of ["sum_over_time", "max_over_time"]) {
        expect(read(sharing, name, "held")).toEqual(read(alone, name, "held"));
      }
    }
    pastFrames = pastFrames.filter((column) => column.timeMs <= timeMs);
    pastFrames.push({ timeMs, cells: new Map(hosts.map((host, row) => [host, cells[row] as Cell])) });
    // Setting the clock back does not restore columns that have left the window.
    while ((pastFrames[1]?.timeMs ?? timeMs) <= timeMs - DEPTH_MS) pastFrames.shift();
    for (const mode of ["fresh", "held"] as const) {
      const expected = hosts.map((host) => {
        const inRange = pastFrames.filter((column) => column.timeMs > timeMs - DEPTH_MS);
        return inRange.flatMap(({ cells }) => cells.get(host) ?? []).filter((cell) => cell[mode] === 1);
      });
      const sums = expected.map((all) =>
        all.length === 0 ? undefined : all.reduce((sum, { value }) => sum + value, 0),
      );
      const peaks = expected.map((all) => (all.length === 0 ? undefined : Math.max(...all.map(({ value }) => value))));
      expect(read(window, "sum_over_time", mode), `sums, ${mode}, column ${i}`).toEqual(sums);
      expect(read(window, "count_over_time", mode)).toEqual(expected.map(({ length }) => length || undefined));
      expect(read(window, "avg_over_time", mode)).toEqual(
        sums.map((sum, row) => sum && sum / (expected[row]?.length ?? 0)),
      );
      expect(read(window, "max_over_time", mode), `peaks, ${mode}, column ${i}`).toEqual(peaks);
    }
  }
});

test("windows over the same metric still share their columns after hosts are added", () => {
  const copies = new ColumnCopies();
  const windows = [2, 9].map((times) => new MetricWindow("x", times * DEPTH_MS, copies));
  const now = { value: 100, fresh: 1, held: 1 };
  for (const hosts of [["a"], ["b", "a"], ["b", "a", "c"]]) {
    const values = toMetricValues(
      createRows(hosts),
      hosts.map(() => now),
    );
    for (const window of windows) window.add(hosts.length * STEP_MS * 10, values);
  }
  const [short, long] = windows.map(({ columns }) => columns);
  expect(short).toHaveLength(3);
  for (const [i, column] of (short ?? []).entries()) expect(column).toBe(long?.[i]);
});

test("backfills values from before startup from history, as if they had been received live", () => {
  const window = new MetricWindow("x", DEPTH_MS);
  const rows = createRows(["a", "b", "c"]);
  const nowMs = 600_000;
  const now = { value: 100, fresh: 1, held: 1 };
  window.add(nowMs, toMetricValues(rows, [now, now, now]));
  // One value per minute, each valid for five minutes.
  const history = [
    createFakeSeries("x", { host: "a" }, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
    createFakeSeries("x", { host: "b" }, [0, 1]),
    createFakeSeries("x", { host: "left" }, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
  ];
  window.fill(history, rows, nowMs);
  // Samples are taken every 15 s from 5:15 to 9:45. The value that host b sent at 1:00 is overdue from 6:00 on.
  expect(read(window, "count_over_time", "held")).toEqual([20, 20, 1]);
  expect(read(window, "count_over_time", "fresh")).toEqual([20, 4, 1]);
  expect(read(window, "sum_over_time", "held")).toEqual([3 * 5 + 4 * (6 + 7 + 8 + 9) + 100, 19 + 100, 100]);
  window.add(nowMs + STEP_MS, toMetricValues(rows, [now, now, now]));
  expect(read(window, "count_over_time", "held")).toEqual([20, 20, 2]);
});
