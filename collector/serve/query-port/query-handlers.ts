/** Handles `query`, `series` and the condition of `pick` by evaluating PromQL over the collector's data. */
import { hostKey } from "../../../core/model/alerts/alert-location.js";
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import type { Expression, Matcher } from "../../../core/promql/ast.js";
import { QueryError } from "../../../core/promql/error.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { SeriesName } from "../../../core/promql/port.js";
import { getRowName, type Matrix, type Vector } from "../../../core/promql/vector.js";
import {
  LABEL_NAMES,
  type QueryRequest,
  RESULT_VALUES_MAX,
  resolveTimeMs,
  type SeriesRequest,
  writeQuery,
  writeSeriesNames,
} from "../../../core/wire/query-port/index.js";
import type { RequestContext } from "./request-context.js";
import { createTooLongError } from "./write-incrementally.js";

/** Maximum number of series in a listing. The viewer needs 3 kB of memory per series to read the response. */
export const LISTED_SERIES_MAX = 50_000;

/**
 * Handles `query`, evaluating the expression at one instant or over a range.
 * @throws QueryError
 */
export async function handleQuery(
  { expression: text, start, end, stepMs = 1 }: QueryRequest,
  { queries, nowMs, signal, facts }: RequestContext,
): Promise<Iterable<string>> {
  const endMs = resolveTimeMs(end, nowMs);
  const startMs = start === undefined ? endMs : resolveTimeMs(start, nowMs);
  const { value, timesMs } = await queries.query({ expression: parseQuery(text), startMs, endMs, stepMs }, signal);
  const steps = { startMs, stepMs, count: timesMs.length };
  if (value.kind === "matrix") checkSize(value);
  const result = value.kind === "vector" ? { kind: value.kind, series: extractSeries(value, timesMs.length) } : value;
  return writeQuery(facts(), steps, result);
}

/**
 * Handles `series`, listing the matching series or the values of one of their labels.
 * @throws QueryError
 */
export async function handleSeries(
  { match, label, from, to }: SeriesRequest,
  { queries, nowMs, signal, facts }: RequestContext,
): Promise<Iterable<string>> {
  const selectors = match === undefined ? [[]] : extractSelectors(parseQuery(match));
  const series = await queries.series(selectors, resolveTimeMs(from, nowMs), resolveTimeMs(to, nowMs), signal);
  if (label === undefined && series.length > LISTED_SERIES_MAX) {
    throw new QueryError("limit", `more than ${LISTED_SERIES_MAX} series; specify a metric, cluster or host`);
  }
  return writeSeriesNames(facts(), label === undefined ? series : listLabelValues(label, series));
}

/**
 * Lists the hosts that meet a condition. Only existing hosts are included, so that an expression cannot inflate the
 * response.
 * @throws QueryError
 */
export async function handleWhere(
  text: string,
  { queries, nowMs, signal, site }: RequestContext,
): Promise<Iterable<string>> {
  const { value } = await queries.query(
    { expression: parseQuery(text), startMs: nowMs, endMs: nowMs, stepMs: 1 },
    signal,
  );
  const series = value.kind === "vector" ? extractSeries(value, 1) : undefined;
  if (series === undefined || series.some(({ labels }) => labels.get("host") === "")) {
    throw new QueryError(
      "evaluation",
      "the result does not identify hosts, expected a condition such as cpu_temp < 70",
    );
  }
  const { views } = site();
  const keys = series.flatMap(({ labels }) => {
    const [cluster, host] = [labels.get("cluster"), labels.get("host")];
    const containing = views.filter(
      ({ index }) => (cluster || index.name) === index.name && index.findRow(host) !== NONE,
    );
    return containing.map(({ index }) => hostKey({ cluster: index.name, host }));
  });
  return [JSON.stringify([...new Set(keys)])];
}

function checkSize({ series }: Matrix): void {
  const samples = series.reduce((sum, { timesMs }) => sum + timesMs.length, 0);
  if (samples > RESULT_VALUES_MAX) throw createTooLongError(`${RESULT_VALUES_MAX} values`);
}

/** Extracts the rows that have a value at any step. */
function extractSeries(vector: Vector, steps: number) {
  const series = vector.rows.labels.flatMap((labels, row) => {
    const present = vector.present.subarray(row * steps, (row + 1) * steps);
    if (!present.includes(1)) return [];
    const values = vector.values.subarray(row * steps, (row + 1) * steps);
    return [{ name: getRowName(vector, row), labels, values, present }];
  });
  if (series.length * steps > RESULT_VALUES_MAX) throw createTooLongError(`${RESULT_VALUES_MAX} values`);
  return series;
}

/**
 * Extracts the selectors from an expression.
 * @throws QueryError for anything other than plain selectors joined by "or"
 */
function extractSelectors(expression: Expression): (readonly Matcher[])[] {
  if (expression.kind === "binary" && expression.operator === "or") {
    return [...extractSelectors(expression.left), ...extractSelectors(expression.right)];
  }
  if (expression.kind !== "selector" || expression.shift.offsetMs !== 0 || expression.shift.at !== undefined) {
    throw new QueryError("syntax", 'expected a series selector such as load_one{host="node1"}', expression.from);
  }
  return [expression.matchers];
}

/** Returns each distinct value of the label as a series without other labels. */
function listLabelValues(label: string, series: readonly SeriesName[]): SeriesName[] {
  const isName = label === METRIC_NAME;
  const values = new Set<string>();
  for (const { name, labels } of series) {
    if (label !== LABEL_NAMES) values.add(isName ? name : labels.get(label));
    else for (const [labelName] of [[name && METRIC_NAME], ...labels.entries()]) values.add(labelName);
  }
  values.delete("");
  return [...values].map((value) =>
    isName ? { name: value, labels: NO_LABELS } : { name: "", labels: Labels.of([[label, value]]) },
  );
}
