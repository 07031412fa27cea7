import type { Database } from "better-sqlite3";
import type { JobFilter, JobRecord } from "../../core/model/jobs/scheduler.js";
import { ERASED, PERSONAL_FIELDS, type StoredJob } from "../../core/model/jobs/stored-job.js";

/**
 * Maximum number of stored jobs (about 1 GB). Beyond this limit, the oldest jobs are deleted regardless of their age.
 */
const JOBS_MAX = 1_000_000;
/** Number of rows to delete at a time, so that other calls are not blocked for long. */
const DELETE_ROWS_MAX = 1_000;

/** Number of rows that one step of a search examines, and that one step of an erasure rewrites. Each takes a few ms. */
export const SEARCH_STEP_ROWS = 2_000;
export const ERASE_STEP_ROWS = 200;

/** A job that matches a search, before its record has been read. */
export interface JobMatch {
  readonly number: number;
  readonly lengthMs: number;
}

type RunKey = Pick<JobRecord, "source" | "id" | "startMs">;

/** Reads and writes jobs in an open database. */
export class JobTables {
  readonly #db: Database;
  readonly #selectRun;
  /** Inserts or updates jobs in a single transaction. */
  readonly save: (jobs: readonly StoredJob[]) => void;

  constructor(db: Database) {
    this.#db = db;
    this.#selectRun = db
      .prepare<RunKey & { beforeMs: number }, string>(
        `SELECT json FROM job WHERE source = @source AND id = @id AND (start_ms = @startMs OR start_ms < @beforeMs)
         ORDER BY start_ms = @startMs DESC, start_ms DESC LIMIT 1`,
      )
      .pluck();
    this.save = this.#prepareSave();
  }

  listRunning(): StoredJob[] {
    return this.#db.prepare<[], string>("SELECT json FROM job WHERE end_ms = 0").pluck().all().map(parseJob);
  }

  /** Returns the run with the given start time, falling back to the job's newest run that began before `beforeMs`. */
  get({ source, id, startMs }: RunKey, beforeMs: number): StoredJob | undefined {
    const json = this.#selectRun.get({ source, id, startMs, beforeMs });
    return json === undefined ? undefined : parseJob(json);
  }

  /** Returns the finished jobs that match a filter, by the same rules as the collector's matchesFilter. */
  listFinished(filter: JobFilter): StoredJob[] {
    return this.load(this.#findMatches(filter, this.#getEarliestStartMs(filter)));
  }

  /**
   * Searches only the newest of the jobs that started before `filter.toMs`.
   * @returns the matches in the filter's order, and `toMs` for the next step, or undefined after the last one
   */
  searchStep(filter: JobFilter): { readonly matches: JobMatch[]; readonly nextToMs: number | undefined } {
    const earliestMs = this.#getEarliestStartMs(filter);
    const nextToMs = this.#db
      .prepare<[number, number, number], number>(
        "SELECT start_ms FROM job WHERE start_ms < ? AND start_ms > ? ORDER BY start_ms DESC LIMIT 1 OFFSET ?",
      )
      .pluck()
      .get(filter.toMs, earliestMs, SEARCH_STEP_ROWS);
    return { matches: this.#findMatches(filter, nextToMs ?? earliestMs), nextToMs };
  }

  /** Reads the records of jobs, except those that have been deleted since they were found. */
  load(matches: readonly JobMatch[]): StoredJob[] {
    const select = this.#db.prepare<[number], string>("SELECT json FROM job WHERE number = ?").pluck();
    return matches.flatMap(({ number }) => select.get(number) ?? []).map(parseJob);
  }

  #getEarliestStartMs({ fromMs }: JobFilter): number {
    const longestMs = this.#db
      .prepare<[], number>("SELECT end_ms - start_ms FROM job ORDER BY end_ms - start_ms DESC LIMIT 1")
      .pluck()
      .get();
    return fromMs - Math.max(0, longestMs ?? 0);
  }

  #findMatches(filter: JobFilter, sinceMs: number): JobMatch[] {
    const { owners, ...fields } = filter;
    const params = {
      ...fields,
      sinceMs,
      ...(owners && { owner: owners.user, accounts: JSON.stringify(owners.accounts) }),
    };
    return this.#db.prepare<[typeof params], JobMatch>(buildSelect(filter)).all(params);
  }

