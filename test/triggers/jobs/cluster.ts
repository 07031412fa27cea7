/** Test fixtures for a scheduler and half an hour of measurements. */
import type { SeriesData } from "../../../core/promql/data.js";
import type { HostAllocation, RunningJob } from "../../../triggers/jobs/idle-explainer.js";
import { createSeriesUntil } from "../../support/memory-query-port.js";

/** Creates a running job owned by eva on node1, with the given overrides. */
export function createJob(overrides: Partial<RunningJob> = {}): RunningJob {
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
    ...overrides,
  };
}

/** Creates an allocation in which each host has 32 cores, all assigned to its jobs. */
export function createAllocation(jobs: () => readonly RunningJob[]): HostAllocation {
  const findJobsOnHost = (cluster: string, host: string) =>
    jobs().filter((job) => job.cluster === cluster && job.hosts.includes(host));
  return {
    getJobs: findJobsOnHost,
    findNode: (cluster, host) => ({
      name: host,
      state: "available",
      reason: "",
      reasonSinceMs: 0,
      cores: 32,
      allocatedCores: findJobsOnHost(cluster, host).length > 0 ? 32 : 0,
      partitions: [],
      features: [],
    }),
  };
}

/** Creates a series for each metric and host in the khab cluster, with one value per minute up to `endMs`. */
export function createMeasurements(
  endMs: number,
  hosts: Readonly<Record<string, Readonly<Record<string, number>>>>,
  minutes = 60,
): SeriesData[] {
  return Object.entries(hosts).flatMap(([host, metrics]) =>
    Object.entries(metrics).map(([metric, value]) =>
      createSeriesUntil(endMs, metric, { cluster: "khab", host, rack: "r1" }, Array<number>(minutes).fill(value)),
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
