/** Parses the keys and values of a request line. */

import { findNameProblem, NAME_LENGTH_MAX, quoteName } from "../../model/hosts/names.js";
import { DURATION_EXPECTED, formatDuration, parseDuration } from "../../model/util/duration.js";
import { parseSeconds } from "./seconds.js";

/** The last frame that a reader received, and the collector process that produced it. */
export interface ReaderPosition {
  readonly instance: string;
  readonly frame: number;
}

/** An absolute time, or a duration before the collector's current time. */
export type TimePoint = { readonly atMs: number } | { readonly agoMs: number };

/**
 * Resolves an absolute or relative time to epoch ms.
 * @param nowMs the collector's current time, epoch ms
 */
export function resolveTimeMs(point: TimePoint, nowMs: number): number {
  return "atMs" in point ? point.atMs : nowMs - point.agoMs;
}

/** An error in a request. It is converted to an InvalidRequest, and its message describes the expected input. */
export class RequestError extends Error {}

const NAME_EXPECTED = `1 to ${NAME_LENGTH_MAX} characters without control characters`;

/** The keys and values of one request line. Each key is consumed once; any keys left over are unknown. */
export class RequestValues {
  readonly #values = new Map<string, string>();
  /** All keys that the verb supports. */
  readonly #supportedKeys: string[] = [];

  constructor(query: string) {
    for (const pair of query === "" ? [] : query.split("&")) {
      const equals = pair.indexOf("=");
      if (equals < 1) throw new RequestError(`invalid parameter ${quoteName(pair)}, expected key=value`);
      const key = pair.slice(0, equals);
      if (this.#values.has(key))
        throw new RequestError(`${quoteName(key)} appears more than once, expected each key only once`);
      this.#values.set(key, decode(key, pair.slice(equals + 1)));
    }
  }

  take<T>(key: string, parseValue: (text: string, key: string) => T): T | undefined {
    this.#supportedKeys.push(key);
    const text = this.#values.get(key);
    if (text === undefined) return undefined;
    this.#values.delete(key);
    return parseValue(text, key);
  }

  takeRequired<T>(key: string, parseValue: (text: string, key: string) => T): T {
    const value = this.take(key, parseValue);
    if (value === undefined) throw new RequestError(`missing parameter, expected ${key}=<value>`);
    return value;
  }

  rejectUnknownKeys(): void {
    const expected = this.#supportedKeys.length > 0 ? this.#supportedKeys.join(", ") : "none";
    for (const key of this.#values.keys()) {
      throw new RequestError(`${quoteName(key)} is not a valid key for this verb, expected one of: ${expected}`);
    }
  }
}

function decode(key: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new RequestError(
      `the value of ${quoteName(key)} is not valid percent-encoded UTF-8, expected %25 for a percent sign`,
    );
  }
}

/** Validates a name, such as that of a cluster, host or metric, and returns it unchanged. */
export function parseName(text: string, key: string): string {
  const problem = findNameProblem(text);
  if (problem !== undefined)
    throw new RequestError(`${key} ${quoteName(text)} is not a valid name: ${problem}, expected ${NAME_EXPECTED}`);
  return text;
}

/** Checks only that an expression is not empty. Other errors are reported when it is evaluated. */
export function parseExpression(text: string, key: string): string {
  if (text.trim() === "") throw new RequestError(`${key} is empty, expected PromQL such as load_one`);
  return text;
}

/** Parses a reader's position in the form "<instance>-<frame>". */
export function parseSince(text: string): ReaderPosition {
  const match = /^([A-Za-z0-9]{1,64})-(\d{1,15})$/.exec(text);
  if (match === null) throw new RequestError(`invalid since ${quoteName(text)}, expected <instance>-<frame>`);
  return { instance: match[1] as string, frame: Number(match[2]) };
}

/** Creates a parser for durations within these limits. The parser returns milliseconds. */
export function createDurationParser(
  minMs: number,
  maxMs = Number.MAX_SAFE_INTEGER,
): (text: string, key: string) => number {
  return (text, key) => {
    const durationMs = Math.round(parseDuration(text) ?? Number.NaN);
    if (Number.isNaN(durationMs))
      throw new RequestError(`invalid ${key} ${quoteName(text)}, expected ${DURATION_EXPECTED}`);
    if (durationMs > maxMs)
      throw new RequestError(`invalid ${key} ${quoteName(text)}, expected at most ${formatDuration(maxMs)}`);
    if (durationMs < minMs)
      throw new RequestError(`invalid ${key} ${quoteName(text)}, expected at least ${formatDuration(minMs)}`);
    return durationMs;
  };
}

/** Parses epoch seconds, or a relative time such as "-1h". */
export function parseTimePoint(text: string, key: string): TimePoint {
  const agoMs = text.startsWith("-") ? parseDuration(text.slice(1)) : undefined;
  if (agoMs !== undefined) return { agoMs: Math.round(agoMs) };
  const atMs = parseSeconds(text);
  if (!(atMs >= 0))
    throw new RequestError(`invalid ${key} ${quoteName(text)}, expected a Unix time or a relative time such as "-1h"`);
  return { atMs };
}

/** Creates a parser for integers within these limits. */
export function createCountParser(max = Number.MAX_SAFE_INTEGER, min = 0): (text: string, key: string) => number {
  const limit = max === Number.MAX_SAFE_INTEGER ? "" : `${min > 0 ? ` from ${min}` : ""} up to ${max}`;
  return (text, key) => {
    const count = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
    if (!(count >= min && count <= max))
      throw new RequestError(`invalid ${key} ${quoteName(text)}, expected an integer${limit}`);
    return count;
  };
}

/** Parses "yes" or "no" as a boolean. */
export function parseYesNo(text: string, key: string): boolean {
  if (text !== "yes" && text !== "no") throw new RequestError(`invalid ${key} ${quoteName(text)}, expected yes or no`);
  return text === "yes";
}

/** Creates a parser that accepts only one of the given strings. */
export function createChoiceParser<T extends string>(choices: readonly T[]): (text: string, key: string) => T {
  return (text, key) => {
    const choice = choices.find((candidate) => candidate === text);
    if (choice === undefined)
      throw new RequestError(`invalid ${key} ${quoteName(text)}, expected ${choices.join(" or ")}`);
    return choice;
  };
}

/** Maximum length of a host list. Matching time is proportional to this length. */
export const HOST_LIST_CHARS_MAX = 1_024;

/** Checks the length of a list of host names or patterns, and returns it unchanged. */
export function parseHostList(text: string, key: string): string {
  if (text !== "" && text.length <= HOST_LIST_CHARS_MAX) return text;
  throw new RequestError(
    `invalid ${key} ${quoteName(text)}, expected 1 to ${HOST_LIST_CHARS_MAX} characters, such as lab[01-40],gpu*`,
  );
}

/** Parses the `filter` key, whose only valid value is "summary". */
export function parseSummary(text: string, key: string): boolean {
  if (text !== "summary") throw new RequestError(`invalid ${key} ${quoteName(text)}, expected summary`);
  return true;
}
