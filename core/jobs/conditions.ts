/** Conditions that use a scheduler's data. Without a scheduler they hold nowhere, which one look at a metric shows. */

/** Trigger for hosts that a job holds but hardly uses. */
export const ALLOCATED_BUT_IDLE = "allocated-but-idle";

/** Jobs that use less than this share of their cores hardly use the host, %. */
export const LITTLE_USED_PERCENT = 20;

/** Patterns for metrics of GPU use, as sent by DCGM, exporters for nvidia-smi and gmond's nvidia module. */
export const GPU_METRICS = {
  percent: "DCGM_FI_DEV_GPU_UTIL|nvidia_smi_utilization_gpu|gpu[0-9]*_util",
  /** 0 to 1. */
  ratio: "nvidia_smi_utilization_gpu_ratio",
} as const;

/** A GPU with a higher average use is not idle, %. */
export const GPU_USED_PERCENT = 5;

const ON_HOST = "on (cluster, host)";

/**
 * On a shared host, only the cores that jobs hold count: a job with one core of 32 uses 3 % at most. An unused GPU is at 0,
 * both in % and as a ratio.
 */
export const LITTLE_USED = [
  `cpu_user < $limit and ${ON_HOST} node_allocated == 1`,
  `${ON_HOST} cpu_user + cpu_nice >= ${ON_HOST} $limit * node_cores_allocated / node_cores`,
  `${ON_HOST} {__name__=~"${GPU_METRICS.percent}|${GPU_METRICS.ratio}"} > ${GPU_USED_PERCENT / 100}`,
].join(" unless ");
