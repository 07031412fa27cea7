/**
 * Counts the emails that a 1,000-node cluster sends in a year with the default triggers and the pack. Nodes die, jobs
 * behave as usual, and there is a power failure, a hot week and a hung file system. A health check drains a node now
 * and then, and all nodes with the hung file system. The goal is five emails a week.
 *
 * The defaults are WEEKS=52 and SEED=1. LIST=1 prints every email with its time, instead of each subject once.
 */

import { test } from "vitest";
import type { SchedulerNode } from "../../core/model/jobs/scheduler.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { formatNotification } from "../../triggers/notify/text.js";
import { createNode, createReport, createSchedulerFactory } from "../collector/jobs/scheduled-cluster.js";
import { SeededRandom } from "../support/seeded-random.js";
import { Harness } from "../triggers/support/harness.js";
import { TestTable } from "../triggers/support/table.js";

const WEEKS = Number(process.env["WEEKS"] ?? 52);
const SEED = Number(process.env["SEED"] ?? 1);

const WEEK_MS = 7 * DAY_MS;
const START_MS = Date.parse("2026-01-05T00:00Z");

const NODES = 1_000;
const NODES_PER_RACK = 40;
const RACKS_PER_ROW = 5;
const INFRA = ["head1", "login1", "login2", "nfs1", "nfs2"];
const HOSTS = [...Array.from({ length: NODES }, (_, i) => `n${String(i + 1).padStart(4, "0")}`), ...INFRA];

/**
 * Time between evaluations. The interval is shorter after hosts go silent or recover. It is longer while only jobs
 * change, because job-related alerts take 30 min to fire.
 */
const STEP_MS = MINUTE_MS;
const SUDDEN_MS = 20 * MINUTE_MS;
const QUIET_STEP_MS = 30 * MINUTE_MS;

const CORES = 64;
const BUSY = {
  cpu_idle: 3,
  cpu_wio: 1,
  load_one: CORES,
  load_five: CORES,
  load_fifteen: CORES,
  swap_free: 900,
  cpu_temp: 68,
  part_max_used: 60,
};
type Values = Partial<typeof BUSY>;
const CONSTANT = { cpu_num: CORES, swap_total: 1_000, boottime: 1 };

const IDLE: Values = { cpu_idle: 100, cpu_wio: 0, load_one: 0, load_five: 0, load_fifteen: 0, cpu_temp: 40 };
/** Events on individual nodes, each with its weekly frequency, duration in hours, and metric values. */
const NODE_EVENTS: readonly (readonly [perWeek: number, hours: number, values: Values])[] = [
  [300, 12, IDLE],
  [5, 3, { cpu_wio: 60, cpu_idle: 20, swap_free: 10 }],
  [3, 30, { part_max_used: 99 }],
  [4, 6, { load_one: 400, load_five: 400, load_fifteen: 400 }],
];

class Cluster {
  readonly #table: TestTable;
  readonly #dead = new Set<number>();
  readonly #drains = new Map<number, Pick<SchedulerNode, "reason" | "reasonSinceMs">>();

  constructor(table: TestTable) {
    this.#table = table;
    HOSTS.forEach((_, host) => {
      this.set(host, { ...BUSY, ...CONSTANT });
    });
  }

  set(host: number, values: Readonly<Record<string, number>>): void {
    for (const [name, value] of Object.entries(values)) this.#table.set(HOSTS[host] as string, name, value, START_MS);
  }

  killHost(host: number): void {
    this.#dead.add(host);
  }

  boot(host: number, atMs: number): void {
    this.#dead.delete(host);
    this.set(host, { ...BUSY, boottime: atMs / 1_000 });
  }

  drain(host: number, reason: string, atMs: number): void {
    this.#drains.set(host, { reason, reasonSinceMs: atMs });
  }

  resume(host: number): void {
    this.#drains.delete(host);
  }

