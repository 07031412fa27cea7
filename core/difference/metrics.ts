/** What the comparison knows about metrics. Unknown ones are judged by their units. */

import type { Resource } from "../model/history/difference.js";
import type { MetricMeta } from "../model/hosts/metric.js";

export type KnownMetric = Pick<MetricMeta, "name" | "units" | "slope" | "tmaxS">;

export interface Metric {
  readonly name: string;
  /** Of the compared values: per second for a counter. */
  readonly units: string;
  readonly isRate: boolean;
  /** Counts rare events, of which a single one matters. */
  readonly isEvent: boolean;
  /** Ordinary jobs differ in it by orders of magnitude. */
  readonly isTraffic: boolean;
  /** It follows what runs on the host, so an extreme value of one host is no fault. */
  readonly isWorkload: boolean;
  /** A smaller change, as a part of the value, is no change. */
  readonly relativeMin: number;
  /** A smaller change, in `units`, is slight. */
  readonly absoluteMin: number;
  readonly tmaxS: number;
}

/** Clocks, and averages of other metrics over a longer time. */
const SKIPPED = /^(boottime|sys_clock|heartbeat|cpu_aidle|load_five|load_fifteen)$/;
/** These count from the last boot, although their slope does not say so. */
const EVENTS = /^(oom_kills|ecc_(un)?corrected|net_lost|cpu_throttled)$/;
const WORKLOAD = /^(cpu_(user|nice|system|idle|wio)|load_|proc_|mem_|io_|power$|gpu\d*_(util|mem|free|power))/;
const BYTES_PER_S = /^(bytes|B)\/s(ec)?$/i;
const OPERATIONS_PER_S = /^(packets|reads|writes|ops|requests|calls)\/s(ec)?$/i;

/** By "name units"; the first match counts. */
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

/** @returns undefined for constants and other metrics that are not compared */
export function metricOf({ name, units: declared, slope, tmaxS }: KnownMetric): Metric | undefined {
  if (slope === "zero" || SKIPPED.test(name)) return undefined;
  const isEvent = EVENTS.test(name);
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
    isWorkload: isTraffic || WORKLOAD.test(name),
    // A host that fills a hundredth of its swap space is already slow.
    relativeMin: name === "swap_free" ? 0.01 : isTraffic ? 0.25 : 0.1,
    absoluteMin: ABSOLUTE_MIN.find(([pattern]) => pattern.test(`${name} ${units}`))?.[1] ?? 0,
  };
}

/** Metrics that measure the same thing, or a sum and its parts; the most telling one first. */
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

/** @returns the first metric of its family */
export function familyOf(metric: string): string {
  return FAMILIES.find((family) => family.includes(metric))?.[0] ?? metric;
}

/** Without these, a common reason for slowness cannot be ruled out, so their absence is reported. */
export const EXPECTED = ["cpu_user", "cpu_wio", "swap_free", "bytes_in", "bytes_out", "io_busymax", "cpu_temp"];
export const EXPECTED_OF_SERVERS = ["io_busymax", "bytes_in", "bytes_out"];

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

/** The constants that turn the sum of a resource's terms into what is used. */
export const CAPACITIES: Readonly<Partial<Record<Resource, string>>> = {
  memory: "mem_total",
  swap: "swap_total",
  cpu: "cpu_num",
};

const RDMA = /(^|_)(ib|rdma|infiniband|opa|roce)\d*_/i;
const SENT = /(^|_)(out|tx|xmit|sent|transmit(ted)?)(_|$|\{)/i;
const RECEIVED = /(^|_)(in|rx|rcv|recv|received?)(_|$|\{)/i;

/** @returns how the metric counts towards what a host uses; undefined if it does not */
export function termOf({ name, units }: Pick<Metric, "name" | "units">): Term | undefined {
  // Ganglia has no standard names for RDMA.
  if (!RDMA.test(name) || !BYTES_PER_S.test(units)) return TERMS.get(name);
  if (SENT.test(name)) return ["rdma", 1];
  return RECEIVED.test(name) ? ["rdma", -1] : undefined;
}
