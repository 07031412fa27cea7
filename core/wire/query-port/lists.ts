/**
 * The lists in Grate's documents: rows ("0-2 5"), values with runs ("16*40 8 -") and, in the same form, ages. Hosts of a
 * cluster have much in common, so most columns of metadata are a single run.
 */
import { DECIMALS_SHORTEST, decimalsOf, formatNumber, parseNumber } from "../../model/hosts/number-text.js";
import { ExtensionError } from "./errors.js";
import { formatSeconds, parseSeconds } from "./seconds.js";

/** Stands for "no value". */
export const MISSING = "-";

/** Results that are not finite, as written by PromQL. */
const NOT_FINITE: readonly (readonly [word: string, value: number])[] = [
  ["NaN", Number.NaN],
  ["Inf", Number.POSITIVE_INFINITY],
  ["-Inf", Number.NEGATIVE_INFINITY],
];

/** The limit of toFixed. Only a faulty sender exceeds it. */
const TO_FIXED_MAX = 100;

/** @param rows ascending, without duplicates */
export function formatRows(rows: ArrayLike<number>): string {
  const parts: string[] = [];
  for (let i = 0; i < rows.length; ) {
    const first = rows[i] as number;
    let last = first;
    while (++i < rows.length && rows[i] === last + 1) last++;
    parts.push(first === last ? String(first) : `${first}-${last}`);
  }
  return parts.join(" ");
}

/**
 * @param limit rows must be below this, which limits how many a short text can claim
 * @returns rows, ascending, without duplicates
 */
export function parseRows(text: string, limit: number): Uint32Array {
  if (text === "") return new Uint32Array(0);
  const rows: number[] = [];
  let next = 0;
  for (const part of text.split(" ")) {
    const match = /^(\d{1,9})(?:-(\d{1,9}))?$/.exec(part);
    const first = Number(match?.[1] ?? Number.NaN);
    const last = match?.[2] === undefined ? first : Number(match[2]);
    if (!(first >= next && last >= first && last < limit)) {
      throw new ExtensionError(`${quote(part)} in a list of rows, expected rising numbers below ${limit}`);
    }
    for (let row = first; row <= last; row++) rows.push(row);
    next = last + 1;
  }
  return Uint32Array.from(rows);
}

/** Joins equal consecutive tokens into runs. */
export class RunWriter {
  readonly #parts: string[] = [];
  #token = "";
  #count = 0;

  push(token: string): void {
    if (token === this.#token) {
      this.#count++;
      return;
    }
    this.#flush();
    this.#token = token;
    this.#count = 1;
  }

  toString(): string {
    this.#flush();
    this.#count = 0;
    return this.#parts.join(" ");
  }

