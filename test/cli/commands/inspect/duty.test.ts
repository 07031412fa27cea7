/** Duty rosters in `grate check`, `grate notify-test` and `grate duty`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { formatDuty } from "../../../../cli/commands/inspect/duty-output.js";
import { calendarOf } from "../../../triggers/duty/calendars.js";
import { grate } from "../../in-process.js";

const folder = mkdtempSync(join(tmpdir(), "grate-duty-"));
afterAll(() => rmSync(folder, { recursive: true }));

const PROGRAM = { type: "program", run: ["/bin/true"] };

/** @returns the path of a configuration with the roster "night" */
function configuration(text: string, more: object = {}): string {
  const [file, calendar] = [join(folder, "grate.yaml"), join(folder, "oncall.ics")];
  writeFileSync(calendar, text);
  const night = { type: "duty", calendar, fallback: "ops" };
  const sources = [{ name: "self", type: "sensor", cluster: "khab" }];
  writeFileSync(file, JSON.stringify({ sources, receivers: { eva: PROGRAM, ops: PROGRAM, night }, ...more }));
  return file;
}

const ALWAYS = "20200101T000000Z 20990101T000000Z";
const ROUTED = { routes: [{ notify: ["night"] }] };

test.each<[string, string, object, RegExp]>([
  ["nothing if all is well", calendarOf(`eva ${ALWAYS}`), ROUTED, /^$/],
  ["a gap", calendarOf(), ROUTED, /^\S+:1:\d+: warning: nobody is on duty from .*; then Grate notifies ops\n$/],
  [
    "a title that is not a receiver",
    calendarOf(`eva ${ALWAYS}`, `Otto ${ALWAYS}`),
    ROUTED,
    /warning: "Otto" has a shift, but /,
  ],
  ["an invalid calendar file", "<html>", ROUTED, /warning: its calendar cannot be read: expected an iCalendar file/],
  ["a roster that nothing names", calendarOf(`eva ${ALWAYS}`), {}, /warning: no route or trigger names this roster/],
])("grate check reports %s", async (_what, text, more, expected) => {
  const { code, stderr } = await grate(["check", configuration(text, more)]);
  expect([code, stderr]).toEqual([0, expect.stringMatching(expected)]);
});

test("a fallback that is a roster itself is an error", async () => {
  const file = configuration("", { receivers: { night: { type: "duty", calendar: "/a", fallback: "night" } } });
  expect((await grate(["check", file])).stderr).toContain(
    "there is no receiver called night that is not a duty roster",
  );
});

test("grate notify-test reaches the person on duty", async () => {
  const { code, stdout } = await grate(["notify-test", "night", "-c", configuration(calendarOf(`eva ${ALWAYS}`))]);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/on duty for night: eva\n.*test notification to eva/)]);
});

test("grate duty shows who is on duty now and next", () => {
  const [fromMs, laterMs, untilMs] = ["T08:00", "T18:00", "T23:00"].map((time) => Date.parse(`2026-12-23${time}`)) as [
    ...[number, number, number],
  ];
  const turns = [
    { receivers: ["eva", "tom"], fromMs, untilMs: laterMs, isGap: false },
    { receivers: ["ops"], fromMs: laterMs, untilMs, isGap: true },
  ];
  const options = { json: false, header: true, color: false, width: 80 };
  expect(formatDuty({ rosters: [{ name: "night", turns, faults: ["it is old"] }] }, fromMs, options)).toEqual([
    "ROSTER  ON DUTY                  FROM               UNTIL",
    "night   eva, tom                 now                Wed 23 Dec, 18:00",
    "night   ops (nobody is on duty)  Wed 23 Dec, 18:00  Wed 23 Dec, 23:00",
    "",
    "night: it is old",
  ]);
  expect(formatDuty({ rosters: [] }, 0, options)).toEqual(["there is no duty roster: no receiver has type: duty"]);
});
