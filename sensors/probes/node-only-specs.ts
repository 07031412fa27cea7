/** Metrics that only the node sensor measures. Their probes are in sensors/node/probes and have no TypeScript version. */
import { JOB_USAGE } from "../../core/model/jobs/job-usage.js";
import type { MetricSpec } from "./probe.js";

const network = { slope: "both", tmaxS: 180, group: "network" } as const;

/** Speed and errors of the network ports, InfiniBand and Ethernet. */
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
    description: "Speed of all network links together, as negotiated",
  },
  lost: {
    ...network,
    name: "net_lost",
    type: "double",
    units: "times",
    decimals: 0,
    title: "Lost Network Links",
    description: "How often a network link was lost since the last boot, even for a moment",
  },
  errors: {
    ...network,
    name: "net_errors",
    type: "float",
    units: "errors/sec",
    decimals: 3,
    title: "Network Errors",
    description: "Damaged packets received on all network links together",
  },
} as const satisfies Record<string, MetricSpec>;

const memory = { type: "double", slope: "both", tmaxS: 180, decimals: 0, group: "memory" } as const;

/** Memory errors, and processes that the kernel killed for lack of memory. */
export const FAULT_SPECS = {
  corrected: {
    ...memory,
    name: "ecc_corrected",
    units: "errors",
    title: "Corrected Memory Errors",
    description: "Memory errors since the last boot that were corrected",
  },
  uncorrected: {
    ...memory,
    name: "ecc_uncorrected",
    units: "errors",
    title: "Uncorrected Memory Errors",
    description: "Memory errors since the last boot that could not be corrected",
  },
  killed: {
    ...memory,
    name: "oom_kills",
    units: "processes",
    title: "Killed for Lack of Memory",
    description: "Processes killed since the last boot because memory ran out, in the machine or in a job's limit",
  },
} as const satisfies Record<string, MetricSpec>;

const cpu = { type: "float", slope: "both", tmaxS: 180, group: "cpu" } as const;

/** How fast the CPUs really run, and how often they were throttled. */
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
    description: "Clock rate at which the CPUs run now, on average",
  },
  throttled: {
    ...cpu,
    name: "cpu_throttled",
    units: "times",
    decimals: 1,
    title: "CPU Throttled",
    description: "How often a processor was slowed down since the last boot because it was too hot",
  },
} as const satisfies Record<string, MetricSpec>;

/** What each job of the scheduler uses, from its control group. */
export const JOBS_SPEC: MetricSpec = {
  name: JOB_USAGE,
  type: "string",
  units: "",
  slope: "both",
  tmaxS: 90,
  decimals: 0,
  group: "jobs",
  title: "Use by Jobs",
  description: "For each job its number, CPU seconds so far, and MB of memory",
};

const gpu = { slope: "both", tmaxS: 90, decimals: 0, group: "gpu" } as const;

/**
 * Use and faults of GPUs. The probe reads AMD's GPUs; sensors/node/gpu.c reports the same metrics for NVIDIA's. Most names and
 * units are those of Ganglia's module for NVIDIA.
 */
// biome-ignore format: a table is read by columns
export const GPU_SPECS = {
  count:       { ...gpu, name: "gpu_num",        type: "uint16", units: "GPUs",    title: "GPUs",                    description: "GPUs that respond" },
  free:        { ...gpu, name: "gpu_free",       type: "uint16", units: "GPUs",    title: "Free GPUs",               description: "GPUs that are less than 5 % busy and use less than 5 % of their memory" },
  temperature: { ...gpu, name: "gpu_temp",       type: "float",  units: "Celsius", title: "GPU Temperature",         description: "The hottest GPU" },
  isFine:      { ...gpu, name: "gpu_ok",         type: "uint8",  units: "",        title: "GPUs Without Faults",     description: "1 if no GPU has a fault, else 0" },
  faults:      { ...gpu, name: "gpu_faults",     type: "string", units: "",        title: "Faults of GPUs",          description: "GPUs that have a fault, and what it is" },
  use:         { ...gpu, name: "gpu*_util",      type: "float",  units: "%",       title: "GPU * Utilization",       description: "How much of the time GPU * is busy" },
  memoryUsed:  { ...gpu, name: "gpu*_mem_used",  type: "float",  units: "KB",      title: "GPU * Used Memory",       description: "Memory of GPU * that is in use" },
  memory:      { ...gpu, name: "gpu*_mem_total", type: "float",  units: "KB",      title: "GPU * Total Memory",      description: "Memory of GPU *" },
} satisfies Record<string, MetricSpec>;

/** All metrics of this file. */
export const NODE_ONLY_SPECS: readonly MetricSpec[] = [
  JOBS_SPEC,
  ...[LINK_SPECS, FAULT_SPECS, CLOCK_SPECS, GPU_SPECS].flatMap((specs) => Object.values<MetricSpec>(specs)),
];
