/** Jobs as their schedulers report them, over restarts, with the real store. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { JobHistory } from "../../../collector/jobs/job-history.js";
import type { KnownJob } from "../../../collector/jobs/scheduler-state.js";
import { silentLogger } from "../../../core/base/log.js";
import { ERASED } from "../../../core/model/jobs/kept-job.js";
import type { JobQuestion, JobRecord } from "../../../core/model/jobs/scheduler.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { KeptLog } from "../../storage/support/sqlite.js";
import { type TemporaryDirectory, temporaryDirectory } from "../../storage/support/temporary.js";
import { MadeCluster, metaOf } from "../../support/fake-cluster.js";
import { endedJob, madeJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const LOOK_MS = 30_000;
const ANY: JobQuestion = { fromMs: 0, toMs: 9e15, limit: 100 };

let directory: TemporaryDirectory;
let clock: VirtualClock;
let cluster: MadeCluster;
let store: SqliteJobStore;
let jobs: JobHistory;

beforeEach(async () => {
  directory = temporaryDirectory();
  clock = new VirtualClock(START_MS);
  cluster = new MadeCluster("khab");
  await restart();
});
afterEach(async () => {
  await jobs.stop();
  expect(clock.pendingTimers).toBe(0);
  directory.remove();
});

const file = () => join(directory.path, "jobs.sqlite");

async function restart({ keepMs = 90 * DAY_MS, sources = ["slurm"] } = {}): Promise<void> {
  store = new SqliteJobStore({ file: file(), clock, log: new KeptLog() });
  jobs = new JobHistory({ store, keepMs, views: () => [cluster], sources, clock, logger: silentLogger });
  await jobs.start();
}

/** Without writing anything more, or leaving a timer. */
async function kill(): Promise<void> {
  store.close();
  clock = new VirtualClock(clock.nowMs());
}

/** The next report from the scheduler. @param idle of both hosts, % */
async function look(said: readonly KnownJob[], idle = 10): Promise<void> {
  await clock.advance(LOOK_MS);
  cluster.frame(cluster.frameNumber + 1, clock.nowMs());
  for (const host of ["cn1", "cn2"]) {
    cluster.host(host, { tmaxS: 20 });
    cluster.set(host, metaOf("cpu_idle"), idle);
  }
  jobs.report({ source: "slurm", timeMs: clock.nowMs() }, said);
}

const only = (): JobRecord | undefined => {
  const found = jobs.find(ANY);
  expect(found.length).toBeLessThan(2);
  return found[0];
};

test("a job runs, and ends as its scheduler reports", async () => {
  await look([madeJob()], 0);
  await look([madeJob()], 50);
  expect(only()).toEqual({ ...madeJob(), usedShares: [0.75, 0.75] });
  await look([endedJob(START_MS + 45_000, "failed")]);
  expect(only()).toEqual({ ...endedJob(START_MS + 45_000, "failed"), usedShares: [0.75, 0.75] });
});

test("a job that vanishes from the list ends after two reports, at the time of the last one that had it", async () => {
  await look([madeJob()]);
  const seenMs = clock.nowMs();
  await look([]);
  expect(only()).toMatchObject({ state: "running" });
  await look([]);
  expect(only()).toMatchObject({ state: "ended", endMs: seenMs });
  await look([endedJob(seenMs + 7)]);
  expect(only()).toMatchObject({ state: "completed", endMs: seenMs + 7, exitCode: 0, usedShares: [0.9, 0.9] });
});

test("a report from one scheduler does not end jobs of another", async () => {
  await look([madeJob({ source: "pbs" })]);
  for (const _ of [1, 2, 3]) await look([]);
  expect(only()).toMatchObject({ source: "pbs", state: "running" });
});

test.each([
  ["cancelled in the queue", endedJob(START_MS, "cancelled", { startMs: 0, nodes: [] })],
  ["too old", endedJob(START_MS - 91 * DAY_MS)],
])("%s: not recorded", async (_, job) => {
  await look([job]);
  expect(only()).toBeUndefined();
});

