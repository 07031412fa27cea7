/** Sends the same query to Prometheus and to Grate, and compares the answers. */
import { systemClock } from "../../../../core/base/clock.js";
import type { QueryData } from "../../../../core/promql/data.js";
import { QueryError } from "../../../../core/promql/error.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { runQuery } from "../../../../core/promql/run.js";
import { nameOf } from "../../../../core/promql/vector.js";

export interface Asked {
  readonly text: string;
  readonly startS: number;
  /** Equal to startS for an instant query. */
  readonly endS: number;
  readonly stepS: number;
}

/** By the series' labels as text; a scalar has no labels. */
export type Found = Map<string, [timeS: number, value: number][]>;

const keyOf = (labels: Readonly<Record<string, string>>) => JSON.stringify(Object.entries(labels).sort());

/** @returns the error if the query is rejected */
export async function askPrometheus(url: string, { text, startS, endS, stepS }: Asked): Promise<Found | Error> {
  const isInstant = startS === endS;
  const times = isInstant ? { time: `${startS}` } : { start: `${startS}`, end: `${endS}`, step: `${stepS}` };
  const body = new URLSearchParams({ query: text, ...times });
  const answer = await fetch(`${url}/api/v1/${isInstant ? "query" : "query_range"}`, { method: "POST", body });
  const { error, data } = (await answer.json()) as { error?: string; data: { resultType: string; result: unknown } };
  if (error !== undefined) return new Error(error);
  const pair = ([timeS, value]: [number, string]): [number, number] => [
    timeS,
    Number(value.replace("Inf", "Infinity")),
  ];
  if (data.resultType === "scalar") return new Map([[keyOf({}), [pair(data.result as [number, string])]]]);
  const rows = data.result as {
    metric: Record<string, string>;
    value: [number, string];
    values?: [number, string][];
  }[];
  return new Map(rows.map(({ metric, value, values = [value] }) => [keyOf(metric), values.map(pair)]));
}

/** @returns the error if the query is rejected */
export async function askUs(data: QueryData, { text, startS, endS, stepS }: Asked): Promise<Found | Error> {
  try {
    const times = { startMs: startS * 1_000, endMs: endS * 1_000, stepMs: stepS * 1_000 };
    const answer = await runQuery({ expression: parseQuery(text), ...times }, { data, clock: systemClock });
    return found(answer);
  } catch (error) {
    if (error instanceof QueryError) return error;
    throw new Error(`${text}: ${(error as Error).message}`, { cause: error });
  }
}

function found({ value, timesMs }: Awaited<ReturnType<typeof runQuery>>): Found {
  if (value.kind === "string") throw new Error("no text was asked for");
  if (value.kind === "matrix") {
    return new Map(
      value.series.map((one) => [
        keyOf({ ...one.labels.toObject(), [METRIC_NAME]: one.name }),
        Array.from(one.timesMs, (timeMs, i) => [timeMs / 1_000, one.values[i] as number]),
      ]),
    );
  }
  const pairs = (from: number) =>
    Array.from(timesMs, (timeMs, step): [number, number] => [timeMs / 1_000, value.values[from + step] as number]);
  if (value.kind === "scalar") return new Map([[keyOf({}), pairs(0)]]);
  const series: Found = new Map();
  for (const [row, labels] of value.rows.labels.entries()) {
    const name = nameOf(value, row);
    const key = keyOf({ ...labels.toObject(), ...(name === "" ? {} : { [METRIC_NAME]: name }) });
    const there = pairs(row * timesMs.length).filter((_, step) => value.present[row * timesMs.length + step] === 1);
    if (there.length === 0) continue;
    if (series.has(key)) throw new Error(`${key} is there twice`);
    series.set(key, there);
  }
  return series;
}

function isClose(a: number, b: number): boolean {
  return Object.is(a, b) || a === b || Math.abs(a - b) <= 1e-9 * Math.max(Math.abs(a), Math.abs(b)) + 1e-12;
}

/** @returns the first difference; undefined if the answers agree, or both reject the query */
export function difference(theirs: Found | Error, ours: Found | Error): string | undefined {
  if (theirs instanceof Error) return ours instanceof Error ? undefined : `rejected there: ${theirs.message}`;
  if (ours instanceof Error) return `rejected here: ${ours.message}`;
  for (const key of new Set([...theirs.keys(), ...ours.keys()])) {
    const [there, here] = [theirs.get(key) ?? [], ours.get(key) ?? []];
    const isSame =
      there.length === here.length &&
      there.every(([timeS, value], i) => here[i]?.[0] === timeS && isClose(value, here[i][1]));
    if (!isSame) return `${key}: there ${there.join(" ") || "nothing"}, here ${here.join(" ") || "nothing"}`;
  }
  return undefined;
}
