/**
 * Element-wise loops for the binary operators. Each operator has its own loop, because a shared loop that takes the
 * operator as a parameter is several times slower. Both operands contain one number per cell. Comparisons with NaN are
 * false, except for "!=".
 */
import type { ArithmeticOperator, ComparisonOperator } from "../ast.js";

type Numbers = Float64Array;

/** Sets `out` to 1 where the comparison is true, otherwise to 0. */
export const COMPARISON_LOOPS: Readonly<Record<ComparisonOperator, (a: Numbers, b: Numbers, out: Uint8Array) => void>> =
  {
    "=="(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) === (b[i] as number) ? 1 : 0;
    },
    "!="(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) !== (b[i] as number) ? 1 : 0;
    },
    ">"(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) > (b[i] as number) ? 1 : 0;
    },
    "<"(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) < (b[i] as number) ? 1 : 0;
    },
    ">="(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) >= (b[i] as number) ? 1 : 0;
    },
    "<="(a, b, out) {
      for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) <= (b[i] as number) ? 1 : 0;
    },
  };

export const ARITHMETIC_LOOPS: Readonly<Record<ArithmeticOperator, (a: Numbers, b: Numbers, out: Numbers) => void>> = {
  "+"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) + (b[i] as number);
  },
  "-"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) - (b[i] as number);
  },
  "*"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) * (b[i] as number);
  },
  "/"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) / (b[i] as number);
  },
  "%"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = (a[i] as number) % (b[i] as number);
  },
  "^"(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = power(a[i] as number, b[i] as number);
  },
  atan2(a, b, out) {
    for (let i = 0; i < out.length; i++) out[i] = Math.atan2(a[i] as number, b[i] as number);
  },
};

/** Raises a number to a power. 1 ^ NaN and (-1) ^ Inf are 1 in IEEE 754 and PromQL, but not in JavaScript. */
function power(base: number, exponent: number): number {
  if (base === 1 || (base === -1 && Math.abs(exponent) === Number.POSITIVE_INFINITY)) return 1;
  return base ** exponent;
}
