/** Tests the job history with scheduler reports, restarts and the real store. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { JobHistory } from "../../../collector/jobs/job-history.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { silentLogger } from "../../../core/base/log.js";
import type { JobFilter, JobRecord } from "../../../core/model/jobs/scheduler.js";
import { ERASED } from "../../../core/model/jobs/stored-job.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { RecordingLog } from "../../storage/support/sqlite.js";
import { createTemporaryDirectory, type TemporaryDirectory } from "../../storage/support/temporary.js";
import { createMeta, FakeCluster } from "../../support/fake-cluster.js";
import { createEndedJob, createFakeJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const REPORT_INTERVAL_MS = 30_000;
const ANY: JobFilter = { fromMs: 0, toMs: 9e15, limit: 100 };

let directory: TemporaryDirectory;
let clock: VirtualClock;
let cluster: FakeCluster;
let store: SqliteJobStore;
let jobs: JobHistory;

beforeEach(async () => {
  directory = createTemporaryDirectory();
  clock = new VirtualClock(START_MS);
  cluster = new FakeCluster("khab");
  await restart();
});
afterEach(async () => {
  await jobs.stop();
  expect(clock.pendingTimers).toBe(0);
  directory.remove();
});

const getFilePath = () => join(directory.path, "jobs.sqlite");

async function restart({ keepMs = 90 * DAY_MS, sources = ["slurm"] } = {}): Promise<void> {
  store = new SqliteJobStore({ file: getFilePath(), clock, log: new RecordingLog() });
  jobs = new JobHistory({ store, keepMs, views: () => [cluster], sources, clock, logger: silentLogger });
  await jobs.start();
}

/** Stops the job history without further writes, and cancels its timers. */
async function kill(): Promise<void> {
  store.close();
  clock = new VirtualClock(clock.nowMs());
}

/**
 * Delivers the next report from the scheduler.
 * @param idle the idle percentage of both hosts
 */
async function deliverReport(reported: readonly KnownJob[], idle = 10): Promise<void> {
  await clock.advance(REPORT_INTERVAL_MS);
  cluster.frame(cluster.frameNumber + 1, clock.nowMs());
  for (const host of ["cn1", "cn2"]) {
    cluster.host(host, { tmaxS: 20 });
    cluster.set(host, createMeta("cpu_idle"), idle);
  }
  jobs.report({ source: "slurm", timeMs: clock.nowMs() }, reported);
}

const getOnlyJob = (): JobRecord | undefined => {
  const found = jobs.find(ANY);
  expect(found.length).toBeLessThan(2);
  return found[0];
};

test("tracks a job from start to end as reported by its scheduler", async () => {
  await deliverReport([createFakeJob()], 0);
  await deliverReport([createFakeJob()], 50);
  expect(getOnlyJob()).toEqual({ ...createFakeJob(), usedShares: [0.75, 0.75] });
  await deliverReport([createEndedJob(START_MS + 45_000, "failed")]);
  expect(getOnlyJob()).toEqual({ ...createEndedJob(START_MS + 45_000, "failed"), usedShares: [0.75, 0.75] });
});

test("ends a job that is missing from two reports, using the time it was last listed", async () => {
  await deliverReport([createFakeJob()]);
  const seenMs = clock.nowMs();
  await deliverReport([]);
  expect(getOnlyJob()).toMatchObject({ state: "running" });
  await deliverReport([]);
  expect(getOnlyJob()).toMatchObject({ state: "ended", endMs: seenMs });
  await deliverReport([createEndedJob(seenMs + 7)]);
  expect(getOnlyJob()).toMatchObject({ state: "completed", endMs: seenMs + 7, exitCode: 0, usedShares: [0.9, 0.9] });
});

test("a report from one scheduler does not end jobs of another", async () => {
  await deliverReport([createFakeJob({ source: "pbs" })]);
  for (const _ of [1, 2, 3]) await deliverReport([]);
  expect(getOnlyJob()).toMatchObject({ source: "pbs", state: "running" });
});

test.each([
  ["cancelled in the queue", createEndedJob(START_MS, "cancelled", { startMs: 0, nodes: [] })],
  ["too old", createEndedJob(START_MS - 91 * DAY_MS)],
])("does not record a job that is %s", async (_, job) => {
  await deliverReport([job]);
  expect(getOnlyJob()).toBeUndefined();
});

describe("a requeued job", () => {
  const createRequeuedJob = (more: Partial<KnownJob> = {}) =>
    createFakeJob({ startMs: START_MS + 65_000, nodes: ["cn2"], ...more });
  const listRuns = (filter: Partial<JobFilter> = {}) =>
    jobs.find({ ...ANY, ...filter }).map(({ state, nodes, usedShares }) => [state, nodes.join(), usedShares[0]]);

  test("keeps the record of its first run on the failed node", async () => {
    await deliverReport([createFakeJob({ nodes: ["cn1"] })], 0);
    await deliverReport([createFakeJob({ nodes: ["cn1"] })], 0);
    await deliverReport([createRequeuedJob()], 50);
    const expected = [
      ["running", "cn2", 0.5],
      ["ended", "cn1", 1],
    ];
    expect(listRuns()).toEqual(expected);
    await deliverReport([createRequeuedJob()], 50);
    await jobs.stop();
    await restart();
    expect(listRuns()).toEqual(expected);
    expect(listRuns({ host: "cn1" })).toEqual([["ended", "cn1", 1]]);
    expect([listRuns({ state: "running" }), listRuns({ state: "ended" })]).toEqual(expected.map((run) => [run]));
  });

  test("takes each run's outcome from accounting, regardless of reporting order", async () => {
    await deliverReport([createFakeJob({ nodes: ["cn1"] })], 0);
    await deliverReport([]);
    await deliverReport([createRequeuedJob()], 50);
    const first = createEndedJob(START_MS + 40_000, "node-failed", { nodes: ["cn1"] });
    await deliverReport([createRequeuedJob(), first], 50);
    expect(listRuns()).toEqual([
      ["running", "cn2", 0.5],
      ["node-failed", "cn1", 1],
    ]);
    await deliverReport([createRequeuedJob({ state: "completed", endMs: clock.nowMs() }), first]);
    expect(listRuns()).toEqual([
      ["completed", "cn2", 0.5],
      ["node-failed", "cn1", 1],
    ]);
  });
});

