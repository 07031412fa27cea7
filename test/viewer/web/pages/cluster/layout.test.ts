import { describe, expect, test } from "vitest";
import { moveInBands } from "../../../../../viewer/web/pages/cluster/carpet/cell-keys.js";
import { computeLayout, findHostAt, findHostLine } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";

const AVAILABLE_SPACE = { gridPx: 252 };
const TEXT_PX = 20;
const createRacks = (count: number, size: number) =>
  Array.from({ length: count }, (_, rack) => ({
    rack: String(rack + 1),
    hosts: Array.from({ length: size }, (_, i) => rack * size + i),
  }));

describe("the height of the carpet", () => {
  test.each([
    ["12 hosts have lines as tall as text", 2, 6, { linePx: 20, columns: 1, hasText: true }],
    ["200 hosts have 3 px each", 5, 40, { linePx: 3, columns: 10, hasText: true }],
    ["400 hosts have 2 px each", 10, 40, { linePx: 2, columns: 10, hasText: true }],
    ["1,000 hosts have a pixel each, and cells without numbers", 25, 40, { linePx: 1, columns: 14, hasText: false }],
  ])("%s", (_label, count, size, { linePx, ...expected }) => {
    const layout = computeLayout(createRacks(count, size), AVAILABLE_SPACE, TEXT_PX);
    expect(layout).toMatchObject({ hostsPerLine: 1, ...expected });
    expect(layout.bands[0]?.heightPx).toBe(linePx * size);
    const cells = Math.ceil(size / layout.columns) * ((layout.bands[0]?.cellPx ?? 0) + 2) - 2;
    expect(cells).toBeLessThanOrEqual(linePx * size);
  });

  test("uses thinner lines when no cells are shown, so that the content below the carpet stays visible", () => {
    expect(computeLayout(createRacks(5, 40), { ...AVAILABLE_SPACE, linePxMin: 2 }, 0).heightPx).toBe(448);
  });

  test("several hosts share a line when there are more than 1,000", () => {
    const layout = computeLayout(createRacks(1, 2_500), AVAILABLE_SPACE, TEXT_PX);
    expect(layout).toMatchObject({ hostsPerLine: 3, heightPx: 834 });
  });

  test("with hundreds of racks, each rack is as tall as its label and fewer hosts share a line", () => {
    const layout = computeLayout(createRacks(500, 40), AVAILABLE_SPACE, TEXT_PX);
    expect([layout.hostsPerLine, layout.bands[0]?.heightPx]).toEqual([2, 20]);
  });

  test.each([
    [5, 40, 700],
    [1, 3, 400],
    [30, 100, 500],
    [25, 201, 500],
    [200, 7, 500],
  ])("%i racks of %i hosts fill the wall display", (count, size, heightPx) => {
    const layout = computeLayout(createRacks(count, size), { ...AVAILABLE_SPACE, heightPx }, TEXT_PX);
    expect(layout.heightPx).toBeCloseTo(heightPx);
  });

  test.each([
    [25, 25],
    [50, 25],
    [200, 33],
  ])("out of %i racks on the wall display, %i are named, and each name gets a whole line", (count, named) => {
    const { bands } = computeLayout(createRacks(count, 40), { ...AVAILABLE_SPACE, heightPx: 500 }, TEXT_PX);
    expect(bands.filter(({ namePx }) => namePx >= 14)).toHaveLength(named);
    expect(bands.filter(({ namePx }) => namePx === 0)).toHaveLength(count - named);
  });

  test("a small rack does not take the space needed for a large rack's name", () => {
    const { bands } = computeLayout(
      [...createRacks(1, 1), ...createRacks(1, 500)],
      { ...AVAILABLE_SPACE, heightPx: 500 },
      TEXT_PX,
    );
    expect(bands.map(({ namePx }) => namePx > 0)).toEqual([false, true]);
  });

  test("shows host numbers in rows of ten for five 40-host racks on the wall display", () => {
    expect(computeLayout(createRacks(5, 40), { gridPx: 330, heightPx: 490 }, 23)).toMatchObject({
      columns: 10,
      hasText: true,
    });
  });
});

test("finds the host at a given line, and returns no host for the gap between racks", () => {
  const layout = computeLayout(createRacks(5, 40), AVAILABLE_SPACE, TEXT_PX);
  for (const host of [0, 39, 40, 117, 199]) {
    const line = findHostLine(layout, host);
    expect(findHostAt(layout, (line?.topPx ?? 0) + (line?.heightPx ?? 0) / 2)).toBe(host);
  }
  expect(findHostAt(layout, 125)).toBeUndefined();
  expect(findHostLine(layout, 200)).toBeUndefined();
});

test.each([
  ["ArrowRight", 39, 40],
  ["ArrowLeft", 0, 0],
  ["ArrowDown", 3, 13],
  ["ArrowDown", 33, 43],
  ["ArrowDown", 79, 79],
  ["ArrowUp", 43, 33],
  ["ArrowUp", 3, 3],
  ["Home", 57, 40],
  ["End", 3, 39],
  ["Control+End", 3, 79],
  ["Tab", 3, undefined],
])("pressing %s moves the focus from %i to %s", (key, from, to) => {
  const layout = computeLayout(createRacks(2, 40), { ...AVAILABLE_SPACE, heightPx: 252 }, TEXT_PX);
  expect(layout.columns).toBe(10);
  expect(moveInBands(key.replace("Control+", ""), key.startsWith("Control+"), from, layout)).toBe(to);
});
