import { expect, test } from "vitest";
import type { ShownJob } from "../../../../viewer/api/jobs.js";
import { STRIPS, stripOf } from "../../../../viewer/chart/strips.js";
import { withAllocated } from "../../../../viewer/web/data/earlier.js";
import { jobsOn } from "../../../../viewer/web/data/job-usage.js";

test("finds the jobs on a host at a time: the start is included, the end is not", () => {
  const job = (startMs: number, endMs: number, hosts = ["n1"]): Pick<ShownJob, "startMs" | "endMs" | "hosts"> => {
    return { startMs, endMs, hosts };
  };
  const jobs = [job(10, 20), job(20, 0), job(0, 0, ["n2"])];
  expect([9, 10, 20].map((timeMs) => jobsOn(jobs, "n1", timeMs).map(({ startMs }) => startMs))).toEqual([
    [],
    [10],
    [20],
  ]);
});

test("allocated cores are a line in the CPU strip, which does not change without a scheduler", () => {
  const [cpu, load] = STRIPS;
  const columns = new Map([
    ["cpu_user", { values: [50, 50, 50], now: 50 }],
    ["cpu_num", { values: [64, null, 64], now: 64 }],
    ["load_one", { values: [1, 1, 1] }],
  ]);
  if (cpu === undefined || load === undefined) throw new Error("there are no strips");
  const plain = stripOf(cpu, columns);
  expect(withAllocated(plain, columns)).toBe(plain);
  columns.set("node_cores_allocated", { values: [32, 32, 96], now: 16 });
  expect(withAllocated(plain, columns)?.layers.at(-1)).toEqual({
    label: "allocated",
    colour: 0,
    shape: "line",
    values: [50, null, 100],
    now: 25,
  });
  expect(withAllocated(stripOf(load, columns), columns)?.layers.length).toBe(2);
});
