/** Tests escalation of unacknowledged alerts, using a virtual clock. */
import { describe, expect, test, vi } from "vitest";
import { formatNotifications } from "../../../cli/terminal/incidents.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { receiversSchema } from "../../../triggers/config.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { policySchema } from "../../../triggers/policy/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { decodeQuotedPrintable, type Mail, MailServer, stopMailServers } from "../notify/mail-server.js";
import { deferAll, Harness, type HarnessOptions, rejectAll, START_MS, TestReceiver } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical" };
const ESCALATE = [
  { after: "15m", notify: ["second"] },
  { after: "1h", notify: ["boss"] },
];
const NAMES = ["first", "second", "boss", "log"];

const parseRoutes = (...all: readonly object[]) => ({ routes: policySchema.parse({ routes: all }).routes });

interface Scenario {
  readonly h: Harness;
  readonly receivers: ReadonlyMap<string, TestReceiver>;
  /** One entry per notification, such as "15 second escalated": the minute, the receiver and the kind. */
  readonly notified: string[];
}

/**
 * Plays a scenario step by step. "20" advances to that minute, with node1 at 90 unless "cold" or "hot" changes that;
 * "both" makes node2 hot as well, and "early" does so from the start. After "deaf:first", that receiver defers all notifications; after "gone:first", it
 * rejects them permanently; and after "hears:first", it accepts them again.
 */
async function playScenario(script: string, options: Partial<HarnessOptions> = {}): Promise<Scenario> {
  const receivers = new Map(NAMES.map((name) => [name, new TestReceiver([name])]));
  const accepting = new TestReceiver().respond;
  let h = await Harness.started({
    triggers: [HOT],
    notifications: {},
    receivers,
    config: parseRoutes({ notify: ["first"], escalate: ESCALATE }),
    ...options,
  });
  const values: Record<string, number> = { node1: 90, node2: script.startsWith("early") ? 90 : 20 };
  let minute = 0;
  await h.frame(0, values);
  for (const step of script.split(" ")) {
    const [what = "", detail = ""] = step.split(":");
    const { operations } = h.alerting.reporting;
    const [{ id, version } = { id: "", version: 0 }] = h.alerting.reporting.incidents();
    const receiver = receivers.get(detail);
    if (what === "ack")
      operations.acknowledge({ incident: id, version, forMs: Number(detail || 1_440) * 60_000 }, "eva");
    else if (what === "undo") operations.withdrawAcknowledgement({ incident: id }, "eva");
    else if (what === "silence")
      operations.silence({ hosts: ["node1"], forMs: Number(detail) * 60_000, why: "fan" }, "eva");
    else if (what === "kill") h = await h.crashAndRestart({ receivers });
    else if (what === "reroute")
      h = await h.crashAndRestart({ receivers, config: parseRoutes({ notify: ["log"], escalate: ESCALATE }) });
    else if (what === "cold" || what === "hot") values["node1"] = what === "hot" ? 90 : 20;
    else if (what === "both" || what === "early") values["node2"] = 90;
    else if (receiver !== undefined)
      receiver.respond = { deaf: deferAll, gone: rejectAll, hears: accepting }[what] ?? accepting;
    else while (minute < Number(what)) await h.frame(++minute * 60, values);
  }
  const notified = [...receivers].flatMap(([name, { attempts }]) => {
    // Retries are left out. A late one has a new time, and a new id if it was merged with later notifications.
    const onTime = attempts.filter(({ reports }) => !reports[0]?.notes?.[0]?.startsWith("This notification is late"));
    const created = new Map(onTime.map((notification) => [notification.id, notification]));
    return [...created.values()].flatMap(({ createdMs, reports }) =>
      reports.map(({ kind }) => ({ minute: Math.floor((createdMs - START_MS) / 60_000), text: `${name} ${kind}` })),
    );
  });
  notified.sort((a, b) => a.minute - b.minute);
  return { h, receivers, notified: notified.map((entry) => `${entry.minute} ${entry.text}`) };
}

