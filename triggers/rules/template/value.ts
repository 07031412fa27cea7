/** Template values and their Go-compatible formatting. */

/**
 * A value in a template. Go distinguishes integers (represented here as bigint) from floats and refuses to compare 5
 * with 5.0.
 */
export type TemplateValue = string | number | bigint | boolean | undefined | readonly TemplateValue[] | TemplateFields;

export interface TemplateFields {
  readonly [name: string]: TemplateValue;
  /**
   * Marks the value as a Go struct. Accessing a missing field is an error for a struct, but yields an empty string for
   * a map.
   */
  readonly [STRUCT]?: true;
}

export const STRUCT = Symbol("struct");

/** Prefix of the error message for undefined variables. */
export const UNDEFINED_VARIABLE = "undefined variable";

/** A syntax error in a template, or an error while rendering it. */
export class TemplateError extends Error {
  override readonly name = "TemplateError";
  /** Position in the template; undefined for errors that only occur during rendering. */
  readonly offset: number | undefined;

  constructor(message: string, offset?: number) {
    super(message);
    this.offset = offset;
  }
}

/** Whether the value is a list, such as the result of a query. */
export function isList(value: TemplateValue): value is readonly TemplateValue[] {
  return Array.isArray(value);
}

/** Whether the value is a map or a struct. */
export function isFields(value: TemplateValue): value is TemplateFields {
  return typeof value === "object" && !isList(value);
}

/** Whether the value is truthy for `if`, `and` and `or`. As in Go, all non-empty values are truthy. */
export function isTrue(value: TemplateValue): boolean {
  if (isList(value)) return value.length > 0;
  return isFields(value) ? Object.keys(value).length > 0 : Boolean(value) || Number.isNaN(value);
}

/** Formats a value as Go's templates print it. */
export function formatValue(value: TemplateValue): string {
  if (value === undefined) return "<no value>";
  if (typeof value === "number") return formatNumber(value);
  if (isList(value)) return `[${value.map(formatValue).join(" ")}]`;
  if (!isFields(value)) return String(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([name, inner]) => `${name}:${formatValue(inner)}`).join(" ")}]`;
}

/**
 * Formats a number like Go's %g.
 * @param digits number of significant digits; if undefined, the shortest unambiguous representation is used
 */
export function formatNumber(value: number, digits?: number): string {
  if (!Number.isFinite(value)) return formatNonFinite(value);
  const rounded = digits === undefined ? value : Number(formatExponential(value, Math.max(digits - 1, 0)));
  const [mantissa, power] = rounded.toExponential().split("e") as [string, string];
  const exponent = Number(power);
  if (rounded !== 0 && (exponent < -4 || exponent >= (digits ?? 6))) return `${mantissa}e${formatExponent(exponent)}`;
  return Object.is(rounded, -0) ? "-0" : String(rounded);
}

/** Formats a non-finite number as Go does: NaN, +Inf or -Inf. */
export function formatNonFinite(value: number): string {
  return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}

/** Formats an exponent with a sign and at least two digits, as in 1e+06. */
export function formatExponent(exponent: number): string {
  return `${exponent < 0 ? "-" : "+"}${String(Math.abs(exponent)).padStart(2, "0")}`;
}

/** Like toExponential, but rounds halves to even, as Go does. */
export function formatExponential(value: number, digits: number): string {
  return roundHalfToEven((count) => value.toExponential(count), digits);
}

/** Like toFixed, but rounds halves to even and supports numbers of 1e21 and above. */
export function formatFixed(value: number, digits: number): string {
  if (Math.abs(value) < 1e21) return roundHalfToEven((count) => value.toFixed(count), digits);
  return `${BigInt(value)}${digits > 0 ? `.${"0".repeat(digits)}` : ""}`;
}

/** Number of extra digits to format in order to detect an exact tie. */
const EXTRA_DIGITS = 30;

/** Formats a number using round-half-to-even. Go rounds 7.25 to 7.2, whereas JavaScript rounds it to 7.3. */
function roundHalfToEven(format: (digits: number) => string, digits: number): string {
  const count = Math.min(digits, 100 - EXTRA_DIGITS);
  const [long = "", power] = format(count + EXTRA_DIGITS).split("e");
  const truncated = long.slice(0, -EXTRA_DIGITS);
  const isHalf = /^50*$/.test(long.slice(-EXTRA_DIGITS));
  if (!isHalf || !/[02468]\.?$/.test(truncated)) return format(count);
  return truncated.replace(/\.$/, "") + (power === undefined ? "" : `e${power}`);
}
