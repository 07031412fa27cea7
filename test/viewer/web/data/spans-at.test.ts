import { expect, test } from "vitest";
import type { TimelineSpan } from "../../../../viewer/api/timeline.js";
import { findSpansAt, getSeveritiesAt } from "../../../../viewer/web/data/spans-at.js";

const createSpan = (id: string, fromMs: number, toMs: number, overrides: Partial<TimelineSpan> = {}): TimelineSpan => ({
  kind: "alert",
  trigger: "t",
  severity: "warning",
  cluster: "",
  hosts: [],
  place: "",
  isHandled: false,
  id,
  fromMs,
  toMs,
  ...overrides,
});
const SPANS = [
  createSpan("firing", 300, 0, { hosts: ["cn1"], severity: "critical" }),
  createSpan("mild", 100, 400, { hosts: ["cn1", "cn2"] }),
  createSpan("planned", 100, 200, { kind: "maintenance", severity: "info", hosts: ["cn3"] }),
];

test.each([
  [99, [], []],
  [100, ["mild", "planned"], ["cn1 warning", "cn2 warning"]],
  [200, ["mild"], ["cn1 warning", "cn2 warning"]],
  [300, ["firing", "mild"], ["cn1 critical", "cn2 warning"]],
  [400, ["firing"], ["cn1 critical"]],
])("returns the spans firing at %i, and the highest severity on each host", (timeMs, ids, hosts) => {
  expect(findSpansAt(SPANS, timeMs).map(({ id }) => id)).toEqual(ids);
  const severities = [...getSeveritiesAt(SPANS, timeMs)].map(([host, severity]) => `${host} ${severity}`);
  expect(severities.sort()).toEqual(hosts);
});
