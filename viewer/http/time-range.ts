/** The time range of a request, and the steps of a chart within it. */

import { z } from "zod";
import { duration } from "../../core/config/fields.js";
import { DAY_MS, parseDuration } from "../../core/model/util/duration.js";
import type { Steps } from "../api/chart.js";
import { HttpProblem } from "./problem.js";

const RANGE_MS_MAX = 20 * 366 * DAY_MS;
const INSTANT_EXPECTED = 'expected epoch seconds such as "1700000000" or a time back from now such as "-1h"';

const instant = z.string(INSTANT_EXPECTED).max(40);

/** Fields of a query string. */
export const rangeFields = {
  from: instant.default("-1h"),
  to: instant.default("-0s"),
};
export const stepField = duration({ minMs: 1_000, maxMs: 366 * DAY_MS });

/** @throws HttpProblem 400 if the range is invalid */
export function rangeOf({ from, to }: { readonly from: string; readonly to: string }, nowMs: number) {
  const fromMs = instantMs("from", from, nowMs);
  const toMs = instantMs("to", to, nowMs);
  if (!(fromMs < toMs)) throw new HttpProblem(400, `from: ${from} is not before to: ${to}`);
  if (toMs - fromMs > RANGE_MS_MAX) throw new HttpProblem(400, "from: more than 20 years before to");
  return { fromMs, toMs };
}

/** @returns epoch ms */
export function instantMs(field: string, text: string, nowMs: number): number {
  if (/^\d{1,12}(?:\.\d{1,9})?$/.test(text)) return Number(text) * 1_000;
  const backMs = text.startsWith("-") ? parseDuration(text.slice(1)) : undefined;
  if (backMs === undefined) throw new HttpProblem(400, `${field}: ${JSON.stringify(text)}, ${INSTANT_EXPECTED}`);
  return nowMs - backMs;
}

/** Screens are about 4,000 pixels wide at most. */
const STEPS_MAX = 4_000;

/** Steps are at whole multiples of their length, so that different answers line up. */
export function stepsOf(fromMs: number, toMs: number, stepMs: number): Steps {
  const startMs = Math.ceil(fromMs / stepMs) * stepMs;
  return { startMs, stepMs, count: Math.max(1, checkedCount((toMs - startMs) / stepMs + 1e-9)) };
}

/** @throws HttpProblem 400 if there are too many */
export function checkedCount(steps: number): number {
  if (steps > STEPS_MAX) throw new HttpProblem(400, `step: gives more than ${STEPS_MAX} values, expected a longer one`);
  return Math.floor(steps) + 1;
}
