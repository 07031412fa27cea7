/** Tests what a drain explains and when drains are reported, with the built-in triggers and the default timing. */
import { describe, expect, test } from "vitest";
import type { SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import { Harness, type HarnessOptions } from "../../triggers/support/harness.js";
import { TestTable } from "../../triggers/support/table.js";
import { createNode, createReport, createSchedulerFactory, EVERY_MS } from "./scheduled-cluster.js";

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => `cn${first + i}`);

/** A cluster whose hosts and scheduler report every 30 s. */
class Site {
  readonly silent = new Set<string>();
  isSchedulerUp = true;
  /** Whether the scheduler reports when a reason was set, as Slurm does and Torque and Grid Engine do not. */
  hasTimes = true;
  #harness: Harness;
  readonly #hosts: readonly string[];
  readonly #nodes = new Map<string, Partial<SchedulerNode>>();
  readonly #values = new Map<string, Readonly<Record<string, number>>>();

  constructor(harness: Harness, size: number) {
    this.#harness = harness;
    this.#hosts = range(1, size);
  }

  /** Creates a site that Grate has not polled yet. */
  static async create(size: number, options: Partial<HarnessOptions> = {}): Promise<Site> {
    const common = { triggers: [], builtIn: { "trigger-packs": ["cluster" as const] }, notifications: {} };
    const parts = { table: new TestTable("khab", size), createScheduler: createSchedulerFactory() };
    return new Site(await Harness.started({ ...common, ...parts, ...options }), size);
  }

  static async start(size: number, options: Partial<HarnessOptions> = {}): Promise<Site> {
    const site = await Site.create(size, options);
    await site.run(1);
    return site;
  }

  get harness(): Harness {
    return this.#harness;
  }

  get mails() {
    return this.#harness.ops.attempts.map((mail) => formatNotification(mail, { timezone: "UTC", link: "" }));
  }

  get subjects(): string[] {
    return this.mails.map(({ subject }) => subject.replace("[grate] ", ""));
  }

  schedule(hosts: readonly string[], node: Partial<SchedulerNode>): void {
    const reasonSinceMs = this.hasTimes ? this.#harness.clock.nowMs() : 0;
    for (const host of hosts) this.#nodes.set(host, { reasonSinceMs, ...node });
  }

  drain(hosts: readonly string[], reason = "NHC: check failed"): void {
    this.schedule(hosts, { state: "drained", reason });
  }

  resume(hosts: readonly string[]): void {
    for (const host of hosts) this.#nodes.delete(host);
  }

  measure(hosts: readonly string[], values: Readonly<Record<string, number>>): void {
    for (const host of hosts) this.#values.set(host, values);
  }

