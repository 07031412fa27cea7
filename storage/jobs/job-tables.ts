/** Reads and writes jobs in an open database. */
import type { Database } from "better-sqlite3";
import { ERASED, type KeptJob, PERSONAL_FIELDS } from "../../core/model/jobs/kept-job.js";
import type { JobQuestion, JobRecord } from "../../core/model/jobs/scheduler.js";

/** Above this, the oldest jobs are deleted, whatever their age. About 1 GB. */
const JOBS_MAX = 1_000_000;
/** Number of rows deleted at a time, so that other calls do not wait long. */
const ROWS_MAX = 1_000;

type RunKey = Pick<JobRecord, "source" | "id" | "startMs">;

export class JobTables {
  readonly #db: Database;
  readonly #find;
  /** All or none. */
  readonly save: (jobs: readonly KeptJob[]) => void;

  constructor(db: Database) {
    this.#db = db;
    this.#find = db
      .prepare<RunKey & { beforeMs: number }, string>(
        `SELECT json FROM job WHERE source = @source AND id = @id AND (start_ms = @startMs OR start_ms < @beforeMs)
         ORDER BY start_ms = @startMs DESC, start_ms DESC LIMIT 1`,
      )
      .pluck();
    this.save = this.#prepareSave();
  }

  running(): KeptJob[] {
    return this.#db.prepare<[], string>("SELECT json FROM job WHERE end_ms = 0").pluck().all().map(parseJob);
  }

  /** @returns the run with this start, or else the job's newest run that began before `beforeMs` */
  get({ source, id, startMs }: RunKey, beforeMs: number): KeptJob | undefined {
    const json = this.#find.get({ source, id, startMs, beforeMs });
    return json === undefined ? undefined : parseJob(json);
  }

  /** Returns ended jobs, by the same rules as the collector's isAskedFor. */
  ended(question: JobQuestion): KeptJob[] {
    const longestMs = this.#db
      .prepare<[], number>("SELECT end_ms - start_ms FROM job ORDER BY end_ms - start_ms DESC LIMIT 1")
      .pluck()
      .get();
    const { owners, ...named } = question;
    const bounds = {
      ...named,
      sinceMs: question.fromMs - Math.max(0, longestMs ?? 0),
      ...(owners && { owner: owners.user, accounts: JSON.stringify(owners.accounts) }),
    };
    return this.#db.prepare<[typeof bounds], string>(sqlOf(question)).pluck().all(bounds).map(parseJob);
  }

  /** Deletes jobs that ended before a time, and the oldest if there are too many. @returns whether there may be more */
  forget(beforeMs: number, jobsMax = JOBS_MAX): boolean {
    const old = this.#db.prepare(
      "DELETE FROM job WHERE number IN (SELECT number FROM job WHERE end_ms > 0 AND end_ms <= ? ORDER BY end_ms LIMIT ?)",
    );
    // Numbers increase by one, so the difference between two numbers is a number of jobs.
    const tooMany = this.#db.prepare(
      `DELETE FROM job WHERE number IN (SELECT number FROM job
        WHERE end_ms > 0 AND number <= (SELECT max(number) FROM job) - ? ORDER BY number LIMIT ?)`,
    );
    return old.run(beforeMs, ROWS_MAX).changes + tooMany.run(jobsMax, ROWS_MAX).changes >= ROWS_MAX;
  }

  /** @returns the number of jobs that were the user's */
  eraseUser(user: string): number {
    const fields = PERSONAL_FIELDS.map((field) => `'$.${field}', @erased`).join(", ");
    const erase = this.#db.prepare(
      `UPDATE job SET user = @erased, json = json_set(json, ${fields}) WHERE user = @user`,
    );
    return erase.run({ user, erased: ERASED }).changes;
  }

  #prepareSave(): (jobs: readonly KeptJob[]) => void {
    const upsert = this.#db
      .prepare<[string, string, string, string, number, number, string], number>(
        `INSERT INTO job (source, id, user, cluster, start_ms, end_ms, json) VALUES (?, ?, ?, ?, ?, ?, ?)
         ON CONFLICT (source, id, start_ms) DO UPDATE SET user = excluded.user, cluster = excluded.cluster,
           end_ms = excluded.end_ms, json = excluded.json
         RETURNING number`,
      )
      .pluck();
    const leave = this.#db.prepare<[number]>("DELETE FROM job_host WHERE number = ?");
    const enter = this.#db.prepare<[string, number, number]>(
      "INSERT INTO job_host (host, start_ms, number) VALUES (?, ?, ?)",
    );
    return this.#db.transaction((jobs: readonly KeptJob[]) => {
      for (const job of jobs) {
        const { source, id, user, cluster, startMs, endMs } = job;
        const before = this.get(job, 0);
        const number = upsert.get(source, id, user, cluster, startMs, endMs, JSON.stringify(job)) as number;
        if (before !== undefined && placeOf(before) === placeOf(job)) continue;
        leave.run(number);
        for (const host of hostsOf(job)) enter.run(host, startMs, number);
      }
    }).immediate;
  }
}

/** SQLite's planner does not know the number of jobs. A plus sign keeps it from using an index that leaves too many rows. */
function sqlOf({ id, source, user, cluster, host, owners, order }: JobQuestion): string {
  const start = id === undefined && host === undefined ? "start_ms" : "+start_ms";
  const conditions = [
    `${start} < @toMs`,
    `${start} >= @sinceMs`,
    "+end_ms > @fromMs",
    "+end_ms > 0",
    // 48213 also finds 48213_7 and 48213.pbs01, but not 482130.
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
  const matching = `FROM job WHERE ${conditions.join(" AND ")}`;
  if (order === undefined) return `SELECT json ${matching} ORDER BY ${start} DESC LIMIT @limit`;
  // All matching jobs are sorted, so their texts are only read afterwards.
  return `SELECT json FROM job WHERE number IN (SELECT number ${matching} ORDER BY start_ms - end_ms LIMIT @limit)`;
}

function hostsOf({ hosts, nodes }: KeptJob): Set<string> {
  return new Set([...hosts, ...nodes]);
}

const placeOf = (job: KeptJob) => [...hostsOf(job)].join("\0");

const parseJob = (json: string) => JSON.parse(json) as KeptJob;
