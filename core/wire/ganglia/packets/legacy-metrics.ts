/**
 * The numbered metrics of Ganglia 3.0 and 2.5. A packet contains only the metric number and the value; everything else
 * is defined here.
 *
 * Version 3.0 uses one list for all systems. In 2.5, numbers above 28 depend on the sender's operating system, which is
 * not included in the packet.
 */
import type { MetricMeta, MetricType, Slope } from "../../../model/hosts/metric.js";

/** The wire type of a value. */
export type LegacyWireType = "u_short" | "u_int" | "float" | "double" | "string";

export interface LegacyMetric {
  readonly wire: LegacyWireType;
  /** Number of decimal places, as printed by gmond. */
  readonly decimals: number;
  readonly meta: MetricMeta;
}

/** Operating systems on which gmond 2.5 has system-specific metrics numbered above 28. */
export const LEGACY_SYSTEMS = ["linux", "solaris", "hpux"] as const;
export type LegacySystem = (typeof LEGACY_SYSTEMS)[number];

const METRIC_TYPE_BY_WIRE: Readonly<Record<LegacyWireType, MetricType>> = Object.freeze({
  u_short: "uint16",
  u_int: "uint32",
  float: "float",
  double: "double",
  string: "string",
});

type Row = readonly [
  group: string,
  name: string,
  wire: LegacyWireType,
  units: string,
  tmaxS: number,
  slope: Slope,
  decimals: number,
];

// biome-ignore format: keep the table columns aligned
const COMMON_METRICS: readonly Row[] = [
  // Numbered from 1.
  ["cpu",     "cpu_num",       "u_short", "CPUs",        1200, "zero", 0],
  ["cpu",     "cpu_speed",     "u_int",   "MHz",         1200, "zero", 0],
  ["memory",  "mem_total",     "u_int",   "KB",          1200, "zero", 0],
  ["memory",  "swap_total",    "u_int",   "KB",          1200, "zero", 0],
  ["system",  "boottime",      "u_int",   "s",           1200, "zero", 0],
  ["system",  "sys_clock",     "u_int",   "s",           1200, "zero", 0],
  ["system",  "machine_type",  "string",  "",            1200, "zero", 0],
  ["system",  "os_name",       "string",  "",            1200, "zero", 0],
  ["system",  "os_release",    "string",  "",            1200, "zero", 0],
  ["cpu",     "cpu_user",      "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_nice",      "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_system",    "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_idle",      "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_aidle",     "float",   "%",           3800, "both", 1],
  ["load",    "load_one",      "float",   "",              70, "both", 2],
  ["load",    "load_five",     "float",   "",             325, "both", 2],
  ["load",    "load_fifteen",  "float",   "",             950, "both", 2],
  ["process", "proc_run",      "u_int",   "",             950, "both", 0],
  ["process", "proc_total",    "u_int",   "",             950, "both", 0],
  ["memory",  "mem_free",      "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_shared",    "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_buffers",   "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_cached",    "u_int",   "KB",           180, "both", 0],
  ["memory",  "swap_free",     "u_int",   "KB",           180, "both", 0],
  ["core",    "gexec",         "string",  "",             300, "zero", 0],
  ["core",    "heartbeat",     "u_int",   "",              20, "both", 0],
  ["system",  "mtu",           "u_int",   "B",           1200, "both", 0],
  ["core",    "location",      "string",  "",            1200, "both", 0],
];

/** Metrics numbered above 28 in Ganglia 3.0. On Linux and FreeBSD, Ganglia 2.5 uses the same numbering for 29 to 35. */
// biome-ignore format: keep the table columns aligned
const METRICS_ABOVE_28: readonly Row[] = [
  ["network", "bytes_out",     "float",   "bytes/sec",    300, "both", 2],
  ["network", "bytes_in",      "float",   "bytes/sec",    300, "both", 2],
  ["network", "pkts_in",       "float",   "packets/sec",  300, "both", 2],
  ["network", "pkts_out",      "float",   "packets/sec",  300, "both", 2],
  ["disk",    "disk_total",    "double",  "GB",          1200, "both", 3],
  ["disk",    "disk_free",     "double",  "GB",           180, "both", 3],
  ["disk",    "part_max_used", "float",   "%",            180, "both", 1],
  ["cpu",     "cpu_wio",       "float",   "%",             90, "both", 1],
  ["disk",    "bread_sec",     "float",   "1/sec",         90, "both", 2],
  ["disk",    "bwrite_sec",    "float",   "1/sec",         90, "both", 2],
  ["disk",    "lread_sec",     "float",   "1/sec",         90, "both", 2],
  ["disk",    "lwrite_sec",    "float",   "1/sec",         90, "both", 2],
  ["disk",    "rcache",        "float",   "%",             90, "both", 1],
  ["disk",    "wcache",        "float",   "%",             90, "both", 1],
  ["disk",    "phread_sec",    "float",   "1/sec",         90, "both", 2],
  ["disk",    "phwrite_sec",   "float",   "1/sec",         90, "both", 2],
  ["cpu",     "cpu_intr",      "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_sintr",     "float",   "%",             90, "both", 1],
  ["memory",  "mem_arm",       "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_rm",        "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_avm",       "u_int",   "KB",           180, "both", 0],
  ["memory",  "mem_vm",        "u_int",   "KB",           180, "both", 0],
];

// biome-ignore format: keep the table columns aligned
const HPUX_ONLY_METRICS: readonly Row[] = [
  ["cpu",     "cpu_ssys",      "float",   "%",             90, "both", 1],
  ["cpu",     "cpu_wait",      "float",   "%",             90, "both", 1],
];

/** Names of the 2.5 metrics, starting at number 29. */
const ORDER_2_5: Readonly<Record<Exclude<LegacySystem, "linux">, readonly string[]>> = Object.freeze({
  solaris: [
    "cpu_wio",
    "bread_sec",
    "bwrite_sec",
    "lread_sec",
    "lwrite_sec",
    "rcache",
    "wcache",
    "phread_sec",
    "phwrite_sec",
  ],
  hpux: ["cpu_intr", "cpu_ssys", "cpu_wait", "mem_arm", "mem_rm", "mem_avm", "mem_vm"],
});

/**
 * Returns a system's metrics, indexed by number; entry 0 is undefined. Numbers that 2.5 does not use on that system
 * keep their 3.0 meaning.
 */
export function listLegacyMetrics(system: LegacySystem): readonly (LegacyMetric | undefined)[] {
  const above = system === "linux" ? [] : ORDER_2_5[system].map(findRow);
  return [undefined, ...[...COMMON_METRICS, ...above, ...METRICS_ABOVE_28.slice(above.length)].map(toLegacyMetric)];
}

function findRow(name: string): Row {
  const row = [...METRICS_ABOVE_28, ...HPUX_ONLY_METRICS].find((candidate) => candidate[1] === name);
  if (row === undefined) throw new RangeError(`BUG: there is no legacy metric ${name}`);
  return row;
}

function toLegacyMetric([group, name, wire, units, tmaxS, slope, decimals]: Row): LegacyMetric {
  const meta: MetricMeta = {
    name,
    type: METRIC_TYPE_BY_WIRE[wire],
    units,
    slope,
    tmaxS,
    dmaxS: 0,
    extra: [["GROUP", group]],
  };
  return { wire, decimals, meta };
}
