/**
 * Parses numbers directly from bytes. The result has exactly the double and the decimals of number-text, or the number is
 * left to the slow path.
 */
import { decimalsOf, parseNumber } from "../../../model/hosts/number-text.js";
import { POWERS_OF_TEN } from "../powers.js";
import { decodeText } from "../text.js";
import { endOfPlainText, MINUS, NINE, POINT, QUOTE, ZERO } from "./characters.js";

/** 10^15 < 2^53: an integer with this many digits is exact as a double. */
const DIGITS_MAX = 15;

/** Longer than any valid number. */
const TEXT_BYTES_MAX = 64;

/** Results are stored in fields, so that no objects are created. */
export class NumberScan {
  // NaN, so that V8 stores the field as a double from the start.
  value = Number.NaN;
  decimals = 0;
  /** Position after the number. */
  end = 0;

  /**
   * Parses a plain number that ends at a double quote, or another character: -0.50, 96, 1795288274.
   * @returns false for other texts, such as "007", "1e5", "nan", " 5", or 16 digits
   */
  scan(bytes: Uint8Array, start: number, ending = QUOTE): boolean {
    let at = start;
    let byte = bytes[at] as number;
    const negative = byte === MINUS;
    if (negative) byte = bytes[++at] as number;
    const first = at;
    let mantissa = 0;
    while (byte >= ZERO && byte <= NINE) {
      mantissa = mantissa * 10 + (byte - ZERO);
      byte = bytes[++at] as number;
    }
    let digits = at - first;
    // printf never writes leading zeros.
    if (digits === 0 || (digits > 1 && bytes[first] === ZERO)) return false;
    let decimals = 0;
    if (byte === POINT) {
      const firstDecimal = at + 1;
      byte = bytes[++at] as number;
      while (byte >= ZERO && byte <= NINE) {
        mantissa = mantissa * 10 + (byte - ZERO);
        byte = bytes[++at] as number;
      }
      decimals = at - firstDecimal;
      if (decimals === 0) return false;
      digits += decimals;
    }
    if (byte !== ending || digits > DIGITS_MAX) return false;
    // Dividing two exact numbers rounds once, like Number().
    const magnitude = decimals === 0 ? mantissa : mantissa / (POWERS_OF_TEN[decimals] as number);
    this.value = negative ? -magnitude : magnitude;
    this.decimals = decimals;
    this.end = at;
    return true;
  }

  /**
   * Parses other texts in the place of a number, up to a double quote: "nan", "1e5", " 5". The value is NaN if it is not a
   * finite number.
   * @returns false if it is not plain text
   */
  scanOther(bytes: Uint8Array, start: number): boolean {
    const end = endOfPlainText(bytes, start, TEXT_BYTES_MAX);
    if (end < 0) return false;
    const text = decodeText(bytes, start, end);
    this.value = parseNumber(text);
    this.decimals = decimalsOf(text);
    this.end = end;
    return true;
  }

  /** Parses a number of seconds: only digits, up to a double quote. */
  scanCount(bytes: Uint8Array, start: number): boolean {
    let at = start;
    let byte = bytes[at] as number;
    let count = 0;
    while (byte >= ZERO && byte <= NINE) {
      count = count * 10 + (byte - ZERO);
      byte = bytes[++at] as number;
    }
    const digits = at - start;
    if (digits === 0 || digits > DIGITS_MAX || byte !== QUOTE) return false;
    this.value = count;
    this.decimals = 0;
    this.end = at;
    return true;
  }
}
