/** Tests what people see while a receiver fails, and what the receiver gets afterwards, using a virtual clock. */
import { describe, expect, test } from "vitest";
import { formatUndelivered } from "../../../core/model/alerts/alert.js";
import { formatFailureReason } from "../../../triggers/notify/failure-reason.js";
import type { Delivery } from "../../../triggers/notify/receiver.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { routeAroundReceiver } from "../../../triggers/policy/routes.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { Harness, START_MS, TestReceiver } from "../support/harness.js";
import { SITE } from "./notifications.js";

/** A receiver whose recipients can be unreachable or unknown. */
class Mailboxes extends TestReceiver {
  readonly failures = new Map<string, "deferred" | "rejected">();
  refusedTrigger = "";
  readonly #inboxes = new Map(this.recipients.map((recipient) => [recipient, [] as Notification[]]));

  override respond = (notification: Notification, recipients: readonly string[]): Delivery => {
    if (notification.reports.some(({ trigger }) => trigger === this.refusedTrigger)) {
      const deferred = recipients.map((recipient) => ({ recipient, reason: "554 spam" }));
      return { delivered: [], rejected: [], deferred, isNotificationRejected: true };
    }
    const list = (failure: string | undefined) => recipients.filter((name) => this.failures.get(name) === failure);
    for (const recipient of list(undefined)) this.#inboxes.get(recipient)?.push(notification);
    return {
      delivered: list(undefined),
      rejected: list("rejected").map((recipient) => ({ recipient, reason: "550 no" })),
      deferred: list("deferred").map((recipient) => ({ recipient, reason: "451 later" })),
    };
  };

  read(recipient = this.recipients[0] ?? "") {
    return (this.#inboxes.get(recipient) ?? []).map((notification) => formatNotification(notification, SITE));
  }

  listSubjects(recipient?: string): string[] {
    return this.read(recipient).map(({ subject }) => subject.replace(/^\[grate\] | \(khab\)/g, ""));
  }
}

/**
 * Plays a scenario with the receivers "ops" (eva and tom), to which the trigger sends, and "chat", to which it does
 * not. A number advances to that minute. "+n1" and "-n1" heat and cool a host. "down", "full" and "gone" make ops defer
 * for everyone, defer for tom and reject tom; "spam" makes it refuse the trigger's notifications; "up" repairs it.
 */
async function play(script: string, { hasChat = true, isUnpaced = false } = {}) {
  const [ops, chat] = [Object.assign(new Mailboxes(["eva", "tom"]), { isUnpaced }), new Mailboxes(["room"])];
  let h = await Harness.started({
    triggers: [{ name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] }, { name: "receiver-failing" }],
    notifications: { repeat: "10m" },
    receivers: new Map(Object.entries(hasChat ? { ops, chat } : { ops })),
  });
  const values: Record<string, number> = { n1: 20, n2: 20 };
  let minute = 0;
  for (const step of script.split(" ")) {
    if (/^\d+$/.test(step)) for (; minute <= Number(step); minute++) await h.frame(minute * 60, values);
    else if (/^[+-]/.test(step)) values[step.slice(1)] = step.startsWith("+") ? 90 : 20;
    else if (step === "crash") h = await h.crashAndRestart({ run: `run${minute}` });
    else if (step === "spam") ops.refusedTrigger = "hot";
    else if (step === "up") Object.assign(ops, { refusedTrigger: "" }).failures.clear();
    else if (step === "down") ops.failures.set("eva", "deferred").set("tom", "deferred");
    else ops.failures.set("tom", step === "full" ? "deferred" : "rejected");
  }
  return { h, ops, chat };
}

