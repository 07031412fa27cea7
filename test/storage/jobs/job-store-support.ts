import type { JobFilter } from "../../../core/model/jobs/scheduler.js";
import type { StoredJob } from "../../../core/model/jobs/stored-job.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { SqliteJobStore } from "../../../storage/jobs/sqlite-job-store.js";
import { createStoredJob, START_MS } from "../../support/fake-job.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { RecordingLog } from "../support/sqlite.js";

export const ALL_JOBS: JobFilter = { fromMs: 0, toMs: 9e15, limit: 10_000 };

/** Opens a job store whose clock is set to START_MS. */
export function openJobStore(file: string, log = new RecordingLog()): SqliteJobStore {
  return new SqliteJobStore({ file, clock: new VirtualClock(START_MS), log });
}

/** Creates a job that completed successfully one hour after START_MS. */
export function createEndedJob(id: string, overrides: Partial<StoredJob> = {}): StoredJob {
  return createStoredJob({ id, state: "completed", endMs: START_MS + HOUR_MS, exitCode: 0, ...overrides });
}
