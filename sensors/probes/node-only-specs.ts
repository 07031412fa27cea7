/** Metrics that only the node sensor measures. Their probes are in sensors/node/probes and have no TypeScript version. */
import { JOB_USAGE_METRIC } from "../../core/model/jobs/job-usage.js";
import type { MetricSpec } from "./probe.js";

const network = { slope: "both", tmaxS: 180, group: "network" } as const;

/** Speed and errors of the InfiniBand and Ethernet ports. */
export const LINK_SPECS = {
  ports: {
    ...network,
    name: "net_ports",
    type: "string",
    units: "",
    slope: "zero",
    decimals: 0,
    title: "Network Ports",
    description: "Names of all physical network ports, with or without a cable",
  },
  speed: {
    ...network,
    name: "net_speed",
    type: "float",
    units: "Gbit/s",
    decimals: 1,
    title: "Network Speed",
    description: "Total negotiated speed of all network links",
  },
  lost: {
    ...network,
    name: "net_lost",
    type: "double",
    units: "times",
    decimals: 0,
    title: "Lost Network Links",
    description: "Number of times a network link has gone down since boot, however briefly",
  },
  errors: {
    ...network,
    name: "net_errors",
    type: "float",
    units: "errors/sec",
    decimals: 3,
    title: "Network Errors",
    description: "Total corrupted packets received on all network links",
  },
} as const satisfies Record<string, MetricSpec>;

const memory = { type: "double", slope: "both", tmaxS: 180, decimals: 0, group: "memory" } as const;

/** Memory errors and OOM kills. */
export const FAULT_SPECS = {
  corrected: {
    ...memory,
    name: "ecc_corrected",
    units: "errors",
    title: "Corrected Memory Errors",
    description: "Number of corrected memory errors since boot",
  },
  uncorrected: {
    ...memory,
    name: "ecc_uncorrected",
    units: "errors",
    title: "Uncorrected Memory Errors",
    description: "Number of uncorrectable memory errors since boot",
  },
  killed: {
    ...memory,
    name: "oom_kills",
    units: "processes",
    title: "Killed for Lack of Memory",
    description: "Number of OOM kills since boot, including those caused by a job's memory limit",
  },
} as const satisfies Record<string, MetricSpec>;

const cpu = { type: "float", slope: "both", tmaxS: 180, group: "cpu" } as const;

/** How fast the CPUs actually run, and how often they were throttled. */
export const CLOCK_SPECS = {
  model: {
    ...cpu,
    name: "cpu_model",
    type: "string",
    units: "",
    slope: "zero",
    decimals: 0,
    title: "CPU Model",
    description: "Model of the first CPU",
  },
  clock: {
    ...cpu,
    name: "cpu_clock",
    units: "MHz",
    decimals: 0,
    title: "CPU Clock",
    description: "Current clock rate, averaged across CPUs",
  },
  throttled: {
    ...cpu,
    name: "cpu_throttled",
    units: "times",
    decimals: 1,
    title: "CPU Throttled",
    description: "Number of thermal throttling events since boot",
  },
} as const satisfies Record<string, MetricSpec>;

/** The resource usage of each scheduler job, from its control group. */
export const JOBS_SPEC: MetricSpec = {
  name: JOB_USAGE_METRIC,
  type: "string",
  units: "",
  slope: "both",
  tmaxS: 90,
  decimals: 0,
  group: "jobs",
  title: "Use by Jobs",
  description: "Job ID, cumulative CPU seconds and memory usage in MB for each job",
};

const gpu = { slope: "both", tmaxS: 90, decimals: 0, group: "gpu" } as const;

/**
 * GPU utilization and faults. The probe reads AMD GPUs; sensors/node/gpu.c reports the same metrics for NVIDIA GPUs.
 * Most names and units match those of Ganglia's NVIDIA module.
 */
// biome-ignore format: a table is read by columns
export const GPU_SPECS = {
  count:       { ...gpu, name: "gpu_num",        type: "uint16", units: "GPUs",    title: "GPUs",                    description: "Number of GPUs that are responding" },
  free:        { ...gpu, name: "gpu_free",       type: "uint16", units: "GPUs",    title: "Free GPUs",               description: "Number of GPUs that are less than 5 % busy and use less than 5 % of their memory" },
  temperature: { ...gpu, name: "gpu_temp",       type: "float",  units: "Celsius", title: "GPU Temperature",         description: "Temperature of the hottest GPU" },
  isFine:      { ...gpu, name: "gpu_ok",         type: "uint8",  units: "",        title: "GPUs Without Faults",     description: "1 if no GPU has a fault; 0 otherwise" },
  faults:      { ...gpu, name: "gpu_faults",     type: "string", units: "",        title: "Faults of GPUs",          description: "Faulty GPUs, with a description of each fault" },
  use:         { ...gpu, name: "gpu*_util",      type: "float",  units: "%",       title: "GPU * Utilization",       description: "Percentage of time that GPU * is busy" },
  memoryUsed:  { ...gpu, name: "gpu*_mem_used",  type: "float",  units: "KB",      title: "GPU * Used Memory",       description: "Memory in use on GPU *" },
  memory:      { ...gpu, name: "gpu*_mem_total", type: "float",  units: "KB",      title: "GPU * Total Memory",      description: "Total memory of GPU *" },
} satisfies Record<string, MetricSpec>;

/** All metrics defined in this file. */
export const NODE_ONLY_SPECS: readonly MetricSpec[] = [
  JOBS_SPEC,
  ...[LINK_SPECS, FAULT_SPECS, CLOCK_SPECS, GPU_SPECS].flatMap((specs) => Object.values<MetricSpec>(specs)),
];
