/** Formats numbers for display, in a unit that suits their magnitude. Tables and tooltips show the exact values. */

/** A narrow no-break space, which separates a number from its unit and groups thousands. */
export const SPACE = "\u202f";

/** Placeholder for a missing value. */
export const NO_VALUE = "\u2013";

export interface UnitScale {
  readonly factor: number;
  readonly units: string;
}

const SI = ["", "k", "M", "G", "T", "P"];
const BINARY = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/**
 * Units with binary prefixes. gmond's KB and GB for memory and disks are powers of two, whereas network rates are
 * decimal.
 */
const BINARY_UNITS: Readonly<Record<string, number>> = {
  bytes: 1,
  b: 1,
  byte: 1,
  kb: 2 ** 10,
  kib: 2 ** 10,
  mb: 2 ** 20,
  mib: 2 ** 20,
  gib: 2 ** 30,
};

/** Units that never get a prefix, which avoids output such as "2.6 kGHz". */
const PLAIN_UNITS = new Set(["%", "°C", "°F", "GHz", "GB", "TB", "CPUs", "s", "ms", "rpm", "V", "A"]);

const DISPLAY_UNITS: Readonly<Record<string, string>> = {
  celsius: "°C",
  c: "°C",
  fahrenheit: "°F",
  percent: "%",
  "bytes/sec": "B/s",
  "bytes/s": "B/s",
  "packets/sec": "pkt/s",
  "packets/s": "pkt/s",
  watts: "W",
  w: "W",
  sec: "s",
  seconds: "s",
  rpm: "rpm",
};

/**
 * Chooses the factor and unit in which to display values of a given magnitude.
 * @param magnitude a typical value; all numbers on one axis use the same scale
 * @param units the units declared by the sender
 */
export function chooseUnitScale(magnitude: number, units: string): UnitScale {
  const trimmed = units.trim();
  const size = Math.abs(magnitude);
  const bytes = BINARY_UNITS[trimmed.toLowerCase()];
  if (bytes !== undefined) {
    const power = findPower(size * bytes, 1_024, BINARY.length - 1);
    return { factor: bytes / 1_024 ** power, units: BINARY[power] ?? "" };
  }
  const displayUnits = DISPLAY_UNITS[trimmed.toLowerCase()] ?? trimmed;
  if (displayUnits === "MHz") return size < 1_000 ? { factor: 1, units: displayUnits } : { factor: 1e-3, units: "GHz" };
  // Do not use a prefix up to 9999, because "1 200 processes" is easier to read than "1.2 k".
  const isRate = displayUnits === "B/s" || displayUnits === "W";
  if (PLAIN_UNITS.has(displayUnits) || size < (isRate ? 1_000 : 10_000)) return { factor: 1, units: displayUnits };
  const power = findPower(size, 1_000, SI.length - 1);
  return { factor: 1 / 1_000 ** power, units: `${SI[power] ?? ""}${displayUnits}` };
}

/** Checks whether the units of a scale are powers of two. */
export function isBinary({ units }: UnitScale): boolean {
  return BINARY.includes(units);
}

function findPower(size: number, base: number, max: number): number {
  let power = 0;
  for (let rest = size; rest >= base && power < max; rest /= base) power++;
  return power;
}

/**
 * Formats a number with three significant digits, or more if the integer part is longer. Only extreme values use
 * exponential notation.
 */
export function formatNumber(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return "0";
  if (size >= 1e15 || size < 1e-4) return value.toExponential(2);
  const digits = size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : size >= 0.1 ? 3 : 5;
  const text = value.toFixed(digits);
  return digits === 0 ? groupDigits(text) : text.replace(/\.?0+$/, "");
}

/**
 * Groups digits for readability: 8 600. Commas are not used, because many locales use them as the decimal separator.
 */
function groupDigits(text: string): string {
  return text.replace(/\B(?=(\d{3})+$)/g, SPACE);
}

/** A formatted number and its unit, kept separate so that they can be rendered in different font sizes. */
export interface Reading {
  readonly number: string;
  readonly units: string;
}

/** Formats a value and its unit separately. Returns NO_VALUE without units if there is no value. */
export function toReading(value: number | null | undefined, units: string): Reading {
  if (value === null || value === undefined || !Number.isFinite(value)) return { number: NO_VALUE, units: "" };
  const scale = chooseUnitScale(value, units);
  return { number: formatNumber(value * scale.factor), units: scale.units };
}

/** Formats a value with its unit: "12.3 %", "61.2 GiB", "0.35". Returns NO_VALUE for null. */
export function formatValue(value: number | null | undefined, units: string): string {
  const reading = toReading(value, units);
  return reading.units === "" ? reading.number : `${reading.number}${SPACE}${reading.units}`;
}
