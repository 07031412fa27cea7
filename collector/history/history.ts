/**
 * History from two places, the window and an archive, which callers cannot tell apart: of one series, of one metric
 * of all hosts of a cluster, or of all metrics of one host.
 *
 * Each series has its own boundary: its first sample in the window. Older samples come from the archive, which also
 * summarizes them if it can.
 *
 * After a restart, the window is restored from the log. If the log could not be written for a while before the restart, the
 * archive may have samples that the window lacks. Both are then merged from the boundary on, without duplicates. An archive
 * that stores averages cannot be merged, so only the window counts.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { Archive, ManyNames } from "../../core/model/history/archive.js";
import {
  type BucketGrid,
  type BucketTable,
  bucketsOfRow,
  type GridShape,
  NamedGrid,
} from "../../core/model/history/bucket-table.js";
import { FloatPieces } from "../../core/model/history/float-pieces.js";
import { SPACING_SAMPLES_MIN } from "../../core/model/history/held-at.js";
import type { Buckets, Series, SeriesKey } from "../../core/model/history/series.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import type { ValueKind } from "../../core/model/hosts/metric.js";
import type { RecentWindow } from "../samples/window/recent-window.js";
import {
  checkRange,
  DEFAULT_HISTORY_LIMITS,
  HistoryError,
  type HistoryLimits,
  type HistoryRange,
  wholeBuckets,
} from "./limits.js";
import { type OlderQuery, readOlder } from "./older.js";
import { RawAnswer } from "./raw-response.js";
import { knownNames, type RecentTaker, type SeriesSink, SeriesTaker, takeRecent } from "./recent.js";

export { HistoryError, type HistoryLimits } from "./limits.js";

/** Samples with fromMs <= time < toMs. */
export interface HistoryQuery extends HistoryRange {
  readonly key: SeriesKey;
}

export type HistoryAnswer = Series | (Buckets & { readonly kind: "buckets" });

/** The part that others use. */
export type HistoryPort = Pick<History, "read" | "readMany" | "bucketMany">;

/** The table rejects cells that are further ahead of their frame. */
const CELL_FUTURE_MS_MAX = 60_000;

export interface HistoryOptions {
  readonly window: RecentWindow;
  readonly archive?: Archive | undefined;
  /** Number of the newest frame that came from the log. */
  readonly lastReplayed: () => number;
  /** undefined for an unknown cluster. */
  readonly index: (cluster: string) => ClusterIndex | undefined;
  readonly limits?: HistoryLimits | undefined;
}

export class History {
  readonly #options: HistoryOptions;
  readonly #limits: HistoryLimits;

  constructor(options: HistoryOptions) {
    this.#options = options;
    this.#limits = options.limits ?? DEFAULT_HISTORY_LIMITS;
  }

  /**
   * One series: raw samples, or buckets if the range has a step.
   * @returns undefined if nothing is known of the series in this range
   * @throws HistoryError if the range is empty, the answer would be too long, or texts are requested in buckets
   */
  async read({ key, ...range }: HistoryQuery, signal?: AbortSignal): Promise<HistoryAnswer | undefined> {
    const { stepMs } = range;
    if (stepMs !== undefined) {
      const { table } = await this.bucketMany(key, { ...range, stepMs }, signal);
      if (table.counts.some((count) => count > 0)) return { kind: "buckets", ...bucketsOfRow(table, 0) };
    }
    const series = (await this.readMany(key, range, signal)).get(key.metric);
    if (stepMs === undefined || series?.kind !== "text") return stepMs === undefined ? series : undefined;
    throw new HistoryError(`history of ${key.metric} on ${key.host} by steps: it is text, ask without a step`);
  }

