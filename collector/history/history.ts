import { getOrInsert } from "../../core/base/maps.js";
import type { Archive, SeriesSelection } from "../../core/model/history/archive.js";
import {
  type BucketGrid,
  type BucketTable,
  type GridShape,
  getRowBuckets,
  NamedGrid,
} from "../../core/model/history/bucket-table.js";
import { FloatArena } from "../../core/model/history/float-arena.js";
import type { Buckets, Series, SeriesKey } from "../../core/model/history/series.js";
import { SPACING_SAMPLES_MIN } from "../../core/model/history/time-grid.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import type { ValueKind } from "../../core/model/hosts/metric.js";
import { isPrivateMetric } from "../../core/model/hosts/private-metrics.js";
import type { RecentWindow } from "../samples/window/recent-window.js";
import {
  alignToBuckets,
  checkRange,
  DEFAULT_HISTORY_LIMITS,
  HistoryError,
  type HistoryLimits,
  type HistoryRange,
} from "./limits.js";
import { type OlderQuery, readOlder } from "./older.js";
import { RawResponse } from "./raw-response.js";
import { listIndexedNames, readRecent, SeriesAccumulator, type SeriesSink, type SinkProvider } from "./recent.js";

export { HistoryError, type HistoryLimits } from "./limits.js";

/** Selects the samples with fromMs <= time < toMs. */
export interface HistoryQuery extends HistoryRange {
  readonly key: SeriesKey;
}

export type HistoryResult = Series | (Buckets & { readonly kind: "buckets" });

/** The subset of History that other modules use. */
export type HistoryPort = Pick<History, "read" | "readMany" | "bucketMany">;

/**
 * Maximum amount by which a cell's timestamp may be ahead of its frame's timestamp. The table rejects cells that exceed
 * this limit.
 */
const CELL_FUTURE_MS_MAX = 60_000;

export interface HistoryOptions {
  readonly window: RecentWindow;
  readonly archive?: Archive | undefined;
  /** Returns the sequence number of the last frame replayed from the log. */
  readonly lastReplayed: () => number;
  /** Returns the index of a cluster, or undefined if the cluster is unknown. */
  readonly index: (cluster: string) => ClusterIndex | undefined;
  readonly limits?: HistoryLimits | undefined;
}

/**
 * Reads history transparently from both the window and the archive. A request can cover one series, one metric for all
 * hosts in a cluster, or all metrics of one host.
 *
 * Each series has its own boundary, which is its first sample in the window. Older samples come from the archive, which
 * also aggregates them if it can.
 *
 * After a restart, the window is restored from the log. If the log could not be written for a while before the restart,
 * the archive may have samples that the window lacks. In that case, samples after the boundary are merged from both and
 * deduplicated. An archive that stores averages cannot be merged, so only the window is used.
 */
