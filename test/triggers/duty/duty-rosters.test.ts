/** Notifications for the person on duty, in a complete engine with a virtual clock. */

import { describe, expect, test, vi } from "vitest";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { receiversSchema } from "../../../triggers/config.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { calendarOf } from "./calendars.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["night"] };
const FILE = "/etc/grate/oncall.ics";
const NAMES = ["eva", "tom", "ops"];

/** "eva 0-60": title and minutes since the start. */
function calendar(...shifts: readonly string[]): string {
  const timeAt = (minute = "") =>
    new Date(START_MS + Number(minute) * MINUTE_MS).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return calendarOf(
    ...shifts.map((shift) => shift.replace(/(-?\d+)-(\d+)$/, (_, from, until) => `${timeAt(from)} ${timeAt(until)}`)),
  );
}

async function begun(
  text: string | (() => string),
  options: Partial<HarnessOptions> & { readonly roster?: object; readonly isAnswering?: boolean } = {},
) {
  const receivers = new Map(NAMES.map((name) => [name, new TestReceiver([name])]));
  const configured = Object.fromEntries(
    NAMES.map((name) => [name, { type: "sendmail", from: "grate@khab", to: [`${name}@khab`] }]),
  );
  const { roster = { fallback: "ops" }, config, isAnswering = true, ...others } = options;
  const duty = { type: "duty", calendar: FILE, ...roster };
  const h = await Harness.started({
    triggers: [HOT],
    notifications: {},
    receivers,
    readText: async () => (typeof text === "string" ? text : text()),
    config: { ...config, receivers: receiversSchema.parse({ ...configured, night: duty }) },
    ...others,
  });
  // The parser is loaded on first use.
  if (isAnswering) await vi.waitFor(() => expect(h.alerting.duty.isKnown).toBe(true), 30_000);
  return { h, receivers };
}

type World = Awaited<ReturnType<typeof begun>>;

/** Runs minute by minute. @returns "0 eva firing" for each notification */
async function until(minute: number, { h, receivers }: World, value = 90): Promise<string[]> {
  for (let at = Math.ceil(h.nowS / 60); at <= minute; at++) await h.frame(at * 60, { node1: value });
  const all = [...receivers].flatMap(([name, { attempts }]) =>
    attempts.flatMap(({ createdMs, reports }) => reports.map(({ kind }) => ({ createdMs, text: `${name} ${kind}` }))),
  );
  all.sort((a, b) => a.createdMs - b.createdMs);
  return all.map(({ createdMs, text }) => `${Math.floor((createdMs - START_MS) / MINUTE_MS)} ${text}`);
}

test.each<[string, string, string[]]>([
  ["the person on duty is notified, and nobody else", calendar("eva -60-600"), ["0 eva firing"]],
  ["everybody on duty is notified", calendar("eva -60-600", "tom -60-600"), ["0 eva firing", "0 tom firing"]],
  ["the next person takes over open alerts", calendar("eva -60-20", "tom 20-600"), ["0 eva firing", "20 tom firing"]],
  ["while nobody is on duty, the fallback is notified", calendar("eva 60-600"), ["0 ops firing"]],
  ["the fallback is notified if a title is not a receiver", calendar("Otto -60-600"), ["0 ops firing"]],
  ["the fallback is notified if the file is not a calendar", "<html>", ["0 ops firing"]],
])("%s", async (_what, text, told) => {
  expect(await until(50, await begun(text))).toEqual(told);
});

test("people who were on duty are notified of the end, and get no reminders", async () => {
  const world = await begun(calendar("eva -60-20", "tom 20-4000"));
  await until(1_470, world);
  expect(await until(1_480, world, 20)).toEqual([
    "0 eva firing",
    "20 tom firing",
    "1460 tom reminder",
    "1475 eva ended",
    "1475 tom ended",
  ]);
});

test("without a fallback, everybody is notified rather than nobody", async () => {
  expect(await until(1, await begun(calendar(), { roster: {} }))).toEqual(NAMES.map((name) => `0 ${name} firing`));
});

test("the next person learns who was notified before", async () => {
  const world = await begun(calendar("eva -60-20", "tom 20-600"));
  await until(21, world);
  const [report] = world.receivers.get("tom")?.attempts[0]?.reports ?? [];
  expect(report?.before).toEqual([{ receiver: "eva", agoMs: expect.any(Number), isReached: true }]);
});

test("a roster can escalate to another one", async () => {
  const { routes } = policySchema.parse({
    routes: [{ notify: ["night"], escalate: [{ after: "15m", notify: ["ops"] }] }],
  });
  const { notify: _, ...hot } = HOT;
  const world = await begun(calendar("eva -60-600"), { triggers: [hot], config: { routes } });
  expect(await until(20, world)).toEqual(["0 eva firing", "15 ops escalated", "15 eva escalated"]);
});

describe("a calendar that cannot be read", () => {
  const broken = () => {
    throw new Error("ESTALE");
  };

  test("leaves the last copy in use, even after a restart", async () => {
    let kept = "";
    const save = (text: string) => {
      kept = text;
    };
    const dutyShifts = { load: () => kept, save };
    const first = await begun(calendar("eva -60-600"), { dutyShifts });
    await first.h.alerting.stop();
    const second = await begun(broken, { dutyShifts });
    expect(await until(1, second)).toEqual(["0 eva firing"]);
    expect(second.h.alerting.health().notes).toContain(
      "duty roster night: its calendar cannot be read: ESTALE; its last copy is used",
    );
    expect(kept).not.toContain(FILE);
  });

  test("is reported, together with who is notified instead", async () => {
    const { h } = await begun(broken);
    await h.clock.advance(0);
    expect(h.alerting.health().notes).toEqual([
      "duty roster night: its calendar cannot be read: ESTALE",
      expect.stringMatching(/^duty roster night: nobody is on duty from .*; then Grate notifies ops$/),
    ]);
  });

  test("delays notifications by a few seconds at most if it never answers", async () => {
    const world = await begun("", { isAnswering: false, readText: () => new Promise(() => {}) });
    expect(await until(2, world)).toEqual(["0 ops firing"]);
  });
});
