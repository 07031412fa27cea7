/** Results of queries for a terminal: a table for one time, a chart for several. */
import type { QueryResult, ResultSeries, SampledSeries } from "../../../core/wire/query-port/query.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";
import { writeResult } from "../../../viewer/http/prometheus/result.js";
import type { OutputOptions } from "../../terminal/output.js";
import { formatTime } from "../../terminal/output.js";
import { printable, printableJson, textWidth } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";
import { drawChart, scaleOf } from "./query-chart.js";

/** A narrower chart would be useless. */
const CHART_WIDTH_MIN = 10;

/** @returns lines; none if no series has a value */
export function formatResult(result: QueryResult, isRange: boolean, options: OutputOptions): string[] {
  if (options.json) {
    // The format of Prometheus's API, so that scripts can read both.
    const text = [...writeResult(result, isRange, Number.POSITIVE_INFINITY)].join("");
    return [printableJson(JSON.parse(text).data)];
  }
  const { value, count } = result;
  if (value.kind === "string") return [printable(value.text)];
  if (value.kind === "matrix") return formatSamples(value.series, options);
  if (value.kind === "vector")
    return isRange ? formatRange(result, value.series, options) : formatInstant(value.series, options);
  if (!isRange) return [numberText(value.values[0])];
  const present = new Uint8Array(count).fill(1);
  return formatRange(result, [{ name: "", labels: new Map(), values: value.values, present }], options);
}

function formatInstant(series: readonly ResultSeries[], options: OutputOptions): string[] {
  if (series.length === 0) return [];
  const value: TableColumn<ResultSeries> = {
    title: "VALUE",
    align: "right",
    of: ({ values }) => numberText(values[0]),
  };
  return formatTable([...nameColumns(series), value], series, options);
}

/** One line for each sample. */
function formatSamples(series: readonly SampledSeries[], options: OutputOptions): string[] {
  if (series.length === 0) return [];
  const samples = series.flatMap(({ name, labels, timesMs, values }) =>
    Array.from(timesMs, (timeMs, i) => ({ name, labels, timeMs, value: values[i] })),
  );
  const columns: TableColumn<(typeof samples)[number]>[] = [
    ...nameColumns(series),
    { title: "TIME", of: ({ timeMs }) => formatTime(timeMs) },
    { title: "VALUE", align: "right", of: ({ value }) => numberText(value) },
  ];
  return formatTable(columns, samples, options);
}

function formatRange(
  { startMs, stepMs, count }: QueryResult,
  series: readonly ResultSeries[],
  options: OutputOptions,
): string[] {
  if (series.length === 0) return [];
  const there = ({ values, present }: ResultSeries) => values.filter((_, i) => present[i] === 1);
  const names = nameColumns(series);
  const figures: TableColumn<ResultSeries>[] = [
    { title: "MIN", align: "right", of: (one) => numberText(there(one).reduce(least)) },
    { title: "MAX", align: "right", of: (one) => numberText(there(one).reduce(greatest)) },
    { title: "LAST", align: "right", of: (one) => numberText(there(one).at(-1)) },
  ];
  const rest = formatTable([...names, ...figures], series, options);
  const restWidth = rest.reduce((most, line) => Math.max(most, textWidth(line)), 0) + 2;
  const width = Math.min(count, Math.max(CHART_WIDTH_MIN, options.width - restWidth));
  const scale = scaleOf(series);
  const chart: TableColumn<ResultSeries> = { title: "", of: (one) => drawChart(one, scale, width) };
  const lines = formatTable([...names, chart, ...figures], series, options);
  const times = `${formatTime(startMs)} to ${formatTime(startMs + (count - 1) * stepMs)}`;
  return options.header ? [times, ...lines] : lines;
}

/** Columns for the metric's name and for each label that any series has, titled as in a query. */
function nameColumns(series: readonly SeriesName[]): TableColumn<SeriesName>[] {
  const labels = [...new Set(series.flatMap((one) => [...one.labels.keys()]))];
  return [
    { title: "METRIC", fit: "cut", isShown: series.some(({ name }) => name !== ""), of: ({ name }) => name },
    ...labels.map((label): TableColumn<SeriesName> => {
      return { title: printable(label), fit: "cut", of: (one) => one.labels.get(label) ?? "-" };
    }),
  ];
}

/** Ignores NaN unless all values are NaN. */
const least = (a: number, b: number) => (b < a || Number.isNaN(a) ? b : a);
const greatest = (a: number, b: number) => (b > a || Number.isNaN(a) ? b : a);

/** Six digits are enough for people; --json has all. */
function numberText(value = Number.NaN): string {
  if (Number.isInteger(value)) return String(value);
  return String(Number(value.toPrecision(6))).replace("Infinity", "Inf");
}
