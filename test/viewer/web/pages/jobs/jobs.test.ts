import { describe, expect, test } from "vitest";
import type { ShownJob } from "../../../../../viewer/api/jobs.js";
import { describeMissingJobs } from "../../../../../viewer/web/data/job-usage.js";
import { joinJobs } from "../../../../../viewer/web/data/join-jobs.js";
import { findMatchingJobs } from "../../../../../viewer/web/frame/matching-jobs.js";
import { findAllocations } from "../../../../../viewer/web/pages/jobs/allocated-times.js";
import { buildCoresStrip } from "../../../../../viewer/web/pages/jobs/cores-strip.js";
import { filterJobs } from "../../../../../viewer/web/pages/jobs/filter.js";
import { makeJob } from "../../../support/fake-control.js";

const HOSTS = ["cn1", "cn2"];
const createJob = (overrides: Partial<ShownJob>): ShownJob => ({
  ...makeJob({ id: "1", hosts: HOSTS, startMs: 1_000, ...overrides }),
  run: "1",
});

describe("the filter", () => {
  const jobs = [
    createJob({ id: "48213", name: "relax.py", user: "gweber", usedShares: [0.01, 0.02] }),
    createJob({ id: "48214", name: "GROMACS", user: "lchen", account: "bio", hosts: ["cn3"] }),
    createJob({ id: "7_12", endMs: 2_000, state: "failed" }),
  ];

  test.each([
    [undefined, "", "48213 48214 7_12"],
    ["running", "", "48213 48214"],
    ["idle", "", "48213"],
    ["ended", "", "7_12"],
    [undefined, " gromacs ", "48214"],
    [undefined, "482", "48213 48214"],
    ["running", "bio", "48214"],
    [undefined, "cn3", "48214"],
    [undefined, "nobody", ""],
  ] as const)("with state %s and text %j finds %s", (state, text, ids) => {
    expect(
      filterJobs(jobs, state, text)
        .shown.map(({ id }) => id)
        .join(" "),
    ).toBe(ids);
  });

  test("counts do not depend on the selected state", () => {
    expect(filterJobs(jobs, "ended", "").counts).toEqual({ running: 2, idle: 1, ended: 1 });
  });
});

test.each([
  ["gromacs", "large small over"],
  ["sm", "small"],
  ["over", "over"],
  ["all", ""],
])("searching for %j finds %s", (text, ids) => {
  const jobs = [
    createJob({ id: "over", name: "gromacs", hosts: ["a", "b", "c"], endMs: 2_000 }),
    createJob({ id: "small", name: "Gromacs", hosts: ["a"] }),
    createJob({ id: "large", name: "gromacs" }),
  ];
  const found = findMatchingJobs(jobs, text).map(({ id }) => id);
  expect(found.join(" ")).toBe(ids);
});

describe("applies changes to a page's cached jobs", () => {
  const run = (id: string, overrides: Partial<ShownJob> = {}) => ({
    ...createJob({ id, ...overrides }),
    run: overrides.endMs ? `${id}@1000` : id,
  });
  const createResponse = (jobs: ShownJob[], isCut = false) => ({
    hasToken: true,
    schedulers: [],
    running: 0,
    isCut,
    jobs,
  });
  const cached = createResponse([run("a"), run("old", { endMs: 2_000 }), run("b", { endMs: 4_000 })], true);
  const update = (name: string) => ({ run: name, state: "running", limitMs: 0, usedShares: [0.5] }) as const;

  test.each<[string, ShownJob[], string[], string | undefined]>([
    ["usage changes, and old jobs leave the range", [], ["a"], "a 0.5, b@1000 0.97"],
    ["a job begins", [run("c")], ["a"], "c 0.97, a 0.5, b@1000 0.97"],
    ["a job ends", [run("a", { endMs: 5_000 })], [], "a@1000 0.97, b@1000 0.97"],
    ["a job is sent again", [run("a"), run("b", { endMs: 4_000 })], [], "a 0.97, b@1000 0.97"],
    ["a job disappears", [], [], undefined],
    ["a job's start is reported late", [], ["a", "c"], undefined],
  ])("when %s", (_, jobs, updated, expected) => {
    const joined = joinJobs(cached, { ...createResponse(jobs), updates: updated.map(update) }, 3_000);
    expect(joined?.jobs.map((entry) => `${entry.run} ${entry.usedShares[0]}`).join(", ")).toBe(expected);
    expect(joined?.isCut).toBe(expected === undefined ? undefined : true);
  });
});

test("draws unlisted jobs wherever hosts were allocated", () => {
  const series = [{ labels: { host: "cn1" }, values: [1, 1, 0, null, 1] }];
  expect(findAllocations({ startMs: 100, stepMs: 10, count: 5, results: [{ series }] })).toEqual([
    { hosts: ["cn1"], startMs: 95, endMs: 115 },
    { hosts: ["cn1"], startMs: 135, endMs: 145 },
  ]);
});

test.each([
  [false, 1, /^$/],
  [true, 1, /^The shortest jobs/],
  [true, 2, /^Only the newest running/],
])("with isCut %s and %i running jobs, the notice matches %s", (isCut, running, text) => {
  expect(describeMissingJobs({ hasToken: true, schedulers: [], jobs: [createJob({})], running, isCut })).toMatch(text);
});

test("the cores strip shows used, allocated but idle, allocated and total cores", () => {
  const columns = new Map([
    ["cpu_user", { values: [50, 10], now: 25 }],
    ["cpu_system", { values: [10, null], now: 0 }],
    ["cpu_num", { values: [100, 100], now: 100 }],
  ]);
  expect(buildCoresStrip(columns)).toBeUndefined();
  columns.set("node_cores_allocated", { values: [80, 5], now: 90 });
  const strip = buildCoresStrip(columns);
  expect(strip?.layers.map(({ values, now }) => [...values, now])).toEqual([
    [60, 10, 25],
    [80, 10, 90],
    [80, 5, 90],
  ]);
  expect(strip?.whole).toBe(100);
});
