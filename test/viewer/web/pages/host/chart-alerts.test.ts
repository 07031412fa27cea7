import { expect, test } from "vitest";
import type { Incident } from "../../../../../viewer/api/incidents.js";
import type { HostAlert } from "../../../../../viewer/api/responses.js";
import {
  findFiredIncidents,
  selectCurrentAlerts,
  selectPastAlerts,
} from "../../../../../viewer/web/pages/host/chart-alerts.js";
import { makeAlert } from "../../../../support/alerts.js";

const HOUR = { fromMs: 1_000, toMs: 2_000 };
const HOT = { shows: "compared", query: "cpu_temp", metric: "cpu_temp", limit: 90 } as const;

const createIncident = (id: string, spans: readonly (readonly [number, number])[], fields: Partial<Incident> = {}) =>
  ({
    id,
    trigger: "cpu-too-hot",
    severity: "warning",
    forMs: 100,
    hosts: ["cn1"],
    chart: HOT,
    spans: spans.map(([fromMs, toMs]) => ({ fromMs, toMs })),
    ...fields,
  }) as Incident;

test.each([
  ["began and ended in the range", [[1_100, 1_200]], [[1_100, 1_200]]],
  ["is still firing", [[1_100, 0]], [[1_100, 0]]],
  ["began before the range", [[500, 1_200]], [[500, 1_200]]],
  [
    "fired again after the range",
    [
      [1_100, 1_200],
      [3_000, 0],
    ],
    [[1_100, 1_200]],
  ],
  ["ended before the range", [[500, 900]], undefined],
  ["began after the range", [[3_000, 0]], undefined],
] as const)("decides whether to show an alert that %s", (_label, spans, shown) => {
  const [found] = findFiredIncidents([createIncident("i1", spans)], "cn1", HOUR);
  expect(found?.spans.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual(shown);
});

test("sorts by severity, and omits incidents for other hosts or the whole cluster", () => {
  const spans = [[1_100, 1_200]] as const;
  const incidents = [
    createIncident("mild", spans),
    createIncident("other", spans, { hosts: ["cn2"] }),
    createIncident("cluster", spans, { hosts: [] }),
    createIncident("grave", spans, { severity: "critical" }),
  ];
  expect(findFiredIncidents(incidents, "cn1", HOUR).map(({ id }) => id)).toEqual(["grave", "mild"]);
});

test("a cleared alert gets the same chart as a firing alert, and the chart covers the alert's full duration", () => {
  const common = { trigger: "cpu-too-hot", severity: "warning", state: "firing", incident: "i1", forMs: 100 } as const;
  const expected = { ...common, metric: "cpu_temp", limit: 90, activeAtMs: 1_000 };
  const alert: HostAlert = { ...makeAlert({ ...common, activeAtMs: 1_000, firedAtMs: 1_100 }), ...expected };
  expect(selectCurrentAlerts([alert])).toMatchObject([{ ...expected, spans: [{ fromMs: 1_100, toMs: 0 }] }]);
  expect(selectPastAlerts([createIncident("i1", [[1_100, 1_200]])])).toEqual([
    { ...expected, spans: [{ fromMs: 1_100, toMs: 1_200 }] },
  ]);
});

test("shows one chart per metric for its most severe alert, and skips metrics without a chart", () => {
  const down = { shows: "load", query: "load_one", metric: "load_one" } as const;
  const incidents = [
    createIncident("grave", [[1_100, 0]]),
    createIncident("mild", [[1_100, 0]]),
    createIncident("down", [], { chart: down }),
  ];
  expect(selectPastAlerts(incidents).map((alert) => alert.incident)).toEqual(["grave"]);
  expect(selectCurrentAlerts([{ ...makeAlert({ state: "pending" }), metric: "cpu_temp", forMs: 0 }])).toEqual([]);
});
