/** Charts as numbers, in the formats csv, json and flot of ganglia-web's graph.php. Pure. */
import type { Steps } from "../../api/chart.js";
import { csvOf } from "../../chart/csv.js";
import type { Layer } from "../../chart/strips.js";
import { HttpProblem } from "../problem.js";
import type { RawQuery } from "./request.js";

export interface Data {
  readonly type: string;
  readonly body: string;
}

export type DataFormat = (layers: readonly Layer[], steps: Steps) => Data;

/** 12 MB of JSON: 1,200 hosts at 400 times. */
export const DATA_VALUES_MAX = 500_000;

/** rrdtool's unknown value. Scripts check for it, or convert it to a number. */
const UNKNOWN = "NaN";

const FORMATS = new Map<string, DataFormat>([
  ["json", json],
  ["flot", flot],
  ["csv", csv],
]);

/** The parameter's value does not matter, as in ganglia-web. @returns undefined if a picture is requested */
export function dataFormat(raw: RawQuery): DataFormat | undefined {
  if (raw["graphlot"] !== undefined) throw new HttpProblem(400, "graphlot: not supported, expected json=1");
  for (const [name, format] of FORMATS) if (raw[name] !== undefined) return format;
  return undefined;
}

function json(layers: readonly Layer[], steps: Steps): Data {
  const series = layers.map((layer, i) => ({
    ds_name: `series${i}`,
    cluster_name: "",
    graph_type: isStacked(layer) ? "stack" : "line",
    host_name: "",
    metric_name: layer.label,
    datapoints: layer.values.map((value, step) => [value ?? UNKNOWN, timeMs(steps, step) / 1_000]),
  }));
  return { type: "application/json", body: JSON.stringify(series) };
}

function flot(layers: readonly Layer[], steps: Steps): Data {
  const series = layers.map((layer) => ({
    label: layer.label,
    data: layer.values.map((value, step) => [timeMs(steps, step), value ?? UNKNOWN]),
    ...(isStacked(layer) ? { stack: "1" } : {}),
  }));
  return { type: "application/json", body: JSON.stringify(series) };
}

function csv(layers: readonly Layer[], steps: Steps): Data {
  const rows = Array.from({ length: steps.count }, (_, step) => {
    const time = new Date(timeMs(steps, step)).toISOString().replace(".000Z", "+00:00");
    return [time, ...layers.map(({ values }) => values[step] ?? UNKNOWN)];
  });
  return { type: "text/csv", body: csvOf([["Timestamp", ...layers.map(({ label }) => label)], ...rows], "\n") };
}

function isStacked({ shape }: Layer): boolean {
  return shape === "area" || shape === "below";
}

function timeMs({ startMs, stepMs }: Steps, step: number): number {
  return startMs + step * stepMs;
}
