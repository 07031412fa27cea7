/**
 * Reads samples from the window: one metric for all hosts, or one or all metrics for a single host. Also finds the time
 * of each series' first sample in the window, since older samples must come from the archive.
 */

import { getOrInsert } from "../../core/base/maps.js";
import type { SeriesSelection } from "../../core/model/history/archive.js";
import { FloatArena } from "../../core/model/history/float-arena.js";
import type { Series } from "../../core/model/history/series.js";
import { type ClusterIndex, type ColumnFacts, NONE } from "../../core/model/hosts/cluster-index.js";
import type { ValueKind } from "../../core/model/hosts/metric.js";
import { isPrivateMetric } from "../../core/model/hosts/private-metrics.js";
import type { ColumnVisitor, RecentWindow } from "../samples/window/recent-window.js";
import { sortByTime } from "../samples/window/sort-by-time.js";
import type { HistoryRange } from "./limits.js";
import { RowDownsampler } from "./row-downsampler.js";

/** Receives a series' samples within the range. They arrive in chronological order unless the clock was set back. */
export interface SeriesSink {
  number(timeMs: number, value: number): void;
  text(timeMs: number, text: string): void;
}

export interface SinkProvider {
  /**
   * Returns the sink for a series. Called once per series, before the first sample, to avoid a name lookup for every
   * sample.
   */
  getSink(name: string): SeriesSink;
}

/**
 * Synchronously passes all window samples within the range to their sinks.
 * @returns the time of each series' first sample in the window, whether numeric or text and even if it precedes the
 *   range. The map is keyed by host or metric name, whichever the request leaves unspecified, or by metric name if the
 *   request specifies both.
 */
export function readRecent(
  window: RecentWindow,
  index: ClusterIndex,
  names: SeriesSelection,
  range: HistoryRange,
  provider: SinkProvider,
): Map<string, number> {
  const { host, metric = "" } = names;
  if (host !== undefined && metric === "") return readHostMetrics(window, index, host, range, provider);
  return readMetric(window, index, host, metric, range, provider);
}

const KINDS: readonly ValueKind[] = ["number", "text"];

/**
 * Reads a column in a single pass from its first frame to its last. If only one host is requested, only that host's row
 * is read.
 */
function readMetric(
  window: RecentWindow,
  index: ClusterIndex,
  onlyHost: string | undefined,
  metric: string,
  { fromMs, toMs, heldAt }: HistoryRange,
  provider: SinkProvider,
): Map<string, number> {
  const rows = onlyHost === undefined ? undefined : new Set([index.findRow(onlyHost)]);
  if (rows?.has(NONE)) return new Map();
  const firstMs = new Float64Array(index.rowCount).fill(Number.POSITIVE_INFINITY);
  const getName = (row: number) => (rows === undefined ? index.host(row)?.name : metric);
  const names = Array.from(firstMs, (_, row) => getName(row));
  const sinks = new Array<SeriesSink | undefined>(names.length);
  const getSink = (row: number) => (sinks[row] ??= provider.getSink(names[row] as string));
  const emitNumber = (row: number, timeMs: number, value: number) => getSink(row).number(timeMs, value);
  const downsampler = heldAt && new RowDownsampler(index.rowCount, heldAt, emitNumber);
  for (const kind of KINDS) {
    const column = index.findColumn(metric, kind);
    if (column === NONE || isPrivateMetric({ name: metric, kind })) continue;
    const visit: ColumnVisitor = (row, timeMs, value, text) => {
      if (names[row] === undefined) return;
      if (timeMs < (firstMs[row] as number)) firstMs[row] = timeMs;
      if (timeMs < fromMs) return;
      if (kind === "text") getSink(row).text(timeMs, text);
      else if (downsampler === undefined) emitNumber(row, timeMs, value);
      else downsampler.add(row, timeMs, value);
    };
    window.readColumn(index, column, 0, toMs, visit, rows);
  }
  downsampler?.end();
  const boundaries = new Map<string, number>();
  for (const [row, name] of names.entries()) {
    const boundaryMs = firstMs[row] as number;
    if (name !== undefined && boundaryMs < Number.POSITIVE_INFINITY) boundaries.set(name, boundaryMs);
  }
  return boundaries;
}

