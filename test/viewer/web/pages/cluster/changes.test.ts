import { expect, test } from "vitest";
import type { Change } from "../../../../../core/model/history/difference.js";
import { parseQuery } from "../../../../../core/promql/parse/parse.js";
import { averageOf, factorText, queriesOf } from "../../../../../viewer/web/pages/cluster/why/changes.js";

const queries = (change: Partial<Change>) =>
  queriesOf({ of: "hosts", cluster: "c", metric: "m", isRate: false, hosts: ["n1"], ...change } as Change, ["nfs"]);

test.each<[Partial<Change>, string]>([
  [{}, 'sum({__name__="m",cluster="c",host=~"n1"})'],
  [{ isRate: true }, 'sum(rate({__name__="m",cluster="c",host=~"n1"}[5m]))'],
  [{ of: "cluster" }, 'sum({__name__="m",cluster="c",host!~"nfs"})'],
  [{ metric: 'm{gpu="0"}' }, 'sum({__name__="m",cluster="c",gpu="0",host=~"n1"})'],
])("the chart of a change with %j is %s", (change, query) => {
  expect(queries(change)[0]).toBe(query);
});

test("hosts in service, and very long lists of hosts, make valid queries that fit into one request", () => {
  const hosts = Array.from({ length: 300 }, (_, i) => `${i}+${"n".repeat(100)}`);
  for (const all of [queries({ of: "service", metric: "up" }), queries({ hosts })]) {
    expect(all.length).toBeLessThanOrEqual(16);
    for (const query of all) expect(() => parseQuery(query)).not.toThrow();
  }
});

test("groups of hosts are averaged by their size; without any host there is a gap", () => {
  const results = [
    [30, null],
    [3, null],
    [2, null],
    [1, null],
  ].map((values) => ({ series: [{ labels: {}, values }] }));
  expect(averageOf({ startMs: 0, stepMs: 1, count: 2, results })).toEqual([8, null]);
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
])("from %d to %d is %s", (before, during, text) => {
  expect(factorText({ before, during })).toBe(text);
});
