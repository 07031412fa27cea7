/** Parses a request's time range and computes the chart steps within it. */

import { z } from "zod";
import { duration } from "../../core/config/fields.js";
import { DAY_MS, parseDuration } from "../../core/model/util/duration.js";
import type { Steps } from "../api/chart.js";
import { HttpProblem } from "./problem.js";

const RANGE_MS_MAX = 20 * 366 * DAY_MS;
const INSTANT_EXPECTED = 'expected epoch seconds such as "1700000000" or a relative time such as "-1h"';

const instant = z.string(INSTANT_EXPECTED).max(40);

/** Query string fields that specify a time range. */
export const rangeFields = {
  from: instant.default("-1h"),
  to: instant.default("-0s"),
};
export const stepField = duration({ minMs: 1_000, maxMs: 366 * DAY_MS });

/**
 * Parses the `from` and `to` parameters into epoch ms.
 * @throws HttpProblem 400 if the range is invalid
 */
export function parseRange({ from, to }: { readonly from: string; readonly to: string }, nowMs: number) {
  const fromMs = parseInstantMs("from", from, nowMs);
  const toMs = parseInstantMs("to", to, nowMs);
  if (!(fromMs < toMs)) throw new HttpProblem(400, `from: ${from} must be before to: ${to}`);
  if (toMs - fromMs > RANGE_MS_MAX) throw new HttpProblem(400, "from: the range must not exceed 20 years");
  return { fromMs, toMs };
}

/**
 * Parses a Unix time in seconds, or a relative time such as "-1h", into epoch ms.
 * @throws HttpProblem 400
 */
export function parseInstantMs(field: string, text: string, nowMs: number): number {
  if (/^\d{1,12}(?:\.\d{1,9})?$/.test(text)) return Number(text) * 1_000;
  const agoMs = text.startsWith("-") ? parseDuration(text.slice(1)) : undefined;
  if (agoMs === undefined) throw new HttpProblem(400, `${field}: ${JSON.stringify(text)}, ${INSTANT_EXPECTED}`);
  return nowMs - agoMs;
}

/** Maximum number of steps. Screens are at most about 4,000 pixels wide. */
const STEPS_MAX = 4_000;

/**
 * Computes the steps of a range. Steps are aligned to multiples of the step size, so that different responses line up.
 */
export function computeSteps(fromMs: number, toMs: number, stepMs: number): Steps {
  const startMs = Math.ceil(fromMs / stepMs) * stepMs;
  return { startMs, stepMs, count: Math.max(1, countSteps((toMs - startMs) / stepMs + 1e-9)) };
}

/**
 * Returns the number of data points in a range that spans the given number of steps.
 * @throws HttpProblem 400 if there are too many points
 */
export function countSteps(steps: number): number {
  if (steps > STEPS_MAX) throw new HttpProblem(400, `step: yields more than ${STEPS_MAX} values; use a larger step`);
  return Math.floor(steps) + 1;
}
