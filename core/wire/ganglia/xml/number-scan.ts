import { countDecimals, parseNumber } from "../../../model/hosts/number-text.js";
import { POWERS_OF_TEN } from "../powers.js";
import { decodeText } from "../text.js";
import { findPlainTextEnd, MINUS, NINE, POINT, QUOTE, ZERO } from "./characters.js";

/** Maximum number of digits on the fast path. Such an integer is exact as a double, because 10^15 < 2^53. */
const DIGITS_MAX = 15;

/** Maximum length of a number's text. No valid number is this long. */
const TEXT_BYTES_MAX = 64;

/**
 * Parses numbers directly from bytes. The fast path produces exactly the same value and decimals as number-text.ts; any
 * other input falls back to the slow path. Results are stored in fields to avoid allocations.
 */
export class NumberScanner {
  // Initializing this field to NaN makes V8 store it as a double from the start.
  value = Number.NaN;
  decimals = 0;
  /** Position after the number. */
  end = 0;

  /**
   * Parses a plain number followed by `terminator`, a double quote by default: -0.50, 96, 1795288274.
   * @returns false for anything else, such as "007", "1e5", "nan", " 5", or 16 digits
   */
  scan(bytes: Uint8Array, start: number, terminator = QUOTE): boolean {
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
    if (byte !== terminator || digits > DIGITS_MAX) return false;
    // Dividing two exact numbers rounds only once, so the result matches Number().
    const magnitude = decimals === 0 ? mantissa : mantissa / (POWERS_OF_TEN[decimals] as number);
    this.value = negative ? -magnitude : magnitude;
    this.decimals = decimals;
    this.end = at;
    return true;
  }

  /**
   * Parses a value that scan() does not accept, such as "nan", "1e5" or " 5", up to the next double quote. The value is
   * NaN if the text is not a finite number.
   * @returns false if the value is not plain text
   */
  scanSlowPath(bytes: Uint8Array, start: number): boolean {
    const end = findPlainTextEnd(bytes, start, TEXT_BYTES_MAX);
    if (end < 0) return false;
    const text = decodeText(bytes, start, end);
    this.value = parseNumber(text);
    this.decimals = countDecimals(text);
    this.end = end;
    return true;
  }

  /** Parses a number of seconds, which must consist only of digits followed by a double quote. */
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
