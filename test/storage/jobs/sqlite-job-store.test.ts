/** Tests the job database: queries, retention, corruption, a full disk and name erasure. */

import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { matchesFilter } from "../../../collector/jobs/job-filter.js";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import type { JobFilter } from "../../../core/model/jobs/scheduler.js";
import { ERASED, type StoredJob } from "../../../core/model/jobs/stored-job.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { JobTables, SEARCH_STEP_ROWS } from "../../../storage/jobs/job-tables.js";
import { ensureTables } from "../../../storage/jobs/schema.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { createStoredJob, START_MS } from "../../support/fake-job.js";
import { RecordingLog } from "../support/sqlite.js";
import { createTemporaryDirectory, type TemporaryDirectory } from "../support/temporary.js";
import { ALL_JOBS as ANY, createEndedJob, openJobStore } from "./job-store-support.js";

let directory: TemporaryDirectory;
let log: RecordingLog;
let store: SqliteJobStore;
beforeEach(() => {
  directory = createTemporaryDirectory();
  log = new RecordingLog();
  store = open();
});
afterEach(() => {
  store.close();
  directory.remove();
});

const getDatabasePath = () => join(directory.path, "jobs.sqlite");
const open = () => openJobStore(getDatabasePath(), log);

test("creates the database and its companion files lazily, with owner-only permissions", async () => {
  expect([store.running(), store.get(createStoredJob(), 9e15), store.ended(ANY), store.forget(9e15)]).toEqual([
    [],
    undefined,
    [],
    false,
  ]);
  expect(await store.eraseUser("eva")).toEqual({ jobs: 0, damagedFiles: [] });
  expect(readdirSync(directory.path)).toEqual([]);
  const umask = process.umask(0);
  store.save([createStoredJob()]);
  process.umask(umask);
  const modes = readdirSync(directory.path).map((name) => [name, statSync(join(directory.path, name)).mode & 0o777]);
  expect(Object.fromEntries(modes)).toEqual({
    "jobs.sqlite": 0o600,
    "jobs.sqlite-shm": 0o600,
    "jobs.sqlite-wal": 0o600,
  });
});

test("returns the longest jobs instead of the newest when ordering by duration", () => {
  store.save(
    [3, 9, 1, 2].map((hours, i) =>
      createEndedJob(`${hours}h`, { startMs: START_MS + i, endMs: START_MS + hours * HOUR_MS }),
    ),
  );
  const found = store.ended({ ...ANY, order: "longest", limit: 2 });
  expect(found.map(({ id }) => id).sort()).toEqual(["3h", "9h"]);
});

test("returns a job as it was last saved, even with hostile names", () => {
  const hostile = "'; DROP TABLE job; --\u0000<b>\u202e\u{1f427}";
  const job = createStoredJob({ id: hostile, name: hostile, user: hostile, nodes: [hostile], usedShares: [0.5] });
  store.save([createStoredJob({ id: hostile }), job]);
  store.close();
  store = open();
  expect(store.get(job, 0)).toEqual(job);
  expect(store.running()).toEqual([job]);
  store.save([{ ...job, state: "failed", endMs: START_MS + 1 }]);
  expect([store.running(), store.ended({ ...ANY, host: hostile, user: hostile }).length]).toEqual([[], 1]);
});

test("stores a separate record for each run of a job", () => {
  const runs = [0, 1, 2].map((i) => createEndedJob("7", { startMs: START_MS + i * HOUR_MS, nodes: [`cn${i}`] }));
  store.save(runs);
  const [first, second] = runs as [StoredJob, StoredJob];
  expect(store.ended(ANY)).toEqual(runs.toReversed());
  expect(store.get(first, 9e15)).toEqual(first);
  expect(store.get({ ...first, startMs: 1 }, START_MS + 2 * HOUR_MS)).toEqual(second);
  expect(store.ended({ ...ANY, host: "cn0" })).toEqual([first]);
});

