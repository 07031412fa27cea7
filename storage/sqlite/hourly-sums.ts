/**
 * The table hourly: for one metric of a large cluster, the sum and number of each host's samples in an hour. It only makes reading
 * averages faster. The hours of a metric have no gaps, and all others are read from the samples. See SCHEMA.md.
 */
import type { Database, Statement } from "better-sqlite3";
import { getOrInsert } from "../../core/base/maps.js";
import { HOURLY_SUMS_HOSTS_MIN, type ManyBucketsQuery, type NamedBuckets } from "../../core/model/history/archive.js";
import type { NamedGrid } from "../../core/model/history/bucket-table.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";

/** Created when it is first needed, so files of small sites do not have it. */
const TABLE = `CREATE TABLE IF NOT EXISTS hourly (
  cluster TEXT NOT NULL, metric TEXT NOT NULL, start_ms REAL NOT NULL, blob BLOB NOT NULL,
  UNIQUE (cluster, metric, start_ms)) STRICT`;

/** Constants are never compared, and metrics with labels would multiply the cost by 30. */
const WANTED = `SELECT cluster, metric FROM series WHERE type <> 'string' AND slope <> 'zero' AND instr(metric, '{') = 0
  GROUP BY cluster, metric HAVING count(*) >= ${HOURLY_SUMS_HOSTS_MIN}`;

const METRIC = "cluster = @cluster AND metric = @metric";

/** An hour is summed up when it ended this long ago; a sample that is even later makes it necessary again. */
const DELAY_MS = 20 * 60_000;
/** A day is compared with the nine days before it, and the longest range, a month, with two months. */
const BACK_MS = { first: 10 * DAY_MS, kept: 100 * DAY_MS } as const;
/** Little-endian: series id and number of samples (32 bits each), sum (double). */
const ENTRY_BYTES = 16;

type Metric = Pick<SeriesKey, "cluster" | "metric">;

export class HourlySums {
  readonly #db: Database;
  readonly #statements = new Map<string, Statement>();
  /** Metrics that still have their turn for the hours before #dueMs. */
  #waiting: Metric[] = [];
  #dueMs = Number.NaN;
  /** No row ends after this time; undefined until it is needed. */
  #endMs: number | undefined;

  constructor(db: Database) {
    this.#db = db;
  }

  /** Call if another program has written to the file, or a transaction was rolled back. */
  forget(): void {
    this.#endMs = undefined;
  }

