/** Conditions on metrics that have their own labels. */
import { expect, test } from "vitest";
import { columnName } from "../../core/model/hosts/column-name.js";
import { Harness, START_MS } from "./support/harness.js";

const temp = (host: string, name: string) => `${host}:${columnName("temp", [["name", name]])}`;
const cpu = (host: string, mode: string) => `${host}:${columnName("cpu_total", [["mode", mode]])}`;
const on = (when: string, more: object = {}) => ({
  labels: { rack: { r1: ["n*"] } },
  triggers: [{ name: "t", when, notify: ["ops"], ...more }],
});
const labelsOf = (h: Harness) => h.alerting.alerts().map(({ state, labels }) => [state, labels]);

const ofN1 = { cluster: "khab", host: "n1" };

test.each<[string, readonly object[]]>([
  ["max by (host) (temp) > 80", [{ host: "n1" }]],
  ["temp > 80", [{ ...ofN1, rack: "r1", name: "CPU1" }]],
  ['temp{name="CPU2"} > 60', [{ ...ofN1, rack: "r1", name: "CPU2" }]],
  ['temp{name="CPU2"} > 80', []],
  ["temp > 80 and on (host) up == 1", [{ ...ofN1, rack: "r1", name: "CPU1" }]],
  ["load > 5 or temp > 80", [{ ...ofN1, rack: "r1", name: "CPU1" }, { cluster: "khab", host: "n2", rack: "r1" }]], // biome-ignore format: one glance
  ['rate(cpu_total{mode="idle"}[5m]) > 0.9', [{ ...ofN1, rack: "r1", mode: "idle" }]],
  ["sum by (host) (rate(cpu_total[5m])) > 1.4", [{ host: "n1" }]],
  ['max_over_time(temp{name=~"CPU.*"}[5m]) > 80', [{ ...ofN1, rack: "r1", name: "CPU1" }]],
])("%s", async (when, expected) => {
  const h = await Harness.started(on(when));
  for (let atS = 0; atS <= 600; atS += 15) {
    await h.frame(atS, {
      [temp("n1", "CPU1")]: 85,
      [temp("n1", "CPU2")]: 70,
      [temp("n2", "CPU1")]: 50,
      [cpu("n1", "idle")]: atS,
      [cpu("n1", "user")]: atS / 2,
      "n2:load": 9,
    });
  }
  const labels = h.alerting.alerts().map((alert) => alert.labels);
  expect(labels).toHaveLength(expected.length);
  expect(labels).toEqual(expect.arrayContaining([...expected]));
});

test("an alert about a sensor is unknown while its host is silent, and ends when the sensor has cooled down", async () => {
  const h = await Harness.started(on("temp > 80"));
  await h.frame(0, { [temp("n1", "CPU1")]: 85, [temp("n1", "CPU2")]: 70, "n2:load": 1 });
  expect(h.alerts).toEqual(["firing t n1"]);
  for (let atS = 15; atS <= 300; atS += 15) await h.frame(atS, { "n2:load": 1 });
  expect(h.alerts).toEqual(["unknown t n1"]);
  await h.frame(315, { [temp("n1", "CPU1")]: 60, [temp("n1", "CPU2")]: 60, "n2:load": 1 });
  expect(h.alerts).toEqual([]);
});

test("a BMC's measurements of a dead host count", async () => {
  const h = await Harness.started(on("temp > 80"));
  await h.frame(0, { "n1:load": 1, [temp("n1", "CPU1")]: 60 });
  for (let atS = 15; atS <= 300; atS += 15) {
    // The host has fallen silent.
    const { table } = h;
    const row = table.index.findRow("n1");
    await h.frame(atS, { "n2:load": 1, [temp("n1", "CPU1")]: 85 });
    table.reportedMs[row] = START_MS;
  }
  h.evaluate();
  expect(labelsOf(h)).toEqual([["firing", { ...ofN1, rack: "r1", name: "CPU1" }]]);
});

test("series that are added later are included", async () => {
  const h = await Harness.started(on("temp > 80"));
  await h.frame(0, { [temp("n1", "CPU1")]: 60 });
  await h.frame(15, { [temp("n1", "CPU1")]: 60, [temp("n1", "CPU2")]: 90 });
  expect(labelsOf(h)).toEqual([["firing", { ...ofN1, rack: "r1", name: "CPU2" }]]);
});
