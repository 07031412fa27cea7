import { expect, test } from "vitest";
import { findNameProblem, NAME_LENGTH_MAX, quoteName } from "../../../../core/model/hosts/names.js";

test.each([
  "node1",
  "node1.example.org",
  "10.77.0.11",
  "../../x",
  "<b>",
  "node[1-999]",
  "a b/c?d%e",
  "température",
  "\u{1F525}",
  "x".repeat(NAME_LENGTH_MAX),
])("accepts the unusual name %j", (name) => {
  expect(findNameProblem(name)).toBeUndefined();
});

test.each([
  ["", "empty"],
  ["x".repeat(5_000), "5000 characters"],
  ["a\nb", "control character (code 10) at position 1"],
  ["\u0000", "code 0"],
  ["a\u007f", "code 127"],
  ["a\u0085", "code 133"],
  ["a\ud83d", "a lone surrogate at position 1"],
  ["\udd25b", "a lone surrogate at position 0"],
])("%j is rejected: %s", (name, reason) => {
  expect(findNameProblem(name)).toContain(reason);
});

test("quoted names are short, printable, and on one line", () => {
  expect(quoteName('a"\n')).toBe('"a\\"\\n"');
  expect(quoteName("x".repeat(5_000)).length).toBeLessThan(100);
});
