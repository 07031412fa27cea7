/** Parses the keys and values of a request line. */

import { NAME_LENGTH_MAX, nameFault, quoteName } from "../../model/hosts/names.js";
import { DURATION_EXPECTED, formatDuration, parseDuration } from "../../model/util/duration.js";
import { parseSeconds } from "./seconds.js";

/** The last frame of a reader, and the collector process it belongs to. */
export interface Since {
  readonly instance: string;
  readonly frame: number;
}

/** A time, or a duration before the collector's current time. */
export type TimePoint = { readonly atMs: number } | { readonly agoMs: number };

/** @param nowMs the collector's current time, epoch ms @returns epoch ms */
export function instantMs(point: TimePoint, nowMs: number): number {
  return "atMs" in point ? point.atMs : nowMs - point.agoMs;
}

/** An error in a request; becomes a RequestFault. The message contains what was expected. */
export class Fault extends Error {}

const NAME_EXPECTED = `1 to ${NAME_LENGTH_MAX} characters, none of them a control character`;

/** Keys and values of one line. Each key is taken once; remaining ones are unknown. */
export class Values {
  readonly #values = new Map<string, string>();
  /** All keys that the verb supports. */
  readonly #known: string[] = [];

  constructor(query: string) {
    for (const pair of query === "" ? [] : query.split("&")) {
      const equals = pair.indexOf("=");
      if (equals < 1) throw new Fault(`${quoteName(pair)} in the request, expected key=value`);
      const key = pair.slice(0, equals);
      if (this.#values.has(key)) throw new Fault(`${quoteName(key)} appears twice in the request, expected it once`);
      this.#values.set(key, decode(key, pair.slice(equals + 1)));
    }
  }

  take<T>(key: string, parseValue: (text: string, key: string) => T): T | undefined {
    this.#known.push(key);
    const text = this.#values.get(key);
    if (text === undefined) return undefined;
    this.#values.delete(key);
    return parseValue(text, key);
  }

  need<T>(key: string, parseValue: (text: string, key: string) => T): T {
    const value = this.take(key, parseValue);
    if (value === undefined) throw new Fault(`the request has no ${key}, expected ${key}=<value>`);
    return value;
  }

  rejectRest(): void {
    const expected = this.#known.length > 0 ? this.#known.join(", ") : "none";
    for (const key of this.#values.keys()) {
      throw new Fault(`${quoteName(key)} is not known for this verb, expected keys: ${expected}`);
    }
  }
}

function decode(key: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new Fault(`the value of ${quoteName(key)} is not percent-encoded UTF-8, expected %25 for a percent sign`);
  }
}

export function parseName(text: string, key: string): string {
  const fault = nameFault(text);
  if (fault !== undefined)
    throw new Fault(`${key} ${quoteName(text)} is not a name: ${fault}, expected ${NAME_EXPECTED}`);
  return text;
}

/** Errors in the expression are reported when it is evaluated. */
export function parseExpression(text: string, key: string): string {
  if (text.trim() === "") throw new Fault(`${key} is empty, expected PromQL such as load_one`);
  return text;
}

export function parseSince(text: string): Since {
  const match = /^([A-Za-z0-9]{1,64})-(\d{1,15})$/.exec(text);
  if (match === null) throw new Fault(`since ${quoteName(text)}, expected <instance>-<frame>`);
  return { instance: match[1] as string, frame: Number(match[2]) };
}

/** @returns a parser for durations within these limits */
export function parseLength(minMs: number, maxMs = Number.MAX_SAFE_INTEGER): (text: string, key: string) => number {
  return (text, key) => {
    const lengthMs = Math.round(parseDuration(text) ?? Number.NaN);
    if (Number.isNaN(lengthMs)) throw new Fault(`${key} ${quoteName(text)}, expected ${DURATION_EXPECTED}`);
    if (lengthMs > maxMs) throw new Fault(`${key} ${quoteName(text)}, expected at most ${formatDuration(maxMs)}`);
    if (lengthMs < minMs) throw new Fault(`${key} ${quoteName(text)}, expected at least ${formatDuration(minMs)}`);
    return lengthMs;
  };
}

export function parseTimePoint(text: string, key: string): TimePoint {
  const agoMs = text.startsWith("-") ? parseDuration(text.slice(1)) : undefined;
  if (agoMs !== undefined) return { agoMs: Math.round(agoMs) };
  const atMs = parseSeconds(text);
  if (!(atMs >= 0))
    throw new Fault(`${key} ${quoteName(text)}, expected epoch seconds or a duration ago such as "-1h"`);
  return { atMs };
}

/** @returns a parser for integers within these limits */
export function parseCount(max = Number.MAX_SAFE_INTEGER, min = 0): (text: string, key: string) => number {
  const limit = max === Number.MAX_SAFE_INTEGER ? "" : `${min > 0 ? ` from ${min}` : ""} up to ${max}`;
  return (text, key) => {
    const count = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
    if (!(count >= min && count <= max)) throw new Fault(`${key} ${quoteName(text)}, expected a whole number${limit}`);
    return count;
  };
}

export function parseYesNo(text: string, key: string): boolean {
  if (text !== "yes" && text !== "no") throw new Fault(`${key} ${quoteName(text)}, expected yes or no`);
  return text === "yes";
}

export function parseChoice<T extends string>(choices: readonly T[]): (text: string, key: string) => T {
  return (text, key) => {
    const choice = choices.find((known) => known === text);
    if (choice === undefined) throw new Fault(`${key} ${quoteName(text)}, expected ${choices.join(" or ")}`);
    return choice;
  };
}

/** Matching takes time in proportion to this length. */
export const HOST_LIST_CHARS_MAX = 1_024;

export function parseHostList(text: string, key: string): string {
  if (text !== "" && text.length <= HOST_LIST_CHARS_MAX) return text;
  throw new Fault(
    `${key} ${quoteName(text)}, expected 1 to ${HOST_LIST_CHARS_MAX} characters, such as lab[01-40],gpu*`,
  );
}

/** A filter that is on; there is no other. */
export function parseSummary(text: string, key: string): boolean {
  if (text !== "summary") throw new Fault(`${key} ${quoteName(text)}, expected summary`);
  return true;
}
