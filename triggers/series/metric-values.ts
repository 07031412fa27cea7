import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  DECIMALS_CLEARED,
  findSlot,
  findSlots,
  hasSample,
} from "../../core/model/hosts/columns.js";
import { isStale } from "../../core/model/hosts/liveness.js";
import { NO_ROWS, Rows } from "../../core/promql/rows.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { type MetricPart, MetricRows, type SeriesColumn } from "./metric-rows.js";
import type { Universe } from "./universe.js";

/** Tracks, for each row of the universe, whether the host is up and the time from which its values are valid. */
export interface Liveness {
  /** 1 if the host is up, 0 if it is silent. */
  readonly up: Uint8Array;
  /** When each host resumed reporting after it was last silent, in epoch ms. Older values are invalid. */
  readonly resumedMs: Float64Array;
}

/**
 * Whether a value that is not overdue is still valid.
 * @param reportedMs time of the host's last report; any later value was measured by another device, such as a BMC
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
  /** 1 if the row has a value, even if that value is overdue. */
  readonly held: Uint8Array;
}

/**
 * Reads the latest value of one metric for each row and determines whether it is still valid. An overdue series keeps
 * its last value, because conditions are evaluated both with and without that value.
 */
export class MetricReader {
  readonly #part: MetricPart;
  readonly #universe: Universe;
  #series: MetricRows;
  #values = new Float64Array(0);
  #fresh = new Uint8Array(0);
  #held = new Uint8Array(0);
  /** TMAX in seconds for each table row, cached per index version. */
  readonly #tmaxS = new Map<ClusterIndex, { readonly version: number; readonly values: Float64Array }>();
  #texts: readonly (string | undefined)[] = [];
  #textRows: Rows = NO_ROWS;

  constructor(part: MetricPart, universe: Universe) {
    this.#part = part;
    this.#universe = universe;
    this.#series = this.#assignRows();
  }

  #assignRows(): MetricRows {
    const series = new MetricRows(this.#part, this.#universe);
    const { count } = series.rows;
    this.#values = new Float64Array(count);
    this.#fresh = new Uint8Array(count);
    this.#held = new Uint8Array(count);
    return series;
  }

