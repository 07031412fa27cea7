/** Generates vector queries with all kinds of brackets, signs, modifiers and names. */
import fc from "fast-check";
import { ARITHMETIC, COMPARISON, SET_OPERATORS } from "../../../../core/promql/ast.js";
import { quoteString } from "../../../../core/promql/parse/literals.js";

const name = fc.oneof(
  fc.constantFrom("a", "b:c", "sum", "start", "_x9", ":r").map((plain) => ({ text: plain, isPlain: true })),
  fc.oneof(fc.constantFrom("and", "CPU Temp", "a.b", "Inf", "é"), fc.string({ minLength: 1 })).map((text) => ({
    text: quoteString(text),
    isPlain: false,
  })),
);
const matcher = fc
  .tuple(fc.constantFrom("host", "by", '"a b"'), fc.constantFrom("=", "!="), fc.string())
  .map(([label, operator, value]) => `${label}${operator}${quoteString(value)}`);
const selector = fc.tuple(name, fc.array(matcher, { maxLength: 2 })).map(([{ text, isPlain }, matchers]) => {
  return isPlain ? `${text}{${matchers}}` : `{${[text, ...matchers]}}`;
});
const shift = fc.constantFrom("", "", "", " offset 5m", " offset -90s @ 12.5", " @ end() offset 1y");
const clause = fc.constantFrom("", "", " on(host)", " ignoring(by, host)");
const group = fc.constantFrom("", " group_left()", " group_right(x)");

export const queryText = fc.letrec<{ vector: string }>((tie) => ({
  vector: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    fc.tuple(selector, shift).map((parts) => parts.join("")),
    fc
      .tuple(tie("vector"), fc.constantFrom(...ARITHMETIC, ...COMPARISON), clause, group, tie("vector"))
      .map(([a, operator, on, side, b]) => `${a} ${operator}${on}${on && side} ${b}`),
    fc.tuple(tie("vector"), fc.constantFrom(...SET_OPERATORS), tie("vector")).map((parts) => parts.join(" ")),
    fc
      .tuple(tie("vector"), fc.constantFrom("^", "*", "-"), fc.constantFrom("2", "-1", "5m", "1e-3", "-0"))
      .map((parts) => parts.join("")),
    fc.tuple(fc.constantFrom("-", "+", "- -"), tie("vector")).map((parts) => parts.join("")),
    tie("vector").map((inner) => `(${inner})`),
    tie("vector").map((inner) => `abs(${inner})`),
    tie("vector").map((inner) => `topk without (host, "a b") (2, ${inner})`),
    fc.tuple(tie("vector"), shift).map(([inner, by]) => `max_over_time((${inner})[1h30m:]${by})`),
  ),
})).vector;
