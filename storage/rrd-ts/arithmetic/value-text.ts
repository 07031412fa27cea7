/** Formats numbers as readings. */
import type { DsType } from "../format/definition.js";

/**
 * Formats a value as a reading for a data source of the given type. Counters accept only integers, so their values are
 * formatted as integers.
 */
export function formatReading(value: number, type: DsType): string {
  return type === "COUNTER" || type === "DERIVE" ? formatCounter(value, type) : formatGauge(value);
}

/**
 * Formats a value as the shortest string that represents it. NaN becomes "U", and infinities become "inf" or "-inf".
 */
export function formatGauge(value: number): string {
  if (Number.isNaN(value)) return "U";
  if (!Number.isFinite(value)) return value < 0 ? "-inf" : "inf";
  // String() drops the sign of -0.
  return Object.is(value, -0) ? "-0" : String(value);
}

/** Formats a counter value. Counters accept only integers, and COUNTER also rejects negative values. */
function formatCounter(value: number, type: "COUNTER" | "DERIVE"): string {
  if (!Number.isFinite(value) || (type === "COUNTER" && value < 0)) return "U";
  return String(BigInt(Math.round(value)));
}
