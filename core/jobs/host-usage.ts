/** Reads how hosts were used in the last half hour, as far as it is measured. */

import { hostKey } from "../model/alerts/alert-place.js";
import { EXAMINED_MS } from "../model/jobs/idle.js";
import { HOUR_MS } from "../model/util/duration.js";
import { quoted } from "../promql/parse/literals.js";
import { parseQuery } from "../promql/parse/parse.js";
import type { QueryPort } from "../promql/port.js";
import type { Answer } from "../promql/run.js";
import { GPU_METRICS } from "./conditions.js";

export interface HostName {
  readonly cluster: string;
  readonly host: string;
}

const mean = (metric: string) => (where: string) => `avg_over_time(${metric}{${where}}[30m])`;

/** Combines all metrics of a host whose names match a pattern. */
const joined = (operator: "max" | "sum", names: string) => (where: string) =>
  `avg_over_time((${operator} by (cluster, host) ({__name__=~"${names}", ${where}}))[30m:2m])`;

const CPU = {
  userPercent: mean("cpu_user"),
  nicePercent: mean("cpu_nice"),
  cpus: mean("cpu_num"),
} as const;

/** PromQL for each measure; a selector chooses the hosts. */
const ALL = {
  ...CPU,
  systemPercent: mean("cpu_system"),
  /** Idle, while a process waits for a disk. */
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
  swappedPagesPerS: joined("sum", "vm_pswpin|vm_pswpout"),
  networkBytesPerS: joined("sum", "bytes_in|bytes_out"),
  packetsPerS: joined("sum", "pkts_in|pkts_out"),
  diskBusyPercent: joined("max", "io_busymax|diskstat_.+_percent_io_time"),
  diskBytesPerS: joined("sum", "io_nread|io_nwrite"),
  /** NFS and Lustre. */
  storageOpsPerS: joined("sum", "nfs_v[34]_total|lusclt_.+_(file|inode)_ops"),
  gpuPercent: joined("max", GPU_METRICS.percent),
  gpuRatio: joined("max", GPU_METRICS.ratio),
} as const;

/** Averages, without measures that are unknown. */
export type HostUsage = Readonly<Partial<Record<keyof typeof ALL, number | undefined>>>;

/** By hostKey. */
export type UsageOfHosts = ReadonlyMap<string, HostUsage>;

/**
 * One query for each measure, however many hosts there are.
 * @param what "cpu": only CPU use
 * @throws QueryError
 */
export async function readUsage(
  queries: Pick<QueryPort, "query">,
  hosts: readonly HostName[],
  atMs: number,
  what: "all" | "cpu",
  signal: AbortSignal,
): Promise<UsageOfHosts> {
  const found = new Map<string, Partial<Record<keyof typeof ALL, number>>>();
  if (hosts.length === 0) return found;
  const where = selectorOf(hosts);
  // One at a time: together, they would hold half an hour of a large cluster in memory twenty times.
  for (const [measure, queryOf] of Object.entries(what === "all" ? ALL : CPU)) {
    const query = { expression: parseQuery(queryOf(where)), startMs: atMs, endMs: atMs, stepMs: 1 };
    for (const [key, [value]] of valuesOf(await queries.query(query, signal))) {
      if (value === undefined) continue;
      found.set(key, { ...found.get(key), [measure]: value });
    }
  }
  return found;
}

/** Time between two values from a job's past. */
const PEAK_STEP_MS = 10 * 60_000;
const PEAK_SPAN_MS = 24 * HOUR_MS;

/**
 * @param sinceMs start of the time that counts, by hostKey, epoch ms
 * @returns by hostKey: the highest use of all CPUs together from then until half an hour ago, %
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
  const endMs = atMs - EXAMINED_MS;
  const startMs = Math.max(endMs - PEAK_SPAN_MS, Math.min(...hosts.map((host) => sinceMs.get(hostKey(host)) ?? endMs)));
  if (hosts.length === 0 || startMs >= endMs) return peaks;
  const expression = parseQuery(`cpu_user{${selectorOf(hosts)}}`);
  const answer = await queries.query({ expression, startMs, endMs, stepMs: PEAK_STEP_MS }, signal);
  for (const [key, values] of valuesOf(answer)) {
    const fromMs = sinceMs.get(key) ?? Number.POSITIVE_INFINITY;
    const own = values.filter((value, i) => value !== undefined && (answer.timesMs[i] as number) >= fromMs);
    if (own.length > 0) peaks.set(key, Math.max(...(own as number[])));
  }
  return peaks;
}

/** Names come from the network, so the pattern must match them literally. */
export function selectorOf(hosts: readonly HostName[]): string {
  const oneOf = (names: readonly string[]) =>
    quoted([...new Set(names)].map((name) => name.replace(/[\\^$.|?*+()[\]{}]/g, "\\$&")).join("|"));
  return `cluster=~${oneOf(hosts.map(({ cluster }) => cluster))}, host=~${oneOf(hosts.map(({ host }) => host))}`;
}

/** One value for each time, by hostKey. */
function* valuesOf({ value, timesMs }: Answer): Generator<[key: string, values: (number | undefined)[]]> {
  if (!("kind" in value) || value.kind !== "vector") return;
  const steps = timesMs.length;
  for (const [row, labels] of value.rows.labels.entries()) {
    const values = Array.from({ length: steps }, (_, step) => {
      const i = row * steps + step;
      const one = value.values[i] as number;
      return value.present[i] === 1 && Number.isFinite(one) ? one : undefined;
    });
    yield [hostKey({ cluster: labels.get("cluster"), host: labels.get("host") }), values];
  }
}
