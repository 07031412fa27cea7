/** Puts the answers of targets into frames. A series that is missing from an answer ends. */
import { getOrInsert } from "../../core/base/maps.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { DECIMALS_CLEARED } from "../../core/model/hosts/columns.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { ExpositionReader, type ExpositionReport } from "../../core/wire/openmetrics/exposition-reader.js";
import type { Exposition } from "./scrape.js";
import { SeriesColumns, type SeriesColumnsOptions } from "./series-columns.js";

/** The series in a target's last answer. */
export interface TargetSeries {
  /** NONE until the first answer. */
  row: number;
  /** Columns with a value. */
  columns: readonly number[];
  /** `releases` of the index at that time. */
  releases: number;
}

type TargetValuesOptions = SeriesColumnsOptions & { readonly samplesMax: number };

export class TargetValues {
  readonly #index: ClusterIndex;
  readonly #options: TargetValuesOptions;
  #columns: SeriesColumns;
  #reader: ExpositionReader;
  /** `releases` of the index when the reader began to cache columns. */
  #releases: number;
  /** By column, the number of the last answer that contained it. */
  readonly #answers: number[] = [];
  /** By column, its value in that answer. */
  readonly #values: number[] = [];
  #answer = 0;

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

  /** Whether the answer that was put last has a value for the column. */
  isSent(column: number): boolean {
    return this.#answers[column] === this.#answer;
  }

  /** @param target is updated */
  put(
    frame: Frame,
    row: number,
    target: TargetSeries,
    { bytes, isOpenMetrics, receivedMs }: Exposition,
  ): ExpositionReport & { readonly merged: number } {
    if (this.#releases !== this.#index.releases) this.#forgetColumns();
    const everyMs = this.#options.everyS * 1_000;
    const answers = this.#answers;
    const answer = ++this.#answer;
    const columns: number[] = [];
    let merged = 0;
    const options = { isOpenMetrics, samplesMax: this.#options.samplesMax };
    const report = this.#reader.read(bytes, options, (column, value, decimals, timeMs) => {
      while (answers.length <= column) answers.push(0);
      // NaN and infinities are not stored.
      if (value - value !== 0) return;
      if (answers[column] === answer) {
        // If a series occurs twice, the first sample counts.
        if (value !== this.#values[column]) merged++;
        return;
      }
      answers[column] = answer;
      this.#values[column] = value;
      columns.push(column);
      this.#columns.describe(row, column);
      // Some exporters send the time at which a value last changed, or use the wrong unit: an error counter that does not
      // change would be overdue. So a timestamp is used only if it can belong to this scrape.
      const isRecent = timeMs <= receivedMs && timeMs > receivedMs - everyMs;
      frame.pushNumber(row, column, value, isRecent ? timeMs : receivedMs, decimals);
    });
    if (target.row === row && report.isWhole) {
      for (const column of target.columns) {
        if (answers[column] !== answer && this.#index.isSince(column, target.releases))
          frame.pushNumber(row, column, Number.NaN, receivedMs, DECIMALS_CLEARED);
      }
    }
    target.row = row;
    target.columns = columns;
    target.releases = this.#index.releases;
    return { ...report, merged };
  }
}

interface AnsweringTarget extends TargetSeries {
  readonly hasFailed: boolean;
}

/** Targets of all sources, by the row of their host. */
const targetsByRow = new WeakMap<ClusterIndex, Map<number, Set<AnsweringTarget>>>();

/**
 * Finds exporters that send the same series for one host: there is one cell for both, and the newer value replaces the other.
 * @param target as of its newest answer
 * @param isSent whether that answer has a value for the column
 */
export function sharesSeries(
  index: ClusterIndex,
  target: AnsweringTarget,
  isSent: (column: number) => boolean,
): boolean {
  const { row } = target;
  const rows = getOrInsert(targetsByRow, index, () => new Map<number, Set<AnsweringTarget>>());
  const targets = getOrInsert(rows, row, () => new Set<AnsweringTarget>()).add(target);
  // Removes targets that were stopped or now belong to another host.
  for (const other of targets) if (other.row !== row) targets.delete(other);
  return [...targets].some((other) => other !== target && !other.hasFailed && other.columns.some(isSent));
}
