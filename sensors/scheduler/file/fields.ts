/** Typed access to the fields of a node or job in the file. Unknown fields are ignored. */
import { parseDuration } from "../../../core/model/util/duration.js";

export class Fields {
  readonly #kind: string;
  readonly #values: Readonly<Record<string, unknown>>;

  /** @throws if the value is not a map */
  constructor(kind: string, value: unknown) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw new Error(`a ${kind} that is not a map of fields`);
    }
    this.#kind = kind;
    this.#values = value as Readonly<Record<string, unknown>>;
  }

  /** Also accepts numbers, such as the id 4711. @returns "" if absent */
  text(name: string): string {
    const value = this.#value(name);
    if (value === undefined) return "";
    if (typeof value !== "string" && typeof value !== "number") throw this.#unexpected(name, "text");
    return String(value);
  }

  /** @returns 0 if absent */
  count(name: string): number {
    const value = this.#value(name) ?? 0;
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) {
      throw this.#unexpected(name, "a whole number from 0");
    }
    return value;
  }

  /** Entries of any kind. */
  list(name: string): readonly unknown[] {
    const value = this.#value(name) ?? [];
    if (!Array.isArray(value)) throw this.#unexpected(name, "a list");
    return value;
  }

  has(name: string): boolean {
    return this.#value(name) !== undefined;
  }

  /** Also accepts a single text. */
  texts(name: string): string[] {
    const value = this.#value(name) ?? [];
    const list: unknown[] = Array.isArray(value) ? value : [value];
    if (!list.every((one) => typeof one === "string")) throw this.#unexpected(name, "a text or a list of them");
    return list;
  }

  oneOf<T extends string>(name: string, known: readonly T[], otherwise: T): T {
    const text = this.text(name);
    const found = text === "" ? otherwise : known.find((one) => one === text);
    if (found === undefined) throw this.#unexpected(name, known.join(", "));
    return found;
  }

  /** "2026-12-22T05:30:00Z" or epoch seconds. @returns epoch ms, 0 if absent */
  timeMs(name: string): number {
    const value = this.#value(name);
    if (value === undefined) return 0;
    const timeMs =
      typeof value === "number" ? value * 1_000 : ISO_TIME.test(String(value)) ? Date.parse(String(value)) : NaN;
    if (Number.isNaN(timeMs)) throw this.#unexpected(name, "a time such as 2026-12-22T05:30:00Z, or epoch seconds");
    return timeMs;
  }

  /** "1h30m" or seconds. @returns ms, 0 if absent */
  spanMs(name: string): number {
    const value = this.#value(name) ?? 0;
    const spanMs = typeof value === "number" && value >= 0 ? value * 1_000 : parseDuration(String(value));
    if (spanMs === undefined) throw this.#unexpected(name, 'a duration such as "12h", or seconds');
    return spanMs;
  }

  #value(name: string): unknown {
    const value = Object.hasOwn(this.#values, name) ? this.#values[name] : undefined;
    return value ?? undefined;
  }

  #unexpected(name: string, expected: string): Error {
    const shown = JSON.stringify(this.#values[name])?.slice(0, 40);
    return new Error(`a ${this.#kind} with ${name} ${shown}, expected ${expected}`);
  }
}

/** The zone is required: without it, the time would depend on where the collector runs. */
const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/;
