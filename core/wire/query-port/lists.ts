/**
 * The list formats in Grate's documents: rows ("0-2 5"), and run-length encoded values ("16*40 8 -") and ages. The
 * hosts of a cluster have much in common, so most metadata columns are a single run.
 */
import { countDecimals, DECIMALS_SHORTEST, formatNumber, parseNumber } from "../../model/hosts/number-text.js";
import { ProtocolError } from "./errors.js";
import { formatSeconds, parseSeconds } from "./seconds.js";

/** The token for a missing value. */
export const MISSING = "-";

/** Non-finite results, spelled as in PromQL. */
const NOT_FINITE: readonly (readonly [word: string, value: number])[] = [
  ["NaN", Number.NaN],
  ["Inf", Number.POSITIVE_INFINITY],
  ["-Inf", Number.NEGATIVE_INFINITY],
];

/** Maximum number of decimals that toFixed accepts. Only a broken sender exceeds it. */
const TO_FIXED_MAX = 100;

/**
 * Formats rows as a list of numbers and ranges, such as "0-2 5".
 * @param rows ascending, without duplicates
 */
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
 * Parses a list of numbers and ranges into ascending rows without duplicates.
 * @param limit exclusive upper bound for rows, which also limits how many rows a short string can declare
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
      throw new ProtocolError(
        `invalid entry ${quote(part)} in a list of rows, expected ascending numbers below ${limit}`,
      );
    }
    for (let row = first; row <= last; row++) rows.push(row);
    next = last + 1;
  }
  return Uint32Array.from(rows);
}

/** Run-length encodes consecutive equal tokens. */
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
    // The run form is never longer than the repeated tokens, even for a run of two.
    else if (this.#count > 1) this.#parts.push(`${this.#token}*${this.#count}`);
  }
}

/**
 * Parses a run-length encoded list.
 * @param count expected number of entries
 * @param onRun called with each token and the start (inclusive) and end (exclusive) index of its run
 */
function parseRuns(text: string, count: number, onRun: (token: string, from: number, to: number) => void): void {
  let at = 0;
  for (const part of text === "" ? [] : text.split(" ")) {
    const star = part.indexOf("*");
    const token = star < 0 ? part : part.slice(0, star);
    const run = star < 0 ? 1 : parseCount(part.slice(star + 1));
    if (token === "" || !(run >= 1) || at + run > count) {
      throw new ProtocolError(`invalid entry ${quote(part)} in a list, expected ${count} entries in total`);
    }
    onRun(token, at, at + run);
    at += run;
  }
  if (at !== count) throw new ProtocolError(`a list has ${at} entries, expected ${count}`);
}

function parseCount(text: string): number {
  return /^[1-9]\d{0,8}$/.test(text) ? Number(text) : Number.NaN;
}

/**
 * Formats a number losslessly. If rounding to `decimals` would lose precision, the full value is written, followed by a
 * slash and the number of decimals to display, as in "0.8899999856948853/2".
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

/** Parses a list of exactly `count` values with their decimals. Missing values become NaN. */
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
    const displayDecimals =
      slash < 0 ? countDecimals(digits) : Number(/^\d{1,3}$/.exec(token.slice(slash + 1))?.[0] ?? Number.NaN);
    if (Number.isNaN(value) || !(displayDecimals <= DECIMALS_SHORTEST)) {
      throw new ProtocolError(`invalid entry ${quote(token)} in a list of values, expected a number or ${MISSING}`);
    }
    values.fill(value, from, to);
    decimals.fill(displayDecimals, from, to);
  });
  return { values, decimals };
}

/** Formats values as compactly as possible without losing precision. */
export function formatValues(values: Float64Array): string {
  const runs = new RunWriter();
  for (const value of values) runs.push(formatValue(value, DECIMALS_SHORTEST));
  return runs.toString();
}

/** Query results. Unlike measured values, they may be NaN or infinite, which is distinct from being missing. */
export interface ResultList {
  readonly values: Float64Array;
  /** 1 if there is a value, 0 if not. */
  readonly present: Uint8Array;
}

/** Formats query results as a run-length encoded list. `present` may be omitted if no values are missing. */
export function formatResults({ values, present }: Partial<ResultList> & Pick<ResultList, "values">): string {
  const runs = new RunWriter();
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    if (present?.[i] === 0) runs.push(MISSING);
    else if (Number.isFinite(value)) runs.push(formatHundredths(value) ?? formatValue(value, DECIMALS_SHORTEST));
    else runs.push(NOT_FINITE.find(([, number]) => Object.is(number, value))?.[0] ?? "");
  }
  return runs.toString();
}

