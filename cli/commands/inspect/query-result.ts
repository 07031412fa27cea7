/** Formats query results for a terminal. */
import type { QueryResult, ResultSeries, SampledSeries } from "../../../core/wire/query-port/query.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import { writeResult } from "../../../viewer/http/prometheus/result.js";
import type { OutputOptions } from "../../terminal/output.js";
import { formatTime } from "../../terminal/output.js";
import { getTextWidth, printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import { computeScale, drawChart } from "./query-chart.js";

/** Minimum chart width. A narrower chart would be unreadable. */
const CHART_WIDTH_MIN = 10;

/**
 * Formats a result as a table for an instant query, or as a chart for a range query. Returns no lines if no series has
 * a value.
 */
export function formatResult(result: QueryResult, isRange: boolean, options: OutputOptions): string[] {
  if (options.json) {
    // Use the Prometheus API format so that the same scripts work with both Prometheus and Grate.
    const text = [...writeResult(result, isRange, Number.POSITIVE_INFINITY)].join("");
    return [printableJson(JSON.parse(text).data)];
  }
  const { value, count } = result;
  if (value.kind === "string") return [printable(value.text)];
  if (value.kind === "matrix") return formatSamples(value.series, options);
  if (value.kind === "vector")
    return isRange ? formatRange(result, value.series, options) : formatInstant(value.series, options);
  if (!isRange) return [formatNumber(value.values[0])];
  const present = new Uint8Array(count).fill(1);
  return formatRange(result, [{ name: "", labels: new Map(), values: value.values, present }], options);
}

function formatInstant(series: readonly ResultSeries[], options: OutputOptions): string[] {
  if (series.length === 0) return [];
  const value: TableColumn<ResultSeries> = {
    title: "VALUE",
    align: "right",
    of: ({ values }) => formatNumber(values[0]),
  };
  return formatTable([...createNameColumns(series), value], series, options);
}

/** Formats a table with one line for each sample. */
function formatSamples(series: readonly SampledSeries[], options: OutputOptions): string[] {
  if (series.length === 0) return [];
  const samples = series.flatMap(({ name, labels, timesMs, values }) =>
    Array.from(timesMs, (timeMs, i) => ({ name, labels, timeMs, value: values[i] })),
  );
  const columns: TableColumn<(typeof samples)[number]>[] = [
    ...createNameColumns(series),
    { title: "TIME", of: ({ timeMs }) => formatTime(timeMs) },
    { title: "VALUE", align: "right", of: ({ value }) => formatNumber(value) },
  ];
  return formatTable(columns, samples, options);
}

function formatRange(
  { startMs, stepMs, count }: QueryResult,
  series: readonly ResultSeries[],
  options: OutputOptions,
): string[] {
  if (series.length === 0) return [];
  const getPresentValues = ({ values, present }: ResultSeries) => values.filter((_, i) => present[i] === 1);
  const names = createNameColumns(series);
  const statColumns: TableColumn<ResultSeries>[] = [
    { title: "MIN", align: "right", of: (row) => formatNumber(getPresentValues(row).reduce(minIgnoringNaN)) },
    { title: "MAX", align: "right", of: (row) => formatNumber(getPresentValues(row).reduce(maxIgnoringNaN)) },
    { title: "LAST", align: "right", of: (row) => formatNumber(getPresentValues(row).at(-1)) },
  ];
  const withoutChart = formatTable([...names, ...statColumns], series, options);
  const usedWidth = withoutChart.reduce((max, line) => Math.max(max, getTextWidth(line)), 0) + 2;
  const width = Math.min(count, Math.max(CHART_WIDTH_MIN, options.width - usedWidth));
  const scale = computeScale(series);
  const chart: TableColumn<ResultSeries> = { title: "", of: (row) => drawChart(row, scale, width) };
  const lines = formatTable([...names, chart, ...statColumns], series, options);
  const times = `${formatTime(startMs)} to ${formatTime(startMs + (count - 1) * stepMs)}`;
  return options.header ? [times, ...lines] : lines;
}

/**
 * Creates one column for the metric name and one for each label that appears in any series. Column titles are spelled
 * as they would be in a query.
 */
function createNameColumns(series: readonly SeriesName[]): TableColumn<SeriesName>[] {
  const labels = [...new Set(series.flatMap((row) => [...row.labels.keys()]))];
  return [
    { title: "METRIC", fit: "wrap", isShown: series.some(({ name }) => name !== ""), of: ({ name }) => name },
    ...labels.map((label): TableColumn<SeriesName> => {
      return { title: printable(label), fit: "wrap", of: (row) => row.labels.get(label) ?? "-" };
    }),
  ];
}

/** Returns the smaller number, ignoring NaN unless both are NaN. */
const minIgnoringNaN = (a: number, b: number) => (b < a || Number.isNaN(a) ? b : a);
const maxIgnoringNaN = (a: number, b: number) => (b > a || Number.isNaN(a) ? b : a);

/** Formats a number with six significant digits, which is enough for display. Use --json for full precision. */
function formatNumber(value = Number.NaN): string {
  if (Number.isInteger(value)) return String(value);
  return String(Number(value.toPrecision(6))).replace("Infinity", "Inf");
}
