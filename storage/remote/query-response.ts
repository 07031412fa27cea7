/** Pure functions that parse Prometheus API responses to raw sample queries. The data is untrusted. */
import type { NumberSeries } from "../../core/model/history/series.js";

/** Thrown when a query response is malformed or reports a failure. */
export class QueryResponseError extends Error {
  override readonly name = "QueryResponseError";
}

type Pairs = [timeMs: number, value: number][];

/**
 * Parses a query response into numeric series.
 * @param text the JSON that /api/v1/query returns for a range selector
 * @param getName derives a series' name from its labels; series with the same name are merged
 * @returns the series by name, with samples in chronological order; if several samples have the same time, the first is
 *   used
 * @throws QueryResponseError
 */
export function parseQueryResponse(
  text: string,
  getName: (labels: Readonly<Record<string, string>>) => string,
): Map<string, NumberSeries> {
  const pairsByName = new Map<string, Pairs>();
  for (const series of parseResult(text)) {
    const values = getField(series, "values");
    if (!Array.isArray(values)) throw new QueryResponseError("a series has no list of values");
    const name = getName(parseLabels(getField(series, "metric")));
    const pairs = pairsByName.get(name) ?? [];
    for (const pair of values) pairs.push(parseSample(pair));
    if (pairs.length > 0) pairsByName.set(name, pairs);
  }
  return new Map(Array.from(pairsByName, ([name, pairs]) => [name, toSeries(pairs)]));
}

function toSeries(pairs: Pairs): NumberSeries {
  pairs.sort(([a], [b]) => a - b);
  const distinct = pairs.filter(([timeMs], i) => timeMs !== pairs[i - 1]?.[0]);
  return {
    kind: "number",
    timesMs: Float64Array.from(distinct, ([timeMs]) => timeMs),
    values: Float64Array.from(distinct, ([, value]) => value),
  };
}

function parseLabels(labels: unknown): Readonly<Record<string, string>> {
  if (typeof labels !== "object" || labels === null) throw new QueryResponseError("a series has no labels");
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => typeof value === "string"));
}

function parseResult(text: string): readonly unknown[] {
  let response: unknown;
  try {
    response = JSON.parse(text);
  } catch {
    throw new QueryResponseError("the response is not JSON");
  }
  const status = getField(response, "status");
  if (status !== "success")
    throw new QueryResponseError(`the response status is ${JSON.stringify(status)}, expected "success"`);
  const data = getField(response, "data");
  const type = getField(data, "resultType");
  const result = getField(data, "result");
  if (type !== "matrix" || !Array.isArray(result)) {
    throw new QueryResponseError(`the result type is ${JSON.stringify(type)}, expected "matrix"`);
  }
  return result;
}

/** Parses [seconds, "value"]. The seconds may be fractional, and the value is a string because JSON has no NaN. */
function parseSample(pair: unknown): [timeMs: number, value: number] {
  const [seconds, text] = Array.isArray(pair) ? (pair as unknown[]) : [];
  const timeMs = typeof seconds === "number" ? Math.round(seconds * 1_000) : Number.NaN;
  const value = typeof text === "string" ? parseNumber(text) : undefined;
  if (!Number.isFinite(timeMs) || value === undefined) {
    throw new QueryResponseError(`invalid sample ${JSON.stringify(pair)?.slice(0, 80)}, expected [seconds, "value"]`);
  }
  return [timeMs, value];
}

function parseNumber(text: string): number | undefined {
  const special = { NaN: Number.NaN, "+Inf": Number.POSITIVE_INFINITY, "-Inf": Number.NEGATIVE_INFINITY }[text];
  if (special !== undefined) return special;
  return /^[+-]?\d[\d.]*(?:e[+-]?\d+)?$/i.test(text) ? Number(text) : undefined;
}

function getField(object: unknown, name: string): unknown {
  return typeof object === "object" && object !== null ? (object as Record<string, unknown>)[name] : undefined;
}
