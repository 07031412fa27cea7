import { expect, test } from "vitest";
import { BucketGrid, getRowBuckets } from "../../../../core/model/history/bucket-table.js";

function computeBuckets(samples: readonly (readonly [number, number])[], fromMs: number, toMs: number, stepMs: number) {
  const grid = new BucketGrid(fromMs, toMs, stepMs);
  const row = grid.addRow();
  for (const [timeMs, value] of samples) grid.add(row, timeMs, value);
  return getRowBuckets(grid.table(), row);
}

test("each bucket has the minimum, mean and maximum of its own samples", () => {
  const buckets = computeBuckets(
    [
      [0, 1],
      [999, 3],
      [1_000, 5],
      [2_500, -2],
    ],
    0,
    3_000,
    1_000,
  );
  expect([...buckets.min]).toEqual([1, 5, -2]);
  expect([...buckets.avg]).toEqual([2, 5, -2]);
  expect([...buckets.max]).toEqual([3, 5, -2]);
});

test("ignores NaN and leaves buckets without samples empty", () => {
  const buckets = computeBuckets(
    [
      [0, 1],
      [1_500, Number.NaN],
    ],
    0,
    3_000,
    1_000,
  );
  expect([...buckets.avg]).toEqual([1, Number.NaN, Number.NaN]);
  expect([...buckets.max]).toEqual([1, Number.NaN, Number.NaN]);
});

test.each([
  [1_500, 2_500, 1_000, 2],
  [1_000, 2_000, 1_000, 1],
  [1_000, 2_001, 1_000, 2],
  [5_000, 5_000, 1_000, 0],
])("the range from %d to %d with step %d has %d buckets", (fromMs, toMs, stepMs, length) => {
  const buckets = computeBuckets([], fromMs, toMs, stepMs);
  expect(buckets.startMs % stepMs).toBe(0);
  expect(buckets.avg.length).toBe(length);
});

test("samples outside the range are ignored", () => {
  const buckets = computeBuckets(
    [
      [-1, 9],
      [0, 1],
      [1_000, 9],
    ],
    0,
    1_000,
    1_000,
  );
  expect([...buckets.max]).toEqual([1]);
});

test("keeps its contents when rows are added", () => {
  const grid = new BucketGrid(0, 30, 10);
  for (let row = 0; row < 20; row++) grid.add(grid.addRow(), (row % 3) * 10, row);
  const { counts, sums, min, max } = grid.table();
  expect(counts.length).toBe(60);
  for (let row = 0; row < 20; row++) {
    expect([sums, min, max].map((cells) => cells[row * 3 + (row % 3)])).toEqual([row, row, row]);
    expect(min[row * 3 + ((row + 1) % 3)]).toBeNaN();
  }
});

test("adds a row from another table, omitting the part outside its range", () => {
  const other = new BucketGrid(-10, 40, 10);
  const row = other.addRow();
  for (let s = -1; s < 4; s++) other.add(row, s * 10, s + 10);
  const grid = new BucketGrid(0, 20, 10);
  grid.add(grid.addRow(), 5, 1);
  grid.addTableRow(0, other.table(), row);
  const { counts, sums, min, max } = grid.table();
  expect([[...counts], [...sums], [...min], [...max]]).toEqual([
    [2, 1],
    [11, 11],
    [1, 11],
    [10, 11],
  ]);
});
