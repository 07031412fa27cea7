import { afterEach, beforeEach, expect, test } from "vitest";
import type { IdleFinding } from "../../../core/model/jobs/idle.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { ERASED } from "../../../core/model/jobs/stored-job.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { JobResponse, JobsResponse } from "../../../viewer/api/jobs.js";
import { makeJob } from "../support/fake-control.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
let nowMs: number;
const SLURM = { source: "slurm", timeMs: 1, clusters: ["khab"] };

beforeEach(async () => {
  viewer = await makeViewerApp();
  await viewer.pull();
  nowMs = viewer.clock.nowMs();
  viewer.control.schedulers = [SLURM];
});
afterEach(() => viewer.close());

const get = (path: string) =>
  viewer.app.inject({ method: "GET", url: `/api/v1${path}`, headers: { host: "localhost" } });

async function getJson<T>(path: string): Promise<T> {
  const response = await get(path);
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

const getJobs = (query: string) => getJson<JobsResponse>(`/jobs${query}`);
const getJob = (id: string) => getJson<JobResponse>(`/job?id=${id}`);
/** Creates a finished job. `from` and `to` are in hours before now. */
const createFinishedJob = (id: string, from: number, to: number, overrides: Partial<JobRecord> = {}) =>
  makeJob({ id, hosts: ["node001"], startMs: nowMs - from * HOUR_MS, endMs: nowMs - to * HOUR_MS, ...overrides });

test("returns the jobs in the requested range, omitting fields that the pages do not use", async () => {
  const old = makeJob({ id: "1", hosts: ["node001"], startMs: nowMs - 9 * HOUR_MS, endMs: nowMs - 8 * HOUR_MS });
  const job = makeJob({ id: "2", hosts: ["node002"], startMs: nowMs - HOUR_MS, name: "<b>", usedShares: [0.123456] });
  viewer.control.jobs = [job, old];
  const { nodes: _, submitMs: __, ...shown } = job;
  expect(await getJobs("?from=-2h")).toEqual({
    hasToken: true,
    schedulers: [SLURM],
    running: 1,
    isCut: false,
    jobs: [{ ...shown, run: "2", usedShares: [0.12] }],
  });
  expect((await getJobs("?from=-2h&host=node001")).jobs).toEqual([]);
});

test("returns a job regardless of when it ran, and explains why its hosts are idle", async () => {
  viewer.control.schedulers = [{ ...SLURM, kind: "slurm" }];
  viewer.control.jobs = [createFinishedJob("7", 90, 80, { nodes: ["n1"] })];
  const createFinding = (host: string, id: string): IdleFinding => ({
    cluster: "khab",
    host,
    jobs: [id],
    sinceMs: 0,
    reason: "not-measured" as const,
    words: {},
    evidence: [],
  });
  viewer.control.idle = [createFinding("node001", "7"), createFinding("node003", "8")];
  const expected = { job: { id: "7" }, nodes: ["n1"], scheduler: "slurm", findings: [{ host: "node001" }] };
  expect(await getJob("7&cluster=khab")).toMatchObject(expected);
});

test("a hidden job gets the same response as one that does not exist", async () => {
  viewer.control.jobs = [createFinishedJob("7", 2, 1, { isHidden: true }), createFinishedJob("9", 2, 1)];
  const responses = await Promise.all(["7", "8", "9@1", "9&cluster=other"].map((id) => get(`/job?id=${id}`)));
  expect([...new Set(responses.map(({ statusCode, body }) => `${statusCode} ${body}`))]).toEqual([
    expect.stringMatching(/^404 .*no such job, or you do not have permission to view it/),
  ]);
});

test("prefixes job IDs with the scheduler name if two schedulers use the same ID", async () => {
  const job = { id: "7", hosts: ["node001"] };
  const pbs = makeJob({ ...job, source: "pbs", startMs: nowMs - HOUR_MS });
  viewer.control.jobs = [makeJob({ ...job, startMs: nowMs }), pbs];
  viewer.control.schedulers = [SLURM, { ...SLURM, source: "pbs" }];
  const { jobs } = await getJobs("");
  expect(jobs.map(({ id }) => id)).toEqual(["slurm/7", "pbs/7"]);
  for (const { id, source } of jobs) expect((await getJob(id)).job).toMatchObject({ id, source });
  // A URL created when there was only one scheduler must still work.
  expect((await getJob("7")).job.id).toBe("slurm/7");
});

test("each run of a requeued job has its own URL, and the bare job ID returns the newest run", async () => {
  viewer.control.jobs = [
    makeJob({ id: "7", hosts: ["node002"], startMs: nowMs - HOUR_MS }),
    createFinishedJob("7", 9, 8),
  ];
  const { jobs } = await getJobs("?from=-12h");
  expect(jobs.map(({ id }) => id)).toEqual(["7", "7"]);
  for (const job of jobs) expect((await getJob(job.run)).job).toEqual(job);
  expect(await getJob("7")).toMatchObject({ job: jobs[0], others: { jobs: [jobs[1]], isCut: false } });
});

test("lists only earlier runs with the same user, name and host count", async () => {
  const others = [{ user: "tom" }, { name: "mesh" }, { hosts: ["a", "b"] }].map((overrides) =>
    createFinishedJob("0", 9, 8, overrides),
  );
  const erased = ["5", "4"].map((id) => createFinishedJob(id, 20 - Number(id), 10, { user: ERASED, name: ERASED }));
  viewer.control.jobs = [
    createFinishedJob("9", 2, 1),
    createFinishedJob("8", 4, 3),
    ...others,
    createFinishedJob("6", 12, 11),
    ...erased,
  ];
  expect((await getJob("8")).earlier).toMatchObject({ jobs: [{ id: "6" }], isCut: false });
  expect((await getJob("5")).earlier.jobs).toEqual([]);
});

test("omits the shortest finished jobs if there are too many, but counts and searches all running ones", async () => {
  const running = ["1", "2", "3"].map((id) => makeJob({ id, hosts: ["node001"], startMs: nowMs - HOUR_MS }));
  viewer.control.jobs = [
    ...running,
    createFinishedJob("short", 2, 1),
    createFinishedJob("long", 9, 4),
    createFinishedJob("longer", 20, 10),
  ];
  const { jobs, ...rest } = await getJobs("?from=-24h&limit=2");
  expect([jobs.map(({ id }) => id).join(" "), rest]).toMatchObject(["1 2 longer long", { running: 3, isCut: true }]);
  expect(await getJobs("?find=3&limit=2")).toMatchObject({ jobs: [{ id: "3" }], running: 1, isCut: false });
});

test("with since=, sends full details only for jobs that started or ended after that time", async () => {
  const createRunningJob = (id: string, hours: number) =>
    makeJob({ id, hosts: ["node001"], startMs: nowMs - hours * HOUR_MS });
  viewer.control.jobs = [
    createRunningJob("new", 1),
    createRunningJob("old", 5),
    createFinishedJob("just", 5, 1),
    createFinishedJob("before", 5, 4),
  ];
  const { jobs, updates } = await getJobs(`?from=-24h&since=${(nowMs - 2 * HOUR_MS) / 1_000}`);
  expect(jobs.map(({ id }) => id)).toEqual(["new", "just"]);
  expect(updates).toEqual([{ run: "old", state: "running", limitMs: 24 * HOUR_MS, usedShares: [0.97] }]);
});

test("returns no jobs without the token", async () => {
  viewer.control.isOpen = false;
  expect(await getJobs("")).toEqual({ hasToken: false, schedulers: [], jobs: [], running: 0, isCut: false });
});

test("names the invalid parameters in the error", async () => {
  const url = "/api/v1/jobs?from=yesterday";
  const response = await viewer.app.inject({ method: "GET", url, headers: { host: "localhost" } });
  expect([response.statusCode, response.body]).toEqual([400, expect.stringContaining("yesterday")]);
});
