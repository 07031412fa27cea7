/** Metric-specific rules for the comparison. Unrecognised metrics are classified by their units. */

import type { Resource } from "../model/history/difference.js";
import type { MetricMeta } from "../model/hosts/metric.js";

export type KnownMetric = Pick<MetricMeta, "name" | "units" | "slope" | "tmaxS">;

export interface Metric {
  readonly name: string;
  /** Units of the compared values. Counters are compared as per-second rates. */
  readonly units: string;
  readonly isRate: boolean;
  /** Whether the metric counts rare events, for which even a single occurrence matters. */
  readonly isEvent: boolean;
  /** Whether the metric varies by orders of magnitude between ordinary jobs. */
  readonly isTraffic: boolean;
  /** Whether the metric depends on the workload, so that an extreme value on one host is not a problem. */
  readonly isWorkload: boolean;
  /** Changes smaller than this fraction of the value are ignored. */
  readonly relativeMin: number;
  /** Changes smaller than this, in `units`, count as slight. */
  readonly absoluteMin: number;
  readonly tmaxS: number;
}

/** Metrics that are not compared: clocks, and long-term averages of other metrics. */
const SKIPPED_METRICS = /^(boottime|sys_clock|heartbeat|cpu_aidle|load_five|load_fifteen)$/;
/** Metrics that count events since the last boot, although their slope does not mark them as counters. */
const EVENT_METRICS = /^(oom_kills|ecc_(un)?corrected|net_lost|cpu_throttled)$/;
const WORKLOAD_METRICS = /^(cpu_(user|nice|system|idle|wio)|load_|proc_|mem_|io_|power$|gpu\d*_(util|mem|free|power))/;
const BYTES_PER_S = /^(bytes|B)\/s(ec)?$/i;
const OPERATIONS_PER_S = /^(packets|reads|writes|ops|requests|calls)\/s(ec)?$/i;

/**
 * Minimum absolute change for each kind of metric. Patterns are matched against "name units", and the first match
 * applies.
 */
const ABSOLUTE_MIN: readonly (readonly [RegExp, number])[] = [
  [/^io_busymax /, 15],
  [/ %$/, 5],
  [/ (bytes|B)\/s(ec)?$/i, 5e6],
  [/ packets\/s(ec)?$/, 5_000],
  [/ (reads|writes|ops|requests|calls)\/s(ec)?$/, 100],
  [/^(load_one|proc_run) /, 2],
  [/^proc_total /, 100],
  [/^mem_\w+ KB$/, 2 ** 20],
  [/^swap_free KB$/, 2 ** 17],
  [/ (Celsius|C)$/i, 5],
  [/^io_max_\w+ s$/, 0.01],
];

/** Determines how a metric is compared. Returns undefined for constants and other metrics that are not compared. */
export function classifyMetric({ name, units: declared, slope, tmaxS }: KnownMetric): Metric | undefined {
  if (slope === "zero" || SKIPPED_METRICS.test(name)) return undefined;
  const isEvent = EVENT_METRICS.test(name);
  const isRate = isEvent || slope === "positive";
  const units = isRate ? `${declared}/s` : declared.replace(/^percent$/i, "%");
  const isTraffic = BYTES_PER_S.test(units) || OPERATIONS_PER_S.test(units);
  return {
    name,
    units,
    isRate,
    isEvent,
    isTraffic,
    tmaxS,
    isWorkload: isTraffic || WORKLOAD_METRICS.test(name),
    // A host that has used 1% of its swap space is already slow.
    relativeMin: name === "swap_free" ? 0.01 : isTraffic ? 0.25 : 0.1,
    absoluteMin: ABSOLUTE_MIN.find(([pattern]) => pattern.test(`${name} ${units}`))?.[1] ?? 0,
  };
}

/**
 * Groups of metrics that measure the same thing, or a sum and its parts. The most informative metric of each group
 * comes first.
 */
const FAMILIES = [
  ["cpu_user", "cpu_system", "cpu_nice", "cpu_idle", "cpu_intr", "cpu_sintr"],
  ["load_one", "proc_run", "proc_total"],
  ["mem_available", "mem_free", "mem_cached", "mem_buffers", "mem_shared", "mem_slab", "mem_sreclaimable"],
  ["bytes_in", "pkts_in"],
  ["bytes_out", "pkts_out"],
  ["io_nread", "io_reads"],
  ["io_nwrite", "io_writes"],
  ["io_busymax", "io_max_wait_time", "io_max_svc_time"],
  ["part_max_used", "disk_free"],
];

/** Returns the first metric of the family that a metric belongs to, or the metric itself if it has no family. */
export function getFamily(metric: string): string {
  return FAMILIES.find((family) => family.includes(metric))?.[0] ?? metric;
}

/** Metrics whose absence is reported, because without them a common cause of slowness cannot be ruled out. */
export const EXPECTED_METRICS = ["cpu_user", "cpu_wio", "swap_free", "bytes_in", "bytes_out", "io_busymax", "cpu_temp"];
export const EXPECTED_ON_SERVERS = ["io_busymax", "bytes_in", "bytes_out"];

export const USAGE_UNITS: Readonly<Record<Resource, string>> = {
  network: "bytes/sec",
  rdma: "bytes/sec",
  disk: "bytes/sec",
  memory: "KB",
  swap: "KB",
  cpu: "CPUs",
};

export type Term = readonly [resource: Resource, sign: 1 | -1];

const TERMS = new Map<string, Term>([
  ["bytes_out", ["network", 1]],
  ["bytes_in", ["network", -1]],
  ["io_nread", ["disk", 1]],
  ["io_nwrite", ["disk", 1]],
  ["mem_free", ["memory", -1]],
  ["mem_cached", ["memory", -1]],
  ["mem_buffers", ["memory", -1]],
  ["swap_free", ["swap", -1]],
  ["cpu_user", ["cpu", 1]],
  ["cpu_nice", ["cpu", 1]],
  ["cpu_system", ["cpu", 1]],
]);

/** The constant metrics that convert the sum of a resource's terms to the amount in use. */
export const CAPACITIES: Readonly<Partial<Record<Resource, string>>> = {
  memory: "mem_total",
  swap: "swap_total",
  cpu: "cpu_num",
};

const RDMA = /(^|_)(ib|rdma|infiniband|opa|roce)\d*_/i;
const SENT = /(^|_)(out|tx|xmit|sent|transmit(ted)?)(_|$|\{)/i;
const RECEIVED = /(^|_)(in|rx|rcv|recv|received?)(_|$|\{)/i;

/** Returns how a metric contributes to a host's resource usage, or undefined if it does not contribute. */
export function findUsageTerm({ name, units }: Pick<Metric, "name" | "units">): Term | undefined {
  // Ganglia has no standard names for RDMA metrics.
  if (!RDMA.test(name) || !BYTES_PER_S.test(units)) return TERMS.get(name);
  if (SENT.test(name)) return ["rdma", 1];
  return RECEIVED.test(name) ? ["rdma", -1] : undefined;
}
