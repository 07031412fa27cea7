/** Who is notified of what, which commands run, and what a crash leaves behind: a short test for each promise. */

import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { triggersSchema } from "../../../triggers/config.js";
import { Calendar } from "../../../triggers/policy/calendar.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const FIRST = "firing hot node1";

/**
 * A story, one step after another: "5:90,20" is a frame at minute 5 with metric x of node1 and node2, "0-5:90" one per minute,
 * "silence" an hour for node1, "ack" an acknowledgement, "kill" a crash, "kill:9" a crash with a restart at minute 9.
 */
async function played(story: string, options: Partial<HarnessOptions> = {}): Promise<Harness> {
  let h = await Harness.started({ triggers: [HOT], notifications: {}, ...options });
  for (const step of story.split(" ")) {
    const [what = "", details = ""] = step.split(":");
    if (what === "silence") {
      h.alerting.reporting.operations.silence({ hosts: ["node1"], forMs: HOUR_MS, why: "new fan" }, "eva");
    } else if (what === "ack") {
      const { id = "", version } = h.alerting.reporting.incidents()[0] ?? {};
      h.alerting.reporting.operations.acknowledge({ incident: id, version }, "eva");
    } else if (what === "kill") {
      h = await h.killed(details === "" ? {} : { startMs: START_MS + Number(details) * 60_000 });
    } else {
      const values = Object.fromEntries(details.split(",").map((value, i) => [`node${i + 1}`, Number(value)]));
      const [from = 0, to = from] = what.split("-").map(Number);
      for (let minute = from; minute <= to; minute++) await h.frame(minute * 60, values);
    }
  }
  return h;
}

/** Up and down, with a period of two minutes. */
const swings = (count: number) => Array.from({ length: count }, (_, i) => `${2 * i}:90 ${2 * i + 1}:20`).join(" ");

test.each<[string, string, string[]]>([
  ["S8: an alert that comes and goes is reported as flapping once", swings(20), [FIRST, "flapping hot node1"]],
  ["S8: flapping ends after an hour of calm", `${swings(20)} 120:20`, [FIRST, "flapping hot node1", "ended hot node1"]],
  [
    "S8: a problem that stays after flapping is already known",
    `${swings(20)} 60:90 300:90`,
    [FIRST, "flapping hot node1"],
  ],
  [
    "S8: an alert that returns after hours is the same, and over after a pause twice as long",
    "0:90 10:20 16:20 310:90 320:20 900:20 930:20",
    [FIRST, "ended hot node1", "flapping hot node1", "ended hot node1"],
  ],
  [
    "S8: a flapping host does not hide others",
    "0:90,20,20 5:20 11:20 60:90 62:90,90,20 75:90,90,20",
    [FIRST, "ended hot node1", "flapping hot node1", "firing hot node2"],
  ],
  ["S9: an alert that ends during the silence is not reported", "0:20 silence 5:90 30:20 70:20", []],
  ["S9: an alert that outlasts the silence is reported", "0:20 silence 5:90 59:90 61:90", [FIRST]],
  [
    "S9: receivers that know about an alert are notified of its end, silenced or not",
    "0:90 1:90 silence 5:20 11:20",
    [FIRST, "ended hot node1"],
  ],
  [
    "S11: later alerts are reported after five minutes",
    "0:90,20 1:90,90 5:90,90 6:90,90",
    [FIRST, "growing hot node2,node1"],
  ],
  ["S11: reminders do not wait for later alerts", "0:90 1:90 1439:90 1442:90", [FIRST, "reminder hot node1"]],
  ["S11: an acknowledgement ends the reminders", "0:90 1:90 1400:90 ack 2800:90", [FIRST]],
  ["S11: for a day if the incident is critical", "0:90 1:90 ack 1442:90", [FIRST, "reminder hot node1"]],
  [
    "S11: a host that fires again stays acknowledged",
    "0:90 1:90 ack 2:20 9:20 10:90 1440:90",
    [FIRST, "ended hot node1"],
  ],
  ["S12: nothing new", "0:90 1:90 1400:90", [FIRST]],
  ["S12: one of two has ended", "0:90,90 1:90,90 2:90,20 600:90,20", ["firing hot node1,node2"]],
  ["S12: all have ended", "0:90,90 1:90,90 2:20,20 9:20,20", ["firing hot node1,node2", "ended hot node1,node2"]],
  ["S12: over before anybody was notified", "0:90 0.3:20 60:20", []],
  ["S13: delivered notifications are not sent again", "0:90 1:90 kill 2:90 60:90", [FIRST]],
  ["S15: a silence survives", "0:20 silence kill 5:90 59:90", []],
  ["S15: an acknowledgement survives", "0:90 1:90 1400:90 ack kill 2800:90", [FIRST]],
  [
    "S15: the end is reported to those who know about the beginning",
    "0:90 1:90 kill 2:20 9:20",
    [FIRST, "ended hot node1"],
  ],
  [
    "S15: flapping is remembered after a crash",
    `${swings(10)} kill 20:90 21:20 22:90 23:20`,
    [FIRST, "flapping hot node1"],
  ],
])("%s", async (_what, story, notified) => {
  expect((await played(story)).ops.notified).toEqual(notified);
});

