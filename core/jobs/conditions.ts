/**
 * Trigger conditions that use scheduler data. If there is no scheduler, they evaluate to false after a single metric
 * lookup.
 */

/** Name of the trigger for hosts that are allocated to a job but barely used. */
export const ALLOCATED_BUT_IDLE = "allocated-but-idle";

/** A host is underused if its jobs use less than this percentage of their cores. */
export const UNDERUSED_PERCENT = 20;

/** Patterns for GPU utilisation metrics, as sent by DCGM, nvidia-smi exporters and gmond's nvidia module. */
export const GPU_METRICS = {
  percent: "DCGM_FI_DEV_GPU_UTIL|nvidia_smi_utilization_gpu|gpu[0-9]*_util",
  /** GPU utilisation as a ratio from 0 to 1. */
  ratio: "nvidia_smi_utilization_gpu_ratio",
} as const;

/** A GPU whose average utilisation exceeds this percentage is not idle. */
export const GPU_USED_PERCENT = 5;

const ON_HOST = "on (cluster, host)";

/**
 * PromQL condition for an underused host. On a shared host, usage is measured against the allocated cores, because a
 * job with one of 32 cores can use at most 3 % of the host. One GPU threshold serves for both percentages and ratios,
 * because an unused GPU reports 0 in either unit.
 */
export const UNDERUSED = [
  `cpu_user < $limit and ${ON_HOST} node_allocated == 1`,
  `${ON_HOST} cpu_user + cpu_nice >= ${ON_HOST} $limit * node_cores_allocated / node_cores`,
  `${ON_HOST} {__name__=~"${GPU_METRICS.percent}|${GPU_METRICS.ratio}"} > ${GPU_USED_PERCENT / 100}`,
].join(" unless ");
