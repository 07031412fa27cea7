/** Tests who is notified of what, which commands run, and what survives a crash. Each guarantee has a short test. */

import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { triggersSchema } from "../../../triggers/config.js";
import { Calendar } from "../../../triggers/policy/calendar.js";
import { inhibitSchema, maintenanceSchema } from "../../../triggers/policy/config.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const FIRST = "firing hot node1";

/**
 * Plays a scenario step by step: "5:90,20" is a frame at minute 5 with metric x of node1 and node2, "0-5:90" one frame
 * per minute, "silence" a one-hour silence for node1, "ack" an acknowledgement, "kill" a crash, and "kill:9" a crash
 * with a restart at minute 9.
 */
async function playScenario(scenario: string, options: Partial<HarnessOptions> = {}): Promise<Harness> {
  let h = await Harness.started({ triggers: [HOT], notifications: {}, ...options });
  for (const step of scenario.split(" ")) {
    const [what = "", details = ""] = step.split(":");
    if (what === "silence") {
      h.alerting.reporting.operations.silence({ hosts: ["node1"], forMs: HOUR_MS, why: "new fan" }, "eva");
    } else if (what === "ack") {
      const { id = "", version } = h.alerting.reporting.incidents()[0] ?? {};
      h.alerting.reporting.operations.acknowledge({ incident: id, version }, "eva");
    } else if (what === "kill") {
      h = await h.crashAndRestart(details === "" ? {} : { startMs: START_MS + Number(details) * 60_000 });
    } else {
      const values = Object.fromEntries(details.split(",").map((value, i) => [`node${i + 1}`, Number(value)]));
      const [from = 0, to = from] = what.split("-").map(Number);
      for (let minute = from; minute <= to; minute++) await h.frame(minute * 60, values);
    }
  }
  return h;
}

/** Returns scenario steps in which the value oscillates with a period of two minutes. */
const createOscillatingSteps = (count: number) =>
  Array.from({ length: count }, (_, i) => `${2 * i}:90 ${2 * i + 1}:20`).join(" ");