describe("S10: causes and consequences", () => {
  const causes = (name: string, more: object = {}) => ({
    triggers: [{ ...HOT, name, when: "x > 80", ...more }, HOT],
  });
  test.each<[string, string, object, string[]]>([
    [
      "a cause hides alerts on its own host, and no others",
      "0:90,75 1:90,75",
      {},
      ["firing host-down node1", "firing hot node2"],
    ],
    ["a pending cause does not", "0-1:90", { for: "5m" }, [FIRST]],
    ["the cause is remembered after a crash", "0:90 1:90 kill 2:90 60:90", {}, ["firing host-down node1"]],
    ["alerts that outlast the cause are reported", "0:90 1:90 2:75 3:75", {}, ["firing host-down node1", FIRST]],
  ])("%s", async (_what, story, more, notified) => {
    expect((await played(story, causes("host-down", more))).ops.notified).toEqual(notified);
  });

  test("many-hosts-down is a cause too, and not hidden itself", async () => {
    const { ops } = await played("0:90,75 1:90,75", causes("many-hosts-down"));
    expect(ops.notified).toEqual(["firing many-hosts-down node1", "firing hot node2"]);
  });
});

test("S11: people see when the next notification is due", async () => {
  const h = await played("0:90");
  expect(h.alerting.reporting.incidents()[0]?.next).toEqual({
    receiver: "ops",
    kind: "firing",
    atMs: START_MS + 30_000,
  });
});

test("S13, S14: after a crash in the middle, an email is sent again with the same id, and no command runs again", async () => {
  const triggers = [{ ...HOT, run: ["drain"] }];
  const h = await Harness.started({ triggers, notifications: {}, commands: { drain: { run: ["/bin/drain"] } } });
  h.programs.endAtOnce = false;
  h.ops.answer = () => new Promise(() => {});
  await h.frame(0, { node1: 90 });
  await h.frame(60, { node1: 90 });
  const next = await h.killed();
  await next.frame(120, { node1: 90 });
  expect(new Set(h.ops.attempts.map(({ id }) => id)).size).toBe(1);
  expect([h.ops.attempts.length, h.programs.started.length]).toEqual([2, 1]);
  expect(next.events.at(-1)).toBe("command-unknown hot node1");
});

test("S15: a crash changes nothing that people see", async () => {
  const h = await played(`${swings(5)} 10:90,90 ack silence`);
  const seen = ({ alerting }: Harness) => [
    alerting.reporting.incidents(),
    alerting.reporting.silences(),
    alerting.alerts(),
    alerting.store.states.events.newest(1_000),
  ];
  const before = seen(h);
  expect(seen(await h.killed())).toEqual(before);
});

