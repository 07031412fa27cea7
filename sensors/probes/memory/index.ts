/** Memory and swap usage of this machine. */
import { createParseError, gmondSpec, type MetricSpec, type ProbeFactory, readProc } from "../probe.js";

/**
 * Parses the memory statistics into a map from field name to kilobytes.
 * @param text /proc/meminfo: lines such as "MemTotal: 24684084 kB"
 * @throws SyntaxError if MemTotal is missing
 */
export function parseMeminfo(text: string): ReadonlyMap<string, number> {
  const fields = new Map<string, number>();
  for (const [, field, count] of text.matchAll(/^([\w()]+):[ \t]+(\d{1,15}) kB$/gm)) {
    fields.set(field as string, Number(count));
  }
  if (!fields.has("MemTotal")) throw createParseError("/proc/meminfo", text, 'a line such as "MemTotal: 24684084 kB"');
  return fields;
}

/** A metric and the /proc/meminfo field that it reports. */
interface MemorySpec {
  readonly spec: MetricSpec;
  readonly field: string;
  /** Value to report if the kernel does not print the field. If this is not set, the metric is omitted instead. */
  readonly absentKb?: number;
}

// biome-ignore format: a table is read by columns
export const MEMORY_SPECS: readonly MemorySpec[] = [
  { field: "MemTotal",       spec: gmondSpec("mem_total",       0, "Memory Total",           "Memory that the kernel can use") },
  { field: "MemFree",        spec: gmondSpec("mem_free",        0, "Free Memory",            "Unused memory") },
  // Linux has not printed MemShared since 2.5.52, and gmond has reported 0 ever since. Using Shmem would be wrong,
  // because it is included in Cached and ganglia-web subtracts both.
  { field: "MemShared",      absentKb: 0, spec: gmondSpec("mem_shared", 0, "Shared Memory", "Shared memory; always 0 since Linux 2.5.52") },
  { field: "Buffers",        spec: gmondSpec("mem_buffers",     0, "Memory Buffers",         "Block device buffer cache") },
  { field: "Cached",         spec: gmondSpec("mem_cached",      0, "Cached Memory",          "Page cache, including shared memory") },
  { field: "MemAvailable",   spec: gmondSpec("mem_available",   0, "Available Memory",       "Memory available to processes without swapping, as estimated by the kernel") },
  { field: "Slab",           spec: gmondSpec("mem_slab",        0, "Slab Memory",            "Memory used for kernel data structures") },
  { field: "SReclaimable",   spec: gmondSpec("mem_sreclaimable", 0, "Reclaimable Slab Memory", "Slab memory that can be reclaimed under memory pressure") },
  { field: "SwapTotal",      spec: gmondSpec("swap_total",      0, "Swap Space Total",       "Swap space on all devices") },
  { field: "SwapFree",       spec: gmondSpec("swap_free",       0, "Free Swap Space",        "Unused swap space") },
];

/** Creates a probe that reports memory and swap usage from /proc/meminfo. */
export const createMemoryProbe: ProbeFactory = (roots) => ({
  name: "memory",
  async measure() {
    const fields = parseMeminfo(await readProc(roots, "meminfo"));
    return MEMORY_SPECS.flatMap(({ spec, field, absentKb }) => {
      const value = fields.get(field) ?? absentKb;
      return value === undefined ? [] : [{ spec, value }];
    });
  },
});
