import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { QueryError } from "../../../../core/promql/error.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { queryText } from "./query-text.js";

function getParseError(text: string): QueryError | undefined {
  try {
    parseQuery(text);
    return undefined;
  } catch (error) {
    if (error instanceof QueryError) return error;
    throw new Error(`${JSON.stringify(text.slice(0, 200))}: ${error}`, { cause: error });
  }
}

const OPERATOR = 'expected an operator such as ">" or "and", or the end';
const OPERAND = "expected a metric, a number or a function";
const LABELS = 'specify a metric or a non-empty label, such as {cluster="khab"}';
const IN_QUOTES = 'found a quoted string, such as "host"';

describe("invalid queries are rejected with position and reason", () => {
  test.each<[string, number, string]>([
    ["", 0, "the query is empty"],
    [" # load_one", 0, "the query is empty"],
    ["load_one >", 10, `found the end of the query, ${OPERAND}`],
    ["load_one > > 5", 11, `found ">", ${OPERAND}`],
    ["x > 5, y > 4", 5, `found ",", ${OPERATOR}`],
    ["x > 5 GB", 6, `found "GB", ${OPERATOR}`],
    ["x or or y", 5, `found "or", ${OPERAND}`],
    ["x bool > 1", 2, `found "bool", ${OPERATOR}`],
    ["x > $limit", 4, `found "$", ${OPERAND}`],
    // Operators from other languages.
    ["x => 5", 2, 'found "=>", write ">="'],
    ["x =< 5", 2, 'found "=<", write "<="'],
    ["x = 5", 2, 'found "=", write "==" to compare'],
    ["x === 5", 4, 'found "=", write "==" to compare'],
    ["x <> 5", 3, 'found ">", write "!="'],
    ["x && y", 2, 'found "&&", write "and"'],
    ["x || y", 2, 'found "||", write "or"'],
    ["x and !y", 6, 'found "!", write "unless", or "!=" to compare'],
    ["x and not y", 10, 'found "y", write "unless" instead of "and not"'],
    // Names that require quotes.
    ["CPU Temp > 5", 4, 'found "Temp", expected an operator; if this is a metric name, write it as {"CPU Temp"}'],
    ["fan.1.rpm", 3, `found ".1.rpm", ${OPERATOR}`],
    ["fan.rpm", 3, 'found ".rpm", expected an operator; if this is a metric name, write it as {"fan.rpm"}'],
    // Brackets and quotes.
    ["max(load_one", 12, 'found the end of the query, expected ")"'],
    ["(x y)", 3, 'found "y", expected an operator; if this is a metric name, write it as {"x y"}'],
    ["(x > 5 6)", 7, 'found "6", expected an operator such as ">" or "and", or ")"'],
    ["load_one)", 8, `found ")", ${OPERATOR}`],
    ['x{a="b"', 7, 'found the end of the query, expected "," or "}"'],
    ['x{a="b', 4, "the string that begins here has no closing quote"],
    ["abs(x,)", 6, `found ")", ${OPERAND}`],
    // Labels.
    ["x{a}", 3, 'found "}", expected "=", "!=", "=~" or "!~"'],
    ["x{a=b}", 4, 'found "b", expected a quoted string, such as "n1"'],
    ["x{,}", 2, 'found ",", expected a label, such as host="n1"'],
    ['x{__name__="y"}', 2, "the metric name is specified twice"],
    ['{"x", "y"}', 6, "the metric name is specified twice"],
    ["{}", 0, `this matches every series; ${LABELS}`],
    ['x + {a=~".*"}', 4, `this matches every series; ${LABELS}`],
    ['x{a=~"(b"}', 5, '"(b" is not a valid regular expression: missing closing ): `(b`'],
    ["x{a='\\q'}", 4, "unknown escape \\q in a string; write a backslash as \\\\, or put the string in backticks"],
    // Numbers and durations.
    ["x > 5x", 4, "5x is neither a number nor a duration such as 5m or 1h30m"],
    ["x[]", 2, 'found "]", expected a positive duration, such as 5m or 1h30m'],
    ["x[0s]", 2, 'found "0s", expected a positive duration, such as 5m or 1h30m'],
    ["x[5m:1m", 7, 'found the end of the query, expected "]"'],
    ["x offset y", 9, 'found "y", expected a duration, such as 5m or 1h30m'],
    ["x @ y", 4, 'found "y", expected a Unix timestamp, start() or end()'],
    ["x offset 5m offset 6m", 12, "offset is specified twice"],
    ["abs(x) offset 5m", 7, "offset must follow a metric or a subquery"],
    ["x offset 5m [5m]", 0, "offset and @ must follow the range"],
    [
      "abs(x)[5m]",
      0,
      "a range can only follow a metric selector; for other expressions, use a subquery such as [5m:1m]",
    ],
    // Functions and aggregations.
    ["rats(x[5m])", 0, "unknown function rats; did you mean rate?"],
    ["1 + quite(x)", 4, "unknown function quite"],
    [
      "rate(x)",
      5,
      "rate takes a range, such as load_one[5m], found an instant vector, such as load_one; add a range such as [5m]",
    ],
    ["abs(1)", 4, "abs takes an instant vector, such as load_one, found a number"],
    ["abs(x, y)", 0, "abs takes 1 argument, found 2"],
    ["round()", 0, "round takes 1 or 2 arguments, found 0"],
    ["label_join(x)", 0, "label_join takes at least 3 arguments, found 1"],
    ["topk(x)", 0, "topk takes 2 arguments, found 1; for example topk(3, load_one)"],
    ["sum()", 0, "sum takes 1 argument, found 0; for example sum(load_one)"],
    ["count_values(1, x)", 13, 'count_values takes a quoted string, such as "host", found a number'],
    ["sum by host (x)", 7, 'found "host", expected labels in parentheses, such as (host)'],
    ["sum by (5) (x)", 8, 'found "5", expected a label, such as host'],
    // Operators.
    ["1 > 2", 0, 'comparing two numbers requires "> bool"'],
    ["x + bool y", 0, "bool can only follow a comparison"],
    ["x and 1", 0, '"and" takes vectors on both sides, found a number'],
    ["-'a'", 1, `"-" takes numbers and vectors, ${IN_QUOTES}`],
    [
      "os == 'Linux'",
      6,
      `"==" takes numbers and vectors, ${IN_QUOTES}; match a string value as a label, as in os_name{value="Linux"}, and write a metric name with a space as {"CPU Temp"}`,
    ],
    [
      "x[5m] > 1",
      0,
      '">" takes numbers and vectors, found a range, such as load_one[5m]; pass it to a function such as avg_over_time(...)',
    ],
    ["x and on(a) group_left y", 6, '"and" matches many-to-many and does not allow group_left'],
    ["x * on(a) group_left(a) y", 4, 'label "a" is in both on and group_left'],
    ["1 + on(a) x", 0, "on and ignoring require vectors on both sides"],
  ])("rejects %s", (text, offset, message) => {
    expect(getParseError(text)).toMatchObject({ reason: "syntax", offset, message });
  });
});

