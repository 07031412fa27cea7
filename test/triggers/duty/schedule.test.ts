/** Tests who is on duty for various shift patterns. */

import { expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { buildSchedule, findRosterProblems } from "../../../triggers/duty/schedule.js";

const TEAM = { members: ["eva", "tom", "ops"], fallback: ["ops"] };
const SPAN = { fromMs: 0, untilMs: 24 * HOUR_MS };

/** Parses a shift such as "eva 0-8". */
const parseShift = (text: string) => {
  const [title = "", hours = ""] = text.split(" ");
  const [from = 0, until = 0] = hours.split("-").map(Number);
  return { title, fromMs: from * HOUR_MS, untilMs: until * HOUR_MS };
};

test.each<[string, string[], string[]]>([
  ["consecutive shifts", ["eva 0-8", "tom 8-24"], ["0 eva", "8 tom"]],
  ["the same person in two shifts", ["eva 0-8", "eva 8-24"], ["0 eva"]],
  ["two people at the same time", ["eva 0-24", "tom 6-8"], ["0 eva", "6 eva+tom", "8 eva"]],
  ["a gap", ["eva 0-8", "tom 10-24"], ["0 eva", "8 ops?", "10 tom"]],
  ["nobody at all", [], ["0 ops?"]],
  ["a name that is not a receiver", ["Otto 0-24"], ["0 ops?"]],
  ["an unknown name next to a known one", ["Otto 0-24", "eva 0-24"], ["0 eva"]],
  ["a name that differs only in case", ["EVA 0-24"], ["0 eva"]],
])("determines who is on duty with %s", (_what, shifts, expectedPeriods) => {
  const found = buildSchedule(shifts.map(parseShift), TEAM, SPAN);
  expect(
    found.map(({ fromMs, receivers, isGap }) => `${fromMs / HOUR_MS} ${receivers.join("+")}${isGap ? "?" : ""}`),
  ).toEqual(expectedPeriods);
  for (const [i, { untilMs }] of found.entries()) expect(untilMs).toBe(found[i + 1]?.fromMs ?? SPAN.untilMs);
});

test("describes each roster problem in one sentence", () => {
  const shifts = ["eva 0-8", "Otto 8-10", "tom 12-20"].map(parseShift);
  expect(findRosterProblems(shifts, TEAM, SPAN, "UTC")).toEqual([
    '"Otto" has a shift, but there is no receiver with this name',
    "nobody is on duty from Thu 1 Jan, 08:00 to Thu 1 Jan, 12:00, and 1 more time; Grate will notify ops",
  ]);
  expect(findRosterProblems([parseShift("eva 0-24")], TEAM, SPAN, "UTC")).toEqual([]);
});
