/** Helpers for measuring and printing the cost of an operation. */
import { readFileSync } from "node:fs";

export interface Cost {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** Measures an operation's wall time and its CPU time on this thread, including system calls. */
export async function measureCost(work: () => void | Promise<void>): Promise<Cost> {
  const [startMs, startCpuMs] = [performance.now(), readThreadCpuMs()];
  await work();
  return { wallMs: performance.now() - startMs, cpuMs: readThreadCpuMs() - startCpuMs };
}

function readThreadCpuMs(): number {
  return Number(readFileSync("/proc/thread-self/schedstat", "utf8").split(" ")[0]) / 1e6;
}

/** Returns the median, or the upper of the two middle numbers if their count is even. */
export function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[numbers.length >> 1] as number;
}

/** Formats the median and best time per item across rounds, in microseconds. */
export function formatUsPerItem(costs: readonly Cost[], itemCount: number): string {
  const listUsPerItem = (of: "wallMs" | "cpuMs") => costs.map((cost) => (cost[of] * 1e3) / itemCount);
  const formatSummary = (numbers: number[]) =>
    `${median(numbers).toFixed(3)} (best ${Math.min(...numbers).toFixed(3)})`;
  return `CPU ${formatSummary(listUsPerItem("cpuMs"))}, wall ${formatSummary(listUsPerItem("wallMs"))}`;
}
