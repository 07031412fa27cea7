import { afterEach, expect, test, vi } from "vitest";
import { printWarnings } from "../../../../cli/commands/set-up/check-warnings.js";

afterEach(() => vi.restoreAllMocks());

test("prints only the first few warnings and a count of the rest", () => {
  const lines: string[] = [];
  vi.spyOn(process.stderr, "write").mockImplementation((text) => lines.push(String(text)) > 0);
  printWarnings(
    Array.from({ length: 103 }, (_, i) => ({ file: "grate.yaml", line: 1, column: 1, message: `warning ${i}` })),
  );
  expect([lines.length, lines.at(-1)]).toEqual([101, "grate: 3 more warnings are not shown\n"]);
});
