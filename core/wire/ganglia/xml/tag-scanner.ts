import {
  APOSTROPHE,
  EMPTY_DOCUMENT,
  EQUALS,
  GREATER_THAN,
  isAt,
  LESS_THAN,
  MALFORMED,
  QUOTE,
  SLASH,
  skipSpace,
  TRUNCATED,
} from "./characters.js";
import type { ElementSpan } from "./cluster-cache.js";
import { decodeValue } from "./value-text.js";

const ATTRIBUTE_NAMES = [
  "NAME",
  "VAL",
  "TYPE",
  "UNITS",
  "TN",
  "TMAX",
  "DMAX",
  "SLOPE",
  "IP",
  "TAGS",
  "REPORTED",
  "LOCATION",
  "GMOND_STARTED",
  "LOCALTIME",
  "OWNER",
  "LATLONG",
  "URL",
  "VERSION",
  "SOURCE",
  "AUTHORITY",
  "UP",
  "DOWN",
  "SUM",
  "NUM",
] as const;
/** Attributes that Grate uses; others are ignored. */
export type AttributeName = (typeof ATTRIBUTE_NAMES)[number];

const INDEX_BY_NAME = Object.freeze(
  Object.fromEntries(ATTRIBUTE_NAMES.map((name, index) => [name, index])),
) as Readonly<Record<AttributeName, number>>;

/** Matches an integer of up to 15 digits, which is exact as a double. %d and %u print at most 11 characters. */
const INTEGER = /^-?\d{1,15}$/;
/** Maximum length of an attribute name. Ganglia's longest has 13 letters. */
const NAME_BYTES_MAX = 64;
/**
 * Names of Ganglia's elements. If one of these tags starts inside an attribute value, the sender must have truncated
 * the line.
 */
const GANGLIA_ELEMENTS = ["METRIC", "EXTRA_", "HOST", "CLUSTER", "GRID", "GANGLIA_XML"];
/** Offset for correcting negative values, because gmond prints unsigned 32-bit numbers with %d. */
const UINT32_RANGE = 2 ** 32;

/**
 * Parses a start tag with attributes in any order. Elements that have not changed since the last document are never
 * parsed.
 *
 * gmond escapes only string values, so names, units and extra data may contain "&", "<" and quotes. A quote therefore
 * ends a value only if it is followed by another attribute or the end of the tag. Only the start of another Ganglia tag
 * is never treated as text: it means that the line was truncated, which gmond does after 1,023 bytes and gmetad after
 * 4,095.
 */
export class TagScanner {
  /** Describes the error for the log, after scan() has returned MALFORMED. */
  error = "";
  /** Whether the tag ended with "/>". */
  selfClosing = false;

  readonly #bytesMax: number;
  readonly #starts = new Int32Array(ATTRIBUTE_NAMES.length);
  readonly #ends = new Int32Array(ATTRIBUTE_NAMES.length);
  #bytes: Uint8Array = EMPTY_DOCUMENT.bytes;

  /** Creates a scanner that rejects attribute values longer than `bytesMax`. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Scans the attributes of a tag and records their positions.
   * @param at first position after the element's name
   * @returns the first position after the tag, TRUNCATED if the document ends before that, or MALFORMED
   */
  scan(bytes: Uint8Array, at: number): number {
    this.#bytes = bytes;
    this.#starts.fill(-1);
    this.selfClosing = false;
    let next = skipSpace(bytes, at);
    while (next < bytes.length) {
      const byte = bytes[next];
      if (byte === GREATER_THAN) return next + 1;
      if (byte === SLASH) {
        if (next + 1 >= bytes.length) return TRUNCATED;
        if (bytes[next + 1] !== GREATER_THAN) return this.#fail('unexpected "/" inside the tag');
        this.selfClosing = true;
        return next + 2;
      }
      next = this.#scanAttribute(next);
      if (next < 0) return next;
      next = skipSpace(bytes, next);
    }
    return TRUNCATED;
  }

  /** Releases the document; attributes can no longer be read. */
  release(): void {
    this.#bytes = EMPTY_DOCUMENT.bytes;
    this.#starts.fill(-1);
  }

  has(name: AttributeName): boolean {
    return this.start(name) >= 0;
  }

  /** Returns the start position of the attribute's value, or -1 if there is no such attribute. */
  start(name: AttributeName): number {
    return this.#starts[INDEX_BY_NAME[name]] as number;
  }

  /** Returns the position of the attribute's closing quote. */
  end(name: AttributeName): number {
    return this.#ends[INDEX_BY_NAME[name]] as number;
  }

  /**
   * Returns the positions of the element's two variable attribute values, along with its `start` and `end`. Returns
   * undefined if the attributes are in a different order or are not double-quoted.
   */
  getSpan(start: number, end: number, first: AttributeName, second: AttributeName): ElementSpan | undefined {
    const [firstStart, firstEnd] = [this.start(first), this.end(first)];
    const [secondStart, secondEnd] = [this.start(second), this.end(second)];
    const isUsual =
      firstStart >= 0 &&
      firstStart < secondStart &&
      this.#bytes[firstEnd] === QUOTE &&
      this.#bytes[secondEnd] === QUOTE;
    return isUsual ? { start, firstStart, firstEnd, secondStart, secondEnd, end } : undefined;
  }

