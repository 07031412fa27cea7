import { getOrInsert } from "../../core/base/maps.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { ExpositionReader, type ExpositionReport } from "../../core/wire/openmetrics/exposition-reader.js";
import type { Exposition } from "./scrape.js";
import { SeriesColumns, type SeriesColumnsOptions } from "./series-columns.js";

/** The series in a target's last response. */
export interface TargetSeries {
  /** The row of the target's host; NONE until the first response. */
  row: number;
  /** The columns for which the response had a value. */
  columns: readonly number[];
  /** Value of the index's `releases` counter at the time of the response. */
  releases: number;
}

type TargetValuesOptions = SeriesColumnsOptions & { readonly samplesMax: number };

/** Writes scrape responses into frames. A series that is missing from a response is cleared. */
export class TargetValues {
  readonly #index: ClusterIndex;
  readonly #options: TargetValuesOptions;
  #columns: SeriesColumns;
  #reader: ExpositionReader;
  /** Value of the index's `releases` counter when the reader began to cache columns. */
  #releases: number;
  /** For each column, the sequence number of the last response that contained it. */
  readonly #sequences: number[] = [];
  /** For each column, its value in the last response that contained it. */
  readonly #values: number[] = [];
  #sequence = 0;

  constructor(index: ClusterIndex, options: TargetValuesOptions) {
    this.#index = index;
    this.#options = options;
    this.#columns = new SeriesColumns(index, options);
    this.#reader = new ExpositionReader(this.#columns);
    this.#releases = index.releases;
  }

  #forgetColumns(): void {
    this.#columns = new SeriesColumns(this.#index, this.#options);
    this.#reader = new ExpositionReader(this.#columns);
    this.#releases = this.#index.releases;
  }

  /** Checks whether the latest response has a value for the column. */
  hasValue(column: number): boolean {
    return this.#sequences[column] === this.#sequence;
  }

  /**
   * Parses a response and adds its samples to the frame.
   * @param target updated to reflect the response
   */
  addResponse(
    frame: Frame,
    row: number,
    target: TargetSeries,
    { bytes, isOpenMetrics, receivedMs }: Exposition,
  ): ExpositionReport & { readonly merged: number } {
    if (this.#releases !== this.#index.releases) this.#forgetColumns();
    this.#columns.host = this.#index.host(row)?.name ?? "";
    const everyMs = this.#options.everyS * 1_000;
    const sequences = this.#sequences;
    const sequence = ++this.#sequence;
    const columns: number[] = [];
    let merged = 0;
    const options = { isOpenMetrics, samplesMax: this.#options.samplesMax };
    const report = this.#reader.read(bytes, options, (column, value, decimals, timeMs) => {
      while (sequences.length <= column) sequences.push(0);
      // NaN and infinities are not stored.
      if (value - value !== 0) return;
      if (sequences[column] === sequence) {
        // If a series occurs twice, the first sample wins.
        if (value !== this.#values[column]) merged++;
        return;
      }
      sequences[column] = sequence;
      this.#values[column] = value;
      columns.push(column);
      this.#columns.recordMetadata(row, column);
      // Use a timestamp only if it is plausible for this scrape. Some exporters send the time of the last change or use
      // the wrong unit, so an unchanging error counter would appear stale.
      const isRecent = timeMs <= receivedMs && timeMs > receivedMs - everyMs;
      frame.pushNumber(row, column, value, isRecent ? timeMs : receivedMs, decimals);
    });
    if (target.row === row && report.isWhole) {
      for (const column of target.columns) {
        if (sequences[column] !== sequence && this.#index.isUnchangedSince(column, target.releases))
          frame.pushNumber(row, column, Number.NaN, receivedMs, DECIMALS_CLEARED);
      }
    }
    target.row = row;
    target.columns = columns;
    target.releases = this.#index.releases;
    return { ...report, merged };
  }
}

interface ScrapedTarget extends TargetSeries {
  readonly hasFailed: boolean;
}

/** The targets of all sources, keyed by the row of their host. */
const targetsByRow = new WeakMap<ClusterIndex, Map<number, Set<ScrapedTarget>>>();

/**
 * Checks whether another exporter sends the same series for this host. If so, both share one cell, and the newer value
 * replaces the older one.
 * @param target the target's state after its latest response
 * @param hasValue whether that response has a value for the column
 */
export function sharesSeries(
  index: ClusterIndex,
  target: ScrapedTarget,
  hasValue: (column: number) => boolean,
): boolean {
  const { row } = target;
  const rows = getOrInsert(targetsByRow, index, () => new Map<number, Set<ScrapedTarget>>());
  const targets = getOrInsert(rows, row, () => new Set<ScrapedTarget>()).add(target);
  // Remove targets that were stopped or now belong to another host.
  for (const other of targets) if (other.row !== row) targets.delete(other);
  return [...targets].some((other) => other !== target && !other.hasFailed && other.columns.some(hasValue));
}
