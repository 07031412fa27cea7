import { expect, test } from "vitest";
import { plural } from "../../../../viewer/web/text/numbers.js";

test.each([
  [0, "0 hosts", "0 sources are"],
  [1, "1 host", "1 source is"],
  [1_200, "1,200 hosts", "1,200 sources are"],
])("formats a count of %i with its noun", (count, regular, irregular) => {
  expect(plural(count, "host")).toBe(regular);
  expect(plural(count, "source is", "sources are")).toBe(irregular);
});
