/** Tests conditions on metrics that have their own labels. */
import { expect, test } from "vitest";
import { formatColumnName } from "../../core/model/hosts/column-name.js";
import { Harness, START_MS } from "./support/harness.js";

const formatTempKey = (host: string, name: string) => `${host}:${formatColumnName("temp", [["name", name]])}`;
const formatCpuKey = (host: string, mode: string) => `${host}:${formatColumnName("cpu_total", [["mode", mode]])}`;
const createConfig = (when: string, overrides: object = {}) => ({
  labels: { rack: { r1: ["n*"] } },
  triggers: [{ name: "t", when, notify: ["ops"], ...overrides }],
});
const getAlertLabels = (h: Harness) => h.alerting.alerts().map(({ state, labels }) => [state, labels]);

const n1Labels = { cluster: "khab", host: "n1" };

test.each<[string, readonly object[]]>([
  ["max by (host) (temp) > 80", [{ host: "n1" }]],
  ["temp > 80", [{ ...n1Labels, rack: "r1", name: "CPU1" }]],
  ['temp{name="CPU2"} > 60', [{ ...n1Labels, rack: "r1", name: "CPU2" }]],
  ['temp{name="CPU2"} > 80', []],
  ["temp > 80 and on (host) up == 1", [{ ...n1Labels, rack: "r1", name: "CPU1" }]],
  ["load > 5 or temp > 80", [{ ...n1Labels, rack: "r1", name: "CPU1" }, { cluster: "khab", host: "n2", rack: "r1" }]], // biome-ignore format: keep each case on one line
  ['rate(cpu_total{mode="idle"}[5m]) > 0.9', [{ ...n1Labels, rack: "r1", mode: "idle" }]],
  ["sum by (host) (rate(cpu_total[5m])) > 1.4", [{ host: "n1" }]],
  ['max_over_time(temp{name=~"CPU.*"}[5m]) > 80', [{ ...n1Labels, rack: "r1", name: "CPU1" }]],
])("evaluates %s", async (when, expected) => {
  const h = await Harness.started(createConfig(when));
  for (let atS = 0; atS <= 600; atS += 15) {
    await h.frame(atS, {
      [formatTempKey("n1", "CPU1")]: 85,
      [formatTempKey("n1", "CPU2")]: 70,
      [formatTempKey("n2", "CPU1")]: 50,
      [formatCpuKey("n1", "idle")]: atS,
      [formatCpuKey("n1", "user")]: atS / 2,
      "n2:load": 9,
    });
  }
  const labels = h.alerting.alerts().map((alert) => alert.labels);
  expect(labels).toHaveLength(expected.length);
  expect(labels).toEqual(expect.arrayContaining([...expected]));
});

test("a sensor alert is unknown while its host is silent, and resolves once the sensor has cooled down", async () => {
  const h = await Harness.started(createConfig("temp > 80"));
  await h.frame(0, { [formatTempKey("n1", "CPU1")]: 85, [formatTempKey("n1", "CPU2")]: 70, "n2:load": 1 });
  expect(h.alerts).toEqual(["firing t n1"]);
  for (let atS = 15; atS <= 300; atS += 15) await h.frame(atS, { "n2:load": 1 });
  expect(h.alerts).toEqual(["unknown t n1"]);
  await h.frame(315, { [formatTempKey("n1", "CPU1")]: 60, [formatTempKey("n1", "CPU2")]: 60, "n2:load": 1 });
  expect(h.alerts).toEqual([]);
});

test("evaluates BMC measurements even when the host is dead", async () => {
  const h = await Harness.started(createConfig("temp > 80"));
  await h.frame(0, { "n1:load": 1, [formatTempKey("n1", "CPU1")]: 60 });
  for (let atS = 15; atS <= 300; atS += 15) {
    // The host has fallen silent.
    const { table } = h;
    const row = table.index.findRow("n1");
    await h.frame(atS, { "n2:load": 1, [formatTempKey("n1", "CPU1")]: 85 });
    table.reportedMs[row] = START_MS;
  }
  h.evaluate();
  expect(getAlertLabels(h)).toEqual([["firing", { ...n1Labels, rack: "r1", name: "CPU1" }]]);
});

test("includes series that are added later", async () => {
  const h = await Harness.started(createConfig("temp > 80"));
  await h.frame(0, { [formatTempKey("n1", "CPU1")]: 60 });
  await h.frame(15, { [formatTempKey("n1", "CPU1")]: 60, [formatTempKey("n1", "CPU2")]: 90 });
  expect(getAlertLabels(h)).toEqual([["firing", { ...n1Labels, rack: "r1", name: "CPU2" }]]);
});
