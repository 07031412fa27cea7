/** Tests that hosts that a user has invented neither become targets nor weaken a limit or a threshold. */
import { expect, test } from "vitest";
import { NOT_NAMED } from "../../core/config/named-hosts.js";
import { buildReportLinks, buildRunbookFields } from "../../triggers/notify/links.js";
import type { IncidentReport } from "../../triggers/state/incident.js";
import { Harness } from "./support/harness.js";
import { TestTable } from "./support/table.js";

const createNames = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => `${prefix}${i}`);
const withValue = (hosts: readonly string[], value: number) => Object.fromEntries(hosts.map((host) => [host, value]));
const createTable = () => new TestTable("khab", 512);
const DRAIN = {
  triggers: [{ name: "hot", when: "x > 90", run: ["drain"] }],
  commands: { drain: { run: ["/bin/drain", "{{host}}"] } },
};

test("a command runs only on named hosts, and the history says how to name the others", async () => {
  const harness = await Harness.started({ ...DRAIN, expected: ["n1"] });
  await harness.frame(1, withValue(["n1", "n1.evil.org", "ghost"], 99));
  expect(harness.programs.started.map(({ argv }) => argv[1])).toEqual(["n1"]);
  expect(harness.alerts).toHaveLength(3);
  expect(JSON.stringify(harness.allEvents)).toContain(JSON.stringify(NOT_NAMED).slice(1, -1));
});

test("a percentage limit counts only named hosts", async () => {
  const expected = createNames("n", 40);
  const harness = await Harness.started({ ...DRAIN, expected, table: createTable(), resources: { drain: "5%" } });
  await harness.frame(1, { ...withValue(createNames("ghost", 400), 0), ...withValue(expected, 99) });
  expect(harness.programs.started).toHaveLength(2);
});

test("a command is undone even if its host is no longer named", async () => {
  const commands = { drain: { run: ["/bin/drain"], undo: ["/bin/resume"], "only-if": ["/bin/true"] } };
  const before = await Harness.started({ ...DRAIN, commands, expected: ["n1"] });
  await before.frame(1, { n1: 99 });
  const after = await before.crashAndRestart({ expected: ["n2"] });
  await after.frame(20, { n1: 0 });
  expect(after.programs.started.at(-1)?.argv).toEqual(["/bin/resume"]);
});

test.each([
  ["cluster-down", 3, 3, 400],
  ["host-down", 40, 1, 500],
  ["many-hosts-down", 70, 3, 800],
])("%s is critical with %i hosts, %i of them lost, despite 200 invented hosts", async (name, count, lost, endS) => {
  const expected = createNames("n", count);
  const harness = await Harness.started({
    triggers: [],
    builtIn: { "trigger-packs": [] },
    expected,
    table: createTable(),
  });
  for (let atS = 0; atS <= endS; atS += 20) {
    await harness.frame(atS, withValue([...expected.slice(atS === 0 ? 0 : lost), ...createNames("ghost", 200)], 1));
  }
  const firing = harness.alerting.alerts().filter(({ trigger, state }) => trigger === name && state === "firing");
  expect(firing.map(({ severity }) => severity)).toEqual(new Array(lost).fill("critical"));
});

test("a host stops being unexpected once it is named", async () => {
  const triggers = [{ name: "stranger", when: "host_unexpected == 1" }];
  const before = await Harness.started({ triggers, expected: ["n1"] });
  for (const atS of [0, 20, 40]) await before.frame(atS, { n1: 1, n2: 1 });
  expect(before.alerts).toEqual(["firing stranger n2"]);
  const after = await before.crashAndRestart({ expected: ["n1", "n2"] });
  for (const atS of [60, 80, 100]) await after.frame(atS, { n1: 1, n2: 1 });
  expect(after.alerts).toEqual([]);
});

test.each([
  [false, ["grate runbook host-down n1", "https://n1/"]],
  [true, ["grate runbook host-down"]],
])("if unexpected is %s, a notification leads to %j", (isUnexpected, targets) => {
  const items = [{ labels: { cluster: "khab", host: "n1" }, activeAtMs: 0 }];
  const report = { kind: "firing", runbook: "/runbooks/host-down", items } as unknown as IncidentReport;
  const site = { link: "", links: { Console: "https://{{host}}/" }, isUnexpected: () => isUnexpected };
  const [fields, links] = [buildRunbookFields(report, site), buildReportLinks(report, site)];
  expect([...fields.map(({ value }) => value), ...links.map(({ url }) => url)]).toEqual(targets);
});
