/** Prepared statements for the tables series, tail and chunk, without any logic. */
import type { Database } from "better-sqlite3";
import type { Coverage, HostsByMetric, HostsQuery, ManyQuery, SeriesBatch } from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import type { MetricType, Slope } from "../../core/model/hosts/metric.js";
import type { SeriesFacts } from "./series-facts.js";
import type { Chunk, Segment } from "./tail-growth.js";

/** A series and its tail; without samples the columns of the tail are null. */
export type SeriesRow = { readonly id: number; readonly facts: SeriesFacts } & TailColumns;

interface FactsColumns {
  readonly id: number;
  readonly type: MetricType;
  readonly units: string;
  readonly tmaxS: number;
  readonly slope: Slope | "";
  readonly target: string;
}

type HoldingKey = SeriesKey & { readonly id: number; readonly holdsMs: number };

type TailColumns = Segment | { readonly [column in keyof Segment]: null };

/** Consecutive chunks of a series, and possibly its tail. */
export interface Segments {
  /** Its host or metric, whichever the query did not specify. */
  readonly name: string;
  /** Their own times; for one metric of all hosts, those of the query. */
  readonly startMs: number;
  readonly endMs: number;
  readonly blobs: readonly Uint8Array[];
}

/** A row as an array: queries return thousands, and better-sqlite3 sets the properties of objects one by one. */
type NamedRow = [name: string, startMs: number, endMs: number, blob: Buffer];

interface ManyParameters {
  readonly cluster: string;
  readonly host: string | undefined;
  readonly metric: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

const HOST = "cluster = @cluster AND host = @host";
const BOTH = `${HOST} AND metric = @metric`;

/**
 * Selects the rows of the series in `wanted` that may have samples in the range: chunks, for each series in order of time, then
 * tails. Chunks of a series do not overlap, so the first one that can contain fromMs is the last that starts at or before it.
 */
function segmentsSql(columns: string, blob: string): string {
  return `SELECT ${columns}, ${blob} AS bytes FROM wanted CROSS JOIN chunk ON series_id = wanted.id
    WHERE start_ms < @toMs AND end_ms >= @fromMs AND start_ms >= coalesce(
      (SELECT max(start_ms) FROM chunk WHERE series_id = wanted.id AND start_ms <= @fromMs), @fromMs)
    UNION ALL
    SELECT ${columns}, blob FROM wanted CROSS JOIN tail ON series_id = wanted.id
    WHERE start_ms < @toMs AND end_ms >= @fromMs`;
}

const ofHostSql = (given: string) =>
  `WITH wanted AS (SELECT id, metric FROM series WHERE ${given}) ${segmentsSql("metric, start_ms, end_ms", "blob")}`;

/** Hosts per statement. A day of them has about 400 kB, or 6 MB if the values are noise. */
const HOSTS_AT_ONCE = 128;

/** JSON arrays: the ids and hosts of some series, and the series id and length of each blob. Then all blobs, concatenated. */
type PackedRow = [ids: string, hosts: string, owners: string, lengths: string, blobs: Buffer | null];

/**
 * Returns a single row, because creating a Buffer takes three times as long as finding its chunk. Without INDEXED BY, SQLite
 * prefers to scan all series of the cluster.
 */
const OF_METRIC_SQL = `WITH wanted AS MATERIALIZED (SELECT id, host FROM series INDEXED BY series_by_metric
    WHERE cluster = @cluster AND metric = @metric AND id > @after ORDER BY id LIMIT ${HOSTS_AT_ONCE})
  SELECT (SELECT json_group_array(id) FROM wanted), (SELECT json_group_array(host) FROM wanted),
    json_group_array(series_id), json_group_array(length(bytes)), CAST(group_concat(bytes, '') AS BLOB)
  FROM (${segmentsSql("series_id", "iif(@sparse, coalesce(sparse, blob), blob)")})`;

/** Hosts are returned as a JSON array, because one row per host would take ten times as long. */
const HOSTS_SQL = `SELECT metric, json_group_array(host) FROM series JOIN tail ON series_id = id
  WHERE cluster = @cluster AND metric IN (SELECT value FROM json_each(@metrics)) AND (
    (start_ms <= @toMs AND end_ms >= @fromMs) OR
    (SELECT end_ms FROM chunk WHERE series_id = series.id AND start_ms <= @toMs ORDER BY start_ms DESC LIMIT 1) >= @fromMs)
  GROUP BY metric`;

export class SampleTables {
  readonly #db: Database;
  readonly #find;
  readonly #keysAfter;
  readonly #holdingAt;
  readonly #insertSeries;
  readonly #updateSeries;
  readonly #putTail;
  readonly #extendTail;
  readonly #dataVersion;
  readonly #insertChunk;
  readonly #byMetric;
  readonly #byHost;
  readonly #byBoth;
  readonly #hosts;
  readonly #bounds;

