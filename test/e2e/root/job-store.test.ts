/** The job store on a full disk. Needs root. */

import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { KeptJob } from "../../../core/model/jobs/kept-job.js";
import type { JobQuestion } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { KeptLog } from "../../storage/support/sqlite.js";
import { type TemporaryDirectory, temporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";
import { madeKeptJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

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

const tmpfs = mountTmpfs(2 ** 20);
test.skipIf(tmpfs === undefined)("on a full disk, saving fails as a whole, and works when there is space again", () => {
  const path = tmpfs?.path ?? "";
  store = open(join(path, "jobs.sqlite"));
  store.save([ended("1")]);
  const filler = join(path, "filler");
  try {
    for (;;) appendFileSync(filler, Buffer.alloc(4_096));
  } catch {
    // The disk is full.
  }
  const many = Array.from({ length: 500 }, (_, i) => ended(String(i)));
  expect(() => store.save(many)).toThrow(expect.objectContaining({ code: "storage-full" }));
  expect(store.ended(ANY)).toHaveLength(1);
  rmSync(filler);
  store.save(many.slice(0, 100));
  expect(store.ended(ANY)).toHaveLength(100);
  store.close();
  tmpfs?.remove();
});
