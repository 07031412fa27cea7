/** Formats names, texts and durations so that the parser returns the same values. */
import { quoted, UNITS_MS } from "./literals.js";

/** Names that a metric can only have in quotes. */
export const RESERVED: ReadonlySet<string> = new Set(
  "and or unless atan2 bool on ignoring group_left group_right by without offset inf nan".split(" "),
);

/** Whether a metric's name needs no quotes. */
export function isPlainName(name: string): boolean {
  return /^:*[A-Za-z_][\w:]*$/.test(name) && !RESERVED.has(name.toLowerCase());
}

/** @returns load_one, or {"CPU Temp"} */
export function writtenMetric(name: string): string {
  return isPlainName(name) ? name : `{${quoted(name)}}`;
}

export function writtenLabel(name: string): string {
  return /^[A-Za-z_]\w*$/.test(name) ? name : quoted(name);
}

/** Years and weeks can be parsed, but are never written. */
const UNITS = Object.entries(UNITS_MS).filter(([, unitMs]) => unitMs <= UNITS_MS.d);

/** @param durationMs an integer; 90 minutes become 1h30m */
export function writtenDuration(durationMs: number): string {
  if (durationMs === 0) return "0s";
  let restMs = Math.abs(durationMs);
  let text = durationMs < 0 ? "-" : "";
  for (const [unit, unitMs] of UNITS) {
    const count = Math.floor(restMs / unitMs);
    restMs -= count * unitMs;
    if (count > 0) text += `${count}${unit}`;
  }
  return text;
}
