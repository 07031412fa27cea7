/** Formats responses as Prometheus API JSON. */
import type { QueryResult, ResultSeries, SampledSeries } from "../../../core/wire/query-port/query.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";

/** Target length of an output chunk. Chunks are large because each one costs a system call. */
const CHUNK_LENGTH = 64_000;

/**
 * Yields a query result as Prometheus API JSON, a few series at a time, because a large result can take a hundred
 * megabytes.
 * @param isRange true for range queries, even if the range contains only one point in time
 * @param seriesMax maximum number of series; additional series are omitted with a warning
 */
export function* writeResult(result: QueryResult, isRange: boolean, seriesMax: number): Generator<string> {
  const { value, startMs } = result;
  const [type, points] = extractPoints(result, isRange);
  yield `{"status":"success","data":{"resultType":"${type}","result":`;
  if (value.kind === "string") yield JSON.stringify([startMs / 1_000, value.text]);
  else if (value.kind === "scalar" && !isRange) yield formatPoint(formatTime(startMs), value.values[0] as number);
  else {
    const { stepMs, count } = result;
    // All series share the same timestamps, so format them only once.
    const times = Array.from({ length: count }, (_, step) => formatTime(startMs + step * stepMs));
    let chunk = "[";
    for (const [i, series] of points.slice(0, seriesMax).entries()) {
      chunk += `${i > 0 ? "," : ""}{"metric":${JSON.stringify(toLabelObject(series))},${writePoints(times, series, isRange)}}`;
      if (chunk.length < CHUNK_LENGTH) continue;
      yield chunk;
      chunk = "";
    }
    yield `${chunk}]`;
  }
  const warnings = points.length > seriesMax ? `,"warnings":${JSON.stringify([TRUNCATION_WARNING])}` : "";
  yield `}${warnings}}`;
}

type Points = ResultSeries | SampledSeries;

function extractPoints({ value }: QueryResult, isRange: boolean): [type: string, series: readonly Points[]] {
  if (value.kind === "matrix") return ["matrix", value.series];
  if (value.kind === "vector") return isRange ? ["matrix", sortSeries(value.series)] : ["vector", value.series];
  if (value.kind === "string" || !isRange) return [value.kind, []];
  const present = new Uint8Array(value.values.length).fill(1);
  return ["matrix", [{ name: "", labels: new Map(), values: value.values, present }]];
}

/** Sorts series by name and labels, as Prometheus does, because Grafana colours lines by their position. */
function sortSeries(series: readonly ResultSeries[]): readonly ResultSeries[] {
  const keyed = series.map((entry) => [[entry.name, ...[...entry.labels].flat()].join("\0"), entry] as const);
  return keyed.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
}

/** Returns a series' labels as an object, including `__name__` if the series has a name. */
export function toLabelObject({ name, labels }: SeriesName): Record<string, string> {
  return { ...(name !== "" && { __name__: name }), ...Object.fromEntries(labels) };
}

/**
 * Formats the "value" or "values" field of a series.
 * @param times the formatted times of the steps
 */
function writePoints(times: readonly string[], series: Points, isRange: boolean): string {
  const { values } = series;
  if ("timesMs" in series) {
    return `"values":[${Array.from(values, (value, i) => formatPoint(formatTime(series.timesMs[i] as number), value)).join()}]`;
  }
  if (!isRange) return `"value":${formatPoint(times[0] as string, values[0] as number)}`;
  const { present } = series;
  const points: string[] = [];
  for (let i = 0; i < values.length; i++)
    if (present[i] === 1) points.push(formatPoint(times[i] as string, values[i] as number));
  return `"values":[${points.join()}]`;
}

const formatTime = (timeMs: number) => String(timeMs / 1_000);
const formatPoint = (time: string, value: number) => `[${time},"${formatNumber(value)}"]`;

/** Formats a value as a string, as Prometheus does, because JSON cannot represent infinity or NaN. */
function formatNumber(value: number): string {
  if (Object.is(value, -0)) return "-0";
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  return value === Number.NEGATIVE_INFINITY ? "-Inf" : String(value);
}

const TRUNCATION_WARNING = "results truncated due to limit";

/** Wraps data in the Prometheus API success envelope. Used for responses other than query results. */
export function toSuccessResponse(data: unknown, warnings: readonly string[] = []) {
  return { status: "success", data, ...(warnings.length > 0 && { warnings }) };
}

/**
 * Wraps a list in the success envelope. If the list exceeds the limit, it is truncated and a warning is added.
 * @param limit Infinity for no limit
 */
export function toLimitedResponse(items: readonly unknown[], limit: number) {
  return toSuccessResponse(items.slice(0, limit), items.length > limit ? [TRUNCATION_WARNING] : []);
}