test("a search lists a job once if it is stored during the search", async () => {
  await deliverReport([createFakeJob()]);
  const search = store.search.bind(store);
  store.search = async (filter) => {
    await deliverReport([createEndedJob(clock.nowMs())]);
    return search(filter);
  };
  expect(await jobs.search(ANY)).toMatchObject([{ id: "7" }]);
});

describe("a restart", () => {
  test("preserves a running job's usage", async () => {
    await deliverReport([createFakeJob()], 0);
    await jobs.stop();
    await restart();
    expect(getOnlyJob()).toMatchObject({ usedShares: [1, 1] });
    await deliverReport([createFakeJob()], 100);
    expect(getOnlyJob()).toMatchObject({ usedShares: [0.5, 0.5] });
  });

  test("preserves jobs after a kill, losing only the last few minutes of usage", async () => {
    for (let i = 0; i < 30; i++) await deliverReport([createFakeJob(), createFakeJob({ id: "8" })], 20);
    await deliverReport([createFakeJob(), createEndedJob(clock.nowMs(), "completed", { id: "8" })], 20);
    await kill();
    await restart();
    expect(jobs.find(ANY)).toMatchObject([
      { id: "8", state: "completed", usedShares: [0.8, 0.8] },
      { id: "7", state: "running", usedShares: [0.8, 0.8] },
    ]);
  });

  test("ends the jobs of a scheduler that was removed from the configuration, just as a reload does", async () => {
    await deliverReport([createFakeJob(), createFakeJob({ id: "8", source: "pbs" })]);
    await jobs.stop();
    await restart({ sources: ["pbs"] });
    expect(jobs.find(ANY).map(({ state }) => state)).toEqual(["running", "ended"]);
    jobs.setSources([]);
    expect(jobs.find(ANY).map(({ state }) => state)).toEqual(["ended", "ended"]);
  });
});

describe("jobs.keep", () => {
  test("deletes jobs older than the retention period while the collector is running", async () => {
    await deliverReport([createEndedJob(START_MS)]);
    await clock.advance(90 * DAY_MS - 2 * REPORT_INTERVAL_MS);
    expect(getOnlyJob()).toBeDefined();
    await clock.advance(3_600_000);
    expect(getOnlyJob()).toBeUndefined();
  });

  test("keeps only running jobs and does not create a file when set to 0", async () => {
    await deliverReport([createFakeJob()]);
    await jobs.stop();
    expect(existsSync(getFilePath())).toBe(true);
    await restart({ keepMs: 0 });
    expect(getOnlyJob()).toBeUndefined();
    await deliverReport([createFakeJob(), createEndedJob(clock.nowMs(), "failed", { id: "8" })]);
    expect(getOnlyJob()).toMatchObject({ id: "7" });
    await deliverReport([createEndedJob(clock.nowMs())]);
    expect(getOnlyJob()).toBeUndefined();
    expect(existsSync(getFilePath())).toBe(false);
  });
});

describe("erasing a user", () => {
  test("permanently removes the name from running and ended jobs", async () => {
    const other = createFakeJob({ id: "9", user: "tom" });
    await deliverReport([createFakeJob(), createEndedJob(START_MS + 1, "completed", { id: "8" }), other]);
    expect(await jobs.eraseUser("eva")).toEqual({ jobs: 2, damagedFiles: [] });
    await deliverReport([createFakeJob(), createEndedJob(START_MS + 2, "failed", { id: "8" }), other]);
    await jobs.stop();
    await restart();
    const found = jobs.find(ANY).map(({ id, user, account, name }) => [id, user, account, name]);
    expect(found.sort()).toEqual([
      ["7", ERASED, ERASED, ERASED],
      ["8", ERASED, ERASED, ERASED],
      ["9", "tom", "physics", "relax.py"],
    ]);
    expect((await jobs.eraseUser("eva")).jobs).toBe(0);
  });

  test("fails with an explanation when the store is not writable", async () => {
    await deliverReport([createFakeJob()]);
    store.eraseUser = () => {
      throw new Error("no space");
    };
    await expect(jobs.eraseUser("eva")).rejects.toThrow(
      "some records could not be erased; fix the problem and try again: no space",
    );
  });
});

test("stores jobs that ended during a store outage once the store recovers", async () => {
  const { save } = store;
  store.save = () => {
    throw new Error("no space");
  };
  await deliverReport([createFakeJob()]);
  await deliverReport([createEndedJob(clock.nowMs())]);
  expect(getOnlyJob()).toMatchObject({ state: "completed" });
  store.save = save;
  await deliverReport([]);
  await kill();
  await restart();
  expect(getOnlyJob()).toMatchObject({ state: "completed" });
});
