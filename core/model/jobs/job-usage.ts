/** What jobs use of a host, as its sensor measures it. */
import type { ValueKind } from "../hosts/metric.js";

/** The metric that has it, a text: "4711 83.7 16384;4712 0.3 -;". */
export const JOB_USAGE = "jobs";

/** Whether it is that metric. It is neither stored nor given to viewers: not everybody may see the numbers of jobs. */
export function isJobUsage({ name, kind }: { readonly name: string; readonly kind: ValueKind }): boolean {
  return kind === "text" && name === JOB_USAGE;
}

export interface JobUsage {
  /** Since the job began. */
  readonly cpuS: number;
  /** Now; undefined if it is not measured. */
  readonly memoryMb: number | undefined;
}

const JOB = /^(\d{1,9}) (\d{1,12}\.\d) (-|\d{1,12})$/;

/** @returns by the job's number; what is malformed is left out */
export function parseJobUsage(text: string): ReadonlyMap<string, JobUsage> {
  const jobs = new Map<string, JobUsage>();
  for (const part of text.split(";")) {
    const [, number, cpuS, memoryMb] = JOB.exec(part) ?? [];
    if (number === undefined) continue;
    jobs.set(number, { cpuS: Number(cpuS), memoryMb: memoryMb === "-" ? undefined : Number(memoryMb) });
  }
  return jobs;
}
