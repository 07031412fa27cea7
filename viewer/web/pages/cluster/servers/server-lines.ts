/** Pure functions that determine what each server's row shows, and which servers get a row. */

import type { MetricColumn } from "../../../../../core/chart/column.js";
import { groupBy } from "../../../../../core/model/util/group-by.js";
import type { ChartSeries } from "../../../../api/chart.js";
import { indexByMetric } from "../../../../chart/strip-query.js";
import { createStrip, type Layer, type Part } from "../../../../chart/strips.js";

export interface Measure extends Part {
  readonly units: string;
  /**
   * The top of the scale: a number, or the name of another metric on the same host. Defaults to the highest value
   * across all servers.
   */
  readonly whole?: string | number;
}

export const MEASURES: readonly Measure[] = [
  { label: "load", colour: 1, shape: "line", plus: ["load_one"], units: "", whole: "cpu_num" },
  { label: "disk busy", colour: 4, shape: "line", plus: ["io_busymax"], units: "%", whole: 100 },
  { label: "network", colour: 3, shape: "area", plus: ["bytes_in", "bytes_out"], units: "bytes/sec" },
];

export const SERVER_METRICS = [...MEASURES.flatMap(({ plus }) => plus), "cpu_num"];

export interface ServerLine {
  readonly host: string;
  /** One entry per item in MEASURES; undefined if the server does not report that measure. */
  readonly measures: readonly ({ readonly layer: Layer; readonly whole: number } | undefined)[];
}

const findMax = ({ values, now }: MetricColumn) =>
  values.reduce<number>((max, value) => Math.max(max, value ?? 0), now ?? 0);

/**
 * Builds a line for each server, with a layer and a scale for every measure.
 * @param series the series of SERVER_METRICS, one per metric and host
 */
export function createServerLines(servers: readonly string[], series: readonly ChartSeries[]): ServerLine[] {
  const byHost = groupBy(series, ({ labels }) => labels["host"]);
  const columns = MEASURES.map((measure) => {
    const kind = { ...measure, id: "", title: "", merge: "avg", parts: [measure] } as const;
    const strips = servers.map((host) => createStrip(kind, indexByMetric(byHost.get(host) ?? [])));
    const highest = Math.max(0, ...strips.flatMap((strip) => strip?.layers.map(findMax) ?? []));
    return strips.map((strip) => strip?.layers[0] && { layer: strip.layers[0], whole: strip.whole ?? highest });
  });
  return servers.map((host, i) => ({ host, measures: columns.map((column) => column[i]) }));
}

/**
 * Selects the `count` most important lines, preserving their order. Servers that are down come first in priority,
 * followed by those with the highest peak relative to the scale.
 */
export function selectMostImportant(
  lines: readonly ServerLine[],
  down: readonly string[],
  count: number,
): ServerLine[] {
  const getWeight = ({ host, measures }: ServerLine) =>
    down.includes(host)
      ? Number.MAX_VALUE
      : Math.max(...measures.map((measure) => (measure?.whole ? findMax(measure.layer) / measure.whole : 0)));
  const selected = lines.toSorted((a, b) => getWeight(b) - getWeight(a)).slice(0, count);
  return lines.filter((line) => selected.includes(line));
}
