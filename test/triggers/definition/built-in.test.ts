/** Tests which notifications an administrator receives with the default configuration when hosts go down. */
import { expect, test } from "vitest";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { Harness } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const createHostNames = (count: number) => Array.from({ length: count }, (_, i) => `node${i + 1}`);

const formatReport = ({ kind, trigger, count }: IncidentReport) => `${kind} ${trigger} ${count}`;

/** Sends one frame per minute from all live hosts. */
async function runMinutes(h: Harness, from: number, to: number, hosts: readonly string[]): Promise<void> {
  const values = Object.fromEntries(hosts.map((host) => [host, 1]));
  for (let minute = from; minute <= to; minute++) await h.frame(minute * 60, values);
}

test.each<[hosts: number, dead: number, notified: string[]]>([
  // In a small cluster, every host matters, and simultaneous failures form one incident.
  [4, 1, ["firing host-down 1"]],
  [4, 2, ["firing host-down 2"]],
  [4, 4, ["firing cluster-down 4"]],
  [40, 1, ["firing host-down 1"]],
  [40, 9, ["firing host-down 9"]],
  // These hosts went silent at the same time.
  [40, 30, ["firing place-silent 30"]],
  // In a large cluster, individual host failures are held for the weekly report.
  [400, 1, []],
  [400, 9, []],
  [400, 11, ["firing place-silent 11"]],
  [400, 400, ["firing place-silent 400"]],
  [4_000, 19, []],
  [4_000, 20, ["firing place-silent 20"]],
  [4_000, 200, ["firing place-silent 200"]],
])("sends the expected notifications in a %i-host cluster with %i down", async (count, dead, notified) => {
  const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", count) });
  const hosts = createHostNames(count);
  await runMinutes(h, 0, 0, hosts);
  await runMinutes(h, 1, 20, hosts.slice(dead));
  const getSentReports = () => h.ops.attempts.flatMap(({ reports }) => reports.map(formatReport));
  expect(getSentReports()).toEqual(notified);
  await runMinutes(h, 21, 21, hosts);
  expect(getSentReports()).toEqual([...notified, ...notified.map((report) => report.replace("firing", "ended"))]);
  expect(h.alerts).toEqual([]);
});

test.each<[hosts: number, absent: number, dead: number, notified: string[]]>([
  [4, 4, 0, []],
  [400, 400, 0, []],
  [400, 200, 0, []],
  [400, 200, 10, ["firing place-silent 10"]],
])(
  "sends the expected notifications in a %i-host cluster with %i intentionally powered off and %i down",
  async (count, absent, dead, notified) => {
    let text = `node[1-${absent}] powered down`;
    const plannedAbsence = [{ file: "/etc/away" }];
    const table = new TestTable("khab", count);
    const h = await Harness.started({ triggers: [], builtIn: {}, table, plannedAbsence, readText: async () => text });
    const hosts = createHostNames(count);
    await runMinutes(h, 0, 0, hosts);
    await runMinutes(h, 1, 20, hosts.slice(absent + dead));
    expect(h.ops.attempts.flatMap(({ reports }) => reports.map(formatReport))).toEqual(notified);
    // The planned absence ends, so the hosts should be back up.
    text = "";
    await runMinutes(h, 21, 40, hosts.slice(absent + dead));
    expect(h.alerts).toContain(absent < 10 ? "firing cluster-down node1" : "firing place-silent node1");
  },
);

test.each(["maintenance", "silence"])(
  "does not send notifications for hosts that are powered off during a %s period",
  async (kind) => {
    const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", 400) });
    const hosts = createHostNames(400);
    await runMinutes(h, 0, 0, hosts);
    const silence = { kind, hosts: ["node[1-100]"], forMs: 3_600_000, why: "new switch", isConfirmed: true };
    h.alerting.reporting.operations.silence(silence, "eva");
    await runMinutes(h, 1, 20, hosts.slice(100));
    expect(h.ops.attempts).toEqual([]);
  },
);

