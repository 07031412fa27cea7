/** The job tables. Each job is stored as JSON; the other columns are for queries. */
import type { Database } from "better-sqlite3";
import { StorageError } from "../errors.js";

/** The schema version, stored as PRAGMA user_version. Files with a different version are rejected. */
export const SCHEMA_VERSION = 2;

const TABLES = `
  CREATE TABLE job (
    number INTEGER PRIMARY KEY,
    source TEXT NOT NULL,
    id TEXT NOT NULL,
    user TEXT NOT NULL,
    cluster TEXT NOT NULL,
    start_ms REAL NOT NULL,
    -- 0 while it runs.
    end_ms REAL NOT NULL,
    json TEXT NOT NULL,
    -- A requeued job runs again under the same id.
    UNIQUE (source, id, start_ms)
  ) STRICT;
  CREATE INDEX job_by_id ON job (id);
  CREATE INDEX job_by_user ON job (user, start_ms);
  CREATE INDEX job_by_start ON job (start_ms, end_ms);
  CREATE INDEX job_by_end ON job (end_ms);
  -- The longest duration limits how early a job that was running at a given time can have started.
  CREATE INDEX job_by_length ON job (end_ms - start_ms);

  -- Indexes jobs by every name of their hosts: Ganglia's and the scheduler's.
  CREATE TABLE job_host (
    host TEXT NOT NULL,
    start_ms REAL NOT NULL,
    number INTEGER NOT NULL REFERENCES job ON DELETE CASCADE,
    PRIMARY KEY (host, start_ms, number)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX job_host_by_number ON job_host (number);
`;

/**
 * Creates the tables in a single transaction if the file is new.
 * @throws StorageError if the file has a different schema version
 */
export function ensureTables(db: Database, file: string): void {
  const version = db.pragma("user_version", { simple: true }) as number;
  if (version === SCHEMA_VERSION) return;
  if (version !== 0) throw new StorageError("storage-newer", `${file} was written by a different version of Grate`);
  db.transaction(() => {
    db.exec(TABLES);
    db.pragma(`user_version = ${SCHEMA_VERSION}`);
  }).exclusive();
}