describe("after an outage, a receiver gets", () => {
  // biome-ignore format: one line per case
  test.each([
    ["one message instead of all reminders", "down +n1 35 up 36", ["FIRING critical: hot on n1"]],
    ["one message with the hosts that joined", "down +n1 2 +n2 15 up 16", ["FIRING critical: hot on n[1-2]"]],
    ["one message without the hosts that recovered", "down +n1 +n2 2 -n1 5 up 6", ["FIRING critical: hot on n2"]],
    ["one message about an incident that is over", "down +n1 15 -n1 25 up 35", ["FIRED AND RESOLVED critical: hot on n1"]],
    ["one message about an incident that has just ended", "down +n1 5 -n1 7 up 20", ["FIRED AND RESOLVED critical: hot on n1"]],
    ["one message about an incident that came back", "down +n1 2 -n1 5 +n1 8 up 9", ["FIRING critical: hot on n1"]],
    ["one message after crashes", "down +n1 12 crash 24 up crash 25", ["FIRING critical: hot on n1"]],
    ["only the end of an incident that it knew", "+n1 2 down 25 -n1 27 up 40", ["FIRING critical: hot on n1", "RESOLVED critical: hot on n1"]],
  ])("%s", async (_what, script, expected) => {
    const { h, ops } = await play(script);
    expect(ops.listSubjects().map((subject) => subject.replace(/2 hosts: /, ""))).toEqual(expected);
    expect(ops.listSubjects("tom")).toEqual(ops.listSubjects("eva"));
    expect(h.alerting.health().receivers[0]).toEqual({ receiver: "ops", queued: 0, message: "" });
  });

  test("an explanation of the delay", async () => {
    const { ops } = await play("down +n1 5 -n1 7 up 8");
    expect(ops.read()[0]?.body).toMatch(
      /^hot fired and has since cleared on n1 in cluster khab\.\n\nThis notification is late: it could not be delivered at \d\d:\d\d\./,
    );
  });

  test("one message for the recipient that was unreachable, and all of them for the other", async () => {
    const { ops } = await play("full +n1 12 -n1 20 up 21");
    expect(ops.listSubjects("eva").map((subject) => subject.split(" critical")[0])).toEqual([
      "FIRING",
      "STILL FIRING",
      "RESOLVED",
    ]);
    expect(ops.listSubjects("tom")).toEqual(["FIRED AND RESOLVED critical: hot on n1"]);
  });

  test("what is still firing, as soon as a rejected recipient has accepted something else", async () => {
    const { ops } = await play("gone +n1 3 up 8", { hasChat: false });
    expect(ops.listSubjects("tom").filter((subject) => subject.includes("hot"))).toEqual([
      "STILL FIRING critical: hot on n1",
    ]);
  });

  test("the incidents that were queued for the receiver that it replaces", async () => {
    const [old, successor] = [new Mailboxes(["eva"]), new Mailboxes(["tom"])];
    old.failures.set("eva", "deferred");
    const triggers = ["x", "y"].map((name) => ({ name, when: `x > ${name === "x" ? 70 : 10}`, severity: "critical" }));
    const before = await Harness.started({ triggers, receivers: new Map([["ops", old]]) });
    for (let minute = 0; minute < 6; minute++) await before.frame(minute * 60, { n1: minute < 3 ? 90 : 20 });
    const after = await before.crashAndRestart({ receivers: new Map([["default", successor]]) });
    for (let minute = 0; minute < 20; minute++) await after.frame(minute * 60, { n1: 20 });
    expect(successor.listSubjects().sort()).toEqual([
      "FIRED AND RESOLVED critical: x on n1",
      "FIRING critical: y on n1",
    ]);
  });

  test("the start and the end if it is a machine", async () => {
    const { ops } = await play("down +n1 2 -n1 4 up 5", { isUnpaced: true });
    expect(ops.listSubjects()).toEqual(["FIRING critical: hot on n1", "RESOLVED critical: hot on n1"]);
  });
});

