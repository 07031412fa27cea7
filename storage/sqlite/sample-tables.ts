import type { Database } from "better-sqlite3";
import type { Coverage, HostsByMetric, HostsQuery, ManyQuery, SeriesBatch } from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import type { MetricType, Slope } from "../../core/model/hosts/metric.js";
import type { SeriesMetadata } from "./series-metadata.js";
import type { Chunk, Segment } from "./tail-growth.js";

/** A series and its tail. If it has no samples, the tail's columns are null. */
export type SeriesRow = { readonly id: number; readonly metadata: SeriesMetadata } & TailColumns;

interface MetadataColumns {
  readonly id: number;
  readonly type: MetricType;
  readonly units: string;
  readonly tmaxS: number;
  readonly slope: Slope | "";
  readonly target: string;
}

type KeyWithValidity = SeriesKey & { readonly id: number; readonly holdsMs: number };

type TailColumns = Segment | { readonly [column in keyof Segment]: null };

/** Consecutive chunks of a series, and possibly its tail. */
export interface Segments {
  /**
   * The name that distinguishes this series in the result: the host if the query specified a metric, or the metric if
   * it specified a host.
   */
  readonly name: string;
  /** The time range of the blobs. For queries of one metric across all hosts, this is the query's range instead. */
  readonly startMs: number;
  readonly endMs: number;
  readonly blobs: readonly Uint8Array[];
}

/**
 * A row in array form. Queries return thousands of rows, and objects are slower because better-sqlite3 sets their
 * properties one by one.
 */
type NamedRow = [name: string, startMs: number, endMs: number, blob: Buffer];

interface ManyParameters {
  readonly cluster: string;
  readonly host: string | undefined;
  readonly metric: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

const HOST_CONDITION = "cluster = @cluster AND host = @host";
const HOST_AND_METRIC_CONDITION = `${HOST_CONDITION} AND metric = @metric`;

/**
 * Builds SQL that selects, for the series in `wanted`, the rows that may have samples in the range. Chunks come first,
 * in chronological order within each series, followed by the tails. The chunks of a series do not overlap, so the first
 * chunk that can contain fromMs is the last one that starts at or before it.
 */
function buildSegmentsSql(columns: string, blob: string): string {
  return `SELECT ${columns}, ${blob} AS bytes FROM wanted CROSS JOIN chunk ON series_id = wanted.id
    WHERE start_ms < @toMs AND end_ms >= @fromMs AND start_ms >= coalesce(
      (SELECT max(start_ms) FROM chunk WHERE series_id = wanted.id AND start_ms <= @fromMs), @fromMs)
    UNION ALL
    SELECT ${columns}, blob FROM wanted CROSS JOIN tail ON series_id = wanted.id
    WHERE start_ms < @toMs AND end_ms >= @fromMs`;
}

const buildHostSql = (condition: string) =>
  `WITH wanted AS (SELECT id, metric FROM series WHERE ${condition}) ${buildSegmentsSql("metric, start_ms, end_ms", "blob")}`;

/** Number of hosts read per statement. A day of their data is about 400 kB, or 6 MB if the values are pure noise. */
const HOSTS_PER_QUERY = 128;

/**
 * Four JSON arrays (series ids, host names, and the series id and length of each blob), followed by the concatenated
 * blobs.
 */
type PackedRow = [ids: string, hosts: string, owners: string, lengths: string, blobs: Buffer | null];

/**
 * Reads one metric for many hosts as a single row, because allocating a Buffer per chunk takes three times as long as
 * finding the chunk. Without INDEXED BY, SQLite would scan all series in the cluster.
 */
const METRIC_SQL = `WITH wanted AS MATERIALIZED (SELECT id, host FROM series INDEXED BY series_by_metric
    WHERE cluster = @cluster AND metric = @metric AND id > @after ORDER BY id LIMIT ${HOSTS_PER_QUERY})
  SELECT (SELECT json_group_array(id) FROM wanted), (SELECT json_group_array(host) FROM wanted),
    json_group_array(series_id), json_group_array(length(bytes)), CAST(group_concat(bytes, '') AS BLOB)
  FROM (${buildSegmentsSql("series_id", "iif(@sparse, coalesce(sparse, blob), blob)")})`;

/** Lists the hosts of each metric as a JSON array, because returning one row per host would take ten times as long. */
const HOSTS_SQL = `SELECT metric, json_group_array(host) FROM series JOIN tail ON series_id = id
  WHERE cluster = @cluster AND metric IN (SELECT value FROM json_each(@metrics)) AND (
    (start_ms <= @toMs AND end_ms >= @fromMs) OR
    (SELECT end_ms FROM chunk WHERE series_id = series.id AND start_ms <= @toMs ORDER BY start_ms DESC LIMIT 1) >= @fromMs)
  GROUP BY metric`;

/** A thin wrapper around the prepared statements for the series, tail and chunk tables. */
export class SampleTables {
  readonly #db: Database;
  readonly #selectSeries;
  readonly #selectKeysAfter;
  readonly #selectValidAt;
  readonly #insertSeries;
  readonly #updateSeries;
  readonly #putTail;
  readonly #extendTail;
  readonly #dataVersion;
  readonly #insertChunk;
  readonly #selectByMetric;
  readonly #selectByHost;
  readonly #selectByHostAndMetric;
  readonly #selectHosts;
  readonly #selectBounds;

