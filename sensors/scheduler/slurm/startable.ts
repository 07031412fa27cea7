/**
 * Recognizes waiting jobs that could start at once. Slurm may have reasons that it does not report, so only simple jobs count:
 * those that request no GPUs, features or specific nodes, and that fit on nodes that are completely idle and not planned for
 * others.
 */
import type { SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import type { JobColumn } from "./job-queries.js";

/** Reason of a job that only waits for free nodes. Other jobs wait behind it, are held, or reached a limit. */
export const FOR_RESOURCES = "Resources";

/** A node without jobs, for which the scheduler has no plans. */
export interface IdleNode extends Pick<SchedulerNode, "cores" | "partitions"> {
  readonly memoryMb: number;
}

const SPECIAL: readonly JobColumn[] = ["gresPerJob", "gresPerNode", "gresPerTask", "wantedFeatures", "wantedNodes"];
const NOT_SET = /^(?:N\/A)?$/;

/** Each job is compared with all idle nodes, and one that could start is enough for an alert. */
const LOOKED_AT_MAX = 100;

export class StartableCount {
  count = 0;
  #lookedAt = 0;
  readonly #idle: readonly IdleNode[];

  constructor(idle: readonly IdleNode[]) {
    this.#idle = idle;
  }

  /** @param value of a column of squeue, for a job that waits for resources */
  add(value: (column: JobColumn) => string): void {
    if (this.#lookedAt++ < LOOKED_AT_MAX && couldStart(value, this.#idle)) this.count++;
  }
}

function couldStart(value: (column: JobColumn) => string, idle: readonly IdleNode[]): boolean {
  if (SPECIAL.some((column) => !NOT_SET.test(value(column)))) return false;
  const partitions = value("partition").split(",");
  // "2-4": two are enough.
  const nodes = Number.parseInt(value("nodeCount"), 10);
  const cores = Math.ceil(Number(value("cores")) / nodes);
  const memoryMb = memoryMbOf(value("memory")) * cores;
  if (!(nodes > 0 && cores > 0 && memoryMb >= 0)) return false;
  const suitable = idle.filter(
    (node) =>
      node.cores >= cores && node.memoryMb >= memoryMb && node.partitions.some((name) => partitions.includes(name)),
  );
  return suitable.length >= nodes;
}

const MEGABYTES: Readonly<Record<string, number>> = { K: 1 / 1_024, "": 1, M: 1, G: 1_024, T: 1_024 ** 2 };

/**
 * Memory for each core or each node: squeue does not say which, so the caller assumes the larger one. @param text "4000M",
 * "1.50G"
 */
function memoryMbOf(text: string): number {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([KMGT]?)$/.exec(text) ?? [];
  return Number(number) * (MEGABYTES[unit] ?? Number.NaN);
}
