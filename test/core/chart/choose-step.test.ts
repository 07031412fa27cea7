import { expect, test } from "vitest";
import { chooseStep } from "../../../core/chart/choose-step.js";
import { DAY_MS, HOUR_MS } from "../../../core/model/util/duration.js";

test.each([
  [HOUR_MS / 4, 15_000, 15],
  [HOUR_MS / 4, 2_000, 5],
  [HOUR_MS, 15_000, 15],
  [6 * HOUR_MS, 15_000, 60],
  [DAY_MS, 15_000, 360],
  [7 * DAY_MS, 15_000, 1_800],
  [365 * DAY_MS, 15_000, 86_400],
  [3_650 * DAY_MS, 15_000, 10 * 86_400],
])("a range of %s ms sampled every %s ms uses a step of %s s", (lengthMs, everyMs, stepS) => {
  expect(chooseStep(lengthMs, everyMs)).toBe(stepS * 1_000);
});
