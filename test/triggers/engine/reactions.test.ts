import { describe, expect, test } from "vitest";
import { createLogger } from "../../../core/base/log.js";
import { deferAll, Harness, rejectAll, START_MS, SUCCESSFUL_EXIT, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const hot = { name: "hot", when: "x > 70", notify: ["ops"] };

describe("notifications", () => {
  test("sends a recovery only to receivers that were notified of the problem", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = rejectAll;
    await h.frame(0, { node1: 90 });
    expect(h.event("notification-failed").details).toMatchObject({ receiver: "ops", error: "root@khab 550 no" });
    h.ops.respond = new TestReceiver().respond;
    await h.frame(15, { node1: 10 });
    expect(h.ops.notified).toEqual(["firing hot node1"]);
  });

  test("regards a receiver as untested until it has accepted a notification", async () => {
    const h = await Harness.started({ triggers: [hot] });
    expect(h.alerting.health().receivers[0]?.isUntested).toBe(true);
    await h.frame(0, { node1: 90 });
    expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 0, message: "" }]);
  });

  test("logs an unreachable receiver once a minute", async () => {
    const lines: Record<string, unknown>[] = [];
    const logger = createLogger("test", "info", { write: (line) => void lines.push(JSON.parse(line)) });
    const h = await Harness.started({ triggers: [hot], logger });
    h.ops.respond = deferAll;
    await h.frame(0, { node1: 90 });
    await h.clock.advance(59_000);
    const warning = { level: "warn", receiver: "ops", waiting: 1, reason: "451 later" };
    expect(lines).toMatchObject([warning]);
    await h.clock.advance(2_000);
    expect(lines).toMatchObject([warning, { ...warning, suppressed: 5 }]);
  });

  test("sends a problem and its recovery as one notification when both are queued", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = deferAll;
    await h.frame(0, { node1: 90 });
    await h.frame(15, { node1: 10 });
    expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 2, message: "451 later" }]);
    h.ops.attempts.length = 0;
    h.ops.respond = new TestReceiver().respond;
    await h.clock.advance(60_000);
    expect(h.ops.notified).toEqual(["ended hot node1"]);
    expect(h.event("notification-sent").message).toBe("notified ops (root@khab): hot fired and cleared on node1");
    expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 0, message: "" }]);
  });

  test("tracks the outcome separately for each recipient", async () => {
    const ops = new TestReceiver(["a@x", "b@x", "c@x"]);
    const h = await Harness.started({ triggers: [hot], receivers: new Map([["ops", ops]]) });
    const attempted: (readonly string[])[] = [];
    ops.respond = (_notification, recipients) => {
      attempted.push(recipients);
      return {
        delivered: recipients.filter((entry) => entry === "a@x" || attempted.length > 1),
        rejected: recipients.includes("b@x") ? [{ recipient: "b@x", reason: "550 unknown" }] : [],
        deferred: attempted.length > 1 ? [] : [{ recipient: "c@x", reason: "451 later" }],
      };
    };
    await h.frame(0, { node1: 90 });
    expect(h.event("notification-sent").details["recipients"]).toBe("a@x");
    expect(h.event("notification-failed").details["error"]).toBe("b@x 550 unknown");
    await h.clock.advance(1_000);
    expect(attempted).toEqual([["a@x", "b@x", "c@x"], ["c@x"]]);
    expect(h.event("notification-sent").details["recipients"]).toBe("c@x");
  });

  test("a full mailbox does not delay other recipients, and a restart does not cause duplicates", async () => {
    const ops = new TestReceiver(["alice@x", "full@x"]);
    const received: string[] = [];
    ops.respond = (notification, recipients) => {
      received.push(
        ...recipients
          .filter((entry) => entry === "alice@x")
          .map(() => `${notification.reports[0]?.kind} ${notification.reports[0]?.items[0]?.labels["host"]}`),
      );
      const full = recipients.filter((entry) => entry === "full@x");
      return {
        delivered: recipients.filter((entry) => entry !== "full@x"),
        rejected: [],
        deferred: full.map((recipient) => ({ recipient, reason: "452 over quota" })),
      };
    };
    const h = await Harness.started({ triggers: [hot], receivers: new Map([["ops", ops]]) });
    await h.frame(0, { node1: 90 });
    await h.frame(100, { node2: 90 });
    await h.frame(3_600, { node1: 10, node2: 90 });
    expect(received).toEqual(["firing node1", "firing node2", "ended node1"]);
    expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 3, message: "full@x: 452 over quota" }]);

    const restarted = await h.crashAndRestart();
    await restarted.frame(3_615, { node1: 10, node2: 90 });
    expect(received.length).toBe(3);
    ops.respond = new TestReceiver().respond;
    ops.attempts.length = 0;
    await restarted.clock.advance(120_000);
    expect(ops.notified).toEqual(["ended hot node1", "firing hot node2"]);
    expect(restarted.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 0, message: "" }]);
  });

  test("a rejected email does not delay other emails", async () => {
    const h = await Harness.started({ triggers: [hot] });
    const received: string[] = [];
    h.ops.respond = (notification, recipients) => {
      const [item] = notification.reports[0]?.items ?? [];
      if (item?.labels["host"] === "spam")
        return { ...deferAll(notification, recipients), isNotificationRejected: true };
      received.push(`${item?.labels["host"]}`);
      return { delivered: recipients, rejected: [], deferred: [] };
    };
    await h.frame(0, { spam: 90 });
    await h.frame(1_000, { node1: 90 });
    expect(received).toEqual(["node1"]);
    expect(h.alerting.health().receivers[0]?.queued).toBe(1);
  });

  test("a receiver that throws is retried without affecting other receivers", async () => {
    const other = new TestReceiver();
    const receivers = new Map([
      ["ops", new TestReceiver()],
      ["other", other],
    ]);
    const h = await Harness.started({ triggers: [{ ...hot, notify: ["ops", "other"] }], receivers });
    h.ops.respond = () => {
      throw new Error("not written yet");
    };
    await h.frame(0, { node1: 90 });
    expect(other.notified).toEqual(["firing hot node1"]);
    expect(h.alerting.health().receivers[0]).toEqual({ receiver: "ops", queued: 1, message: "BUG: not written yet" });
  });

  test("never drops the in-flight notification when the queue is full", async () => {
    const triggers = Array.from({ length: 100 }, (_, i) => ({ ...hot, name: `hot${i}` }));
    const h = await Harness.started({ triggers });
    let acceptDelivery = () => {};
    h.ops.respond = (_notification, recipients) =>
      new Promise((resolve) => {
        acceptDelivery = () => resolve({ delivered: recipients, rejected: [], deferred: [] });
      });
    for (let i = 0; i < 11; i++) await h.frame(15 * i, { [`node${i}`]: 90 });
    const [first] = h.ops.attempts;
    const dropped = h.allEvents.filter(({ kind }) => kind === "notification-failed");
    expect(dropped.length).toBe(100);
    expect(dropped.map(({ details }) => details["notification"])).not.toContain(first?.id);
    acceptDelivery();
    await h.clock.advance(0);
    expect(h.event("notification-sent").details["notification"]).toBe(first?.id);
  });

  test("drops the oldest notification when more than 1,000 are queued, and records the drop in the history", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = deferAll;
    for (let i = 0; i < 502; i++) {
      await h.frame(2 * i, { node1: 90 });
      await h.frame(2 * i + 1, { node1: 10 });
    }
    expect(h.alerting.health().receivers[0]?.queued).toBe(1_000);
    const failed = h.allEvents.filter(({ kind }) => kind === "notification-failed");
    expect(failed[0]?.details).toMatchObject({ error: "too many notifications queued for this receiver" });
    // The first notification is in flight. When a queued problem is dropped, so is its recovery.
    expect(failed.length).toBeGreaterThanOrEqual(2);
  });
});

