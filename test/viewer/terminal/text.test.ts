/** Tests how text is sanitized, wrapped and aligned for a terminal. */
import { describe, expect, test } from "vitest";
import { formatAge, formatTime } from "../../../cli/terminal/output.js";
import { getTextWidth, printable, printableJson } from "../../../cli/terminal/printable.js";
import { colorize, shouldUseColor } from "../../../cli/terminal/style.js";
import { type Cell, formatTable, type TableColumn } from "../../../cli/terminal/table.js";
import { fitLine, getWidth, wrap } from "../../../cli/terminal/width.js";
import { compareHosts, foldHosts } from "../../../core/model/hosts/host-list.js";

test.each([
  ["node01", "node01"],
  ["a\u001b[2Jb", "a\\x1b[2Jb"],
  ["a\nb\rc\td\0", "a\\x0ab\\x0dc\\x09d\\x00"],
  ["\u007f\u0085\u009b31m", "\\x7f\\x85\\x9b31m"],
  ["\u202egnp.exe", "\\u202egnp.exe"],
  ["a\u200bb\ufeff", "a\\u200bb\\ufeff"],
  ["\ud800x\udc00", "\\ud800x\\udc00"],
  ["узел-1 节点 😀", "узел-1 节点 😀"],
])("%j is shown as %j", (text, expected) => {
  expect(printable(text)).toBe(expected);
});

test("escapes non-printable characters in JSON without changing its content", () => {
  const value = { name: "a\u001b[2J\u009b31m\u202e\ud800\n", list: ["узел", 5, null] };
  const text = printableJson(value);
  expect(JSON.parse(text)).toEqual(value);
  expect(printable(text.replaceAll("\n", ""))).toBe(text.replaceAll("\n", ""));
});

test.each([
  ["abc", 3],
  ["узел", 4],
  ["节点", 4],
  ["e\u0301", 1],
  ["😀", 2],
  ["", 0],
])("%j takes %i cells", (text, expected) => {
  expect(getTextWidth(text)).toBe(expected);
});

test.each([
  [{ isTTY: true, columns: 132 }, {}, 132],
  [{ isTTY: true, columns: 132 }, { COLUMNS: "80" }, 80],
  [{ isTTY: true, columns: 132 }, { COLUMNS: "wide" }, 132],
  [{ isTTY: true, columns: 0 }, { COLUMNS: "0" }, 80],
  [{ isTTY: true, columns: 3 }, {}, 20],
  [{}, { COLUMNS: "100" }, 100],
  [{}, {}, Number.POSITIVE_INFINITY],
])("the stream %j with the environment %j is %d cells wide", (stream, env, width) => {
  expect(getWidth(stream, env)).toBe(width);
});

test.each([
  ["one two three", ["one two three"]],
  ["one two three four", ["one two", "  three four"]],
  ["  one two three four", ["  one two", "    three four"]],
  ["see https://example.org/page", ["see", "  https://example.org/page"]],
  [colorize("one two three", "bad", true), [colorize("one two three", "bad", true)]],
  ['{\n  "text": "one two three"\n}', ['{\n  "text": "one two three"\n}']],
])("the line %j is printed in 14 cells as %j", (line, expected) => {
  expect(fitLine(line, 14)).toEqual(expected);
});

describe("host lists", () => {
  test.each([
    [[], ""],
    [["node01"], "node01"],
    [["node01", "node02", "node03"], "node[01-03]"],
    [["node12", "node03", "node01", "node02"], "node[01-03,12]"],
    [["node9", "node10", "node11"], "node[9-11]"],
    [["node08", "node09", "node10"], "node[08-10]"],
    [["node99", "node100"], "node[99-100]"],
    [["node1", "node02"], "node[1,02]"],
    [["node1", "node1"], "node1"],
    [["a1.x.org", "a2.x.org", "b1.x.org"], "a[1-2].x.org,b1.x.org"],
    [["n1-ib0", "n2-ib0"], "n1-ib0,n2-ib0"],
    [["r1n1", "r1n2", "r2n1"], "r1n[1-2],r2n1"],
    [["login", "node1"], "login,node1"],
    [["a[1]", "a,2", "a3"], "a,2,a[1],a3"],
    [["10.0.0.1", "10.0.0.2"], "10.0.0.[1-2]"],
  ])("%j is collapsed to %j", (names, expected) => {
    expect(foldHosts(names)).toBe(expected);
  });

  test("sorts node2 before node10, and orders similar names deterministically", () => {
    expect(["node10", "node2", "Node2", "node02"].sort(compareHosts)).toEqual(
      ["node02", "node2", "Node2", "node10"].sort(compareHosts),
    );
    expect(compareHosts("node2", "node10")).toBeLessThan(0);
    expect(compareHosts("node2", "node02")).not.toBe(0);
  });
});

