/** Computes a job's host utilization from the current Ganglia values. */
import { NONE } from "../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../core/model/hosts/columns.js";
import { isHostUp, isStale } from "../../core/model/hosts/liveness.js";
import { JOB_USAGE_METRIC, type JobUsage, parseJobUsage } from "../../core/model/jobs/job-usage.js";
import type { KnownJob } from "./scheduler-state.js";

const CPU_IDLE_METRIC = "cpu_idle";
/** The I/O wait metric. I/O wait does not count as CPU usage. */
const CPU_IOWAIT_METRIC = "cpu_wio";

export interface JobUse {
  /** CPU utilisation as a fraction from 0 to 1. */
  readonly share: number;
  /**
   * True if the value is the job's own average since it started; false if it is the current CPU utilisation of the
   * whole host.
   */
  readonly isMeasured: boolean;
  readonly memoryMb?: number | undefined;
}

type JobInfo = Pick<KnownJob, "id" | "number" | "cluster" | "startMs" | "cores" | "nodes">;

/** Returns a job's usage on a host, or undefined if the host is silent or its value is stale or predates the job. */
export type JobUseLookup = (job: JobInfo, host: string) => JobUse | undefined;

/** Minimum run time before a job's measured usage is trusted. Before that, startup overhead dominates the CPU time. */
const MEASURED_S_MIN = 60;

/**
 * Creates a function that looks up a job's usage on a host. The function must be used immediately, because it reads
 * live views.
 */
export function createJobUseLookup(views: readonly ClusterView[], nowMs: number): JobUseLookup {
  /** Cache of parsed sensor reports, keyed by the raw string. */
  const usages = new Map<string, ReadonlyMap<string, JobUsage>>();

  function getMeasuredUsage(view: ClusterView, row: number, job: JobInfo): JobUse | undefined {
    const column = view.column(view.index.findColumn(JOB_USAGE_METRIC, "text"));
    const text = column?.kind === "text" && isCurrent(view, column, row, job.startMs, nowMs) && column.texts[row];
    if (column === undefined || typeof text !== "string") return undefined;
    const parsed = usages.get(text) ?? parseJobUsage(text);
    usages.set(text, parsed);
    const usage = parsed.get(job.number ?? job.id);
    const seconds = ((column.timesMs[row] ?? 0) - job.startMs) / 1_000;
    if (usage === undefined || seconds < MEASURED_S_MIN || job.cores === 0) return undefined;
    const cores = Math.max(1, job.cores / job.nodes.length);
    return { share: clampFraction(usage.cpuS / seconds / cores), isMeasured: true, memoryMb: usage.memoryMb };
  }

  function estimateUsage(view: ClusterView, row: number, { startMs }: JobInfo): JobUse | undefined {
    const column = view.column(view.index.findColumn(CPU_IDLE_METRIC, "number"));
    if (column?.kind !== "number" || !isCurrent(view, column, row, startMs, nowMs)) return undefined;
    const idle = column.values[row] ?? Number.NaN;
    const waitColumn = view.column(view.index.findColumn(CPU_IOWAIT_METRIC, "number"));
    const ioWait =
      (waitColumn?.kind === "number" && isCurrent(view, waitColumn, row, startMs, nowMs) && waitColumn.values[row]) ||
      0;
    return Number.isNaN(idle) ? undefined : { share: clampFraction(1 - (idle + ioWait) / 100), isMeasured: false };
  }

  return (job, host) => {
    // A job may span several Ganglia clusters.
    const ownView = views.find(({ index }) => index.name === job.cluster);
    const candidates = job.cluster === "" ? [] : [...(ownView === undefined ? [] : [ownView]), ...views];
    for (const method of [getMeasuredUsage, estimateUsage]) {
      for (const view of candidates) {
        const row = view.index.findRow(host);
        const result = row === NONE ? undefined : method(view, row, job);
        if (result !== undefined) return result;
      }
    }
    return undefined;
  };
}

function isCurrent(view: ClusterView, column: Column, row: number, sinceMs: number, nowMs: number): boolean {
  const takenMs = column.timesMs[row] ?? 0;
  const silenceS = (nowMs - (view.reportedMs[row] ?? 0)) / 1_000;
  const tmaxS = view.index.meta(row, column.column)?.tmaxS ?? 0;
  const isUp = isHostUp(silenceS, view.index.host(row)?.tmaxS ?? 0);
  return takenMs >= sinceMs && isUp && !isStale((nowMs - takenMs) / 1_000, tmaxS);
}

const clampFraction = (share: number) => Math.min(1, Math.max(0, share));
