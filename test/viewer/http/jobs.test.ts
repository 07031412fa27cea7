import { afterEach, beforeEach, expect, test } from "vitest";
import type { IdleFinding } from "../../../core/model/jobs/idle.js";
import { ERASED } from "../../../core/model/jobs/kept-job.js";
import type { JobRecord } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import type { JobAnswer, JobsAnswer } from "../../../viewer/api/jobs.js";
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

async function answerTo<T>(path: string): Promise<T> {
  const response = await get(path);
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

const ask = (query: string) => answerTo<JobsAnswer>(`/jobs${query}`);
const askJob = (id: string) => answerTo<JobAnswer>(`/job?id=${id}`);
/** From and to are hours ago. */
const ended = (id: string, from: number, to: number, more: Partial<JobRecord> = {}) =>
  makeJob({ id, hosts: ["node001"], startMs: nowMs - from * HOUR_MS, endMs: nowMs - to * HOUR_MS, ...more });

test("jobs of the requested time, without fields that no page shows", async () => {
  const old = makeJob({ id: "1", hosts: ["node001"], startMs: nowMs - 9 * HOUR_MS, endMs: nowMs - 8 * HOUR_MS });
  const job = makeJob({ id: "2", hosts: ["node002"], startMs: nowMs - HOUR_MS, name: "<b>", usedShares: [0.123456] });
  viewer.control.jobs = [job, old];
  const { nodes: _, submitMs: __, ...shown } = job;
  expect(await ask("?from=-2h")).toEqual({
    hasToken: true,
    schedulers: [SLURM],
    running: 1,
    isCut: false,
    jobs: [{ ...shown, run: "2", usedShares: [0.12] }],
  });
  expect((await ask("?from=-2h&host=node001")).jobs).toEqual([]);
});

test("a job is returned whenever it ran, with the reasons why its hosts are idle", async () => {
  viewer.control.schedulers = [{ ...SLURM, kind: "slurm" }];
  viewer.control.jobs = [ended("7", 90, 80, { nodes: ["n1"] })];
  const finding = (host: string, id: string): IdleFinding => ({
    cluster: "khab",
    host,
    jobs: [id],
    sinceMs: 0,
    reason: "not-measured" as const,
    words: {},
    evidence: [],
  });
  viewer.control.idle = [finding("node001", "7"), finding("node003", "8")];
  const expected = { job: { id: "7" }, nodes: ["n1"], scheduler: "slurm", findings: [{ host: "node001" }] };
  expect(await askJob("7&cluster=khab")).toMatchObject(expected);
});

test("a hidden job gets the same answer as one that does not exist", async () => {
  viewer.control.jobs = [ended("7", 2, 1, { isHidden: true }), ended("9", 2, 1)];
  const answers = await Promise.all(["7", "8", "9@1", "9&cluster=other"].map((id) => get(`/job?id=${id}`)));
  expect([...new Set(answers.map(({ statusCode, body }) => `${statusCode} ${body}`))]).toEqual([
    expect.stringMatching(/^404 .*no such job, or you may not see it/),
  ]);
});

test("if two schedulers have a job with the same number, ids include the scheduler", async () => {
  const job = { id: "7", hosts: ["node001"] };
  const pbs = makeJob({ ...job, source: "pbs", startMs: nowMs - HOUR_MS });
  viewer.control.jobs = [makeJob({ ...job, startMs: nowMs }), pbs];
  viewer.control.schedulers = [SLURM, { ...SLURM, source: "pbs" }];
  const { jobs } = await ask("");
  expect(jobs.map(({ id }) => id)).toEqual(["slurm/7", "pbs/7"]);
  for (const { id, source } of jobs) expect((await askJob(id)).job).toMatchObject({ id, source });
  // An address from the time when there was only one scheduler.
  expect((await askJob("7")).job.id).toBe("slurm/7");
});

test("each run of a requeued job has its own address; the number alone means the newest run and lists the others", async () => {
  viewer.control.jobs = [makeJob({ id: "7", hosts: ["node002"], startMs: nowMs - HOUR_MS }), ended("7", 9, 8)];
  const { jobs } = await ask("?from=-12h");
  expect(jobs.map(({ id }) => id)).toEqual(["7", "7"]);
  for (const job of jobs) expect((await askJob(job.run)).job).toEqual(job);
  expect(await askJob("7")).toMatchObject({ job: jobs[0], others: { jobs: [jobs[1]], isCut: false } });
});

test("earlier runs have the same user, name and number of hosts", async () => {
  const others = [{ user: "tom" }, { name: "mesh" }, { hosts: ["a", "b"] }].map((more) => ended("0", 9, 8, more));
  const erased = ["5", "4"].map((id) => ended(id, 20 - Number(id), 10, { user: ERASED, name: ERASED }));
  viewer.control.jobs = [ended("9", 2, 1), ended("8", 4, 3), ...others, ended("6", 12, 11), ...erased];
  expect((await askJob("8")).earlier).toMatchObject({ jobs: [{ id: "6" }], isCut: false });
  expect((await askJob("5")).earlier.jobs).toEqual([]);
});

test("if there are too many, the shortest ended jobs are left out; running ones are all counted and searched", async () => {
  const running = ["1", "2", "3"].map((id) => makeJob({ id, hosts: ["node001"], startMs: nowMs - HOUR_MS }));
  viewer.control.jobs = [...running, ended("short", 2, 1), ended("long", 9, 4), ended("longer", 20, 10)];
  const { jobs, ...rest } = await ask("?from=-24h&limit=2");
  expect([jobs.map(({ id }) => id).join(" "), rest]).toMatchObject(["1 2 longer long", { running: 3, isCut: true }]);
  expect(await ask("?find=3&limit=2")).toMatchObject({ jobs: [{ id: "3" }], running: 1, isCut: false });
});

test("with since=, only jobs that began or ended after it are sent in full", async () => {
  const running = (id: string, hours: number) => makeJob({ id, hosts: ["node001"], startMs: nowMs - hours * HOUR_MS });
  viewer.control.jobs = [running("new", 1), running("old", 5), ended("just", 5, 1), ended("before", 5, 4)];
  const { jobs, updates } = await ask(`?from=-24h&since=${(nowMs - 2 * HOUR_MS) / 1_000}`);
  expect(jobs.map(({ id }) => id)).toEqual(["new", "just"]);
  expect(updates).toEqual([{ run: "old", state: "running", limitMs: 24 * HOUR_MS, usedShares: [0.97] }]);
});

test("without the token there are none", async () => {
  viewer.control.isOpen = false;
  expect(await ask("")).toEqual({ hasToken: false, schedulers: [], jobs: [], running: 0, isCut: false });
});

test("invalid parameters are named", async () => {
  const url = "/api/v1/jobs?from=yesterday";
  const response = await viewer.app.inject({ method: "GET", url, headers: { host: "localhost" } });
  expect([response.statusCode, response.body]).toEqual([400, expect.stringContaining("yesterday")]);
});
