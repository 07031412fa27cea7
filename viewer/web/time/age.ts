import { SPACE } from "../../../core/chart/units.js";

/** Formats an age or duration: "4 s", "64 min", "2 h 5 min", "3 d 4 h". */
export function formatAge(ageMs: number): string {
  const seconds = Math.max(0, Math.round(ageMs / 1_000));
  if (seconds < 100) return withUnit(seconds, "s");
  const minutes = Math.round(seconds / 60);
  if (minutes < 100) return withUnit(minutes, "min");
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return joinUnits(hours, "h", minutes % 60, "min");
  return joinUnits(Math.floor(hours / 24), "d", hours % 24, "h");
}

function joinUnits(large: number, largeUnit: string, small: number, smallUnit: string): string {
  const head = withUnit(large, largeUnit);
  return small === 0 ? head : `${head} ${withUnit(small, smallUnit)}`;
}

const withUnit = (count: number, unit: string) => `${count}${SPACE}${unit}`;
