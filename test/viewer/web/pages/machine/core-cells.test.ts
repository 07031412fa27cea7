import { expect, test } from "vitest";
import { buildCorePaths } from "../../../../../viewer/web/pages/machine/core-cells.js";

const OPTIONS = { steps: { startMs: 0, stepMs: 1_000, count: 4 }, fromMs: 0, toMs: 4_000, widthPx: 400, rowPx: 12 };

test("merges adjacent values with the same colour into one cell, and leaves gaps empty", () => {
  expect(buildCorePaths([[0, 0, 100, 100]], OPTIONS)).toEqual(["M0 0H200v11H0Z", "", "", "", "M200 0H400v11H200Z"]);
  expect(buildCorePaths([[50, null, null, 50]], OPTIONS)).toEqual(["", "", "M0 0H100v11H0ZM300 0H400v11H300Z", "", ""]);
});

test("extends the current value to the end of the range", () => {
  expect(buildCorePaths([[0, 0, 0, 0, 100]], { ...OPTIONS, toMs: 8_000 })[4]).toBe("M200 0H400v11H200Z");
});

test("each core has its own row, and values outside the displayed range are clipped", () => {
  expect(buildCorePaths([[], [100, 100, 100, 100]], { ...OPTIONS, fromMs: 2_000 })[4]).toBe("M0 12H400v11H0Z");
});
