/** Who is on duty, with all kinds of shifts. */

import { expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { rosterFaults, turnsOf } from "../../../triggers/duty/turns.js";

const TEAM = { members: ["eva", "tom", "ops"], fallback: ["ops"] };
const SPAN = { fromMs: 0, untilMs: 24 * HOUR_MS };

/** "eva 0-8" */
const shift = (text: string) => {
  const [title = "", hours = ""] = text.split(" ");
  const [from = 0, until = 0] = hours.split("-").map(Number);
  return { title, fromMs: from * HOUR_MS, untilMs: until * HOUR_MS };
};

test.each<[string, string[], string[]]>([
  ["one after the other", ["eva 0-8", "tom 8-24"], ["0 eva", "8 tom"]],
  ["the same person in two shifts", ["eva 0-8", "eva 8-24"], ["0 eva"]],
  ["two at the same time", ["eva 0-24", "tom 6-8"], ["0 eva", "6 eva+tom", "8 eva"]],
  ["a gap", ["eva 0-8", "tom 10-24"], ["0 eva", "8 ops?", "10 tom"]],
  ["nobody at all", [], ["0 ops?"]],
  ["a name that is not a receiver", ["Otto 0-24"], ["0 ops?"]],
  ["an unknown name next to a known one", ["Otto 0-24", "eva 0-24"], ["0 eva"]],
  ["a name in different case", ["EVA 0-24"], ["0 eva"]],
])("%s", (_what, shifts, turns) => {
  const found = turnsOf(shifts.map(shift), TEAM, SPAN);
  expect(
    found.map(({ fromMs, receivers, isGap }) => `${fromMs / HOUR_MS} ${receivers.join("+")}${isGap ? "?" : ""}`),
  ).toEqual(turns);
  for (const [i, { untilMs }] of found.entries()) expect(untilMs).toBe(found[i + 1]?.fromMs ?? SPAN.untilMs);
});

test("each fault is described in one sentence", () => {
  const shifts = ["eva 0-8", "Otto 8-10", "tom 12-20"].map(shift);
  expect(rosterFaults(shifts, TEAM, SPAN, "UTC")).toEqual([
    '"Otto" has a shift, but there is no receiver of this name',
    "nobody is on duty from Thu 1 Jan, 08:00 to Thu 1 Jan, 12:00, and 1 more time; then Grate notifies ops",
  ]);
  expect(rosterFaults([shift("eva 0-24")], TEAM, SPAN, "UTC")).toEqual([]);
});
