/** Tests which job names each user can see. Searches must not find hidden names, either in memory or in the store. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { JobHistory } from "../../../collector/jobs/job-history.js";
import { JobVisibility } from "../../../collector/jobs/job-visibility.js";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { createSchedulerReads, findVisibleJob } from "../../../collector/serve/control-port/scheduler-reads.js";
import { silentLogger } from "../../../core/base/log.js";
import { PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import type { JobsResponse } from "../../../core/control-port/jobs-response.js";
import type { JobPrivacy } from "../../../core/model/jobs/scheduler.js";
import type { JobScope, Role } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { createCaller } from "../../support/callers.js";
import { createFakeJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Two running and two ended jobs. Each user name contains a letter that appears in no other name. */
const JOBS = [
  createFakeJob({ id: "1", user: "eva", account: "physics", name: "relax", nodes: ["cn1"] }),
  createFakeJob({ id: "2", user: "tom", account: "biology", name: "fold", nodes: ["cn2"] }),
  createFakeJob({ id: "3", user: "eva", account: "physics", name: "relax", nodes: ["cn1"], endMs: START_MS + 1 }),
  createFakeJob({ id: "4", user: "tom", account: "biology", name: "fold", nodes: ["cn2"], endMs: START_MS + 1 }),
].map((job) => (job.endMs === 0 ? job : { ...job, state: "completed" as const }));
const PUBLIC: JobPrivacy = { isPrivate: false, coordinators: new Map([["ann", ["biology"]]]) };

let directory: string;
let history: JobHistory;
let state: SchedulerState;
let jobs: (name: string, scope: JobScope, query?: string) => Promise<JobsResponse>;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "grate-visible-"));
  const clock = new VirtualClock(START_MS + HOUR_MS);
  history = new JobHistory({
    store: new SqliteJobStore({ file: join(directory, "jobs.sqlite"), clock, log: silentLogger }),
    keepMs: 90 * 24 * HOUR_MS,
    views: () => [],
    sources: ["slurm"],
    clock,
    logger: silentLogger,
  });
  await history.start();
  history.report({ source: "slurm", timeMs: clock.nowMs() }, JOBS);
  state = new SchedulerState({ hosts: () => new Map(), names: PLAIN_HOST_NAMES, clock });
  reportPrivacy(PUBLIC);
  const reads = createSchedulerReads(state, history, new JobVisibility(state, history));
  jobs = async (name, scope, query = "") => {
    const role: Role = name === "" ? "anonymous" : "user";
    return (await reads["/jobs"].read(new URLSearchParams(query), createCaller(name, role, scope))) as JobsResponse;
  };
});
afterEach(async () => {
  await history.stop();
  rmSync(directory, { recursive: true });
});

function reportPrivacy(privacy: JobPrivacy | undefined, source = "slurm") {
  const common = { source, clusters: [], timeMs: 1, everyMs: 30_000, nodes: [], jobs: [] };
  state.accept({ ...common, ...(privacy && { privacy }) });
}

/** Returns the job IDs that a user sees, with "-" for each job whose names are hidden. */
const listVisibleIds = async (...callArgs: Parameters<typeof jobs>) =>
  (await jobs(...callArgs)).jobs
    .map(({ id, isHidden }) => (isHidden ? "-" : id))
    .sort()
    .join(" ");

test.each<[string, JobScope, string]>([
  ["eva", "all", "1 2 3 4"],
  ["eva", "own", "- - 1 3"],
  ["eva", "account", "- - 1 3"],
  ["eva", "none", "- - - -"],
  ["", "own", "- - - -"],
  ["", "none", "- - - -"],
  ["ann", "own", "- - 2 4"],
  ["ann", "none", "- - - -"],
  ["EVA", "own", "- - - -"],
])("user %j with job scope %s sees jobs %s", async (name, scope, expected) => {
  expect(await listVisibleIds(name, scope)).toBe(expected);
});