describe("a search through a long history", () => {
  // Groups of seven jobs start at the same time, so some groups lie at the end of a step.
  const all = Array.from({ length: 2.5 * SEARCH_STEP_ROWS }, (_, i) => {
    const startMs = START_MS + Math.floor(i / 7) * 1_000;
    const endMs = startMs + 1 + ((i * 7_919) % 100_003);
    return createEndedJob(`${i}`, { startMs, endMs, cluster: `c${i % 50}`, user: `u${i % 3}`, nodes: [`cn${i % 9}`] });
  });
  const listIds = (jobs: readonly StoredJob[]) => jobs.map(({ id }) => id).sort();
  const FILTERS: readonly Partial<JobFilter>[] = [
    { limit: 10_000 },
    { limit: 2 },
    { limit: 30, order: "longest" },
    { limit: 10_000, cluster: "c7", fromMs: START_MS + 200_000 },
    { limit: 10_000, user: "u1", host: "cn4" },
  ];

  test("finds the same jobs as a single query", async () => {
    store.save(all);
    for (const filter of FILTERS.map((criteria) => ({ ...ANY, ...criteria }))) {
      const expected = listIds(store.ended(filter));
      expect(expected).not.toEqual([]);
      expect(listIds(await store.search(filter))).toEqual(expected);
    }
  });

  test("lets other work run between its steps, as does an erasure", async () => {
    store.save(all);
    store.close();
    let [nowMs, pauses] = [0, 0];
    const clock: Clock = {
      ...systemClock,
      monotonicMs: () => (nowMs += 1_000),
      setTimer(callback, delayMs) {
        pauses++;
        return systemClock.setTimer(callback, delayMs);
      },
    };
    store = new SqliteJobStore({ file: getDatabasePath(), clock, log });
    expect([await store.search({ ...ANY, cluster: "none" }), pauses]).toEqual([[], 3]);
    expect([(await store.eraseUser("u0")).jobs, pauses]).toEqual([1_667, 3 + 8]);
  });
});

describe("queries", () => {
  /** 400 jobs on 12 hosts over two days. The longest jobs run for a day. */
  const all = Array.from({ length: 400 }, (_, i) => {
    const startMs = START_MS + ((i * 7_919) % 2_880) * 60_000;
    const first = i % 11;
    return createEndedJob(`${100 + (i % 150)}${["", "_1", ".pbs"][i % 3]}`, {
      source: `s${Math.floor(i / 150)}`,
      user: ["eva", "tom", "ida"][i % 3] ?? "",
      cluster: i % 5 === 0 ? "lab" : "khab",
      nodes: [`cn${first}`, `cn${first + 1}`],
      hosts: [`cn${first}.khab`, `cn${first + 1}.khab`],
      startMs,
      endMs: startMs + 1 + ((i * 104_729) % 1_440) * 60_000,
    });
  });

  const day = { fromMs: START_MS + 24 * HOUR_MS, toMs: START_MS + 25 * HOUR_MS };
  test.each<[string, Partial<JobFilter>]>([
    ["everything", {}],
    ["an hour", day],
    ["one moment", { fromMs: day.fromMs, toMs: day.fromMs }],
    ["a time before all jobs", { toMs: START_MS }],
    ["a user", { user: "eva" }],
    ["a user within a one-hour range", { user: "eva", ...day }],
    ["an unknown user", { user: "EVA" }],
    ["a cluster", { cluster: "lab" }],
    ["a host by its Ganglia name", { host: "cn3.khab" }],
    ["a host by its scheduler name", { host: "cn3", ...day }],
    ["an ID, including its array", { id: "104" }],
    ["an array ID", { id: "103_1" }],
    ["an ID within one scheduler", { id: "103_1", source: "s1" }],
    ["an ID prefix", { id: "10" }],
    ["an ID that looks like a pattern", { id: "10*" }],
    ["everything combined", { id: "110", user: "ida", host: "cn4", cluster: "khab" }],
  ])("%s: returns the same jobs as the collector's filter, newest first", (_, criteria) => {
    store.save(all);
    const filter = { ...ANY, ...criteria };
    const expected = all.filter((job) => matchesFilter(job, filter)).map(({ source, id }) => `${source} ${id}`);
    const found = store.ended(filter);
    expect(found.map(({ source, id }) => `${source} ${id}`).sort()).toEqual(expected.sort());
    const starts = found.map(({ startMs }) => startMs);
    expect(starts).toEqual([...starts].sort((a, b) => b - a));
    expect(store.ended({ ...filter, limit: 2 })).toHaveLength(Math.min(2, expected.length));
  });

  test("avoids a full table scan for every query", () => {
    const db = new Database(":memory:");
    ensureTables(db, "");
    const plans: string[] = [];
    const prepare = db.prepare.bind(db);
    db.prepare = ((sql: string) => {
      if (sql.includes("@limit")) {
        const bounds = { ...ANY, sinceMs: 0, id: "1", user: "eva", cluster: "khab", host: "cn1" };
        const steps = prepare(`EXPLAIN QUERY PLAN ${sql}`).all(bounds) as { detail: string }[];
        plans.push(steps.map(({ detail }) => detail).join("; "));
      }
      return prepare(sql);
    }) as typeof db.prepare;
    const tables = new JobTables(db);
    for (const criteria of [{}, { user: "eva" }, { id: "1" }, { host: "cn1" }])
      tables.listFinished({ ...ANY, ...criteria });
    db.close();
    expect(plans).toEqual([
      expect.stringMatching(/^SEARCH job USING COVERING INDEX job_by_start/),
      expect.stringMatching(/^SEARCH job USING INDEX job_by_user/),
      expect.stringMatching(/^SEARCH job USING INDEX job_by_id/),
      expect.stringMatching(/^SEARCH job USING INTEGER PRIMARY KEY.*SEARCH job_host USING PRIMARY KEY/),
    ]);
  });

  test("lists a relocated job only under its new hosts", () => {
    store.save([createEndedJob("1")]);
    store.save([createEndedJob("1", { nodes: ["cn7"], hosts: ["cn7"] })]);
    expect(["cn1", "cn7"].map((host) => store.ended({ ...ANY, host }).length)).toEqual([0, 1]);
  });
});

