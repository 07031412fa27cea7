/** Resources that a process has used, from /proc: CPU over all threads, memory, bytes written. */
import { readdirSync, readFileSync } from "node:fs";

export interface Usage {
  /** CPU time of all threads alive, ms. */
  readonly cpuMs: number;
  /** The part of it in the kernel, ms, in steps of 10. */
  readonly kernelMs: number;
  /** Bytes read from a disk, because they were not in the page cache. */
  readonly uncachedBytes: number;
  /** Resident set, bytes. */
  readonly rssBytes: number;
  /** Proportional share, bytes. */
  readonly pssBytes: number;
  /** Bytes passed to write(2) and similar calls. */
  readonly writtenBytes: number;
  /** Number of calls of write(2) and similar, including those for sockets and pipes. */
  readonly writeCalls: number;
  /**
   * Pages that it made dirty, by write(2) or through a mapping, without those discarded again: what the file system has to
   * write to disk. Not counted on tmpfs.
   */
  readonly dirtiedBytes: number;
}

export function usageOf(pid: number): Usage {
  const root = `/proc/${pid}`;
  let cpuNs = 0;
  for (const thread of readdirSync(`${root}/task`)) {
    cpuNs += Number(readFileSync(`${root}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  }
  const rollup = readFileSync(`${root}/smaps_rollup`, "utf8");
  const kilobytes = (key: string) => Number(new RegExp(`^${key}:\\s+(\\d+)`, "m").exec(rollup)?.[1] ?? 0);
  const io = readFileSync(`${root}/io`, "utf8");
  const counted = (key: string) => Number(new RegExp(`^${key}: (\\d+)`, "m").exec(io)?.[1] ?? 0);
  // The program's name may contain spaces.
  const afterName = readFileSync(`${root}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return {
    cpuMs: cpuNs / 1e6,
    kernelMs: 10 * Number(afterName[12]),
    uncachedBytes: counted("read_bytes"),
    rssBytes: kilobytes("Rss") * 1024,
    pssBytes: kilobytes("Pss") * 1024,
    writtenBytes: counted("wchar"),
    writeCalls: counted("syscw"),
    dirtiedBytes: counted("write_bytes") - counted("cancelled_write_bytes"),
  };
}
