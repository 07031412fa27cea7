/** Tests how the start and end of an episode of unusual values are determined. */
import { expect, test } from "vitest";
import { findDeparture } from "../../../core/difference/departure.js";
import { classifyMetric, type Metric } from "../../../core/difference/metrics.js";
import { createPlan } from "../../../core/difference/plan.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";

const NOW_MS = Date.UTC(2026, 10, 21, 20);
const LOAD = classifyMetric({ name: "load_one", units: "", slope: "both", tmaxS: 70 }) as Metric;
const PLAN = {
  ...createPlan({ cluster: "khab", fromMs: NOW_MS - HOUR_MS, toMs: NOW_MS, comparison: "before" }, 10, "UTC", NOW_MS),
  lasting: 2,
};
const VALUES: Readonly<Record<string, number>> = { "#": 20, ".": 1, "?": Number.NaN };

/**
 * Returns the first step of the episode, and the step after its last.
 * @param pattern the first steps of the range: "#" is unusual, "." is normal, and "?" has no value
 */
function findEpisode(pattern: string): number[] | undefined {
  const values = new Float64Array(PLAN.count).fill(1);
  for (const [i, symbol] of [...pattern].entries()) values[PLAN.first + i] = VALUES[symbol] as number;
  const departure = findDeparture(values, 1, LOAD, PLAN);
  return departure && [departure.since - PLAN.first, departure.until - PLAN.first];
}

test.each<[string, string, number[]]>([
  ["continues across a dip of one step", ".###.####", [1, 9]],
  ["continues across a dip of two steps", ".###..####", [1, 10]],
  ["is interrupted by a dip of three steps", ".###...####", [7, 11]],
  ["continues across several short dips", ".##..##..##", [1, 11]],
  ["continues across missing values", ".###?????####", [1, 13]],
  ["continues across a short dip with missing values", ".###.??.####", [1, 12]],
  ["is interrupted by a long dip with missing values", ".###.?.?.####", [9, 13]],
  ["does not begin or end with a dip", "..####..", [2, 6]],
  ["is the longest one, even if others follow", ".####...###", [1, 5]],
  ["is the first of two that are equally long", ".###...###", [1, 4]],
])("an episode %s: %s", (_name, pattern, expected) => {
  expect(findEpisode(pattern)).toEqual(expected);
});