  /** Returns the attribute's value with references resolved, or the fallback if there is no such attribute. */
  text(name: AttributeName, fallback: string): string {
    const start = this.start(name);
    return start < 0 ? fallback : decodeValue(this.#bytes, start, this.end(name));
  }

  /**
   * Parses an integer attribute that was printed with %d or %u.
   * @returns NaN if it is invalid, or the fallback if there is no such attribute
   */
  integer(name: AttributeName, fallback: number): number {
    const text = this.text(name, "");
    if (!this.has(name)) return fallback;
    return INTEGER.test(text) ? Number(text) : Number.NaN;
  }

  /** Parses TMAX or DMAX as unsigned 32-bit seconds, even if printed as signed. Returns 0 if invalid or missing. */
  seconds(name: AttributeName): number {
    const value = this.integer(name, 0);
    const unsigned = value < 0 ? value + UINT32_RANGE : value;
    return unsigned >= 0 && unsigned < UINT32_RANGE ? unsigned : 0;
  }

  /** Scans one attribute. Returns the position after its closing quote, TRUNCATED, or MALFORMED. */
  #scanAttribute(at: number): number {
    const bytes = this.#bytes;
    const nameEnd = findNameEnd(bytes, at);
    if (nameEnd === at || nameEnd - at > NAME_BYTES_MAX) return this.#fail("invalid attribute");
    const equals = skipSpace(bytes, nameEnd);
    const open = skipSpace(bytes, equals + 1);
    if (open >= bytes.length) return TRUNCATED;
    const quote = bytes[open] as number;
    if (bytes[equals] !== EQUALS || (quote !== QUOTE && quote !== APOSTROPHE)) {
      return this.#fail("attribute value is missing or unquoted");
    }
    const start = open + 1;
    const end = this.#findValueEnd(start, quote);
    if (end < 0) return end;
    const index = ATTRIBUTE_NAMES.findIndex((name) => name.length === nameEnd - at && isAt(bytes, at, name));
    if (index >= 0) {
      if ((this.#starts[index] as number) >= 0) return this.#fail(`duplicate attribute ${ATTRIBUTE_NAMES[index]}`);
      this.#starts[index] = start;
      this.#ends[index] = end;
    }
    return end + 1;
  }

  #findValueEnd(start: number, quote: number): number {
    const bytes = this.#bytes;
    for (let at = start; at < bytes.length; at++) {
      const byte = bytes[at];
      if (byte === quote && endsValue(bytes, at + 1)) return at;
      if (byte === LESS_THAN && isGangliaTag(bytes, at)) return this.#fail("unterminated attribute value");
      if (at - start >= this.#bytesMax) return this.#fail(`attribute value exceeds ${this.#bytesMax} bytes`);
    }
    return TRUNCATED;
  }

  #fail(reason: string): number {
    this.error = reason;
    return MALFORMED;
  }
}

/**
 * Checks whether this quote closes an attribute value. It does if it is followed by the end of the tag or by another
 * attribute (even a malformed one). If it is followed by plain words or more quotes, it is part of the value. The
 * result is unspecified at the end of the document.
 */
function endsValue(bytes: Uint8Array, at: number): boolean {
  const next = skipSpace(bytes, at);
  const byte = bytes[next];
  if (byte === undefined || byte === GREATER_THAN) return true;
  if (byte === SLASH) return bytes[next + 1] === GREATER_THAN || next + 1 === bytes.length;
  const nameEnd = findNameEnd(bytes, next);
  if (next === at || nameEnd === next) return false;
  const afterName = skipSpace(bytes, nameEnd);
  const following = bytes[afterName];
  if (following === undefined || following === GREATER_THAN || following === LESS_THAN) return true;
  if (following !== EQUALS) return false;
  const quote = bytes[skipSpace(bytes, afterName + 1)];
  return quote === QUOTE || quote === APOSTROPHE || quote === undefined;
}

function findNameEnd(bytes: Uint8Array, at: number): number {
  let end = at;
  while (isNameByte(bytes[end])) end++;
  return end;
}

/** Whether the byte can be part of a Ganglia attribute name: a letter, a digit or "_". */
function isNameByte(byte: number | undefined): boolean {
  if (byte === undefined) return false;
  return (
    (byte >= 0x41 && byte <= 0x5a) || (byte >= 0x61 && byte <= 0x7a) || (byte >= 0x30 && byte <= 0x39) || byte === 0x5f
  );
}

function isGangliaTag(bytes: Uint8Array, at: number): boolean {
  const name = bytes[at + 1] === SLASH ? at + 2 : at + 1;
  return GANGLIA_ELEMENTS.some((element) => isAt(bytes, name, element));
}