  /** Hot: call for each series of an append. Deletes the hours that its new samples make wrong, and all later ones. */
  noteSamples({ cluster, metric }: Metric, firstMs: number): void {
    this.#endMs ??= this.#exists() ? this.#endOf("true", {}) : Number.NEGATIVE_INFINITY;
    if (firstMs >= this.#endMs) return;
    this.#run(`DELETE FROM hourly WHERE ${METRIC} AND start_ms > @ms`, { cluster, metric, ms: firstMs - HOUR_MS });
  }

  /**
   * Adds the missing hours of one metric, at most a day of them, so that no append takes long. Call at the end of each append.
   * @param nowMs time of its oldest new sample
   * @param read summarizes the samples; undefined if they are damaged
   */
  extend(nowMs: number, read: (query: ManyBucketsQuery) => NamedBuckets | undefined): void {
    const dueMs = hourOf(nowMs - DELAY_MS);
    if (this.#waiting.length === 0 && dueMs !== this.#dueMs) {
      [this.#waiting, this.#dueMs] = [this.#prepared(WANTED).all() as Metric[], dueMs];
      if (this.#exists()) this.#run("DELETE FROM hourly WHERE start_ms < @ms", { ms: this.#oldestMs(BACK_MS.kept) });
    }
    const names = this.#waiting.pop();
    if (names === undefined) return;
    this.#db.exec(TABLE);
    const endMs = this.#endOf(METRIC, names);
    const fromMs = Number.isFinite(endMs) ? endMs : this.#oldestMs(BACK_MS.first);
    const toMs = Math.min(fromMs + DAY_MS, dueMs);
    const found =
      fromMs < toMs
        ? read({ ...names, fromMs, toMs, stepMs: HOUR_MS, isMeanOnly: true, cellsMax: Infinity })
        : undefined;
    if (found === undefined) return;
    const ids = new Map([...this.#hostsOf(names)].map(([id, host]) => [host, id]));
    const { steps, counts, sums } = found.table;
    for (let step = 0; step < steps; step++) {
      const blob = Buffer.alloc(found.names.length * ENTRY_BYTES);
      for (const [row, host] of found.names.entries()) {
        blob.writeUInt32LE(ids.get(host) as number, row * ENTRY_BYTES);
        blob.writeUInt32LE(counts[row * steps + step] as number, row * ENTRY_BYTES + 4);
        blob.writeDoubleLE(sums[row * steps + step] as number, row * ENTRY_BYTES + 8);
      }
      const ms = fromMs + step * HOUR_MS;
      this.#run("INSERT INTO hourly VALUES (@cluster, @metric, @ms, @blob)", { ...names, ms, blob });
    }
    this.forget();
  }

  /**
   * Adds the stored hours if the query is for the means of one metric of all hosts.
   * @returns the times that remain to be read
   */
  addTo(buckets: NamedGrid, query: ManyBucketsQuery): { fromMs: number; toMs: number }[] {
    const { cluster, host, metric = "", fromMs, toMs, stepMs, endsMs } = query;
    if (!query.isMeanOnly || host !== undefined || stepMs % HOUR_MS !== 0 || !this.#exists()) return [query];
    let lastMs = toMs - HOUR_MS;
    for (const endMs of endsMs?.values() ?? []) lastMs = Math.min(lastMs, endMs - HOUR_MS);
    const hosts = this.#hostsOf({ cluster, metric });
    /** By position in the blob, which rarely changes from one hour to the next. */
    const ids: number[] = [];
    const rows: (number | undefined)[] = [];
    const sql = `SELECT start_ms, blob FROM hourly WHERE ${METRIC} AND start_ms BETWEEN @fromMs AND @lastMs ORDER BY start_ms`;
    const hours = this.#prepared(sql).raw().iterate({ cluster, metric, fromMs, lastMs }) as Iterable<[number, Buffer]>;
    let [firstMs, endMs] = [toMs, toMs];
    for (const [startMs, blob] of hours) {
      [firstMs, endMs] = [Math.min(firstMs, startMs), startMs + HOUR_MS];
      const step = Math.floor((startMs - buckets.grid.startMs) / stepMs) | 0;
      const view = new DataView(blob.buffer, blob.byteOffset, blob.length);
      for (let i = 0, end = Math.floor(blob.length / ENTRY_BYTES); i < end; i++) {
        const count = view.getUint32(i * ENTRY_BYTES + 4, true);
        if (count === 0) continue;
        const id = view.getUint32(i * ENTRY_BYTES, true);
        if (ids[i] !== id) {
          // Retention may have deleted the series.
          const name = hosts.get(id);
          [ids[i], rows[i]] = [id, name === undefined ? name : buckets.rowOf(name)];
        }
        const row = rows[i];
        if (row !== undefined)
          buckets.grid.addSummary(row, step, count, view.getFloat64(i * ENTRY_BYTES + 8, true), 0, 0);
      }
    }
    return [
      { fromMs, toMs: firstMs },
      { fromMs: endMs, toMs },
    ];
  }

  /** @returns names by series id */
  #hostsOf({ cluster, metric }: Metric): Map<number, string> {
    const sql = `SELECT json_array(json_group_array(id), json_group_array(host)) FROM series INDEXED BY series_by_metric WHERE ${METRIC}`;
    const [ids, hosts] = JSON.parse(this.#get(sql, { cluster, metric })) as [number[], string[]];
    return new Map(ids.map((id, i) => [id, hosts[i] as string]));
  }

  /** Hours are not kept longer than the samples, whose size may be limited. */
  #oldestMs(backMs: number): number {
    const chunkMs = this.#get<number | undefined>("SELECT start_ms FROM chunk ORDER BY end_ms LIMIT 1", {});
    return Math.max(this.#dueMs - backMs, hourOf(chunkMs ?? this.#dueMs));
  }

  #endOf(condition: string, names: object): number {
    const startMs = this.#get<number | null>(`SELECT max(start_ms) FROM hourly WHERE ${condition}`, names);
    return (startMs ?? Number.NEGATIVE_INFINITY) + HOUR_MS;
  }

  #exists(): boolean {
    return this.#get("SELECT 1 FROM sqlite_schema WHERE name = 'hourly'", {}) !== undefined;
  }

  #get<T = string>(sql: string, parameters: object): T {
    return this.#prepared(sql).pluck().get(parameters) as T;
  }

  #run(sql: string, parameters: object): void {
    this.#prepared(sql).run(parameters);
  }

  /** Statements cannot be prepared before the table exists. */
  #prepared(sql: string): Statement {
    return getOrInsert(this.#statements, sql, () => this.#db.prepare(sql));
  }
}

const hourOf = (timeMs: number) => Math.floor(timeMs / HOUR_MS) * HOUR_MS;
