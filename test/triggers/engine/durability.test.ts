import { describe, expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { createRecordLogJournal, TransactionWriter } from "../../../triggers/state/journal.js";
import { createDiskError, MemoryLogFiles } from "../../support/memory-log-files.js";
import { deferAll, Harness, START_MS, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const hot = { name: "hot", when: "x > 70", notify: ["ops"] };

describe("after a restart", () => {
  test("firing alerts keep firing without a new notification, and pending alerts keep their elapsed time", async () => {
    const triggers = [hot, { ...hot, name: "slow", for: "60s" }];
    const h = await Harness.started({ triggers });
    await h.frame(0, { node1: 90 });
    await h.frame(40, { node1: 90 });
    // Restart after an hour of downtime.
    const restarted = await h.crashAndRestart({ startMs: START_MS + 3_640_000 });
    await restarted.frame(3_640, { node1: 90 });
    expect(restarted.alerting.alerts()).toMatchObject([
      { state: "firing", incident: "1-run1", activeAtMs: START_MS },
      { state: "pending", activeAtMs: START_MS + 3_600_000 },
    ]);
    await restarted.frame(3_659, { node1: 90 });
    expect(restarted.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    await restarted.frame(3_660, { node1: 90 });
    expect(restarted.alerts).toEqual(["firing hot node1", "firing slow node1"]);
    expect(restarted.ops.notified).toEqual(["firing hot node1", "firing slow node1"]);
    await restarted.frame(3_675, { node1: 10 });
    expect(restarted.ops.notified.slice(2)).toEqual(["ended hot node1", "ended slow node1"]);
    expect(restarted.allEvents.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  });

  test("alerts and timers also survive a second restart", async () => {
    const h = await Harness.started({ triggers: [{ ...hot, for: "60s" }] });
    await h.frame(0, { node1: 90 });
    await h.frame(30, { node1: 90 });
    const second = await h.crashAndRestart({ startMs: START_MS + 1_000_000 });
    await second.frame(1_000, { node1: 90 });
    const third = await second.crashAndRestart({ startMs: START_MS + 2_000_000 });
    await third.frame(2_000, { node1: 90 });
    await third.frame(2_029, { node1: 90 });
    expect(third.alerts).toEqual(["pending hot node1"]);
    await third.frame(2_030, { node1: 90 });
    expect(third.alerts).toEqual(["firing hot node1"]);
  });

  test("alerts keep their state while their condition is unknown", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    const restarted = await h.crashAndRestart({ table: new TestTable() });
    restarted.table.markSeen("node1", START_MS + 60_000);
    await restarted.frame(60, {});
    expect(restarted.alerts).toEqual(["unknown hot node1"]);
    expect(restarted.events).toEqual(["fired hot node1", "notification-sent hot node1"]);
  });

  test("unsent notifications are sent with their original ID", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = deferAll;
    await h.frame(0, { node1: 90 });
    const [first] = h.ops.attempts;
    const restarted = await h.crashAndRestart();
    h.ops.attempts.length = 0;
    h.ops.respond = new TestReceiver().respond;
    await restarted.frame(61, { node1: 10 });
    expect(restarted.ops.notified).toEqual(["firing hot node1", "ended hot node1"]);
    expect(restarted.ops.attempts[0]?.id).toBe(first?.id);
  });

  test("a notification whose receiver is no longer configured is abandoned and the reason is recorded", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = deferAll;
    await h.frame(0, { node1: 90 });
    const restarted = await h.crashAndRestart({ receivers: new Map(), triggers: [{ ...hot, notify: [] }] });
    await restarted.frame(15, { node1: 90 });
    expect(restarted.event("notification-failed").details["error"]).toContain("no longer in the configuration");
    await restarted.frame(30, { node1: 10 });
    expect(restarted.events.at(-1)).toBe("resolved hot node1");
  });

  const run = ["/bin/echo", "{{host}}"];
  const triggerWithCommand = { ...hot, notify: [], run: ["drain"] };

  test("a command that had already started is not rerun, and its outcome is recorded as unknown", async () => {
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run } } });
    h.programs.exitsImmediately = false;
    await h.frame(0, { node1: 90 });
    const restarted = await h.crashAndRestart();
    await restarted.frame(15, { node1: 90 });
    expect(restarted.programs.started.length).toBe(1);
    expect(restarted.event("command-unknown").message).toBe(
      "the result of drain for node1 (khab) is unknown: Grate stopped before it finished; it will not run again",
    );
    const third = await restarted.crashAndRestart();
    expect(third.events.filter((event) => event.startsWith("command-unknown")).length).toBe(1);
  });

  test("a queued command runs if its alert is still firing", async () => {
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run } } });
    h.programs.exitsImmediately = false;
    const hosts = ["node1", "node2", "node3", "node4", "node5", "node6"];
    await h.frame(0, Object.fromEntries(hosts.map((host) => [host, 90])));
    const restarted = await h.crashAndRestart();
    restarted.programs.exitsImmediately = true;
    await restarted.clock.advance(5_000);
    expect(restarted.programs.started.length).toBe(4);
    await restarted.frame(15, { node5: 90, node6: 10 });
    expect(restarted.programs.started.slice(4).map(({ argv }) => argv[1])).toEqual(["node5"]);
    expect(restarted.event("command-rejected").labels["host"]).toBe("node6");
  });

  test("queued commands do not run if part of the journal was lost", async () => {
    const h = await Harness.started({ triggers: [triggerWithCommand], commands: { drain: { run } } });
    h.programs.exitsImmediately = false;
    await h.frame(0, Object.fromEntries(["a", "b", "c", "d", "e"].map((host) => [host, 90])));
    const files = h.files.afterKill();
    const [name] = files.list() as [string];
    files.put(name, Uint8Array.from([...files.getBytes(name), 1, 2, 3]));
    const restarted = await h.crashAndRestart({ files });
    await restarted.frame(15, { e: 90 });
    expect(restarted.programs.started.length).toBe(4);
    expect(restarted.events.filter((event) => event.startsWith("command-unknown")).length).toBe(5);
  });

  test("changing a trigger's limit preserves alerts and timers, and resolves the alerts of hosts within the new limit", async () => {
    const slow = { ...hot, name: "slow", for: "1m" };
    const h = await Harness.started({ triggers: [hot, slow] });
    await h.frame(0, { node1: 95, node2: 75 });
    const { incident } = h.event("fired");
    const restarted = await h.crashAndRestart({
      triggers: [
        { ...hot, when: "x > 80" },
        { ...slow, when: "x > 90" },
      ],
    });
    await restarted.frame(30, { node1: 95, node2: 75 });
    expect(restarted.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    expect(restarted.event("resolved")).toMatchObject({ labels: { host: "node2" }, incident });
    // The downtime does not count towards the one-minute duration.
    await restarted.frame(59, { node1: 95, node2: 75 });
    expect(restarted.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    await restarted.frame(90, { node1: 95, node2: 75 });
    expect(restarted.alerts).toEqual(["firing hot node1", "firing slow node1"]);
    expect(restarted.events.filter((event) => event.startsWith("fired hot"))).toHaveLength(2);
    expect(restarted.alerting.reporting.incidents().find(({ trigger }) => trigger === "hot")?.condition).toBe("x > 80");
  });

  test.each<[string, object, string]>([
    ["removed", { name: "other", when: "x > 1000" }, "the trigger was removed from the configuration"],
    ["restricted to other hosts", { ...hot, on: { host: "gpu*" } }, "the trigger no longer applies to the host"],
    ["restricted to other clusters", { ...hot, on: { cluster: "x" } }, "the trigger no longer applies to the host"],
  ])("closes the incident and records the reason when its trigger is %s", async (_what, trigger, reason) => {
    const h = await Harness.started({ triggers: [hot, { ...hot, name: "slow", for: "1h" }] });
    await h.frame(0, { node1: 75 });
    const restarted = await h.crashAndRestart({ triggers: [trigger] });
    expect(restarted.alerts).toEqual([]);
    expect(restarted.event("resolved")).toMatchObject({ labels: { host: "node1" }, details: { reason } });
    expect(restarted.event("resolved").message).toBe(`hot on node1 (khab) ended after 0ms: ${reason}`);
    await restarted.frame(15, { node1: 75 });
    expect(restarted.ops.notified).toEqual(["firing hot node1", "ended hot node1"]);
    expect(restarted.ops.attempts[1]?.reports[0]?.items[0]?.reason).toBe(reason);
    const third = await restarted.crashAndRestart();
    expect(third.events.filter((event) => event.startsWith("resolved")).length).toBe(1);
  });

  test.each<[string, object]>([
    ["a longer `for`", { ...hot, for: "1h" }],
    ["a different severity", { ...hot, severity: "critical" }],
    ["no receivers", { ...hot, notify: [] }],
    ["the same condition, written differently", { ...hot, when: "(x) >70.0" }],
    ["a recover condition", { ...hot, recover: "x < 5" }],
  ])("an alert keeps firing when its trigger is changed to have %s", async (_what, trigger) => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    const restarted = await h.crashAndRestart({ triggers: [trigger] });
    await restarted.frame(15, { node1: 90 });
    expect(restarted.alerting.alerts()).toMatchObject([{ state: "firing", incident: "1-run1" }]);
    expect(restarted.ops.notified).toEqual(["firing hot node1"]);
  });

  test("hosts that do not come back expire after an hour", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90, node2: 90 });
    const restarted = await h.crashAndRestart({ table: new TestTable() });
    await restarted.frame(60, { node2: 90 });
    await restarted.frame(3_600, { node2: 90 });
    expect(restarted.alerts).toEqual(["unknown hot node1", "firing hot node2"]);
    await restarted.frame(3_660, { node2: 90 });
    expect(restarted.alerts).toEqual(["firing hot node2"]);
    expect(restarted.event("expired").message).toContain("the host has not reported since Grate started");
  });

  test("an hour of frames produces a small journal that is fully restored on the next start", async () => {
    const h = await Harness.started({
      triggers: [hot, { ...hot, name: "slow", for: "2h" }],
      table: new TestTable("khab", 512),
    });
    const names = Array.from({ length: 200 }, (_, i) => `node${i}`);
    const setAllHosts = (value: number) => Object.fromEntries(names.map((name) => [name, value]));
    for (let i = 0; i < 60; i++) await h.frame(60 * i, setAllHosts(i % 2 === 0 ? 90 : 10));
    await h.frame(3_600, setAllHosts(90));
    const total = h.files.list().reduce((sum, name) => sum + h.files.getBytes(name).length, 0);
    expect(total).toBeLessThan(24 * 2 ** 20);
    expect(h.files.list().length).toBeLessThanOrEqual(3);
    const restarted = await h.crashAndRestart();
    expect(restarted.alerting.alerts().length).toBe(400);
    expect(restarted.alerting.store.states.events.newest(100_000)).toEqual(
      h.alerting.store.states.events.newest(100_000),
    );
    expect(restarted.alerting.store.states.events.newest(100_000).length).toBe(10_000);
  });
});

