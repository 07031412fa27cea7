/** Parses durations in command arguments, such as "300", "5m" or "1h". */
import { RrdError } from "../rrd-error.js";

const UNIT_S: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3_600,
  d: 86_400,
  w: 604_800,
  /** A month counts as 31 days and a year as 366, so that the requested period is always fully covered. */
  M: 31 * 86_400,
  y: 366 * 86_400,
};

/**
 * Parses a number or a duration and converts it to a number of units.
 * @param unitS seconds per unit; a number without a suffix is already in units, and a duration must be a multiple of
 *   the unit
 * @throws RrdError
 */
export function parseCount(text: string, unitS: number): number {
  const match = /^(\d+)(.*)$/s.exec(text);
  if (match === null) throw new RrdError("value must be (suffixed) positive number");
  const count = Number(match[1]);
  const suffix = match[2] as string;
  if (count === 0) throw new RrdError("value must be positive");
  if (suffix === "") return checkSize(count);
  const factor = Object.hasOwn(UNIT_S, suffix) ? UNIT_S[suffix] : undefined;
  if (factor === undefined) throw new RrdError("value has trailing garbage");
  if ((count * factor) % unitS !== 0) throw new RrdError("value would truncate when scaled");
  return checkSize((count * factor) / unitS);
}

/** Rejects counts that would make the file too large for any disk. */
function checkSize(count: number): number {
  if (count > 2 ** 32) throw new RrdError(`value is ${count}, expected at most 2^32`);
  return count;
}
