/** Tests which sequences of checks lead to which messages. */
import { expect, test } from "vitest";
import { type NotifyContext, notifyOutages } from "../../../app/systemd/notify-outages.js";
import { EMPTY_HISTORY, recordCheck } from "../../../app/systemd/outages.js";
import type { UnitStatus } from "../../../app/systemd/unit-status.js";
import { silentLogger } from "../../../core/base/log.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { receiversSchema } from "../../../triggers/config.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import { notificationsSchema, routesSchema } from "../../../triggers/policy/config.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** What happens in the minute before a check: the state, the automatic restarts, and whether it became ready. */
const MINUTES: Readonly<Record<string, readonly [UnitStatus["state"], number, boolean]>> = {
  ".": ["ready", 0, false],
  r: ["ready", 0, true],
  c: ["ready", 1, true],
  C: ["ready", 3, true],
  x: ["failing", 0, false],
  F: ["failing", 10, false],
  S: ["starting", 10, false],
  s: ["starting", 0, false],
  _: ["stopped", 0, false],
};

interface Site {
  readonly receivers?: object;
  readonly routes?: readonly object[];
  /** Returns whether the recipient cannot be reached in that minute. */
  readonly isUnreachable?: (recipient: string, minute: number) => boolean;
}

const PROGRAM = { type: "program", run: ["true"] };

/** Runs one check for each character, and returns the messages and the number of repeated alerts. */
async function simulate(minutes: string, { receivers = { ops: PROGRAM }, routes = [], isUnreachable }: Site = {}) {
  const clock = new VirtualClock();
  const sent: { readonly line: string; readonly to: readonly string[]; readonly notification: Notification }[] = [];
  let [history, minute, restarts, readyId, startingMs, repeats] = [EMPTY_HISTORY, 0, 0, 1, 0, 0];
  const context: NotifyContext = {
    settings: {
      receivers: receiversSchema.parse(receivers),
      routes: routesSchema.parse(routes),
      notifications: notificationsSchema.parse({}),
    },
    host: "head",
    file: "/etc/grate/grate.yaml",
    site: { timezone: "UTC", link: "" },
    resolveReceiver: (name) => [name],
    createReceiver: () => ({
      recipients: ["a", "b"],
      async deliver(notification, recipients) {
        const to = recipients.filter((recipient) => !isUnreachable?.(recipient, minute));
        const { receiver, reports } = notification;
        const line = `${minute} ${receiver} ${reports[0]?.kind} ${reports[0]?.trigger.replace("collector-", "")}`;
        if (to.length > 0) sent.push({ line, to, notification });
        const deferred = recipients
          .filter((each) => !to.includes(each))
          .map((recipient) => ({ recipient, reason: "" }));
        return { delivered: to, rejected: [], deferred };
      },
      repeat: async () => {
        repeats++;
        return NOTHING_SENT;
      },
    }),
    signal: new AbortController().signal,
    clock,
    logger: silentLogger,
  };
  for (const character of minutes) {
    const [state, newRestarts, becameReady] = MINUTES[character] as (typeof MINUTES)[string];
    restarts = character === "r" ? 0 : restarts + newRestarts;
    readyId += Number(becameReady);
    startingMs = character === "s" ? startingMs + MINUTE_MS : 0;
    const status = { state, restarts, readyId: String(readyId), startingMs, cause: "" };
    history = recordCheck("collector", history, status, clock.nowMs());
    history = { ...history, outages: await notifyOutages(history.outages, context) };
    await clock.advance(MINUTE_MS);
    minute++;
  }
  return { sent, lines: sent.map(({ line }) => line), repeats, history };
}

test.each([
  ["manual restarts", ".rrrrrr.."],
  ["a stop", "._____r.."],
  ["one crash that a check observes", ".xc..."],
  ["two crashes", ".c.c..."],
  ["a typo that is corrected within a minute", ".FC..."],
  ["a start that takes four minutes", ".ssssr.."],
  ["crashes that are hours apart", `c${".".repeat(100)}`.repeat(5)],
])("does not report %s", async (_, minutes) => {
  expect((await simulate(minutes)).lines).toEqual([]);
});

test.each([
  ["failing starts", ".FSFSFC..", ["2 ops firing down", "7 ops ended down"]],
  ["a process that cannot be killed", ".xxxx", ["2 ops firing down"]],
  ["a start that does not finish", ".sssssssr.", ["5 ops firing down", "9 ops ended down"]],
  ["short lives", ".CCCCCC....", ["1 ops firing restarting", "9 ops ended restarting"]],
  ["lives of five minutes as one outage", ".c....".repeat(9), ["13 ops firing restarting"]],
  ["restarts that get worse", ".CCFFFCC", ["1 ops firing restarting", "4 ops firing down"]],
  ["two outages", ".FFr.FF", ["2 ops firing down", "4 ops ended down", "6 ops firing down"]],
  ["a long outage daily", `.${"F".repeat(2_000)}`, ["2 ops firing down", "1442 ops reminder down"]],
  ["nothing while it is stopped", `.FF${"_".repeat(2_000)}r.`, ["2 ops firing down", "2004 ops ended down"]],
])("reports %s", async (_, minutes, expected) => {
  expect((await simulate(minutes)).lines).toEqual(expected);
});

test("retries only the recipient that failed, with the same ID", async () => {
  const { sent } = await simulate(".FFFFF", { isUnreachable: (recipient, minute) => recipient === "b" && minute < 4 });
  expect(sent.map(({ to }) => to)).toEqual([["a"], ["b"]]);
  expect(sent[1]?.notification.id).toBe(sent[0]?.notification.id);
});

test("reports an outage that ended before the mail server came back, and then forgets it", async () => {
  const { lines, history } = await simulate(".FFr.......", { isUnreachable: (_, minute) => minute < 8 });
  expect([lines, history.outages]).toEqual([["8 ops ended down"], []]);
});

test("follows the routes and their escalation", async () => {
  const receivers = { ops: PROGRAM, boss: PROGRAM, gpu: PROGRAM };
  const routes = [{ match: { severity: "critical" }, notify: ["ops"], escalate: [{ after: "3m", notify: ["boss"] }] }];
  expect((await simulate(".FFFFFr.", { receivers, routes })).lines).toEqual([
    "2 ops firing down",
    "4 boss firing down",
    "7 ops ended down",
    "7 boss ended down",
  ]);
});

test("sends Alertmanager a critical alert instead of a text, and repeats it at every check", async () => {
  const { sent, repeats } = await simulate(".FFFF", { receivers: { am: { type: "alertmanager", url: "http://am" } } });
  const { letter, reports } = sent[0]?.notification ?? {};
  expect([sent.length, letter, reports?.[0]?.severity, repeats]).toEqual([1, undefined, "critical", 2]);
});