  constructor(db: Database) {
    this.#db = db;
    this.#selectSeries = db.prepare<[string, string, string], MetadataColumns & TailColumns>(
      `SELECT id, type, units, tmax_s AS tmaxS, slope, target, start_ms AS startMs, end_ms AS endMs, count, blob
       FROM series LEFT JOIN tail ON series_id = id
       WHERE cluster = ? AND host = ? AND metric = ?`,
    );
    this.#selectKeysAfter = db.prepare<[number, number, number], SeriesKey & { readonly id: number }>(
      `SELECT id, cluster, host, metric FROM series JOIN tail ON series_id = id
       WHERE id > ? AND end_ms >= ? ORDER BY id LIMIT ?`,
    );
    this.#selectValidAt = db.prepare<[number, number, number, number], KeyWithValidity>(
      `SELECT id, cluster, host, metric, tmax_s * ? AS holdsMs FROM series JOIN tail ON series_id = id
       WHERE id > ? AND type <> 'string' AND tmax_s > 0 AND end_ms + holdsMs > ? ORDER BY id LIMIT ?`,
    );
    this.#insertSeries = db.prepare<[string, string, string, string, string, number, string, string]>(
      "INSERT INTO series (cluster, host, metric, type, units, tmax_s, slope, target) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
    );
    this.#updateSeries = db.prepare<[string, string, number, string, string, number]>(
      "UPDATE series SET type = ?, units = ?, tmax_s = ?, slope = ?, target = ? WHERE id = ?",
    );
    this.#putTail = db.prepare<[number, number, number, number, Buffer]>(
      `INSERT INTO tail (series_id, start_ms, end_ms, count, blob) VALUES (?, ?, ?, ?, ?)
       ON CONFLICT DO UPDATE SET start_ms = excluded.start_ms, end_ms = excluded.end_ms,
         count = excluded.count, blob = excluded.blob`,
    );
    // SQLite treats concatenated blobs as text, but the bytes are unchanged because the database encoding is UTF-8.
    this.#extendTail = db.prepare<[number, number, Buffer, number]>(
      "UPDATE tail SET end_ms = ?, count = count + ?, blob = CAST(blob || ? AS BLOB) WHERE series_id = ?",
    );
    this.#dataVersion = db.prepare<[], number>("PRAGMA data_version").pluck();
    this.#insertChunk = db.prepare<[number, number, number, number, Buffer, Buffer | null]>(
      "INSERT INTO chunk (series_id, start_ms, end_ms, count, blob, sparse) VALUES (?, ?, ?, ?, ?, ?)",
    );
    this.#selectByMetric = db.prepare<ManyParameters & { after: number; sparse: number }, PackedRow>(METRIC_SQL).raw();
    this.#selectByHostAndMetric = db.prepare<ManyParameters, NamedRow>(buildHostSql(HOST_AND_METRIC_CONDITION)).raw();
    this.#selectByHost = db.prepare<ManyParameters, NamedRow>(buildHostSql(HOST_CONDITION)).raw();
    this.#selectHosts = db
      .prepare<Omit<HostsQuery, "metrics"> & { metrics: string }, [metric: string, hosts: string]>(HOSTS_SQL)
      .raw();
    // The oldest sample of a series is at the start of its first chunk, or of its tail if it has no chunks. The newest
    // sample is always in the tail.
    this.#selectBounds = db.prepare<[], { fromMs: number | null; toMs: number | null }>(
      `SELECT min(coalesce((SELECT min(start_ms) FROM chunk WHERE chunk.series_id = tail.series_id), start_ms)) AS fromMs,
         max(end_ms) AS toMs
       FROM tail`,
    );
  }

  find(key: SeriesKey): SeriesRow | undefined {
    const row = this.#selectSeries.get(key.cluster, key.host, key.metric);
    if (row === undefined) return undefined;
    const { type, units, tmaxS, slope, target } = row;
    const optionalMetadata = { tmaxS: tmaxS || undefined, slope: slope || undefined, target: target || undefined };
    return { ...row, metadata: { type, units, ...optionalMetadata } };
  }

  /** Returns the series with samples at or after `fromMs`, ordered by id. */
  listKeysAfter(id: number, fromMs: number, limit: number): readonly (SeriesKey & { readonly id: number })[] {
    return this.#selectKeysAfter.all(id, fromMs, limit);
  }

  /** Returns the numeric series that may have a valid value at `atMs`, ordered by id. */
  listValidAt(id: number, atMs: number, limit: number): readonly KeyWithValidity[] {
    return this.#selectValidAt.all(1_000 * TMAX_FACTOR, id, atMs, limit);
  }

  /** Inserts a series and returns its id. */
  insertSeries({ key, type, units, tmaxS = 0, slope, target = "" }: SeriesBatch): number {
    const { cluster, host, metric } = key;
    const { lastInsertRowid } = this.#insertSeries.run(cluster, host, metric, type, units, tmaxS, slope ?? "", target);
    return Number(lastInsertRowid);
  }

  updateSeries(id: number, { type, units, tmaxS = 0, slope, target = "" }: SeriesMetadata): void {
    this.#updateSeries.run(type, units, tmaxS, slope ?? "", target, id);
  }

  /** Replaces the tail. */
  putTail(id: number, { startMs, endMs, count, blob }: Segment): void {
    this.#putTail.run(id, startMs, endMs, count, blob);
  }

  /** Appends a part to the tail without reading it. @returns false if there is no tail */
  extendTail(id: number, { endMs, count, blob }: Segment): boolean {
    return this.#extendTail.run(endMs, count, blob, id).changes > 0;
  }

  insertChunk(id: number, { startMs, endMs, count, blob, sparse }: Chunk): void {
    this.#insertChunk.run(id, startMs, endMs, count, blob, sparse ?? null);
  }

  /**
   * Yields the chunks and tails that may have samples in the range. When one metric is read across all hosts, the rows
   * are grouped by host. Otherwise, rows are yielded one at a time in no particular order, and no other statement may
   * run until the iteration ends.
   * @param isSparse whether data downsampled to six-minute steps is sufficient; applies only when reading one metric
   *   across all hosts
   */
  *readSegments({ cluster, host, metric, fromMs, toMs }: ManyQuery, isSparse: boolean): Generator<Segments> {
    const names = { cluster, host, metric, fromMs, toMs };
    if (host === undefined) return yield* this.#readMetricSegments(names, isSparse);
    const rows = (metric === undefined ? this.#selectByHost : this.#selectByHostAndMetric).iterate(names);
    for (const [name, startMs, endMs, blob] of rows) yield { name, startMs, endMs, blobs: [blob] };
  }

  *#readMetricSegments(names: ManyParameters, isSparse: boolean): Generator<Segments> {
    const { fromMs: startMs, toMs: endMs } = names;
    for (let after: number | undefined = 0; after !== undefined; ) {
      const row = this.#selectByMetric.get({ ...names, after, sparse: Number(isSparse) }) as PackedRow;
      const [ids, hosts, owners, lengths] = row.slice(0, 4).map((json) => JSON.parse(json as string));
      const { buffer, byteOffset } = row[4] ?? Buffer.of();
      const blobs = new Map<number, Uint8Array[]>(ids.map((id: number) => [id, []]));
      for (let i = 0, offset = byteOffset; i < owners.length; offset += lengths[i++]) {
        blobs.get(owners[i])?.push(new Uint8Array(buffer, offset, lengths[i]));
      }
      for (const [i, hostBlobs] of [...blobs.values()].entries())
        yield { name: hosts[i], startMs, endMs, blobs: hostBlobs };
      after = ids[HOSTS_PER_QUERY - 1];
    }
  }

  /** Returns, for each metric, the hosts that have samples in the range. Takes about 3 us per matching series. */
  listHosts(query: HostsQuery): HostsByMetric {
    const rows = this.#selectHosts.all({ ...query, metrics: JSON.stringify(query.metrics) });
    return new Map(rows.map(([metric, hosts]) => [metric, JSON.parse(hosts) as string[]]));
  }

  /** Returns the time range covered by all samples. Scans every series, which takes about 1 µs per series. */
  readBounds(): Coverage | undefined {
    const { fromMs = null, toMs = null } = this.#selectBounds.get() ?? {};
    return fromMs === null || toMs === null ? undefined : { fromMs, toMs };
  }

  /** Returns a number that changes when another connection writes to the file. Call it within a transaction. */
  readDataVersion(): number {
    return this.#dataVersion.get() as number;
  }

  /** Runs `work` in a transaction. */
  inTransaction(work: () => void): void {
    // An immediate transaction acquires the write lock up front, so any wait for another program happens before the
    // work is done.
    this.#db.transaction(work).immediate();
  }
}