  /**
   * Deletes jobs that ended before `beforeMs`, and the oldest jobs if there are too many.
   * @returns whether there may be more to delete
   */
  deleteOldJobs(beforeMs: number, jobsMax = JOBS_MAX): boolean {
    const deleteExpired = this.#db.prepare(
      "DELETE FROM job WHERE number IN (SELECT number FROM job WHERE end_ms > 0 AND end_ms <= ? ORDER BY end_ms LIMIT ?)",
    );
    // Row numbers are assigned consecutively, so the difference between two of them gives the number of jobs.
    const deleteExcess = this.#db.prepare(
      `DELETE FROM job WHERE number IN (SELECT number FROM job
        WHERE end_ms > 0 AND number <= (SELECT max(number) FROM job) - ? ORDER BY number LIMIT ?)`,
    );
    return (
      deleteExpired.run(beforeMs, DELETE_ROWS_MAX).changes + deleteExcess.run(jobsMax, DELETE_ROWS_MAX).changes >=
      DELETE_ROWS_MAX
    );
  }

  /** Erases the personal fields of up to ERASE_STEP_ROWS of a user's jobs, and returns the number of jobs affected. */
  eraseUser(user: string): number {
    const fields = PERSONAL_FIELDS.map((field) => `'$.${field}', @erased`).join(", ");
    const erase = this.#db.prepare(
      `UPDATE job SET user = @erased, json = json_set(json, ${fields})
       WHERE number IN (SELECT number FROM job WHERE user = @user AND @user != @erased LIMIT ${ERASE_STEP_ROWS})`,
    );
    return erase.run({ user, erased: ERASED }).changes;
  }

  #prepareSave(): (jobs: readonly StoredJob[]) => void {
    const upsert = this.#db
      .prepare<[string, string, string, string, number, number, string], number>(
        `INSERT INTO job (source, id, user, cluster, start_ms, end_ms, json) VALUES (?, ?, ?, ?, ?, ?, ?)
         ON CONFLICT (source, id, start_ms) DO UPDATE SET user = excluded.user, cluster = excluded.cluster,
           end_ms = excluded.end_ms, json = excluded.json
         RETURNING number`,
      )
      .pluck();
    const deleteHosts = this.#db.prepare<[number]>("DELETE FROM job_host WHERE number = ?");
    const insertHost = this.#db.prepare<[string, number, number]>(
      "INSERT INTO job_host (host, start_ms, number) VALUES (?, ?, ?)",
    );
    return this.#db.transaction((jobs: readonly StoredJob[]) => {
      for (const job of jobs) {
        const { source, id, user, cluster, startMs, endMs } = job;
        const previous = this.get(job, 0);
        const number = upsert.get(source, id, user, cluster, startMs, endMs, JSON.stringify(job)) as number;
        if (previous !== undefined && toHostsKey(previous) === toHostsKey(job)) continue;
        deleteHosts.run(number);
        for (const host of listHostNames(job)) insertHost.run(host, startMs, number);
      }
    }).immediate;
  }
}

/**
 * Builds the SQL for a filter. SQLite's query planner has no table statistics, so a unary plus is used to stop it from
 * choosing an unselective index.
 */
function buildSelect({ id, source, user, cluster, host, owners, order }: JobFilter): string {
  const start = id === undefined && host === undefined ? "start_ms" : "+start_ms";
  const conditions = [
    `${start} < @toMs`,
    `${start} >= @sinceMs`,
    "+end_ms > @fromMs",
    "+end_ms > 0",
    // For example, job ID 48213 also matches 48213_7 and 48213.pbs01, but not 482130.
    id !== undefined &&
      "id >= @id AND id < @id || char(1114111) AND substr(id, length(@id) + 1) NOT GLOB '[0-9A-Za-z]*'",
    source !== undefined && "+source = @source",
    user !== undefined && `${id === undefined && host === undefined ? "" : "+"}user = @user`,
    owners !== undefined &&
      (id !== undefined || user !== undefined) &&
      `(+user = nullif(@owner, '') OR
        nullif(json ->> '$.account', '') IN (SELECT value FROM json_each(@accounts)))`,
    cluster !== undefined && "cluster = @cluster",
    host !== undefined &&
      "number IN (SELECT number FROM job_host WHERE host = @host AND start_ms < @toMs AND start_ms >= @sinceMs)",
  ].filter((condition) => condition !== false);
  const orderBy = order === undefined ? `${start} DESC` : "start_ms - end_ms";
  // The JSON is read afterwards, because a sort has to process every matching job.
  return `SELECT number, end_ms - start_ms AS lengthMs FROM job WHERE ${conditions.join(" AND ")}
    ORDER BY ${orderBy} LIMIT @limit`;
}

function listHostNames({ hosts, nodes }: StoredJob): Set<string> {
  return new Set([...hosts, ...nodes]);
}

const toHostsKey = (job: StoredJob) => [...listHostNames(job)].join("\0");

const parseJob = (json: string) => JSON.parse(json) as StoredJob;
