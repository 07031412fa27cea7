/** Plans which periods to read when comparing a range, and at which step size. */

import { chooseStep } from "../chart/choose-step.js";
import { fromZoned, getZoneOffsetMs } from "../chart/time-zone.js";
import { HOURLY_SUMS_HOSTS_MIN } from "../model/history/archive.js";
import type { Comparison } from "../model/history/difference.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../model/util/duration.js";

const RANGE_MS_MIN = MINUTE_MS;
const RANGE_MS_MAX = 31 * DAY_MS;
/** Minimum length of the baseline. A shorter baseline is not representative. */
const BASELINE_MS_MIN = HOUR_MS;
const STEP_MS_MIN = 30_000;
const STEPS = { min: 12, max: 60 } as const;
/** Target number of cells (steps in the range times hosts). Larger clusters get longer steps. */
const CELLS_TARGET = 200_000;
/** Duration that a change must last to be reported. For short ranges, a quarter of the range is sufficient. */
const CHANGE_DURATION_MS = 15 * MINUTE_MS;
/** Minimum range length at which large clusters use whole-hour steps. */
const LONG_RANGE_MS = 6 * HOUR_MS;
/** The earlier days to compare with, by cluster size. Large clusters need fewer days to establish what is normal. */
const EARLIER_DAYS = { small: [1, 2, 3, 4, 5, 6, 7], large: [1, 2, 7] } as const;
const DAYS_BACK: Readonly<Record<Comparison, number>> = { before: 0, yesterday: 1, week: 7 };

export interface DifferenceRequest {
  readonly cluster: string;
  /** If absent, the whole cluster and all servers are compared. */
  readonly host?: string | undefined;
  /** The range to compare, epoch ms. toMs must not be in the future. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly comparison: Comparison;
}

/** A time range whose bounds are multiples of stepMs. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
}

/** The layout of a comparison. Each series contains the baseline values followed by the values of the range. */
export interface Plan {
  readonly range: Period;
  readonly baseline: Period;
  /** Index of the range's first step, and the total number of steps. */
  readonly first: number;
  readonly count: number;
  /** The fraction of the last step that is still in the future, from 0 to 0.5. */
  readonly future: number;
  /** Whether the range begins where the baseline ends. */
  readonly isJoined: boolean;
  /** Number of steps that a change must last. */
  readonly lasting: number;
  /** The same hours on earlier days, each preceded by its own baseline. */
  readonly earlier: readonly Period[];
}

/** Returns a message that explains why a range cannot be compared, or undefined if it can. */
export function findRangeProblem({ fromMs, toMs, comparison }: Omit<DifferenceRequest, "cluster">): string | undefined {
  const lengthMs = toMs - fromMs;
  if (!(lengthMs >= RANGE_MS_MIN && lengthMs <= RANGE_MS_MAX)) {
    return "expected a time range of 1 minute to 31 days in the past";
  }
  const overlaps = comparison !== "before" && lengthMs > DAYS_BACK[comparison] * DAY_MS;
  return overlaps ? "the range overlaps the comparison period; use a shorter range" : undefined;
}

/**
 * Chooses the step size, the baseline and the earlier days for a comparison.
 * @param zone the time zone in which nightly jobs are scheduled
 */
export function createPlan(request: DifferenceRequest, hosts: number, zone: string, nowMs: number): Plan {
  const { fromMs, toMs, comparison } = request;
  const targetSteps = Math.min(STEPS.max, Math.max(STEPS.min, CELLS_TARGET / hosts));
  const isLarge = hosts > HOURLY_SUMS_HOSTS_MIN;
  const stepMs = chooseStep(
    toMs - fromMs,
    isLarge && toMs - fromMs >= LONG_RANGE_MS ? HOUR_MS : STEP_MS_MIN,
    targetSteps,
  );
  const roundToStep = (timeMs: number) => Math.round(timeMs / stepMs) * stepMs;
  const range = { fromMs: roundToStep(fromMs), toMs: roundToStep(toMs), stepMs };
  const lengthMs = range.toMs - range.fromMs;
  const isJoined = comparison === "before";
  const baselineMs = roundToStep(Math.max(BASELINE_MS_MIN, isJoined ? 2 * lengthMs : lengthMs));
  const createPeriodEndingAt = (endMs: number, spanMs: number) => ({ fromMs: endMs - spanMs, toMs: endMs, stepMs });
  const getEndMsDaysAgo = (days: number) =>
    roundToStep(fromZoned(range.toMs + getZoneOffsetMs(range.toMs, zone) - days * DAY_MS, zone));
  const daysBack = DAYS_BACK[comparison];
  const steps = lengthMs / stepMs;
  // If the range spans several days, the earlier periods must not overlap it.
  const stride = Math.ceil((toMs - fromMs) / DAY_MS);
  return {
    range,
    baseline: createPeriodEndingAt(isJoined ? range.fromMs : getEndMsDaysAgo(daysBack), baselineMs),
    first: baselineMs / stepMs,
    count: baselineMs / stepMs + steps,
    future: Math.max(0, range.toMs - nowMs) / stepMs,
    isJoined,
    lasting: Math.ceil(Math.min(Math.max(2, steps / 4), CHANGE_DURATION_MS / stepMs)),
    earlier: EARLIER_DAYS[isLarge ? "large" : "small"].map((day) =>
      createPeriodEndingAt(getEndMsDaysAgo(daysBack + day * stride), baselineMs + lengthMs),
    ),
  };
}
