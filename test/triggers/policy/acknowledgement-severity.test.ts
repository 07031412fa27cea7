/**
 * Tests which alerts cancel an acknowledgement. An alert cancels it only by being more severe and firing later on an
 * acknowledged host.
 */
import { describe, expect, test } from "vitest";
import type { Severity } from "../../../core/model/alerts/alert.js";
import { Harness, START_MS } from "../support/harness.js";
import { TestTable } from "../support/table.js";

type Conditions = readonly [first: string, second: string];

/** Starts alerting with two triggers, "first" and "second". The tests acknowledge "first". */
function startAlerting(first: Severity, second: Severity, when: Conditions = ["x > 70", "y > 70"]): Promise<Harness> {
  return Harness.started({
    triggers: [
      { name: "first", when: when[0], severity: first, notify: ["ops"] },
      { name: "second", when: when[1], severity: second, notify: ["ops"] },
    ],
    notifications: {},
  });
}

function findFirstIncident({ alerting }: Harness) {
  const incident = alerting.reporting.incidents().find(({ trigger }) => trigger === "first");
  if (incident === undefined) throw new Error("the first trigger has no incident");
  return incident;
}

function acknowledge(harness: Harness): void {
  const { id, version } = findFirstIncident(harness);
  harness.alerting.reporting.operations.acknowledge({ incident: id, version }, "eva");
}

const isAcknowledged = (harness: Harness) => findFirstIncident(harness).acknowledgement !== undefined;

test.each<[Severity, Severity, boolean]>([
  ["info", "info", true],
  ["info", "warning", false],
  ["info", "critical", false],
  ["warning", "info", true],
  ["warning", "warning", true],
  ["warning", "critical", false],
  ["critical", "critical", true],
])(
  "acknowledging severity %s before %s fires on the same host (stays acknowledged: %s)",
  async (first, second, staysAcknowledged) => {
    const harness = await startAlerting(first, second);
    await harness.frame(0, { node1: 90 });
    acknowledge(harness);
    await harness.frame(15, { node1: 90, "node1:y": 90 });
    expect(harness.alerts).toContain("firing second node1");
    expect(isAcknowledged(harness)).toBe(staysAcknowledged);
  },
);

describe("an acknowledged warning", () => {
  test.each([
    ["earlier", 30],
    ["in the same millisecond", 15],
  ])("stays acknowledged if a critical alert had already fired %s", async (_when, acknowledgedS) => {
    const harness = await startAlerting("warning", "critical");
    const values = { node1: 90, "node1:y": 90 };
    await harness.frame(0, { node1: 90 });
    await harness.frame(15, values);
    await harness.frame(acknowledgedS, values);
    acknowledge(harness);
    await harness.frame(45, values);
    expect(harness.alerts).toContain("firing second node1");
    expect(isAcknowledged(harness)).toBe(true);
  });

  test("is no longer acknowledged when a previously pending critical alert fires", async () => {
    const harness = await Harness.started({
      triggers: [
        { name: "first", when: "x > 70", severity: "warning", notify: ["ops"] },
        { name: "second", when: "x > 80", for: "30s", severity: "critical", notify: ["ops"] },
      ],
      notifications: {},
    });
    await harness.frame(0, { node1: 90 });
    await harness.frame(15, { node1: 90 });
    acknowledge(harness);
    expect(isAcknowledged(harness)).toBe(true);
    await harness.frame(30, { node1: 90 });
    expect(isAcknowledged(harness)).toBe(false);
    expect(harness.event("acknowledged").message).toMatch(/by eva .*: second fired on node1$/);
  });

  test("is no longer acknowledged when its host joins an older critical incident", async () => {
    const harness = await startAlerting("warning", "critical");
    await harness.frame(0, { node1: 90, "node2:y": 90 });
    acknowledge(harness);
    await harness.frame(15, { node1: 90, "node1:y": 90, "node2:y": 90 });
    expect(isAcknowledged(harness)).toBe(false);
  });

  test.each([
    ["another host", { "node2:y": 90 }],
    ["a host that joined after the acknowledgement", { node2: 90, "node2:y": 90 }],
  ])("stays acknowledged if a critical alert fires on %s", async (_where, values) => {
    const harness = await startAlerting("warning", "critical");
    await harness.frame(0, { node1: 90 });
    acknowledge(harness);
    await harness.frame(15, { node1: 90, ...values });
    expect(harness.alerts).toContain("firing second node2");
    expect(isAcknowledged(harness)).toBe(true);
  });

  test("stays acknowledged if a critical alert fires on a host of the same name in another cluster", async () => {
    const harness = await startAlerting("warning", "critical");
    await harness.frame(0, { node1: 90 });
    acknowledge(harness);
    const other = new TestTable("other");
    other.set("node1", "y", 90, START_MS + 15_000);
    harness.others.push(other);
    await harness.frame(15, { node1: 90 });
    expect(harness.alerts).toContain("firing second node1");
    expect(isAcknowledged(harness)).toBe(true);
  });

  test("stays acknowledged if neither the warning nor the critical alert has a host", async () => {
    const harness = await startAlerting("warning", "critical", [
      "sum by (cluster) (x) > 70",
      "sum by (cluster) (y) > 70",
    ]);
    await harness.frame(0, { node1: 90 });
    acknowledge(harness);
    await harness.frame(15, { node1: 90, "node1:y": 90 });
    expect(harness.alerts).toContainEqual(expect.stringContaining("firing second"));
    expect(isAcknowledged(harness)).toBe(true);
  });
});
