import { expect, test } from "vitest";
import { assignJobLanes, findJobPeers } from "../../../../../viewer/web/pages/host/job-lanes.js";

const createJob = (startMs: number, endMs: number, hosts = ["a"]) => ({ startMs, endMs, hosts });

test.each([
  ["jobs run one after the other", [createJob(5, 9), createJob(1, 5)], [[1, 5]]],
  ["jobs run at the same time", [createJob(1, 5), createJob(2, 4), createJob(4, 0)], [[1], [2, 4]]],
  ["a job is still running, so nothing can follow it", [createJob(1, 0), createJob(2, 0)], [[1], [2]]],
])("assigns lanes when %s", (_label, jobs, starts) => {
  expect(assignJobLanes(jobs).map((lane) => lane.map(({ startMs }) => startMs))).toEqual(starts);
});

test("selects peer hosts from the largest job running on the host", () => {
  const jobs = [
    createJob(1, 2, ["a", "x", "y", "z"]),
    createJob(2, 0),
    createJob(2, 0, ["a", "b", "c"]),
    createJob(2, 0, ["b", "c", "d", "e"]),
  ];
  expect(findJobPeers(jobs, "a")).toEqual(["b", "c"]);
  expect(findJobPeers(jobs, "nobody")).toEqual([]);
});
