import { expect, test } from "vitest";
import { Labels } from "../../../core/promql/labels.js";
import { Rows } from "../../../core/promql/rows.js";
import type { MetricValues } from "../../../triggers/series/metric-values.js";
import { ColumnCopies, MetricWindow, type Mode } from "../../../triggers/series/window.js";
import { madeSeries } from "../../support/memory-query-data.js";
import { SeededRandom } from "../../support/seeded-random.js";

const STEP_MS = 15_000;
const DEPTH_MS = 20 * STEP_MS;

/** For one host at one time. */
interface Cell {
  readonly value: number;
  readonly fresh: number;
  readonly held: number;
}

const rowsOf = (hosts: readonly string[]) => new Rows(hosts.map((host) => Labels.of({ host })));

function valuesOf(rows: Rows, cells: readonly Cell[]): MetricValues {
  return {
    rows,
    values: Float64Array.from(cells, ({ value }) => value),
    fresh: Uint8Array.from(cells, ({ fresh }) => fresh),
    held: Uint8Array.from(cells, ({ held }) => held),
  };
}

/** By row; undefined if there is no value. */
function read(window: MetricWindow, name: string, mode: Mode): (number | undefined)[] {
  const { values, present } = window.overTime(name, 0, mode);
  return Array.from(values, (value, row) => (present[row] === 1 ? value : undefined));
}

test.each([1, 2, 3])("totals match the range, whichever hosts are added or removed (seed %i)", (seed) => {
  const random = new SeededRandom(seed);
  // Three windows of a metric share their columns.
  const copies = new ColumnCopies();
  const window = new MetricWindow("x", DEPTH_MS, copies);
  const longer = [2 * DEPTH_MS, 9 * DEPTH_MS].map((depthMs) => ({
    sharing: new MetricWindow("x", depthMs, copies),
    alone: new MetricWindow("x", depthMs),
  }));
  let hosts = ["a", "b", "c"];
  let rows = rowsOf(hosts);
  let past: { readonly timeMs: number; readonly cells: Map<string, Cell> }[] = [];
  let timeMs = 1_700_000_000_000;
  for (let i = 0; i < 1_000; i++) {
    timeMs += random.chance(0.01) ? -1_001 - random.below(DEPTH_MS) : STEP_MS + random.below(500);
    if (random.chance(0.05)) {
      hosts = ["a", "b", "c", "d", "e", "f"].filter(() => random.chance(0.6));
      rows = rowsOf(hosts);
      // A host that left and is back starts from scratch.
      for (const { cells } of past) for (const host of cells.keys()) if (!hosts.includes(host)) cells.delete(host);
    }
    // Quarters add up without rounding errors.
    const cells = hosts.map((): Cell => {
      const held = Number(random.chance(0.9));
      return { value: random.below(4_000) / 4, held, fresh: held * Number(random.chance(0.9)) };
    });
    const values = valuesOf(rows, cells);
    window.add(timeMs, values);
    for (const { sharing, alone } of longer) {
      sharing.add(timeMs, values);
      alone.add(timeMs, values);
      for (const name of ["sum_over_time", "max_over_time"]) {
        expect(read(sharing, name, "held")).toEqual(read(alone, name, "held"));
      }
    }
    past = past.filter((column) => column.timeMs <= timeMs);
    past.push({ timeMs, cells: new Map(hosts.map((host, row) => [host, cells[row] as Cell])) });
    // Setting the clock back does not bring back columns that have left.
    while ((past[1]?.timeMs ?? timeMs) <= timeMs - DEPTH_MS) past.shift();
    for (const mode of ["fresh", "held"] as const) {
      const wanted = hosts.map((host) => {
        const inRange = past.filter((column) => column.timeMs > timeMs - DEPTH_MS);
        return inRange.flatMap(({ cells }) => cells.get(host) ?? []).filter((cell) => cell[mode] === 1);
      });
      const sums = wanted.map((all) => (all.length === 0 ? undefined : all.reduce((sum, { value }) => sum + value, 0)));
      const peaks = wanted.map((all) => (all.length === 0 ? undefined : Math.max(...all.map(({ value }) => value))));
      expect(read(window, "sum_over_time", mode), `sums, ${mode}, column ${i}`).toEqual(sums);
      expect(read(window, "count_over_time", mode)).toEqual(wanted.map(({ length }) => length || undefined));
      expect(read(window, "avg_over_time", mode)).toEqual(
        sums.map((sum, row) => sum && sum / (wanted[row]?.length ?? 0)),
      );
      expect(read(window, "max_over_time", mode), `peaks, ${mode}, column ${i}`).toEqual(peaks);
    }
  }
});

test("windows of a metric still share their columns after hosts were added", () => {
  const copies = new ColumnCopies();
  const windows = [2, 9].map((times) => new MetricWindow("x", times * DEPTH_MS, copies));
  const now = { value: 100, fresh: 1, held: 1 };
  for (const hosts of [["a"], ["b", "a"], ["b", "a", "c"]]) {
    const values = valuesOf(
      rowsOf(hosts),
      hosts.map(() => now),
    );
    for (const window of windows) window.add(hosts.length * STEP_MS * 10, values);
  }
  const [short, long] = windows.map(({ columns }) => columns);
  expect(short).toHaveLength(3);
  for (const [i, column] of (short ?? []).entries()) expect(column).toBe(long?.[i]);
});

test("values from before the start are filled in from history, as if they had been seen", () => {
  const window = new MetricWindow("x", DEPTH_MS);
  const rows = rowsOf(["a", "b", "c"]);
  const nowMs = 600_000;
  const now = { value: 100, fresh: 1, held: 1 };
  window.add(nowMs, valuesOf(rows, [now, now, now]));
  // One value per minute, each valid for five.
  const history = [
    madeSeries("x", { host: "a" }, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
    madeSeries("x", { host: "b" }, [0, 1]),
    madeSeries("x", { host: "left" }, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]),
  ];
  window.fill(history, rows, nowMs);
  // Every 15 s from 5:15 to 9:45; the value that b sent at 1:00 is overdue from 6:00 on.
  expect(read(window, "count_over_time", "held")).toEqual([20, 20, 1]);
  expect(read(window, "count_over_time", "fresh")).toEqual([20, 4, 1]);
  expect(read(window, "sum_over_time", "held")).toEqual([3 * 5 + 4 * (6 + 7 + 8 + 9) + 100, 19 + 100, 100]);
  window.add(nowMs + STEP_MS, valuesOf(rows, [now, now, now]));
  expect(read(window, "count_over_time", "held")).toEqual([20, 20, 2]);
});
