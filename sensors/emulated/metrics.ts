/** The metrics of the emulated hosts: those of a stock gmond 3.7, plus clock rate, temperature, fan speed and power. */
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import { CLOCK_SPECS } from "../probes/node-only-specs.js";
import { gmondSpec, type MetricSpec, toMetricMeta } from "../probes/probe.js";
import { CPU_TEMP } from "../probes/temperature/index.js";
import { CORES, DISK_GB, type HostState, MEMORY_KB, SWAP_KB } from "./host-state.js";

export interface HostReading {
  readonly state: HostState;
  readonly loadFive: number;
  readonly loadFifteen: number;
  readonly cpuCelsius: number;
  readonly clockMhz: number;
  readonly diskUsedPercent: number;
  readonly fanRpm: number;
  /** Boot time, in Unix seconds. */
  readonly bootedS: number;
}

export interface EmulatedMetric {
  readonly meta: MetricMeta;
  readonly decimals: number;
  readonly getValue: (host: HostReading) => number | string;
}

function defineMetric(spec: MetricSpec, getValue: EmulatedMetric["getValue"]): EmulatedMetric {
  return { meta: toMetricMeta(spec, 0), decimals: spec.decimals, getValue };
}

function defineBuiltIn(
  name: string,
  decimals: number,
  title: string,
  description: string,
  getValue: EmulatedMetric["getValue"],
): EmulatedMetric {
  return defineMetric(gmondSpec(name, decimals, title, description), getValue);
}

function defineExtra(
  name: string,
  units: string,
  group: string,
  decimals: number,
  title: string,
  description: string,
  getValue: EmulatedMetric["getValue"],
): EmulatedMetric {
  const spec = { name, type: "float", units, slope: "both", tmaxS: 120, decimals, group, title, description } as const;
  return defineMetric(spec, getValue);
}

const REQUEST_BYTES = 262_144;
const PACKET_BYTES = 4_096;