test("colleagues see each other's jobs if the scope is account", async () => {
  const ownJob = createFakeJob({ id: "5", user: "max", account: "physics", nodes: ["cn3"] });
  history.report({ source: "slurm", timeMs: START_MS + HOUR_MS }, [...JOBS, ownJob]);
  expect(await listVisibleIds("max", "account")).toBe("- - 1 3 5");
  expect(await listVisibleIds("max", "own")).toBe("- - - - 5");
});

test("a hidden job exposes only its hosts and usage", async () => {
  const [shown, hidden] = [
    await jobs("", "all", "host=cn2&state=running"),
    await jobs("", "none", "host=cn2&state=running"),
  ];
  const { id, name, user, account, ...rest } = shown.jobs[0] ?? createFakeJob();
  expect([id, name, user, account]).toEqual(["2", "fold", "tom", "biology"]);
  const key = expect.stringMatching(/^[\w-]{16}$/);
  expect(hidden.jobs).toEqual([{ ...rest, id: key, name: "", user: "", account: "", isHidden: true }]);
  expect(await jobs("", "none", "host=cn2&state=running")).toEqual(hidden);
  expect(new Set((await jobs("", "none")).jobs.map((job) => job.id)).size).toBe(4);
});

test("a hidden job cannot be looked up by its displayed key", async () => {
  const keys = (await jobs("eva", "own")).jobs.flatMap(({ id, isHidden }) => (isHidden ? [id, `slurm/${id}`] : []));
  expect(await Promise.all(keys.map(async (id) => (await jobs("eva", "own", `id=${id}`)).jobs))).toEqual([
    [],
    [],
    [],
    [],
  ]);
});

test.each([
  ["id=1", "1"],
  ["id=slurm/3", "3"],
  ["id=2", undefined],
  ["id=slurm/4", undefined],
  ["host=cn2", undefined],
])("resolves the query %s to job %s for the user eva", (query, id) => {
  expect(findVisibleJob(history, new URLSearchParams(query), { user: "eva", accounts: [] })?.id).toBe(id);
});

describe("searching for hidden jobs", () => {
  test.each([
    "user=tom",
    "id=2",
    "id=4",
    "id=slurm/4",
    "id=4&user=tom",
    "user=tom&host=cn2",
    "user=tom&limit=1",
    "state=running&find=tom",
    "state=running&find=fold",
    "state=running&find=biol",
    "state=running&find=2",
    ...["user=", "id=", "find="].map((start) => `${start}%27%20OR%201%3D1&state=running`),
  ])("does not reveal a hidden job for %s", async (query) => {
    const { schedulers, ...found } = await jobs("eva", "own", query);
    expect(found).toEqual({ jobs: [], more: false, running: 0 });
    expect(schedulers).toHaveLength(1);
  });

  test("finds a hidden job by host, and a user's own jobs by any field", async () => {
    expect(await listVisibleIds("eva", "own", "state=running&find=cn2")).toBe("-");
    expect(await listVisibleIds("eva", "own", "user=eva")).toBe("1 3");
    expect(await listVisibleIds("eva", "own", "id=3")).toBe("3");
    expect(await listVisibleIds("ann", "own", "user=tom")).toBe("2 4");
    expect((await jobs("eva", "own")).running).toBe(2);
  });
});

describe("the default scope follows the scheduler's privacy setting", () => {
  test.each<[string, () => void, JobScope]>([
    ["shows all jobs when PrivateData does not include jobs", () => {}, "all"],
    ["shows only own jobs when PrivateData includes jobs", () => reportPrivacy({ ...PUBLIC, isPrivate: true }), "own"],
    ["shows all jobs when the scheduler has no privacy setting", () => reportPrivacy(undefined), "all"],
    [
      "shows only own jobs when one of two schedulers hides jobs",
      () => reportPrivacy({ ...PUBLIC, isPrivate: true }, "other"),
      "own",
    ],
  ])("%s", (_what, change, scope) => {
    change();
    expect(state.getJobScope(["slurm"])).toBe(scope);
  });

  test("assumes that jobs are private until the scheduler first responds", () => {
    expect(state.getJobScope(["slurm", "other"])).toBe("own");
    state.setSources([]);
    expect(state.getJobScope([])).toBe("own");
  });
});