test.each<[string, string, string[]]>([
  [
    "S8: an alert that repeatedly fires and resolves is reported as flapping once",
    createOscillatingSteps(20),
    [FIRST, "flapping hot node1"],
  ],
  [
    "S8: flapping ends after a quiet hour",
    `${createOscillatingSteps(20)} 120:20`,
    [FIRST, "flapping hot node1", "ended hot node1"],
  ],
  [
    "S8: an alert that keeps firing after flapping is not reported again",
    `${createOscillatingSteps(20)} 60:90 300:90`,
    [FIRST, "flapping hot node1"],
  ],
  [
    "S8: an alert that returns hours later counts as flapping, and resolves after twice that gap",
    "0:90 10:20 16:20 310:90 320:20 900:20 930:20",
    [FIRST, "ended hot node1", "flapping hot node1", "ended hot node1"],
  ],
  [
    "S8: a flapping host does not mask other hosts",
    "0:90,20,20 5:20 11:20 60:90 62:90,90,20 75:90,90,20",
    [FIRST, "ended hot node1", "flapping hot node1", "firing hot node2"],
  ],
  ["S9: an alert that ends during the silence is not reported", "0:20 silence 5:90 30:20 70:20", []],
  ["S9: an alert that outlasts the silence is reported", "0:20 silence 5:90 59:90 61:90", [FIRST]],
  [
    "S9: receivers that were notified of an alert get its resolution even if it is silenced",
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
  [
    "S11: an acknowledgement lasts a day if the incident is critical",
    "0:90 1:90 ack 1442:90",
    [FIRST, "reminder hot node1"],
  ],
  [
    "S11: a host that fires again stays acknowledged",
    "0:90 1:90 ack 2:20 9:20 10:90 1440:90",
    [FIRST, "ended hot node1"],
  ],
  ["S12: nothing is sent if nothing has changed", "0:90 1:90 1400:90", [FIRST]],
  [
    "S12: no resolution is sent when only one of two alerts resolves",
    "0:90,90 1:90,90 2:90,20 600:90,20",
    ["firing hot node1,node2"],
  ],
  [
    "S12: the resolution is sent once all alerts have resolved",
    "0:90,90 1:90,90 2:20,20 9:20,20",
    ["firing hot node1,node2", "ended hot node1,node2"],
  ],
  ["S12: an alert that ends before anybody was notified is not reported", "0:90 0.3:20 60:20", []],
  ["S13: delivered notifications are not sent again", "0:90 1:90 kill 2:90 60:90", [FIRST]],
  ["S15: a silence survives a crash", "0:20 silence kill 5:90 59:90", []],
  ["S15: an acknowledgement survives a crash", "0:90 1:90 1400:90 ack kill 2800:90", [FIRST]],
  [
    "S15: the resolution is sent to receivers that were notified before the crash",
    "0:90 1:90 kill 2:20 9:20",
    [FIRST, "ended hot node1"],
  ],
  [
    "S15: the flapping state survives a crash",
    `${createOscillatingSteps(10)} kill 20:90 21:20 22:90 23:20`,
    [FIRST, "flapping hot node1"],
  ],
])("%s", async (_what, scenario, notified) => {
  expect((await playScenario(scenario)).ops.notified).toEqual(notified);
});

describe("S10: causes and consequences", () => {
  const createCauseOptions = (name: string, overrides: object = {}) => ({
    triggers: [{ ...HOT, name, when: "x > 80", ...overrides }, HOT],
  });
  test.each<[string, string, object, string[]]>([
    [
      "a cause suppresses alerts only on its own host",
      "0:90,75 1:90,75",
      {},
      ["firing host-down node1", "firing hot node2"],
    ],
    ["a pending cause does not suppress alerts", "0-1:90", { for: "5m" }, [FIRST]],
    ["the cause survives a crash", "0:90 1:90 kill 2:90 60:90", {}, ["firing host-down node1"]],
    ["alerts that outlast the cause are reported", "0:90 1:90 2:75 3:75", {}, ["firing host-down node1", FIRST]],
  ])("%s", async (_what, scenario, overrides, notified) => {
    expect((await playScenario(scenario, createCauseOptions("host-down", overrides))).ops.notified).toEqual(notified);
  });

  test("many-hosts-down also acts as a cause, and is never suppressed itself", async () => {
    const { ops } = await playScenario("0:90,75 1:90,75", createCauseOptions("many-hosts-down"));
    expect(ops.notified).toEqual(["firing many-hosts-down node1", "firing hot node2"]);
  });
});

test("S11: users can see when the next notification is due", async () => {
  const h = await playScenario("0:90");
  expect(h.alerting.reporting.incidents()[0]?.next).toEqual({
    receiver: "ops",
    kind: "firing",
    atMs: START_MS + 30_000,
  });
});

test("S13, S14: after a crash mid-delivery, an email is resent with the same id, and no command runs again", async () => {
  const triggers = [{ ...HOT, run: ["drain"] }];
  const h = await Harness.started({ triggers, notifications: {}, commands: { drain: { run: ["/bin/drain"] } } });
  h.programs.exitsImmediately = false;
  h.ops.respond = () => new Promise(() => {});
  await h.frame(0, { node1: 90 });
  await h.frame(60, { node1: 90 });
  const next = await h.crashAndRestart();
  await next.frame(120, { node1: 90 });
  expect(new Set(h.ops.attempts.map(({ id }) => id)).size).toBe(1);
  expect([h.ops.attempts.length, h.programs.started.length]).toEqual([2, 1]);
  expect(next.events.at(-1)).toBe("command-unknown hot node1");
});

test("S15: a crash does not change any user-visible state", async () => {
  const h = await playScenario(`${createOscillatingSteps(5)} 10:90,90 ack silence`);
  const getVisibleState = ({ alerting }: Harness) => [
    alerting.reporting.incidents(),
    alerting.reporting.silences(),
    alerting.alerts(),
    alerting.store.states.events.newest(1_000),
  ];
  const before = getVisibleState(h);
  expect(getVisibleState(await h.crashAndRestart())).toEqual(before);
});

test.each<[string, string, string[]]>([
  ["collector downtime does not count towards it", "0-2:90 kill:20 20-22:90", ["pending hot node1"]],
  ["time before the downtime counts towards it", "0-2:90 kill:20 20-23:90", [FIRST]],
  ["a firing alert keeps firing after downtime", "0-5:90 kill:20 20:90", [FIRST]],
])("S16: with a `for` duration of five minutes, %s", async (_what, scenario, alerts) => {
  expect((await playScenario(scenario, { triggers: [{ ...HOT, for: "5m" }] })).alerts).toEqual(alerts);
});

describe("commands", () => {
  const draining = { triggers: [{ ...HOT, run: ["drain"] }], commands: { drain: { run: ["/bin/drain", "{{host}}"] } } };

  test("S20: only five hosts are drained when many fail for the same reason", async () => {
    const { programs, ops } = await playScenario("0:90,90,90,90,90,90,90 1:90", draining);
    expect(programs.started.map(({ argv }) => argv[1])).toEqual(["node1", "node2", "node3", "node4", "node5"]);
    expect(ops.notified).toEqual(["firing hot node1,node2,node3,node4,node5,node6,node7"]);
    expect(ops.attempts[0]?.reports[0]?.problems).toMatchObject([{ command: "drain", hosts: "node[6-7]" }]);
  });

  test("S21: the notification contains the outcome of commands", async () => {
    const { ops } = await playScenario("0:90 1:90", draining);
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
])("S22: a recurring period %s", (_what, at, hours, time, until) => {
  const calendar = new Calendar({ at, durationMs: hours * HOUR_MS, timezone: "Europe/Berlin" });
  expect(calendar.getPeriodEndMs(Date.parse(time))).toBe(until === undefined ? undefined : Date.parse(until));
});

describe("S23: a description", () => {
  test("that cannot be parsed is a configuration error", () => {
    expect(() => triggersSchema.parse([{ ...HOT, description: "{{ $labels.host" }])).toThrow("not closed");
  });

  test("that fails to render does not prevent the notification", async () => {
    const { ops } = await playScenario("0:90 1:90", { triggers: [{ ...HOT, description: '{{ query "up[5m]" }}' }] });
    expect(ops.attempts[0]?.reports[0]?.items[0]?.description).toMatch(/^the description cannot be evaluated: /);
  });
});

describe("S24: alerts about a failing collector", () => {
  const FIRING = ["firing collector-journal collector head1"];
  const REQUEST = { forMs: HOUR_MS, why: "quiet", isConfirmed: true };

  async function failCollector(options: Partial<HarnessOptions> = {}, prepare?: (h: Harness) => void) {
    const h = await playScenario("0:20", { triggers: [], builtIn: {}, ...options });
    h.own.others = () => [{ labels: { collector: "head1" }, metric: "alert_journal_failing", value: 1 }];
    prepare?.(h);
    for (const atS of [30, 45, 90]) await h.frame(atS, { node1: 20 });
    return h;
  }

  test("are not covered by a silence for everything", async () => {
    const request = { ...REQUEST, triggers: ["*"] };
    const h = await failCollector({}, ({ alerting }) => alerting.reporting.operations.silence(request, "eva"));
    expect(h.ops.notified).toEqual(FIRING);
    expect(h.alerting.reporting.operations.preview(request, "eva").alerts).toEqual([]);
  });

  test("are not inhibited by another alert", async () => {
    const inhibit = inhibitSchema.parse([{ by: ["warm"], suppresses: ["*"], equal: ["site"] }]);
    const triggers = [{ ...HOT, name: "warm", when: "x > 10" }];
    expect((await failCollector({ triggers, config: { inhibit } })).ops.notified).toEqual(
      expect.arrayContaining([...FIRING, expect.stringContaining("firing warm")]),
    );
  });

  test("are reported even if they are acknowledged before the first notification", async () => {
    const h = await playScenario("0:20", { triggers: [], builtIn: {} });
    h.own.others = () => [{ labels: { collector: "head1" }, metric: "alert_journal_failing", value: 1 }];
    await h.frame(30, { node1: 20 });
    const [incident] = h.alerting.reporting.incidents();
    h.alerting.reporting.operations.acknowledge({ incident: incident?.id, version: incident?.version }, "eva");
    expect(h.ops.notified).toEqual([]);
    for (const atS of [45, 90]) await h.frame(atS, { node1: 20 });
    expect(h.ops.notified).toEqual(FIRING);
  });

  test("do not prevent silences for other triggers", async () => {
    const { operations } = (await failCollector()).alerting.reporting;
    expect(operations.silence({ ...REQUEST, triggers: ["host-down"] }, "eva").silence.what).toBe("trigger host-down");
  });

  test("are not covered by recurring maintenance for everything", async () => {
    const maintenance = maintenanceSchema.parse([{ at: "0 * * * *", for: "2h", why: "always" }]);
    expect((await failCollector({ config: { maintenance } })).ops.notified).toEqual(FIRING);
  });

  test.each([
    { triggers: ["collector-journal"] },
    { triggers: ["host-down", "collector-j*"], kind: "maintenance" },
    { labels: { collector: "head1" } },
  ])("cannot be silenced with %j", async (filter) => {
    const { operations } = (await failCollector()).alerting.reporting;
    const message = "alerts about the collector itself cannot be silenced";
    expect(() => operations.silence({ ...REQUEST, ...filter }, "eva")).toThrow(message);
    expect(() => operations.preview({ ...REQUEST, ...filter }, "eva")).toThrow(message);
  });
});
