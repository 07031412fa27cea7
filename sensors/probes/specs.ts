/** All metrics that probes measure. The node sensor's table is generated from this list. */
import { CORE_IDLE, CPU_AIDLE, CPU_USAGE_SPECS } from "./cpu/index.js";
import { DISK_SPECS } from "./disk/index.js";
import { BUSIEST_DISK_SPECS, DISK_TRAFFIC_SPECS } from "./io/index.js";
import { LOAD_SPECS } from "./load/index.js";
import { MEMORY_SPECS } from "./memory/index.js";
import { MOUNT_SPECS } from "./mounts/index.js";
import { TRAFFIC_SPECS } from "./network/index.js";
import { CLOCK_SPECS, FAULT_SPECS, GPU_SPECS, JOBS_SPEC, LINK_SPECS } from "./node-only-specs.js";
import { PARTITION_SPECS } from "./partitions/index.js";
import type { MetricSpec } from "./probe.js";
import { PROCESS_SPECS } from "./processes/index.js";
import { SYSTEM_SPECS } from "./system/index.js";
import { CPU_TEMP, TEMPERATURE } from "./temperature/index.js";

export const PROBE_SPECS: readonly MetricSpec[] = [
  ...Object.values(LOAD_SPECS),
  ...CPU_USAGE_SPECS.map(({ spec }) => spec),
  CPU_AIDLE,
  CORE_IDLE,
  ...MEMORY_SPECS.map(({ spec }) => spec),
  ...Object.values(DISK_SPECS),
  ...Object.values(PARTITION_SPECS),
  ...Object.values(MOUNT_SPECS),
  ...DISK_TRAFFIC_SPECS.map(({ spec }) => spec),
  ...Object.values(BUSIEST_DISK_SPECS),
  ...TRAFFIC_SPECS.map(({ spec }) => spec),
  ...Object.values(LINK_SPECS),
  ...Object.values(FAULT_SPECS),
  ...Object.values(CLOCK_SPECS),
  ...Object.values(PROCESS_SPECS),
  JOBS_SPEC,
  CPU_TEMP,
  TEMPERATURE,
  ...Object.values(GPU_SPECS),
  ...Object.values(SYSTEM_SPECS),
];
