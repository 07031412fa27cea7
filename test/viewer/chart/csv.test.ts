import { expect, test } from "vitest";
import { formatCsv } from "../../../viewer/chart/csv.js";

test("separates cells, quotes them when needed, and leaves missing values empty", () => {
  expect(
    formatCsv([
      ["time", 'a "b", c'],
      ["2026-12-17T14:00:00.000Z", -1.5],
      ["", null],
    ]),
  ).toBe('time,"a ""b"", c"\r\n2026-12-17T14:00:00.000Z,-1.5\r\n,\r\n');
});

test("prevents names from being interpreted as formulas", () => {
  expect(formatCsv([["=HYPERLINK(1)", "@x", "+1", "-1"]])).toBe("'=HYPERLINK(1),'@x,'+1,'-1\r\n");
});
