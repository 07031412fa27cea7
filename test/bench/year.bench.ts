/**
 * The mails that a cluster of 1,000 nodes sends in a year, with the default triggers and the pack: nodes die, there are a power
 * failure, a hot week and a hanging file system, and jobs behave as usual. The goal is five mails a week.
 *
 * WEEKS=52, SEED=1. LIST=1 prints every mail with its time instead of each subject once.
 */

import { test } from "vitest";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { notificationText } from "../../triggers/notify/text.js";
import { SeededRandom } from "../support/seeded-random.js";
import { Harness } from "../triggers/support/harness.js";
import { TestTable } from "../triggers/support/table.js";

const WEEKS = Number(process.env["WEEKS"] ?? 52);
const SEED = Number(process.env["SEED"] ?? 1);

const WEEK_MS = 7 * DAY_MS;
const START_MS = Date.parse("2026-01-05T00:00Z");

const NODES = 1_000;
const NODES_OF_RACK = 40;
const RACKS_OF_ROW = 5;
const INFRA = ["head1", "login1", "login2", "nfs1", "nfs2"];
const HOSTS = [...Array.from({ length: NODES }, (_, i) => `n${String(i + 1).padStart(4, "0")}`), ...INFRA];

/**
 * Time between evaluations: shorter after hosts fell silent or came back, longer while only jobs change, which alert after 30
 * min.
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
/** What happens on single nodes: how often a week, for how many hours, and the values. */
const JOBS: readonly (readonly [perWeek: number, hours: number, values: Values])[] = [
  [300, 12, IDLE],
  [5, 3, { cpu_wio: 60, cpu_idle: 20, swap_free: 10 }],
  [3, 30, { part_max_used: 99 }],
  [4, 6, { load_one: 400, load_five: 400, load_fifteen: 400 }],
];

class Cluster {
  readonly #table: TestTable;
  readonly #dead = new Set<number>();

  constructor(table: TestTable) {
    this.#table = table;
    HOSTS.forEach((_, host) => {
      this.set(host, { ...BUSY, ...CONSTANT });
    });
  }

  set(host: number, values: Readonly<Record<string, number>>): void {
    for (const [name, value] of Object.entries(values)) this.#table.set(HOSTS[host] as string, name, value, START_MS);
  }

  die(host: number): void {
    this.#dead.add(host);
  }

  boot(host: number, atMs: number): void {
    this.#dead.delete(host);
    this.set(host, { ...BUSY, boottime: atMs / 1_000 });
  }

