/** The metrics on a job's page: their queries, and the job's hosts as a band with its outlier. Pure. */

import { type MetricColumn, meanOf, newestOf } from "../../../../core/chart/column.js";
import type { Values } from "../../../../core/chart/paths.js";
import type { ChartAnswer, Steps } from "../../../api/chart.js";
import type { ShownJob } from "../../../api/jobs.js";
import { bandOf, byDifference } from "../../../chart/outliers.js";
import { selector } from "../../../chart/strip-query.js";
import type { Colour } from "../../../chart/strips.js";
import { hostExpressions } from "../compare/chosen-hosts.js";

export interface JobMetric {
  readonly title: string;
  readonly units: string;
  readonly colour: Colour;
  /** Smaller differences between hosts do not matter. */
  readonly least: number;
  /** @param sum adds up the metrics of each host whose names match */
  readonly query: (sum: (names: string) => string) => string;
}

const metric = (title: string, units: string, colour: Colour, least: number, query: JobMetric["query"] | string) => ({
  title,
  units,
  colour,
  least,
  query: typeof query === "string" ? (((sum) => sum(query)) satisfies JobMetric["query"]) : query,
});

/** In the order of the charts. */
export const METRICS = {
  clock: metric("Clock", "MHz", 1, 100, "cpu_clock"),
  cpu: metric("CPU", "%", 1, 5, (sum) => `clamp_min(100 - ${sum("cpu_idle|cpu_wio")}, 0)`),
  network: metric("Network", "bytes/sec", 3, 5e6, "bytes_out"),
  memory: metric("Memory", "KB", 2, 2e6, (sum) => `${sum("mem_total")} - ${sum("mem_(free|cached|buffers)")}`),
  disk: metric("Disk", "bytes/sec", 5, 1e7, "io_nwrite"),
  temperature: metric("Temperature", "Celsius", 6, 5, "cpu_temp"),
} satisfies Readonly<Record<string, JobMetric>>;
export type MetricName = keyof typeof METRICS;
export const METRIC_NAMES = Object.keys(METRICS) as MetricName[];

/** Only their average over the hosts is needed. */
const AVERAGED = ["mem_total", "cpu_num", "net_speed", "io_busymax"] as const;

/** It is repeated in each query, and proxies accept addresses of about 8 kB. */
const PATTERN_LENGTH_MAX = 500;

/** @returns a pattern for exactly these hosts; undefined if it would be too long */
export function patternOf(hosts: readonly string[]): string | undefined {
  const [pattern = "", more] = hostExpressions(hosts);
  return more === undefined && pattern.length <= PATTERN_LENGTH_MAX ? pattern : undefined;
}

/** @param pattern undefined: all hosts of the cluster */
export function selectorOf(names: string, cluster: string, pattern = ".+"): string {
  return selector({ cluster }, [`__name__=~"${names}"`, `host=~${JSON.stringify(pattern)}`]);
}

/** @returns PromQL for measuredOf */
export function queriesOf({ cluster, hosts }: Pick<ShownJob, "cluster" | "hosts">): string[] {
  const pattern = patternOf(hosts);
  const sum = (names: string) => `sum by (host) (${selectorOf(names, cluster, pattern)})`;
  const averages =
    pattern === undefined ? [] : [`avg by (__name__) (${selectorOf(AVERAGED.join("|"), cluster, pattern)})`];
  return [...METRIC_NAMES.map((name) => METRICS[name].query(sum)), ...averages];
}

export interface HostLine extends MetricColumn {
  readonly host: string;
}

/** One metric on the hosts of a job. */
export interface Spread {
  /** Most different first. */
  readonly lines: readonly HostLine[];
  /** The first line, if it clearly differs from the others. */
  readonly outlier: HostLine | undefined;
  /** All lines but the outlier, and their median. */
  readonly others: readonly HostLine[];
  readonly median: MetricColumn;
}

export interface Measured extends Steps {
  /** Without metrics that have no values. */
  readonly metrics: Readonly<Partial<Record<MetricName, Spread>>>;
  readonly averages: Readonly<Partial<Record<(typeof AVERAGED)[number], number>>>;
}

type Timed = Pick<ShownJob, "hosts" | "startMs" | "endMs">;

/** Keeps only the job's own hosts, while it ran. */
export function measuredOf({ results, ...steps }: ChartAnswer, job: Timed): Measured {
  const own = new Set(job.hosts);
  const metrics = METRIC_NAMES.flatMap((name, i) => {
    const lines = (results[i]?.series ?? [])
      .map(({ labels: { host = "" }, values, now }) => ({
        host,
        values: whileItRan(values, steps, job),
        now: job.endMs === 0 ? now : null,
      }))
      .filter((line) => own.has(line.host) && newestOf(line) !== undefined);
    return lines.length === 0 ? [] : [[name, spreadOf(lines, METRICS[name].least)]];
  });
  const averages = (results[METRIC_NAMES.length]?.series ?? []).map(({ labels, values }) => [
    labels["__name__"],
    meanOf(whileItRan(values, steps, job)),
  ]);
  return { ...steps, metrics: Object.fromEntries(metrics), averages: Object.fromEntries(averages) };
}

/** @returns the metric that tells the hosts apart: one with an outlier, preferably CPU; CPU if there is none */
export function tellingMetric({ metrics }: Measured): MetricName {
  return (["cpu", ...METRIC_NAMES] as const).find((name) => metrics[name]?.outlier !== undefined) ?? "cpu";
}

/** An outlier differs this much more than the hosts that follow it. */
const OUTLIER_FACTOR = 3;

function spreadOf(all: readonly HostLine[], least: number): Spread {
  const ranked = byDifference(all);
  const lines = ranked.map(({ line }) => line);
  const usual = ranked[Math.min(3, (ranked.length - 1) >> 1)]?.difference ?? 0;
  const outlier = (ranked[0]?.difference ?? 0) > Math.max(least, OUTLIER_FACTOR * usual) ? lines[0] : undefined;
  const others = outlier === undefined ? lines : lines.slice(1);
  const withNow = others.map(({ values, now = null }) => ({ values: [...values, now] }));
  const { values } = bandOf("", withNow, 0.5);
  return { lines, outlier, others, median: { values: values.slice(0, -1), now: values.at(-1) } };
}

function whileItRan(values: Values, { startMs, stepMs }: Steps, job: Timed): (number | null)[] {
  return values.map((value, i) => {
    const timeMs = startMs + i * stepMs;
    return timeMs >= job.startMs && (job.endMs === 0 || timeMs < job.endMs) ? value : null;
  });
}
