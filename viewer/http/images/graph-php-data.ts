/** Pure functions that export chart data in the csv, json and flot formats of ganglia-web's graph.php. */
import type { Steps } from "../../api/chart.js";
import { formatCsv } from "../../chart/csv.js";
import type { Layer } from "../../chart/strips.js";
import { HttpProblem } from "../problem.js";
import type { RawQuery } from "./request.js";

export interface Data {
  readonly type: string;
  readonly body: string;
}

export type DataFormat = (layers: readonly Layer[], steps: Steps) => Data;

/** Maximum number of exported values. This allows 1,200 hosts at 400 steps, or 12 MB of JSON. */
export const DATA_VALUES_MAX = 500_000;

/** rrdtool's representation of an unknown value. Scripts either check for it or convert it to a number. */
const UNKNOWN = "NaN";

const FORMATS = new Map<string, DataFormat>([
  ["json", toJson],
  ["flot", toFlot],
  ["csv", toCsv],
]);

/**
 * Returns the requested data format, or undefined if an image is requested. As in ganglia-web, the parameter's value is
 * ignored.
 */
export function findDataFormat(raw: RawQuery): DataFormat | undefined {
  if (raw["graphlot"] !== undefined) throw new HttpProblem(400, "graphlot: not supported; use json=1");
  for (const [name, format] of FORMATS) if (raw[name] !== undefined) return format;
  return undefined;
}

function toJson(layers: readonly Layer[], steps: Steps): Data {
  const series = layers.map((layer, i) => ({
    ds_name: `series${i}`,
    cluster_name: "",
    graph_type: isStacked(layer) ? "stack" : "line",
    host_name: "",
    metric_name: layer.label,
    datapoints: layer.values.map((value, step) => [value ?? UNKNOWN, getStepTimeMs(steps, step) / 1_000]),
  }));
  return { type: "application/json", body: JSON.stringify(series) };
}

function toFlot(layers: readonly Layer[], steps: Steps): Data {
  const series = layers.map((layer) => ({
    label: layer.label,
    data: layer.values.map((value, step) => [getStepTimeMs(steps, step), value ?? UNKNOWN]),
    ...(isStacked(layer) ? { stack: "1" } : {}),
  }));
  return { type: "application/json", body: JSON.stringify(series) };
}

function toCsv(layers: readonly Layer[], steps: Steps): Data {
  const rows = Array.from({ length: steps.count }, (_, step) => {
    const time = new Date(getStepTimeMs(steps, step)).toISOString().replace(".000Z", "+00:00");
    return [time, ...layers.map(({ values }) => values[step] ?? UNKNOWN)];
  });
  return { type: "text/csv", body: formatCsv([["Timestamp", ...layers.map(({ label }) => label)], ...rows], "\n") };
}

function isStacked({ shape }: Layer): boolean {
  return shape === "area" || shape === "below";
}

function getStepTimeMs({ startMs, stepMs }: Steps, step: number): number {
  return startMs + step * stepMs;
}