const FIRST = "0 first firing";
const SECOND = ["15 first escalated", "15 second escalated"];
const BOSS = ["60 first escalated", "60 second escalated", "60 boss escalated"];

test.each<[string, string, string[]]>([
  ["escalates through every step if nobody responds", "300", [FIRST, ...SECOND, ...BOSS]],
  ["a timely acknowledgement prevents escalation", "14 ack 300", [FIRST]],
  [
    "notifies everyone when the second person acknowledges",
    "30 ack 300",
    [FIRST, ...SECOND, "30 first acknowledged", "30 second acknowledged"],
  ],
  ["an alert that resolves in time is not escalated", "10 cold 300", [FIRST, "16 first ended"]],
  ["notifies everyone when the alert resolves", "20 cold 300", [FIRST, ...SECOND, "26 first ended", "26 second ended"]],
  ["an acknowledgement that was undone has no effect", "14 ack undo 59", [FIRST, ...SECOND]],
  ["restarts the escalation delay when an acknowledgement expires", "5 ack:60 79", [FIRST, "65 first reminder"]],
  [
    "escalation resumes when an acknowledgement expires",
    "5 ack:60 81",
    [FIRST, "65 first reminder", "80 first escalated", "80 second escalated"],
  ],
  ["a silence works like an acknowledgement", "5 silence:60 79", [FIRST, "65 first reminder"]],
  ["a restart does not affect escalation", "10 kill 16 kill 59", [FIRST, ...SECOND]],
  [
    "a host that joins after the acknowledgement is escalated separately",
    "5 ack 6 both 23",
    [FIRST, "7 first growing", "22 first escalated", "22 second escalated"],
  ],
  [
    "escalation starts over when a resolved alert fires again",
    "5 cold 20 hot 34",
    [FIRST, "11 first ended", "21 first flapping"],
  ],
])("%s", async (_what, script, expected) => {
  expect((await playScenario(script)).notified).toEqual(expected);
});

test.each<[string, string]>([
  ["another host joins", "6 both 16"],
  ["the problem moves to another host", "6 both 8 cold 16"],
  ["the problem moves to another host after a short pause", "6 cold 7 both 16"],
  ["the alert clears briefly", "6 cold 8 hot 16"],
  ["a silence for another host expires", "early 5 silence:5 16"],
  ["a reload replaces the first receiver", "10 reroute 16"],
])("escalates on time although %s", async (_what, script) => {
  expect((await playScenario(script)).notified).toContain("15 second escalated");
});

test("escalates on time although reminders are sent", async () => {
  expect((await playScenario("16", { notifications: { repeat: "4m" } })).notified).toContain("15 second escalated");
});

test("escalates on time although a higher severity moves the alert to another route", async () => {
  const triggers = [
    { ...WARNING, name: "host-down" },
    { ...HOT, for: "5m" },
  ];
  const config = parseRoutes(
    { match: { severity: "critical" }, notify: ["log"], escalate: ESCALATE },
    { notify: ["first"], escalate: ESCALATE },
  );
  const { notified } = await playScenario("16", { triggers, config });
  expect(notified).toEqual([FIRST, "5 log firing", "15 second escalated", "15 log escalated"]);
});

test("does not measure the delay from an alert that was acknowledged and has ended", async () => {
  const { notified } = await playScenario("5 ack 6 both 8 cold 23");
  expect(notified.filter((entry) => entry.includes("second"))).toEqual(["22 second escalated"]);
});