  /**
   * Raw samples, by the name that the question leaves open: host or metric.
   * @param signal nothing more is read once it aborts
   * @throws HistoryError if the range is empty or there are too many samples
   */
  async readMany(names: ManyNames, range: HistoryRange, signal?: AbortSignal): Promise<Map<string, Series>> {
    checkRange(range, this.#limits);
    const count = new SampleCount(names, range.samplesMax ?? this.#limits.samplesMax);
    const taker = new SeriesTaker((samples) => count.add(samples));
    const recent = this.#takeRecent(names, range, taker);
    const answers = new Map<string, RawAnswer>();
    for (const [name, series] of taker.finish()) {
      answers.set(name, new RawAnswer(series));
      if (isEnough(series, range)) recent.boundariesMs.set(name, range.fromMs);
    }
    const { archive } = this.#options;
    if (archive !== undefined && !recent.isAll) {
      const query = this.#olderQuery(names, range, signal, recent.isMerged ? undefined : recent.boundariesMs);
      for await (const piece of readOlder(archive, query, { samplesMax: count.left, heldAt: range.heldAt })) {
        if (!("series" in piece)) continue;
        for (const { name, series } of piece.series) {
          count.add(series.timesMs.length);
          getOrInsert(answers, name, () => new RawAnswer()).addOlder(series);
        }
      }
    }
    const found = new Map<string, Series>();
    const memory = new FloatPieces();
    for (const [name, answer] of answers) {
      const series = answer.finish(memory);
      if (series !== undefined) found.set(name, series);
    }
    return found;
  }

  /**
   * Numbers in buckets, one row of the table per name; texts are skipped. The first and last buckets are complete.
   * @param signal nothing more is read once it aborts
   * @throws HistoryError if the range is empty or there are too many buckets
   */
  async bucketMany(
    names: ManyNames,
    asked: HistoryRange & GridShape,
    signal?: AbortSignal,
  ): Promise<{ readonly names: readonly string[]; readonly table: BucketTable }> {
    checkRange(asked, this.#limits);
    const range = wholeBuckets(asked, asked.stepMs);
    const { cellsMax } = this.#limits;
    const seriesExpected = names.host === undefined ? this.#options.index(names.cluster)?.rowCount : undefined;
    const rows = new NamedGrid({ ...range, seriesExpected }, cellsMax);
    const finish = () => {
      if (rows.isTooLarge) throw tooManyBuckets(rows.grid, cellsMax);
      return rows.finish();
    };
    const { archive } = this.#options;
    const counted = this.#isMerged(names.cluster) ? new Map<string, Set<number>>() : undefined;
    const recent = this.#takeRecent(names, range, {
      sinkOf: (name) => new BucketSink(rows, name, counted && getOrInsert(counted, name, () => new Set())),
    });
    if (archive === undefined || recent.isAll) return finish();
    const { boundariesMs } = recent;
    const wanted = { buckets: { stepMs: range.stepMs, cellsMax, isMeanOnly: asked.isMeanOnly, seriesExpected } };
    for await (const piece of readOlder(archive, this.#olderQuery(names, range, signal, boundariesMs), wanted)) {
      if (rows.isTooLarge) break;
      if ("series" in piece) {
        for (const { name, series } of piece.series) rows.addSeries(name, series);
      } else {
        const { names: found, table } = piece.buckets;
        for (const [row, name] of found.entries()) rows.addTableRow(name, table, row);
      }
    }
    if (counted !== undefined) {
      const query = this.#olderQuery(names, range, signal, undefined);
      await this.#merge(archive, query, boundariesMs, counted, rows);
    }
    return finish();
  }

  /** Adds samples from the time range of the window that only the archive has. */
  async #merge(
    archive: Archive,
    query: OlderQuery,
    boundariesMs: ReadonlyMap<string, number>,
    counted: ReadonlyMap<string, ReadonlySet<number>>,
    rows: NamedGrid,
  ): Promise<void> {
    let fromMs = Number.POSITIVE_INFINITY;
    for (const boundaryMs of boundariesMs.values()) fromMs = Math.min(fromMs, boundaryMs);
    const part = { ...query, fromMs: Math.max(query.fromMs, fromMs) };
    for await (const piece of readOlder(archive, part, {})) {
      if (!("series" in piece)) continue;
      for (const { name, series } of piece.series) {
        // Series that are not in the window have already been counted completely.
        const boundaryMs = boundariesMs.get(name) ?? Number.POSITIVE_INFINITY;
        const times = counted.get(name);
        if (series.kind !== "number") continue;
        series.timesMs.forEach((timeMs, i) => {
          if (timeMs >= boundaryMs && times?.has(timeMs) !== true) rows.add(name, timeMs, series.values[i] as number);
        });
      }
    }
  }

  #takeRecent(names: ManyNames, range: HistoryRange, taker: RecentTaker): Recent {
    const { window, index: directoryOf, archive } = this.#options;
    const index = directoryOf(names.cluster);
    const isMerged = this.#isMerged(names.cluster);
    if (index === undefined) return { boundariesMs: new Map(), isMerged, isAll: archive === undefined };
    // The window has dropped only frames before its oldest one, and no cell is much later than its frame.
    const isAll =
      archive === undefined || (!isMerged && window.oldestTimeMs(index) + CELL_FUTURE_MS_MAX <= range.fromMs);
    return { boundariesMs: takeRecent(window, index, names, range, taker), isMerged, isAll };
  }

