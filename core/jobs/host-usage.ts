/** Reads the measured usage of hosts over the last half hour. */

import { hostKey } from "../model/alerts/alert-location.js";
import { ANALYSIS_WINDOW_MS } from "../model/jobs/idle.js";
import { HOUR_MS } from "../model/util/duration.js";
import { quoteString } from "../promql/parse/literals.js";
import { parseQuery } from "../promql/parse/parse.js";
import type { QueryPort } from "../promql/port.js";
import type { QueryResult } from "../promql/run.js";
import { GPU_METRICS } from "./conditions.js";

export interface HostName {
  readonly cluster: string;
  readonly host: string;
}

const mean = (metric: string) => (where: string) => `avg_over_time(${metric}{${where}}[30m])`;

/** Returns a PromQL builder that aggregates, per host, all metrics whose names match a pattern. */
const aggregateMatching = (operator: "max" | "sum", names: string) => (where: string) =>
  `avg_over_time((${operator} by (cluster, host) ({__name__=~"${names}", ${where}}))[30m:2m])`;

const CPU_MEASURES = {
  userPercent: mean("cpu_user"),
  nicePercent: mean("cpu_nice"),
  cpus: mean("cpu_num"),
} as const;

/** PromQL for each measure, given a selector for the hosts. */
const ALL_MEASURES = {
  ...CPU_MEASURES,
  systemPercent: mean("cpu_system"),
  /** Time spent idle while a process waits for disk I/O. */
  waitPercent: mean("cpu_wio"),
  load: mean("load_one"),
  runningProcesses: mean("proc_run"),
  memoryKb: mean("mem_total"),
  availableKb: mean("mem_available"),
  freeKb: mean("mem_free"),
  buffersKb: mean("mem_buffers"),
  cachedKb: mean("mem_cached"),
  swapKb: mean("swap_total"),
  swapFreeKb: mean("swap_free"),
  swappedPagesPerS: aggregateMatching("sum", "vm_pswpin|vm_pswpout"),
  networkBytesPerS: aggregateMatching("sum", "bytes_in|bytes_out"),
  packetsPerS: aggregateMatching("sum", "pkts_in|pkts_out"),
  diskBusyPercent: aggregateMatching("max", "io_busymax|diskstat_.+_percent_io_time"),
  diskBytesPerS: aggregateMatching("sum", "io_nread|io_nwrite"),
  /** NFS and Lustre operations. */
  storageOpsPerS: aggregateMatching("sum", "nfs_v[34]_total|lusclt_.+_(file|inode)_ops"),
  gpuPercent: aggregateMatching("max", GPU_METRICS.percent),
  gpuRatio: aggregateMatching("max", GPU_METRICS.ratio),
} as const;

/** The average of each measure on a host. Unknown measures are omitted. */
export type HostUsage = Readonly<Partial<Record<keyof typeof ALL_MEASURES, number | undefined>>>;

/** Usage by hostKey. */
export type UsageByHost = ReadonlyMap<string, HostUsage>;

/**
 * Reads the average usage of the hosts, with one query per measure regardless of the number of hosts.
 * @param scope "cpu" reads only CPU usage
 * @throws QueryError
 */
export async function readUsage(
  queries: Pick<QueryPort, "query">,
  hosts: readonly HostName[],
  atMs: number,
  scope: "all" | "cpu",
  signal: AbortSignal,
): Promise<UsageByHost> {
  const usage = new Map<string, Partial<Record<keyof typeof ALL_MEASURES, number>>>();
  if (hosts.length === 0) return usage;
  const where = buildHostSelector(hosts);
  // Run the queries one at a time. If run concurrently, they would hold twenty half-hour ranges of a large cluster in
  // memory.
  for (const [measure, buildQuery] of Object.entries(scope === "all" ? ALL_MEASURES : CPU_MEASURES)) {
    const query = { expression: parseQuery(buildQuery(where)), startMs: atMs, endMs: atMs, stepMs: 1 };
    for (const [key, [value]] of iterateSeries(await queries.query(query, signal))) {
      if (value === undefined) continue;
      usage.set(key, { ...usage.get(key), [measure]: value });
    }
  }
  return usage;
}

/** Interval between two values of a job's history. */
const PEAK_STEP_MS = 10 * 60_000;
const PEAK_SPAN_MS = 24 * HOUR_MS;

/**
 * Reads the peak total CPU usage of each host, from a start time until half an hour ago.
 * @param sinceMs the start time for each hostKey, epoch ms
 * @returns percentages by hostKey
 * @throws QueryError
 */
export async function readPeaks(
  queries: Pick<QueryPort, "query">,
  hosts: readonly HostName[],
  sinceMs: ReadonlyMap<string, number>,
  atMs: number,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const peaks = new Map<string, number>();
  const endMs = atMs - ANALYSIS_WINDOW_MS;
  const startMs = Math.max(endMs - PEAK_SPAN_MS, Math.min(...hosts.map((host) => sinceMs.get(hostKey(host)) ?? endMs)));
  if (hosts.length === 0 || startMs >= endMs) return peaks;
  const expression = parseQuery(`cpu_user{${buildHostSelector(hosts)}}`);
  const result = await queries.query({ expression, startMs, endMs, stepMs: PEAK_STEP_MS }, signal);
  for (const [key, values] of iterateSeries(result)) {
    const fromMs = sinceMs.get(key) ?? Number.POSITIVE_INFINITY;
    const valuesSinceStart = values.filter(
      (value, i) => value !== undefined && (result.timesMs[i] as number) >= fromMs,
    );
    if (valuesSinceStart.length > 0) peaks.set(key, Math.max(...(valuesSinceStart as number[])));
  }
  return peaks;
}

/** Builds a PromQL selector for the hosts. Names come from the network, so they are escaped to match literally. */
export function buildHostSelector(hosts: readonly HostName[]): string {
  const toAlternation = (names: readonly string[]) =>
    quoteString([...new Set(names)].map((name) => name.replace(/[\\^$.|?*+()[\]{}]/g, "\\$&")).join("|"));
  return `cluster=~${toAlternation(hosts.map(({ cluster }) => cluster))}, host=~${toAlternation(hosts.map(({ host }) => host))}`;
}

/** Yields each series as its hostKey and its values, one per timestamp. */
function* iterateSeries({ value, timesMs }: QueryResult): Generator<[key: string, values: (number | undefined)[]]> {
  if (!("kind" in value) || value.kind !== "vector") return;
  const steps = timesMs.length;
  for (const [row, labels] of value.rows.labels.entries()) {
    const values = Array.from({ length: steps }, (_, step) => {
      const i = row * steps + step;
      const sample = value.values[i] as number;
      return value.present[i] === 1 && Number.isFinite(sample) ? sample : undefined;
    });
    yield [hostKey({ cluster: labels.get("cluster"), host: labels.get("host") }), values];
  }
}