  #flush(): void {
    if (this.#count === 1) this.#parts.push(this.#token);
    // A run of two is no shorter than two short tokens.
    else if (this.#count > 1) this.#parts.push(`${this.#token}*${this.#count}`);
  }
}

/**
 * Reads a list with runs.
 * @param count expected number of entries
 * @param take receives each token with the index of its first entry, and the index after its last
 */
function parseRuns(text: string, count: number, take: (token: string, from: number, to: number) => void): void {
  let at = 0;
  for (const part of text === "" ? [] : text.split(" ")) {
    const star = part.indexOf("*");
    const token = star < 0 ? part : part.slice(0, star);
    const run = star < 0 ? 1 : parseCount(part.slice(star + 1));
    if (token === "" || !(run >= 1) || at + run > count) {
      throw new ExtensionError(`${quote(part)} in a list, expected ${count} entries in all`);
    }
    take(token, at, at + run);
    at += run;
  }
  if (at !== count) throw new ExtensionError(`a list has ${at} entries, expected ${count}`);
}

function parseCount(text: string): number {
  return /^[1-9]\d{0,8}$/.test(text) ? Number(text) : Number.NaN;
}

/**
 * Writes a number that can be read without losing a bit, with its original decimals if these do not cost precision.
 * "0.8899999856948853/2" is a number displayed with two decimals.
 */
export function formatValue(value: number, decimals: number): string {
  if (!Number.isFinite(value)) return MISSING;
  if (Object.is(value, -0)) return `-${formatNumber(0, decimals > TO_FIXED_MAX ? DECIMALS_SHORTEST : decimals)}`;
  if (decimals > TO_FIXED_MAX) return String(value);
  const text = formatNumber(value, decimals);
  return Number(text) === value ? text : `${value}/${decimals}`;
}

export interface NumberList {
  /** NaN if there is no value. */
  readonly values: Float64Array;
  readonly decimals: Uint8Array;
}

export function parseValues(text: string, count: number): NumberList {
  const values = new Float64Array(count);
  const decimals = new Uint8Array(count);
  parseRuns(text, count, (token, from, to) => {
    if (token === MISSING) {
      values.fill(Number.NaN, from, to);
      return;
    }
    const slash = token.indexOf("/");
    const digits = slash < 0 ? token : token.slice(0, slash);
    const value = parseNumber(digits);
    const shown = slash < 0 ? decimalsOf(digits) : Number(/^\d{1,3}$/.exec(token.slice(slash + 1))?.[0] ?? Number.NaN);
    if (Number.isNaN(value) || !(shown <= DECIMALS_SHORTEST)) {
      throw new ExtensionError(`${quote(token)} in a list of values, expected a number or ${MISSING}`);
    }
    values.fill(value, from, to);
    decimals.fill(shown, from, to);
  });
  return { values, decimals };
}

/** Writes values with full precision and the shortest text. */
export function formatValues(values: Float64Array): string {
  const runs = new RunWriter();
  for (const value of values) runs.push(formatValue(value, DECIMALS_SHORTEST));
  return runs.toString();
}

/** Results of a query. Unlike measured values, they may be NaN or infinite, which differs from missing. */
export interface ResultList {
  readonly values: Float64Array;
  /** 1 if there is a value, 0 if not. */
  readonly present: Uint8Array;
}

/** @param present absent if there are no missing values */
export function formatResults({ values, present }: Partial<ResultList> & Pick<ResultList, "values">): string {
  const runs = new RunWriter();
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    if (present?.[i] === 0) runs.push(MISSING);
    else if (Number.isFinite(value)) runs.push(hundredthsText(value) ?? formatValue(value, DECIMALS_SHORTEST));
    else runs.push(NOT_FINITE.find(([, number]) => Object.is(number, value))?.[0] ?? "");
  }
  return runs.toString();
}

/** Texts for 0.01 to 100, created when first needed. Most values are in this range, and there may be millions of them. */
const HUNDREDTHS: (string | undefined)[] = new Array(10_001);

/** @returns undefined for all other values */
function hundredthsText(value: number): string | undefined {
  const hundredths = Math.round(value * 100);
  if (hundredths / 100 !== value || hundredths <= 0 || hundredths >= HUNDREDTHS.length) return undefined;
  const known = HUNDREDTHS[hundredths];
  if (known !== undefined) return known;
  const text = String(value);
  HUNDREDTHS[hundredths] = text;
  return text;
}

export function emptyResults(count: number): ResultList {
  return { values: new Float64Array(count), present: new Uint8Array(count) };
}

/** @param list receives the values; its length is the expected number, and it must be empty @returns the same list */
export function parseResults(text: string, list: ResultList): ResultList {
  const { values, present } = list;
  if (parsePlainResults(text, values, present)) return list;
  values.fill(0);
  present.fill(0);
  parseRuns(text, values.length, (token, from, to) => {
    if (token === MISSING) return;
    const value = NOT_FINITE.find(([word]) => word === token)?.[1] ?? parseNumber(token);
    if (Number.isNaN(value) && token !== "NaN") {
      throw new ExtensionError(`${quote(token)} in a list of results, expected a number, NaN, Inf, -Inf or ${MISSING}`);
    }
    values.fill(value, from, to);
    present.fill(1, from, to);
  });
  return list;
}

