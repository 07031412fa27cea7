/** Functions of one number, by their PromQL names. */
import { DAY_MS } from "../../model/util/duration.js";

const RADIANS = Math.PI / 180;

export const OF_NUMBER: Readonly<Record<string, (x: number) => number>> = {
  abs: Math.abs,
  ceil: Math.ceil,
  exp: Math.exp,
  floor: Math.floor,
  ln: Math.log,
  log2: Math.log2,
  log10: Math.log10,
  sgn: Math.sign,
  sqrt: Math.sqrt,
  deg: (x) => x / RADIANS,
  rad: (x) => x * RADIANS,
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

const dateOf = (timeS: number) => new Date(Math.trunc(timeS) * 1_000);

/** Functions of a time in seconds since 1970, in UTC. */
export const OF_TIME: Readonly<Record<string, (timeS: number) => number>> = {
  minute: (timeS) => dateOf(timeS).getUTCMinutes(),
  hour: (timeS) => dateOf(timeS).getUTCHours(),
  day_of_week: (timeS) => dateOf(timeS).getUTCDay(),
  day_of_month: (timeS) => dateOf(timeS).getUTCDate(),
  day_of_year(timeS) {
    const date = dateOf(timeS);
    return Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0, 1)) / DAY_MS) + 1;
  },
  days_in_month(timeS) {
    const date = dateOf(timeS);
    return new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate();
  },
  month: (timeS) => dateOf(timeS).getUTCMonth() + 1,
  year: (timeS) => dateOf(timeS).getUTCFullYear(),
};

/** Rounds to the nearest multiple of `to`, halves up. */
export function round(x: number, to: number): number {
  // Multiplying by 10 is more exact than dividing by 0.1.
  const inverse = 1 / to;
  return Math.floor(x * inverse + 0.5) / inverse;
}
