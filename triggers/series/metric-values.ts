/**
 * Reads the latest value of one metric for each row, and whether it is still valid. An overdue series keeps its last value,
 * because conditions are evaluated with and without it.
 */
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  DECIMALS_CLEARED,
  hasSample,
  slotOf,
  slotsOf,
} from "../../core/model/hosts/columns.js";
import { isStale } from "../../core/model/hosts/liveness.js";
import { NO_ROWS, Rows } from "../../core/promql/rows.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { type MetricPart, MetricRows, type SeriesColumn } from "./metric-rows.js";
import type { Universe } from "./universe.js";

/** For each row of the universe: whether the host is up, and since when its values count. */
export interface Liveness {
  /** 0 if the host is silent. */
  readonly up: Uint8Array;
  /** Epoch ms; earlier values are from before the host's last silence. */
  readonly resumedMs: Float64Array;
}

/**
 * Whether a value that is not overdue is still valid.
 * @param reportedMs the host's last report; a later value was measured by another device, such as a BMC
 * @param up 1 if the host is not silent
 */
export function isValid(takenMs: number, reportedMs: number, up: number, resumedMs: number): boolean {
  return (up === 1 && takenMs >= resumedMs) || takenMs > reportedMs;
}

export interface MetricValues {
  readonly rows: Rows;
  readonly values: Float64Array;
  /** 1 if there is a value that is not overdue. */
  readonly fresh: Uint8Array;
  /** 1 if there is a value, overdue or not. */
  readonly held: Uint8Array;
}

export class MetricReader {
  readonly #part: MetricPart;
  readonly #universe: Universe;
  #series: MetricRows;
  #values = new Float64Array(0);
  #fresh = new Uint8Array(0);
  #held = new Uint8Array(0);
  /** TMAX by table row, for the given version of the index. */
  readonly #tmaxS = new Map<ClusterIndex, { readonly version: number; readonly values: Float64Array }>();
  #texts: readonly (string | undefined)[] = [];
  #textRows: Rows = NO_ROWS;

  constructor(part: MetricPart, universe: Universe) {
    this.#part = part;
    this.#universe = universe;
    this.#series = this.#arrange();
  }

  #arrange(): MetricRows {
    const series = new MetricRows(this.#part, this.#universe);
    const { count } = series.rows;
    this.#values = new Float64Array(count);
    this.#fresh = new Uint8Array(count);
    this.#held = new Uint8Array(count);
    return series;
  }