test("deletes old jobs unless they are still running", () => {
  store.save([
    createEndedJob("1"),
    createEndedJob("2", { endMs: START_MS + 2 * HOUR_MS }),
    createStoredJob({ id: "3" }),
  ]);
  expect(store.forget(START_MS + HOUR_MS)).toBe(false);
  expect([...store.ended(ANY), ...store.running()].map(({ id }) => id)).toEqual(["2", "3"]);
});

test("deletes the oldest jobs in batches of 1,000 when there are too many", () => {
  const db = new Database(":memory:");
  ensureTables(db, "");
  const tables = new JobTables(db);
  tables.save(
    Array.from({ length: 1_100 }, (_, i) => (i === 0 ? createStoredJob({ id: "0" }) : createEndedJob(String(i)))),
  );
  expect([tables.deleteOldJobs(0, 50), tables.deleteOldJobs(0, 50)]).toEqual([true, false]);
  expect([tables.listFinished(ANY).length, tables.listRunning().length]).toEqual([50, 1]);
  expect(db.prepare("SELECT count(DISTINCT number) FROM job_host").pluck().get()).toBe(51);
  db.close();
});

test("removes an erased name from all database files", async () => {
  const jobs = Array.from({ length: 500 }, (_, i) =>
    createEndedJob(String(i), { user: i % 2 === 0 ? "zaphod" : "tom", name: i % 2 === 0 ? "heartofgold" : "vasp" }),
  );
  store.save(jobs);
  store.save(jobs.map((job) => ({ ...job, exitCode: 1 })));
  const readDatabaseFiles = () =>
    readdirSync(directory.path).map((name) => readFileSync(join(directory.path, name), "latin1"));
  expect(readDatabaseFiles().join("")).toContain("zaphod");
  expect(await store.eraseUser("zaphod")).toEqual({ jobs: 250, damagedFiles: [] });
  expect(readDatabaseFiles().join("")).not.toMatch(/zaphod|heartofgold/);
  expect(store.ended({ ...ANY, user: ERASED })).toHaveLength(250);
  expect(store.ended({ ...ANY, user: "tom" })).toHaveLength(250);
});

describe("unusable database files", () => {
  test.each<[string, () => void]>([
    ["not a database", () => writeFileSync(getDatabasePath(), "x".repeat(10_000))],
    ["from an earlier version", () => void new Database(getDatabasePath()).exec("PRAGMA user_version = 1").close()],
    ["from a later version", () => void new Database(getDatabasePath()).exec("PRAGMA user_version = 99").close()],
    [
      "damaged pages",
      () => {
        store.save(Array.from({ length: 200 }, (_, i) => createEndedJob(String(i))));
        store.close();
        const bytes = readFileSync(getDatabasePath());
        writeFileSync(getDatabasePath(), bytes.fill(0xa5, 4_096));
      },
    ],
  ])("quarantines a file that is %s and saves jobs to a new file", async (_, damage) => {
    damage();
    store = open();
    expect(store.ended(ANY)).toEqual([]);
    store.save([createEndedJob("7")]);
    expect(store.ended(ANY)).toHaveLength(1);
    const [moved = ""] = readdirSync(directory.path).filter((name) => name.includes(".damaged-"));
    expect(log.lines).toEqual([expect.stringContaining(`It was moved to ${join(directory.path, moved)}`)]);
    expect((await store.eraseUser("tom")).damagedFiles).toEqual([join(directory.path, moved)]);
    store.clear();
    expect(readdirSync(directory.path)).toEqual([]);
  });
});