export class History {
  readonly #options: HistoryOptions;
  readonly #limits: HistoryLimits;

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#limits = options.limits ?? DEFAULT_HISTORY_LIMITS;
  }

  /**
   * Reads one series, as raw samples or, if the range has a step, as buckets.
   * @returns undefined if the series has no data in this range
   * @throws HistoryError if the range is empty, the result would be too large, or text values are requested in buckets
   */
  async read({ key, ...range }: HistoryQuery, signal?: AbortSignal): Promise<HistoryResult | undefined> {
    const { stepMs } = range;
    if (stepMs !== undefined) {
      const { table } = await this.bucketMany(key, { ...range, stepMs }, signal);
      if (table.counts.some((count) => count > 0)) return { kind: "buckets", ...getRowBuckets(table, 0) };
    }
    const series = (await this.readMany(key, range, signal)).get(key.metric);
    if (stepMs === undefined || series?.kind !== "text") return stepMs === undefined ? series : undefined;
    throw new HistoryError(
      `history of ${key.metric} on ${key.host}: a text metric cannot be aggregated; omit the step`,
    );
  }

  /**
   * Reads the raw samples of several series. The result is keyed by host name if the request specifies a metric, and by
   * metric name if it specifies a host.
   * @param signal cancels the remaining reads when aborted
   * @throws HistoryError if the range is empty or there are too many samples
   */
  async readMany(names: SeriesSelection, range: HistoryRange, signal?: AbortSignal): Promise<Map<string, Series>> {
    checkRange(range, this.#limits);
    const count = new SampleBudget(names, range.samplesMax ?? this.#limits.samplesMax);
    const collector = new SeriesAccumulator((samples) => count.add(samples));
    const recent = this.#readRecent(names, range, collector);
    const builders = new Map<string, RawResponse>();
    for (const [name, series] of collector.finish()) {
      builders.set(name, new RawResponse(series));
      if (hasSufficientSamples(series, range)) recent.boundariesMs.set(name, range.fromMs);
    }
    const { archive } = this.#options;
    if (archive !== undefined && !recent.isComplete) {
      const query = this.#buildOlderQuery(names, range, signal, recent.isMerged ? undefined : recent.boundariesMs);
      for await (const chunk of readOlder(archive, query, { samplesMax: count.remaining, heldAt: range.heldAt })) {
        if (!("series" in chunk)) continue;
        for (const { name, series } of chunk.series) {
          // Earlier versions stored some private metrics.
          if (isPrivateMetric({ name: names.metric ?? name, kind: series.kind })) continue;
          count.add(series.timesMs.length);
          getOrInsert(builders, name, () => new RawResponse()).addOlder(series);
        }
      }
    }
    const seriesByName = new Map<string, Series>();
    const memory = new FloatArena();
    for (const [name, builder] of builders) {
      const series = builder.finish(memory);
      if (series !== undefined) seriesByName.set(name, series);
    }
    return seriesByName;
  }

  /**
   * Aggregates numeric samples into buckets, with one table row per name. Text values are skipped. The first and last
   * buckets always span a full step.
   * @param signal cancels the remaining reads when aborted
   * @throws HistoryError if the range is empty or there are too many buckets
   */
  async bucketMany(
    names: SeriesSelection,
    requested: HistoryRange & GridShape,
    signal?: AbortSignal,
  ): Promise<{ readonly names: readonly string[]; readonly table: BucketTable }> {
    checkRange(requested, this.#limits);
    const range = alignToBuckets(requested, requested.stepMs);
    const { cellsMax } = this.#limits;
    const seriesExpected = names.host === undefined ? this.#options.index(names.cluster)?.rowCount : undefined;
    const rows = new NamedGrid({ ...range, seriesExpected }, cellsMax);
    const finish = () => {
      if (rows.isTooLarge) throw createBucketLimitError(rows.grid, cellsMax);
      return rows.finish();
    };
    const { archive } = this.#options;
    const countedTimes = this.#isMerged(names.cluster) ? new Map<string, Set<number>>() : undefined;
    const recent = this.#readRecent(names, range, {
      getSink: (name) => new BucketSink(rows, name, countedTimes && getOrInsert(countedTimes, name, () => new Set())),
    });
    if (archive === undefined || recent.isComplete) return finish();
    const { boundariesMs } = recent;
    const readOptions = {
      buckets: { stepMs: range.stepMs, cellsMax, isMeanOnly: requested.isMeanOnly, seriesExpected },
    };
    for await (const chunk of readOlder(
      archive,
      this.#buildOlderQuery(names, range, signal, boundariesMs),
      readOptions,
    )) {
      if (rows.isTooLarge) break;
      if ("series" in chunk) {
        for (const { name, series } of chunk.series) rows.addSeries(name, series);
      } else {
        const { names: rowNames, table } = chunk.buckets;
        for (const [row, name] of rowNames.entries()) rows.addTableRow(name, table, row);
      }
    }
    if (countedTimes !== undefined) {
      const query = this.#buildOlderQuery(names, range, signal, undefined);
      await this.#merge(archive, query, boundariesMs, countedTimes, rows);
    }
    return finish();
  }

  /** Adds the samples that fall within the window's time range but exist only in the archive. */
  async #merge(
    archive: Archive,
    query: OlderQuery,
    boundariesMs: ReadonlyMap<string, number>,
    countedTimes: ReadonlyMap<string, ReadonlySet<number>>,
    rows: NamedGrid,
  ): Promise<void> {
    let fromMs = Number.POSITIVE_INFINITY;
    for (const boundaryMs of boundariesMs.values()) fromMs = Math.min(fromMs, boundaryMs);
    const part = { ...query, fromMs: Math.max(query.fromMs, fromMs) };
    for await (const chunk of readOlder(archive, part, {})) {
      if (!("series" in chunk)) continue;
      for (const { name, series } of chunk.series) {
        // For a series that is not in the window, all archived samples have already been added.
        const boundaryMs = boundariesMs.get(name) ?? Number.POSITIVE_INFINITY;
        const times = countedTimes.get(name);
        if (series.kind !== "number") continue;
        series.timesMs.forEach((timeMs, i) => {
          if (timeMs >= boundaryMs && times?.has(timeMs) !== true) rows.add(name, timeMs, series.values[i] as number);
        });
      }
    }
  }

  #readRecent(names: SeriesSelection, range: HistoryRange, collector: SinkProvider): RecentResult {
    const { window, index: getIndex, archive } = this.#options;
    const index = getIndex(names.cluster);
    const isMerged = this.#isMerged(names.cluster);
    if (index === undefined) return { boundariesMs: new Map(), isMerged, isComplete: archive === undefined };
    // The oldest frame determines whether the window covers the range, because frames are dropped oldest first and a
    // cell's timestamp is never much later than its frame's.
    const isComplete =
      archive === undefined || (!isMerged && window.oldestTimeMs(index) + CELL_FUTURE_MS_MAX <= range.fromMs);
    return { boundariesMs: readRecent(window, index, names, range, collector), isMerged, isComplete };
  }

  /**
   * Whether part of the window was restored from the log, in which case the archive may have samples that the log
   * lacks.
   */
  #isMerged(cluster: string): boolean {
    const { window, archive, index: getIndex, lastReplayed } = this.#options;
    const index = getIndex(cluster);
    if (archive?.traits.exact !== true || index === undefined) return false;
    return window.oldestFrame(index) <= lastReplayed();
  }

  /**
   * Builds the archive query.
   * @param endsMs per-series end times that precede the end of the range, keyed by name
   */
  #buildOlderQuery(
    requested: SeriesSelection,
    { fromMs, toMs }: HistoryRange,
    signal: AbortSignal | undefined,
    endsMs: ReadonlyMap<string, number> | undefined,
  ): OlderQuery {
    const { cluster, host, metric } = requested;
    const index = this.#options.index(cluster);
    const has = (kind: ValueKind) => metric !== undefined && (index?.findColumn(metric, kind) ?? NONE) !== NONE;
    const names = has("text") && !has("number") ? { ...requested, isText: true } : requested;
    if (host !== undefined && metric !== undefined) {
      return {
        names,
        fromMs,
        toMs: Math.min(toMs, endsMs?.get(metric) ?? toMs),
        signal,
        listKnownNames: () => [metric],
      };
    }
    const listKnownNames = () => (index === undefined ? [] : listIndexedNames(index, names));
    return { names, fromMs, toMs, endsMs, signal, listKnownNames };
  }
}

