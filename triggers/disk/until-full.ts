/** Estimates when a disk will be full. Triggers, notifications, pages and `grate explain` all use this estimate. */
import { HOUR_MS } from "../../core/model/util/duration.js";
import { OVER_TIME } from "../../core/promql/functions/over-time.js";
import type { Samples } from "../../core/promql/vector.js";

export const TRENDS_MS = [HOUR_MS, 6 * HOUR_MS] as const;

/** A disk that was cleaned up within this time will probably be cleaned up again. */
export const MEMORY_MS = 7 * 24 * HOUR_MS;

/** Disks with more free space need no estimate. */
export const ESTIMATED_ABOVE_PERCENT = 80;

/** Trends that differ by a larger factor predict nothing. */
const TRENDS_RATIO_MAX = 2;

/** Values must cover this share of a trend's range; otherwise both trends would be the same. */
const KNOWN_SHARE_MIN = 0.8;

/** Six hours of values cannot predict more than this; noise on a flat disk looks like a slow fill over weeks. */
const AHEAD_S_MAX = 2 * 86_400;

/** A smaller drop is noise, not a cleanup. */
const CLEANED_PERCENT_MIN = 3;
/** Cleanups do not begin at exactly the same level each time. */
const SAME_LEVEL_PERCENT = 5;

type Used = Pick<Samples, "timesMs" | "values">;

/**
 * @param lastHour used space in %, like the others; each may cover less time, for example after an installation
 * @returns seconds, rounded to minutes; undefined if there is no reliable estimate
 */
export function secondsUntilFull(lastHour: Used, sixHours: Used, week: Used): number | undefined {
  const usedPercent = lastHour.values.at(-1) ?? 0;
  if (usedPercent <= ESTIMATED_ABOVE_PERCENT || usedPercent >= 100) return undefined;
  const trends = [lastHour, sixHours].map((used, i) => trendOf(used, TRENDS_MS[i] as number));
  const [slower, faster] = trends.sort((a, b) => a - b) as [number, number];
  if (!(slower > 0 && faster <= TRENDS_RATIO_MAX * slower)) return undefined;
  if (cleanedFrom(week.values) > usedPercent - SAME_LEVEL_PERCENT) return undefined;
  const seconds = (100 - usedPercent) / Math.sqrt(slower * faster);
  return seconds > AHEAD_S_MAX ? undefined : Math.round(seconds / 60) * 60;
}

/** @returns % per second; NaN if the values cover too little time */
function trendOf({ timesMs, values }: Used, rangeMs: number): number {
  const [startMs = 0, endMs = 0] = [timesMs[0], timesMs.at(-1)];
  if (endMs - startMs < KNOWN_SHARE_MIN * rangeMs) return Number.NaN;
  const range = { timesMs, values, from: 0, to: values.length, startMs, endMs, nowMs: endMs };
  return OVER_TIME["deriv"]?.(range, 0) ?? Number.NaN;
}

/** @returns the highest level at which a cleanup began, -Infinity without one */
function cleanedFrom(values: Float64Array): number {
  let highest = Number.NEGATIVE_INFINITY;
  let level = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    if (value > level) level = value;
    else if (value <= level - CLEANED_PERCENT_MIN) {
      highest = Math.max(highest, level);
      level = value;
    }
  }
  return highest;
}
