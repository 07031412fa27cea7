/** A scheduler and half an hour of measurements, for tests. */
import type { SeriesData } from "../../../core/promql/data.js";
import type { HostAllocation, RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { seriesUntil } from "../../support/memory-query-port.js";

export function jobOf(changes: Partial<RunningJob> = {}): RunningJob {
  return {
    id: "48213",
    name: "relax.py",
    user: "eva",
    account: "",
    partition: "batch",
    state: "running",
    nodes: ["node1"],
    hosts: ["node1"],
    cluster: "khab",
    source: "slurm",
    cores: 32,
    gpus: 0,
    submitMs: 0,
    startMs: 1,
    endMs: 0,
    limitMs: 0,
    ...changes,
  };
}

/** Each host has 32 cores, held by its jobs. */
export function allocationOf(jobs: () => readonly RunningJob[]): HostAllocation {
  const jobsOf = (cluster: string, host: string) =>
    jobs().filter((job) => job.cluster === cluster && job.hosts.includes(host));
  return {
    jobsOf,
    nodeOf: (cluster, host) => ({
      name: host,
      state: "available",
      reason: "",
      reasonSinceMs: 0,
      cores: 32,
      allocatedCores: jobsOf(cluster, host).length > 0 ? 32 : 0,
      partitions: [],
      features: [],
    }),
  };
}

/** @returns one value per minute up to that time, for each metric and each host of khab */
export function measured(
  endMs: number,
  hosts: Readonly<Record<string, Readonly<Record<string, number>>>>,
  minutes = 60,
): SeriesData[] {
  return Object.entries(hosts).flatMap(([host, metrics]) =>
    Object.entries(metrics).map(([metric, value]) =>
      seriesUntil(endMs, metric, { cluster: "khab", host, rack: "r1" }, Array<number>(minutes).fill(value)),
    ),
  );
}

export const IDLE = {
  cpu_num: 32,
  cpu_user: 0.1,
  cpu_system: 0.1,
  cpu_wio: 0,
  load_one: 0.05,
  bytes_in: 500,
  bytes_out: 500,
};
export const BUSY = { ...IDLE, cpu_user: 95, load_one: 32 };
