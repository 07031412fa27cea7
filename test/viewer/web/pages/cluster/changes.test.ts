import { expect, test } from "vitest";
import type { Change } from "../../../../../core/model/history/difference.js";
import { parseQuery } from "../../../../../core/promql/parse/parse.js";
import {
  buildChangeQueries,
  computeAverages,
  formatFactor,
} from "../../../../../viewer/web/pages/cluster/why/changes.js";

const buildQueries = (change: Partial<Change>) =>
  buildChangeQueries({ of: "hosts", cluster: "c", metric: "m", isRate: false, hosts: ["n1"], ...change } as Change, [
    "nfs",
  ]);

test.each<[Partial<Change>, string]>([
  [{}, 'sum({__name__="m",cluster="c",host=~"n1"})'],
  [{ isRate: true }, 'sum(rate({__name__="m",cluster="c",host=~"n1"}[5m]))'],
  [{ of: "cluster" }, 'sum({__name__="m",cluster="c",host!~"nfs"})'],
  [{ metric: 'm{gpu="0"}' }, 'sum({__name__="m",cluster="c",gpu="0",host=~"n1"})'],
])("the chart query for a change with %j is %s", (change, query) => {
  expect(buildQueries(change)[0]).toBe(query);
});

test("builds valid queries that fit into one request for hosts in service and for very long host lists", () => {
  const hosts = Array.from({ length: 300 }, (_, i) => `${i}+${"n".repeat(100)}`);
  for (const all of [buildQueries({ of: "service", metric: "up" }), buildQueries({ hosts })]) {
    expect(all.length).toBeLessThanOrEqual(16);
    for (const query of all) expect(() => parseQuery(query)).not.toThrow();
  }
});

test("averages host groups weighted by size, and leaves a gap where there are no hosts", () => {
  const results = [
    [30, null],
    [3, null],
    [2, null],
    [1, null],
  ].map((values) => ({ series: [{ labels: {}, values }] }));
  expect(computeAverages({ startMs: 0, stepMs: 1, count: 2, results })).toEqual([8, null]);
});

test.each([
  [27, 98, "× 3.6"],
  [0.5, 31, "× 62"],
  [60, 90, "+50 %"],
  [79, 46, "−42 %"],
  [8_400, 0, "−100 %"],
  [0, 5, "↑"],
  [1e-4, 5, "↑"],
  [3, -1, "↓"],
])("a change from %d to %d is shown as %s", (before, during, text) => {
  expect(formatFactor({ before, during })).toBe(text);
});
