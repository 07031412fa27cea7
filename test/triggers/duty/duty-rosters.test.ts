/** Tests notifications for the person on duty, in a complete engine with a virtual clock. */

import { describe, expect, test, vi } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { receiversSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { buildCalendar } from "./calendars.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["night"] };
const CALENDAR_PATH = "/etc/grate/oncall.ics";
const RECEIVER_NAMES = ["eva", "tom", "ops"];

/** Builds a calendar from shifts such as "eva 0-60": a title, then a range in minutes since the start of the test. */
function createCalendar(...shifts: readonly string[]): string {
  const formatCalendarTime = (minute = "") =>
    new Date(START_MS + Number(minute) * MINUTE_MS).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return buildCalendar(
    ...shifts.map((shift) =>
      shift.replace(/(-?\d+)-(\d+)$/, (_, from, to) => `${formatCalendarTime(from)} ${formatCalendarTime(to)}`),
    ),
  );
}

async function setUp(
  text: string | (() => string),
  options: Partial<HarnessOptions> & { readonly roster?: object; readonly isResponding?: boolean } = {},
) {
  const receivers = new Map(RECEIVER_NAMES.map((name) => [name, new TestReceiver([name])]));
  const configured = Object.fromEntries(
    RECEIVER_NAMES.map((name) => [name, { type: "sendmail", from: "grate@khab", to: [`${name}@khab`] }]),
  );
  const { roster = { fallback: "ops" }, config, isResponding = true, ...others } = options;
  const duty = { type: "duty", calendar: CALENDAR_PATH, ...roster };
  const h = await Harness.started({
    triggers: [HOT],
    notifications: {},
    receivers,
    readText: async () => (typeof text === "string" ? text : text()),
    config: { ...config, receivers: receiversSchema.parse({ ...configured, night: duty }) },
    ...others,
  });
  // The parser is loaded on first use.
  if (isResponding) await vi.waitFor(() => expect(h.alerting.duty.isKnown).toBe(true), 30_000);
  return { h, receivers };
}

type Fixture = Awaited<ReturnType<typeof setUp>>;

/** Runs minute by minute, and returns a line such as "0 eva firing" for each notification. */
async function runUntil(minute: number, { h, receivers }: Fixture, value = 90): Promise<string[]> {
  for (let at = Math.ceil(h.nowS / 60); at <= minute; at++) await h.frame(at * 60, { node1: value });
  const all = [...receivers].flatMap(([name, { attempts }]) =>
    attempts.flatMap(({ createdMs, reports }) => reports.map(({ kind }) => ({ createdMs, text: `${name} ${kind}` }))),
  );
  all.sort((a, b) => a.createdMs - b.createdMs);
  return all.map(({ createdMs, text }) => `${Math.floor((createdMs - START_MS) / MINUTE_MS)} ${text}`);
}

test.each<[string, string, string[]]>([
  ["notifies only the person on duty", createCalendar("eva -60-600"), ["0 eva firing"]],
  ["notifies everyone who is on duty", createCalendar("eva -60-600", "tom -60-600"), ["0 eva firing", "0 tom firing"]],
  [
    "hands open alerts over to the next person on duty",
    createCalendar("eva -60-20", "tom 20-600"),
    ["0 eva firing", "20 tom firing"],
  ],
  ["notifies the fallback while nobody is on duty", createCalendar("eva 60-600"), ["0 ops firing"]],
  [
    "notifies the fallback if a shift's title does not match a receiver",
    createCalendar("Otto -60-600"),
    ["0 ops firing"],
  ],
  ["notifies the fallback if the file is not a calendar", "<html>", ["0 ops firing"]],
])("%s", async (_what, text, expected) => {
  expect(await runUntil(50, await setUp(text))).toEqual(expected);
});

test("people whose shift has ended get the resolution notice but no reminders", async () => {
  const fixture = await setUp(createCalendar("eva -60-20", "tom 20-4000"));
  await runUntil(1_470, fixture);
  expect(await runUntil(1_480, fixture, 20)).toEqual([
    "0 eva firing",
    "20 tom firing",
    "1460 tom reminder",
    "1475 eva ended",
    "1475 tom ended",
  ]);
});

test("notifies everyone rather than no one when there is no fallback", async () => {
  expect(await runUntil(1, await setUp(createCalendar(), { roster: {} }))).toEqual(
    RECEIVER_NAMES.map((name) => `0 ${name} firing`),
  );
});

test("tells the next person on duty who was already notified", async () => {
  const fixture = await setUp(createCalendar("eva -60-20", "tom 20-600"));
  await runUntil(21, fixture);
  const [report] = fixture.receivers.get("tom")?.attempts[0]?.reports ?? [];
  expect(report?.before).toEqual([{ receiver: "eva", agoMs: expect.any(Number), isReached: true }]);
});

test("a roster can escalate to another roster", async () => {
  const { routes } = policySchema.parse({
    routes: [{ notify: ["night"], escalate: [{ after: "15m", notify: ["ops"] }] }],
  });
  const { notify: _, ...hot } = HOT;
  const fixture = await setUp(createCalendar("eva -60-600"), { triggers: [hot], config: { routes } });
  expect(await runUntil(20, fixture)).toEqual(["0 eva firing", "15 ops escalated", "15 eva escalated"]);
});

describe("escalation", () => {
  const { routes } = policySchema.parse({
    routes: [{ notify: ["night"], escalate: [{ after: "15m", notify: ["ops"] }] }],
  });
  const { notify: _, ...hot } = HOT;
  const options = { triggers: [hot], config: { routes }, roster: { fallback: "tom" } };
  const HANDED_OVER = ["0 eva firing", "10 tom firing", "15 ops escalated", "15 tom escalated"];

  test.each([
    ["a change of shift", createCalendar("eva -60-10", "tom 10-600")],
    ["a gap in the roster", createCalendar("eva -60-10")],
  ])("is not postponed by %s", async (_what, text) => {
    expect(await runUntil(30, await setUp(text, options))).toEqual(HANDED_OVER);
  });

  test("is not postponed by an edited calendar", async () => {
    let text = createCalendar("eva -60-600");
    const fixture = await setUp(() => text, options);
    await runUntil(6, fixture);
    text = createCalendar("tom -60-600");
    await runUntil(10, fixture);
    const { alerting, clock } = fixture.h;
    await vi.waitFor(() => expect(alerting.duty.resolveReceiver("night", clock.nowMs())).toEqual(["tom"]));
    expect((await runUntil(30, fixture)).slice(2)).toEqual(HANDED_OVER.slice(2));
  });

  test("is not postponed by a restart after a change of shift", async () => {
    const fixture = await setUp(createCalendar("eva -60-10", "tom 10-600"), options);
    await runUntil(12, fixture);
    const h = await fixture.h.crashAndRestart();
    await vi.waitFor(() => expect(h.alerting.duty.isKnown).toBe(true));
    expect(await runUntil(30, { ...fixture, h })).toEqual(HANDED_OVER);
  });
});

describe("an unreadable calendar", () => {
  const throwStaleHandle = () => {
    throw new Error("ESTALE");
  };

  test("falls back to the last saved copy, even after a restart", async () => {
    let saved = "";
    const save = (text: string) => {
      saved = text;
    };
    const dutyShifts = { load: () => saved, save };
    const first = await setUp(createCalendar("eva -60-600"), { dutyShifts });
    await first.h.alerting.stop();
    const second = await setUp(throwStaleHandle, { dutyShifts });
    expect(await runUntil(1, second)).toEqual(["0 eva firing"]);
    expect(second.h.alerting.health().notes).toContain(
      "duty roster night: its calendar cannot be read: ESTALE; using the last saved copy",
    );
    expect(saved).not.toContain(CALENDAR_PATH);
  });

  test("reports the read error and who will be notified instead", async () => {
    const { h } = await setUp(throwStaleHandle);
    await h.clock.advance(0);
    expect(h.alerting.health().notes).toEqual([
      "duty roster night: its calendar cannot be read: ESTALE",
      expect.stringMatching(/^duty roster night: nobody is on duty from .*; Grate will notify ops$/),
    ]);
  });

  test("delays notifications by at most a few seconds if its server never responds", async () => {
    const fixture = await setUp("", { isResponding: false, readText: () => new Promise(() => {}) });
    expect(await runUntil(2, fixture)).toEqual(["0 ops firing"]);
  });
});
