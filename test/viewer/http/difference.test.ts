import { afterAll, beforeAll, expect, test } from "vitest";
import type { DifferenceResponse } from "../../../core/model/history/difference.js";
import { JOBS_READ_MAX } from "../../../core/model/jobs/stored-job.js";
import { createStoredJob } from "../../support/fake-job.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

const JOB = createStoredJob({ nodes: ["node001"], startMs: 1 });

let viewer: ViewerApp;
beforeAll(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
});
afterAll(() => viewer.close());

const get = (query: string) =>
  viewer.app.inject({ url: `/api/v1/difference?${query}`, headers: { host: "localhost" } });

async function getJobNames() {
  const { jobs } = (await get("cluster=khab&from=-10m")).json() as DifferenceResponse;
  return jobs?.[0]?.top.flatMap((share) => share.jobs);
}

test("returns jobs as the control port reports them for the current user", async () => {
  viewer.control.jobs = [{ ...JOB, id: "key", name: "", user: "", isHidden: true }];
  expect(await getJobNames()).toEqual([{ id: "key", run: "key", name: "", user: "", startMs: 1, isHidden: true }]);
});

test.each([
  ["there is no scheduler", 0],
  ["there are too many jobs to read", JOBS_READ_MAX + 1],
])("reports jobs as unknown if %s", async (_, count) => {
  viewer.control.jobs = new Array(count).fill(JOB);
  expect((await get("cluster=khab&from=-10m")).json()).toMatchObject({ hosts: 3, jobs: null });
});

test.each(["from=-1h", "cluster=khab&cmp=year", "cluster=khab&from=-1h&to=-2h"])(
  "rejects %s as a bad request",
  async (query) => {
    expect((await get(query)).statusCode).toBe(400);
  },
);
