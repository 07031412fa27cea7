/** Determines how much of its hosts a job uses, from Ganglia's current values. */
import { NONE } from "../../core/model/hosts/cluster-index.js";
import type { ClusterView, Column } from "../../core/model/hosts/columns.js";
import { isHostUp, isStale } from "../../core/model/hosts/liveness.js";
import { JOB_USAGE, type JobUsage, parseJobUsage } from "../../core/model/jobs/job-usage.js";
import type { KnownJob } from "./scheduler-state.js";

const IDLE_PERCENT = "cpu_idle";
/** Waiting for disks does not count as work. */
const WAITING_PERCENT = "cpu_wio";

export interface JobUse {
  /** 0 to 1. */
  readonly share: number;
  /** true: measured for the job itself since its start; false: how busy the host's CPUs are now, whoever uses them. */
  readonly isMeasured: boolean;
  readonly memoryMb?: number | undefined;
}

type AskedJob = Pick<KnownJob, "id" | "number" | "cluster" | "startMs" | "cores" | "nodes">;

/** @returns undefined if the host is silent, or its value is stale or older than the job */
export type JobUseOf = (job: AskedJob, host: string) => JobUse | undefined;

/** Until then, starting the job takes more of the CPU time than the job itself. */
const MEASURED_S_MIN = 60;

/** Use the result at once, because it reads live views. */
export function jobUseOf(views: readonly ClusterView[], nowMs: number): JobUseOf {
  /** Parsed reports of sensors, by their text. */
  const usages = new Map<string, ReadonlyMap<string, JobUsage>>();

  function measured(view: ClusterView, row: number, job: AskedJob): JobUse | undefined {
    const column = view.column(view.index.findColumn(JOB_USAGE, "text"));
    const text = column?.kind === "text" && isCurrent(view, column, row, job.startMs, nowMs) && column.texts[row];
    if (column === undefined || typeof text !== "string") return undefined;
    const known = usages.get(text) ?? parseJobUsage(text);
    usages.set(text, known);
    const usage = known.get(job.number ?? job.id);
    const seconds = ((column.timesMs[row] ?? 0) - job.startMs) / 1_000;
    if (usage === undefined || seconds < MEASURED_S_MIN || job.cores === 0) return undefined;
    const cores = Math.max(1, job.cores / job.nodes.length);
    return { share: between0And1(usage.cpuS / seconds / cores), isMeasured: true, memoryMb: usage.memoryMb };
  }

  function estimated(view: ClusterView, row: number, { startMs }: AskedJob): JobUse | undefined {
    const column = view.column(view.index.findColumn(IDLE_PERCENT, "number"));
    if (column?.kind !== "number" || !isCurrent(view, column, row, startMs, nowMs)) return undefined;
    const idle = column.values[row] ?? Number.NaN;
    const waits = view.column(view.index.findColumn(WAITING_PERCENT, "number"));
    const waiting = (waits?.kind === "number" && isCurrent(view, waits, row, startMs, nowMs) && waits.values[row]) || 0;
    return Number.isNaN(idle) ? undefined : { share: between0And1(1 - (idle + waiting) / 100), isMeasured: false };
  }

  return (job, host) => {
    // A job may have hosts in several of Ganglia's clusters.
    const own = views.find(({ index }) => index.name === job.cluster);
    const places = job.cluster === "" ? [] : [...(own === undefined ? [] : [own]), ...views];
    for (const use of [measured, estimated]) {
      for (const view of places) {
        const row = view.index.findRow(host);
        const found = row === NONE ? undefined : use(view, row, job);
        if (found !== undefined) return found;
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

const between0And1 = (share: number) => Math.min(1, Math.max(0, share));
