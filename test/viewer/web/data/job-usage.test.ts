import { expect, test } from "vitest";
import type { ShownJob } from "../../../../viewer/api/jobs.js";
import { createStrip, STRIPS } from "../../../../viewer/chart/strips.js";
import { withAllocatedCores } from "../../../../viewer/web/data/earlier.js";
import { findJobsOnHost } from "../../../../viewer/web/data/job-usage.js";

test("finds the jobs on a host at a given time (start inclusive, end exclusive)", () => {
  const createJob = (startMs: number, endMs: number, hosts = ["n1"]): Pick<ShownJob, "startMs" | "endMs" | "hosts"> => {
    return { startMs, endMs, hosts };
  };
  const jobs = [createJob(10, 20), createJob(20, 0), createJob(0, 0, ["n2"])];
  expect([9, 10, 20].map((timeMs) => findJobsOnHost(jobs, "n1", timeMs).map(({ startMs }) => startMs))).toEqual([
    [],
    [10],
    [20],
  ]);
});

test("adds allocated cores to the CPU strip as a line only if there is a scheduler", () => {
  const [cpu, load] = STRIPS;
  const columns = new Map([
    ["cpu_user", { values: [50, 50, 50], now: 50 }],
    ["cpu_num", { values: [64, null, 64], now: 64 }],
    ["load_one", { values: [1, 1, 1] }],
  ]);
  if (cpu === undefined || load === undefined) throw new Error("there are no strips");
  const plain = createStrip(cpu, columns);
  expect(withAllocatedCores(plain, columns)).toBe(plain);
  columns.set("node_cores_allocated", { values: [32, 32, 96], now: 16 });
  expect(withAllocatedCores(plain, columns)?.layers.at(-1)).toEqual({
    label: "allocated",
    colour: 0,
    shape: "line",
    values: [50, null, 100],
    now: 25,
  });
  expect(withAllocatedCores(createStrip(load, columns), columns)?.layers.length).toBe(2);
});