  constructor(db: Database) {
    this.#db = db;
    this.#find = db.prepare<[string, string, string], FactsColumns & TailColumns>(
      `SELECT id, type, units, tmax_s AS tmaxS, slope, target, start_ms AS startMs, end_ms AS endMs, count, blob
       FROM series LEFT JOIN tail ON series_id = id
       WHERE cluster = ? AND host = ? AND metric = ?`,
    );
    this.#keysAfter = db.prepare<[number, number, number], SeriesKey & { readonly id: number }>(
      `SELECT id, cluster, host, metric FROM series JOIN tail ON series_id = id
       WHERE id > ? AND end_ms >= ? ORDER BY id LIMIT ?`,
    );
    this.#holdingAt = db.prepare<[number, number, number, number], HoldingKey>(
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
    // SQLite treats concatenated blobs as text, but with the same bytes: the file is UTF-8, so nothing is converted.
    this.#extendTail = db.prepare<[number, number, Buffer, number]>(
      "UPDATE tail SET end_ms = ?, count = count + ?, blob = CAST(blob || ? AS BLOB) WHERE series_id = ?",
    );
    this.#dataVersion = db.prepare<[], number>("PRAGMA data_version").pluck();
    this.#insertChunk = db.prepare<[number, number, number, number, Buffer, Buffer | null]>(
      "INSERT INTO chunk (series_id, start_ms, end_ms, count, blob, sparse) VALUES (?, ?, ?, ?, ?, ?)",
    );
    this.#byMetric = db.prepare<ManyParameters & { after: number; sparse: number }, PackedRow>(OF_METRIC_SQL).raw();
    this.#byBoth = db.prepare<ManyParameters, NamedRow>(ofHostSql(BOTH)).raw();
    this.#byHost = db.prepare<ManyParameters, NamedRow>(ofHostSql(HOST)).raw();
    this.#hosts = db
      .prepare<Omit<HostsQuery, "metrics"> & { metrics: string }, [metric: string, hosts: string]>(HOSTS_SQL)
      .raw();
    // The oldest sample of a series is at the start of its first chunk, or of its tail. The newest is always in the tail.
    this.#bounds = db.prepare<[], { fromMs: number | null; toMs: number | null }>(
      `SELECT min(coalesce((SELECT min(start_ms) FROM chunk WHERE chunk.series_id = tail.series_id), start_ms)) AS fromMs,
         max(end_ms) AS toMs
       FROM tail`,
    );
  }

  find(key: SeriesKey): SeriesRow | undefined {
    const row = this.#find.get(key.cluster, key.host, key.metric);
    if (row === undefined) return undefined;
    const { type, units, tmaxS, slope, target } = row;
    const known = { tmaxS: tmaxS || undefined, slope: slope || undefined, target: target || undefined };
    return { ...row, facts: { type, units, ...known } };
  }

  /** Returns series with samples at or after a time, ordered by id. */
  keysAfter(id: number, fromMs: number, limit: number): readonly (SeriesKey & { readonly id: number })[] {
    return this.#keysAfter.all(id, fromMs, limit);
  }

  /** Returns numeric series that may have a valid value at a time, ordered by id. */
  holdingAt(id: number, atMs: number, limit: number): readonly HoldingKey[] {
    return this.#holdingAt.all(1_000 * TMAX_FACTOR, id, atMs, limit);
  }

  /** @returns the id of the new series */
  insertSeries({ key, type, units, tmaxS = 0, slope, target = "" }: SeriesBatch): number {
    const { cluster, host, metric } = key;
    const { lastInsertRowid } = this.#insertSeries.run(cluster, host, metric, type, units, tmaxS, slope ?? "", target);
    return Number(lastInsertRowid);
  }

  updateSeries(id: number, { type, units, tmaxS = 0, slope, target = "" }: SeriesFacts): void {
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
   * Returns chunks and tails that may have samples in the range. For one metric of all hosts, those of a host come together;
   * otherwise they come singly and unordered, and no other statement may run before the iteration ends.
   * @param isSparse for one metric of all hosts: whether the samples needed every six minutes are sufficient
   */
  *segmentsOf({ cluster, host, metric, fromMs, toMs }: ManyQuery, isSparse: boolean): Generator<Segments> {
    const names = { cluster, host, metric, fromMs, toMs };
    if (host === undefined) return yield* this.#ofMetric(names, isSparse);
    const rows = (metric === undefined ? this.#byHost : this.#byBoth).iterate(names);
    for (const [name, startMs, endMs, blob] of rows) yield { name, startMs, endMs, blobs: [blob] };
  }

  *#ofMetric(names: ManyParameters, isSparse: boolean): Generator<Segments> {
    const { fromMs: startMs, toMs: endMs } = names;
    for (let after: number | undefined = 0; after !== undefined; ) {
      const row = this.#byMetric.get({ ...names, after, sparse: Number(isSparse) }) as PackedRow;
      const [ids, hosts, owners, lengths] = row.slice(0, 4).map((json) => JSON.parse(json as string));
      const { buffer, byteOffset } = row[4] ?? Buffer.of();
      const blobs = new Map<number, Uint8Array[]>(ids.map((id: number) => [id, []]));
      for (let i = 0, at = byteOffset; i < owners.length; at += lengths[i++]) {
        blobs.get(owners[i])?.push(new Uint8Array(buffer, at, lengths[i]));
      }
      for (const [i, own] of [...blobs.values()].entries()) yield { name: hosts[i], startMs, endMs, blobs: own };
      after = ids[HOSTS_AT_ONCE - 1];
    }
  }

  /** Takes about 3 us for each series of the metrics. */
  hostsOf(query: HostsQuery): HostsByMetric {
    const rows = this.#hosts.all({ ...query, metrics: JSON.stringify(query.metrics) });
    return new Map(rows.map(([metric, hosts]) => [metric, JSON.parse(hosts) as string[]]));
  }

  /** Checks every series: about 1 us for each. */
  bounds(): Coverage | undefined {
    const { fromMs = null, toMs = null } = this.#bounds.get() ?? {};
    return fromMs === null || toMs === null ? undefined : { fromMs, toMs };
  }

  /** Changes when another connection has written to the file. Call within a transaction. */
  dataVersion(): number {
    return this.#dataVersion.get() as number;
  }

  /** All or nothing. */
  inTransaction(work: () => void): void {
    // Immediate: waits for other programs' locks before the work, not at its end.
    this.#db.transaction(work).immediate();
  }
}
