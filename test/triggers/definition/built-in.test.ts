/** What the administrator of a cluster is notified of when hosts die, without any configuration. */
import { expect, test } from "vitest";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { Harness } from "../support/harness.js";
import { TestTable } from "../support/table.js";

const hostsOf = (count: number) => Array.from({ length: count }, (_, i) => `node${i + 1}`);

const reportOf = ({ kind, trigger, count }: IncidentReport) => `${kind} ${trigger} ${count}`;

/** One frame per minute, from all hosts that are alive. */
async function minutes(h: Harness, from: number, to: number, hosts: readonly string[]): Promise<void> {
  const values = Object.fromEntries(hosts.map((host) => [host, 1]));
  for (let minute = from; minute <= to; minute++) await h.frame(minute * 60, values);
}

test.each<[hosts: number, dead: number, notified: string[]]>([
  // Each host matters, and together they are one incident.
  [4, 1, ["firing host-down 1"]],
  [4, 2, ["firing host-down 2"]],
  [4, 4, ["firing cluster-down 4"]],
  [40, 1, ["firing host-down 1"]],
  [40, 9, ["firing host-down 9"]],
  // They fell silent together.
  [40, 30, ["firing place-silent 30"]],
  // Single hosts wait for the weekly report.
  [400, 1, []],
  [400, 9, []],
  [400, 11, ["firing place-silent 11"]],
  [400, 400, ["firing place-silent 400"]],
  [4_000, 40, []],
  [4_000, 200, ["firing place-silent 200"]],
])("of %i hosts, %i die", async (count, dead, notified) => {
  const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", count) });
  const hosts = hostsOf(count);
  await minutes(h, 0, 0, hosts);
  await minutes(h, 1, 20, hosts.slice(dead));
  const sent = () => h.ops.attempts.flatMap(({ reports }) => reports.map(reportOf));
  expect(sent()).toEqual(notified);
  await minutes(h, 21, 21, hosts);
  expect(sent()).toEqual([...notified, ...notified.map((report) => report.replace("firing", "ended"))]);
  expect(h.alerts).toEqual([]);
});

test.each<[hosts: number, away: number, dead: number, notified: string[]]>([
  [4, 4, 0, []],
  [400, 400, 0, []],
  [400, 200, 0, []],
  [400, 200, 10, ["firing place-silent 10"]],
])("of %i hosts, %i are switched off on purpose and %i die", async (count, away, dead, notified) => {
  let text = `node[1-${away}] powered down`;
  const plannedAbsence = [{ file: "/etc/away" }];
  const table = new TestTable("khab", count);
  const h = await Harness.started({ triggers: [], builtIn: {}, table, plannedAbsence, readText: async () => text });
  const hosts = hostsOf(count);
  await minutes(h, 0, 0, hosts);
  await minutes(h, 1, 20, hosts.slice(away + dead));
  expect(h.ops.attempts.flatMap(({ reports }) => reports.map(reportOf))).toEqual(notified);
  // They should be back by now.
  text = "";
  await minutes(h, 21, 40, hosts.slice(away + dead));
  expect(h.alerts).toContain(away < 10 ? "firing cluster-down node1" : "firing place-silent node1");
});

test.each(["maintenance", "silence"])("nobody is notified of hosts that are switched off during a %s", async (kind) => {
  const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", 400) });
  const hosts = hostsOf(400);
  await minutes(h, 0, 0, hosts);
  const silence = { kind, hosts: ["node[1-100]"], forMs: 3_600_000, why: "new switch", isConfirmed: true };
  h.alerting.reporting.operations.silence(silence, "eva");
  await minutes(h, 1, 20, hosts.slice(100));
  expect(h.ops.attempts).toEqual([]);
});

test("a dead host is critical after 5 minutes in a small cluster, a warning after 15 in others", async () => {
  const other = new TestTable("large", 65);
  const h = await Harness.started({ triggers: [], builtIn: {} });
  h.others.push(other);
  const frame = (minute: number, isFirst = false) => {
    for (const host of hostsOf(65).slice(isFirst ? 0 : 1)) other.set(host, "x", 1, h.clock.nowMs());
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
])("of %i hosts the gmond of %i stops, and %i die", async (count, stopped, dead, notified) => {
  const h = await Harness.started({ triggers: [], builtIn: {}, table: new TestTable("khab", count) });
  h.own.runningRows = new Set(Array.from({ length: stopped }, (_, row) => row));
  const hosts = hostsOf(count);
  await minutes(h, 0, 0, hosts);
  await minutes(h, 1, 20, hosts.slice(stopped + dead));
  expect(h.ops.attempts.flatMap(({ reports }) => reports.map(reportOf))).toEqual(notified);
  expect(h.allEvents.find(({ trigger }) => trigger === "not-measuring")?.message).toMatch(
    /^not-measuring fired on node1 \(khab\): up = 1, silent for \S+/,
  );
});

test("a cluster of which only a summary is known is down as a whole", async () => {
  const h = await Harness.started({ triggers: [], builtIn: {} });
  h.own.others = () => [{ labels: { cluster: "far" }, metric: "up", value: 0 }];
  await minutes(h, 0, 20, ["node1"]);
  expect(h.alerts).toEqual(["firing cluster-down cluster far"]);
});

test("many hosts that die one by one count as down until fewer than 2 % are", async () => {
  const table = new TestTable("khab", 100);
  const h = await Harness.started({ triggers: [], builtIn: {}, table, notifications: {} });
  const hosts = hostsOf(100);
  await minutes(h, 0, 0, hosts);
  for (let dead = 1; dead <= 5; dead++) await minutes(h, 2 * dead, 2 * dead + 1, hosts.slice(dead));
  await minutes(h, 12, 30, hosts.slice(5));
  expect(h.ops.attempts.flatMap(({ reports }) => reports.map(reportOf))).toEqual([
    "firing many-hosts-down 3",
    "growing many-hosts-down 5",
  ]);
  await minutes(h, 31, 35, hosts.slice(2));
  expect(h.alerts).toContain("firing many-hosts-down node1");
  await minutes(h, 36, 36, hosts.slice(1));
  expect(h.alerts).toEqual(["firing host-down node1"]);
});