// biome-ignore format: one line per case
test.each([
  ["+n1 2", ["ops"], []],
  ["down +n1 15", [], ["ops: queued since 0: 451 later"]],
  ["down +n1 2 crash", [], ["ops: queued since 0: 451 later"]],
  ["down +n1 2 up 3", ["ops"], []],
  ["+n1 2 down 12", ["ops"], ["ops: queued since 10: 451 later"]],
  ["full +n1 2", ["ops"], ["ops: queued since 0: tom: 451 later"]],
  ["gone +n1 2", ["ops"], ["ops: rejected at 0: tom 550 no"]],
  ["gone +n1 2 up 12", ["ops"], []],
])("after %s, the incident and its alert show %j as notified, and %j", async (script, notified, undelivered) => {
  const { h } = await play(script);
  const formatMinute = (timeMs: number) => String(Math.floor((timeMs - START_MS) / 60_000));
  const incident = h.alerting.reporting.incidents().find(({ trigger }) => trigger === "hot");
  expect(incident?.notified.map(({ receiver }) => receiver)).toEqual(notified);
  expect((incident?.undelivered ?? []).map((notice) => formatUndelivered(notice, formatMinute))).toEqual(undelivered);
  const notices = h.alerting.alerts().find(({ trigger }) => trigger === "hot")?.audience?.notices ?? [];
  expect(notices.map((notice) => (notice.state === "sent" ? notice.receiver : formatUndelivered(notice, formatMinute)))).toEqual([...notified, ...undelivered]);
});

describe("receiver-failing", () => {
  const [FIRING, RESOLVED] = ["FIRING", "RESOLVED"].map(
    (status) => `${status} critical: receiver-failing on receiver ops`,
  );

  test.each([
    ["ignores a short outage", "down +n1 3 up 10", []],
    ["notifies a receiver that no route names", "down +n1 8", [FIRING]],
    ["fires if one recipient is unreachable", "full +n1 8", [FIRING]],
    ["fires if one recipient is rejected", "gone +n1 8", [FIRING]],
    ["resolves after a delivery", "down +n1 8 up 16", [FIRING, RESOLVED]],
    ["does not resolve on a restart", "gone +n1 7 up crash 9", [FIRING]],
  ])("%s", async (_what, script, expected) => {
    const { h, ops, chat } = await play(script);
    expect(chat.listSubjects()).toEqual(expected);
    expect(h.alerts.includes("firing receiver-failing receiver ops")).toBe(expected.length === 1);
    expect(ops.notified.join()).not.toContain("receiver-failing");
  });

  test("gives the reason", async () => {
    expect((await play("full +n1 8")).chat.read()[0]?.body).toContain("tom: 451 later");
  });

  test("notifies the remaining recipients if there is no other receiver", async () => {
    expect((await play("gone +n1 8", { hasChat: false })).ops.listSubjects("eva")).toContain(FIRING);
  });

  test("reaches the only receiver if it refuses just one notification, and lasts until that one arrives", async () => {
    expect((await play("spam +n1 14", { hasChat: false })).ops.listSubjects()).toEqual([FIRING]);
    const { ops } = await play("spam +n1 8 up 15", { hasChat: false });
    expect(ops.listSubjects()).toEqual([FIRING, "FIRING critical: hot on n1", RESOLVED]);
  });

  test.each([
    [["ops", "eva", "chat"], ["chat"]],
    [["ops", "eva"], ["eva"]],
    [["ops"], []],
  ])("among %j, with eva off duty, notifies %j", (receivers, expected) => {
    const { sending } = routeAroundReceiver("ops", receivers, {
      isOffDuty: (name) => name === "eva",
      isPartial: false,
    });
    expect([...sending.keys()]).toEqual(expected);
  });
});

test.each([
  ["connect ECONNREFUSED 10.0.0.1:25", "the mail server refuses connections (connect ECONNREFUSED 10.0.0.1:25)"],
  ["getaddrinfo ENOTFOUND mail", "the mail server cannot be found in DNS (getaddrinfo ENOTFOUND mail)"],
  ["Greeting never received", "the mail server does not respond (Greeting never received)"],
  ["452 over quota", "452 over quota"],
])("explains %s", (message, expected) => {
  expect(formatFailureReason(new Error(message), "the mail server")).toBe(expected);
});