  async restart(downMinutes = 0): Promise<void> {
    this.#harness = await this.#harness.crashAndRestart({
      startMs: this.#harness.clock.nowMs() + downMinutes * MINUTE_MS,
    });
  }

  async run(minutes: number): Promise<void> {
    const { clock, table, scheduler } = this.#harness;
    for (let step = 0; step < (minutes * MINUTE_MS) / EVERY_MS; step++) {
      await clock.advance(EVERY_MS);
      for (const host of this.#hosts.filter((name) => !this.silent.has(name))) {
        for (const [metric, value] of Object.entries({ load_one: 1, ...this.#values.get(host) }))
          table.set(host, metric, value, clock.nowMs());
      }
      const nodes = this.#hosts.map((host) => createNode(host, this.#nodes.get(host)));
      if (this.isSchedulerUp) scheduler?.accept(createReport(clock.nowMs(), { nodes }));
      this.#harness.evaluate();
      await clock.advance(0);
    }
  }
}

type Step = (site: Site) => unknown;
const CN1 = ["cn1"];
const wait =
  (minutes: number): Step =>
  (site) =>
    site.run(minutes);
const become =
  (node: Partial<SchedulerNode>): Step =>
  (site) =>
    site.schedule(CN1, node);
const drain = become({ state: "drained", reason: "Kill task failed" });
const rewrite = become({ state: "drained", reason: "Not responding" });
const draining = become({ state: "draining", reason: "new fan", allocatedCores: 32 });
const reboot = become({ state: "rebooting" });
const die: Step = (site) => site.silent.add("cn1");
const boot: Step = (site) => site.silent.delete("cn1");
const restart: Step = (site) => site.restart();
const stopScheduler: Step = (site) => Object.assign(site, { isSchedulerUp: false });
const startScheduler: Step = (site) => Object.assign(site, { isSchedulerUp: true });

async function play(steps: readonly Step[], hasTimes = true, options: Partial<HarnessOptions> = {}): Promise<Site> {
  const site = await Site.start(3, options);
  site.hasTimes = hasTimes;
  for (const step of steps) await step(site);
  await site.run(10);
  return site;
}

describe.each([
  ["with", true],
  ["without", false],
])("a silent host of a scheduler %s timestamps", (_what, hasTimes) => {
  test.each<[string, Step[]]>([
    ["was drained before", [drain, wait(1), die]],
    ["was drained before, and its reason is rewritten", [drain, wait(1), die, wait(5), rewrite]],
    ["was drained before a restart of Grate", [drain, wait(1), die, wait(2), restart, rewrite]],
    ["was switched off after its last job", [draining, wait(5), drain, die]],
    ["is still drained after maintenance", [drain, wait(1), become({ state: "maintenance" }), die, wait(9), drain]],
    ["is rebooting", [reboot, die, wait(30)]],
    ["is still drained after its reboot", [drain, wait(1), reboot, die, wait(9), drain, boot]],
    ["reboots after its last job", [draining, wait(5), die, wait(0.5), reboot]],
    ["is rebooted long after it was drained and switched off", [drain, wait(1), die, wait(9), reboot]],
    ["is powering up", [become({ state: "powered-down" }), die, wait(9), reboot]],
    ["is powered down", [become({ state: "powered-down" }), die]],
  ])("is not reported if it %s", async (_when, steps) => {
    expect((await play(steps, hasTimes)).subjects).toEqual([]);
  });

  test.each<[string, Step[]]>([
    ["is drained afterwards", [die, wait(0.5), wait(0.5), drain]],
    ["is drained afterwards, unnoticed by Grate", [stopScheduler, die, wait(1), drain, startScheduler]],
    ["is drained afterwards, and Grate restarts", [die, wait(1), drain, wait(1), restart]],
    ["is marked as down", [die, wait(1), become({ state: "down" })]],
    ["died with its jobs while draining", [draining, wait(1), die, wait(3), become({ state: "drained" })]],
    ["does not return from its reboot", [drain, wait(1), reboot, die, wait(9), drain]],
    ["died with its jobs before its reboot", [draining, wait(1), die, wait(3), reboot]],
    ["died before a reboot was requested, and Grate restarts", [die, wait(3), reboot, wait(1), restart]],
    ["never finishes rebooting", [reboot, die, wait(115)]],
    ["was drained, but the scheduler has long been silent", [drain, wait(1), die, stopScheduler, wait(10)]],
    ["is reserved", [become({ state: "reserved" }), wait(1), die]],
  ])("is reported if it %s", async (_when, steps) => {
    expect((await play(steps, hasTimes)).subjects).toEqual(["FIRING critical: host-down on cn1 (khab)"]);
  });
});

test("a silent host is described by when it was last heard, and by its current silence", async () => {
  const site = await Site.start(3);
  const heard = new Date(site.harness.clock.nowMs()).toISOString().slice(11, 16);
  die(site);
  await site.run(9);
  expect(site.mails[0]?.body).toContain(`host-down is firing on cn1 in cluster khab: silent, last heard at ${heard}.`);
  expect(site.harness.alerting.alerts()).toMatchObject([{ evidence: "up = 0, silent for 9m" }]);
});

test("a pending alert of a rebooting host says why nobody will be notified", async () => {
  const site = await Site.start(3);
  for (const step of [reboot, die, wait(3)]) await step(site);
  const [{ state, audience } = {}] = site.harness.alerting.alerts();
  expect([state, audience]).toEqual(["pending", { notices: [], held: "planned absence: rebooting" }]);
});

describe("a drained host", () => {
  const corrupt: Step = (site) => site.measure(CN1, { ecc_uncorrected: 1 });
  const repair: Step = (site) => site.measure(CN1, { ecc_uncorrected: 0 });
  const idle: Step = (site) => site.measure(CN1, { load_one: 0 });
  const CORRUPTED = "FIRING critical: memory-corrupted on cn1 (khab)";

  test.each<[string, Step[]]>([
    ["before the drain", [corrupt, drain]],
    ["after the drain", [drain, wait(5), corrupt]],
    ["just before it is switched off", [drain, wait(1), corrupt, wait(0.5), die]],
  ])("is reported for a fault that is measured %s", async (_when, steps) => {
    const options = { triggers: [{ name: "host-down", for: "0s" }], notifications: { "group-wait": "3m" } };
    expect((await play(steps, true, options)).subjects).toEqual([CORRUPTED]);
  });

  test.each<[string, Step[], number]>([
    ["before", [idle, wait(2), drain], 1],
    ["after", [drain, wait(2), idle], 0],
  ])("that became idle %s the drain", async (_when, steps, count) => {
    const triggers = [{ name: "unused", when: "load_one < 0.1", for: "5m", notify: ["ops"] }];
    expect((await play(steps, true, { triggers })).subjects).toHaveLength(count);
  });

  const heat: Step = (site) => site.measure(CN1, { cpu_temp: 97 });
  const cool: Step = (site) => site.measure(CN1, { cpu_temp: 50 });

  test.each<[string, Step[], string[]]>([
    ["dies", [die], ["FIRING critical: cpu-too-hot on cn1 (khab)"]],
    ["cools down and is switched off", [cool, wait(1), die], []],
  ])("that %s while a critical alert is pending", async (_what, steps, subjects) => {
    expect((await play([heat, drain, wait(2), ...steps])).subjects).toEqual(subjects);
  });

  test("that has died is described as silent in the report of its fault", async () => {
    const { mails } = await play([heat, drain, wait(2), die]);
    expect(mails[0]?.body).toContain("cn1 is drained and silent: Kill task failed");
  });

  test("is left alone by commands, although its fault is reported", async () => {
    const commands = { drain: { run: ["/bin/drain", "{{host}}"] } };
    const triggers = [{ name: "memory-corrupted", run: ["drain"] }];
    const { harness, mails } = await play([drain, wait(1), corrupt], true, { triggers, commands });
    expect(harness.programs.started).toEqual([]);
    expect(mails[0]?.body).toContain("drain: refused for cn1 (the host is already drained: Kill task failed)");
  });

  test.each<[Partial<SchedulerNode>, string]>([
    [{ state: "drained", reason: "bad DIMM", reasonBy: "eva" }, "cn1 is still drained: bad DIMM (eva)"],
    [{ state: "down", reason: "Node unexpectedly rebooted" }, "cn1 is still down in the scheduler: Node unexp"],
  ])("that has recovered is reported as still out of service: %j", async (node, line) => {
    const { mails } = await play([corrupt, become(node), wait(3), repair, wait(10)], false);
    expect(mails[1]).toMatchObject({
      subject: expect.stringContaining("RESOLVED"),
      body: expect.stringContaining(line),
    });
  });

  test("is in the weekly report with its reason", async () => {
    const site = await play([drain]);
    site.harness.clock.skip(7 * 24 * 60 * MINUTE_MS);
    await site.run(1);
    expect(site.mails.map(({ body }) => body)).toEqual([
      expect.stringMatching(/host-drained on cn1 .*Kill task failed/s),
    ]);
  });
});

describe("many-hosts-drained", () => {
  const listReports = ({ harness }: Site) =>
    harness.ops.attempts.flatMap(({ reports }) =>
      reports.map(({ kind, trigger, count }) => `${kind} ${trigger} ${count}`),
    );
  const SIX = range(1, 6);
  const drainSix: Step = (site) => site.drain(SIX);
  const drainSlowly =
    (minutes: number): Step =>
    async (site) => {
      for (const host of SIX) {
        site.drain([host]);
        await site.run(minutes);
      }
    };
  const scheduleSix =
    (node: Partial<SchedulerNode>): Step =>
    (site) =>
      site.schedule(SIX, node);
  const playLarge = async (steps: readonly Step[], options: Partial<HarnessOptions> = {}) => {
    const site = await Site.start(120, options);
    for (const step of steps) await step(site);
    await site.run(5);
    return site;
  };

  test.each<[string, Step[]]>([
    ["are drained at once", [drainSix]],
    ["are drained within 15 minutes", [drainSlowly(2.5)]],
    ["are draining", [scheduleSix({ state: "draining" })]],
    ["are marked as down, but still report", [scheduleSix({ state: "down" })]],
    ["are drained without a timestamp", [scheduleSix({ state: "drained", reasonSinceMs: 0 })]],
    ["are drained while Grate is stopped", [drainSix, (site) => site.restart(60)]],
    ["are drained while the scheduler cannot be read", [stopScheduler, drainSix, wait(30), startScheduler]],
    ["return from a reboot with a fault", [scheduleSix({ state: "rebooting" }), wait(3), drainSix]],
    ["stay drained, whatever restarts", [drainSix, wait(20), restart, stopScheduler, wait(30), startScheduler]],
  ])("fires once if 5 percent of the hosts %s", async (_how, steps) => {
    expect(listReports(await playLarge(steps))).toEqual(["firing many-hosts-drained 6"]);
  });

  test.each<[string, Step[]]>([
    ["fewer than 5 percent", [(site) => site.drain(range(1, 5))]],
    ["drains that are far apart", [drainSlowly(4)]],
    ["drains with Grate's reason", [(site) => site.drain(SIX, "grate: new fans (eva)")]],
    [
      "a rolling reboot",
      [scheduleSix({ state: "draining", isRebootPending: true }), wait(3), scheduleSix({ state: "rebooting" })],
    ],
    ["drains during the scheduler's maintenance", [scheduleSix({ state: "maintenance" }), wait(3), drainSix]],
    ["hosts that are down for one poll", [scheduleSix({ state: "down" }), wait(0.5), (site) => site.resume(SIX)]],
  ])("does not fire for %s", async (_what, steps) => {
    expect(listReports(await playLarge(steps))).toEqual([]);
  });

  test("does not fire for fewer than five hosts, or below a configured limit", async () => {
    const small = await Site.start(8);
    small.drain(range(1, 4));
    await small.run(5);
    const tolerant = await playLarge([drainSix], {
      triggers: [{ name: "many-hosts-drained", limits: { default: 10 } }],
    });
    expect([small.subjects, tolerant.subjects]).toEqual([[], []]);
  });

  test("does not fire for drains during maintenance, even after its end", async () => {
    const maintain: Step = ({ harness }) =>
      harness.alerting.reporting.operations.silence(
        { kind: "maintenance", hosts: SIX, forMs: 5 * MINUTE_MS, why: "fans" },
        "eva",
      );
    expect(listReports(await playLarge([maintain, drainSix, wait(6), restart]))).toEqual([]);
  });

  test("does not fire for drains by one of Grate's commands, whatever their reason", async () => {
    const commands = { offline: { run: ["/bin/pbsnodes", "-o", "{{host}}"] } };
    const triggers = [{ name: "busy", when: "load_one > 50", severity: "info", run: ["offline"] }];
    const overload: Step = (site) => site.measure(SIX, { load_one: 99 });
    const site = await playLarge([overload, wait(0.5), drainSix], { triggers, commands, resources: { offline: 10 } });
    expect([site.harness.programs.started.length, site.subjects]).toEqual([6, []]);
  });

  test.each([
    ["old", 60, []],
    ["recent", 5, ["firing many-hosts-drained 6"]],
  ])("at the first start, judges %s drains by their timestamps", async (_age, minutes, expected) => {
    const site = await Site.create(20);
    site.schedule(SIX, { state: "drained", reasonSinceMs: site.harness.clock.nowMs() - minutes * MINUTE_MS });
    site.schedule(range(7, 14), { state: "drained", reasonSinceMs: 0 });
    await site.run(5);
    expect(listReports(site)).toEqual(expected);
  });

  test.each([
    ["rejoin the scheduler", true, []],
    ["stay down in the scheduler", false, ["firing many-hosts-drained 6"]],
  ])(
    "leaves lost hosts to the triggers for silent hosts, until they report again and %s",
    async (_what, rejoin, expected) => {
      const lose: Step = (site) => SIX.map((host) => site.silent.add(host));
      const site = await playLarge([lose, wait(5), scheduleSix({ state: "down" }), wait(10)]);
      const listDrains = () => listReports(site).filter((report) => report.includes("drained"));
      expect([listReports(site).length > 0, listDrains()]).toEqual([true, []]);
      site.silent.clear();
      await site.run(3);
      if (rejoin) site.resume(SIX);
      await site.run(5);
      expect(listDrains()).toEqual(expected);
    },
  );

  test("counts the reasons, reports overlapping faults, and resolves when only a few hosts remain", async () => {
    const site = await Site.start(120);
    site.measure(range(1, 100), { fs_responding: 0 });
    site.drain(range(1, 100), "NHC: /home is not responding");
    site.drain(range(101, 103), "Prolog error");
    await site.run(12);
    site.measure(range(1, 100), { fs_responding: 1 });
    site.resume(range(1, 90));
    await site.run(15);
    site.resume(range(91, 100));
    site.silent.add("cn103");
    await site.run(15);
    expect(listReports(site)).toEqual([
      "firing many-hosts-drained 103",
      "firing file-system-hangs 100",
      "ended file-system-hangs 100",
      "ended many-hosts-drained 103",
    ]);
    const [drained, , recovered, resolved] = site.mails.map(({ body }) => body);
    expect(drained).toMatch(
      /100 hosts \(cn\[1-100\]\) are drained: NHC: \/home .*\n3 hosts .* are drained: Prolog error/,
    );
    expect(recovered).toContain("10 hosts (cn[91-100]) are still drained: NHC");
    expect(resolved).toContain("2 hosts (cn[101-102]) are still drained: Prolog error");
    expect(resolved).toContain("cn103 is still drained and silent: Prolog error");
    expect(drained).toContain("103 hosts drained in total, including cn[1-103]");
  });
});
