import { describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../../../core/model/util/duration.js";
import type { ShownJob } from "../../../../../viewer/api/jobs.js";
import { codesOf, IDLE, LEVELS, LOWEST } from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { heldTimes, piecesOf } from "../../../../../viewer/web/pages/cluster/carpet/job-pieces.js";
import { layoutOf } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";
import { scaleOf } from "../../../../../viewer/web/pages/cluster/carpet/scale.js";

describe("the blocks of jobs", () => {
  const hosts = Array.from({ length: 80 }, (_, i) => `n${i + 1}`);
  const racks = [0, 1].map((rack) => ({
    rack: `${rack}`,
    hosts: hosts.map((_, i) => i).slice(40 * rack, 40 * rack + 40),
  }));
  const layout = layoutOf(racks, { gridPx: 252 }, 20);
  const linePx = (layout.bands[0]?.heightPx ?? 0) / 40;
  const pieces = (...names: string[]) =>
    piecesOf([{ hosts: names } as unknown as ShownJob], hosts, layout).map(({ topPx, heightPx, isFirst }) => [
      topPx / linePx,
      heightPx / linePx,
      isFirst,
    ]);

  test.each([
    ["adjacent hosts are one block", ["n3", "n2", "n4"], [[1, 3, false]]],
    [
      "a gap makes two blocks",
      ["n1", "n2", "n9"],
      [
        [0, 2, true],
        [8, 1, false],
      ],
    ],
    ["an unknown host has none", ["other", "n5"], [[4, 1, false]]],
    ["no hosts", [], []],
  ] as const)("%s", (_what, names, expected) => {
    expect(pieces(...names)).toEqual(expected);
  });

  test("racks are separate", () => {
    expect(pieces("n40", "n41")).toHaveLength(2);
  });

  test("hosts on the same line are one block", () => {
    const many = Array.from({ length: 2_000 }, (_, i) => `n${i}`);
    const dense = layoutOf([{ rack: undefined, hosts: many.map((_, i) => i) }], { gridPx: 252 }, 20);
    const [piece, ...others] = piecesOf([{ hosts: ["n0", "n1", "n2"] } as unknown as ShownJob], many, dense);
    expect([piece?.heightPx, others]).toEqual([2, []]);
  });
});

test("a host is idle while it is allocated to a job that should be busy", () => {
  const hosts = ["works", "idle", "free", "on-gpus"];
  const job = { startMs: MINUTE_MS, endMs: 40 * MINUTE_MS, gpus: 0 };
  const held = heldTimes([
    { ...job, hosts: ["works", "idle"] },
    { ...job, hosts: ["on-gpus"], gpus: 4 },
    { ...job, hosts: ["free"], endMs: 5 * MINUTE_MS },
  ]);
  const history = { startMs: 0, stepMs: 10 * MINUTE_MS, count: 5, silent: [], isComplete: true };
  const values = [[8, 8, 8, 8, 8], ...hosts.slice(1).map(() => [0, 0, 0, 0, 0])];
  const options = { hosts, cores: [8, 8, 8, 8], scale: scaleOf("load_one", " ", []), held };
  const codes = codesOf({ ...history, values }, options);
  const rows = hosts.map((_, i) => [...codes.slice(i * 6, i * 6 + 5)]);
  const nothing = new Array(5).fill(LOWEST);
  expect(rows).toEqual([
    new Array(5).fill(LOWEST + LEVELS - 1),
    // Not in the first ten minutes of the job, and not after its end.
    [LOWEST, LOWEST, IDLE, IDLE, LOWEST],
    nothing,
    nothing,
  ]);
});
