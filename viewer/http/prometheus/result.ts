/** Writes query results as Prometheus's JSON, a few series at a time, because large ones have a hundred megabytes. */
import type { QueryResult, ResultSeries, SampledSeries } from "../../../core/wire/query-port/query.js";
import type { SeriesName } from "../../../core/wire/query-port/series.js";

/** Each piece costs a system call. */
const PIECE_LENGTH = 64_000;

/**
 * @param isRange for range queries, even if only one point in time is within the range
 * @param seriesMax more are left out, with a warning
 */
export function* writeResult(result: QueryResult, isRange: boolean, seriesMax: number): Generator<string> {
  const { value, startMs } = result;
  const [type, points] = pointsOf(result, isRange);
  yield `{"status":"success","data":{"resultType":"${type}","result":`;
  if (value.kind === "string") yield JSON.stringify([startMs / 1_000, value.text]);
  else if (value.kind === "scalar" && !isRange) yield point(formatTime(startMs), value.values[0] as number);
  else {
    const { stepMs, count } = result;
    // All series have the same times, so they are formatted only once.
    const times = Array.from({ length: count }, (_, step) => formatTime(startMs + step * stepMs));
    let piece = "[";
    for (const [i, series] of points.slice(0, seriesMax).entries()) {
      piece += `${i > 0 ? "," : ""}{"metric":${JSON.stringify(metricOf(series))},${writePoints(times, series, isRange)}}`;
      if (piece.length < PIECE_LENGTH) continue;
      yield piece;
      piece = "";
    }
    yield `${piece}]`;
  }
  const warnings = points.length > seriesMax ? `,"warnings":${JSON.stringify([TRUNCATED])}` : "";
  yield `}${warnings}}`;
}

type Points = ResultSeries | SampledSeries;

function pointsOf({ value }: QueryResult, isRange: boolean): [type: string, series: readonly Points[]] {
  if (value.kind === "matrix") return ["matrix", value.series];
  if (value.kind === "vector") return isRange ? ["matrix", ordered(value.series)] : ["vector", value.series];
  if (value.kind === "string" || !isRange) return [value.kind, []];
  const present = new Uint8Array(value.values.length).fill(1);
  return ["matrix", [{ name: "", labels: new Map(), values: value.values, present }]];
}

/** Sorted by name and labels, as in Prometheus: Grafana colours lines by their position. */
function ordered(series: readonly ResultSeries[]): readonly ResultSeries[] {
  const keyed = series.map((one) => [[one.name, ...[...one.labels].flat()].join("\0"), one] as const);
  return keyed.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
}

export function metricOf({ name, labels }: SeriesName): Record<string, string> {
  return { ...(name !== "" && { __name__: name }), ...Object.fromEntries(labels) };
}

/** @param times of the steps */
function writePoints(times: readonly string[], series: Points, isRange: boolean): string {
  const { values } = series;
  if ("timesMs" in series) {
    return `"values":[${Array.from(values, (value, i) => point(formatTime(series.timesMs[i] as number), value)).join()}]`;
  }
  if (!isRange) return `"value":${point(times[0] as string, values[0] as number)}`;
  const { present } = series;
  const points: string[] = [];
  for (let i = 0; i < values.length; i++)
    if (present[i] === 1) points.push(point(times[i] as string, values[i] as number));
  return `"values":[${points.join()}]`;
}

const formatTime = (timeMs: number) => String(timeMs / 1_000);
const point = (time: string, value: number) => `[${time},"${formatNumber(value)}"]`;

/** Prometheus sends values as text, because JSON has no infinity and no NaN. */
function formatNumber(value: number): string {
  if (Object.is(value, -0)) return "-0";
  if (value === Number.POSITIVE_INFINITY) return "+Inf";
  return value === Number.NEGATIVE_INFINITY ? "-Inf" : String(value);
}

const TRUNCATED = "results truncated due to limit";

/** Answers of Prometheus's API other than query results. */
export function success(data: unknown, warnings: readonly string[] = []) {
  return { status: "success", data, ...(warnings.length > 0 && { warnings }) };
}

/** @param limit Infinity for none */
export function limited(all: readonly unknown[], limit: number) {
  return success(all.slice(0, limit), all.length > limit ? [TRUNCATED] : []);
}
