import { describe, expect, test } from "vitest";
import { limitLayers } from "../../../viewer/chart/lines.js";
import { createBand, rankByDifference } from "../../../viewer/chart/outliers.js";

type Values = (number | null)[];

/** Creates lines that are identical except for a small offset. */
const createSimilarLines = (label: string, count: number, values: Values) =>
  Array.from({ length: count }, (_, i) => ({ label, values: values.map((value) => value && value + (i % 5) / 10) }));
const BUSY = [68, 68, 68, 68];
const getTopLabels = (lines: { label: string; values: Values; now?: number }[], count: number) =>
  rankByDifference(lines)
    .slice(0, count)
    .map(({ line }) => line.label);

describe("ranks the most unusual lines first", () => {
  test.each([3, 12, 13, 40, 5_000])("a failed fan among %i hosts", (count) => {
    expect(
      getTopLabels(
        [...createSimilarLines("busy", count - 1, BUSY), ...createSimilarLines("hot", 1, [68, 68, 68, 90])],
        1,
      ),
    ).toEqual(["hot"]);
  });

  test.each([
    ["a line below the others", createSimilarLines("x", 1, [68, 20, 68, 68])],
    ["a group of lines", createSimilarLines("x", 8, [50, 50, 50, 50])],
    ["a line with gaps", createSimilarLines("x", 1, [null, null, 90, null])],
    ["a line whose current value differs", [{ label: "x", values: BUSY, now: 95 }]],
  ])("%s", (_, outlier) => {
    const busy = createSimilarLines("busy", 30, BUSY).map((line) => ({ ...line, now: 68 }));
    expect(getTopLabels([...busy, ...outlier], outlier.length)).toEqual(outlier.map(() => "x"));
  });

  test("ranks one hot host ahead of thirty idle hosts, even though the idle hosts are further from the median", () => {
    const lines = [...createSimilarLines("busy", 169, BUSY), ...createSimilarLines("idle", 30, [38, 38, 38, 38])];
    expect(getTopLabels([...lines, ...createSimilarLines("hot", 1, [68, 68, 68, 90])], 2)).toEqual(["hot", "idle"]);
  });

  test("keeps the order when there are only two lines or the lines have no values", () => {
    expect(
      getTopLabels(
        [...createSimilarLines("a", 1, [0.1]), ...createSimilarLines("b", 1, [0.7]), ...createSimilarLines("c", 1, [])],
        3,
      ),
    ).toEqual(["a", "b", "c"]);
    expect(rankByDifference([])).toEqual([]);
  });
});

test.each([
  [0, [1, null, 7], [5, null, 7]],
  [0.25, [2, null, 7], [4, null, 7]],
])("computes a band that excludes %d of the lines on each side", (tail, lower, values) => {
  const lines = [5, 1, 3, 2, 4].map((value) => ({ values: [value, null, value === 3 ? 7 : null] }));
  expect(createBand("all", lines, tail)).toMatchObject({ shape: "band", lower, values });
});

describe("an image of 150 series", () => {
  const buildLayers = (shape: "line" | "area") =>
    Array.from(
      { length: 150 },
      (_, i) => ({ label: `n${i}`, colour: 1, shape, values: [i === 140 ? 9 : 2, null] }) as const,
    );

  test("shows the omitted series as a band, and lists the outlier first", () => {
    const drawn = limitLayers(buildLayers("line"));
    expect(drawn).toHaveLength(101);
    expect(drawn.slice(0, 2)).toMatchObject([{ label: "50 others, up to", shape: "band" }, { label: "n140" }]);
  });

  test("preserves the total of stacked areas", () => {
    const drawn = limitLayers(buildLayers("area"));
    expect(drawn[0]).toMatchObject({ label: "50 others", values: [100, null] });
    expect(drawn.reduce((sum, { values }) => sum + (values[0] ?? 0), 0)).toBe(149 * 2 + 9);
  });
});
