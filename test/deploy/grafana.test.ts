/** Tests the Grafana data source and dashboards: every query can be evaluated and refers only to existing metrics. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { listSelectors } from "../../core/promql/loaded-inputs.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";
import { listDashboardQueries, type Panel, readDashboards } from "../support/dashboard-queries.js";
import { EmulatedCollector, generateHostNames } from "../support/emulated-collector.js";
import { VirtualClock } from "../support/virtual-clock.js";

/** Metrics that gmond does not send. */
const OWN_METRICS = ["up", "host_silence_seconds", "source_up"];
const METRICS = new Set([...BUILTIN_METRICS.map(({ name }) => name), ...OWN_METRICS]);

const queries = listDashboardQueries({ cluster: "khab", host: "node001" });

describe("dashboard queries", () => {
  const clock = new VirtualClock();
  const collector = new EmulatedCollector(clock, [{ name: "khab", hosts: generateHostNames(2) }]);

  test.each(queries.map((query) => [query.title, query] as const))(
    "evaluates %s",
    async (_title, { expression, isInstant }) => {
      const selectors = listSelectors(parseQuery(expression), { startMs: 0, endMs: 0, defaultStepMs: 1 });
      const names = selectors.map(
        ({ selector }) => selector.matchers.find(({ label }) => label === METRIC_NAME)?.value,
      );
      expect(names.filter((name) => !METRICS.has(name ?? ""))).toEqual([]);
      const end = { agoMs: 0 };
      const range = isInstant ? { end } : { start: { agoMs: 300_000 }, end, stepMs: 15_000 };
      const { count } = await collector.query({ expression, ...range }, new AbortController().signal);
      expect(count).toBe(isInstant ? 1 : 21);
    },
  );
});

describe.each(readDashboards().map((dashboard) => [dashboard.title, dashboard] as const))(
  "%s",
  (_title, { panels }) => {
    test("has no overlapping panels", () => {
      const overlaps = ({ gridPos: a }: Panel, { gridPos: b }: Panel) =>
        a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
      const overlapping = panels.filter((panel, i) => panels.slice(i + 1).some((other) => overlaps(panel, other)));
      expect(overlapping.map(({ title }) => title)).toEqual([]);
      expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
    });

    test("uses the provisioned data source", () => {
      const { datasources } = parse(readFileSync("deploy/grafana/provisioning/datasources/grate.yaml", "utf8"));
      const uids = panels.flatMap(({ datasource }) => datasource?.uid ?? []);
      expect([...new Set(uids)]).toEqual([datasources[0].uid]);
    });
  },
);
