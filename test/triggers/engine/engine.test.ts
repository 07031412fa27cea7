import { describe, expect, test } from "vitest";
import { parseTemplate } from "../../../triggers/rules/template/template.js";
import { Harness, START_MS, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const hot = { name: "hot", when: "x > 70", notify: ["ops"] };

describe("from frame to alert", () => {
  test("an alert reports its trigger, location, evidence and start time", async () => {
    const h = await Harness.started({
      triggers: [{ ...hot, for: "30s", severity: "critical", recover: "x < 65" }],
    });
    h.table.set("node1", "x", 60, START_MS, { units: "Celsius" });
    await h.frame(0, {});
    expect(h.alerting.alerts()).toEqual([]);
    await h.frame(15, { node1: 85 });
    expect(h.alerting.alerts()).toEqual([
      {
        trigger: "hot",
        labels: { cluster: "khab", host: "node1" },
        severity: "critical",
        state: "pending",
        condition: "x > 70",
        evidence: "x = 85 Celsius",
        activeAtMs: START_MS + 15_000,
        firedAtMs: 0,
        incident: "",
        // The alert fires after 30 s, and the notification then waits for additional alerts.
        audience: { notices: [{ receiver: "ops", state: "due", atMs: START_MS + 45_000 }] },
      },
    ]);
    await h.frame(30, { node1: 86 });
    await h.frame(45, { node1: 87 });
    expect(h.alerting.alerts()).toMatchObject([
      {
        state: "firing",
        evidence: "x = 87 Celsius",
        activeAtMs: START_MS + 15_000,
        firedAtMs: START_MS + 45_000,
        incident: "1-run1",
      },
    ]);
    const nowMs = START_MS + 45_000;
    expect(h.ops.attempts).toMatchObject([
      {
        id: `1-run1-firing-${nowMs.toString(36)}-ops`,
        receiver: "ops",
        createdMs: nowMs,
        reports: [
          {
            kind: "firing",
            incident: "1-run1",
            severity: "critical",
            condition: "x > 70",
            forMs: 30_000,
            cluster: "khab",
            place: "node1",
            items: [{ labels: { host: "node1" }, evidence: "x = 87 Celsius", firedAtMs: nowMs }],
          },
        ],
      },
    ]);
    await h.frame(60, { node1: 68 });
    expect(h.alerts).toEqual(["firing hot node1"]);
    await h.frame(75, { node1: 60 });
    expect(h.alerts).toEqual([]);
    expect(h.ops.attempts[1]).toMatchObject({
      thread: h.ops.attempts[0]?.id,
      reports: [
        {
          kind: "ended",
          items: [{ evidence: "x = 60 Celsius", firedAtMs: nowMs, endedAtMs: START_MS + 75_000, ending: "resolved" }],
        },
      ],
    });
    expect(h.events).toEqual([
      "fired hot node1",
      "notification-sent hot node1",
      "resolved hot node1",
      "notification-sent hot node1",
    ]);
    expect(h.allEvents.map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
    expect(h.event("fired").message).toBe("hot fired on node1 (khab): x = 87 Celsius");
    expect(h.event("resolved").message).toBe("hot on node1 (khab) cleared after 30s: x = 60 Celsius");
  });

  test("hosts that fire in the same frame share one notification per trigger and receiver", async () => {
    const night = new TestReceiver();
    const receivers = new Map([
      ["ops", new TestReceiver()],
      ["night", night],
    ]);
    const h = await Harness.started({
      receivers,
      triggers: [
        { ...hot, notify: ["ops", "night"] },
        { ...hot, name: "warm", when: "x > 50" },
      ],
    });
    await h.frame(0, { node1: 90, node2: 90, node3: 60 });
    expect(h.ops.notified).toEqual(["firing hot node1,node2", "firing warm node1,node2,node3"]);
    expect(night.notified).toEqual(["firing hot node1,node2"]);
    await h.frame(15, { node1: 60, node2: 40, node3: 40 });
    expect(h.ops.notified.slice(2)).toEqual(["ended hot node1,node2"]);
    const sent = h.allEvents.filter(({ kind }) => kind === "notification-sent");
    expect(sent.map(({ details }) => [details["receiver"], details["kind"], details["alerts"]])).toEqual([
      ["ops", "firing", "2"],
      ["night", "firing", "2"],
      ["ops", "firing", "3"],
      ["ops", "ended", "2"],
      ["night", "ended", "2"],
    ]);
  });

  test("a trigger covers only its clusters and hosts", async () => {
    const on = { cluster: "kh*", host: ["node*", "gpu?"] };
    const h = await Harness.started({
      triggers: [
        { ...hot, on },
        { ...hot, name: "other", on: { cluster: "x" } },
      ],
    });
    await h.frame(0, { node1: 90, gpu1: 90, gpu10: 90, login: 90 });
    expect(h.alerts).toEqual(["firing hot node1", "firing hot gpu1"]);
  });

  test("keep_firing_for keeps an alert firing, and its timer restarts whenever the condition holds again", async () => {
    const h = await Harness.started({ triggers: [hot], ruleFields: { keepFiringMs: 60_000 } });
    for (const [atS, x] of Object.entries({ 0: 90, 15: 60, 60: 60, 70: 90, 80: 60, 139: 60 })) {
      await h.frame(Number(atS), { node1: x });
      expect(h.alerts).toEqual(["firing hot node1"]);
    }
    await h.frame(140, { node1: 60 });
    expect(h.alerts).toEqual([]);
    expect(h.ops.notified).toEqual(["firing hot node1", "ended hot node1"]);
  });

  test("a rule's description template is expanded with the current value", async () => {
    const description = parseTemplate("{{ $labels.host }}:\n  {{ $value | humanize }}");
    const h = await Harness.started({ triggers: [hot], ruleFields: { description } });
    await h.frame(0, { node1: 9_000 });
    expect(h.event("fired").message).toBe("hot fired on node1 (khab): x = 9000: node1: 9k");
  });

  test("two clusters are independent of each other", async () => {
    const h = await Harness.started({ triggers: [{ ...hot, for: "10s" }] });
    const other = new TestTable("other");
    await h.frame(0, { node1: 90 });
    h.others.push(other);
    await h.frame(5, { node1: 90 });
    other.set("node1", "x", 90, START_MS + 5_000);
    h.evaluate();
    await h.frame(10, { node1: 90 });
    expect(h.alerting.alerts().map(({ labels, state }) => `${labels["cluster"]} ${state}`)).toEqual([
      "khab firing",
      "other pending",
    ]);
  });

  test("missing data neither fires nor resolves an alert", async () => {
    const h = await Harness.started({ triggers: [hot, { ...hot, name: "calm", when: "x < 80" }] });
    await h.frame(0, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
    // The value is overdue after 240 s (TMAX 60), and the host is silent after 80 s.
    for (const atS of [100, 300, 10_000]) await h.frame(atS, {});
    expect(h.alerts).toEqual(["unknown hot node1"]);
    expect(h.ops.notified).toEqual(["firing hot node1"]);
    await h.frame(10_015, { node1: 40 });
    expect(h.alerts).toEqual(["firing calm node1"]);
  });

  test("repeated evaluations at the same timestamp do not advance the `for` timer", async () => {
    const h = await Harness.started({ triggers: [{ ...hot, for: "10s" }] });
    await h.frame(100, { node1: 90 });
    await h.frame(100, { node1: 91 });
    h.evaluate();
    await h.frame(109, { node1: 90 });
    expect(h.alerts).toEqual(["pending hot node1"]);
    await h.frame(110, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
  });

  test("evaluates a burst of frames together, and evaluates periodically when no frames arrive", async () => {
    const h = await Harness.started({ triggers: [hot] });
    const before = h.alerting.health().evaluations;
    for (let i = 0; i < 5; i++) h.alerting.engine.onFrame("khab");
    expect(h.alerting.health().evaluations).toBe(before + 1);
    await h.clock.advance(1_000);
    expect(h.alerting.health().evaluations).toBe(before + 2);
    await h.clock.advance(30_000);
    expect(h.alerting.health().evaluations).toBe(before + 3);
  });

  test("setting the clock back neither suppresses alerts nor fires them early", async () => {
    const h = await Harness.started({ triggers: [{ ...hot, for: "30s" }] });
    await h.frame(10_000, { node1: 90 });
    await h.frame(10_020, { node1: 90 });
    h.clock.jumpWall(-5_020_000);
    await h.frame(5_000, { node1: 90 });
    expect(h.alerting.alerts()).toMatchObject([{ state: "pending", activeAtMs: START_MS + 10_000_000 }]);
    await h.frame(5_009, { node1: 90 });
    expect(h.alerts).toEqual(["pending hot node1"]);
    await h.frame(5_010, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
  });

  test("setting the clock forward does not fire alerts early, because `for` measures elapsed time", async () => {
    const h = await Harness.started({
      triggers: [{ ...hot, for: "10m", run: ["drain"] }],
      commands: { drain: { run: ["/bin/drain", "{{host}}"] } },
    });
    await h.frame(0, { node1: 90 });
    await h.frame(15, { node1: 90 });
    h.clock.jumpWall(3_600_000);
    for (let atS = 3_620; atS < 3_600 + 599; atS += 60) await h.frame(atS, { node1: 90 });
    await h.frame(3_600 + 599, { node1: 90 });
    expect(h.alerts).toEqual(["pending hot node1"]);
    expect(h.programs.started).toEqual([]);
    await h.frame(3_600 + 600, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
  });

  test("`up` has a value for silent hosts, and a dead host's last value does not keep an alert firing", async () => {
    const down = { name: "down", when: "up == 0", for: "5m", notify: ["ops"] };
    const h = await Harness.started({ triggers: [{ ...hot, notify: [] }, down] });
    await h.frame(0, { node1: 40, node2: 90 });
    // node2 was seen at 0 s, and is down after 80 s.
    for (let atS = 15; atS < 380; atS += 15) await h.frame(atS, { node1: 40 });
    expect(h.alerts).toEqual(["unknown hot node2", "pending down node2"]);
    await h.frame(390, { node1: 40 });
    expect(h.ops.notified).toEqual(["firing down node2"]);
    expect(h.alerting.alerts()).toMatchObject([
      { state: "unknown", evidence: "host silent for 6m 30s; previously: x = 90" },
      { state: "firing", evidence: "up = 0, silent for 6m 30s" },
    ]);
    await h.frame(405, { node1: 40, node2: 41 });
    expect(h.alerts).toEqual([]);
    expect(h.ops.notified[1]).toBe("ended down node2");
  });

  test("handles a cluster that grows with each frame", async () => {
    const h = await Harness.started({ triggers: [hot], table: new TestTable("khab", 512) });
    const hosts: Record<string, number> = {};
    for (let i = 0; i < 300; i += 7) {
      hosts[`node${i}`] = 90;
      await h.frame(i, hosts);
    }
    expect(h.alerts.length).toBe(43);
    expect(h.ops.notified.length).toBe(43);
  });

  test("a trigger whose evaluation fails keeps its state, counts the error, and does not affect other triggers", async () => {
    const h = await Harness.started({
      triggers: [
        { ...hot, when: "y > 70" },
        { ...hot, name: "fine" },
      ],
    });
    await h.frame(0, { node1: 10, "node1:y": 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
    const column = h.table.column.bind(h.table);
    h.table.column = (number) => {
      if (h.table.index.columnFacts(number).name === "y") throw new Error("broken column");
      return column(number);
    };
    await h.frame(15, { node1: 90, "node1:y": 10 });
    expect(h.alerting.health()).toMatchObject({ failures: 1, firing: 2, triggers: 2 });
    h.table.column = column;
    await h.frame(30, { node1: 90, "node1:y": 10 });
    expect(h.alerts).toEqual(["firing fine node1"]);
  });

  test("every alert still gets its notification after an error in the middle of a frame", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 10, node2: 10 });
    const { index } = h.table;
    const meta = index.meta.bind(index);
    index.meta = () => {
      throw new Error("no units");
    };
    await h.frame(15, { node1: 90, node2: 90 });
    expect(h.alerting.health()).toMatchObject({ failures: 1, firing: 0 });
    index.meta = meta;
    await h.frame(30, { node1: 90, node2: 90 });
    expect(h.ops.notified).toEqual(["firing hot node1,node2"]);
  });
});

describe("hosts that disappear", () => {
  test("expires the incident and sends one notification for all hosts that disappear together", async () => {
    const h = await Harness.started({ triggers: [hot, { ...hot, name: "slow", for: "1h" }] });
    await h.frame(0, { node1: 90, node2: 90, node3: 90 });
    h.alerting.engine.onHostExpired("khab", "node1");
    h.alerting.engine.onHostExpired("khab", "node2");
    h.alerting.engine.onHostExpired("khab", "nobody");
    h.alerting.engine.onHostExpired("elsewhere", "node3");
    await h.clock.advance(0);
    expect(h.alerts).toEqual(["firing hot node3", "pending slow node3"]);
    h.alerting.engine.onHostExpired("khab", "node3");
    h.table.reportedMs.fill(0);
    h.evaluate();
    await h.clock.advance(0);
    expect(h.ops.notified).toEqual(["firing hot node1,node2,node3", "ended hot node1,node2,node3"]);
    expect(h.events.filter((event) => event.startsWith("expired"))).toEqual([
      "expired hot node1",
      "expired hot node2",
      "expired hot node3",
    ]);
    expect(h.event("expired").message).toBe("hot on node3 (khab) ended after 0ms: it is no longer monitored");
  });

  test("removes an expired host's alerts from the alert list immediately", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    h.alerting.engine.onHostExpired("khab", "node1");
    expect(h.alerting.alerts()).toEqual([]);
    expect(h.alerting.store.states.events.newest(1)).toMatchObject([{ kind: "expired" }]);
  });

  test("fires again only when the host reappears, not because of stale data in the table", async () => {
    const h = await Harness.started({ triggers: [hot] });
    await h.frame(0, { node1: 90 });
    h.alerting.engine.onHostExpired("khab", "node1");
    h.table.reportedMs[0] = 0;
    await h.frame(5, {});
    expect(h.alerts).toEqual([]);
    await h.frame(20, { node1: 90 });
    expect(h.alerts).toEqual(["firing hot node1"]);
    expect(h.ops.notified).toEqual(["firing hot node1", "ended hot node1", "firing hot node1"]);
  });

  test("does not pass an expired host's state on to a host that reuses its row", async () => {
    const h = await Harness.started({
      triggers: [
        { ...hot, for: "10s" },
        { ...hot, name: "now" },
      ],
    });
    await h.frame(0, { node1: 90 });
    h.table.removeHost("node1");
    h.alerting.engine.onHostExpired("khab", "node1");
    await h.frame(10, { node2: 90 });
    expect(h.table.index.findRow("node2")).toBe(0);
    expect(h.alerts).toEqual(["firing now node2", "pending hot node2"].sort((a, b) => b.localeCompare(a)));
    expect(h.events).toContain("expired now node1");
    expect(h.ops.notified).toEqual(["firing now node1", "ended now node1", "firing now node2"]);
  });

  test("keeps a host's state when the host moves to another row", async () => {
    const h = await Harness.started({ triggers: [hot, { ...hot, name: "slow", for: "10s" }] });
    await h.frame(0, { node1: 90, node2: 10 });
    h.table.removeHost("node1");
    h.table.removeHost("node2");
    // node1 moves from row 0 to row 1.
    h.table.index.row("node1");
    await h.frame(10, { node1: 90 });
    expect(h.table.index.findRow("node1")).toBe(1);
    expect(h.alerts).toEqual(["firing hot node1", "firing slow node1"]);
    expect(h.ops.notified).toEqual(["firing hot node1", "firing slow node1"]);
  });
});
