/** Which times are read to compare a range, and in which steps. */

import { stepFor } from "../chart/step-for.js";
import { fromZoned, zoneOffsetMs } from "../chart/time-zone.js";
import { HOURLY_SUMS_HOSTS_MIN } from "../model/history/archive.js";
import type { Comparison } from "../model/history/difference.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../model/util/duration.js";

const RANGE_MS_MIN = MINUTE_MS;
const RANGE_MS_MAX = 31 * DAY_MS;
/** A shorter time does not show what is usual. */
const BASELINE_MS_MIN = HOUR_MS;
const STEP_MS_MIN = 30_000;
const STEPS = { min: 12, max: 60 } as const;
/** Steps of the range times hosts: larger clusters get longer steps. */
const CELLS_WANTED = 200_000;
/** A change must last for a quarter of the range, or this long. */
const LASTING_MS = 15 * MINUTE_MS;
/** Large clusters get steps of whole hours for a range of this length or more. */
const LONG_MS = 6 * HOUR_MS;
/** Many hosts show what is usual in fewer days. */
const EARLIER_DAYS = { small: [1, 2, 3, 4, 5, 6, 7], large: [1, 2, 7] } as const;
const DAYS_BACK: Readonly<Record<Comparison, number>> = { before: 0, yesterday: 1, week: 7 };

export interface DifferenceQuestion {
  readonly cluster: string;
  /** Absent: the whole cluster and all servers. */
  readonly host?: string | undefined;
  /** Epoch ms; toMs is not in the future. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly comparison: Comparison;
}

/** Both ends are multiples of stepMs. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** The values of a series are those of the baseline, followed by those of the range. */
export interface Plan {
  readonly range: Period;
  readonly baseline: Period;
  /** Index of the range's first step, and the number of all steps. */
  readonly first: number;
  readonly count: number;
  /** The part of the last step that is still in the future, 0 to 0.5. */
  readonly future: number;
  /** Whether the range begins where the baseline ends. */
  readonly isJoined: boolean;
  /** Number of steps that a change must last. */
  readonly lasting: number;
  /** The same hours of earlier days, each with a baseline before it. */
  readonly earlier: readonly Period[];
}

/** @returns what is wrong with the range and what was expected; undefined if it can be compared */
export function rangeFault({ fromMs, toMs, comparison }: Omit<DifferenceQuestion, "cluster">): string | undefined {
  const lengthMs = toMs - fromMs;
  if (!(lengthMs >= RANGE_MS_MIN && lengthMs <= RANGE_MS_MAX)) {
    return "expected a time range of 1 minute to 31 days in the past";
  }
  const overlaps = comparison !== "before" && lengthMs > DAYS_BACK[comparison] * DAY_MS;
  return overlaps ? "the range overlaps the time that it is compared with, expected a shorter one" : undefined;
}

/** @param zone nightly jobs follow its local time */
export function planOf(question: DifferenceQuestion, hosts: number, zone: string, nowMs: number): Plan {
  const { fromMs, toMs, comparison } = question;
  const wanted = Math.min(STEPS.max, Math.max(STEPS.min, CELLS_WANTED / hosts));
  const isLarge = hosts > HOURLY_SUMS_HOSTS_MIN;
  const stepMs = stepFor(toMs - fromMs, isLarge && toMs - fromMs >= LONG_MS ? HOUR_MS : STEP_MS_MIN, wanted);
  const whole = (timeMs: number) => Math.round(timeMs / stepMs) * stepMs;
  const range = { fromMs: whole(fromMs), toMs: whole(toMs), stepMs };
  const lengthMs = range.toMs - range.fromMs;
  const isJoined = comparison === "before";
  const baselineMs = whole(Math.max(BASELINE_MS_MIN, isJoined ? 2 * lengthMs : lengthMs));
  const endingAt = (endMs: number, spanMs: number) => ({ fromMs: endMs - spanMs, toMs: endMs, stepMs });
  const daysAgo = (days: number) => whole(fromZoned(range.toMs + zoneOffsetMs(range.toMs, zone) - days * DAY_MS, zone));
  const back = DAYS_BACK[comparison];
  const steps = lengthMs / stepMs;
  // Earlier days must not overlap a range of several days.
  const stride = Math.ceil((toMs - fromMs) / DAY_MS);
  return {
    range,
    baseline: endingAt(isJoined ? range.fromMs : daysAgo(back), baselineMs),
    first: baselineMs / stepMs,
    count: baselineMs / stepMs + steps,
    future: Math.max(0, range.toMs - nowMs) / stepMs,
    isJoined,
    lasting: Math.ceil(Math.min(Math.max(2, steps / 4), LASTING_MS / stepMs)),
    earlier: EARLIER_DAYS[isLarge ? "large" : "small"].map((day) =>
      endingAt(daysAgo(back + day * stride), baselineMs + lengthMs),
    ),
  };
}