  /** Whether part of the window was restored from the log: the archive may have samples that the log lacks. */
  #isMerged(cluster: string): boolean {
    const { window, archive, index: directoryOf, lastReplayed } = this.#options;
    const index = directoryOf(cluster);
    if (archive?.traits.exact !== true || index === undefined) return false;
    return window.oldestFrame(index) <= lastReplayed();
  }

  /** @param endsMs by name: an earlier end of that series */
  #olderQuery(
    asked: ManyNames,
    { fromMs, toMs }: HistoryRange,
    signal: AbortSignal | undefined,
    endsMs: ReadonlyMap<string, number> | undefined,
  ): OlderQuery {
    const { cluster, host, metric } = asked;
    const index = this.#options.index(cluster);
    const has = (kind: ValueKind) => metric !== undefined && (index?.findColumn(metric, kind) ?? NONE) !== NONE;
    const names = has("text") && !has("number") ? { ...asked, isText: true } : asked;
    if (host !== undefined && metric !== undefined) {
      return { names, fromMs, toMs: Math.min(toMs, endsMs?.get(metric) ?? toMs), signal, known: () => [metric] };
    }
    const known = () => (index === undefined ? [] : knownNames(index, names));
    return { names, fromMs, toMs, endsMs, signal, known };
  }
}

interface Recent {
  readonly boundariesMs: Map<string, number>;
  readonly isMerged: boolean;
  /** The archive has nothing to add. */
  readonly isAll: boolean;
}

/** Whether these recent samples make older ones unnecessary. */
function isEnough({ timesMs }: Series, { neededFromMs }: HistoryRange): boolean {
  return neededFromMs !== undefined && (timesMs[0] as number) <= neededFromMs && timesMs.length >= SPACING_SAMPLES_MIN;
}

/** Texts are skipped. */
class BucketSink implements SeriesSink {
  readonly #rows: NamedGrid;
  readonly #name: string;
  readonly #timesMs: Set<number> | undefined;
  #row: number | undefined;

  /** @param timesMs receives the time of each number */
  constructor(rows: NamedGrid, name: string, timesMs: Set<number> | undefined) {
    [this.#rows, this.#name, this.#timesMs] = [rows, name, timesMs];
  }

  number(timeMs: number, value: number): void {
    this.#row ??= this.#rows.rowOf(this.#name);
    if (this.#row !== undefined) this.#rows.grid.add(this.#row, timeMs, value);
    this.#timesMs?.add(timeMs);
  }

  text(): void {}
}

class SampleCount {
  left: number;
  readonly #names: ManyNames;
  readonly #max: number;

  constructor(names: ManyNames, max: number) {
    this.#names = names;
    this.#max = max;
    this.left = max;
  }

  add(samples: number): void {
    this.left -= samples;
    if (this.left >= 0) return;
    const { host = "all hosts", metric = "all metrics" } = this.#names;
    throw new HistoryError(
      `history of ${metric} on ${host}: more than ${this.#max} samples, ask for steps or a shorter range`,
    );
  }
}

function tooManyBuckets({ rows, steps }: BucketGrid, cellsMax: number): HistoryError {
  return new HistoryError(
    `history of ${rows} or more series in ${steps} steps: at most ${cellsMax} buckets are read for one answer, ` +
      "ask for longer steps or a shorter range",
  );
}