test("announces and explains a second escalation to someone who knows only the acknowledged alerts", async () => {
  const { h } = await playScenario("20 ack 21 both 25");
  expect(h.alerting.reporting.incidents()[0]?.next).toMatchObject({ receiver: "second", kind: "escalated" });
  const { notified, receivers } = await playScenario("20 ack 21 both 45");
  expect(notified.slice(-2)).toEqual(["22 first growing", "37 second escalated"]);
  const last = receivers.get("second")?.attempts.at(-1) as Notification;
  expect(formatNotification(last, { timezone: "UTC", link: "" }).body).toContain(
    "Nobody has acknowledged it: first was notified 15m ago.",
  );
});

test("a step that repeats an unreachable receiver does not block the next step", async () => {
  const config = parseRoutes({ notify: ["first"], escalate: [{ after: "15m", notify: ["first"] }, ESCALATE[1]] });
  expect((await playScenario("deaf:first 5", { config })).notified).toContain("2 boss escalated");
});

test("a late delivery to the first receiver does not postpone later steps", async () => {
  expect((await playScenario("deaf:first 30 hears:first 63")).notified).toContain("62 boss escalated");
});

describe("while nobody can be reached", () => {
  test.each<[string, string, string[]]>([
    ["escalates to the next step after two minutes", "deaf:first 59", [FIRST, "2 second escalated"]],
    [
      "also escalates if the receiver permanently rejects notifications",
      "gone:first 59",
      [FIRST, "2 first escalated", "2 second escalated"],
    ],
    [
      "escalates again after two more minutes if the second step is unreachable too",
      "deaf:first deaf:second 10",
      [FIRST, "2 second escalated", "4 boss escalated"],
    ],
    [
      "measures the escalation delay from the time of delivery",
      "deaf:first 1 hears:first 17",
      [FIRST, "16 first escalated", "16 second escalated"],
    ],
  ])("%s", async (_what, script, expected) => {
    expect((await playScenario(script)).notified).toEqual(expected);
  });
});

const WARNING = { ...HOT, severity: "warning", send: "at-once" };
/** A maintenance window that starts in the seventh minute. */
const { maintenance } = policySchema.parse({ maintenance: [{ at: "20 22 * * *", for: "8h", why: "new switch" }] });
const MAINTENANCE = {
  maintenance,
  notifications: policySchema.parse({ notifications: { timezone: "UTC" } }).notifications,
};
const NIGHT = { "quiet-hours": { at: "0 22 * * *", for: "8h" }, timezone: "UTC" };

describe("with other rules", () => {
  test.each<[string, string, Partial<HarnessOptions>, string[]]>([
    ["quiet hours do not delay critical alerts", "16", { notifications: NIGHT }, [FIRST, ...SECOND]],
    [
      "quiet hours delay other alerts, and the escalation delay starts at delivery",
      "500",
      { notifications: NIGHT, triggers: [WARNING] },
      ["466 first firing", "481 first escalated", "481 second escalated"],
    ],
    [
      "maintenance stops escalation",
      "60",
      { config: { ...parseRoutes({ notify: ["first"], escalate: ESCALATE }), ...MAINTENANCE } },
      [FIRST],
    ],
    [
      "escalates the root cause instead of the alert that it suppresses",
      "30",
      { triggers: [HOT, { ...HOT, name: "host-down", for: "5m" }] },
      [FIRST, "5 first firing", "20 first escalated", "20 second escalated"],
    ],
    [
      "delivery to another route's receiver does not prevent early escalation",
      "gone:first 5",
      { config: parseRoutes({ notify: ["log"], continue: true }, { notify: ["first"], escalate: ESCALATE }) },
      ["0 first firing", "0 log firing", "2 first escalated", "2 second escalated", "2 log escalated"],
    ],
    [
      "an alert on another route is not escalated",
      "60",
      { config: parseRoutes({ match: { host: "node2" }, notify: ["first"], escalate: ESCALATE }, { notify: ["log"] }) },
      ["0 log firing"],
    ],
  ])("%s", async (_what, script, options, expected) => {
    expect((await playScenario(script, options)).notified).toEqual(expected);
  });
});

