import { type ClusterIndex, NARROW_COLUMN_ROWS, NONE } from "../../core/model/hosts/cluster-index.js";
import { type LabelPair, parseColumnName } from "../../core/model/hosts/column-name.js";
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import type { Matcher } from "../../core/promql/ast.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { mayMatch } from "../../core/promql/own-labels.js";
import { Rows } from "../../core/promql/rows.js";
import { isScraped, withTarget } from "../../core/promql/target-labels.js";
import type { Span, Universe } from "./universe.js";

/**
 * The subset of a metric's series that conditions use. Most metrics have one series per host, and all conditions share
 * those series. If a metric has its own labels, such as CPU time by CPU and mode, only the series that a condition can
 * match are retained.
 */
export interface MetricPart {
  /** Identifies the part. */
  readonly key: string;
  readonly metric: string;
  /**
   * Matchers for labels other than the usual host labels. If undefined, only series without extra labels are selected.
   */
  readonly matchers: readonly Matcher[] | undefined;
}

/**
 * Returns the part of a metric that the matchers can select. Matchers for the metric name and the usual host labels are
 * ignored.
 */
export function getMetricPart(metric: string, matchers: readonly Matcher[], labels: HostLabels): MetricPart {
  const own = matchers.filter(({ label }) => label !== METRIC_NAME && !labels.isHostLabel(label));
  if (own.length === 0) return { key: metric, metric, matchers: own };
  const keyParts = own.map(({ label, operator, value }) => [label, operator, value]);
  return { key: `${metric}\0${JSON.stringify(keyParts)}`, metric, matchers: own };
}

/**
 * Returns the metric part for series without extra labels. This part uses the same row numbers as the Universe table.
 */
export function getPlainPart(metric: string, indexes: readonly ClusterIndex[]): MetricPart {
  const isOfHosts = (index: ClusterIndex, column: number) =>
    index.columnFacts(column).name === metric && !isScraped(index.meta(NONE, column));
  const areAllHostSeries = indexes.every((index) =>
    index.getMetricColumns(metric).every((column) => isOfHosts(index, column)),
  );
  return areAllHostSeries ? { key: metric, metric, matchers: [] } : { key: `${metric}\0`, metric, matchers: undefined };
}

/** Returns the column numbers of the part in the cluster's table. */
function listPartColumns(index: ClusterIndex, { metric, matchers }: MetricPart): readonly number[] {
  if (matchers === undefined) {
    return (["number", "text"] as const)
      .map((kind) => index.findColumn(metric, kind))
      .filter((column) => column !== NONE);
  }
  const isCandidate = (column: number) => mayMatch(parseColumnName(index.columnFacts(column).name).labels, matchers);
  return index.getMetricColumns(metric).filter(isCandidate);
}

export interface SeriesColumn {
  /** The span, restricted to hosts that can have a value. */
  readonly span: Span;
  readonly number: number;
  /** The series row for each entry in span.tableRows. */
  readonly rows: Int32Array;
}

/**
 * Assigns a row to each series of a metric. Series without extra labels come first and use their Universe row numbers.
 * They are followed by one row for each combination of host and label set.
 */
export class MetricRows {
  readonly rows: Rows;
  readonly columns: readonly SeriesColumn[];
  readonly #part: MetricPart;
  readonly #universe: Universe;
  /** Fingerprint of the columns at the time the rows were assigned. */
  readonly #fingerprint: string;

  constructor(part: MetricPart, universe: Universe) {
    this.#part = part;
    this.#universe = universe;
    this.#fingerprint = this.#computeFingerprint();
    const labels = [...universe.rows.labels];
    const findRow = createRowFinder(labels);
    this.columns = universe.spans.flatMap((fullSpan) =>
      listPartColumns(fullSpan.view.index, part).map((number): SeriesColumn => {
        const span = narrowSpan(fullSpan, number);
        const { index } = span.view;
        const own = parseColumnName(index.columnFacts(number).name).labels;
        // Series without extra labels use their host's row, regardless of their source.
        if (part.matchers === undefined) return { span, number, rows: span.rows };
        const rowAt = (row: number, i: number) => findRow(row, own, index.meta(span.tableRows[i] as number, number));
        const isHostSeries = own.length === 0 && !isScraped(index.meta(NONE, number));
        return { span, number, rows: isHostSeries ? span.rows : span.rows.map(rowAt) };
      }),
    );
    this.rows = labels.length === universe.rows.count ? universe.rows : new Rows(labels);
  }

  /**
   * Whether the row assignment is still valid, meaning that neither the metric's columns nor the hosts that export them
   * have changed.
   */
  get isUpToDate(): boolean {
    return this.#computeFingerprint() === this.#fingerprint;
  }

  /**
   * Returns a fingerprint of the columns. Counts are sufficient, because the number of columns and rows can only grow
   * between two releases.
   */
  #computeFingerprint(): string {
    const { metric } = this.#part;
    let [count, releases] = [0, 0];
    for (const { view } of this.#universe.spans) {
      const { index } = view;
      releases += index.releases;
      for (const column of index.getMetricColumns(metric)) {
        count += isScraped(index.meta(NONE, column)) ? index.getColumnVersion(column) : 1;
        const cells = view.column(column);
        if (cells !== undefined) count += cells.rows?.length ?? NARROW_COLUMN_ROWS + 1;
      }
    }
    return `${count} ${releases}`;
  }
}

/**
 * Restricts a column's span to the hosts that have a value. Otherwise, 1,000 hosts that each have a differently named
 * network device would need a million series.
 */
function narrowSpan(span: Span, number: number): Span {
  const column = span.view.column(number);
  if (column !== undefined && column.rows === undefined) return span;
  const indexes = (column?.rows ?? []).map((row) => span.tableRows.indexOf(row)).filter((i) => i >= 0);
  const pick = (rows: Int32Array) => Int32Array.from(indexes, (i) => rows[i] as number);
  return { view: span.view, tableRows: pick(span.tableRows), rows: pick(span.rows) };
}

type RowFinder = (hostRow: number, own: readonly LabelPair[], meta: MetricMeta | undefined) => number;

/**
 * Returns a function that finds a series' row in `labels`, appending a new row if needed. Duplicates are possible,
 * because a series' own labels may overlap with its host's labels.
 */
function createRowFinder(labels: Labels[]): RowFinder {
  let rowByKey: Map<string, number> | undefined;
  return (hostRow, own, meta) => {
    const hostLabels = withTarget(labels[hostRow] as Labels, meta);
    const seriesLabels = hostLabels.withAll(own);
    if (seriesLabels === labels[hostRow]) return hostRow;
    // Computing keys is the slowest part, and is only needed if label names overlap.
    if (rowByKey === undefined && own.length > 0 && own.every(([name]) => hostLabels.get(name) === ""))
      return labels.push(seriesLabels) - 1;
    rowByKey ??= new Map(labels.map(({ key }, row) => [key, row]));
    const row = rowByKey.get(seriesLabels.key) ?? labels.push(seriesLabels) - 1;
    rowByKey.set(seriesLabels.key, row);
    return row;
  };
}
