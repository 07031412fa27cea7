import { expect, test } from "vitest";
import { spreadLabels } from "../../../../viewer/web/parts/spread-labels.js";

test.each<[string, number[], number[]]>([
  ["far enough apart to stay in place", [20, 100], [10, 90]],
  ["close enough together to need stacking", [50, 50, 52], [40, 60, 80]],
  ["at the upper edge", [0, 0], [0, 20]],
  ["at the lower edge", [199, 200], [160, 180]],
  ["in any order", [150, 10], [140, 0]],
  ["too numerous to fit", Array(11).fill(0), Array.from({ length: 11 }, (_, i) => i * 20)],
])("positions labels that are %s", (_label, preferredPositions, tops) => {
  expect(spreadLabels(preferredPositions, 200, 20)).toEqual(tops);
});
