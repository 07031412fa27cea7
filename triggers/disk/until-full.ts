/** Estimates when a disk will be full. Triggers, notifications, pages and `grate explain` all use this estimate. */
import { HOUR_MS } from "../../core/model/util/duration.js";
import { RANGE_FUNCTIONS } from "../../core/promql/functions/over-time.js";
import type { Samples } from "../../core/promql/vector.js";

export const TREND_RANGES_MS = [HOUR_MS, 6 * HOUR_MS] as const;

/**
 * How far back to look for cleanups. A disk that was cleaned up within this period will probably be cleaned up again.
 */
export const CLEANUP_LOOKBACK_MS = 7 * 24 * HOUR_MS;

/** Disk usage above which an estimate is computed. */
export const ESTIMATE_THRESHOLD_PERCENT = 80;

/** Maximum ratio between the one-hour and six-hour trends. If they differ by more than this, no estimate is made. */
const TREND_RATIO_MAX = 2;

/**
 * Minimum fraction of a trend's time range that must be covered by samples. Otherwise, both trends could be computed
 * from the same samples.
 */
const COVERAGE_MIN = 0.8;

/**
 * Maximum prediction horizon. Six hours of data cannot predict further ahead, because noise on a stable disk looks like
 * slow growth over weeks.
 */
const HORIZON_S_MAX = 2 * 86_400;

/** Minimum drop in usage that counts as a cleanup. Smaller drops are noise. */
const CLEANUP_DROP_PERCENT_MIN = 3;
/** Tolerance for comparing cleanup levels, because cleanups do not begin at exactly the same level each time. */
const CLEANUP_TOLERANCE_PERCENT = 5;

type UsageSamples = Pick<Samples, "timesMs" | "values">;

/**
 * Estimates the time until a disk is full from its one-hour and six-hour trends.
 * @param lastHour disk usage in percent, like the other ranges; any range may be incomplete, for example on a new
 *   installation
 * @returns seconds, rounded to whole minutes; undefined if there is no reliable estimate
 */
export function estimateSecondsUntilFull(
  lastHour: UsageSamples,
  sixHours: UsageSamples,
  week: UsageSamples,
): number | undefined {
  const usedPercent = lastHour.values.at(-1) ?? 0;
  if (usedPercent <= ESTIMATE_THRESHOLD_PERCENT || usedPercent >= 100) return undefined;
  const trends = [lastHour, sixHours].map((used, i) => computeTrend(used, TREND_RANGES_MS[i] as number));
  const [slower, faster] = trends.sort((a, b) => a - b) as [number, number];
  if (!(slower > 0 && faster <= TREND_RATIO_MAX * slower)) return undefined;
  if (findCleanupLevel(week.values) > usedPercent - CLEANUP_TOLERANCE_PERCENT) return undefined;
  const seconds = (100 - usedPercent) / Math.sqrt(slower * faster);
  return seconds > HORIZON_S_MAX ? undefined : Math.round(seconds / 60) * 60;
}

/** Returns the growth in percent per second, or NaN if the samples span too short a period. */
function computeTrend({ timesMs, values }: UsageSamples, rangeMs: number): number {
  const [startMs = 0, endMs = 0] = [timesMs[0], timesMs.at(-1)];
  if (endMs - startMs < COVERAGE_MIN * rangeMs) return Number.NaN;
  const range = { timesMs, values, from: 0, to: values.length, startMs, endMs, nowMs: endMs };
  return RANGE_FUNCTIONS["deriv"]?.(range, 0) ?? Number.NaN;
}

/** Returns the highest level at which a cleanup began, or -Infinity if there was none. */
function findCleanupLevel(values: Float64Array): number {
  let highest = Number.NEGATIVE_INFINITY;
  let level = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    if (value > level) level = value;
    else if (value <= level - CLEANUP_DROP_PERCENT_MIN) {
      highest = Math.max(highest, level);
      level = value;
    }
  }
  return highest;
}
