/** Functions that take a single number, keyed by their PromQL names. */
import { DAY_MS } from "../../model/util/duration.js";

const RADIANS_PER_DEGREE = Math.PI / 180;

export const MATH_FUNCTIONS: Readonly<Record<string, (x: number) => number>> = {
  abs: Math.abs,
  ceil: Math.ceil,
  exp: Math.exp,
  floor: Math.floor,
  ln: Math.log,
  log2: Math.log2,
  log10: Math.log10,
  sgn: Math.sign,
  sqrt: Math.sqrt,
  deg: (x) => x / RADIANS_PER_DEGREE,
  rad: (x) => x * RADIANS_PER_DEGREE,
  acos: Math.acos,
  acosh: Math.acosh,
  asin: Math.asin,
  asinh: Math.asinh,
  atan: Math.atan,
  atanh: Math.atanh,
  cos: Math.cos,
  cosh: Math.cosh,
  sin: Math.sin,
  sinh: Math.sinh,
  tan: Math.tan,
  tanh: Math.tanh,
};

const toDate = (timeS: number) => new Date(Math.trunc(timeS) * 1_000);

/** Functions that take a Unix time in seconds. All of them use UTC. */
export const TIME_FUNCTIONS: Readonly<Record<string, (timeS: number) => number>> = {
  minute: (timeS) => toDate(timeS).getUTCMinutes(),
  hour: (timeS) => toDate(timeS).getUTCHours(),
  day_of_week: (timeS) => toDate(timeS).getUTCDay(),
  day_of_month: (timeS) => toDate(timeS).getUTCDate(),
  day_of_year(timeS) {
    const date = toDate(timeS);
    return Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0, 1)) / DAY_MS) + 1;
  },
  days_in_month(timeS) {
    const date = toDate(timeS);
    return new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate();
  },
  month: (timeS) => toDate(timeS).getUTCMonth() + 1,
  year: (timeS) => toDate(timeS).getUTCFullYear(),
};

/** Rounds to the nearest multiple of `to`. Ties are rounded up. */
export function round(x: number, to: number): number {
  // Multiplying by 10 is more accurate than dividing by 0.1.
  const inverse = 1 / to;
  return Math.floor(x * inverse + 0.5) / inverse;
}