test("the hourly limit delays an escalation by at most a minute", async () => {
  const triggers = [HOT, ...["b", "c"].map((name) => ({ ...HOT, name })), { ...HOT, name: "d", for: "30s" }];
  const { notified } = await playScenario("17", { triggers, notifications: { "per-hour": 5 } });
  const second = ["15 second escalated", "15 second escalated", "15 second escalated", "16 second escalated"];
  expect(notified.filter((entry) => entry.includes("second"))).toEqual(second);
});

describe("notification text", () => {
  const getTextSentTo = (receiver: string, { receivers }: Scenario) =>
    formatNotification(receivers.get(receiver)?.attempts.at(-1) as Notification, { timezone: "UTC", link: "" });

  test("tells the second responder who was already notified and when the alert began", async () => {
    const { subject, body } = getTextSentTo("second", await playScenario("16"));
    expect(subject).toBe("[grate] ESCALATED critical: hot on node1 (khab)");
    expect(body).toContain("Nobody has acknowledged it: first was notified 15m ago.\n");
    expect(body).toContain("Since:     2023-11-14 22:13:20 UTC");
  });

  test("does not tell the first responder that an unreachable receiver was notified", async () => {
    expect(getTextSentTo("first", await playScenario("deaf:second 16")).body).not.toContain("second");
  });

  test("tells the first responder who else was notified", async () => {
    const { subject, body } = getTextSentTo("first", await playScenario("16"));
    expect(subject).toBe("[grate] ESCALATED critical: hot on node1 (khab)");
    expect(body).toContain("Nobody has acknowledged it, so second was notified as well.\n");
  });

  test("tells the first responder that someone else has taken over", async () => {
    const { subject, body } = getTextSentTo("first", await playScenario("16 ack 20"));
    expect(subject).toBe("[grate] ACKNOWLEDGED critical: hot on node1 (khab)");
    expect(body).toContain("Acknowledged by eva.");
  });

  test("explains when the escalation happened because nobody could be reached", async () => {
    const { body } = getTextSentTo("second", await playScenario("deaf:first 5"));
    expect(body).toContain("Nobody has acknowledged it: first could not be reached for 2m.\n");
  });
});

test("the web pages and the terminal show the next escalation step", async () => {
  const { h } = await playScenario("5");
  const [incident] = h.alerting.reporting.incidents();
  expect(incident?.next).toEqual({ receiver: "second", kind: "escalated", atMs: START_MS + 15.5 * 60_000 });
  expect(formatNotifications(incident as IncidentStatus, START_MS + 5.5 * 60_000)).toContain(
    "escalation to second in 10m",
  );
});

test("a mail server outage delays escalation by only two minutes when the next person uses a different server", async () => {
  const server = await new MailServer().start();
  const createEmailConfig = (name: string, port: number) => ({
    type: "email",
    smtp: `smtp://127.0.0.1:${port}`,
    from: "grate@khab.example",
    to: [`${name}@khab.example`],
  });
  // Nothing listens on the discard port (9).
  const receivers = receiversSchema.parse({
    first: createEmailConfig("first", 9),
    second: createEmailConfig("second", server.port),
  });
  const config = { ...parseRoutes({ notify: ["first"], escalate: ESCALATE.slice(0, 1) }), receivers };
  const h = await Harness.started({ triggers: [HOT], notifications: {}, config });
  for (let minute = 0; minute <= 3; minute++) await h.frame(minute * 60, { node1: 90 });
  await vi.waitFor(() => expect(server.mails.length).toBe(1), 10_000);
  await h.alerting.stop();
  await stopMailServers();
  const [mail] = server.mails as [Mail];
  expect(mail.to).toEqual(["second@khab.example"]);
  expect(mail.text).toContain("Subject: [grate] ESCALATED critical: hot on node1 (khab)");
  expect(decodeQuotedPrintable(mail.text)).toContain("first could not be reached for 2m");
});
