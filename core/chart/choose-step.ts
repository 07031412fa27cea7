import { DAY_MS } from "../model/util/duration.js";

/**
 * The available steps. Steps of six minutes or more are multiples of six minutes, because those are fast to read (see
 * held-at.ts).
 */
const STEPS_MS = [1, 2, 5, 15, 30, 60, 120, 360, 720, 1_800, 3_600, 7_200, 14_400, 21_600, 43_200, 86_400].map(
  (seconds) => seconds * 1_000,
);
/** Default maximum number of values in a chart: one for every two or three pixels. */
const DEFAULT_VALUES_MAX = 400;

/**
 * Chooses the interval between the values of a chart, in ms.
 * @param minStepMs sampling interval of the data
 * @param maxValues maximum number of values
 */
export function chooseStep(lengthMs: number, minStepMs: number, maxValues = DEFAULT_VALUES_MAX): number {
  const roundStepMs = STEPS_MS.find((stepMs) => stepMs >= minStepMs && lengthMs / stepMs <= maxValues);
  return roundStepMs ?? Math.ceil(lengthMs / maxValues / DAY_MS) * DAY_MS;
}
