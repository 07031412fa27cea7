import { describe, expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { recordLogJournal, TransactionWriter } from "../../../triggers/state/journal.js";
import { diskError, MemoryLogFiles } from "../../support/memory-log-files.js";
import { deferred, Harness, START_MS, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const hot = { name: "hot", when: "x > 70", notify: ["ops"] };

describe("after a restart", () => {
  test("firing alerts keep firing without a notification, and pending ones have waited as long as before", async () => {
    const triggers = [hot, { ...hot, name: "slow", for: "60s" }];
    const h = await Harness.started({ triggers });
    await h.frame(0, { node1: 90 });
    await h.frame(40, { node1: 90 });
    // An hour of downtime.
    const again = await h.killed({ startMs: START_MS + 3_640_000 });
    await again.frame(3_640, { node1: 90 });
    expect(again.alerting.alerts()).toMatchObject([
      { state: "firing", incident: "1-run1", activeAtMs: START_MS },
      { state: "pending", activeAtMs: START_MS + 3_600_000 },
    ]);
    await again.frame(3_659, { node1: 90 });
    expect(again.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    await again.frame(3_660, { node1: 90 });
    expect(again.alerts).toEqual(["firing hot node1", "firing slow node1"]);
    expect(again.ops.notified).toEqual(["firing hot node1", "firing slow node1"]);
    await again.frame(3_675, { node1: 10 });
    expect(again.ops.notified.slice(2)).toEqual(["ended hot node1", "ended slow node1"]);
    expect(again.allEvents.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  });

  test("the same after a second restart", async () => {
    const h = await Harness.started({ triggers: [{ ...hot, for: "60s" }] });
    await h.frame(0, { node1: 90 });
    await h.frame(30, { node1: 90 });
    const second = await h.killed({ startMs: START_MS + 1_000_000 });
    await second.frame(1_000, { node1: 90 });
    const third = await second.killed({ startMs: START_MS + 2_000_000 });
    await third.frame(2_000, { node1: 90 });
    await third.frame(2_029, { node1: 90 });
    expect(third.alerts).toEqual(["pending hot node1"]);
    await third.frame(2_030, { node1: 90 });
    expect(third.alerts).toEqual(["firing hot node1"]);
  });

  test("an unknown condition preserves the state", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    const again = await h.killed({ table: new TestTable() });
    again.table.seen("node1", START_MS + 60_000);
    await again.frame(60, {});
    expect(again.alerts).toEqual(["unknown hot node1"]);
    expect(again.events).toEqual(["fired hot node1", "notification-sent hot node1"]);
  });

  test("unsent notifications are sent with the same id", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.answer = deferred;
    await h.frame(0, { node1: 90 });
    const [first] = h.ops.attempts;
    const again = await h.killed();
    h.ops.attempts.length = 0;
    h.ops.answer = new TestReceiver().answer;
    await again.frame(61, { node1: 10 });
    expect(again.ops.notified).toEqual(["firing hot node1", "ended hot node1"]);
    expect(again.ops.attempts[0]?.id).toBe(first?.id);
  });

  test("a notification is given up, with a reason, if its receiver is no longer configured", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.answer = deferred;
    await h.frame(0, { node1: 90 });
    const again = await h.killed({ receivers: new Map(), triggers: [{ ...hot, notify: [] }] });
    await again.frame(15, { node1: 90 });
    expect(again.event("notification-failed").details["error"]).toContain("no longer in the configuration");
    await again.frame(30, { node1: 10 });
    expect(again.events.at(-1)).toBe("resolved hot node1");
  });

  const run = ["/bin/echo", "{{host}}"];
  const acting = { ...hot, notify: [], run: ["drain"] };

  test("a command that was started does not run again, and its outcome is unknown", async () => {
    const h = await Harness.started({ triggers: [acting], commands: { drain: { run } } });
    h.programs.endAtOnce = false;
    await h.frame(0, { node1: 90 });
    const again = await h.killed();
    await again.frame(15, { node1: 90 });
    expect(again.programs.started.length).toBe(1);
    expect(again.event("command-unknown").message).toBe(
      "the result of drain for node1 (khab) is unknown: Grate stopped before it finished; it will not run again",
    );
    const third = await again.killed();
    expect(third.events.filter((event) => event.startsWith("command-unknown")).length).toBe(1);
  });

  test("a waiting command runs if the alert still fires", async () => {
    const h = await Harness.started({ triggers: [acting], commands: { drain: { run } } });
    h.programs.endAtOnce = false;
    const hosts = ["node1", "node2", "node3", "node4", "node5", "node6"];
    await h.frame(0, Object.fromEntries(hosts.map((host) => [host, 90])));
    const again = await h.killed();
    again.programs.endAtOnce = true;
    await again.clock.advance(5_000);
    expect(again.programs.started.length).toBe(4);
    await again.frame(15, { node5: 90, node6: 10 });
    expect(again.programs.started.slice(4).map(({ argv }) => argv[1])).toEqual(["node5"]);
    expect(again.event("command-rejected").labels["host"]).toBe("node6");
  });

  test("waiting commands do not run if part of the journal is lost", async () => {
    const h = await Harness.started({ triggers: [acting], commands: { drain: { run } } });
    h.programs.endAtOnce = false;
    await h.frame(0, Object.fromEntries(["a", "b", "c", "d", "e"].map((host) => [host, 90])));
    const files = h.files.afterKill();
    const [name] = files.list() as [string];
    files.put(name, Uint8Array.from([...files.bytesOf(name), 1, 2, 3]));
    const again = await h.killed({ files });
    await again.frame(15, { e: 90 });
    expect(again.programs.started.length).toBe(4);
    expect(again.events.filter((event) => event.startsWith("command-unknown")).length).toBe(5);
  });

  test("with another limit, alerts and timers continue, and hosts that are now within it have recovered", async () => {
    const slow = { ...hot, name: "slow", for: "1m" };
    const h = await Harness.started({ triggers: [hot, slow] });
    await h.frame(0, { node1: 95, node2: 75 });
    const { incident } = h.event("fired");
    const again = await h.killed({
      triggers: [
        { ...hot, when: "x > 80" },
        { ...slow, when: "x > 90" },
      ],
    });
    await again.frame(30, { node1: 95, node2: 75 });
    expect(again.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    expect(again.event("resolved")).toMatchObject({ labels: { host: "node2" }, incident });
    // The downtime does not count towards the minute.
    await again.frame(59, { node1: 95, node2: 75 });
    expect(again.alerts).toEqual(["firing hot node1", "pending slow node1"]);
    await again.frame(90, { node1: 95, node2: 75 });
    expect(again.alerts).toEqual(["firing hot node1", "firing slow node1"]);
    expect(again.events.filter((event) => event.startsWith("fired hot"))).toHaveLength(2);
    expect(again.alerting.reporting.incidents().find(({ trigger }) => trigger === "hot")?.condition).toBe("x > 80");
  });

  test.each<[string, object, string]>([
    ["removed", { name: "other", when: "x > 1000" }, "the trigger was removed from the configuration"],
    ["for other hosts", { ...hot, on: { host: "gpu*" } }, "the trigger no longer applies to the host"],
    ["for other clusters", { ...hot, on: { cluster: "x" } }, "the trigger no longer applies to the host"],
  ])("a trigger that is %s closes its incident with a reason", async (_what, trigger, reason) => {
    const h = await Harness.started({ triggers: [hot, { ...hot, name: "slow", for: "1h" }] });
    await h.frame(0, { node1: 75 });
    const again = await h.killed({ triggers: [trigger] });
    expect(again.alerts).toEqual([]);
    expect(again.event("resolved")).toMatchObject({ labels: { host: "node1" }, details: { reason } });
    expect(again.event("resolved").message).toBe(`hot on node1 (khab) ended after 0ms: ${reason}`);
    await again.frame(15, { node1: 75 });
    expect(again.ops.notified).toEqual(["firing hot node1", "ended hot node1"]);
    expect(again.ops.attempts[1]?.reports[0]?.items[0]?.reason).toBe(reason);
    const third = await again.killed();
    expect(third.events.filter((event) => event.startsWith("resolved")).length).toBe(1);
  });

  test.each<[string, object]>([
    ["a longer for", { ...hot, for: "1h" }],
    ["another severity", { ...hot, severity: "critical" }],
    ["nobody to notify", { ...hot, notify: [] }],
    ["the same condition, written differently", { ...hot, when: "(x) >70.0" }],
    ["a recover condition", { ...hot, recover: "x < 5" }],
  ])("an alert keeps firing with %s", async (_what, trigger) => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    const again = await h.killed({ triggers: [trigger] });
    await again.frame(15, { node1: 90 });
    expect(again.alerting.alerts()).toMatchObject([{ state: "firing", incident: "1-run1" }]);
    expect(again.ops.notified).toEqual(["firing hot node1"]);
  });

  test("hosts that do not come back expire after an hour", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90, node2: 90 });
    const again = await h.killed({ table: new TestTable() });
    await again.frame(60, { node2: 90 });
    await again.frame(3_600, { node2: 90 });
    expect(again.alerts).toEqual(["unknown hot node1", "firing hot node2"]);
    await again.frame(3_660, { node2: 90 });
    expect(again.alerts).toEqual(["firing hot node2"]);
    expect(again.event("expired").message).toContain("the host has not reported since Grate started");
  });

  test("an hour of frames makes a small journal, and the next start restores all of it", async () => {
    const h = await Harness.started({
      triggers: [hot, { ...hot, name: "slow", for: "2h" }],
      table: new TestTable("khab", 512),
    });
    const names = Array.from({ length: 200 }, (_, i) => `node${i}`);
    const all = (value: number) => Object.fromEntries(names.map((name) => [name, value]));
    for (let i = 0; i < 60; i++) await h.frame(60 * i, all(i % 2 === 0 ? 90 : 10));
    await h.frame(3_600, all(90));
    const total = h.files.list().reduce((sum, name) => sum + h.files.bytesOf(name).length, 0);
    expect(total).toBeLessThan(24 * 2 ** 20);
    expect(h.files.list().length).toBeLessThanOrEqual(3);
    const again = await h.killed();
    expect(again.alerting.alerts().length).toBe(400);
    expect(again.alerting.store.states.events.newest(100_000)).toEqual(h.alerting.store.states.events.newest(100_000));
    expect(again.alerting.store.states.events.newest(100_000).length).toBe(10_000);
  });
});

