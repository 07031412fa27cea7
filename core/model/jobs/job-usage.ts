/** The resources that jobs use on a host, as measured by its sensor. */

/** Name of the text metric that reports job usage. Example value: "4711 83.7 16384;4712 0.3 -;". */
export const JOB_USAGE_METRIC = "jobs";

export interface JobUsage {
  /** CPU time since the job began. */
  readonly cpuS: number;
  /** Current memory usage; undefined if it is not measured. */
  readonly memoryMb: number | undefined;
}

const JOB_ENTRY_PATTERN = /^(\d{1,9}) (\d{1,12}\.\d) (-|\d{1,12})$/;

/** Parses the metric's value into a map from job ID to usage. Malformed entries are skipped. */
export function parseJobUsage(text: string): ReadonlyMap<string, JobUsage> {
  const jobs = new Map<string, JobUsage>();
  for (const part of text.split(";")) {
    const [, number, cpuS, memoryMb] = JOB_ENTRY_PATTERN.exec(part) ?? [];
    if (number === undefined) continue;
    jobs.set(number, { cpuS: Number(cpuS), memoryMb: memoryMb === "-" ? undefined : Number(memoryMb) });
  }
  return jobs;
}
