/** The history tables; see SCHEMA.md. */
import type { Database } from "better-sqlite3";

/** "GRAT" in ASCII. Distinguishes our files from other SQLite databases. */
export const APPLICATION_ID = 0x47524154;

/** The schema version, stored as PRAGMA user_version. Files with a different version are rejected. */
export const SCHEMA_VERSION = 1;

const TABLES = `
  -- AUTOINCREMENT: ids are never reused, so that old chunks of a deleted series never belong to a new one.
  CREATE TABLE series (
    id INTEGER PRIMARY KEY AUTOINCREMENT,
    cluster TEXT NOT NULL,
    host TEXT NOT NULL,
    metric TEXT NOT NULL,
    type TEXT NOT NULL,
    units TEXT NOT NULL,
    -- 0, '': unknown. Needed by stores that catch up.
    tmax_s REAL NOT NULL,
    slope TEXT NOT NULL,
    target TEXT NOT NULL DEFAULT '',
    UNIQUE (cluster, host, metric)
  ) STRICT;
  -- For one metric of all hosts: without it, a query reads every series of the cluster.
  CREATE INDEX series_by_metric ON series (cluster, metric);

  -- The newest samples of each series, rewritten with each append: close together, so that few pages change.
  CREATE TABLE tail (
    series_id INTEGER PRIMARY KEY,
    start_ms REAL NOT NULL,
    end_ms REAL NOT NULL,
    count INTEGER NOT NULL,
    blob BLOB NOT NULL
  ) STRICT;

  -- Older samples, moved here from the tail; never changed, only appended and deleted by age.
  CREATE TABLE chunk (
    id INTEGER PRIMARY KEY,
    series_id INTEGER NOT NULL,
    start_ms REAL NOT NULL,
    end_ms REAL NOT NULL,
    count INTEGER NOT NULL,
    blob BLOB NOT NULL,
    -- A few of the samples, for charts of a day and more; NULL: all samples are read.
    sparse BLOB
  ) STRICT;
  CREATE UNIQUE INDEX chunk_by_series ON chunk (series_id, start_ms);
  CREATE INDEX chunk_by_end ON chunk (end_ms);

  -- When samples were written: outside these intervals, other stores may have more.
  CREATE TABLE written (
    from_ms REAL PRIMARY KEY,
    to_ms REAL NOT NULL
  ) STRICT;

  CREATE TABLE event (
    sequence INTEGER PRIMARY KEY,
    time_ms REAL NOT NULL,
    json TEXT NOT NULL
  ) STRICT;

  CREATE TABLE meta (
    key TEXT PRIMARY KEY,
    value TEXT NOT NULL
  ) STRICT, WITHOUT ROWID;
`;

/** Creates the tables of a new file, in one transaction. */
export function createTables(db: Database): void {
  db.transaction(() => {
    // Check again while holding the lock, because another program may have created the tables.
    if (readSchemaVersion(db) !== 0) return;
    db.exec(TABLES);
    db.pragma(`application_id = ${APPLICATION_ID}`);
    db.pragma(`user_version = ${SCHEMA_VERSION}`);
  }).exclusive();
}

/** Returns the schema version of an open database, or 0 for a new file. */
export function readSchemaVersion(db: Database): number {
  return db.pragma("user_version", { simple: true }) as number;
}