describe("a requeued job", () => {
  const again = (more: Partial<KnownJob> = {}) => madeJob({ startMs: START_MS + 65_000, nodes: ["cn2"], ...more });
  const runs = (question: Partial<JobQuestion> = {}) =>
    jobs.find({ ...ANY, ...question }).map(({ state, nodes, usedShares }) => [state, nodes.join(), usedShares[0]]);

  test("keeps its first run, on the node that died", async () => {
    await look([madeJob({ nodes: ["cn1"] })], 0);
    await look([madeJob({ nodes: ["cn1"] })], 0);
    await look([again()], 50);
    const expected = [
      ["running", "cn2", 0.5],
      ["ended", "cn1", 1],
    ];
    expect(runs()).toEqual(expected);
    await look([again()], 50);
    await jobs.stop();
    await restart();
    expect(runs()).toEqual(expected);
    expect(runs({ host: "cn1" })).toEqual([["ended", "cn1", 1]]);
    expect([runs({ state: "running" }), runs({ state: "ended" })]).toEqual(expected.map((run) => [run]));
  });

  test("its accounting shows how each run ended, in whatever order it is reported", async () => {
    await look([madeJob({ nodes: ["cn1"] })], 0);
    await look([]);
    await look([again()], 50);
    const first = endedJob(START_MS + 40_000, "node-failed", { nodes: ["cn1"] });
    await look([again(), first], 50);
    expect(runs()).toEqual([
      ["running", "cn2", 0.5],
      ["node-failed", "cn1", 1],
    ]);
    await look([again({ state: "completed", endMs: clock.nowMs() }), first]);
    expect(runs()).toEqual([
      ["completed", "cn2", 0.5],
      ["node-failed", "cn1", 1],
    ]);
  });
});

describe("a restart", () => {
  test("keeps the usage of a running job", async () => {
    await look([madeJob()], 0);
    await jobs.stop();
    await restart();
    expect(only()).toMatchObject({ usedShares: [1, 1] });
    await look([madeJob()], 100);
    expect(only()).toMatchObject({ usedShares: [0.5, 0.5] });
  });

  test("after a kill, jobs are still there, with their usage as of some minutes ago", async () => {
    for (let i = 0; i < 30; i++) await look([madeJob(), madeJob({ id: "8" })], 20);
    await look([madeJob(), endedJob(clock.nowMs(), "completed", { id: "8" })], 20);
    await kill();
    await restart();
    expect(jobs.find(ANY)).toMatchObject([
      { id: "8", state: "completed", usedShares: [0.8, 0.8] },
      { id: "7", state: "running", usedShares: [0.8, 0.8] },
    ]);
  });

  test("ends jobs of a scheduler that was removed from the configuration, and so does a reload", async () => {
    await look([madeJob(), madeJob({ id: "8", source: "pbs" })]);
    await jobs.stop();
    await restart({ sources: ["pbs"] });
    expect(jobs.find(ANY).map(({ state }) => state)).toEqual(["running", "ended"]);
    jobs.setSources([]);
    expect(jobs.find(ANY).map(({ state }) => state)).toEqual(["ended", "ended"]);
  });
});

describe("keep", () => {
  test("older jobs are deleted while the collector runs", async () => {
    await look([endedJob(START_MS)]);
    await clock.advance(90 * DAY_MS - 2 * LOOK_MS);
    expect(only()).toBeDefined();
    await clock.advance(3_600_000);
    expect(only()).toBeUndefined();
  });

  test("0 keeps only running jobs, and leaves no file", async () => {
    await look([madeJob()]);
    await jobs.stop();
    expect(existsSync(file())).toBe(true);
    await restart({ keepMs: 0 });
    expect(only()).toBeUndefined();
    await look([madeJob(), endedJob(clock.nowMs(), "failed", { id: "8" })]);
    expect(only()).toMatchObject({ id: "7" });
    await look([endedJob(clock.nowMs())]);
    expect(only()).toBeUndefined();
    expect(existsSync(file())).toBe(false);
  });
});

describe("erasing a user", () => {
  test("permanently removes the name from running and ended jobs", async () => {
    const other = madeJob({ id: "9", user: "tom" });
    await look([madeJob(), endedJob(START_MS + 1, "completed", { id: "8" }), other]);
    expect(jobs.eraseUser("eva")).toEqual({ jobs: 2, damagedFiles: [] });
    await look([madeJob(), endedJob(START_MS + 2, "failed", { id: "8" }), other]);
    await jobs.stop();
    await restart();
    const found = jobs.find(ANY).map(({ id, user, account, name }) => [id, user, account, name]);
    expect(found.sort()).toEqual([
      ["7", ERASED, ERASED, ERASED],
      ["8", ERASED, ERASED, ERASED],
      ["9", "tom", "physics", "relax.py"],
    ]);
    expect(jobs.eraseUser("eva").jobs).toBe(0);
  });

  test("is rejected with the reason while the store cannot be written", async () => {
    await look([madeJob()]);
    store.eraseUser = () => {
      throw new Error("no space");
    };
    expect(() => jobs.eraseUser("eva")).toThrow("not everything was erased; solve this and try again: no space");
  });
});

test("jobs that end while the store cannot be written are stored later", async () => {
  const { save } = store;
  store.save = () => {
    throw new Error("no space");
  };
  await look([madeJob()]);
  await look([endedJob(clock.nowMs())]);
  expect(only()).toMatchObject({ state: "completed" });
  store.save = save;
  await look([]);
  await kill();
  await restart();
  expect(only()).toMatchObject({ state: "completed" });
});