describe("a disk that cannot be written", () => {
  const run = ["/bin/echo", "{{host}}"];
  const both = { ...hot, run: ["drain"] };

  test("evaluation and notifications continue, commands do not run, and everything is written later", async () => {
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
    expect((await h.killed()).events).toEqual([]);

    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.clock.advance(6_000);
    expect(h.alerting.health().journal).toEqual({ ok: true, message: "" });
    const again = await h.killed();
    expect(again.events).toEqual(["fired hot node1", "command-rejected hot node1", "notification-sent hot node1"]);
    await again.frame(30, { node1: 90 });
    expect(again.ops.notified).toEqual(["firing hot node1"]);
    expect(again.programs.started).toEqual([]);
    expect(again.alerts).toEqual(["firing hot node1"]);
  });

  test("a command does not start if that cannot be recorded", async () => {
    const h = await Harness.started({ triggers: [both], commands: { drain: { run } } });
    let syncs = 0;
    h.files.before = (operation) => {
      if (operation === "sync" && syncs++ === 0) throw diskError("EIO");
    };
    await h.frame(0, { node1: 90 });
    expect(h.programs.started).toEqual([]);
    expect(h.event("command-rejected").details["reason"]).toContain("cannot sync");
    await h.clock.advance(10_000);
    expect(h.alerting.health().journal.ok).toBe(true);
    const again = await h.killed();
    await again.frame(15, { node1: 90 });
    expect(again.programs.started).toEqual([]);
    expect(again.events).not.toContain("command-unknown hot node1");
  });

  test("a journal that cannot be created does not prevent the start", async () => {
    const files = new MemoryLogFiles();
    files.freeBytes = 0;
    const h = await Harness.started({ triggers: [hot], files });
    await h.frame(0, { node1: 90 });
    expect(h.ops.notified).toEqual(["firing hot node1"]);
    files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(10, { node1: 90 });
    expect((await h.killed()).alerts).toEqual(["firing hot node1"]);
  });

  test("entries that were rejected once for lack of space are written with the next frame", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.files.freeBytes = 20;
    await h.frame(0, { node1: 90 });
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.frame(10, { node1: 90 });
    expect((await h.killed()).alerts).toEqual(["firing hot node1"]);
  });

  test("stopping is the last chance to write", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.files.freeBytes = 0;
    await h.frame(0, { node1: 90 });
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.alerting.stop();
    expect((await h.killed()).alerts).toEqual(["firing hot node1"]);
  });

  test("a power cut loses at most the last second", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    await h.frame(2, { node2: 90 });
    const again = await h.killed({ files: h.files.afterPowerCut() });
    expect(again.alerts).toEqual(["firing hot node1"]);
  });

  test.each([3, 5])("a journal of version %i is rejected with advice, and not changed", async (version) => {
    const files = new MemoryLogFiles();
    const { log } = recordLogJournal(files)(() => {});
    new TransactionWriter(log).write([{ k: "reset", version, sequence: 7 }]);
    log.close();
    const before = files.bytesOf("triggers-00000001.log");
    await expect(Harness.started({ triggers: [hot], files })).rejects.toThrow(
      `the alert journal has version ${version}, this program reads version 4`,
    );
    expect(files.bytesOf("triggers-00000001.log")).toEqual(before);
  });
});

