/**
 * Pure functions for the metrics on a job's page. They build the queries and summarise the job's hosts as a band plus
 * an outlier.
 */

import { computeMean, findNewest, type MetricColumn } from "../../../../core/chart/column.js";
import type { Values } from "../../../../core/chart/paths.js";
import type { ChartResponse, Steps } from "../../../api/chart.js";
import type { ShownJob } from "../../../api/jobs.js";
import { createBand, rankByDifference } from "../../../chart/outliers.js";
import { buildSelector } from "../../../chart/strip-query.js";
import type { Colour } from "../../../chart/strips.js";
import { buildHostPatterns } from "../compare/chosen-hosts.js";

export interface JobMetric {
  readonly title: string;
  readonly units: string;
  readonly colour: Colour;
  /** Smallest difference between hosts that is considered significant. */
  readonly differenceMin: number;
  /**
   * Builds the query.
   * @param sum sums the metrics with matching names for each host
   */
  readonly query: (sum: (names: string) => string) => string;
}

const defineMetric = (
  title: string,
  units: string,
  colour: Colour,
  differenceMin: number,
  query: JobMetric["query"] | string,
) => ({
  title,
  units,
  colour,
  differenceMin,
  query: typeof query === "string" ? (((sum) => sum(query)) satisfies JobMetric["query"]) : query,
});

/** The metrics, in the order of their charts. */
export const METRICS = {
  clock: defineMetric("Clock", "MHz", 1, 100, "cpu_clock"),
  cpu: defineMetric("CPU", "%", 1, 5, (sum) => `clamp_min(100 - ${sum("cpu_idle|cpu_wio")}, 0)`),
  network: defineMetric("Network", "bytes/sec", 3, 5e6, "bytes_out"),
  memory: defineMetric("Memory", "KB", 2, 2e6, (sum) => `${sum("mem_total")} - ${sum("mem_(free|cached|buffers)")}`),
  disk: defineMetric("Disk", "bytes/sec", 5, 1e7, "io_nwrite"),
  temperature: defineMetric("Temperature", "Celsius", 6, 5, "cpu_temp"),
} satisfies Readonly<Record<string, JobMetric>>;
export type MetricName = keyof typeof METRICS;
export const METRIC_NAMES = Object.keys(METRICS) as MetricName[];

/** Metrics for which only the average over the hosts is needed. */
const AVERAGED_METRICS = ["mem_total", "cpu_num", "net_speed", "io_busymax"] as const;

/** Maximum length of the host pattern. It is repeated in each query, and proxies limit URLs to about 8 kB. */
const PATTERN_LENGTH_MAX = 500;

/** Returns a pattern that matches exactly the given hosts, or undefined if the pattern would be too long. */
export function buildHostPattern(hosts: readonly string[]): string | undefined {
  const [pattern = "", more] = buildHostPatterns(hosts);
  return more === undefined && pattern.length <= PATTERN_LENGTH_MAX ? pattern : undefined;
}

/**
 * Builds a PromQL selector for the metrics that match `names`.
 * @param pattern selects the hosts; defaults to all hosts in the cluster
 */
export function buildHostSelector(names: string, cluster: string, pattern = ".+"): string {
  return buildSelector({ cluster }, [`__name__=~"${names}"`, `host=~${JSON.stringify(pattern)}`]);
}

/** Builds the PromQL queries whose results `toMeasurements` expects. */
export function buildJobQueries({ cluster, hosts }: Pick<ShownJob, "cluster" | "hosts">): string[] {
  const pattern = buildHostPattern(hosts);
  const sum = (names: string) => `sum by (host) (${buildHostSelector(names, cluster, pattern)})`;
  const averages =
    pattern === undefined
      ? []
      : [`avg by (__name__) (${buildHostSelector(AVERAGED_METRICS.join("|"), cluster, pattern)})`];
  return [...METRIC_NAMES.map((name) => METRICS[name].query(sum)), ...averages];
}

export interface HostLine extends MetricColumn {
  readonly host: string;
}

/** The distribution of one metric across a job's hosts. */
export interface Spread {
  /** One line per host, most divergent first. */
  readonly lines: readonly HostLine[];
  /** The most divergent host's line, if it differs clearly from the other lines. */
  readonly outlier: HostLine | undefined;
  /** All lines except the outlier, and their median. */
  readonly others: readonly HostLine[];
  readonly median: MetricColumn;
}

export interface Measurements extends Steps {
  /** The distribution of each metric. Metrics without values are omitted. */
  readonly metrics: Readonly<Partial<Record<MetricName, Spread>>>;
  readonly averages: Readonly<Partial<Record<(typeof AVERAGED_METRICS)[number], number>>>;
}

type JobExtent = Pick<ShownJob, "hosts" | "startMs" | "endMs">;

/** Converts query results to a job's measurements, restricted to the job's hosts and run time. */
export function toMeasurements({ results, ...steps }: ChartResponse, job: JobExtent): Measurements {
  const jobHosts = new Set(job.hosts);
  const metrics = METRIC_NAMES.flatMap((name, i) => {
    const lines = (results[i]?.series ?? [])
      .map(({ labels: { host = "" }, values, now }) => ({
        host,
        values: clipToJob(values, steps, job),
        now: job.endMs === 0 ? now : null,
      }))
      .filter((line) => jobHosts.has(line.host) && findNewest(line) !== undefined);
    return lines.length === 0 ? [] : [[name, computeSpread(lines, METRICS[name].differenceMin)]];
  });
  const averages = (results[METRIC_NAMES.length]?.series ?? []).map(({ labels, values }) => [
    labels["__name__"],
    computeMean(clipToJob(values, steps, job)),
  ]);
  return { ...steps, metrics: Object.fromEntries(metrics), averages: Object.fromEntries(averages) };
}

/** Picks the metric that best distinguishes the hosts: a metric with an outlier, preferably CPU. Falls back to CPU. */
export function pickKeyMetric({ metrics }: Measurements): MetricName {
  return (["cpu", ...METRIC_NAMES] as const).find((name) => metrics[name]?.outlier !== undefined) ?? "cpu";
}

/** Factor by which a host's deviation must exceed that of the next-ranked hosts for it to count as an outlier. */
const OUTLIER_FACTOR = 3;

function computeSpread(all: readonly HostLine[], differenceMin: number): Spread {
  const ranked = rankByDifference(all);
  const lines = ranked.map(({ line }) => line);
  const typicalDifference = ranked[Math.min(3, (ranked.length - 1) >> 1)]?.difference ?? 0;
  const outlier =
    (ranked[0]?.difference ?? 0) > Math.max(differenceMin, OUTLIER_FACTOR * typicalDifference) ? lines[0] : undefined;
  const others = outlier === undefined ? lines : lines.slice(1);
  const withNow = others.map(({ values, now = null }) => ({ values: [...values, now] }));
  const { values } = createBand("", withNow, 0.5);
  return { lines, outlier, others, median: { values: values.slice(0, -1), now: values.at(-1) } };
}

function clipToJob(values: Values, { startMs, stepMs }: Steps, job: JobExtent): (number | null)[] {
  return values.map((value, i) => {
    const timeMs = startMs + i * stepMs;
    return timeMs >= job.startMs && (job.endMs === 0 || timeMs < job.endMs) ? value : null;
  });
}