test.each([
  [1_000_000, 0, "never"],
  [1_000_000, 1_000_000, "0s"],
  [1_000_000, 999_600, "0s"],
  [1_000_000, 996_900, "3s"],
  [1_000_000, 1_002_000, "0s"],
  [10_000_000, 2_500_000, "2h 5m"],
])("at time %i, a timestamp of %i is %s old", (nowMs, thenMs, expected) => {
  expect(formatAge(nowMs, thenMs)).toBe(expected);
});

test.each([
  [0, ""],
  [1_700_000_000_123, "2023-11-14T22:13:20Z"],
])("%i is formatted as %j", (timeMs, expected) => {
  expect(formatTime(timeMs)).toBe(expected);
});

test.each([
  [{}, true, true],
  [{ NO_COLOR: "1" }, true, false],
  [{ NO_COLOR: "" }, true, true],
  [{ TERM: "dumb" }, true, false],
  [{}, false, false],
])("with environment %j and isTerminal %s, colour is %s", (env, isTerminal, expected) => {
  expect(shouldUseColor(env, isTerminal)).toBe(expected);
});

test.each([
  ["x", "bad", true, "\u001b[1;31mx\u001b[0m"],
  ["x", "bad", false, "x"],
  ["x", "plain", true, "x"],
  ["", "bad", true, ""],
] as const)("paints %j in tone %s when colour is %s", (text, tone, color, expected) => {
  expect(colorize(text, tone, color)).toBe(expected);
});

test.each([
  ["", 5, [""]],
  ["abc", 5, ["abc"]],
  ["ab cd ef", 5, ["ab cd", "ef"]],
  ["a1,a2,a3", 6, ["a1,a2,", "a3"]],
  ["abcdefgh", 3, ["abc", "def", "gh"]],
  ["节点节点", 5, ["节点", "节点"]],
  ["节", 1, ["节"]],
])("%j wrapped at %i is %j", (text, limit, expected) => {
  expect(wrap(text, limit)).toEqual(expected);
});

describe("tables", () => {
  const columns: TableColumn<readonly (string | Cell)[]>[] = [
    { title: "NAME", fit: "wrap", of: ([name = ""]) => name },
    { title: "N", align: "right", of: ([, count = ""]) => count },
    { title: "TEXT", fit: "wrap", of: ([, , text = ""]) => text },
  ];
  const options = { width: 80, header: true, color: false };

  test("columns are as wide as their contents", () => {
    expect(
      formatTable(
        columns,
        [
          ["a", "10", "x"],
          ["bcdefg", "5", ""],
        ],
        options,
      ),
    ).toEqual(["NAME     N  TEXT", "a       10  x", "bcdefg   5"]);
  });

  test("can omit the header", () => {
    expect(formatTable(columns, [["a", "10", "x"]], { ...options, header: false })).toEqual(["a  10  x"]);
  });

  test("text that is too wide wraps within its column", () => {
    const rows = [["a", "1", "one two three four five six seven eight"]];
    expect(formatTable(columns, rows, { ...options, width: 40 })).toEqual([
      "NAME  N  TEXT",
      "a     1  one two three four five six",
      "         seven eight",
    ]);
  });

  test("a column that has no room moves below its row", () => {
    const rows = [["a".repeat(30), "1", "one two three four five six seven"]];
    expect(formatTable(columns, rows, { ...options, width: 40 })).toEqual([
      `NAME${" ".repeat(28)}N`,
      `${"a".repeat(30)}  1`,
      "  text: one two three four five six",
      "        seven",
    ]);
  });

  test("sanitizes cells, and ignores colour codes when measuring width", () => {
    const rows = [
      [{ text: "\u001b[2J", tone: "bad" as const }, "1", "x"],
      ["b", "2", "y"],
    ];
    expect(formatTable(columns, rows, { ...options, header: false, color: true })).toEqual([
      "\u001b[1;31m\\x1b[2J\u001b[0m  1  x",
      "b        2  y",
    ]);
  });

  test.each([20, 33, 47, 80])("fits %i cells without losing any text", (width) => {
    const lines = formatTable(columns, [["q".repeat(90), "1".repeat(25), "z,".repeat(70)]], { ...options, width });
    expect(lines.filter((line) => line.length > width)).toEqual([]);
    expect(["q", "1", "z"].map((char) => lines.join("").split(char).length - 1)).toEqual([90, 25, 70]);
  });
});