describe("events for the archive", () => {
  test("are handed over once recorded, and again after each start", async () => {
    const given: AlertEvent[] = [];
    const eventSink = { append: (events: readonly AlertEvent[]) => void given.push(...events) };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    expect(given.map(({ sequence }) => sequence)).toEqual([1, 2]);
    h.files.freeBytes = 0;
    await h.frame(15, { node1: 10 });
    expect(given.length).toBe(2);
    h.files.freeBytes = Number.POSITIVE_INFINITY;
    await h.clock.advance(10_000);
    expect(given.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
    given.length = 0;
    const again = await h.killed();
    await again.clock.advance(0);
    expect(given.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
  });

  test("continue the archive's numbering after the loss of a journal", async () => {
    const given: AlertEvent[] = [];
    const eventSink = {
      append: (events: readonly AlertEvent[]) => void given.push(...events),
      lastSequence: async () => 41,
    };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    expect(given.map(({ sequence }) => sequence)).toEqual([42, 43]);
    const again = await h.killed();
    await again.frame(15, { node1: 10 });
    expect(again.alerting.store.states.events.newest(1)[0]?.sequence).toBe(45);
  });

  test("are handed over again if the archive fails", async () => {
    const given: number[] = [];
    let failures = 2;
    const eventSink = {
      append: async (events: readonly AlertEvent[]) => {
        if (failures-- > 0) throw new Error("archive is busy");
        given.push(...events.map(({ sequence }) => sequence));
      },
    };
    const h = await Harness.started({ triggers: [hot], eventSink });
    await h.frame(0, { node1: 90 });
    await h.clock.advance(4_000);
    expect(given).toEqual([]);
    await h.clock.advance(10_000);
    expect(given).toEqual([1, 2]);
  });
});

describe("stopping", () => {
  test("leaves no timer, and nothing happens afterwards", async () => {
    const h = await Harness.started({
      triggers: [
        { ...hot, for: "10s" },
        { ...hot, name: "now" },
      ],
    });
    h.ops.answer = deferred;
    await h.frame(0, { node1: 90 });
    h.alerting.engine.hostExpired("khab", "node9");
    await h.alerting.stop();
    await h.alerting.stop();
    expect(h.clock.pendingTimers).toBe(0);
    const attempts = h.ops.attempts.length;
    h.alerting.engine.hostExpired("khab", "node1");
    await h.frame(30, { node1: 90, node2: 90 });
    await h.clock.advance(100_000);
    expect(h.alerts).toEqual(["pending hot node1", "firing now node1"]);
    expect(h.ops.attempts.length).toBe(attempts);
    expect(h.files.openHandles).toBe(0);
    await new Harness({ triggers: [] }).alerting.stop();
  });

  test("an email has some time to be sent, then it is canceled, and sent again after the start", async () => {
    const h = await Harness.started({ triggers: [hot] });
    h.ops.answer = (notification, recipients, signal) =>
      new Promise((resolve) => signal.addEventListener("abort", () => resolve(deferred(notification, recipients))));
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
    const again = await h.killed();
    h.ops.answer = new TestReceiver().answer;
    await again.frame(15, { node1: 90 });
    expect(h.ops.notified).toEqual(["firing hot node1", "firing hot node1"]);
    expect(new Set(h.ops.attempts.map(({ id }) => id)).size).toBe(1);
  });

  test("a running command is ended after half of the time, and the history says so", async () => {
    const commands = { drain: { run: ["/bin/sleep", "100"] } };
    const h = await Harness.started({ triggers: [{ ...hot, notify: [], run: ["drain"] }], commands });
    h.programs.endAtOnce = false;
    await h.frame(0, { node1: 90 });
    const stopping = h.alerting.stop();
    await h.clock.advance(1_500);
    await stopping;
    expect(h.programs.terminated).toEqual([1_500]);
    const again = await h.killed();
    expect(again.event("command-finished")).toMatchObject({
      message: "drain for node1 (khab) was stopped after 5ms because Grate is shutting down",
      details: { signal: "SIGTERM", stopped: "true" },
    });
    expect(again.events).not.toContain("command-unknown hot node1");
  });
});
