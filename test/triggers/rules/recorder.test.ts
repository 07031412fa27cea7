import { expect, test } from "vitest";
import { isReservedForRule } from "../../../triggers/rules/recorder.js";
import { ruleGroupsSchema } from "../../../triggers/rules/rule-group.js";
import { Harness } from "../support/harness.js";

const createGroups = (...rules: readonly object[]) => [{ name: "g", interval: "15s", rules }];
const createTrigger = (when: string) => ({ name: "seen", when });

test("other rules can query a recording rule's result by name for as long as the result exists", async () => {
  const groups = createGroups({ record: "cluster:x:sum", expr: "sum by (cluster) (x > 5)", labels: { kind: "hot" } });
  const h = await Harness.started({ groups, triggers: [createTrigger('cluster:x:sum{kind="hot"} > 12')] });
  const seen: string[] = [];
  for (const [node1, node2] of [
    [6, 7],
    [6, 7],
    [1, 7],
    [1, 7],
    [1, 1],
    [1, 1],
    [9, 9],
    [9, 9],
  ]) {
    // biome-ignore format: keep the pairs on one line
    await h.frame(h.nowS + 15, { node1: node1 as number, node2: node2 as number });
    seen.push(
      h.alerting
        .alerts()
        .map(({ evidence }) => evidence)
        .join(),
    );
  }
  const formatEvidence = (sum: number) => `cluster:x:sum{kind="hot"} = ${sum}`;
  // Each value becomes visible one evaluation after the rule records it.
  expect(seen).toEqual(["", formatEvidence(13), formatEvidence(13), "", "", "", "", formatEvidence(18)]);
});

test("records a result for a host component as a separate series alongside the host's own series", async () => {
  const groups = createGroups(
    { record: "part", expr: "x", labels: { disk: "a" } },
    { record: "part", expr: "x * 2", labels: { disk: "b" } },
    { record: "whole", expr: "x * 3" },
  );
  const h = await Harness.started({ groups, triggers: [createTrigger("part > 0 and on (host) whole == 15")] });
  await h.frame(15, { node1: 5 });
  await h.frame(30, { node1: 5 });
  expect(h.alerting.alerts().map(({ labels, evidence }) => `${labels["disk"]} ${evidence}`)).toEqual([
    "a part = 5, whole = 15",
    "b part = 10, whole = 15",
  ]);
});

test("evaluates each rule at its group's interval, and a failing rule does not affect the others", async () => {
  const rules = [
    { record: "many", expr: "x * on (cluster) x" },
    { record: "slow", expr: "x" },
  ];
  const h = await Harness.started({ groups: [{ name: "g", interval: "1m", rules }], triggers: [] });
  const seen: number[] = [];
  for (const x of [1, 2, 3, 4, 5, 6]) {
    await h.frame(x * 15, { node1: x, node2: 0 });
    seen.push(
      ...[...h.alerting.recordedSamples()]
        .filter(({ labels }) => labels["host"] === "node1")
        .map(({ value }) => Number(value)),
    );
  }
  expect(seen).toEqual([1, 1, 1, 1, 5, 5]);
});

test("a rule does not overwrite a metric that hosts send, and reports the conflict", async () => {
  const groups = createGroups({ record: "x", expr: "x * 100" }, { record: "y", expr: "x * 100" });
  const h = await Harness.started({ groups, triggers: [createTrigger("x > 50 or y > 50")] });
  await h.frame(15, { node1: 5 });
  await h.frame(30, { node1: 5 });
  expect(h.alerting.alerts().map(({ evidence }) => evidence)).toEqual(["y = 500"]);
  expect(h.alerting.health().notes).toEqual([expect.stringContaining("recording rule x is not being recorded")]);
  // The rule's series ends when hosts start sending the metric.
  await h.frame(45, { "node1:y": 1 });
  expect([...h.alerting.recordedSamples()].find(({ metric }) => metric === "y")?.value).toBe(Number.NaN);
});

test.each([
  ["room:power:sum", true],
  ["cpu_temp", false],
  ["other:power:sum", false],
])("checks whether %s is reserved for rules: %s", (metric, isReserved) => {
  const groups = ruleGroupsSchema.parse(
    createGroups(...["room:power:sum", "cpu_temp"].map((record) => ({ record, expr: "x" }))),
  );
  expect(isReservedForRule(metric, groups)).toBe(isReserved);
});

test("a rule that exceeds its series limit records no results and raises an alert", async () => {
  const groups = [{ ...createGroups({ record: "y", expr: "x > 0" })[0], limit: 2 }];
  const h = await Harness.started({
    groups,
    triggers: [],
    builtIn: {},
  });
  const readRecordedValues = () =>
    [...h.alerting.recordedSamples()].filter(({ metric }) => metric === "y").map(({ value }) => value);
  await h.frame(15, { node1: 1, node2: 1, node3: 0 });
  expect(readRecordedValues()).toEqual([1, 1]);
  for (let s = 30; s <= 60; s += 15) await h.frame(s, { node1: 1, node2: 1, node3: 1 });
  expect(readRecordedValues()).toEqual([Number.NaN, Number.NaN]);
  expect(h.alerting.health().notes).toContainEqual(
    expect.stringContaining("it returns 3 series, but its group's limit is 2"),
  );
  expect(h.alerting.alerts().map(({ trigger, labels }) => [trigger, labels])).toEqual([
    ["series-discarded", { rule: "y" }],
  ]);
});
