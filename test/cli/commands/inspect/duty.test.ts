/** Tests duty rosters in `grate check` and `grate duty`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { formatDuty } from "../../../../cli/commands/inspect/duty-output.js";
import { buildCalendar } from "../../../triggers/duty/calendars.js";
import { grate } from "../../in-process.js";

const folder = mkdtempSync(join(tmpdir(), "grate-duty-"));
afterAll(() => rmSync(folder, { recursive: true }));

const PROGRAM = { type: "program", run: ["/bin/true"] };

/** Writes a configuration with the roster "night" and returns its path. */
function writeConfig(text: string, overrides: object = {}): string {
  const [file, calendar] = [join(folder, "grate.yaml"), join(folder, "oncall.ics")];
  writeFileSync(calendar, text);
  const night = { type: "duty", calendar, fallback: "ops" };
  const sources = [{ name: "self", type: "sensor", cluster: "khab" }];
  writeFileSync(file, JSON.stringify({ sources, receivers: { eva: PROGRAM, ops: PROGRAM, night }, ...overrides }));
  return file;
}

const ALL_TIME_RANGE = "20200101T000000Z 20990101T000000Z";
const ROUTE_SETTINGS = { routes: [{ notify: ["night"] }] };

test.each<[string, string, object, RegExp]>([
  ["no problems for a valid roster", buildCalendar(`eva ${ALL_TIME_RANGE}`), ROUTE_SETTINGS, /^$/],
  [
    "a gap",
    buildCalendar(),
    ROUTE_SETTINGS,
    /^\S+:1:\d+: warning: nobody is on duty from .*; Grate will notify ops\n$/,
  ],
  [
    "an event title that does not name a receiver",
    buildCalendar(`eva ${ALL_TIME_RANGE}`, `Otto ${ALL_TIME_RANGE}`),
    ROUTE_SETTINGS,
    /warning: "Otto" has a shift, but /,
  ],
  ["an invalid calendar file", "<html>", ROUTE_SETTINGS, /warning: its calendar cannot be read: not an iCalendar file/],
  [
    "an unused roster",
    buildCalendar(`eva ${ALL_TIME_RANGE}`),
    {},
    /warning: no route or trigger refers to this roster/,
  ],
])("grate check reports %s", async (_what, text, overrides, expected) => {
  const { code, stderr } = await grate(["check", writeConfig(text, overrides)]);
  expect([code, stderr]).toEqual([0, expect.stringMatching(expected)]);
});

test("rejects a fallback that is itself a roster", async () => {
  const file = writeConfig("", { receivers: { night: { type: "duty", calendar: "/a", fallback: "night" } } });
  expect((await grate(["check", file])).stderr).toContain(
    "the fallback night must be an existing receiver and must not be a duty roster",
  );
});

test("grate duty shows who is on duty now and next", () => {
  const [fromMs, laterMs, untilMs] = ["T08:00", "T18:00", "T23:00"].map((time) => Date.parse(`2026-12-23${time}`)) as [
    ...[number, number, number],
  ];
  const shifts = [
    { receivers: ["eva", "tom"], fromMs, untilMs: laterMs, isGap: false },
    { receivers: ["ops"], fromMs: laterMs, untilMs, isGap: true },
  ];
  const options = { json: false, header: true, color: false, width: 80 };
  expect(formatDuty({ rosters: [{ name: "night", turns: shifts, faults: ["it is old"] }] }, fromMs, options)).toEqual([
    "ROSTER  ON DUTY                  FROM               UNTIL",
    "night   eva, tom                 now                Wed 23 Dec, 18:00",
    "night   ops (nobody is on duty)  Wed 23 Dec, 18:00  Wed 23 Dec, 23:00",
    "",
    "night: it is old",
  ]);
  expect(formatDuty({ rosters: [] }, 0, options)).toEqual([
    "no duty roster is configured; add a receiver with type: duty",
  ]);
});