describe("when the disk cannot be written", () => {
  const run = ["/bin/echo", "{{host}}"];
  const both = { ...hot, run: ["drain"] };

  test("evaluation and notifications continue, commands are held back, and the journal catches up later", async () => {
    const h = await Harness.started({ triggers: [both], commands: { drain: { run } } });
    await h.frame(0, { node1: 10 });
    h.files.freeBytes = 0;
    await h.frame(15, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
    expect(h.ops.attempts).toMatchObject([{ reports: [{ kind: "firing" }], unrecorded: true }]);
    expect(h.event("notification-sent").details["unrecorded"]).toBe("true");
    expect(h.programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toContain("the journal cannot be written: cannot write");
    expect(h.alerting.health().journal).toMatchObject({ ok: false });
    expect((await h.crashAndRestart()).events).toEqual([]);

    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.clock.advance(6_000);
    expect(h.alerting.health().journal).toEqual({ ok: true, message: "" });
    const restarted = await h.crashAndRestart();
    expect(restarted.events).toEqual(["fired hot node1", "command-rejected hot node1", "notification-sent hot node1"]);
    await restarted.frame(30, { node1: 90 });
    expect(restarted.ops.notified).toEqual(["firing hot node1"]);
    expect(restarted.programs.started).toEqual([]);
    expect(restarted.alerts).toEqual(["firing hot node1"]);
  });

  test("a command does not start if its start cannot be recorded", async () => {
    const h = await Harness.started({ triggers: [both], commands: { drain: { run } } });
    let syncs = 0;
    h.files.before = (operation) => {
      if (operation === "sync" && syncs++ === 0) throw createDiskError("EIO");
    };
    await h.frame(0, { node1: 90 });
    expect(h.programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toContain("cannot sync");
    await h.clock.advance(10_000);
    expect(h.alerting.health().journal.ok).toBe(true);
    const restarted = await h.crashAndRestart();
    await restarted.frame(15, { node1: 90 });
    expect(restarted.programs.started).toEqual([]);
    expect(restarted.events).not.toContain("command-unknown hot node1");
  });

  test("startup succeeds even if the journal cannot be created", async () => {
    const files = new MemoryLogFiles();
    files.freeBytes = 0;
    const h = await Harness.started({ triggers: [hot], files });
    await h.frame(0, { node1: 90 });
    expect(h.ops.notified).toEqual(["firing hot node1"]);
    files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(10, { node1: 90 });
    expect((await h.crashAndRestart()).alerts).toEqual(["firing hot node1"]);
  });

  test("entries that failed because the disk was full are written with the next frame", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.files.freeBytes = 20;
    await h.frame(0, { node1: 90 });
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(10, { node1: 90 });
    expect((await h.crashAndRestart()).alerts).toEqual(["firing hot node1"]);
  });

  test("shutdown makes a final attempt to write the journal", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.files.freeBytes = 0;
    await h.frame(0, { node1: 90 });
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.alerting.stop();
    expect((await h.crashAndRestart()).alerts).toEqual(["firing hot node1"]);
  });

  test("a power failure loses at most one second of entries", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    await h.frame(2, { node2: 90 });
    const restarted = await h.crashAndRestart({ files: h.files.afterPowerCut() });
    expect(restarted.alerts).toEqual(["firing hot node1"]);
  });

  test.each([3, 5])("rejects a version %i journal with a helpful message and leaves it unchanged", async (version) => {
    const files = new MemoryLogFiles();
    const { log } = createRecordLogJournal(files)(() => {});
    new TransactionWriter(log).write([{ k: "reset", version, sequence: 7 }]);
    log.close();
    const before = files.getBytes("triggers-00000001.log");
    await expect(Harness.started({ triggers: [hot], files })).rejects.toThrow(
      `the alert journal has version ${version}, but this program supports version 4`,
    );
    expect(files.getBytes("triggers-00000001.log")).toEqual(before);
  });
});