  /** All live hosts send all values. */
  send(atMs: number): void {
    const columns = [...this.#table.columns()];
    for (let host = 0; host < HOSTS.length; host++) {
      if (this.#dead.has(host)) continue;
      this.#table.reportedMs[host] = atMs;
      for (const column of columns) column.timesMs[host] = atMs;
    }
  }
}

interface Happening {
  readonly atMs: number;
  readonly happens: () => void;
  /** Whether evaluations must follow within minutes. */
  readonly isSudden: boolean;
}

function yearOf(cluster: Cluster, random: SeededRandom): Happening[] {
  const year: Happening[] = [];
  const slowly = (atMs: number, happens: () => void) => void year.push({ atMs, happens, isSudden: false });
  const at = (atMs: number, happens: () => void) => void year.push({ atMs, happens, isSudden: true });
  const anyNode = () => random.below(NODES);
  const outage = (hosts: readonly number[], fromMs: number, lastsMs: number) => {
    for (const host of hosts) {
      at(fromMs, () => cluster.die(host));
      // They do not boot at the same moment.
      at(fromMs + lastsMs + random.below(10) * MINUTE_MS, () => cluster.boot(host, fromMs + lastsMs));
    }
  };
  const row = NODES_OF_RACK * RACKS_OF_ROW;
  for (let week = 0; week < WEEKS; week++) {
    const weekMs = START_MS + week * WEEK_MS;
    const sometime = () => weekMs + random.below(WEEK_MS / MINUTE_MS) * MINUTE_MS;
    // Somebody repairs it within two days.
    for (let i = 0; i < 2; i++) outage([anyNode()], sometime(), (4 + random.below(44)) * HOUR_MS);
    for (const [perWeek, hours, values] of JOBS) {
      for (let i = 0; i < perWeek; i++) {
        const [host, fromMs] = [anyNode(), sometime()];
        slowly(fromMs, () => cluster.set(host, values));
        slowly(fromMs + hours * HOUR_MS * (0.5 + random.next()), () => cluster.set(host, BUSY));
      }
    }
    if (week % 4 === 1) outage([NODES + random.below(INFRA.length)], sometime(), 6 * MINUTE_MS);
    if (week === 10) {
      outage(
        Array.from({ length: row }, (_, i) => 2 * row + i),
        sometime(),
        3 * HOUR_MS,
      );
    }
    if (week === 20 || week === 40) {
      const fromMs = sometime();
      const hanging = Array.from({ length: 300 }, anyNode);
      for (const host of hanging) {
        at(fromMs + random.below(5) * MINUTE_MS, () => cluster.set(host, { cpu_idle: 50, cpu_wio: 48 }));
        at(fromMs + 50 * MINUTE_MS, () => cluster.set(host, BUSY));
      }
    }
    if (week === 28) {
      // The cooling is too weak in the afternoons; temperatures differ between nodes and days.
      const warmer = Array.from({ length: NODES }, () => random.next() * 24);
      for (let day = 0; day < 7; day++) {
        const heat = 0.9 + 0.2 * random.next();
        for (let minute = 9 * 60; minute <= 21 * 60; minute += 10) {
          const more = heat * Math.sin((minute / 60 - 9) * (Math.PI / 12));
          at(weekMs + day * DAY_MS + minute * MINUTE_MS, () => {
            warmer.forEach((most, host) => {
              cluster.set(host, { cpu_temp: 68 + more * most });
            });
          });
        }
      }
    }
  }
  return year.sort((a, b) => a.atMs - b.atMs);
}

test("a year of mails", { timeout: 0 }, async () => {
  const racks = Array.from({ length: NODES / NODES_OF_RACK }, (_, i) => i);
  const placed = (size: number) => (i: number) => [
    String(i + 1),
    [`n[${String(i * size + 1).padStart(4, "0")}-${String((i + 1) * size).padStart(4, "0")}]`],
  ];
  const table = new TestTable("khab", HOSTS.length);
  const cluster = new Cluster(table);
  const year = yearOf(cluster, new SeededRandom(SEED));
  cluster.send(START_MS);
  const h = await Harness.started({
    // This trigger looks back a day, which takes longer than all others together, and nothing here restarts three times a day.
    triggers: [{ name: "host-unstable", enabled: false }],
    builtIn: { "trigger-packs": ["cluster"], infra: INFRA },
    notifications: { timezone: "Europe/Berlin" },
    labels: {
      rack: Object.fromEntries(racks.map(placed(NODES_OF_RACK))),
      row: Object.fromEntries(racks.slice(0, racks.length / RACKS_OF_ROW).map(placed(NODES_OF_RACK * RACKS_OF_ROW))),
    },
    table,
    startMs: START_MS,
  });
  const sudden = year.filter(({ isSudden }) => isSudden).map(({ atMs }) => atMs);
  let suddenUntilMs = 0;
  let next = 0;
  for (const endMs = START_MS + WEEKS * WEEK_MS; h.clock.nowMs() < endMs; ) {
    const beforeMs = h.clock.nowMs();
    const suddenMs = sudden.find((atMs) => atMs > beforeMs) ?? endMs;
    h.clock.skip(beforeMs < suddenUntilMs ? STEP_MS : Math.min(QUIET_STEP_MS, suddenMs - beforeMs));
    const nowMs = h.clock.nowMs();
    for (let one = year[next]; one !== undefined && one.atMs <= nowMs; one = year[++next]) {
      one.happens();
      if (one.isSudden) suddenUntilMs = nowMs + SUDDEN_MS;
    }
    cluster.send(nowMs);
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
    const { subject } = notificationText(notification, { timezone: "Europe/Berlin", link: "" });
    const week = Math.floor((notification.createdMs - START_MS) / WEEK_MS);
    weeks[week] = (weeks[week] ?? 0) + 1;
    lines.push(`${new Date(notification.createdMs).toISOString().slice(0, 16)} ${subject}`);
    // All weekly reports count as one kind.
    const kind = notification.letter === undefined ? subject : subject.replaceAll(/\d+/g, "N");
    subjects.set(kind, (subjects.get(kind) ?? 0) + 1);
  }
  const { evaluations, failures } = alerting.health();
  const listed =
    process.env["LIST"] === undefined ? [...subjects].map(([subject, times]) => `${times} x ${subject}`) : lines;
  process.stdout.write(
    `${listed.join("\n")}\n\n${(ops.attempts.length / WEEKS).toFixed(1)} mails a week, aim 5; most in a week ` +
      `${Math.max(...weeks)}; by week ${weeks.join(" ")}\n${evaluations} evaluations, ${failures} failures, seed ${SEED}\n`,
  );
}
