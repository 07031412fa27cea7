/**
 * Tests that the policy decides three things separately for each alert: who is notified, whether those receivers were
 * already notified, and how urgent the alert is.
 */
import { describe, expect, test } from "vitest";
import { Harness, type HarnessOptions, START_MS, TestReceiver } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const MINUTE = 60;
const FRAME_S = 15;
const HOT = { name: "hot", when: "x > 70", severity: "critical" };
const RACKS = { r1: ["n[01-20]"], r2: ["n[21-40]"], r3: ["n[41-60]"], r4: ["n[61-80]"] };

const createHostNames = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => `n${String(from + i).padStart(2, "0")}`);

class Scenario {
  readonly h: Harness;
  readonly values: Record<string, number> = {};
  #atS = 0;

  constructor(h: Harness) {
    this.h = h;
  }

  static async start(options: Partial<HarnessOptions> = {}): Promise<Scenario> {
    const h = await Harness.started({
      triggers: [HOT],
      notifications: {},
      table: new TestTable("khab", 100),
      ...options,
    });
    return new Scenario(h);
  }

  /** Sends frames with the current values until the given minute. */
  async runUntil(minute: number): Promise<void> {
    for (; this.#atS <= minute * MINUTE; this.#atS += FRAME_S) await this.h.frame(this.#atS, this.values);
  }

  set(hosts: readonly string[], value: number): void {
    for (const host of hosts) this.values[host] = value;
  }

  silence(hosts: readonly string[]): void {
    for (const host of hosts) delete this.values[host];
  }

  /** Returns a line such as "5.5 growing 3 hosts: n[01-03]" for each notification, starting with the minute. */
  listNotifications({ attempts }: TestReceiver = this.h.ops): string[] {
    return attempts.flatMap(({ createdMs, reports }) =>
      reports.map(({ kind, place, joined }) => `${(createdMs - START_MS) / 60_000} ${kind} ${joined?.place ?? place}`),
    );
  }
}

describe("a growing incident", () => {
  test("is reported again after 5 minutes if it has grown by half, otherwise after 30 minutes, and every 2 hours after the third update", async () => {
    const scenario = await Scenario.start();
    scenario.set(createHostNames(1, 10), 90);
    await scenario.runUntil(1);
    scenario.set(createHostNames(11, 15), 90);
    await scenario.runUntil(10);
    for (let host = 16; host <= 19; host++) {
      scenario.set(createHostNames(host, host), 90);
      await scenario.runUntil(10 + 29 * (host - 15));
    }
    await scenario.runUntil(300);
    expect(scenario.listNotifications()).toEqual([
      "0.5 firing 10 hosts: n[01-10]",
      "5.5 growing 5 hosts: n[11-15]",
      "35.5 growing n16",
      "65.5 growing n17",
      "95.5 growing n18",
      "215.5 growing n19",
    ]);
  });

  test("is reported when it reaches a second or third rack", async () => {
    const scenario = await Scenario.start({ labels: { rack: RACKS } });
    scenario.set(createHostNames(1, 20), 90);
    await scenario.runUntil(10);
    for (const host of ["n21", "n41", "n61"]) {
      scenario.set([host], 90);
      await scenario.runUntil(scenario.h.nowS / MINUTE + 10);
    }
    expect(scenario.listNotifications().slice(1)).toEqual(["10.75 growing n21", "20.75 growing n41"]);
  });
});

describe("routes", () => {
  test("are matched per host, and `continue` adds receivers without notifying anyone twice", async () => {
    const receivers = new Map(["ops", "gpu", "boss"].map((name) => [name, new TestReceiver()]));
    const h = await Harness.started({
      triggers: [HOT],
      notifications: {},
      receivers,
      config: {
        routes: [
          { match: {}, notify: ["boss"], continue: true },
          { match: { host: ["gpu*"] }, notify: ["gpu", "boss"] },
          { match: {}, notify: ["ops"] },
        ],
      } as never,
    });
    const scenario = new Scenario(h);
    scenario.set(["cn1"], 90);
    await scenario.runUntil(0);
    scenario.set(["gpu1"], 90);
    await scenario.runUntil(2);
    const notified = Object.fromEntries(
      [...receivers].map(([name, receiver]) => [name, scenario.listNotifications(receiver)]),
    );
    expect(notified).toEqual({
      ops: ["0.5 firing cn1"],
      gpu: ["0.75 firing gpu1"],
      boss: ["0.5 firing 2 hosts: cn1,gpu1"],
    });
  });
});

test("four flapping hosts do not mask a fifth host that stays hot", async () => {
  const scenario = await Scenario.start();
  for (let minute = 0; minute < 60; minute += 2) {
    scenario.set(createHostNames(1, 4), minute % 4 === 0 ? 90 : 20);
    await scenario.runUntil(minute);
  }
  const before = scenario.listNotifications().length;
  scenario.set(createHostNames(1, 4), 20);
  scenario.set(["n09"], 90);
  await scenario.runUntil(62);
  expect(scenario.listNotifications().slice(before)).toEqual([expect.stringMatching(/^58.75 firing n09$/)]);
});

describe("a dead host", () => {
  const DOWN = { name: "host-down", when: "up == 0", severity: "warning", notify: ["ops"] };

  test("suppresses alerts based on its own metrics, but not alerts from its BMC", async () => {
    const scenario = await Scenario.start({ triggers: [DOWN, { ...HOT, when: "x > 70 or bmc_temp > 80" }] });
    scenario.set(["n01", "n02"], 90);
    await scenario.runUntil(0);
    scenario.silence(["n01", "n02"]);
    const { table } = scenario.h;
    const sendBmcValues = (value: number) => {
      const seenMs = table.reportedMs[table.index.row("n02")] as number;
      table.set("n02", "bmc_temp", value, scenario.h.clock.nowMs());
      table.reportedMs[table.index.row("n02")] = seenMs;
    };
    for (let minute = 1; minute <= 20; minute++) {
      sendBmcValues(95);
      await scenario.runUntil(minute);
    }
    const hot = scenario.h.alerting.alerts().filter(({ trigger }) => trigger === "hot");
    expect(hot.map(({ labels, audience }) => [labels["host"], audience?.held])).toContainEqual([
      "n01",
      "caused by host-down",
    ]);
    expect(hot.find(({ labels }) => labels["host"] === "n02")?.audience?.held).toBeUndefined();
  });
});

describe("a root-cause alert", () => {
  const WEEKLY_DOWN = { name: "host-down", when: "up == 0", severity: "warning" };

  test("is as urgent as the most severe alert that it suppresses", async () => {
    const scenario = await Scenario.start({ triggers: [WEEKLY_DOWN, HOT], config: { routes: [] } as never });
    scenario.set(["n01", "n02"], 20);
    await scenario.runUntil(1);
    scenario.set(["n01"], 90);
    await scenario.runUntil(1.25);
    scenario.silence(["n01", "n02"]);
    await scenario.runUntil(20);
    // n02 had no alerts before, so its failure is deferred to the weekly report.
    expect(scenario.listNotifications()).toEqual([
      expect.stringMatching(/firing n01$/),
      expect.stringMatching(/firing n01$/),
    ]);
  });

  test("is sent only to the receivers responsible for the lost hosts", async () => {
    const receivers = new Map(["ops", "gpu"].map((name) => [name, new TestReceiver()]));
    const scenario = await Scenario.start({
      triggers: [],
      builtIn: {},
      labels: { rack: { ...RACKS, g1: ["gpu[1-9]"] } },
      receivers,
      config: {
        routes: [
          { match: { host: ["gpu*"] }, notify: ["gpu"] },
          { match: {}, notify: ["ops"] },
        ],
      } as never,
    });
    const gpus = Array.from({ length: 9 }, (_, i) => `gpu${i + 1}`);
    scenario.set([...createHostNames(1, 80), ...gpus], 1);
    await scenario.runUntil(5);
    scenario.silence(gpus);
    await scenario.runUntil(9);
    expect(scenario.listNotifications(receivers.get("gpu"))).toEqual([
      expect.stringMatching(/^7\.\d+ firing rack g1, 9 of 9 hosts/),
    ]);
    expect(scenario.listNotifications(receivers.get("ops"))).toEqual([]);
  });
});

test("summarizes a command's outcomes on one line, regardless of the number of hosts", async () => {
  const scenario = await Scenario.start({
    triggers: [{ ...HOT, run: ["drain"] }],
    commands: { drain: { run: ["/bin/drain", "{{host}}"] } },
    resources: { drain: "5%" },
  });
  scenario.set(createHostNames(1, 80), 20);
  await scenario.runUntil(1);
  scenario.set(createHostNames(8, 30), 90);
  await scenario.runUntil(3);
  const commands = scenario.h.ops.attempts.flatMap(({ reports }) => reports.flatMap((report) => report.commands ?? []));
  expect(commands[0]).toBe("drain: done on n[08-11], refused for n[12-30] (limit of 5 % of the hosts reached)");
});

describe("a silent rack", () => {
  const play = async (options: Partial<HarnessOptions>, dead: readonly string[], together = true) => {
    const scenario = await Scenario.start({ triggers: [], builtIn: {}, ...options });
    scenario.set(createHostNames(1, 80), 1);
    await scenario.runUntil(5);
    for (const host of dead) {
      scenario.silence([host]);
      if (!together) await scenario.runUntil(scenario.h.nowS / MINUTE + 1);
    }
    await scenario.runUntil(9);
    return scenario;
  };
  const listSilentHosts = ({ h }: Scenario) =>
    h.ops.attempts.flatMap(({ createdMs, reports }) =>
      reports.map(({ outage, count }) => [outage?.where, count, createdMs - START_MS < 8.25 * 60_000]),
    );

  test.each<[string, object, string[], unknown[]]>([
    ["is reported within three minutes", RACKS, createHostNames(1, 20), [["rack r1", 20, true]]],
    ["is reported if half of it is silent", RACKS, createHostNames(1, 10), [["rack r1", 10, true]]],
    ["is not reported if too few of its hosts are silent", RACKS, createHostNames(1, 9), []],
    ["can have as few as four hosts", { ...RACKS, r1: ["n[01-04]"] }, createHostNames(1, 4), [["rack r1", 4, true]]],
    ["cannot have fewer than four hosts", { ...RACKS, r1: ["n[01-03]"] }, createHostNames(1, 3), []],
    ["is reported together with its neighbor", RACKS, createHostNames(1, 40), [["racks r1 and r2", 40, true]]],
  ])("%s", async (_what, rack, dead, expected) => {
    expect(listSilentHosts(await play({ labels: { rack } } as never, dead))).toEqual(expected);
  });

  test("needs ten silent hosts if there are no rack labels", async () => {
    expect(listSilentHosts(await play({}, createHostNames(1, 10)))).toEqual([["", 10, true]]);
    expect(listSilentHosts(await play({}, createHostNames(1, 9)))).toEqual([]);
  });

  test("is not reported if its hosts die one by one", async () => {
    expect(
      listSilentHosts(await play({ labels: { rack: { r1: ["n[01-05]"] } } }, createHostNames(1, 5), false)),
    ).toEqual([]);
  });

  test("is not reported if somebody has silenced its hosts", async () => {
    const scenario = await Scenario.start({ triggers: [], builtIn: {}, labels: { rack: RACKS } });
    scenario.set(createHostNames(1, 80), 1);
    await scenario.runUntil(5);
    scenario.h.alerting.reporting.operations.silence({ hosts: ["n[01-20]"], forMs: 3_600_000, why: "new PDU" }, "eva");
    scenario.silence(createHostNames(1, 20));
    await scenario.runUntil(9);
    expect(listSilentHosts(scenario)).toEqual([]);
  });
});

test("an acknowledgement ends when a more severe alert fires on a covered host", async () => {
  const scenario = await Scenario.start({
    triggers: [
      { ...HOT, name: "warm", severity: "warning", notify: ["ops"] },
      { ...HOT, name: "hot", when: "x > 90" },
    ],
  });
  scenario.set(["n01"], 80);
  await scenario.runUntil(2);
  const [warm] = scenario.h.alerting.reporting.incidents();
  if (warm === undefined) throw new Error("nothing fires");
  scenario.h.alerting.reporting.operations.acknowledge({ incident: warm.id, version: warm.version }, "eva");
  await scenario.runUntil(4);
  expect(scenario.h.alerting.reporting.incidents()[0]?.acknowledgement?.by).toBe("eva");
  scenario.set(["n01"], 95);
  await scenario.runUntil(5);
  expect(
    scenario.h.alerting.reporting.incidents().find(({ trigger }) => trigger === "warm")?.acknowledgement,
  ).toBeUndefined();
});
