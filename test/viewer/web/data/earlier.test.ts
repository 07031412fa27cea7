import { expect, test } from "vitest";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import { createStrip, STRIPS, type StripKind } from "../../../../viewer/chart/strips.js";
import { withEarlierPeriod } from "../../../../viewer/web/data/earlier.js";

const cpu = STRIPS.find(({ id }) => id === "cpu") as StripKind;
const buildStrip = (user: number[], system: number[]) => {
  const strip = createStrip(
    cpu,
    new Map(Object.entries({ cpu_user: { values: user }, cpu_system: { values: system } })),
  );
  if (strip === undefined) throw new Error("BUG: no strip");
  return strip;
};

test("draws the previous day as one dashed line for the sum of all areas, shifted to today", () => {
  const steps = { startMs: DAY_MS, stepMs: 60_000, count: 3 };
  const before = { startMs: 60_000, stepMs: 60_000, count: 3 };
  const now = buildStrip([1, 2, 3], [0, 0, 0]);
  const earlier = { columns: new Map(), steps: before, earlierMs: DAY_MS };
  const { layers } = withEarlierPeriod(now, steps, earlier, () => buildStrip([10, 20, 30], [1, 2, 3]));
  expect(layers.at(-1)).toEqual({ label: "before", colour: 7, shape: "most", values: [null, 11, 22] });
  expect(layers).toHaveLength(3);
  expect(withEarlierPeriod(now, steps, undefined, () => now)).toBe(now);
  expect(withEarlierPeriod(now, steps, earlier, () => undefined)).toBe(now);
});
