/** Who else is notified while nobody acknowledges an alert, on a virtual clock. */
import { describe, expect, test, vi } from "vitest";
import { notificationsOf } from "../../../cli/terminal/incidents.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { receiversSchema } from "../../../triggers/config.js";
import { notificationText } from "../../../triggers/notify/text.js";
import { policySchema } from "../../../triggers/policy/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { type Mail, MailServer, plain, stopMailServers } from "../notify/mail-server.js";
import { deferred, Harness, type HarnessOptions, rejected, START_MS, TestReceiver } from "../support/harness.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical" };
const ESCALATE = [
  { after: "15m", notify: ["second"] },
  { after: "1h", notify: ["boss"] },
];
const NAMES = ["first", "second", "boss", "log"];

const routes = (...all: readonly object[]) => ({ routes: policySchema.parse({ routes: all }).routes });

interface Story {
  readonly h: Harness;
  readonly receivers: ReadonlyMap<string, TestReceiver>;
  /** "15 second escalated" for each notification, with the minute. */
  readonly told: string[];
}

/**
 * A story, one step after another. "20" lets the minutes pass until then, with node1 at 90 unless "cold" or "hot" says
 * otherwise; "both" heats node2 as well. With "deaf:first" a receiver accepts nothing for now, with "gone:first" never, and
 * with "hears:first" everything again.
 */
async function played(story: string, options: Partial<HarnessOptions> = {}): Promise<Story> {
  const receivers = new Map(NAMES.map((name) => [name, new TestReceiver([name])]));
  const hears = new TestReceiver().answer;
  let h = await Harness.started({
    triggers: [HOT],
    notifications: {},
    receivers,
    config: routes({ notify: ["first"], escalate: ESCALATE }),
    ...options,
  });
  const values: Record<string, number> = { node1: 90, node2: 20 };
  let minute = 0;
  await h.frame(0, values);
  for (const step of story.split(" ")) {
    const [what = "", detail = ""] = step.split(":");
    const { operations } = h.alerting.reporting;
    const [{ id, version } = { id: "", version: 0 }] = h.alerting.reporting.incidents();
    const receiver = receivers.get(detail);
    if (what === "ack")
      operations.acknowledge({ incident: id, version, forMs: Number(detail || 1_440) * 60_000 }, "eva");
    else if (what === "undo") operations.endAcknowledgement({ incident: id }, "eva");
    else if (what === "silence")
      operations.silence({ hosts: ["node1"], forMs: Number(detail) * 60_000, why: "fan" }, "eva");
    else if (what === "kill") h = await h.killed({ receivers });
    else if (what === "cold" || what === "hot") values["node1"] = what === "hot" ? 90 : 20;
    else if (what === "both") values["node2"] = 90;
    else if (receiver !== undefined) receiver.answer = { deaf: deferred, gone: rejected, hears }[what] ?? hears;
    else while (minute < Number(what)) await h.frame(++minute * 60, values);
  }
  const told = [...receivers].flatMap(([name, { attempts }]) => {
    const made = new Map(attempts.map((notification) => [notification.id, notification]));
    return [...made.values()].flatMap(({ createdMs, reports }) =>
      reports.map(({ kind }) => ({ minute: Math.floor((createdMs - START_MS) / 60_000), text: `${name} ${kind}` })),
    );
  });
  told.sort((a, b) => a.minute - b.minute);
  return { h, receivers, told: told.map((one) => `${one.minute} ${one.text}`) };
}

const FIRST = "0 first firing";
const SECOND = ["15 first escalated", "15 second escalated"];
const BOSS = ["60 first escalated", "60 second escalated", "60 boss escalated"];

test.each<[string, string, string[]]>([
  ["nobody reacts", "300", [FIRST, ...SECOND, ...BOSS]],
  ["an acknowledgement in time", "14 ack 300", [FIRST]],
  [
    "everybody learns that the second person has acknowledged it",
    "30 ack 300",
    [FIRST, ...SECOND, "30 first acknowledged", "30 second acknowledged"],
  ],
  ["it is over in time", "10 cold 300", [FIRST, "16 first ended"]],
  ["everybody learns that it is over", "20 cold 300", [FIRST, ...SECOND, "26 first ended", "26 second ended"]],
  ["an acknowledgement that was undone never happened", "14 ack undo 59", [FIRST, ...SECOND]],
  [
    "after an acknowledgement has expired, the first receivers have their full time again",
    "5 ack:60 79",
    [FIRST, "65 first reminder"],
  ],
  [
    "an acknowledgement that expires",
    "5 ack:60 81",
    [FIRST, "65 first reminder", "80 first escalated", "80 second escalated"],
  ],
  ["a silence works like an acknowledgement", "5 silence:60 79", [FIRST, "65 first reminder"]],
  ["a restart changes nothing", "10 kill 16 kill 59", [FIRST, ...SECOND]],
  [
    "a host that joins after the acknowledgement is escalated separately",
    "5 ack 6 both 23",
    [FIRST, "7 first growing", "22 first escalated", "22 second escalated"],
  ],
  [
    "an alert that returns after its end starts again",
    "5 cold 20 hot 34",
    [FIRST, "11 first ended", "21 first flapping"],
  ],
])("%s", async (_what, story, expected) => {
  expect((await played(story)).told).toEqual(expected);
});

