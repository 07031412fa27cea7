/** A process's resource usage, from /proc: CPU time across all threads, memory, and bytes written. */
import { readdirSync, readFileSync } from "node:fs";

export interface Usage {
  /** CPU time of all live threads, in ms. */
  readonly cpuMs: number;
  /** CPU time spent in the kernel, with a resolution of 10 ms. */
  readonly kernelMs: number;
  /** Bytes read from disk because they were not in the page cache. */
  readonly uncachedBytes: number;
  /** Resident set size, in bytes. */
  readonly rssBytes: number;
  /** Proportional set size, in bytes. */
  readonly pssBytes: number;
  /** Bytes passed to write(2) and similar calls. */
  readonly writtenBytes: number;
  /** Number of calls to write(2) and similar, including those for sockets and pipes. */
  readonly writeCalls: number;
  /**
   * Size of the pages dirtied by write(2) or through a memory mapping, excluding pages that were discarded later. This
   * is the amount that the file system has to write to disk. Writes to tmpfs are not counted.
   */
  readonly dirtiedBytes: number;
}

/** Reads a process's resource usage since it started. */
export function readProcessUsage(pid: number): Usage {
  const root = `/proc/${pid}`;
  let cpuNs = 0;
  for (const thread of readdirSync(`${root}/task`)) {
    cpuNs += Number(readFileSync(`${root}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  }
  const rollup = readFileSync(`${root}/smaps_rollup`, "utf8");
  const readKilobytes = (key: string) => Number(new RegExp(`^${key}:\\s+(\\d+)`, "m").exec(rollup)?.[1] ?? 0);
  const io = readFileSync(`${root}/io`, "utf8");
  const readCounter = (key: string) => Number(new RegExp(`^${key}: (\\d+)`, "m").exec(io)?.[1] ?? 0);
  // The process name may contain spaces.
  const afterName = readFileSync(`${root}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return {
    cpuMs: cpuNs / 1e6,
    kernelMs: 10 * Number(afterName[12]),
    uncachedBytes: readCounter("read_bytes"),
    rssBytes: readKilobytes("Rss") * 1024,
    pssBytes: readKilobytes("Pss") * 1024,
    writtenBytes: readCounter("wchar"),
    writeCalls: readCounter("syscw"),
    dirtiedBytes: readCounter("write_bytes") - readCounter("cancelled_write_bytes"),
  };
}