const SPACE = 0x20;
const STAR = 0x2a;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
/** A decimal number with this many digits is an exact integer divided by a power of ten, which is rounded like Number(). */
const DIGITS_MAX = 15;
const POWERS = Float64Array.from({ length: DIGITS_MAX }, (_, power) => Number(`1e${power}`));

/**
 * Reads simple lists, which nearly all are, in one pass and without creating a string for each value.
 * @returns false for any other list, valid or not; the contents of the arrays are then undefined
 */
function parsePlainResults(text: string, values: Float64Array, present: Uint8Array): boolean {
  const { length } = text;
  let entry = 0;
  for (let at = 0; at < length; at++) {
    const isNegative = text.charCodeAt(at) === MINUS;
    if (isNegative) at++;
    const first = at;
    let digits = 0;
    let pointAt = -1;
    let code = text.charCodeAt(at);
    while ((code >= ZERO && code <= NINE) || (code === POINT && pointAt < 0)) {
      if (code === POINT) pointAt = at;
      else digits = digits * 10 + code - ZERO;
      code = text.charCodeAt(++at);
    }
    const end = at;
    const size = end - first;
    const isMissing = isNegative && size === 0;
    if ((size === 0 && !isMissing) || size > DIGITS_MAX || pointAt === first || pointAt === end - 1) return false;
    let run = 1;
    if (code === STAR) {
      run = 0;
      code = text.charCodeAt(++at);
      if (code === ZERO) return false;
      while (code >= ZERO && code <= NINE && run <= values.length) {
        run = run * 10 + code - ZERO;
        code = text.charCodeAt(++at);
      }
    }
    if ((at < length && (code !== SPACE || at === length - 1)) || run === 0 || entry + run > values.length)
      return false;
    if (isMissing) {
      entry += run;
      continue;
    }
    const absolute = pointAt < 0 ? digits : digits / (POWERS[end - pointAt - 1] as number);
    const value = isNegative ? -absolute : absolute;
    // Most runs have one entry, for which fill() would take longer than everything else.
    for (const after = entry + run; entry < after; entry++) {
      values[entry] = value;
      present[entry] = 1;
    }
  }
  return entry === values.length;
}

/** Writes ages in seconds before a base; negative for later times. */
export function formatAges(timesMs: ArrayLike<number>, baseMs: number): string {
  const runs = new RunWriter();
  for (let i = 0; i < timesMs.length; i++) runs.push(formatSeconds(baseMs - (timesMs[i] as number)));
  return runs.toString();
}

/** @returns times, epoch ms */
export function parseAges(text: string, count: number, baseMs: number): Float64Array {
  const timesMs = new Float64Array(count);
  parseRuns(text, count, (token, from, to) => timesMs.fill(baseMs - seconds(token), from, to));
  return timesMs;
}

/** Writes the distance from each time to the next, in seconds; one entry fewer than there are times. */
export function formatSteps(timesMs: ArrayLike<number>): string {
  const runs = new RunWriter();
  for (let i = 1; i < timesMs.length; i++) {
    runs.push(formatSeconds(Math.round(timesMs[i] as number) - Math.round(timesMs[i - 1] as number)));
  }
  return runs.toString();
}

/** @param count number of times, including the first */
export function parseSteps(text: string, count: number, firstMs: number): Float64Array {
  const timesMs = new Float64Array(count);
  if (count > 0) timesMs[0] = firstMs;
  parseRuns(text, Math.max(0, count - 1), (token, from, to) => {
    const stepMs = seconds(token);
    for (let i = from; i < to; i++) timesMs[i + 1] = (timesMs[i] as number) + stepMs;
  });
  return timesMs;
}

function seconds(token: string): number {
  const valueMs = parseSeconds(token);
  if (Number.isNaN(valueMs)) throw new ExtensionError(`${quote(token)} in a list of times, expected seconds`);
  return valueMs;
}

function quote(text: string): string {
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}...` : text);
}
