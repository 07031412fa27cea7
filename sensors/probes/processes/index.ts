/** Running and total process counts of this machine. */
import { createParseError, gmondSpec, type ProbeFactory, readProc, splitWords } from "../probe.js";

interface ProcessCounts {
  readonly running: number;
  readonly total: number;
}

/**
 * Parses the running and total task counts.
 * @param text /proc/loadavg, whose fourth field, such as "1/80", holds the runnable and total task counts
 * @throws SyntaxError if that field is missing
 */
function parseProcessCounts(text: string): ProcessCounts {
  const match = /^(\d{1,10})\/(\d{1,10})$/.exec(splitWords(text)[3] ?? "");
  if (match === null) throw createParseError("/proc/loadavg", text, 'a fourth field such as "1/80"');
  // The task that reads the file counts as running; like gmond, we exclude it.
  return { running: Math.max(0, Number(match[1]) - 1), total: Number(match[2]) };
}

// biome-ignore format: a table is read by columns
export const PROCESS_SPECS = {
  running: gmondSpec("proc_run",   0, "Total Running Processes", "Number of runnable tasks, excluding the sensor itself"),
  total:   gmondSpec("proc_total", 0, "Total Processes",         "Total number of tasks, including threads"),
};

/** Creates a probe that reports the running and total task counts from /proc/loadavg. */
export const createProcessesProbe: ProbeFactory = (roots) => ({
  name: "processes",
  async measure() {
    const counts = parseProcessCounts(await readProc(roots, "loadavg"));
    return [
      { spec: PROCESS_SPECS.running, value: counts.running },
      { spec: PROCESS_SPECS.total, value: counts.total },
    ];
  },
});
