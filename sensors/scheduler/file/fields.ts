import { parseDuration } from "../../../core/model/util/duration.js";

/** Typed access to the fields of a node or job in the file. Unknown fields are ignored. */
export class Fields {
  readonly #kind: string;
  readonly #values: Readonly<Record<string, unknown>>;

  /**
   * Wraps one entry of the file.
   * @throws Error if the value is not a map
   */
  constructor(kind: string, value: unknown) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw new Error(`a ${kind} must be a map of fields`);
    }
    this.#kind = kind;
    this.#values = value as Readonly<Record<string, unknown>>;
  }

  /** Returns a string field, or "" if it is absent. Also accepts numbers, such as the id 4711. */
  getString(name: string): string {
    const value = this.#getValue(name);
    if (value === undefined) return "";
    if (typeof value !== "string" && typeof value !== "number") throw this.#createError(name, "text");
    return String(value);
  }

  /** Returns a non-negative integer field, or 0 if it is absent. */
  getCount(name: string): number {
    const value = this.#getValue(name) ?? 0;
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) {
      throw this.#createError(name, "a non-negative integer");
    }
    return value;
  }

  /** Returns a list with entries of any type; empty if the field is absent. */
  getList(name: string): readonly unknown[] {
    const value = this.#getValue(name) ?? [];
    if (!Array.isArray(value)) throw this.#createError(name, "a list");
    return value;
  }

  has(name: string): boolean {
    return this.#getValue(name) !== undefined;
  }

  /** Returns a list of strings. Also accepts a single string. */
  getStrings(name: string): string[] {
    const value = this.#getValue(name) ?? [];
    const list: unknown[] = Array.isArray(value) ? value : [value];
    if (!list.every((item) => typeof item === "string")) throw this.#createError(name, "a string or a list of strings");
    return list;
  }

  getEnum<T extends string>(name: string, known: readonly T[], fallback: T): T {
    const value = this.getString(name);
    const match = value === "" ? fallback : known.find((item) => item === value);
    if (match === undefined) throw this.#createError(name, known.join(", "));
    return match;
  }

  /**
   * Parses "2026-12-22T05:30:00Z" or a Unix time.
   * @returns epoch ms; 0 if absent
   */
  getTimeMs(name: string): number {
    const value = this.#getValue(name);
    if (value === undefined) return 0;
    const parsedMs =
      typeof value === "number" ? value * 1_000 : ISO_TIME.test(String(value)) ? Date.parse(String(value)) : NaN;
    if (Number.isNaN(parsedMs)) throw this.#createError(name, "a time such as 2026-12-22T05:30:00Z, or a Unix time");
    return parsedMs;
  }

  /**
   * Parses "1h30m" or a number of seconds.
   * @returns ms; 0 if absent
   */
  getDurationMs(name: string): number {
    const value = this.#getValue(name) ?? 0;
    const durationMs = typeof value === "number" && value >= 0 ? value * 1_000 : parseDuration(String(value));
    if (durationMs === undefined) throw this.#createError(name, 'a duration such as "12h", or seconds');
    return durationMs;
  }

  #getValue(name: string): unknown {
    const value = Object.hasOwn(this.#values, name) ? this.#values[name] : undefined;
    return value ?? undefined;
  }

  #createError(name: string, expected: string): Error {
    const shown = JSON.stringify(this.#values[name])?.slice(0, 40);
    return new Error(`a ${this.#kind} has ${name} ${shown}, expected ${expected}`);
  }
}

/**
 * Matches an ISO 8601 time. The time zone is required, because otherwise the time would depend on where the collector
 * runs.
 */
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/;
