/**
 * Reads one metric of all hosts, or one or all metrics of one host, from the window. Also finds the time of the first sample
 * there: older ones come from an archive.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { ManyNames } from "../../core/model/history/archive.js";
import { FloatPieces } from "../../core/model/history/float-pieces.js";
import type { Series } from "../../core/model/history/series.js";
import { type ClusterIndex, type ColumnFacts, NONE } from "../../core/model/hosts/cluster-index.js";
import type { ValueKind } from "../../core/model/hosts/metric.js";
import { isJobUsage } from "../../core/model/jobs/job-usage.js";
import { inOrder } from "../samples/window/in-order.js";
import type { ColumnVisitor, RecentWindow } from "../samples/window/recent-window.js";
import { HeldRows } from "./held-rows.js";
import type { HistoryRange } from "./limits.js";

/** Receives the samples of one series that are in the range, in order of time unless the clock was set back. */
export interface SeriesSink {
  number(timeMs: number, value: number): void;
  text(timeMs: number, text: string): void;
}

export interface RecentTaker {
  /** Called before the first sample, so that no name has to be looked up for each of them. */
  sinkOf(name: string): SeriesSink;
}

/**
 * Passes on everything that the window has in the range, in one turn.
 * @returns the time of each series' first sample in the window, of either kind and even before the range; by the name that
 *   the question leaves open, or by metric if it leaves none open
 */
export function takeRecent(
  window: RecentWindow,
  index: ClusterIndex,
  names: ManyNames,
  range: HistoryRange,
  taker: RecentTaker,
): Map<string, number> {
  const { host, metric = "" } = names;
  if (host !== undefined && metric === "") return takeMetrics(window, index, host, range, taker);
  return takeColumn(window, index, host, metric, range, taker);
}

const KINDS: readonly ValueKind[] = ["number", "text"];

/** Reads a column once, from its first frame to its last; for one host, only its row. */
function takeColumn(
  window: RecentWindow,
  index: ClusterIndex,
  only: string | undefined,
  metric: string,
  { fromMs, toMs, heldAt }: HistoryRange,
  taker: RecentTaker,
): Map<string, number> {
  const rows = only === undefined ? undefined : new Set([index.findRow(only)]);
  if (rows?.has(NONE)) return new Map();
  const firstMs = new Float64Array(index.rowCount).fill(Number.POSITIVE_INFINITY);
  const nameOf = (row: number) => (rows === undefined ? index.host(row)?.name : metric);
  const names = Array.from(firstMs, (_, row) => nameOf(row));
  const sinks = new Array<SeriesSink | undefined>(names.length);
  const sinkOf = (row: number) => (sinks[row] ??= taker.sinkOf(names[row] as string));
  const takeNumber = (row: number, timeMs: number, value: number) => sinkOf(row).number(timeMs, value);
  const held = heldAt && new HeldRows(index.rowCount, heldAt, takeNumber);
  for (const kind of KINDS) {
    const column = index.findColumn(metric, kind);
    if (column === NONE || isJobUsage({ name: metric, kind })) continue;
    const visit: ColumnVisitor = (row, timeMs, value, text) => {
      if (names[row] === undefined) return;
      if (timeMs < (firstMs[row] as number)) firstMs[row] = timeMs;
      if (timeMs < fromMs) return;
      if (kind === "text") sinkOf(row).text(timeMs, text);
      else if (held === undefined) takeNumber(row, timeMs, value);
      else held.add(row, timeMs, value);
    };
    window.readColumn(index, column, 0, toMs, visit, rows);
  }
  held?.end();
  const boundaries = new Map<string, number>();
  for (const [row, name] of names.entries()) {
    const boundaryMs = firstMs[row] as number;
    if (name !== undefined && boundaryMs < Number.POSITIVE_INFINITY) boundaries.set(name, boundaryMs);
  }
  return boundaries;
}

/** Reads one row of each column. */
function takeMetrics(
  window: RecentWindow,
  index: ClusterIndex,
  host: string,
  { fromMs, toMs }: HistoryRange,
  taker: RecentTaker,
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
    if (isJobUsage({ name, kind })) return;
    sinks[column] ??= taker.sinkOf(name);
    if (kind === "number") sinks[column].number(timeMs, value);
    else sinks[column].text(timeMs, text);
  });
  for (const [column, { name }] of columns.entries()) {
    const boundaryMs = Math.min(firstMs[column] as number, boundaries.get(name) ?? Number.POSITIVE_INFINITY);
    if (boundaryMs < Number.POSITIVE_INFINITY) boundaries.set(name, boundaryMs);
  }
  return boundaries;
}

/** @returns all names in the index for what the question leaves open: host or metric; if neither, the metric's name */
export function knownNames(index: ClusterIndex, { host, metric }: ManyNames): Iterable<string> {
  if (host === undefined) {
    const rows = Array.from({ length: index.rowCount }, (_, row) => index.host(row)?.name);
    return rows.filter((name) => name !== undefined);
  }
  if (metric !== undefined) return [metric];
  return new Set(Array.from({ length: index.columnCount }, (_, column) => index.columnFacts(column).name));
}

/** Collects the samples of each series. */
export class SeriesTaker implements RecentTaker {
  readonly #sinks = new Map<string, SampleLists>();
  readonly #taken: (count: number) => void;

  /** @param taken called with each sample; throws if there are too many */
  constructor(taken: (count: number) => void) {
    this.#taken = taken;
  }

  sinkOf(name: string): SeriesSink {
    return getOrInsert(this.#sinks, name, () => new SampleLists(this.#taken));
  }

  finish(): Map<string, Series> {
    const memory = new FloatPieces();
    return new Map(Array.from(this.#sinks, ([name, lists]) => [name, lists.finish(memory)]));
  }
}

class SampleLists implements SeriesSink {
  readonly #numbersMs: number[] = [];
  readonly #numbers: number[] = [];
  readonly #textsMs: number[] = [];
  readonly #texts: string[] = [];
  readonly #taken: (count: number) => void;

  constructor(taken: (count: number) => void) {
    this.#taken = taken;
  }

  number(timeMs: number, value: number): void {
    this.#numbersMs.push(timeMs);
    this.#numbers.push(value);
    this.#taken(1);
  }

  text(timeMs: number, text: string): void {
    this.#textsMs.push(timeMs);
    this.#texts.push(text);
    this.#taken(1);
  }

  /** If the metric changed its kind, the newest kind counts. */
  finish(memory: FloatPieces): Series {
    const numbers = inOrder({
      kind: "number",
      timesMs: memory.copy(this.#numbersMs),
      values: memory.copy(this.#numbers),
    });
    if (this.#texts.length === 0) return numbers;
    const texts = inOrder({ kind: "text", timesMs: memory.copy(this.#textsMs), texts: this.#texts });
    return (texts.timesMs.at(-1) as number) > (numbers.timesMs.at(-1) ?? Number.NEGATIVE_INFINITY) ? texts : numbers;
  }
}
