/** Tests receivers that get every start and end of an alert at once, using a virtual clock. */
import { expect, test, vi } from "vitest";
import { QUEUE_MAX } from "../../../triggers/notify/queue.js";
import { NOTHING_SENT, type Receiver } from "../../../triggers/notify/receiver.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { policySchema } from "../../../triggers/policy/config.js";
import { BACKLOG_MAX } from "../../../triggers/policy/unpaced.js";
import { ITEMS_MAX, type Notification } from "../../../triggers/state/incident.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { createTestReceiver, SITE } from "../notify/notifications.js";
import { deferAll, Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const HOT = { name: "hot", when: "x > 70", severity: "critical" };
const parseRoutes = (...all: readonly object[]) => ({ routes: policySchema.parse({ routes: all }).routes });

class Machine extends TestReceiver {
  readonly isUnpaced = true;
  /** The accepted notifications by id, because they may be sent again after a crash. */
  readonly accepted = new Map<string, Notification>();
  /** How deliveries fail: all of them, as if the server were down, or each one separately, like a failing program. */
  failure: "down" | "error" | undefined;
  repeated: string[] = [];

  override respond = (notification: Notification, recipients: readonly string[]) => {
    if (this.failure !== undefined)
      return { ...deferAll(notification, recipients), isNotificationRejected: this.failure === "error" };
    this.accepted.set(notification.id, notification);
    return { delivered: recipients, rejected: [], deferred: [] };
  };

  readonly repeat: NonNullable<Receiver["repeat"]> = async (firing) => {
    this.repeated = firing().flatMap(({ trigger, items }) => items.map(({ labels }) => `${trigger} ${labels["host"]}`));
    return NOTHING_SENT;
  };

  /** One entry per start or end, such as "5 firing hot node1", beginning with the minute in which it was reported. */
  get changes(): string[] {
    return [...this.accepted.values()].flatMap(({ createdMs, reports }) =>
      reports.flatMap(({ kind, trigger, items }) =>
        items.map(({ labels }) => `${(createdMs - START_MS) / 60_000} ${kind} ${trigger} ${labels["host"]}`),
      ),
    );
  }
}

async function setUp(options: Partial<HarnessOptions> = {}) {
  const [machine, ops] = [new Machine(), new TestReceiver()];
  const receivers = new Map(Object.entries({ machine, ops }));
  return { machine, ops, h: await Harness.started({ triggers: [HOT], notifications: {}, receivers, ...options }) };
}

/** Plays a script in which a number advances to that minute, "+node1" makes a host hot, and "-node1" cools it. */
async function play(script: string, options: Partial<HarnessOptions> = {}): Promise<string[]> {
  const { h, machine } = await setUp(options);
  const values: Record<string, number> = {};
  let minute = -1;
  for (const step of script.split(" ")) {
    const { operations } = h.alerting.reporting;
    const [{ id, version } = { id: "", version: 0 }] = h.alerting.reporting.incidents();
    if (step === "ack") operations.acknowledge({ incident: id, version }, "eva");
    else if (step === "silence") operations.silence({ hosts: ["node1"], forMs: 3 * 60_000, why: "fan" }, "eva");
    else if (/^[+-]/.test(step)) values[step.slice(1)] = step.startsWith("+") ? 90 : 20;
    else while (minute < Number(step)) await h.frame(++minute * 60, values);
  }
  return machine.changes;
}

const ONCE = "+node1 0 -node1 1";
const BOTH = ["0 firing hot node1", "1 ended hot node1"];
const WARNING = { ...HOT, severity: "warning" };
const NIGHT = { "quiet-hours": { at: "0 22 * * *", for: "8h" }, timezone: "UTC" };
const ESCALATION = parseRoutes({ notify: ["ops"], escalate: [{ after: "90s", notify: ["machine"] }] });

test.each<[string, string, Partial<HarnessOptions>, string[]]>([
  ["reports a start and an end without delay", ONCE, {}, BOTH],
  ["reports a warning during quiet hours", ONCE, { triggers: [WARNING], notifications: NIGHT }, BOTH],
  ["reports an informational alert", ONCE, { triggers: [{ ...HOT, severity: "info" }] }, BOTH],
  ["ignores `send: weekly`", ONCE, { triggers: [{ ...HOT, send: "weekly" }] }, BOTH],
  ["respects `send: never`", ONCE, { triggers: [{ ...HOT, send: "never" }] }, []],
  ["respects routes", ONCE, { config: parseRoutes({ notify: ["ops"] }) }, []],
  [
    "starts an alert when an escalation reaches the receiver",
    "+node1 2",
    { config: ESCALATION },
    ["2 firing hot node1"],
  ],
  ["ignores acknowledgements", "+node1 0 ack -node1 1 +node1 2", {}, [...BOTH, "2 firing hot node1"]],
  [
    "reports the consequences of a root cause",
    "+node1 0",
    { triggers: [{ ...HOT, name: "host-down" }, HOT] },
    ["0 firing host-down node1", "0 firing hot node1"],
  ],
  ["ends an alert that was silenced after it started", "+node1 0 silence -node1 1", {}, BOTH],
  ["starts a silenced alert when the silence expires", "-node1 0 silence +node1 4", {}, ["3 firing hot node1"]],
  ["omits an alert that is silenced throughout", "-node1 0 silence +node1 1 -node1 4", {}, []],
])("%s", async (_what, script, options, expected) => {
  expect(await play(script, options)).toEqual(expected);
});

test.each<[object, boolean]>([
  [{ type: "alertmanager", url: "http://am" }, true],
  [{ type: "webhook", url: "http://hook" }, false],
  [{ type: "webhook", url: "http://hook", pacing: false, "per-incident": true }, true],
  [{ type: "program", run: ["true"] }, false],
  [{ type: "program", run: ["true"], pacing: false }, true],
  [{ type: "syslog" }, false],
  [{ type: "syslog", pacing: false }, true],
])("%j is unpaced: %s", (config, expected) => {
  expect(createTestReceiver(config).isUnpaced).toBe(expected);
});

test("starts, refreshes and ends more alerts than fit into one report", async () => {
  const hosts = Array.from({ length: ITEMS_MAX + 1 }, (_, i) => `node${i}`);
  const { h, machine } = await setUp({ table: new TestTable("khab", hosts.length) });
  const setAll = (value: number) => Object.fromEntries(hosts.map((host) => [host, value]));
  await h.frame(0, setAll(90));
  await h.frame(60, setAll(20));
  expect(machine.repeated).toHaveLength(hosts.length);
  expect(machine.changes).toEqual(
    ["0 firing", "1 ended"].flatMap((kind) => hosts.map((host) => `${kind} hot ${host}`)),
  );
});

test("does not send the weekly report", async () => {
  const { h, machine, ops } = await setUp();
  await h.frame(0, { node1: 90 });
  await h.frameAfterPause(7 * 86_400, { node1: 90 });
  const countReports = ({ attempts }: TestReceiver) => attempts.filter(({ letter }) => letter?.isWeekly).length;
  expect([countReports(machine), countReports(ops)]).toEqual([0, 1]);
});

test("reports the outstanding ends to a receiver that was paced until the restart", async () => {
  const h = await Harness.started({ triggers: [HOT], notifications: {} });
  await h.frame(0, { node1: 90, node2: 90 });
  await h.frame(60, { node1: 20, node2: 90 });
  const machine = new Machine();
  const after = await h.crashAndRestart({ receivers: new Map([["ops", machine]]) });
  await after.frame(120, { node1: 20, node2: 90 });
  expect(machine.changes).toEqual([expect.stringMatching(/ ended hot node1$/)]);
});

test("keeps more notifications during an outage than a person would get", async () => {
  const hosts = Array.from({ length: QUEUE_MAX / 2 + 1 }, (_, i) => `node${i}`);
  const triggers = [{ ...HOT, "group-by": ["host"] }];
  const config = parseRoutes({ notify: ["machine"] });
  const { h, machine } = await setUp({ triggers, config, table: new TestTable("khab", hosts.length) });
  machine.failure = "down";
  for (const [atS, value] of [90, 20].entries())
    await h.frame(atS, Object.fromEntries(hosts.map((host) => [host, value])));
  machine.failure = undefined;
  await h.clock.advance(10_000);
  await expect.poll(() => machine.accepted.size).toBe(QUEUE_MAX + 2);
});

test("a full backlog postpones starts, but never drops an end", async () => {
  const { h, machine } = await setUp();
  await h.frame(0, { node1: 90 });
  machine.failure = "down";
  const { notifications } = h.alerting.store.states;
  const filler = machine.attempts[0] as Notification;
  for (let i = 0; i < BACKLOG_MAX; i++) notifications.set(`filler${i}`, filler);
  await h.frame(60, { node1: 20, node2: 90 });
  for (let i = 0; i < BACKLOG_MAX; i++) notifications.delete(`filler${i}`);
  machine.failure = undefined;
  await h.frame(61, { node2: 90 });
  await h.clock.advance(60_000);
  expect(machine.changes).toEqual([...BOTH, expect.stringMatching(/^1\.\d+ firing hot node2$/)]);
});

const HOSTS = Array.from({ length: 24 }, (_, i) => `node${i}`);
const STEP_S = 30;
const STEPS = 160;

/**
 * Plays sudden, slow, partial and overlapping problems, while the collector crashes and the receiver fails.
 * @param hasMachine whether the unpaced receiver is configured
 */
async function simulate(seed: number, hasMachine: boolean) {
  const random = new SeededRandom(seed);
  const [machine, ops] = [new Machine(), new TestReceiver()];
  const receivers = new Map(Object.entries({ ops, ...(hasMachine && { machine }) }));
  const triggers = [HOT, { name: "warm", when: "x > 50", severity: "warning" }];
  const problems = Array.from({ length: 12 }, () => ({
    fromStep: 1 + random.below(STEPS - 20),
    steps: random.pick([1, 1, 3, 40]),
    hosts: HOSTS.slice(random.below(HOSTS.length)).slice(0, random.pick([1, 11, 24])),
    spreadSteps: random.pick([0, 1, 3]),
    value: random.pick([60, 90]),
  }));
  const getValue = (host: string, step: number) =>
    problems.find(({ fromStep, steps, hosts, spreadSteps }) => {
      const elapsed = step - fromStep - hosts.indexOf(host) * spreadSteps;
      return hosts.includes(host) && elapsed >= 0 && elapsed < steps;
    })?.value ?? 20;
  let h = await Harness.started({ triggers, notifications: {}, receivers });
  /** Minutes in which the collector crashed after the evaluation, before it had created any notifications. */
  const interrupted = new Set<number>();
  for (let step = 0; step <= STEPS; step++) {
    const isCalm = step === 0 || step > STEPS - 4;
    if (random.chance(0.1)) machine.failure = random.pick(["down", "error", undefined, undefined] as const);
    if (isCalm) machine.failure = undefined;
    await h.clock.advance((step * STEP_S - h.nowS) * 1_000);
    const isCrashing = random.chance(0.08) && !isCalm;
    if (isCrashing) vi.spyOn(h.alerting.reporting, "update").mockImplementation(() => {});
    await h.frame(step * STEP_S, Object.fromEntries(HOSTS.map((host) => [host, getValue(host, step)])));
    if (!isCrashing) continue;
    interrupted.add((step * STEP_S) / 60);
    h = await h.crashAndRestart({ run: `run${step}`, startMs: h.clock.nowMs() + STEP_S * 1_000 });
  }
  await h.clock.advance(60_000);
  return { h, machine, ops, interrupted };
}

test.each([1, 2, 3])("delivers exactly what the alert log records, in order (seed %i)", async (seed) => {
  const { h, machine, interrupted } = await simulate(seed, true);
  const logged = h.allEvents.flatMap(({ kind, timeMs, trigger, labels }) => {
    const change = { fired: "firing", resolved: "ended" }[kind as string];
    return change === undefined ? [] : [`${(timeMs - START_MS) / 60_000} ${change} ${trigger} ${labels["host"]}`];
  });
  const sortBySeries = (changes: readonly string[]) =>
    changes.map((text) => text.split(" ")).sort((a, b) => `${a.slice(2)}`.localeCompare(`${b.slice(2)}`));
  const expected = sortBySeries(logged).map(([minute, ...change]) => [
    interrupted.has(Number(minute)) ? expect.any(String) : minute,
    ...change,
  ]);
  expect(logged.length).toBeGreaterThan(100);
  expect(sortBySeries(machine.changes)).toEqual(expected);
  expect(machine.repeated.map((alert) => `firing ${alert}`).sort()).toEqual(h.alerts.sort());
});

test("does not change what people receive", async () => {
  const [alone, together] = [await simulate(4, false), await simulate(4, true)];
  expect(together.ops.notified.length).toBeGreaterThan(3);
  // Ids contain event numbers, which also count the deliveries to the machine.
  const formatAll = ({ attempts }: TestReceiver) =>
    attempts.map((sent) => formatNotification(sent, SITE).body.replaceAll(/\w+-run\d+(:\d+)?/g, "ID"));
  expect(formatAll(together.ops)).toEqual(formatAll(alone.ops));
});
