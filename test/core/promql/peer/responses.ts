/** Sends the same query to Prometheus and to Grate, and compares the responses. */
import { systemClock } from "../../../../core/base/clock.js";
import type { QueryData } from "../../../../core/promql/data.js";
import { QueryError } from "../../../../core/promql/error.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { runQuery } from "../../../../core/promql/run.js";
import { getRowName } from "../../../../core/promql/vector.js";

export interface TestQuery {
  readonly text: string;
  readonly startS: number;
  /** End of the range. Equal to startS for an instant query. */
  readonly endS: number;
  readonly stepS: number;
}

/** Samples keyed by the series' serialized labels. A scalar has no labels. */
export type SeriesMap = Map<string, [timeS: number, value: number][]>;

const toKey = (labels: Readonly<Record<string, string>>) => JSON.stringify(Object.entries(labels).sort());

/** Sends a query to Prometheus. Returns its series, or the error if the query is rejected. */
export async function fetchFromPrometheus(
  url: string,
  { text, startS, endS, stepS }: TestQuery,
): Promise<SeriesMap | Error> {
  const isInstant = startS === endS;
  const times = isInstant ? { time: `${startS}` } : { start: `${startS}`, end: `${endS}`, step: `${stepS}` };
  const body = new URLSearchParams({ query: text, ...times });
  const response = await fetch(`${url}/api/v1/${isInstant ? "query" : "query_range"}`, { method: "POST", body });
  const { error, data } = (await response.json()) as { error?: string; data: { resultType: string; result: unknown } };
  if (error !== undefined) return new Error(error);
  const parseSample = ([timeS, value]: [number, string]): [number, number] => [
    timeS,
    Number(value.replace("Inf", "Infinity")),
  ];
  if (data.resultType === "scalar") return new Map([[toKey({}), [parseSample(data.result as [number, string])]]]);
  const rows = data.result as {
    metric: Record<string, string>;
    value: [number, string];
    values?: [number, string][];
  }[];
  return new Map(rows.map(({ metric, value, values = [value] }) => [toKey(metric), values.map(parseSample)]));
}

/** Runs a query in Grate. Returns its series, or the error if the query is rejected. */
export async function queryGrate(
  data: QueryData,
  { text, startS, endS, stepS }: TestQuery,
): Promise<SeriesMap | Error> {
  try {
    const times = { startMs: startS * 1_000, endMs: endS * 1_000, stepMs: stepS * 1_000 };
    const response = await runQuery({ expression: parseQuery(text), ...times }, { data, clock: systemClock });
    return toSeriesMap(response);
  } catch (error) {
    if (error instanceof QueryError) return error;
    throw new Error(`${text}: ${(error as Error).message}`, { cause: error });
  }
}

function toSeriesMap({ value, timesMs }: Awaited<ReturnType<typeof runQuery>>): SeriesMap {
  if (value.kind === "string") throw new Error("no text was asked for");
  if (value.kind === "matrix") {
    return new Map(
      value.series.map((entry) => [
        toKey({ ...entry.labels.toObject(), [METRIC_NAME]: entry.name }),
        Array.from(entry.timesMs, (timeMs, i) => [timeMs / 1_000, entry.values[i] as number]),
      ]),
    );
  }
  const listSamples = (from: number) =>
    Array.from(timesMs, (timeMs, step): [number, number] => [timeMs / 1_000, value.values[from + step] as number]);
  if (value.kind === "scalar") return new Map([[toKey({}), listSamples(0)]]);
  const series: SeriesMap = new Map();
  for (const [row, labels] of value.rows.labels.entries()) {
    const name = getRowName(value, row);
    const key = toKey({ ...labels.toObject(), ...(name === "" ? {} : { [METRIC_NAME]: name }) });
    const samples = listSamples(row * timesMs.length).filter(
      (_, step) => value.present[row * timesMs.length + step] === 1,
    );
    if (samples.length === 0) continue;
    if (series.has(key)) throw new Error(`${key} is there twice`);
    series.set(key, samples);
  }
  return series;
}

function isClose(a: number, b: number): boolean {
  return Object.is(a, b) || a === b || Math.abs(a - b) <= 1e-9 * Math.max(Math.abs(a), Math.abs(b)) + 1e-12;
}

/**
 * Describes the first difference between two results. Returns undefined if they agree, or if both sides reject the
 * query.
 */
export function findDifference(theirs: SeriesMap | Error, ours: SeriesMap | Error): string | undefined {
  if (theirs instanceof Error) return ours instanceof Error ? undefined : `rejected by Prometheus: ${theirs.message}`;
  if (ours instanceof Error) return `rejected by Grate: ${ours.message}`;
  for (const key of new Set([...theirs.keys(), ...ours.keys()])) {
    const [samples, ourSamples] = [theirs.get(key) ?? [], ours.get(key) ?? []];
    const isSame =
      samples.length === ourSamples.length &&
      samples.every(([timeS, value], i) => ourSamples[i]?.[0] === timeS && isClose(value, ourSamples[i][1]));
    if (!isSame)
      return `${key}: Prometheus ${samples.join(" ") || "nothing"}, Grate ${ourSamples.join(" ") || "nothing"}`;
  }
  return undefined;
}