  /**
   * Numbers take precedence. A text metric has the value 1, and its text is a label.
   * @returns views that the next read changes
   */
  read(nowMs: number, liveness: Liveness): MetricValues {
    if (!this.#series.isComplete) this.#series = this.#arrange();
    this.#fresh.fill(0);
    const texts: (string | undefined)[] = [];
    let isText = false;
    for (const series of this.#series.columns) {
      const { view } = series.span;
      const column = view.column(series.number);
      if (column === undefined) continue;
      const tmaxS = this.#tmaxOf(view.index, series.number);
      if (column.kind === "number") this.#readNumbers(series, column, tmaxS, nowMs, liveness);
      else isText = this.#readTexts(series, column, tmaxS, nowMs, liveness, texts) || isText;
    }
    return {
      rows: isText ? this.#rowsOf(texts) : this.#series.rows,
      values: this.#values,
      fresh: this.#fresh,
      held: this.#held,
    };
  }

  /** For each row, 1 if the host's latest report still contained the metric. */
  sent(): Uint8Array {
    const sent = new Uint8Array(this.#held.length);
    for (const { span, number, rows } of this.#series.columns) {
      const { view, tableRows } = span;
      const cells = view.column(number);
      if (cells === undefined) continue;
      const tmaxS = this.#tmaxOf(view.index, number);
      for (let i = 0; i < tableRows.length; i++) {
        const tableRow = tableRows[i] as number;
        const row = rows[i] as number;
        const ageS =
          ((view.reportedMs[tableRow] as number) - (cells.timesMs[slotOf(cells, tableRow)] as number)) / 1_000;
        if (this.#held[row] === 1 && !isStale(ageS, tmaxS[tableRow] as number)) sent[row] = 1;
      }
    }
    return sent;
  }

  /** Uses local names and a single pass, because this loop runs over every value that triggers use. */
  #readNumbers(
    { span: { view, tableRows, rows: hostRows }, rows }: SeriesColumn,
    column: Extract<Column, { kind: "number" }>,
    tmaxS: Float64Array,
    nowMs: number,
    { up, resumedMs }: Liveness,
  ): void {
    const isOwn = view.index.name === SELF_CLUSTER;
    const { reportedMs } = view;
    const { values, timesMs, decimals } = column;
    const slots = slotsOf(column, tableRows);
    const [out, fresh, held] = [this.#values, this.#fresh, this.#held];
    for (let i = 0; i < tableRows.length; i++) {
      const tableRow = tableRows[i] as number;
      const row = rows[i] as number;
      const slot = slots[i] as number;
      const takenMs = timesMs[slot] as number;
      if (!(takenMs > 0)) continue;
      const value = values[slot] as number;
      if (value - value !== 0) {
        // A "nan" from a sender means no value, so the last one is held. An expired value is removed.
        if (decimals[slot] === DECIMALS_CLEARED) held[row] = 0;
        continue;
      }
      out[row] = value;
      held[row] = 1;
      const isRecent = !isStale((nowMs - takenMs) / 1_000, tmaxS[tableRow] as number);
      const hostRow = hostRows[i] as number;
      // Grate's own series about a host are valid even while it is silent.
      const isTrue =
        isOwn || isValid(takenMs, reportedMs[tableRow] as number, up[hostRow] as number, resumedMs[hostRow] as number);
      fresh[row] = isRecent && isTrue ? 1 : 0;
    }
  }

  #readTexts(
    { span: { view, tableRows, rows: hostRows }, rows }: SeriesColumn,
    column: Extract<Column, { kind: "text" }>,
    tmaxS: Float64Array,
    nowMs: number,
    { up, resumedMs }: Liveness,
    texts: (string | undefined)[],
  ): boolean {
    const isOwn = view.index.name === SELF_CLUSTER;
    const { reportedMs } = view;
    const slots = slotsOf(column, tableRows);
    let found = false;
    for (let i = 0; i < tableRows.length; i++) {
      const tableRow = tableRows[i] as number;
      const row = rows[i] as number;
      const slot = slots[i] as number;
      const takenMs = column.timesMs[slot] as number;
      const text = column.texts[slot];
      if (!(takenMs > 0) || text === undefined) continue;
      texts[row] = text;
      found = true;
      this.#values[row] = 1;
      this.#held[row] = 1;
      const isRecent = !isStale((nowMs - takenMs) / 1_000, tmaxS[tableRow] as number);
      const hostRow = hostRows[i] as number;
      const isTrue =
        isOwn || isValid(takenMs, reportedMs[tableRow] as number, up[hostRow] as number, resumedMs[hostRow] as number);
      this.#fresh[row] = isRecent && isTrue ? 1 : 0;
    }
    return found;
  }

  /** Returns the same object as long as no text changes. */
  #rowsOf(texts: readonly (string | undefined)[]): Rows {
    const { rows } = this.#series;
    const isSame =
      this.#textRows.count === rows.count && rows.labels.every((_, row) => texts[row] === this.#texts[row]);
    if (isSame) return this.#textRows;
    this.#texts = texts;
    this.#textRows = new Rows(rows.labels.map((labels, row) => labels.with(TEXT_LABEL, texts[row] ?? "")));
    return this.#textRows;
  }

  #tmaxOf(index: ClusterIndex, column: number): Float64Array {
    const known = this.#tmaxS.get(index);
    if (known?.version === index.version) return known.values;
    const values = Float64Array.from({ length: index.rowCount }, (_, row) => index.meta(row, column)?.tmaxS ?? 0);
    this.#tmaxS.set(index, { version: index.version, values });
    return values;
  }
}

/** The latest value of one host's series, found without looking at other hosts. */
interface LabelledCell {
  readonly view: ClusterView;
  readonly column: Column;
  readonly tableRow: number;
}

/** @param row in the universe */
export function labelledCells(universe: Universe, metric: string, row: number): LabelledCell[] {
  return cellsOf(universe, metric, row).filter(({ column }) => column.name !== metric);
}

/**
 * @param row of a silent host, in the universe
 * @returns whether another device, such as a BMC, has measured the metric since
 */
export function isMeasuredElsewhere(universe: Universe, metric: string, row: number, nowMs: number): boolean {
  return cellsOf(universe, metric, row).some(({ view, column, tableRow }) => {
    const takenMs = column.timesMs[slotOf(column, tableRow)] as number;
    const tmaxS = view.index.meta(tableRow, column.column)?.tmaxS ?? 0;
    const isOwn = view.index.name === SELF_CLUSTER;
    return !isOwn && takenMs > (view.reportedMs[tableRow] as number) && !isStale((nowMs - takenMs) / 1_000, tmaxS);
  });
}

function cellsOf({ spans }: Universe, metric: string, row: number): LabelledCell[] {
  return spans.flatMap(({ view, tableRows, rows }) => {
    const columns = view.index.columnsOf(metric);
    const at = columns.length === 0 ? -1 : rows.indexOf(row);
    if (at < 0) return [];
    const tableRow = tableRows[at] as number;
    return columns.flatMap((number) => {
      const column = view.column(number);
      return column !== undefined && hasSample(column, tableRow) ? [{ view, column, tableRow }] : [];
    });
  });
}

/** Whether the value is held but not fresh, as in MetricValues. */
export function isLate(
  { view, column, tableRow }: LabelledCell,
  row: number,
  nowMs: number,
  { up, resumedMs }: Liveness,
): boolean {
  const takenMs = column.timesMs[slotOf(column, tableRow)] as number;
  const reportedMs = view.reportedMs[tableRow] as number;
  if (!isValid(takenMs, reportedMs, up[row] as number, resumedMs[row] as number)) return true;
  return isStale((nowMs - takenMs) / 1_000, view.index.meta(tableRow, column.column)?.tmaxS ?? 0);
}
