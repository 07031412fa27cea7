/** What the line of each server shows, and which servers get one. Pure. */

import type { MetricColumn } from "../../../../../core/chart/column.js";
import { groupBy } from "../../../../../core/model/util/group-by.js";
import type { ChartSeries } from "../../../../api/chart.js";
import { metricColumns } from "../../../../chart/strip-query.js";
import { type Layer, type Part, stripOf } from "../../../../chart/strips.js";

export interface Measure extends Part {
  readonly units: string;
  /** The top of its scale: a number, or a metric of the same host. Absent: the highest value of all servers. */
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
  /** In the order of MEASURES; undefined if the server does not report it. */
  readonly measures: readonly ({ readonly layer: Layer; readonly whole: number } | undefined)[];
}

const highestOf = ({ values, now }: MetricColumn) =>
  values.reduce<number>((most, value) => Math.max(most, value ?? 0), now ?? 0);

/** @param series of SERVER_METRICS, by metric and host */
export function serverLines(servers: readonly string[], series: readonly ChartSeries[]): ServerLine[] {
  const byHost = groupBy(series, ({ labels }) => labels["host"]);
  const columns = MEASURES.map((measure) => {
    const kind = { ...measure, id: "", title: "", merge: "avg", parts: [measure] } as const;
    const strips = servers.map((host) => stripOf(kind, metricColumns(byHost.get(host) ?? [])));
    const highest = Math.max(0, ...strips.flatMap((strip) => strip?.layers.map(highestOf) ?? []));
    return strips.map((strip) => strip?.layers[0] && { layer: strip.layers[0], whole: strip.whole ?? highest });
  });
  return servers.map((host, i) => ({ host, measures: columns.map((column) => column[i]) }));
}

/** @returns `count` of the lines, in their order: servers that are down, then those that came closest to the top of a scale */
export function mostImportant(lines: readonly ServerLine[], down: readonly string[], count: number): ServerLine[] {
  const weightOf = ({ host, measures }: ServerLine) =>
    down.includes(host)
      ? Number.MAX_VALUE
      : Math.max(...measures.map((one) => (one?.whole ? highestOf(one.layer) / one.whole : 0)));
  const kept = lines.toSorted((a, b) => weightOf(b) - weightOf(a)).slice(0, count);
  return lines.filter((line) => kept.includes(line));
}