/** Reads all metrics of one host, that is, one row of each column. */
function readHostMetrics(
  window: RecentWindow,
  index: ClusterIndex,
  host: string,
  { fromMs, toMs }: HistoryRange,
  provider: SinkProvider,
): Map<string, number> {
  const boundaries = new Map<string, number>();
  const row = index.findRow(host);
  if (row === NONE) return boundaries;
  const columns = Array.from({ length: index.columnCount }, (_, column) => index.columnFacts(column));
  const firstMs = new Float64Array(columns.length).fill(Number.POSITIVE_INFINITY);
  const sinks = new Array<SeriesSink | undefined>(columns.length);
  window.readRow(index, row, toMs, (column, timeMs, value, text) => {
    const { name, kind } = columns[column] as ColumnFacts;
    if (timeMs < (firstMs[column] as number)) firstMs[column] = timeMs;
    if (timeMs < fromMs) return;
    if (isPrivateMetric({ name, kind })) return;
    sinks[column] ??= provider.getSink(name);
    if (kind === "number") sinks[column].number(timeMs, value);
    else sinks[column].text(timeMs, text);
  });
  for (const [column, { name }] of columns.entries()) {
    const boundaryMs = Math.min(firstMs[column] as number, boundaries.get(name) ?? Number.POSITIVE_INFINITY);
    if (boundaryMs < Number.POSITIVE_INFINITY) boundaries.set(name, boundaryMs);
  }
  return boundaries;
}

/**
 * Lists the names to read: all hosts in the index if the request specifies only a metric, or all metrics if it
 * specifies only a host. If the request specifies both, returns just the metric name.
 */
export function listIndexedNames(index: ClusterIndex, { host, metric }: SeriesSelection): Iterable<string> {
  if (host === undefined) {
    const rows = Array.from({ length: index.rowCount }, (_, row) => index.host(row)?.name);
    return rows.filter((name) => name !== undefined);
  }
  if (metric !== undefined) return [metric];
  return new Set(Array.from({ length: index.columnCount }, (_, column) => index.columnFacts(column).name));
}

/** Collects the samples of each series. */
export class SeriesAccumulator implements SinkProvider {
  readonly #sinks = new Map<string, SampleLists>();
  readonly #onSamples: (count: number) => void;

  /**
   * Creates an empty accumulator.
   * @param onSamples called for each sample; throws if there are too many samples
   */
  constructor(onSamples: (count: number) => void) {
    this.#onSamples = onSamples;
  }

  getSink(name: string): SeriesSink {
    return getOrInsert(this.#sinks, name, () => new SampleLists(this.#onSamples));
  }

  finish(): Map<string, Series> {
    const memory = new FloatArena();
    return new Map(Array.from(this.#sinks, ([name, lists]) => [name, lists.finish(memory)]));
  }
}

class SampleLists implements SeriesSink {
  readonly #numbersMs: number[] = [];
  readonly #numbers: number[] = [];
  readonly #textsMs: number[] = [];
  readonly #texts: string[] = [];
  readonly #onSamples: (count: number) => void;

  constructor(onSamples: (count: number) => void) {
    this.#onSamples = onSamples;
  }

  number(timeMs: number, value: number): void {
    this.#numbersMs.push(timeMs);
    this.#numbers.push(value);
    this.#onSamples(1);
  }

  text(timeMs: number, text: string): void {
    this.#textsMs.push(timeMs);
    this.#texts.push(text);
    this.#onSamples(1);
  }

  /**
   * Returns the collected series. If a metric has changed between numeric and text, only samples of the most recent
   * kind are returned.
   */
  finish(memory: FloatArena): Series {
    const numbers = sortByTime({
      kind: "number",
      timesMs: memory.copy(this.#numbersMs),
      values: memory.copy(this.#numbers),
    });
    if (this.#texts.length === 0) return numbers;
    const texts = sortByTime({ kind: "text", timesMs: memory.copy(this.#textsMs), texts: this.#texts });
    return (texts.timesMs.at(-1) as number) > (numbers.timesMs.at(-1) ?? Number.NEGATIVE_INFINITY) ? texts : numbers;
  }
}
