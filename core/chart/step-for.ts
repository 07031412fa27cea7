/** The interval between the values of a chart. */
import { DAY_MS } from "../model/util/duration.js";

/** From six minutes on, multiples of it, which are fast to read: held-at.ts. */
const STEPS_MS = [1, 2, 5, 15, 30, 60, 120, 360, 720, 1_800, 3_600, 7_200, 14_400, 21_600, 43_200, 86_400].map(
  (seconds) => seconds * 1_000,
);
/** One value for every two or three pixels. */
const STEPS_WANTED = 400;

/**
 * @param leastMs interval of the data
 * @param wanted maximum number of values
 * @returns interval between two values of the chart, ms
 */
export function stepFor(lengthMs: number, leastMs: number, wanted = STEPS_WANTED): number {
  const known = STEPS_MS.find((stepMs) => stepMs >= leastMs && lengthMs / stepMs <= wanted);
  return known ?? Math.ceil(lengthMs / wanted / DAY_MS) * DAY_MS;
}
