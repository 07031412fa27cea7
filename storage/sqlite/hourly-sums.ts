import type { Database, Statement } from "better-sqlite3";
import { getOrInsert } from "../../core/base/maps.js";
import { HOURLY_SUMS_HOSTS_MIN, type ManyBucketsQuery, type NamedBuckets } from "../../core/model/history/archive.js";
import type { NamedGrid } from "../../core/model/history/bucket-table.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";

/** SQL that creates the table. It runs on first use, so databases at small sites do not have the table. */
const CREATE_TABLE = `CREATE TABLE IF NOT EXISTS hourly (
  cluster TEXT NOT NULL, metric TEXT NOT NULL, start_ms REAL NOT NULL, blob BLOB NOT NULL,
  UNIQUE (cluster, metric, start_ms)) STRICT`;

/**
 * Selects the metrics to sum. Constant metrics are excluded because they are never compared, and labeled metrics
 * because they would multiply the cost by 30.
 */
const SELECT_METRICS = `SELECT cluster, metric FROM series WHERE type <> 'string' AND slope <> 'zero' AND instr(metric, '{') = 0
  GROUP BY cluster, metric HAVING count(*) >= ${HOURLY_SUMS_HOSTS_MIN}`;

const METRIC_CONDITION = "cluster = @cluster AND metric = @metric";

/**
 * How long to wait after the end of an hour before computing its sums. If a sample arrives even later, the sums are
 * recomputed.
 */
const DELAY_MS = 20 * 60_000;
/**
 * How far back the sums are initially computed, and how long they are retained. Comparisons use the preceding nine days
 * as the baseline for a one-day range, and the preceding two months for the longest range (one month).
 */
const LOOKBACK_MS = { first: 10 * DAY_MS, retained: 100 * DAY_MS } as const;
/** Size of an entry: series id and sample count (32 bits each), then the sum (double), all little-endian. */
const ENTRY_BYTES = 16;

type Metric = Pick<SeriesKey, "cluster" | "metric">;

/**
 * Manages the `hourly` table, a cache that speeds up reading averages. For each metric of a large cluster, it holds the
 * sum and count of each host's samples per hour. The stored hours of a metric are contiguous, and all other hours are
 * computed from raw samples. See SCHEMA.md.
 */
export class HourlySums {
  readonly #db: Database;
  readonly #statements = new Map<string, Statement>();
  /** Metrics that still need to be summed up to #dueMs. */
  #pendingMetrics: Metric[] = [];
  #dueMs = Number.NaN;
  /** Upper bound on the end time of all rows. Computed lazily. */
  #endMs: number | undefined;

  constructor(db: Database) {
    this.#db = db;
  }

  /**
   * Discards the cached end time. Call it if another program has written to the file, or a transaction was rolled back.
   */
  clearCache(): void {
    this.#endMs = undefined;
  }

