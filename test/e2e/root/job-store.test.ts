/** Tests the job store on a full disk. Needs root. */

import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { JobFilter } from "../../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../../core/model/jobs/stored-job.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { RecordingLog } from "../../storage/support/sqlite.js";
import { createTemporaryDirectory, type TemporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";
import { createStoredJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const ALL_JOBS: JobFilter = { fromMs: 0, toMs: 9e15, limit: 10_000 };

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
const open = (path = getDatabasePath()) => new SqliteJobStore({ file: path, clock: new VirtualClock(START_MS), log });
const createEndedJob = (id: string, overrides: Partial<StoredJob> = {}) =>
  createStoredJob({ id, state: "completed", endMs: START_MS + HOUR_MS, exitCode: 0, ...overrides });

const tmpfs = mountTmpfs(2 ** 20);
test.skipIf(tmpfs === undefined)("saving fails atomically on a full disk and succeeds once space is available", () => {
  const path = tmpfs?.path ?? "";
  store = open(join(path, "jobs.sqlite"));
  store.save([createEndedJob("1")]);
  const filler = join(path, "filler");
  try {
    for (;;) appendFileSync(filler, Buffer.alloc(4_096));
  } catch {
    // The disk is full.
  }
  const many = Array.from({ length: 500 }, (_, i) => createEndedJob(String(i)));
  expect(() => store.save(many)).toThrow(expect.objectContaining({ code: "storage-full" }));
  expect(store.ended(ALL_JOBS)).toHaveLength(1);
  rmSync(filler);
  store.save(many.slice(0, 100));
  expect(store.ended(ALL_JOBS)).toHaveLength(100);
  store.close();
  tmpfs?.remove();
});