const DAY_S = 86_400;

describe("running commands", () => {
  const run = ["/bin/echo", "{{host}}", "Reason={{trigger}}"];
  const triggerWithCommand = { ...hot, notify: [], run: ["drain"] };

  test("runs a command once when the incident begins, substituting values into its arguments", async () => {
    const env = { SLURM_CONF: "/etc/slurm.conf" };
    const h = await Harness.started({
      triggers: [triggerWithCommand],
      commands: { drain: { run, env, timeout: "7s" } },
    });
    for (const atS of [0, 15, 30]) await h.frame(atS, { node1: 90 });
    await h.frame(45, { node1: 10 });
    expect(h.programs.started).toEqual([
      {
        argv: ["/bin/echo", "node1", "Reason=hot"],
        timeoutMs: 7_000,
        env: {
          PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          SLURM_CONF: "/etc/slurm.conf",
          GRATE_TRIGGER: "hot",
          GRATE_CLUSTER: "khab",
          GRATE_HOST: "node1",
          GRATE_NODE: "node1",
          GRATE_STEP: "run",
          GRATE_SEVERITY: "warning",
          GRATE_INCIDENT: "1-run1",
          GRATE_VALUE: "x = 90",
        },
      },
    ]);
    expect(h.events).toEqual([
      "fired hot node1",
      "command-started hot node1",
      "command-finished hot node1",
      "resolved hot node1",
    ]);
    expect(h.event("command-finished")).toMatchObject({
      message: "drain for node1 (khab) exited with code 0 after 5ms",
      incident: "1-run1",
      details: {
        command: "drain",
        argv: '["/bin/echo","node1","Reason=hot"]',
        exitCode: "0",
        durationMs: "5",
        stdout: "done\n",
        stderr: "",
        timedOut: "false",
      },
    });
    await h.frame(60, { node1: 90 });
    expect(h.programs.started.length).toBe(2);
  });

  test.each<[string, object, string, string]>([
    ["shell syntax", {}, "a;reboot", "contains characters other than letters"],
    ["an option", {}, "-rf", "contains characters other than letters"],
    ["a path", {}, "../etc", "contains characters other than letters"],
    ["Slurm's keyword for all nodes", {}, "All", "Slurm interprets the name All as all nodes"],
    ["spaces", {}, "node 1", "contains characters other than letters"],
    ["a name that no argument uses", { run: ["/bin/true"] }, "$(reboot)", "contains characters other than letters"],
    [
      "a host that the command does not apply to",
      { hosts: ["gpu*", "head"] },
      "node1",
      "it may only run on hosts gpu*, head",
    ],
  ])("rejects %s", async (_what, command, host, reason) => {
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run, ...command } } });
    await h.frame(0, { [host]: 90 });
    expect(h.programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toContain(reason);
    expect(h.alerting.health().commands).toEqual({ running: 0, waiting: 0 });
  });

  test("rejects a cluster name containing spaces only if it is used as an argument", async () => {
    for (const [argv, started] of [
      [["/bin/true"], 1],
      [["/bin/true", "{{cluster}}"], 0],
    ] as const) {
      const table = new TestTable("my cluster");
      const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run: argv } }, table });
      await h.frame(0, { node1: 90 });
      expect(h.programs.started.length).toBe(started);
    }
  });

  test("runs four commands at a time, queues up to 256, and rejects the rest", async () => {
    const h = await Harness.started({
      triggers: [triggerWithCommand],
      commands: { drain: { run } },
      resources: { drain: 512 },
      table: new TestTable("khab", 512),
    });
    h.programs.exitsImmediately = false;
    await h.frame(0, Object.fromEntries(Array.from({ length: 270 }, (_, i) => [`node${i}`, 90])));
    expect(h.programs.started.length).toBe(4);
    expect(h.alerting.health().commands).toEqual({ running: 4, waiting: 256 });
    expect(h.events.filter((event) => event.startsWith("command-rejected")).length).toBe(10);
    expect(h.event("command-rejected").details["reason"]).toContain("256 commands are already waiting");
    for (let i = 0; i < 270; i++) {
      h.programs.end();
      await h.clock.advance(0);
    }
    expect(h.programs.started.length).toBe(260);
    expect(new Set(h.programs.started.map(({ argv }) => argv[1])).size).toBe(260);
  });

  test("a command queued for many hosts does not starve other commands", async () => {
    const cold = { ...triggerWithCommand, name: "cold", when: "x < 5", run: ["wake"] };
    const h = await Harness.started({
      triggers: [triggerWithCommand, cold],
      commands: { drain: { run }, wake: { run } },
      resources: { drain: 512 },
      table: new TestTable("khab", 512),
    });
    h.programs.exitsImmediately = false;
    await h.frame(0, Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`node${i}`, 90])));
    await h.frame(15, { other: 1 });
    h.programs.end();
    await h.clock.advance(0);
    expect(h.programs.started.map(({ argv }) => argv[1])).toEqual(["node0", "node1", "node2", "node3", "other"]);
  });

  test("a command runs on at most five hosts a day, and one email reports the limit", async () => {
    const createHotHosts = (from: number, to: number) =>
      Object.fromEntries(Array.from({ length: to - from }, (_, i) => [`node${from + i}`, 90]));
    const table = new TestTable("khab", 512);
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run } }, table });
    await h.frame(0, createHotHosts(0, 200));
    await h.frame(15, createHotHosts(200, 210));
    expect(h.programs.started.map(({ argv }) => argv[1])).toEqual(["node0", "node1", "node2", "node3", "node4"]);
    expect(h.events.filter((event) => event.startsWith("command-rejected")).length).toBe(205);
    // The email goes to every receiver, because the trigger does not specify any.
    expect(h.ops.attempts.map(({ reports: [report] }) => [report?.kind, report?.problems])).toEqual([
      [
        "command",
        [
          {
            command: "drain",
            hosts: "node[5-199]",
            reason: "it was not run: limit of 5 hosts reached",
          },
        ],
      ],
    ]);
    expect(h.alerting.health().notes).toEqual(["resource drain: limit of 5 hosts reached, in use: node[0-4]"]);

    // The hosts that count toward the limit, and the fact that the email was sent, both persist across a restart.
    const restarted = await h.crashAndRestart({ startMs: START_MS + (DAY_S - 60) * 1_000 });
    await restarted.frame(DAY_S - 1, createHotHosts(210, 220));
    expect([restarted.programs.started.length, restarted.ops.attempts.length]).toEqual([5, 1]);
    await restarted.frame(DAY_S, createHotHosts(220, 230));
    expect([restarted.programs.started.length, restarted.ops.attempts.length]).toEqual([10, 2]);
  });

  test("a queued command does not run if its alert resolves first", async () => {
    const h = await Harness.started({
      triggers: [triggerWithCommand],
      commands: { drain: { run } },
      resources: { drain: 6 },
    });
    h.programs.exitsImmediately = false;
    await h.frame(0, { node1: 90, node2: 90, node3: 90, node4: 90, node5: 90, node6: 90 });
    await h.frame(15, { node5: 10 });
    for (let i = 0; i < 6; i++) {
      h.programs.end();
      await h.clock.advance(0);
    }
    expect(h.programs.started.map(({ argv }) => argv[1])).toEqual(["node1", "node2", "node3", "node4", "node6"]);
    expect(h.event("command-rejected")).toMatchObject({
      labels: { host: "node5" },
      details: { reason: "the alert cleared before the command could run" },
    });
  });

  test.each<[string, object, string]>([
    ["a signal", { exitCode: undefined, signal: "SIGSEGV" }, "was killed by SIGSEGV after 5ms"],
    ["a timeout", { signal: "SIGTERM", timedOut: true }, "timed out after 5ms and was killed"],
    ["a missing program", { exitCode: undefined, error: "spawn ENOENT" }, "failed to start: spawn ENOENT"],
    ["an error code", { exitCode: 3 }, "exited with code 3 after 5ms"],
  ])("the history records %s", async (_what, result, message) => {
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run } } });
    h.programs.exitsImmediately = false;
    await h.frame(0, { node1: 90 });
    h.programs.end({ ...SUCCESSFUL_EXIT, ...result });
    await h.clock.advance(0);
    expect(h.event("command-finished").message).toBe(`drain for node1 (khab) ${message}`);
  });
});
