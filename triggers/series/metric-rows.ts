/**
 * Assigns a row to each series of a metric: first the rows of the universe, for series without further labels, then one for
 * each host and set of labels.
 */
import { type ClusterIndex, FEW_ROWS, NONE } from "../../core/model/hosts/cluster-index.js";
import { columnParts, type LabelPair } from "../../core/model/hosts/column-name.js";
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import type { Matcher } from "../../core/promql/ast.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { mayMatch } from "../../core/promql/own-labels.js";
import { Rows } from "../../core/promql/rows.js";
import { isScraped, withTarget } from "../../core/promql/target-labels.js";
import type { Span, Universe } from "./universe.js";

/**
 * The part of a metric that conditions use. Most metrics have one series for each host, which all conditions share. If a metric
 * has labels of its own, such as the time of each CPU in each mode, only series that a condition can match are kept.
 */
export interface MetricPart {
  /** Identifies the part. */
  readonly key: string;
  readonly metric: string;
  /** For labels that hosts do not usually have; undefined to select only series without labels of their own. */
  readonly matchers: readonly Matcher[] | undefined;
}

export function partOf(metric: string, matchers: readonly Matcher[], labels: HostLabels): MetricPart {
  const own = matchers.filter(({ label }) => label !== METRIC_NAME && !labels.isUsual(label));
  if (own.length === 0) return { key: metric, metric, matchers: own };
  const spoken = own.map(({ label, operator, value }) => [label, operator, value]);
  return { key: `${metric}\0${JSON.stringify(spoken)}`, metric, matchers: own };
}

/** The hosts' series without further labels, with the same rows as in the universe. */
export function plainPart(metric: string, indexes: readonly ClusterIndex[]): MetricPart {
  const isOfHosts = (index: ClusterIndex, column: number) =>
    index.columnFacts(column).name === metric && !isScraped(index.meta(NONE, column));
  const isAll = indexes.every((index) => index.columnsOf(metric).every((column) => isOfHosts(index, column)));
  return isAll ? { key: metric, metric, matchers: [] } : { key: `${metric}\0`, metric, matchers: undefined };
}

/** @returns column numbers in the cluster's table */
function columnsOfPart(index: ClusterIndex, { metric, matchers }: MetricPart): readonly number[] {
  if (matchers === undefined) {
    return (["number", "text"] as const)
      .map((kind) => index.findColumn(metric, kind))
      .filter((column) => column !== NONE);
  }
  const isMeant = (column: number) => mayMatch(columnParts(index.columnFacts(column).name).labels, matchers);
  return index.columnsOf(metric).filter(isMeant);
}

export interface SeriesColumn {
  /** Contains only hosts that can have a value. */
  readonly span: Span;
  readonly number: number;
  /** Row of the series for each of span.tableRows. */
  readonly rows: Int32Array;
}

export class MetricRows {
  readonly rows: Rows;
  readonly columns: readonly SeriesColumn[];
  readonly #part: MetricPart;
  readonly #universe: Universe;
  /** State of the columns when the rows were assigned. */
  readonly #known: string;

  constructor(part: MetricPart, universe: Universe) {
    this.#part = part;
    this.#universe = universe;
    this.#known = this.#columns();
    const labels = [...universe.rows.labels];
    const rowOf = rowFinder(labels);
    this.columns = universe.spans.flatMap((whole) =>
      columnsOfPart(whole.view.index, part).map((number): SeriesColumn => {
        const span = partOfSpan(whole, number);
        const { index } = span.view;
        const own = columnParts(index.columnFacts(number).name).labels;
        // Plain series use their hosts' rows, whatever their source.
        if (part.matchers === undefined) return { span, number, rows: span.rows };
        const rowAt = (row: number, i: number) => rowOf(row, own, index.meta(span.tableRows[i] as number, number));
        const isOfHosts = own.length === 0 && !isScraped(index.meta(NONE, number));
        return { span, number, rows: isOfHosts ? span.rows : span.rows.map(rowAt) };
      }),
    );
    this.rows = labels.length === universe.rows.count ? universe.rows : new Rows(labels);
  }

  /** Whether the metric still has the same columns, and exporters still send them for the same hosts. */
  get isComplete(): boolean {
    return this.#columns() === this.#known;
  }

  /** Counts are enough, because columns and rows are only added until some are released. */
  #columns(): string {
    const { metric } = this.#part;
    let [count, releases] = [0, 0];
    for (const { view } of this.#universe.spans) {
      const { index } = view;
      releases += index.releases;
      for (const column of index.columnsOf(metric)) {
        count += isScraped(index.meta(NONE, column)) ? index.columnVersion(column) : 1;
        const cells = view.column(column);
        if (cells !== undefined) count += cells.rows?.length ?? FEW_ROWS + 1;
      }
    }
    return `${count} ${releases}`;
  }
}

/**
 * Limits a column to hosts that have a value. Otherwise, 1,000 hosts with a network device of their own would need a million
 * series.
 */
function partOfSpan(span: Span, number: number): Span {
  const column = span.view.column(number);
  if (column !== undefined && column.rows === undefined) return span;
  const found = (column?.rows ?? []).map((row) => span.tableRows.indexOf(row)).filter((i) => i >= 0);
  const pick = (rows: Int32Array) => Int32Array.from(found, (i) => rows[i] as number);
  return { view: span.view, tableRows: pick(span.tableRows), rows: pick(span.rows) };
}

type RowFinder = (hostRow: number, own: readonly LabelPair[], meta: MetricMeta | undefined) => number;

/** Adds rows to the labels, without duplicates: a series' own labels may repeat those of its host. */
function rowFinder(labels: Labels[]): RowFinder {
  let known: Map<string, number> | undefined;
  return (hostRow, own, meta) => {
    const ofHost = withTarget(labels[hostRow] as Labels, meta);
    const ofSeries = ofHost.withAll(own);
    if (ofSeries === labels[hostRow]) return hostRow;
    // Calculating keys is the slowest part, and only needed if label names overlap.
    if (known === undefined && own.length > 0 && own.every(([name]) => ofHost.get(name) === ""))
      return labels.push(ofSeries) - 1;
    known ??= new Map(labels.map(({ key }, row) => [key, row]));
    const row = known.get(ofSeries.key) ?? labels.push(ofSeries) - 1;
    known.set(ofSeries.key, row);
    return row;
  };
}