/**
 * Cached strings for 0.01 to 100, created on first use. Most values are in this range, and there may be millions of
 * them.
 */
const HUNDREDTHS: (string | undefined)[] = new Array(10_001);

/** Formats a multiple of 0.01 between 0.01 and 100 using the cache. Returns undefined for all other values. */
function formatHundredths(value: number): string | undefined {
  const hundredths = Math.round(value * 100);
  if (hundredths / 100 !== value || hundredths <= 0 || hundredths >= HUNDREDTHS.length) return undefined;
  const cached = HUNDREDTHS[hundredths];
  if (cached !== undefined) return cached;
  const text = String(value);
  HUNDREDTHS[hundredths] = text;
  return text;
}

/** Creates a list of `count` results that are all missing. */
export function createEmptyResults(count: number): ResultList {
  return { values: new Float64Array(count), present: new Uint8Array(count) };
}

/**
 * Parses query results into `list` and returns it. The list must be empty, and its length is the expected number of
 * values.
 */
export function parseResults(text: string, list: ResultList): ResultList {
  const { values, present } = list;
  if (parsePlainResults(text, values, present)) return list;
  values.fill(0);
  present.fill(0);
  parseRuns(text, values.length, (token, from, to) => {
    if (token === MISSING) return;
    const value = NOT_FINITE.find(([word]) => word === token)?.[1] ?? parseNumber(token);
    if (Number.isNaN(value) && token !== "NaN") {
      throw new ProtocolError(
        `invalid entry ${quote(token)} in a list of results, expected a number, NaN, Inf, -Inf or ${MISSING}`,
      );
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
/**
 * Maximum number of digits on the fast path. Up to this length, the digits form an exact integer, so dividing by a
 * power of ten gives the same result as Number().
 */
const DIGITS_MAX = 15;
const POWERS_OF_TEN = Float64Array.from({ length: DIGITS_MAX }, (_, power) => Number(`1e${power}`));

/**
 * Fast path that parses a list of plain numbers in one pass, without creating a string for each value. It handles
 * nearly all lists.
 * @returns false for any other list, valid or not; the contents of the arrays are then unspecified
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
    const absolute = pointAt < 0 ? digits : digits / (POWERS_OF_TEN[end - pointAt - 1] as number);
    const value = isNegative ? -absolute : absolute;
    // Most runs have a single entry, for which the overhead of fill() would dominate.
    for (const after = entry + run; entry < after; entry++) {
      values[entry] = value;
      present[entry] = 1;
    }
  }
  return entry === values.length;
}

/** Formats times as ages in seconds before a base; later times are negative. */
export function formatAges(timesMs: ArrayLike<number>, baseMs: number): string {
  const runs = new RunWriter();
  for (let i = 0; i < timesMs.length; i++) runs.push(formatSeconds(baseMs - (timesMs[i] as number)));
  return runs.toString();
}

/** Parses a list of ages in seconds before `baseMs` into times in epoch ms. */
export function parseAges(text: string, count: number, baseMs: number): Float64Array {
  const timesMs = new Float64Array(count);
  parseRuns(text, count, (token, from, to) => timesMs.fill(baseMs - parseSecondsToken(token), from, to));
  return timesMs;
}

/** Formats the intervals between consecutive times, in seconds. For n times, there are n - 1 entries. */
export function formatSteps(timesMs: ArrayLike<number>): string {
  const runs = new RunWriter();
  for (let i = 1; i < timesMs.length; i++) {
    runs.push(formatSeconds(Math.round(timesMs[i] as number) - Math.round(timesMs[i - 1] as number)));
  }
  return runs.toString();
}

/**
 * Parses a list of intervals in seconds into times in epoch ms.
 * @param count number of times, including the first
 */
export function parseSteps(text: string, count: number, firstMs: number): Float64Array {
  const timesMs = new Float64Array(count);
  if (count > 0) timesMs[0] = firstMs;
  parseRuns(text, Math.max(0, count - 1), (token, from, to) => {
    const stepMs = parseSecondsToken(token);
    for (let i = from; i < to; i++) timesMs[i + 1] = (timesMs[i] as number) + stepMs;
  });
  return timesMs;
}

function parseSecondsToken(token: string): number {
  const valueMs = parseSeconds(token);
  if (Number.isNaN(valueMs))
    throw new ProtocolError(`invalid entry ${quote(token)} in a list of times, expected seconds`);
  return valueMs;
}

function quote(text: string): string {
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}...` : text);
}
