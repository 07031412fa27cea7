/** Jobs in their file: queries, retention, damage, a full disk, and erased names. */

import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { isAskedFor } from "../../../collector/jobs/job-filter.js";
import { ERASED, type KeptJob } from "../../../core/model/jobs/kept-job.js";
import type { JobQuestion } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { JobTables } from "../../../storage/jobs/job-tables.js";
import { requireTables } from "../../../storage/jobs/schema.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { madeKeptJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { KeptLog } from "../support/sqlite.js";
import { type TemporaryDirectory, temporaryDirectory } from "../support/temporary.js";

const ANY: JobQuestion = { fromMs: 0, toMs: 9e15, limit: 10_000 };

let directory: TemporaryDirectory;
let log: KeptLog;
let store: SqliteJobStore;
beforeEach(() => {
  directory = temporaryDirectory();
  log = new KeptLog();
  store = open();
});
afterEach(() => {
  store.close();
  directory.remove();
});

const file = () => join(directory.path, "jobs.sqlite");
const open = (path = file()) => new SqliteJobStore({ file: path, clock: new VirtualClock(START_MS), log });
const ended = (id: string, more: Partial<KeptJob> = {}) =>
  madeKeptJob({ id, state: "completed", endMs: START_MS + HOUR_MS, exitCode: 0, ...more });

test("there is no file without jobs, and only its owner can access it and the files next to it", () => {
  expect([store.running(), store.get(madeKeptJob(), 9e15), store.ended(ANY), store.forget(9e15)]).toEqual([
    [],
    undefined,
    [],
    false,
  ]);
  expect(store.eraseUser("eva")).toEqual({ jobs: 0, damagedFiles: [] });
  expect(readdirSync(directory.path)).toEqual([]);
  const umask = process.umask(0);
  store.save([madeKeptJob()]);
  process.umask(umask);
  const modes = readdirSync(directory.path).map((name) => [name, statSync(join(directory.path, name)).mode & 0o777]);
  expect(Object.fromEntries(modes)).toEqual({
    "jobs.sqlite": 0o600,
    "jobs.sqlite-shm": 0o600,
    "jobs.sqlite-wal": 0o600,
  });
});

test("on request, the shortest jobs are left out instead of the oldest", () => {
  store.save(
    [3, 9, 1, 2].map((hours, i) => ended(`${hours}h`, { startMs: START_MS + i, endMs: START_MS + hours * HOUR_MS })),
  );
  const found = store.ended({ ...ANY, order: "longest", limit: 2 });
  expect(found.map(({ id }) => id).sort()).toEqual(["3h", "9h"]);
});

test("a job is read as it was saved, whatever its names are, and the last version counts", () => {
  const hostile = "'; DROP TABLE job; --\u0000<b>\u202e\u{1f427}";
  const job = madeKeptJob({ id: hostile, name: hostile, user: hostile, nodes: [hostile], usedShares: [0.5] });
  store.save([madeKeptJob({ id: hostile }), job]);
  store.close();
  store = open();
  expect(store.get(job, 0)).toEqual(job);
  expect(store.running()).toEqual([job]);
  store.save([{ ...job, state: "failed", endMs: START_MS + 1 }]);
  expect([store.running(), store.ended({ ...ANY, host: hostile, user: hostile }).length]).toEqual([[], 1]);
});

test("each run of a job has its own record", () => {
  const runs = [0, 1, 2].map((i) => ended("7", { startMs: START_MS + i * HOUR_MS, nodes: [`cn${i}`] }));
  store.save(runs);
  const [first, second] = runs as [KeptJob, KeptJob];
  expect(store.ended(ANY)).toEqual(runs.toReversed());
  expect(store.get(first, 9e15)).toEqual(first);
  expect(store.get({ ...first, startMs: 1 }, START_MS + 2 * HOUR_MS)).toEqual(second);
  expect(store.ended({ ...ANY, host: "cn0" })).toEqual([first]);
});