describe("event delivery to the archive", () => {
  test("delivers events once they are recorded, and again after each restart", async () => {
    const received: AlertEvent[] = [];
    const eventSink = { append: (events: readonly AlertEvent[]) => void received.push(...events) };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    expect(received.map(({ sequence }) => sequence)).toEqual([1, 2]);
    h.files.freeBytes = 0;
    await h.frame(15, { node1: 10 });
    expect(received.length).toBe(2);
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.clock.advance(10_000);
    expect(received.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
    received.length = 0;
    const restarted = await h.crashAndRestart();
    await restarted.clock.advance(0);
    expect(received.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
  });

  test("continues the archive's sequence numbers after the journal is lost", async () => {
    const received: AlertEvent[] = [];
    const eventSink = {
      append: (events: readonly AlertEvent[]) => void received.push(...events),
      lastSequence: async () => 41,
    };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    expect(received.map(({ sequence }) => sequence)).toEqual([42, 43]);
    const restarted = await h.crashAndRestart();
    await restarted.frame(15, { node1: 10 });
    expect(restarted.alerting.store.states.events.newest(1)[0]?.sequence).toBe(45);
  });

  test("redelivers events if the archive fails", async () => {
    const received: number[] = [];
    let failures = 2;
    const eventSink = {
      append: async (events: readonly AlertEvent[]) => {
        if (failures-- > 0) throw new Error("archive is busy");
        received.push(...events.map(({ sequence }) => sequence));
      },
    };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    await h.clock.advance(4_000);
    expect(received).toEqual([]);
    await h.clock.advance(10_000);
    expect(received).toEqual([1, 2]);
  });
});

describe("shutdown", () => {
  test("clears all timers and stops all activity", async () => {
    const h = await Harness.started({
      triggers: [
        { ...hot, for: "10s" },
        { ...hot, name: "now" },
      ],
    });
    h.ops.respond = deferAll;
    await h.frame(0, { node1: 90 });
    h.alerting.engine.onHostExpired("khab", "node9");
    await h.alerting.stop();
    await h.alerting.stop();
    expect(h.clock.pendingTimers).toBe(0);
    const attempts = h.ops.attempts.length;
    h.alerting.engine.onHostExpired("khab", "node1");
    await h.frame(30, { node1: 90, node2: 90 });
    await h.clock.advance(100_000);
    expect(h.alerts).toEqual(["pending hot node1", "firing now node1"]);
    expect(h.ops.attempts.length).toBe(attempts);
    expect(h.files.openHandles).toBe(0);
    await new Harness({ triggers: [] }).alerting.stop();
  });

  test("cancels an in-flight email after a grace period and resends it after the restart", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.respond = (notification, recipients, signal) =>
      new Promise((resolve) => signal.addEventListener("abort", () => resolve(deferAll(notification, recipients))));
    await h.frame(0, { node1: 90 });
    const stopping = h.alerting.stop();
    await h.clock.advance(2_900);
    let stopped = false;
    void stopping.then(() => {
      stopped = true;
    });
    await h.clock.advance(50);
    expect(stopped).toBe(false);
    await h.clock.advance(50);
    await stopping;
    const restarted = await h.crashAndRestart();
    h.ops.respond = new TestReceiver().respond;
    await restarted.frame(15, { node1: 90 });
    expect(h.ops.notified).toEqual(["firing hot node1", "firing hot node1"]);
    expect(new Set(h.ops.attempts.map(({ id }) => id)).size).toBe(1);
  });

  test("kills a running command halfway through the grace period and records this in the history", async () => {
    const commands = { drain: { run: ["/bin/sleep", "100"] } };
    const h = await Harness.started({ triggers: [{ ...hot, notify: [], run: ["drain"] }], commands });
    h.programs.exitsImmediately = false;
    await h.frame(0, { node1: 90 });
    const stopping = h.alerting.stop();
    await h.clock.advance(1_500);
    await stopping;
    expect(h.programs.terminated).toEqual([1_500]);
    const restarted = await h.crashAndRestart();
    expect(restarted.event("command-finished")).toMatchObject({
      message: "drain for node1 (khab) was stopped after 5ms because Grate is shutting down",
      details: { signal: "SIGTERM", stopped: "true" },
    });
    expect(restarted.events).not.toContain("command-unknown hot node1");
  });
});
