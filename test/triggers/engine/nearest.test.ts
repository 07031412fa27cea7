import { expect, test } from "vitest";
import { Harness, START_MS } from "../support/harness.js";

async function findNearest(
  when: string,
  values: Readonly<Record<string, Readonly<Record<string, number>>>>,
  overrides = {},
) {
  const h = await Harness.started({ triggers: [{ name: "t", when, ...overrides }] });
  for (const [host, metrics] of Object.entries(values)) {
    for (const [metric, value] of Object.entries(metrics)) h.table.set(host, metric, value, START_MS, { units: "u" });
  }
  await h.frame(0, {});
  const [found] = h.alerting.triggers(true).triggers;
  return found?.nearest;
}

test("reports the host closest to its limit, along with the value, limit and unit", async () => {
  expect(await findNearest("x > 80", { node1: { x: 20 }, node2: { x: 60 }, node3: { x: 40 } })).toEqual({
    measure: "x",
    units: "u",
    value: 60,
    limit: 80,
    share: 0.75,
    labels: { cluster: "khab", host: "node2" },
  });
});

test("reports the lowest value when the limit is a lower bound", async () => {
  expect(await findNearest("x < 10", { node1: { x: 40 }, node2: { x: 20 } })).toMatchObject({ value: 20, share: 0.5 });
});

test("supports a limit that is another metric of the same host", async () => {
  const values = { node1: { load: 8, cpus: 32 }, node2: { load: 4, cpus: 4 } };
  expect(await findNearest("load > 2 * cpus", values)).toMatchObject({ value: 4, limit: 8, units: "u" });
  expect(await findNearest("100 * load / cpus > 200", values)).toMatchObject({
    measure: "100 * load / cpus",
    units: "",
    value: 100,
  });
});

test("compares each host against its own limit", async () => {
  const overrides = { limits: { node1: 50, default: 100 } };
  const found = await findNearest("x > $limit", { node1: { x: 40 }, node2: { x: 60 } }, overrides);
  expect(found).toMatchObject({ value: 40, limit: 50 });
});

test.each(["x == 0", "x > 0", "x > 1 and x < 100", "absent(x)"])("reports no nearest host for %s", async (when) => {
  expect(await findNearest(when, { node1: { x: 5 } })).toBeUndefined();
});

test("lists triggers as configured, with their receiver counts", async () => {
  const recover = "x < 70";
  const h = await Harness.started({
    triggers: [{ name: "hot", when: "x > 80", for: "5m", severity: "critical", recover }],
  });
  const { triggers, receivers } = h.alerting.triggers(false);
  expect({ triggers, receivers }).toEqual({
    triggers: [{ name: "hot", severity: "critical", condition: "x > 80", recover, forMs: 300_000 }],
    receivers: 1,
  });
});
