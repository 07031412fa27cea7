import { expect, test } from "vitest";
import type { Incident } from "../../../../../viewer/api/incidents.js";
import type { HostAlert } from "../../../../../viewer/api/responses.js";
import { alertsOfNow, alertsOfThen, firedWithin } from "../../../../../viewer/web/pages/host/chart-alerts.js";
import { makeAlert } from "../../../../support/alerts.js";

const HOUR = { fromMs: 1_000, toMs: 2_000 };
const HOT = { shows: "compared", query: "cpu_temp", metric: "cpu_temp", limit: 90 } as const;

const incident = (id: string, spans: readonly (readonly [number, number])[], fields: Partial<Incident> = {}) =>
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
  ["began and ended in it", [[1_100, 1_200]], [[1_100, 1_200]]],
  ["lasts since then", [[1_100, 0]], [[1_100, 0]]],
  ["began before it", [[500, 1_200]], [[500, 1_200]]],
  [
    "came back after it",
    [
      [1_100, 1_200],
      [3_000, 0],
    ],
    [[1_100, 1_200]],
  ],
  ["was over before it", [[500, 900]], undefined],
  ["began after it", [[3_000, 0]], undefined],
] as const)("an alert that %s", (_what, spans, shown) => {
  const [found] = firedWithin([incident("i1", spans)], "cn1", HOUR);
  expect(found?.spans.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual(shown);
});

test("the most severe comes first, and incidents of other hosts or the whole cluster are left out", () => {
  const spans = [[1_100, 1_200]] as const;
  const incidents = [
    incident("mild", spans),
    incident("other", spans, { hosts: ["cn2"] }),
    incident("cluster", spans, { hosts: [] }),
    incident("grave", spans, { severity: "critical" }),
  ];
  expect(firedWithin(incidents, "cn1", HOUR).map(({ id }) => id)).toEqual(["grave", "mild"]);
});

test("a cleared alert has the same chart as a firing one, from its beginning to its end", () => {
  const common = { trigger: "cpu-too-hot", severity: "warning", state: "firing", incident: "i1", forMs: 100 } as const;
  const expected = { ...common, metric: "cpu_temp", limit: 90, activeAtMs: 1_000 };
  const alert: HostAlert = { ...makeAlert({ ...common, activeAtMs: 1_000, firedAtMs: 1_100 }), ...expected };
  expect(alertsOfNow([alert])).toMatchObject([{ ...expected, spans: [{ fromMs: 1_100, toMs: 0 }] }]);
  expect(alertsOfThen([incident("i1", [[1_100, 1_200]])])).toEqual([
    { ...expected, spans: [{ fromMs: 1_100, toMs: 1_200 }] },
  ]);
});

test("a metric has one chart, for its most severe alert; an alert without a chart of its metric has none", () => {
  const down = { shows: "load", query: "load_one", metric: "load_one" } as const;
  const incidents = [
    incident("grave", [[1_100, 0]]),
    incident("mild", [[1_100, 0]]),
    incident("down", [], { chart: down }),
  ];
  expect(alertsOfThen(incidents).map((alert) => alert.incident)).toEqual(["grave"]);
  expect(alertsOfNow([{ ...makeAlert({ state: "pending" }), metric: "cpu_temp", forMs: 0 }])).toEqual([]);
});