  /**
   * Reads the current value of each row. Numbers take precedence over strings. A string metric has the value 1, and its
   * string becomes a label.
   * @returns arrays that are overwritten by the next read
   */
  read(nowMs: number, liveness: Liveness): MetricValues {
    if (!this.#series.isUpToDate) this.#series = this.#assignRows();
    this.#fresh.fill(0);
    const texts: (string | undefined)[] = [];
    let isText = false;
    for (const series of this.#series.columns) {
      const { view } = series.span;
      const column = view.column(series.number);
      if (column === undefined) continue;
      const tmaxS = this.#getTmax(view.index, series.number);
      if (column.kind === "number") this.#readNumbers(series, column, tmaxS, nowMs, liveness);
      else isText = this.#readTexts(series, column, tmaxS, nowMs, liveness, texts) || isText;
    }
    return {
      rows: isText ? this.#getTextRows(texts) : this.#series.rows,
      values: this.#values,
      fresh: this.#fresh,
      held: this.#held,
    };
  }

  /** Returns a flag for each row: 1 if the host's latest report included the metric, otherwise 0. */
  getSentFlags(): Uint8Array {
    const sent = new Uint8Array(this.#held.length);
    for (const { span, number, rows } of this.#series.columns) {
      const { view, tableRows } = span;
      const cells = view.column(number);
      if (cells === undefined) continue;
      const tmaxS = this.#getTmax(view.index, number);
      for (let i = 0; i < tableRows.length; i++) {
        const tableRow = tableRows[i] as number;
        const row = rows[i] as number;
        const ageS =
          ((view.reportedMs[tableRow] as number) - (cells.timesMs[findSlot(cells, tableRow)] as number)) / 1_000;
        if (this.#held[row] === 1 && !isStale(ageS, tmaxS[tableRow] as number)) sent[row] = 1;
      }
    }
    return sent;
  }

  /**
   * Reads a numeric column. Uses local variables and a single pass for speed, because this loop runs over every value
   * that triggers use.
   */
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
    const slots = findSlots(column, tableRows);
    const [out, fresh, held] = [this.#values, this.#fresh, this.#held];
    for (let i = 0; i < tableRows.length; i++) {
      const tableRow = tableRows[i] as number;
      const row = rows[i] as number;
      const slot = slots[i] as number;
      const takenMs = timesMs[slot] as number;
      if (!(takenMs > 0)) continue;
      const value = values[slot] as number;
      if (value - value !== 0) {
        // A "nan" from a sender means that there is no value, so the previous value is held. An expired value is
        // removed.
        if (decimals[slot] === DECIMALS_CLEARED) held[row] = 0;
        continue;
      }
      out[row] = value;
      held[row] = 1;
      const isRecent = !isStale((nowMs - takenMs) / 1_000, tmaxS[tableRow] as number);
      const hostRow = hostRows[i] as number;
      // Grate's own series about a host remain valid while the host is silent.
      const isStillValid =
        isOwn || isValid(takenMs, reportedMs[tableRow] as number, up[hostRow] as number, resumedMs[hostRow] as number);
      fresh[row] = isRecent && isStillValid ? 1 : 0;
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
    const slots = findSlots(column, tableRows);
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
      const isStillValid =
        isOwn || isValid(takenMs, reportedMs[tableRow] as number, up[hostRow] as number, resumedMs[hostRow] as number);
      this.#fresh[row] = isRecent && isStillValid ? 1 : 0;
    }
    return found;
  }

  /** Returns the rows with their string values added as labels. The same object is returned until a string changes. */
  #getTextRows(texts: readonly (string | undefined)[]): Rows {
    const { rows } = this.#series;
    const isSame =
      this.#textRows.count === rows.count && rows.labels.every((_, row) => texts[row] === this.#texts[row]);
    if (isSame) return this.#textRows;
    this.#texts = texts;
    this.#textRows = new Rows(rows.labels.map((labels, row) => labels.with(TEXT_LABEL, texts[row] ?? "")));
    return this.#textRows;
  }

  #getTmax(index: ClusterIndex, column: number): Float64Array {
    const cached = this.#tmaxS.get(index);
    if (cached?.version === index.version) return cached.values;
    const values = Float64Array.from({ length: index.rowCount }, (_, row) => index.meta(row, column)?.tmaxS ?? 0);
    this.#tmaxS.set(index, { version: index.version, values });
    return values;
  }
}

/** A reference to the latest value of one host's series. It allows lookups without scanning other hosts. */
interface LabelledCell {
  readonly view: ClusterView;
  readonly column: Column;
  readonly tableRow: number;
}

/**
 * Lists a host's cells for the metric that have extra labels.
 * @param row the host's row in the universe
 */
export function listLabelledCells(universe: Universe, metric: string, row: number): LabelledCell[] {
  return listCells(universe, metric, row).filter(({ column }) => column.name !== metric);
}

/**
 * Whether another device, such as a BMC, has measured the metric since the host went silent.
 * @param row the silent host's row in the universe
 */
export function isMeasuredElsewhere(universe: Universe, metric: string, row: number, nowMs: number): boolean {
  return listCells(universe, metric, row).some(({ view, column, tableRow }) => {
    const takenMs = column.timesMs[findSlot(column, tableRow)] as number;
    const tmaxS = view.index.meta(tableRow, column.column)?.tmaxS ?? 0;
    const isOwn = view.index.name === SELF_CLUSTER;
    return !isOwn && takenMs > (view.reportedMs[tableRow] as number) && !isStale((nowMs - takenMs) / 1_000, tmaxS);
  });
}

function listCells({ spans }: Universe, metric: string, row: number): LabelledCell[] {
  return spans.flatMap(({ view, tableRows, rows }) => {
    const columns = view.index.getMetricColumns(metric);
    const position = columns.length === 0 ? -1 : rows.indexOf(row);
    if (position < 0) return [];
    const tableRow = tableRows[position] as number;
    return columns.flatMap((number) => {
      const column = view.column(number);
      return column !== undefined && hasSample(column, tableRow) ? [{ view, column, tableRow }] : [];
    });
  });
}

/** Whether the cell has a value that is overdue (held but not fresh, in terms of MetricValues). */
export function isCellOverdue(
  { view, column, tableRow }: LabelledCell,
  row: number,
  nowMs: number,
  { up, resumedMs }: Liveness,
): boolean {
  const takenMs = column.timesMs[findSlot(column, tableRow)] as number;
  const reportedMs = view.reportedMs[tableRow] as number;
  if (!isValid(takenMs, reportedMs, up[row] as number, resumedMs[row] as number)) return true;
  return isStale((nowMs - takenMs) / 1_000, view.index.meta(tableRow, column.column)?.tmaxS ?? 0);
}
