/** Whose jobs people see with names. They cannot find hidden names either, neither in memory nor in the store. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { JobHistory } from "../../../collector/jobs/job-history.js";
import { JobVisibility } from "../../../collector/jobs/job-visibility.js";
import { SchedulerState } from "../../../collector/jobs/scheduler-state.js";
import { schedulerReads, visibleJob } from "../../../collector/serve/control-port/scheduler-reads.js";
import { silentLogger } from "../../../core/base/log.js";
import { PLAIN_HOST_NAMES } from "../../../core/config/host-names.js";
import type { JobsAnswer } from "../../../core/control-port/jobs-response.js";
import type { JobPrivacy } from "../../../core/model/jobs/scheduler.js";
import type { JobScope, Role } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { caller } from "../../support/callers.js";
import { madeJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Two running and two ended jobs; each user's name has a letter that is in no other name. */
const JOBS = [
  madeJob({ id: "1", user: "eva", account: "physics", name: "relax", nodes: ["cn1"] }),
  madeJob({ id: "2", user: "tom", account: "biology", name: "fold", nodes: ["cn2"] }),
  madeJob({ id: "3", user: "eva", account: "physics", name: "relax", nodes: ["cn1"], endMs: START_MS + 1 }),
  madeJob({ id: "4", user: "tom", account: "biology", name: "fold", nodes: ["cn2"], endMs: START_MS + 1 }),
].map((job) => (job.endMs === 0 ? job : { ...job, state: "completed" as const }));
const PUBLIC: JobPrivacy = { isPrivate: false, coordinators: new Map([["ann", ["biology"]]]) };

let directory: string;
let history: JobHistory;
let state: SchedulerState;
let jobs: (name: string, scope: JobScope, query?: string) => JobsAnswer;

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
  report(PUBLIC);
  const reads = schedulerReads(state, history, new JobVisibility(state, history));
  jobs = (name, scope, query = "") => {
    const role: Role = name === "" ? "anonymous" : "user";
    return reads["/jobs"].read(new URLSearchParams(query), caller(name, role, scope)) as JobsAnswer;
  };
});
afterEach(async () => {
  await history.stop();
  rmSync(directory, { recursive: true });
});

function report(privacy: JobPrivacy | undefined, source = "slurm") {
  const common = { source, clusters: [], timeMs: 1, everyMs: 30_000, nodes: [], jobs: [] };
  state.accept({ ...common, ...(privacy && { privacy }) });
}

/** @returns the ids that somebody sees; "-" for a job without names */
const seen = (...asked: Parameters<typeof jobs>) =>
  jobs(...asked)
    .jobs.map(({ id, isHidden }) => (isHidden ? "-" : id))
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
])("%j with %s sees %s", (name, scope, expected) => {
  expect(seen(name, scope)).toBe(expected);
});

test("colleagues see each other's jobs with the scope account", () => {
  const mine = madeJob({ id: "5", user: "max", account: "physics", nodes: ["cn3"] });
  history.report({ source: "slurm", timeMs: START_MS + HOUR_MS }, [...JOBS, mine]);
  expect(seen("max", "account")).toBe("- - 1 3 5");
  expect(seen("max", "own")).toBe("- - - - 5");
});

test("a hidden job still shows its hosts and usage, but nothing else", () => {
  const [shown, hidden] = [jobs("", "all", "host=cn2&state=running"), jobs("", "none", "host=cn2&state=running")];
  const { id, name, user, account, ...rest } = shown.jobs[0] ?? madeJob();
  expect([id, name, user, account]).toEqual(["2", "fold", "tom", "biology"]);
  const key = expect.stringMatching(/^[\w-]{16}$/);
  expect(hidden.jobs).toEqual([{ ...rest, id: key, name: "", user: "", account: "", isHidden: true }]);
  expect(jobs("", "none", "host=cn2&state=running")).toEqual(hidden);
  expect(new Set(jobs("", "none").jobs.map((job) => job.id)).size).toBe(4);
});

test("a hidden job is not found by the key it was shown with", () => {
  const keys = jobs("eva", "own").jobs.flatMap(({ id, isHidden }) => (isHidden ? [id, `slurm/${id}`] : []));
  expect(keys.map((id) => jobs("eva", "own", `id=${id}`).jobs)).toEqual([[], [], [], []]);
});

test.each([
  ["id=1", "1"],
  ["id=slurm/3", "3"],
  ["id=2", undefined],
  ["id=slurm/4", undefined],
  ["host=cn2", undefined],
])("the job that is explained to eva for %s: %s", (query, id) => {
  expect(visibleJob(history, new URLSearchParams(query), { user: "eva", accounts: [] })?.id).toBe(id);
});

describe("nobody finds a hidden job by its names", () => {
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
  ])("%s", (query) => {
    const { schedulers, ...found } = jobs("eva", "own", query);
    expect(found).toEqual({ jobs: [], more: false, running: 0 });
    expect(schedulers).toHaveLength(1);
  });

  test("but by its host, and people find their own jobs by everything", () => {
    expect(seen("eva", "own", "state=running&find=cn2")).toBe("-");
    expect(seen("eva", "own", "user=eva")).toBe("1 3");
    expect(seen("eva", "own", "id=3")).toBe("3");
    expect(seen("ann", "own", "user=tom")).toBe("2 4");
    expect(jobs("eva", "own").running).toBe(2);
  });
});

describe("unless configured otherwise, the scheduler decides", () => {
  test.each<[string, () => void, JobScope]>([
    ["PrivateData has no jobs", () => {}, "all"],
    ["PrivateData has jobs", () => report({ ...PUBLIC, isPrivate: true }), "own"],
    ["a scheduler without such a setting", () => report(undefined), "all"],
    ["one of two hides them", () => report({ ...PUBLIC, isPrivate: true }, "other"), "own"],
  ])("%s", (_what, change, scope) => {
    change();
    expect(state.jobScope(["slurm"])).toBe(scope);
  });

  test("a scheduler that has not answered since the start may hide them", () => {
    expect(state.jobScope(["slurm", "other"])).toBe("own");
    state.setSources([]);
    expect(state.jobScope([])).toBe("own");
  });
});