test("a down host is critical after 5 minutes in a small cluster and a warning after 15 minutes in a large cluster", async () => {
  const other = new TestTable("large", 65);
  const h = await Harness.started({ triggers: [], builtIn: {} });
  h.others.push(other);
  const frame = (minute: number, isFirst = false) => {
    for (const host of createHostNames(65).slice(isFirst ? 0 : 1)) other.set(host, "x", 1, h.clock.nowMs());
    return h.frame(minute * 60, isFirst ? { node1: 1, node2: 1 } : { node2: 1 });
  };
  const seen: string[] = [];
  for (let minute = 0; minute <= 20; minute++) {
    await frame(minute, minute === 0);
    const states = h.alerting
      .alerts()
      .map(({ labels, state, severity }) => `${labels["cluster"]} ${state} ${severity}`);
    const last = states.sort().join(", ");
    if (seen.at(-1)?.replace(/^\d+: /, "") !== last) seen.push(`${minute}: ${last}`);
  }
  expect(seen).toEqual([
    "0: ",
    "2: khab pending critical, large pending warning",
    "7: khab firing critical, large pending warning",
    "17: khab firing critical, large firing warning",
  ]);
  expect(h.allEvents.find(({ kind }) => kind === "fired")?.message).toMatch(
    /^host-down fired on node1 \(khab\): up = 0, silent for \S+/,
  );
  const times = h.alerting.reporting.incidents().map(({ cluster, forMs }) => `${cluster} ${forMs / 60_000}`);
  expect(times.sort()).toEqual(["khab 5", "large 15"]);
});

test.each<[hosts: number, stopped: number, dead: number, notified: string[]]>([
  [4, 1, 0, ["firing not-measuring 1"]],
  [4, 1, 1, ["firing host-down 1", "firing not-measuring 1"]],
  [4, 4, 0, ["firing cluster-down 4"]],
  [400, 400, 0, ["firing cluster-down 400"]],
  [400, 200, 100, ["firing place-silent 100", "firing not-measuring 200"]],
])(
  "sends the expected notifications in a %i-host cluster with gmond stopped on %i and %i down",
  async (count, stopped, dead, notified) => {
    const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", count) });
    h.own.runningRows = new Set(Array.from({ length: stopped }, (_, row) => row));
    const hosts = createHostNames(count);
    await runMinutes(h, 0, 0, hosts);
    await runMinutes(h, 1, 20, hosts.slice(stopped + dead));
    expect(h.ops.attempts.flatMap(({ reports }) => reports.map(formatReport))).toEqual(notified);
    expect(h.allEvents.find(({ trigger }) => trigger === "not-measuring")?.message).toMatch(
      /^not-measuring fired on node1 \(khab\): up = 1, silent for \S+/,
    );
  },
);

test("raises a single cluster-down alert for a summary-only cluster", async () => {
  const h = await Harness.started({ triggers: [], builtIn: {} });
  h.own.others = () => [{ labels: { cluster: "far" }, metric: "up", value: 0 }];
  await runMinutes(h, 0, 20, ["node1"]);
  expect(h.alerts).toEqual(["firing cluster-down cluster far"]);
});

test("keeps many-hosts-down firing until fewer than 2% of hosts are down", async () => {
  const table = new TestTable("khab", 100);
  const h = await Harness.started({ triggers: [], builtIn: {}, table, notifications: {} });
  const hosts = createHostNames(100);
  await runMinutes(h, 0, 0, hosts);
  for (let dead = 1; dead <= 5; dead++) await runMinutes(h, 2 * dead, 2 * dead + 1, hosts.slice(dead));
  await runMinutes(h, 12, 30, hosts.slice(5));
  expect(h.ops.attempts.flatMap(({ reports }) => reports.map(formatReport))).toEqual([
    "firing many-hosts-down 3",
    "growing many-hosts-down 5",
  ]);
  await runMinutes(h, 31, 35, hosts.slice(2));
  expect(h.alerts).toContain("firing many-hosts-down node1");
  await runMinutes(h, 36, 36, hosts.slice(1));
  expect(h.alerts).toEqual(["firing host-down node1"]);
});