describe("while nobody can be reached", () => {
  test.each<[string, string, string[]]>([
    ["the next step is taken after two minutes", "deaf:first 59", [FIRST, "2 second escalated"]],
    [
      "the same if the receiver never accepts anything",
      "gone:first 59",
      [FIRST, "2 first escalated", "2 second escalated"],
    ],
    ["and so is the step after it", "deaf:first deaf:second 10", [FIRST, "2 second escalated", "4 boss escalated"]],
    [
      "the time counts from the delivery",
      "deaf:first 1 hears:first 17",
      [FIRST, "16 first escalated", "16 second escalated"],
    ],
  ])("%s", async (_what, story, expected) => {
    expect((await played(story)).told).toEqual(expected);
  });
});

const WARNING = { ...HOT, severity: "warning", send: "at-once" };
/** From the seventh minute on. */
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
      "quiet hours delay others, and the time counts from the delivery",
      "500",
      { notifications: NIGHT, triggers: [WARNING] },
      ["466 first firing", "481 first escalated", "481 second escalated"],
    ],
    [
      "maintenance stops escalation",
      "60",
      { config: { ...routes({ notify: ["first"], escalate: ESCALATE }), ...MAINTENANCE } },
      [FIRST],
    ],
    [
      "an alert whose cause is known is not escalated, but the cause is",
      "30",
      { triggers: [HOT, { ...HOT, name: "host-down", for: "5m" }] },
      [FIRST, "5 first firing", "20 first escalated", "20 second escalated"],
    ],
    [
      "only receivers of the route count as reached",
      "gone:first 5",
      { config: routes({ notify: ["log"], continue: true }, { notify: ["first"], escalate: ESCALATE }) },
      ["0 first firing", "0 log firing", "2 first escalated", "2 second escalated", "2 log escalated"],
    ],
    [
      "an alert of another route is not escalated",
      "60",
      { config: routes({ match: { host: "node2" }, notify: ["first"], escalate: ESCALATE }, { notify: ["log"] }) },
      ["0 log firing"],
    ],
  ])("%s", async (_what, story, options, expected) => {
    expect((await played(story, options)).told).toEqual(expected);
  });
});

test("beyond the hourly limit, an escalation waits for a minute at most", async () => {
  const triggers = [HOT, ...["b", "c"].map((name) => ({ ...HOT, name })), { ...HOT, name: "d", for: "30s" }];
  const { told } = await played("17", { triggers, notifications: { "per-hour": 5 } });
  const second = ["15 second escalated", "15 second escalated", "15 second escalated", "16 second escalated"];
  expect(told.filter((one) => one.includes("second"))).toEqual(second);
});

describe("what people read", () => {
  const textTo = (receiver: string, { receivers }: Story) =>
    notificationText(receivers.get(receiver)?.attempts.at(-1) as Notification, { timezone: "UTC", link: "" });

  test("the second person learns who was notified before, and when the alert began", async () => {
    const { subject, body } = textTo("second", await played("16"));
    expect(subject).toBe("[grate] ESCALATED critical: hot on node1 (khab)");
    expect(body).toContain("Nobody has acknowledged it: first was notified 15m ago.\n");
    expect(body).toContain("Since:     2023-11-14 22:13:20 UTC");
  });

  test("the first person learns who else was notified", async () => {
    const { subject, body } = textTo("first", await played("16"));
    expect(subject).toBe("[grate] ESCALATED critical: hot on node1 (khab)");
    expect(body).toContain("Nobody has acknowledged it, so second was notified as well.\n");
  });

  test("the first person can go back to sleep", async () => {
    const { subject, body } = textTo("first", await played("16 ack 20"));
    expect(subject).toBe("[grate] ACKNOWLEDGED critical: hot on node1 (khab)");
    expect(body).toContain("Acknowledged by eva.");
  });

  test("people who are notified because nobody could be reached learn that", async () => {
    const { body } = textTo("second", await played("deaf:first 5"));
    expect(body).toContain("Nobody has acknowledged it: first could not be reached for 2m.\n");
  });
});

test("pages and the terminal show the next step", async () => {
  const { h } = await played("5");
  const [incident] = h.alerting.reporting.incidents();
  expect(incident?.next).toEqual({ receiver: "second", kind: "escalated", atMs: START_MS + 15.5 * 60_000 });
  expect(notificationsOf(incident as IncidentStatus, START_MS + 5.5 * 60_000)).toContain("escalation to second in 10m");
});

test("a mail server that is down costs only two minutes, because the next person uses another one", async () => {
  const server = await new MailServer().start();
  const mailTo = (name: string, port: number) => ({
    type: "email",
    smtp: `smtp://127.0.0.1:${port}`,
    from: "grate@khab.example",
    to: [`${name}@khab.example`],
  });
  // No server listens on the port of the discard service.
  const receivers = receiversSchema.parse({ first: mailTo("first", 9), second: mailTo("second", server.port) });
  const config = { ...routes({ notify: ["first"], escalate: ESCALATE.slice(0, 1) }), receivers };
  const h = await Harness.started({ triggers: [HOT], notifications: {}, config });
  for (let minute = 0; minute <= 3; minute++) await h.frame(minute * 60, { node1: 90 });
  await vi.waitFor(() => expect(server.mails.length).toBe(1), 10_000);
  await h.alerting.stop();
  await stopMailServers();
  const [mail] = server.mails as [Mail];
  expect(mail.to).toEqual(["second@khab.example"]);
  expect(mail.text).toContain("Subject: [grate] ESCALATED critical: hot on node1 (khab)");
  expect(plain(mail.text)).toContain("first could not be reached for 2m");
});