// biome-ignore format: keeps one metric per line
export const METRICS: readonly EmulatedMetric[] = [
  defineBuiltIn("load_one", 2, "One Minute Load Average", "One minute load average", (host) => host.state.load),
  defineBuiltIn("load_five", 2, "Five Minute Load Average", "Five minute load average", (host) => host.loadFive),
  defineBuiltIn("load_fifteen", 2, "Fifteen Minute Load Average", "Fifteen minute load average", (host) => host.loadFifteen),

  defineBuiltIn("cpu_num", 0, "CPU Count", "Total number of CPUs", () => CORES),
  defineBuiltIn("cpu_speed", 0, "CPU Speed", "CPU Speed in terms of MHz", () => 2_900),
  defineBuiltIn("cpu_user", 1, "CPU User", "Percentage of CPU utilization that occurred while executing at the user level", (host) => host.state.userPercent),
  defineBuiltIn("cpu_nice", 1, "CPU Nice", "Percentage of CPU utilization that occurred while executing at the user level with nice priority", () => 0),
  defineBuiltIn("cpu_system", 1, "CPU System", "Percentage of CPU utilization that occurred while executing at the system level", (host) => host.state.systemPercent),
  defineBuiltIn("cpu_idle", 1, "CPU Idle", "Percentage of time that the CPU or CPUs were idle and the system did not have an outstanding disk I/O request", (host) => host.state.idlePercent),
  defineBuiltIn("cpu_wio", 1, "CPU wio", "Percentage of time that the CPU or CPUs were idle during which the system had an outstanding disk I/O request", (host) => host.state.waitPercent),
  defineBuiltIn("cpu_aidle", 1, "CPU aidle", "Percent of time since boot idle CPU", () => 21.4),

  defineBuiltIn("mem_total", 0, "Memory Total", "Total amount of memory displayed in KBs", () => MEMORY_KB),
  defineBuiltIn("mem_free", 0, "Free Memory", "Amount of available memory", (host) => MEMORY_KB - host.state.usedKb - host.state.cachedKb),
  defineBuiltIn("mem_shared", 0, "Shared Memory", "Amount of shared memory", () => 0),
  defineBuiltIn("mem_buffers", 0, "Memory Buffers", "Amount of buffered memory", (host) => 0.01 * host.state.cachedKb),
  defineBuiltIn("mem_cached", 0, "Cached Memory", "Amount of cached memory", (host) => 0.99 * host.state.cachedKb),
  defineBuiltIn("swap_total", 0, "Swap Space Total", "Total amount of swap space displayed in KBs", () => SWAP_KB),
  defineBuiltIn("swap_free", 0, "Free Swap Space", "Amount of available swap memory", (host) => SWAP_KB - host.state.swapUsedKb),

  defineBuiltIn("disk_total", 3, "Total Disk Space", "Total available disk space", () => DISK_GB),
  defineBuiltIn("disk_free", 3, "Disk Space Available", "Total free disk space", (host) => DISK_GB * (1 - host.diskUsedPercent / 100)),
  defineBuiltIn("part_max_used", 1, "Maximum Disk Space Used", "Maximum percent used for all partitions", (host) => host.diskUsedPercent),
  defineExtra("io_nread", "bytes/sec", "disk", 1, "Total read", "total bytes read", (host) => host.state.readBytesPerS),
  defineExtra("io_nwrite", "bytes/sec", "disk", 1, "Total written", "total bytes written", (host) => host.state.writtenBytesPerS),
  defineExtra("io_reads", "reads/sec", "disk", 2, "Total reads", "total number of reads", (host) => host.state.readBytesPerS / REQUEST_BYTES),
  defineExtra("io_writes", "writes/sec", "disk", 2, "Total writes", "total number of writes", (host) => host.state.writtenBytesPerS / REQUEST_BYTES),
  defineExtra("io_busymax", "%", "disk", 3, "max io busy time seen across disks", "max busy time across disks", (host) => host.state.diskBusyPercent),
  defineExtra("io_max_wait_time", "s", "disk", 6, "max queue time seen across disks", "max queue time across disks", (host) => host.state.waitPercent / 2_000),
  defineExtra("io_max_svc_time", "s", "disk", 6, "max service time seen across disks", "max service time across disks", (host) => host.state.waitPercent / 20_000),

  defineBuiltIn("bytes_in", 2, "Bytes Received", "Number of bytes in per second", (host) => host.state.receivedBytesPerS),
  defineBuiltIn("bytes_out", 2, "Bytes Sent", "Number of bytes out per second", (host) => host.state.sentBytesPerS),
  defineBuiltIn("pkts_in", 2, "Packets Received", "Packets in per second", (host) => host.state.receivedBytesPerS / PACKET_BYTES),
  defineBuiltIn("pkts_out", 2, "Packets Sent", "Packets out per second", (host) => host.state.sentBytesPerS / PACKET_BYTES),

  defineBuiltIn("proc_run", 0, "Total Running Processes", "Total number of running processes", (host) => host.state.load),
  defineBuiltIn("proc_total", 0, "Total Processes", "Total number of processes", (host) => 402 + host.state.load),

  defineBuiltIn("boottime", 0, "Last Boot Time", "The last time that the system was started", (host) => host.bootedS),
  defineBuiltIn("machine_type", 0, "Machine Type", "System architecture", () => "x86_64"),
  defineBuiltIn("os_name", 0, "Operating System", "Operating system name", () => "Linux"),
  defineBuiltIn("os_release", 0, "Operating System Release", "Operating system release date", () => "6.1.0-42-amd64"),
  defineBuiltIn("gexec", 0, "Gexec Status", "gexec available", () => "OFF"),

  defineMetric(CLOCK_SPECS.clock, (host) => host.clockMhz),
  defineMetric(CPU_TEMP, (host) => host.cpuCelsius),
  defineExtra("fan_speed", "RPM", "temperature", 0, "Fan Speed", "The slowest fan", (host) => host.fanRpm),
  defineExtra("power", "Watts", "power", 0, "Power", "Input of all power supplies", (host) => host.state.watts),
];
