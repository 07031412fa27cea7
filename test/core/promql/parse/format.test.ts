import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatQuery } from "../../../../core/promql/parse/format.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { QueryGenerator } from "../peer/generated-queries.js";
import { queryText } from "./query-text.js";

/** Parses a query and returns its syntax tree as text, without positions. */
function parseWithoutPositions(text: string): string {
  return JSON.stringify(parseQuery(text), (key, value) => {
    if (key === "from" || key === "to") return undefined;
    return typeof value === "number" ? (Object.is(value, -0) ? "-0" : String(value)) : value;
  });
}

const LONG = `sum by (host) (rate(requests_total{code=~"5.."}[5m])) / on(host) group_left(os, note) (count by (host) (info) + 1) > bool 0.05`;

describe("formatQuery", () => {
  test.each<[string, string]>([
    ["load_one", "load_one"],
    [" load_one  >5 ", "load_one > 5"],
    ["load_one{ }", "load_one"],
    ["{__name__='x',host=~`n.*`}", 'x{host=~"n.*"}'],
    ['{"CPU Temp",host="n1"}', '{"CPU Temp", host="n1"}'],
    ['{"and"}', '{"and"}'],
    ['{"a b"="c"}', '{"a b"="c"}'],
    ['{__name__="x",__name__!="y"}', '{__name__="x", __name__!="y"}'],
    ["((a+b))*c", "(a + b) * c"],
    ["a+(b*c)", "a + b * c"],
    ["a-(b-c)", "a - (b - c)"],
    ["(a^b)^c^d", "(a ^ b) ^ c ^ d"],
    ["(-a)^b", "(-a) ^ b"],
    ["-(a^b)", "-a ^ b"],
    ["-(a+b)", "-(a + b)"],
    ["(-2)^2", "(-2) ^ 2"],
    ["2^-a*b", "2 ^ -a * b"],
    ["a AND ON (host) b", "a and on (host) b"],
    ["a* ignoring(x)group_left b", "a * ignoring (x) group_left b"],
    ["a*on()group_right(y)b", "a * on () group_right (y) b"],
    ["a*on()group_left()(b+c)", "a * on () group_left () (b + c)"],
    ["1==bool 2", "1 == bool 2"],
    ["SUM(a)BY(b)", "sum by (b) (a)"],
    ["topk(3,a)", "topk(3, a)"],
    ["sum without()(a)", "sum without () (a)"],
    ["a offset 90m @ 1e3", "a @ 1000 offset 1h30m"],
    ["rate(a[300]offset -1500ms)", "rate(a[5m] offset -1s500ms)"],
    ["max_over_time((a>5)[1d:]@end())", "max_over_time((a > 5)[1d:] @ end())"],
    ["0x1F+5m+Inf", "0x1F + 5m + Inf"],
    ['label_join(a,"b","\\n\\x7f")', 'label_join(a, "b", "\\n\\x7f")'],
    [
      LONG,
      `sum by (host) (rate(requests_total{code=~"5.."}[5m]))
/ on (host) group_left (os, note) (count by (host) (info) + 1)
> bool 0.05`,
    ],
    [
      `max(${LONG})`,
      `max(
  sum by (host) (rate(requests_total{code=~"5.."}[5m]))
  / on (host) group_left (os, note) (count by (host) (info) + 1)
  > bool 0.05
)`,
    ],
  ])("formats %s", (text, expected) => {
    expect(formatQuery(text)).toBe(expected);
  });

  test("invalid queries are rejected", () => {
    expect(() => formatQuery("load_one >")).toThrow("found the end of the query");
  });

  test("is idempotent and preserves the query's meaning", () => {
    const check = (text: string) => {
      // Skip generated queries that are invalid because they use a number with "and" or on().
      fc.pre(isQuery(text));
      const formatted = formatQuery(text);
      expect(parseWithoutPositions(formatted)).toBe(parseWithoutPositions(text));
      expect(formatQuery(formatted)).toBe(formatted);
    };
    fc.assert(fc.property(queryText, check), { numRuns: 2_000 });
    const generator = new QueryGenerator(new SeededRandom(1));
    const generated = Array.from({ length: 1_000 }, (_, i) => generator.query(i)).filter(isQuery);
    expect(generated.length).toBeGreaterThan(800);
    generated.forEach(check);
  });
});

function isQuery(text: string): boolean {
  try {
    parseQuery(text);
    return true;
  } catch {
    return false;
  }
}
