import { expect, test } from "vitest";
import type { TimelineSpan } from "../../../../viewer/api/timeline.js";
import { severitiesAt, spansAt } from "../../../../viewer/web/data/spans-at.js";

const span = (id: string, fromMs: number, toMs: number, more: Partial<TimelineSpan> = {}): TimelineSpan => ({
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
  ...more,
});
const SPANS = [
  span("firing", 300, 0, { hosts: ["cn1"], severity: "critical" }),
  span("mild", 100, 400, { hosts: ["cn1", "cn2"] }),
  span("planned", 100, 200, { kind: "maintenance", severity: "info", hosts: ["cn3"] }),
];

test.each([
  [99, [], []],
  [100, ["mild", "planned"], ["cn1 warning", "cn2 warning"]],
  [200, ["mild"], ["cn1 warning", "cn2 warning"]],
  [300, ["firing", "mild"], ["cn1 critical", "cn2 warning"]],
  [400, ["firing"], ["cn1 critical"]],
])("at %i: what fired then, and the highest severity on each host", (timeMs, ids, hosts) => {
  expect(spansAt(SPANS, timeMs).map(({ id }) => id)).toEqual(ids);
  const severities = [...severitiesAt(SPANS, timeMs)].map(([host, severity]) => `${host} ${severity}`);
  expect(severities.sort()).toEqual(hosts);
});