  /** Lists the nodes as the scheduler reports them. */
  listNodes(): SchedulerNode[] {
    return HOSTS.slice(0, NODES).map((name, host) => {
      const drain = this.#drains.get(host);
      if (drain !== undefined) return createNode(name, { state: "drained", ...drain });
      return createNode(name, this.#dead.has(host) ? { state: "down", reason: "Not responding" } : {});
    });
  }

  /** Makes all live hosts send all their values. */
  send(atMs: number): void {
    const columns = [...this.#table.columns()];
    for (let host = 0; host < HOSTS.length; host++) {
      if (this.#dead.has(host)) continue;
      this.#table.reportedMs[host] = atMs;
      for (const column of columns) column.timesMs[host] = atMs;
    }
  }
}

interface ClusterEvent {
  readonly atMs: number;
  readonly apply: () => void;
  /** Whether the event needs frequent evaluations in the minutes that follow. */
  readonly isSudden: boolean;
}

function generateYear(cluster: Cluster, random: SeededRandom): ClusterEvent[] {
  const year: ClusterEvent[] = [];
  const addGradual = (atMs: number, apply: () => void) => void year.push({ atMs, apply, isSudden: false });
  const addSudden = (atMs: number, apply: () => void) => void year.push({ atMs, apply, isSudden: true });
  const pickNode = () => random.below(NODES);
  const addOutage = (hosts: readonly number[], fromMs: number, durationMs: number) => {
    for (const host of hosts) {
      addSudden(fromMs, () => cluster.killHost(host));
      // The hosts do not all boot at the same moment.
      addSudden(fromMs + durationMs + random.below(10) * MINUTE_MS, () => cluster.boot(host, fromMs + durationMs));
    }
  };
  const addDrain = (host: number, reason: string, fromMs: number, untilMs: number) => {
    addSudden(fromMs, () => cluster.drain(host, reason, fromMs));
    addGradual(untilMs, () => cluster.resume(host));
  };
  const row = NODES_PER_RACK * RACKS_PER_ROW;
  for (let week = 0; week < WEEKS; week++) {
    const weekMs = START_MS + week * WEEK_MS;
    const pickTime = () => weekMs + random.below(WEEK_MS / MINUTE_MS) * MINUTE_MS;
    // The node is repaired within two days.
    for (let i = 0; i < 2; i++) addOutage([pickNode()], pickTime(), (4 + random.below(44)) * HOUR_MS);
    for (let i = 0; i < 3; i++) {
      const [host, fromMs] = [pickNode(), pickTime()];
      const untilMs = fromMs + (4 + random.below(92)) * HOUR_MS;
      addDrain(host, "NHC: check_hw_ib failed", fromMs, untilMs);
      // One in three of these nodes is switched off for its repair.
      if (i === 0) addOutage([host], untilMs - 2 * HOUR_MS, HOUR_MS);
    }
    for (const [perWeek, hours, values] of NODE_EVENTS) {
      for (let i = 0; i < perWeek; i++) {
        const [host, fromMs] = [pickNode(), pickTime()];
        addGradual(fromMs, () => cluster.set(host, values));
        addGradual(fromMs + hours * HOUR_MS * (0.5 + random.next()), () => cluster.set(host, BUSY));
      }
    }
    if (week % 4 === 1) addOutage([NODES + random.below(INFRA.length)], pickTime(), 6 * MINUTE_MS);
    if (week === 10) {
      addOutage(
        Array.from({ length: row }, (_, i) => 2 * row + i),
        pickTime(),
        3 * HOUR_MS,
      );
    }
    if (week === 20 || week === 40) {
      const fromMs = pickTime();
      const hungHosts = Array.from({ length: 300 }, pickNode);
      for (const host of hungHosts) {
        addSudden(fromMs + random.below(5) * MINUTE_MS, () => cluster.set(host, { cpu_idle: 50, cpu_wio: 48 }));
        addSudden(fromMs + 50 * MINUTE_MS, () => cluster.set(host, BUSY));
        addDrain(host, "NHC: /home is not responding", fromMs + (5 + random.below(5)) * MINUTE_MS, fromMs + HOUR_MS);
      }
    }
    if (week === 28) {
      // Cooling is insufficient in the afternoons. Temperatures differ between nodes and days.
      const peakRises = Array.from({ length: NODES }, () => random.next() * 24);
      for (let day = 0; day < 7; day++) {
        const heat = 0.9 + 0.2 * random.next();
        for (let minute = 9 * 60; minute <= 21 * 60; minute += 10) {
          const factor = heat * Math.sin((minute / 60 - 9) * (Math.PI / 12));
          addSudden(weekMs + day * DAY_MS + minute * MINUTE_MS, () => {
            peakRises.forEach((peakRise, host) => {
              cluster.set(host, { cpu_temp: 68 + factor * peakRise });
            });
          });
        }
      }
    }
  }
  return year.sort((a, b) => a.atMs - b.atMs);
}

test("counts the emails of a simulated year", { timeout: 0 }, async () => {
  const racks = Array.from({ length: NODES / NODES_PER_RACK }, (_, i) => i);
  const toLabelEntry = (size: number) => (i: number) => [
    String(i + 1),
    [`n[${String(i * size + 1).padStart(4, "0")}-${String((i + 1) * size).padStart(4, "0")}]`],
  ];
  const table = new TestTable("khab", HOSTS.length);
  const cluster = new Cluster(table);
  const year = generateYear(cluster, new SeededRandom(SEED));
  cluster.send(START_MS);
  const h = await Harness.started({
    // Disable this trigger. Its one-day lookback is slower than all other triggers combined, and no simulated host
    // restarts three times a day.
    triggers: [{ name: "host-unstable", enabled: false }],
    builtIn: { "trigger-packs": ["cluster"], infra: INFRA },
    notifications: { timezone: "Europe/Berlin" },
    labels: {
      rack: Object.fromEntries(racks.map(toLabelEntry(NODES_PER_RACK))),
      row: Object.fromEntries(
        racks.slice(0, racks.length / RACKS_PER_ROW).map(toLabelEntry(NODES_PER_RACK * RACKS_PER_ROW)),
      ),
    },
    table,
    createScheduler: createSchedulerFactory(),
    startMs: START_MS,
  });
  // There are no jobs to simulate, and each new series of node_state would slow down the evaluation that follows it.
  const listCores = () => [...(h.scheduler?.samples() ?? [])].filter(({ metric }) => metric === "node_cores");
  h.own.others = () => [...h.alerting.recordedSamples(), ...listCores()];
  const suddenEventTimes = year.filter(({ isSudden }) => isSudden).map(({ atMs }) => atMs);
  let suddenUntilMs = 0;
  let next = 0;
  for (const endMs = START_MS + WEEKS * WEEK_MS; h.clock.nowMs() < endMs; ) {
    const beforeMs = h.clock.nowMs();
    const suddenMs = suddenEventTimes.find((atMs) => atMs > beforeMs) ?? endMs;
    h.clock.skip(beforeMs < suddenUntilMs ? STEP_MS : Math.min(QUIET_STEP_MS, suddenMs - beforeMs));
    const nowMs = h.clock.nowMs();
    for (let event = year[next]; event !== undefined && event.atMs <= nowMs; event = year[++next]) {
      event.apply();
      if (event.isSudden) suddenUntilMs = nowMs + SUDDEN_MS;
    }
    cluster.send(nowMs);
    h.scheduler?.accept(createReport(nowMs, { nodes: cluster.listNodes(), everyMs: QUIET_STEP_MS }));
    h.evaluate();
    await h.clock.advance(0);
  }
  print(h);
});

function print({ ops, alerting }: Harness): void {
  const weeks = new Array<number>(WEEKS).fill(0);
  const subjects = new Map<string, number>();
  const lines: string[] = [];
  for (const notification of ops.attempts) {
    const { subject } = formatNotification(notification, { timezone: "Europe/Berlin", link: "" });
    const week = Math.floor((notification.createdMs - START_MS) / WEEK_MS);
    weeks[week] = (weeks[week] ?? 0) + 1;
    lines.push(`${new Date(notification.createdMs).toISOString().slice(0, 16)} ${subject}`);
    // Count all weekly reports under a single subject.
    const kind = notification.letter === undefined ? subject : subject.replaceAll(/\d+/g, "N");
    subjects.set(kind, (subjects.get(kind) ?? 0) + 1);
  }
  const { evaluations, failures } = alerting.health();
  const listed =
    process.env["LIST"] === undefined ? [...subjects].map(([subject, times]) => `${times} x ${subject}`) : lines;
  process.stdout.write(
    `${listed.join("\n")}\n\n${(ops.attempts.length / WEEKS).toFixed(1)} emails per week, goal 5; weekly maximum ` +
      `${Math.max(...weeks)}; by week ${weeks.join(" ")}\n${evaluations} evaluations, ${failures} failures, seed ${SEED}\n`,
  );
}
