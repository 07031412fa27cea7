import { expect, test } from "vitest";
import { AlertBoard } from "../../../viewer/client/alert-board.js";
import { makeAlert, makeEvent } from "../../support/alerts.js";

const PENDING = makeAlert({ trigger: "p", state: "pending", severity: "critical", firedAtMs: 0, incident: "" });
const OLD = makeAlert({ trigger: "old", severity: "warning", activeAtMs: 1 });
const NEW = makeAlert({ trigger: "new", severity: "warning", activeAtMs: 2 });
const UNKNOWN = makeAlert({ trigger: "unknown", severity: "critical", state: "unknown" });
const CRITICAL = makeAlert({
  trigger: "grave",
  severity: "critical",
  activeAtMs: 0,
  labels: { cluster: "khab", host: "node002" },
});

test("sorts firing alerts before pending ones, then by severity, then newest first", () => {
  const board = new AlertBoard({ alerts: [PENDING, UNKNOWN, OLD, NEW, CRITICAL], events: [] });
  expect(board.alerts.map((alert) => alert.trigger)).toEqual(["grave", "new", "old", "unknown", "p"]);
});

test("alerts that are pending or cannot be evaluated do not count as firing", () => {
  const board = new AlertBoard({ alerts: [PENDING, UNKNOWN, OLD, NEW, CRITICAL], events: [] });
  expect(board.counts).toEqual({ firing: 3, pending: 1, critical: 1, warning: 2, info: 0 });
});

test("a host shows its most severe firing alert", () => {
  const board = new AlertBoard({ alerts: [PENDING, OLD, CRITICAL], events: [] });
  expect(board.getLetter("khab", "node001")).toBe("w");
  expect(board.getLetter("khab", "node002")).toBe("c");
  expect(board.getLetter("other", "node001")).toBe("-");
  expect(board.getHostAlerts("khab", "node001")).toEqual([OLD, PENDING]);
});

test("counts an alert without a host only in the total, and applies an alert without a cluster to every host with that name", () => {
  const labels = [
    { source: "s" },
    { cluster: "khab" },
    { host: "node001" },
    { cluster: "khab", host: "node001", disk: "a" },
  ];
  const board = new AlertBoard({ alerts: labels.map((entry) => makeAlert({ labels: entry })), events: [] });
  expect(board.counts.firing).toBe(4);
  expect(board.getHostAlerts("khab", "node001").map((alert) => alert.labels)).toEqual([labels[2], labels[3]]);
  expect(board.getHostAlerts("other", "node001").map((alert) => alert.labels)).toEqual([labels[2]]);
});

test("sorts alerts with the same time in a stable order", () => {
  const alerts = [{ disk: "a" }, { disk: "b" }, { cluster: "a", host: "b" }, { cluster: "b", host: "a" }].map(
    (labels) => makeAlert({ labels }),
  );
  expect(new AlertBoard({ alerts: alerts.toReversed(), events: [] }).alerts).toEqual(alerts);
});

test.each([
  ["the same alerts in a different order", { alerts: [CRITICAL, OLD], events: [makeEvent()] }, true],
  ["an alert has resolved", { alerts: [OLD], events: [makeEvent()] }, false],
  ["an alert has new evidence", { alerts: [OLD, { ...CRITICAL, evidence: "x" }], events: [makeEvent()] }, false],
  [
    "an alert is for a different disk",
    { alerts: [OLD, { ...CRITICAL, labels: { disk: "a" } }], events: [makeEvent()] },
    false,
  ],
  [
    "an alert became unknown",
    { alerts: [OLD, { ...CRITICAL, state: "unknown" as const }], events: [makeEvent()] },
    false,
  ],
  ["there is a new event", { alerts: [OLD, CRITICAL], events: [makeEvent({ sequence: 2 })] }, false],
])("change detection: %s", (_label, next, same) => {
  const board = new AlertBoard({ alerts: [OLD, CRITICAL], events: [makeEvent()] });
  expect(new AlertBoard(next).equals(board)).toBe(same);
});
