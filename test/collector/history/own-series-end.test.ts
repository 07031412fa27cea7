import { expect, test } from "vitest";
import { SeriesSource } from "../../../collector/history/series-source.js";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { systemClock } from "../../../core/base/clock.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { Series } from "../../../core/model/history/series.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { encodeOwnHostName, HostLabels } from "../../../core/promql/host-labels.js";
import { Labels } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { runQuery } from "../../../core/promql/run.js";
import { makeAlert } from "../../support/alerts.js";

const unused = async () => {
  throw new Error("not asked for");
};

test("an internal series ends when NaN is written, and resumes with the next value", async () => {
  const name = encodeOwnHostName(Labels.of({ rack: "r1" }));
  const index = new ClusterIndex(SELF_CLUSTER);
  index.column("recorded", "number");
  const series: Series = {
    kind: "number",
    timesMs: Float64Array.of(MINUTE_MS, 3 * MINUTE_MS, 6 * MINUTE_MS),
    values: Float64Array.of(5, Number.NaN, 7),
  };
  const data = new SeriesSource({
    history: { readMany: async () => new Map([[name, series]]), read: unused, bucketMany: unused },
    views: () => [new ClusterTable(index)],
    labels: new HostLabels(),
  });
  const query = { expression: parseQuery("recorded"), startMs: 0, endMs: 7 * MINUTE_MS, stepMs: MINUTE_MS };
  const { value } = await runQuery(query, { data, clock: systemClock });
  if (value.kind !== "vector") throw new Error("no vector");
  expect(value.rows.labels.map((labels) => labels.toObject())).toEqual([{ rack: "r1" }]);
  expect([...value.values].map((entry, i) => (value.present[i] === 1 ? entry : "-")).join(" ")).toBe("- 5 5 - - - 7 7");
});

test.each([
  ["count by (alertname, alertstate) (ALERTS)", ["full pending - 1 1 1", "hot firing - - - 1", "hot pending - 1 1 -"]],
  ['ALERTS{alertstate="firing", team="hpc"}', ["hot firing n1 critical hpc - - - 1"]],
  ['ALERTS{alertname="nosuch"}', []],
])("returns active alerts for %s", async (text, expected) => {
  const times = { activeAtMs: MINUTE_MS, firedAtMs: 3 * MINUTE_MS };
  const alerts = [
    makeAlert({ trigger: "hot", labels: { host: "n1" }, added: { team: "hpc" }, ...times }),
    makeAlert({ trigger: "full", labels: { host: "n2" }, state: "pending", ...times, firedAtMs: 0 }),
  ];
  const history = { readMany: unused, read: unused, bucketMany: unused };
  const data = new SeriesSource({ history, views: () => [], labels: new HostLabels(), alerts: () => alerts });
  const query = { expression: parseQuery(text), startMs: 0, endMs: 3 * MINUTE_MS, stepMs: MINUTE_MS };
  const { value } = await runQuery(query, { data, clock: systemClock });
  if (value.kind !== "vector") throw new Error("no vector");
  const formatted = value.rows.labels.map((labels, row) => {
    const cells = [0, 1, 2, 3].map((step) =>
      value.present[row * 4 + step] === 1 ? value.values[row * 4 + step] : "-",
    );
    return [...[...labels.entries()].map(([, label]) => label), ...cells].join(" ");
  });
  expect(formatted.sort()).toEqual(expected);
  expect([...data.names([])].map((entry) => entry?.labels.get("alertstate"))).toEqual(["firing", "pending"]);
});
