/** Answers `query`, `series` and the condition of `pick`: PromQL over what the collector knows. */
import { hostKey } from "../../../core/model/alerts/alert-place.js";
import { NONE } from "../../../core/model/hosts/cluster-index.js";
import type { Expression, Matcher } from "../../../core/promql/ast.js";
import { QueryError } from "../../../core/promql/error.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import type { SeriesName } from "../../../core/promql/port.js";
import { type Matrix, nameOf, type Vector } from "../../../core/promql/vector.js";
import {
  instantMs,
  LABEL_NAMES,
  type QueryRequest,
  RESULT_VALUES_MAX,
  type SeriesRequest,
  writeQuery,
  writeSeriesNames,
} from "../../../core/wire/query-port/index.js";
import type { Asked } from "./parsed-request.js";
import { tooLong } from "./write-in-turns.js";

/** The viewer needs 3 kB for each while it reads them. */
export const SERIES_LISTED_MAX = 50_000;

/** @throws QueryError */
export async function answerQuery(
  { expression: text, start, end, stepMs = 1 }: QueryRequest,
  { queries, nowMs, signal, facts }: Asked,
): Promise<Iterable<string>> {
  const endMs = instantMs(end, nowMs);
  const startMs = start === undefined ? endMs : instantMs(start, nowMs);
  const { value, timesMs } = await queries.query({ expression: parseQuery(text), startMs, endMs, stepMs }, signal);
  const steps = { startMs, stepMs, count: timesMs.length };
  if (value.kind === "matrix") checkSize(value);
  const written = value.kind === "vector" ? { kind: value.kind, series: seriesOf(value, timesMs.length) } : value;
  return writeQuery(facts(), steps, written);
}

/** @throws QueryError */
export async function answerSeries(
  { match, label, from, to }: SeriesRequest,
  { queries, nowMs, signal, facts }: Asked,
): Promise<Iterable<string>> {
  const selectors = match === undefined ? [[]] : selectorsOf(parseQuery(match));
  const series = await queries.series(selectors, instantMs(from, nowMs), instantMs(to, nowMs), signal);
  if (label === undefined && series.length > SERIES_LISTED_MAX) {
    throw new QueryError("limit", `more than ${SERIES_LISTED_MAX} series; name a metric, cluster or host`);
  }
  return writeSeriesNames(facts(), label === undefined ? series : valuesOf(label, series));
}

/** Lists only hosts that exist, so that no expression makes the answer large. @throws QueryError */
export async function answerWhere(text: string, { queries, nowMs, signal, site }: Asked): Promise<Iterable<string>> {
  const { value } = await queries.query(
    { expression: parseQuery(text), startMs: nowMs, endMs: nowMs, stepMs: 1 },
    signal,
  );
  const series = value.kind === "vector" ? seriesOf(value, 1) : undefined;
  if (series === undefined || series.some(({ labels }) => labels.get("host") === "")) {
    throw new QueryError("evaluation", "the result is not about hosts, expected a condition such as cpu_temp < 70");
  }
  const { views } = site();
  const keys = series.flatMap(({ labels }) => {
    const [cluster, host] = [labels.get("cluster"), labels.get("host")];
    const having = views.filter(({ index }) => (cluster || index.name) === index.name && index.findRow(host) !== NONE);
    return having.map(({ index }) => hostKey({ cluster: index.name, host }));
  });
  return [JSON.stringify([...new Set(keys)])];
}

function checkSize({ series }: Matrix): void {
  const samples = series.reduce((sum, { timesMs }) => sum + timesMs.length, 0);
  if (samples > RESULT_VALUES_MAX) throw tooLong(`${RESULT_VALUES_MAX} values`);
}

/** Rows that have a value at any time. */
function seriesOf(vector: Vector, steps: number) {
  const series = vector.rows.labels.flatMap((labels, row) => {
    const present = vector.present.subarray(row * steps, (row + 1) * steps);
    if (!present.includes(1)) return [];
    const values = vector.values.subarray(row * steps, (row + 1) * steps);
    return [{ name: nameOf(vector, row), labels, values, present }];
  });
  if (series.length * steps > RESULT_VALUES_MAX) throw tooLong(`${RESULT_VALUES_MAX} values`);
  return series;
}

/** @throws QueryError for anything but plain selectors with "or" between them */
function selectorsOf(expression: Expression): (readonly Matcher[])[] {
  if (expression.kind === "binary" && expression.operator === "or") {
    return [...selectorsOf(expression.left), ...selectorsOf(expression.right)];
  }
  if (expression.kind !== "selector" || expression.shift.offsetMs !== 0 || expression.shift.at !== undefined) {
    throw new QueryError("syntax", 'expected a series selector such as load_one{host="node1"}', expression.from);
  }
  return [expression.matchers];
}

/** Each value of the label once, as a series without other labels. */
function valuesOf(label: string, series: readonly SeriesName[]): SeriesName[] {
  const isName = label === METRIC_NAME;
  const values = new Set<string>();
  for (const { name, labels } of series) {
    if (label !== LABEL_NAMES) values.add(isName ? name : labels.get(label));
    else for (const [known] of [[name && METRIC_NAME], ...labels.entries()]) values.add(known);
  }
  values.delete("");
  return [...values].map((value) =>
    isName ? { name: value, labels: NO_LABELS } : { name: "", labels: Labels.of([[label, value]]) },
  );
}
