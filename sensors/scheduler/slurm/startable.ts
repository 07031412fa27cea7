import type { SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import type { JobColumn } from "./job-queries.js";

/**
 * The reason that Slurm reports for a job that is only waiting for free nodes. Jobs with other reasons are queued
 * behind such a job, are held, or have reached a limit.
 */
export const RESOURCES_REASON = "Resources";

/** A node that has no running or planned jobs. */
export interface IdleNode extends Pick<SchedulerNode, "cores" | "partitions"> {
  readonly memoryMb: number;
}

const SPECIAL_REQUEST_COLUMNS: readonly JobColumn[] = [
  "gresPerJob",
  "gresPerNode",
  "gresPerTask",
  "wantedFeatures",
  "wantedNodes",
];
const NOT_SET = /^(?:N\/A)?$/;

/**
 * Maximum number of jobs to check. Each job is compared with all idle nodes, and a single startable job is enough for
 * an alert.
 */
const CHECKED_MAX = 100;

/**
 * Counts waiting jobs that could start immediately. Slurm may apply constraints that it does not report, so the count
 * is conservative. A job counts only if it fits on completely idle, unplanned nodes and does not request GPUs, features
 * or specific nodes.
 */
export class StartableCounter {
  count = 0;
  #checked = 0;
  readonly #idle: readonly IdleNode[];

  constructor(idle: readonly IdleNode[]) {
    this.#idle = idle;
  }

  /**
   * Counts a job that is waiting for resources, if it could start.
   * @param value returns a column of the job's squeue line
   */
  add(value: (column: JobColumn) => string): void {
    if (this.#checked++ < CHECKED_MAX && couldStart(value, this.#idle)) this.count++;
  }
}

function couldStart(value: (column: JobColumn) => string, idle: readonly IdleNode[]): boolean {
  if (SPECIAL_REQUEST_COLUMNS.some((column) => !NOT_SET.test(value(column)))) return false;
  const partitions = value("partition").split(",");
  // For a node count range such as "2-4", use the minimum.
  const nodes = Number.parseInt(value("nodeCount"), 10);
  const cores = Math.ceil(Number(value("cores")) / nodes);
  const memoryMb = parseMemoryMb(value("memory")) * cores;
  if (!(nodes > 0 && cores > 0 && memoryMb >= 0)) return false;
  const suitable = idle.filter(
    (node) =>
      node.cores >= cores && node.memoryMb >= memoryMb && node.partitions.some((name) => partitions.includes(name)),
  );
  return suitable.length >= nodes;
}

const MEGABYTES: Readonly<Record<string, number>> = { K: 1 / 1_024, "": 1, M: 1, G: 1_024, T: 1_024 ** 2 };

/**
 * Parses an amount such as "4000M" or "1.50G" into MB. squeue does not say whether the amount is per core or per node,
 * so the caller conservatively assumes per core.
 */
function parseMemoryMb(text: string): number {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([KMGT]?)$/.exec(text) ?? [];
  return Number(number) * (MEGABYTES[unit] ?? Number.NaN);
}