test.each<[string, string, string[]]>([
  ["an outage does not count", "0-2:90 kill:20 20-22:90", ["pending hot node1"]],
  ["the time before it does", "0-2:90 kill:20 20-23:90", [FIRST]],
  ["a firing alert continues", "0-5:90 kill:20 20:90", [FIRST]],
])("S16: if a condition must hold for five minutes, %s", async (_what, story, alerts) => {
  expect((await played(story, { triggers: [{ ...HOT, for: "5m" }] })).alerts).toEqual(alerts);
});

describe("commands", () => {
  const draining = { triggers: [{ ...HOT, run: ["drain"] }], commands: { drain: { run: ["/bin/drain", "{{host}}"] } } };

  test("S20: a common cause drains only five of many hosts", async () => {
    const { programs, ops } = await played("0:90,90,90,90,90,90,90 1:90", draining);
    expect(programs.started.map(({ argv }) => argv[1])).toEqual(["node1", "node2", "node3", "node4", "node5"]);
    expect(ops.notified).toEqual(["firing hot node1,node2,node3,node4,node5,node6,node7"]);
    expect(ops.attempts[0]?.reports[0]?.problems).toMatchObject([{ command: "drain", hosts: "node[6-7]" }]);
  });

  test("S21: the notification contains the outcome of commands", async () => {
    const { ops } = await played("0:90 1:90", draining);
    expect(ops.attempts[0]?.reports[0]?.commands).toEqual(["drain: done on node1"]);
  });
});

test.each<[string, string, number, string, string | undefined]>([
  ["includes its start", "0 22 * * *", 9, "2026-01-10T22:00+01:00", "2026-01-11T07:00+01:00"],
  ["excludes its end", "0 22 * * *", 9, "2026-01-11T07:00+01:00", undefined],
  [
    "skipped by daylight saving time begins an hour later",
    "30 2 * * *",
    1,
    "2026-03-29T03:45+02:00",
    "2026-03-29T04:30+02:00",
  ],
  ["in a repeated hour happens only once", "30 2 * * *", 1, "2026-10-25T02:45+01:00", undefined],
  ["keeps its length when the clocks change", "0 22 * * *", 9, "2026-03-29T07:30+02:00", "2026-03-29T08:00+02:00"],
  ["on a day that the month does not have is skipped", "0 0 31 * *", 24, "2026-03-01T12:00+01:00", undefined],
])("S22: a recurring time %s", (_what, at, hours, time, until) => {
  const calendar = new Calendar({ at, durationMs: hours * HOUR_MS, timezone: "Europe/Berlin" });
  expect(calendar.activeUntilMs(Date.parse(time))).toBe(until === undefined ? undefined : Date.parse(until));
});

describe("S23: a description", () => {
  test("that cannot be parsed is a configuration error", () => {
    expect(() => triggersSchema.parse([{ ...HOT, description: "{{ $labels.host" }])).toThrow("not closed");
  });

  test("that cannot be filled in does not prevent a notification", async () => {
    const { ops } = await played("0:90 1:90", { triggers: [{ ...HOT, description: '{{ query "up[5m]" }}' }] });
    expect(ops.attempts[0]?.reports[0]?.items[0]?.description).toMatch(/^the description cannot be evaluated: /);
  });
});

test("S24: alerts about a failing collector cannot be silenced", async () => {
  const h = await played("0:20", { triggers: [], builtIn: {} });
  h.own.others = () => [{ labels: { collector: "head1" }, metric: "alert_journal_failing", value: 1 }];
  h.alerting.reporting.operations.silence({ triggers: ["*"], forMs: HOUR_MS, why: "quiet", isConfirmed: true }, "eva");
  for (const atS of [30, 45, 90]) await h.frame(atS, { node1: 20 });
  expect(h.ops.notified).toEqual(["firing collector-journal collector head1"]);
});
