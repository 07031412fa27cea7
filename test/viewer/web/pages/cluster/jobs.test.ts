import { describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../../../core/model/util/duration.js";
import type { ShownJob } from "../../../../../viewer/api/jobs.js";
import { computeCodes, IDLE, LEVELS, LOWEST_LEVEL } from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { computeSegments, getBusyPeriods } from "../../../../../viewer/web/pages/cluster/carpet/job-segments.js";
import { computeLayout } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";
import { chooseScale } from "../../../../../viewer/web/pages/cluster/carpet/scale.js";

describe("job blocks", () => {
  const hosts = Array.from({ length: 80 }, (_, i) => `n${i + 1}`);
  const racks = [0, 1].map((rack) => ({
    rack: `${rack}`,
    hosts: hosts.map((_, i) => i).slice(40 * rack, 40 * rack + 40),
  }));
  const layout = computeLayout(racks, { gridPx: 252 }, 20);
  const linePx = (layout.bands[0]?.heightPx ?? 0) / 40;
  const getSegments = (...names: string[]) =>
    computeSegments([{ hosts: names } as unknown as ShownJob], hosts, layout).map(({ topPx, heightPx, isFirst }) => [
      topPx / linePx,
      heightPx / linePx,
      isFirst,
    ]);

  test.each([
    ["adjacent hosts form one block", ["n3", "n2", "n4"], [[1, 3, false]]],
    [
      "a gap splits a job into two blocks",
      ["n1", "n2", "n9"],
      [
        [0, 2, true],
        [8, 1, false],
      ],
    ],
    ["an unknown host has no block", ["other", "n5"], [[4, 1, false]]],
    ["a job without hosts has no blocks", [], []],
  ] as const)("%s", (_label, names, expected) => {
    expect(getSegments(...names)).toEqual(expected);
  });

  test("a block is split at a rack boundary", () => {
    expect(getSegments("n40", "n41")).toHaveLength(2);
  });

  test("hosts on the same line form one block", () => {
    const many = Array.from({ length: 2_000 }, (_, i) => `n${i}`);
    const dense = computeLayout([{ rack: undefined, hosts: many.map((_, i) => i) }], { gridPx: 252 }, 20);
    const [segment, ...others] = computeSegments([{ hosts: ["n0", "n1", "n2"] } as unknown as ShownJob], many, dense);
    expect([segment?.heightPx, others]).toEqual([2, []]);
  });
});

test("marks a host as idle only while it is allocated to a job that should be busy", () => {
  const hosts = ["works", "idle", "free", "on-gpus"];
  const job = { startMs: MINUTE_MS, endMs: 40 * MINUTE_MS, gpus: 0 };
  const allocations = getBusyPeriods([
    { ...job, hosts: ["works", "idle"] },
    { ...job, hosts: ["on-gpus"], gpus: 4 },
    { ...job, hosts: ["free"], endMs: 5 * MINUTE_MS },
  ]);
  const history = { startMs: 0, stepMs: 10 * MINUTE_MS, count: 5, silent: [], isComplete: true };
  const values = [[8, 8, 8, 8, 8], ...hosts.slice(1).map(() => [0, 0, 0, 0, 0])];
  const options = { hosts, cores: [8, 8, 8, 8], scale: chooseScale("load_one", " ", []), allocations };
  const codes = computeCodes({ ...history, values }, options);
  const rows = hosts.map((_, i) => [...codes.slice(i * 6, i * 6 + 5)]);
  const nothing = new Array(5).fill(LOWEST_LEVEL);
  expect(rows).toEqual([
    new Array(5).fill(LOWEST_LEVEL + LEVELS - 1),
    // The host is not idle during the job's first ten minutes, or after the job ends.
    [LOWEST_LEVEL, LOWEST_LEVEL, IDLE, IDLE, LOWEST_LEVEL],
    nothing,
    nothing,
  ]);
});
