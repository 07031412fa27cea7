import { expect, test } from "vitest";
import { isFiringAt } from "../../../../viewer/web/data/spans-at.js";

const ENDED = { fromMs: 1_000, toMs: 2_000 };
const ONGOING = { fromMs: 5_000, toMs: 0 };

test.each([
  ["before it began", 900, false],
  ["while it fired", 1_500, true],
  ["at the value that resolved it", 1_950, false],
  ["between two alerts", 3_000, false],
  ["after it began to fire again", 9_000, true],
])("determines whether an alert is firing %s", (_label, timeMs, fires) => {
  expect(isFiringAt([ENDED, ONGOING], timeMs, 100)).toBe(fires);
});