  /**
   * Deletes the hours that new samples invalidate, and all later hours. Hot path: called for each series in an append.
   */
  invalidateFrom({ cluster, metric }: Metric, firstMs: number): void {
    this.#endMs ??= this.#exists() ? this.#readEndMs("true", {}) : Number.NEGATIVE_INFINITY;
    if (firstMs >= this.#endMs) return;
    this.#run(`DELETE FROM hourly WHERE ${METRIC_CONDITION} AND start_ms > @ms`, {
      cluster,
      metric,
      ms: firstMs - HOUR_MS,
    });
  }

  /**
   * Computes the missing sums for one metric, at most one day's worth per call to keep appends fast. Call this at the
   * end of each append.
   * @param nowMs the time of the append's oldest new sample
   * @param read aggregates the samples; returns undefined if they are damaged
   */
  extend(nowMs: number, read: (query: ManyBucketsQuery) => NamedBuckets | undefined): void {
    const dueMs = floorToHour(nowMs - DELAY_MS);
    if (this.#pendingMetrics.length === 0 && dueMs !== this.#dueMs) {
      [this.#pendingMetrics, this.#dueMs] = [this.#prepare(SELECT_METRICS).all() as Metric[], dueMs];
      if (this.#exists())
        this.#run("DELETE FROM hourly WHERE start_ms < @ms", { ms: this.#findOldestMs(LOOKBACK_MS.retained) });
    }
    const names = this.#pendingMetrics.pop();
    if (names === undefined) return;
    this.#db.exec(CREATE_TABLE);
    const endMs = this.#readEndMs(METRIC_CONDITION, names);
    const fromMs = Number.isFinite(endMs) ? endMs : this.#findOldestMs(LOOKBACK_MS.first);
    const toMs = Math.min(fromMs + DAY_MS, dueMs);
    const result =
      fromMs < toMs
        ? read({ ...names, fromMs, toMs, stepMs: HOUR_MS, isMeanOnly: true, cellsMax: Infinity })
        : undefined;
    if (result === undefined) return;
    const ids = new Map([...this.#readHosts(names)].map(([id, host]) => [host, id]));
    const { steps, counts, sums } = result.table;
    for (let step = 0; step < steps; step++) {
      const blob = Buffer.alloc(result.names.length * ENTRY_BYTES);
      for (const [row, host] of result.names.entries()) {
        blob.writeUInt32LE(ids.get(host) as number, row * ENTRY_BYTES);
        blob.writeUInt32LE(counts[row * steps + step] as number, row * ENTRY_BYTES + 4);
        blob.writeDoubleLE(sums[row * steps + step] as number, row * ENTRY_BYTES + 8);
      }
      const ms = fromMs + step * HOUR_MS;
      this.#run("INSERT INTO hourly VALUES (@cluster, @metric, @ms, @blob)", { ...names, ms, blob });
    }
    this.clearCache();
  }

  /**
   * Adds the stored hours to the buckets, if the query is for the means of one metric across all hosts.
   * @returns the time ranges that remain to be read
   */
  addTo(buckets: NamedGrid, query: ManyBucketsQuery): { fromMs: number; toMs: number }[] {
    const { cluster, host, metric = "", fromMs, toMs, stepMs, endsMs } = query;
    if (!query.isMeanOnly || host !== undefined || stepMs % HOUR_MS !== 0 || !this.#exists()) return [query];
    let lastMs = toMs - HOUR_MS;
    for (const endMs of endsMs?.values() ?? []) lastMs = Math.min(lastMs, endMs - HOUR_MS);
    const hosts = this.#readHosts({ cluster, metric });
    /**
     * Cache lookups by position in the blob, because the order of the series rarely changes from one hour to the next.
     */
    const ids: number[] = [];
    const rows: (number | undefined)[] = [];
    const sql = `SELECT start_ms, blob FROM hourly WHERE ${METRIC_CONDITION} AND start_ms BETWEEN @fromMs AND @lastMs ORDER BY start_ms`;
    const hours = this.#prepare(sql).raw().iterate({ cluster, metric, fromMs, lastMs }) as Iterable<[number, Buffer]>;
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
          [ids[i], rows[i]] = [id, name === undefined ? name : buckets.getOrAddRow(name)];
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

  /** Returns the host names of a metric, keyed by series id. */
  #readHosts({ cluster, metric }: Metric): Map<number, string> {
    const sql = `SELECT json_array(json_group_array(id), json_group_array(host)) FROM series INDEXED BY series_by_metric WHERE ${METRIC_CONDITION}`;
    const [ids, hosts] = JSON.parse(this.#get(sql, { cluster, metric })) as [number[], string[]];
    return new Map(ids.map((id, i) => [id, hosts[i] as string]));
  }

  /**
   * Returns the oldest hour to store. Sums are never kept longer than the raw samples, which a size limit may delete
   * early.
   */
  #findOldestMs(lookbackMs: number): number {
    const chunkMs = this.#get<number | undefined>("SELECT start_ms FROM chunk ORDER BY end_ms LIMIT 1", {});
    return Math.max(this.#dueMs - lookbackMs, floorToHour(chunkMs ?? this.#dueMs));
  }

  #readEndMs(condition: string, names: object): number {
    const startMs = this.#get<number | null>(`SELECT max(start_ms) FROM hourly WHERE ${condition}`, names);
    return (startMs ?? Number.NEGATIVE_INFINITY) + HOUR_MS;
  }

  #exists(): boolean {
    return this.#get("SELECT 1 FROM sqlite_schema WHERE name = 'hourly'", {}) !== undefined;
  }

  #get<T = string>(sql: string, parameters: object): T {
    return this.#prepare(sql).pluck().get(parameters) as T;
  }

  #run(sql: string, parameters: object): void {
    this.#prepare(sql).run(parameters);
  }

  /** Prepares a statement lazily, because statements cannot be prepared before the table exists. */
  #prepare(sql: string): Statement {
    return getOrInsert(this.#statements, sql, () => this.#db.prepare(sql));
  }
}

const floorToHour = (timeMs: number) => Math.floor(timeMs / HOUR_MS) * HOUR_MS;