describe("queries", () => {
  /** 400 jobs on 12 hosts within two days; the longest take a day. */
  const all = Array.from({ length: 400 }, (_, i) => {
    const startMs = START_MS + ((i * 7_919) % 2_880) * 60_000;
    const first = i % 11;
    return ended(`${100 + (i % 150)}${["", "_1", ".pbs"][i % 3]}`, {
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
  test.each<[string, Partial<JobQuestion>]>([
    ["everything", {}],
    ["an hour", day],
    ["one moment", { fromMs: day.fromMs, toMs: day.fromMs }],
    ["before all of them", { toMs: START_MS }],
    ["a user", { user: "eva" }],
    ["a user in an hour", { user: "eva", ...day }],
    ["an unknown user", { user: "EVA" }],
    ["a cluster", { cluster: "lab" }],
    ["a host by Ganglia's name", { host: "cn3.khab" }],
    ["a host by the scheduler's name", { host: "cn3", ...day }],
    ["an id, including its array", { id: "104" }],
    ["an id of an array", { id: "103_1" }],
    ["an id of one scheduler", { id: "103_1", source: "s1" }],
    ["the beginning of an id", { id: "10" }],
    ["an id that is a pattern", { id: "10*" }],
    ["everything combined", { id: "110", user: "ida", host: "cn4", cluster: "khab" }],
  ])("%s: the same jobs as by the collector's rule, newest first", (_, some) => {
    store.save(all);
    const question = { ...ANY, ...some };
    const expected = all.filter((job) => isAskedFor(job, question)).map(({ source, id }) => `${source} ${id}`);
    const found = store.ended(question);
    expect(found.map(({ source, id }) => `${source} ${id}`).sort()).toEqual(expected.sort());
    const starts = found.map(({ startMs }) => startMs);
    expect(starts).toEqual([...starts].sort((a, b) => b - a));
    expect(store.ended({ ...question, limit: 2 })).toHaveLength(Math.min(2, expected.length));
  });

  test("no query scans all jobs", () => {
    const db = new Database(":memory:");
    requireTables(db, "");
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
    for (const some of [{}, { user: "eva" }, { id: "1" }, { host: "cn1" }]) tables.ended({ ...ANY, ...some });
    db.close();
    expect(plans).toEqual([
      expect.stringMatching(/^SEARCH job USING INDEX job_by_start/),
      expect.stringMatching(/^SEARCH job USING INDEX job_by_user/),
      expect.stringMatching(/^SEARCH job USING INDEX job_by_id/),
      expect.stringMatching(/^SEARCH job USING INTEGER PRIMARY KEY.*SEARCH job_host USING PRIMARY KEY/),
    ]);
  });

  test("a job that moved is found only on its new hosts", () => {
    store.save([ended("1")]);
    store.save([ended("1", { nodes: ["cn7"], hosts: ["cn7"] })]);
    expect(["cn1", "cn7"].map((host) => store.ended({ ...ANY, host }).length)).toEqual([0, 1]);
  });
});

test("old jobs are deleted, but not running ones", () => {
  store.save([ended("1"), ended("2", { endMs: START_MS + 2 * HOUR_MS }), madeKeptJob({ id: "3" })]);
  expect(store.forget(START_MS + HOUR_MS)).toBe(false);
  expect([...store.ended(ANY), ...store.running()].map(({ id }) => id)).toEqual(["2", "3"]);
});

test("if there are too many jobs, the oldest are deleted, a thousand at a time", () => {
  const db = new Database(":memory:");
  requireTables(db, "");
  const tables = new JobTables(db);
  tables.save(Array.from({ length: 1_100 }, (_, i) => (i === 0 ? madeKeptJob({ id: "0" }) : ended(String(i)))));
  expect([tables.forget(0, 50), tables.forget(0, 50)]).toEqual([true, false]);
  expect([tables.ended(ANY).length, tables.running().length]).toEqual([50, 1]);
  expect(db.prepare("SELECT count(DISTINCT number) FROM job_host").pluck().get()).toBe(51);
  db.close();
});

test("an erased name is no longer in any file", () => {
  const jobs = Array.from({ length: 500 }, (_, i) =>
    ended(String(i), { user: i % 2 === 0 ? "zaphod" : "tom", name: i % 2 === 0 ? "heartofgold" : "vasp" }),
  );
  store.save(jobs);
  store.save(jobs.map((job) => ({ ...job, exitCode: 1 })));
  const bytes = () => readdirSync(directory.path).map((name) => readFileSync(join(directory.path, name), "latin1"));
  expect(bytes().join("")).toContain("zaphod");
  expect(store.eraseUser("zaphod")).toEqual({ jobs: 250, damagedFiles: [] });
  expect(bytes().join("")).not.toMatch(/zaphod|heartofgold/);
  expect(store.ended({ ...ANY, user: ERASED })).toHaveLength(250);
  expect(store.ended({ ...ANY, user: "tom" })).toHaveLength(250);
});

describe("an unusable file is moved aside, and jobs are saved in a new one", () => {
  test.each<[string, () => void]>([
    ["not a database", () => writeFileSync(file(), "x".repeat(10_000))],
    ["an earlier version", () => void new Database(file()).exec("PRAGMA user_version = 1").close()],
    ["a later version", () => void new Database(file()).exec("PRAGMA user_version = 99").close()],
    [
      "damaged pages",
      () => {
        store.save(Array.from({ length: 200 }, (_, i) => ended(String(i))));
        store.close();
        const bytes = readFileSync(file());
        writeFileSync(file(), bytes.fill(0xa5, 4_096));
      },
    ],
  ])("%s", (_, damage) => {
    damage();
    store = open();
    expect(store.ended(ANY)).toEqual([]);
    store.save([ended("7")]);
    expect(store.ended(ANY)).toHaveLength(1);
    const [moved = ""] = readdirSync(directory.path).filter((name) => name.includes(".damaged-"));
    expect(log.lines).toEqual([expect.stringContaining(`It was moved to ${join(directory.path, moved)}`)]);
    expect(store.eraseUser("tom").damagedFiles).toEqual([join(directory.path, moved)]);
    store.clear();
    expect(readdirSync(directory.path)).toEqual([]);
  });
});