interface RecentResult {
  readonly boundariesMs: Map<string, number>;
  readonly isMerged: boolean;
  /** Whether the window covers the whole range, so that the archive does not need to be read. */
  readonly isComplete: boolean;
}

/** Whether the recent samples are sufficient, so that older samples are not needed. */
function hasSufficientSamples({ timesMs }: Series, { neededFromMs }: HistoryRange): boolean {
  return neededFromMs !== undefined && (timesMs[0] as number) <= neededFromMs && timesMs.length >= SPACING_SAMPLES_MIN;
}

/** Adds the numeric samples of one series to a grid of buckets; text values are skipped. */
class BucketSink implements SeriesSink {
  readonly #rows: NamedGrid;
  readonly #name: string;
  readonly #timesMs: Set<number> | undefined;
  #row: number | undefined;

  /**
   * Creates a sink for one named row.
   * @param timesMs collects the time of each numeric sample
   */
  constructor(rows: NamedGrid, name: string, timesMs: Set<number> | undefined) {
    [this.#rows, this.#name, this.#timesMs] = [rows, name, timesMs];
  }

  number(timeMs: number, value: number): void {
    this.#row ??= this.#rows.getOrAddRow(this.#name);
    if (this.#row !== undefined) this.#rows.grid.add(this.#row, timeMs, value);
    this.#timesMs?.add(timeMs);
  }

  text(): void {}
}

class SampleBudget {
  remaining: number;
  readonly #names: SeriesSelection;
  readonly #max: number;

  constructor(names: SeriesSelection, max: number) {
    this.#names = names;
    this.#max = max;
    this.remaining = max;
  }

  add(samples: number): void {
    this.remaining -= samples;
    if (this.remaining >= 0) return;
    const { host = "all hosts", metric = "all metrics" } = this.#names;
    throw new HistoryError(
      `history of ${metric} on ${host}: more than ${this.#max} samples; use a step or a shorter range`,
    );
  }
}

function createBucketLimitError({ rows, steps }: BucketGrid, cellsMax: number): HistoryError {
  return new HistoryError(
    `history of ${rows} or more series in ${steps} steps: at most ${cellsMax} buckets can be read per request; ` +
      "use a larger step or a shorter range",
  );
}
