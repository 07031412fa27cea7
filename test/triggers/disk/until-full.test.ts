import { expect, test } from "vitest";
import { formatDiskFullEstimate } from "../../../core/model/alerts/disk-full.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { CLEANUP_LOOKBACK_MS, estimateSecondsUntilFull, TREND_RANGES_MS } from "../../../triggers/disk/until-full.js";

const STEP_MS = 3 * 60_000;

/**
 * Estimates the seconds until a disk is full.
 * @param usedPercent returns the usage a number of hours before now
 */
function estimateSeconds(usedPercent: (hours: number) => number, knownHours = 200): number | undefined {
  const [lastHour, sixHours, week] = [...TREND_RANGES_MS, CLEANUP_LOOKBACK_MS].map((rangeMs) => {
    const count = Math.min(rangeMs, knownHours * HOUR_MS) / STEP_MS;
    const timesMs = Float64Array.from({ length: count }, (_, i) => (i - count + 1) * STEP_MS);
    return { timesMs, values: timesMs.map((timeMs) => usedPercent(-timeMs / HOUR_MS)) };
  }) as [UsageSeries, UsageSeries, UsageSeries];
  return estimateSecondsUntilFull(lastHour, sixHours, week);
}
type UsageSeries = Parameters<typeof estimateSecondsUntilFull>[0];

test.each<[string, (hours: number) => number, number | undefined]>([
  ["fills up", (hours) => 90 - 2 * Math.min(hours, 20), 5],
  ["is not that full yet", (hours) => 80 - 2 * Math.min(hours, 20), undefined],
  ["is full", () => 100, undefined],
  ["does not change", () => 90, undefined],
  ["was cleaned up a moment ago", (hours) => 85 + hours, undefined],
  ["fills three times as fast as before", (hours) => 95 - 2 * Math.min(hours, 1) - 0.3 * hours, undefined],
  ["will be full in weeks", (hours) => 90 - 0.05 * hours, undefined],
  // The disk was cleaned up four days ago, when it was 88% full.
  ["was cleaned up from this level", (hours) => (hours < 96 ? 90 - Math.min(2 * hours, 40) : 88), undefined],
  ["was cleaned up from a lower level", (hours) => (hours < 96 ? 90 - Math.min(2 * hours, 40) : 70), 5],
])("estimates the time until full for a disk that %s", (_what, usedPercent, hours) => {
  const seconds = estimateSeconds(usedPercent);
  expect(seconds === undefined ? undefined : Math.round(seconds / 360) / 10).toBe(hours);
});

test("returns no estimate for a disk with only four hours of history", () => {
  const fillSteadily = (hours: number) => 90 - 2 * hours;
  expect([estimateSeconds(fillSteadily, 4), estimateSeconds(fillSteadily, 6)]).toEqual([undefined, 5 * 3_600]);
});

test.each([
  [60, "0 to 10 min"],
  [3_600, "40 to 90 min"],
  [5 * 3_600, "3 to 8 h"],
])("formats %d s as a range", (seconds, range) => {
  expect(formatDiskFullEstimate(seconds)).toBe(`At this rate the fullest disk will be full in ${range}`);
});