describe("limits", () => {
  test.each<[string, string, string | undefined]>([
    ["100,000 characters", `x${" ".repeat(99_999)}`, undefined],
    ["100,001 characters", `x${" ".repeat(100_000)}`, "a query can have at most 100000 characters"],
    ["200 brackets", `${"(".repeat(200)}x${")".repeat(200)}`, undefined],
    ["201 brackets", `${"(".repeat(201)}x${")".repeat(201)}`, "more than 200 levels of nesting"],
    ["200 operators in a row", `x${" + x".repeat(200)}`, undefined],
    ["201 operators in a row", `x${" + x".repeat(201)}`, "more than 200 levels of nesting"],
    ["repeated signs", `${"-".repeat(50_000)}x`, "more than 200 levels of nesting"],
    ["the longest possible chain", `x${"+x".repeat(49_000)}`, "more than 200 levels of nesting"],
    ["nested subqueries", `x${"[5m:1m]".repeat(12_000)}`, "more than 200 levels of nesting"],
    ["chained powers", `x${"^x".repeat(49_000)}`, "more than 200 levels of nesting"],
  ])("applies the length and nesting limits to %s (case %#)", (_, text, message) => {
    expect(getParseError(text)?.message).toBe(message);
  });
});

describe("hostile input", () => {
  const words = fc.constantFrom(
    ..."( ) [ ] { } , : + - ^ == =~ != < @ \" ' ` \\ # \n . 5 5m 0x 1e a sum by on bool offset group_left start() rate topk and or \0 é 😀 \ud800".split(
      " ",
    ),
  );

  test("is either parsed or rejected with a position inside the input", () => {
    const check = (text: string) => {
      const offset = getParseError(text)?.offset ?? 0;
      expect(offset).toBeGreaterThanOrEqual(0);
      expect(offset).toBeLessThanOrEqual(text.length);
    };
    fc.assert(
      fc.property(
        fc.array(words, { maxLength: 30 }).map((parts) => parts.join(" ")),
        check,
      ),
      { numRuns: 3_000 },
    );
    fc.assert(
      fc.property(
        fc.array(words, { maxLength: 30 }).map((parts) => parts.join("")),
        check,
      ),
      { numRuns: 3_000 },
    );
    fc.assert(fc.property(fc.string({ unit: fc.nat(0xffff).map((code) => String.fromCharCode(code)) }), check), {
      numRuns: 1_000,
    });
    // A query with a part removed or inserted.
    const mutated = fc.tuple(queryText, fc.nat(100), fc.nat(10), words).map(([text, at, length, word]) => {
      return text.slice(0, at) + word + text.slice(at + length);
    });
    fc.assert(fc.property(mutated, check), { numRuns: 3_000 });
  });

  test.each(['"', "(", "{a=", "a ", " ", "#\n", "5", "5m", "a.", "\\", "'\\", "sum by (", "x=~", ":", "1e", "_"])(
    "of 100,000 characters of %j is parsed or rejected without crashing",
    (fragment) => {
      expect(() => getParseError(fragment.repeat(100_000 / fragment.length))).not.toThrow();
    },
  );
});
