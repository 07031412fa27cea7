/**
 * Queries Slurm through its command-line tools: sinfo for nodes, squeue for jobs, and occasionally sacct for finished
 * jobs.
 */

import type { Clock } from "../../../core/base/clock.js";
import { isEnded, type Job } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import {
  createCommandRunner,
  createSchedulerEnvironment,
  type ReaderFactory,
  type RunCommand,
  type SchedulerReader,
} from "../reader.js";
import { Accounting } from "./accounting.js";
import { parseJobs } from "./job-lines.js";
import { createQueueQuery } from "./job-queries.js";
import { parseNodes } from "./nodes.js";
import { Privacy } from "./privacy.js";

/** Maximum number of jobs. If there are more, finished jobs are dropped first. */
const JOBS_MAX = 100_000;
/**
 * How long a finished job is remembered to avoid reporting it twice. squeue lists a job for a few minutes after it
 * ends, and sacct may list it again.
 */
const DEDUPLICATION_MS = 2 * HOUR_MS;

/** Creates a Slurm reader that runs the configured commands. */
export const createSlurmReader: ReaderFactory = (config, { run, clock }) => {
  // Override squeue's default truncation of job array task lists, so that waiting tasks can be counted.
  const env = { ...createSchedulerEnvironment([config], process.env), SLURM_BITSTR_LEN: "0" };
  return createSlurmReaderWith(createCommandRunner(config, run, env), clock);
};

/** Creates a Slurm reader on top of a command runner. It reports the end of each job only once. */
export function createSlurmReaderWith(runCommand: RunCommand, clock: Clock): SchedulerReader {
  const accounting = new Accounting(runCommand, clock);
  const privacy = new Privacy(runCommand, clock);
  /**
   * When each finished job was last listed, in monotonic ms. Keyed by id and end time, because a job may be restarted.
   */
  const lastListedMs = new Map<string, number>();

  function isNewEnd({ id, endMs }: Job): boolean {
    const key = `${id} ${endMs}`;
    const isNew = !lastListedMs.has(key);
    lastListedMs.set(key, clock.monotonicMs());
    return isNew;
  }

  /** Returns the running jobs, and the finished jobs that have not been reported yet. */
  function merge(listed: readonly Job[], accounted: readonly Job[]): Job[] {
    const running = listed.filter((job) => !isEnded(job));
    const toRunKey = ({ id, startMs }: Job) => `${id} ${startMs}`;
    // Accounting may list a job as finished while its last processes are still being stopped.
    const runs = new Set(running.map(toRunKey));
    const ended = [...listed.filter(isEnded), ...accounted].filter((job) => !runs.has(toRunKey(job)));
    const newlyEnded = ended.filter(isNewEnd);
    for (const [key, listedMs] of lastListedMs)
      if (clock.monotonicMs() - listedMs > DEDUPLICATION_MS) lastListedMs.delete(key);
    return [...running, ...newlyEnded];
  }

  return {
    async read(signal) {
      const entries = new EntryReader();
      // Run the commands sequentially, so that squeue is skipped if the controller does not respond to sinfo.
      const slurmNodes = parseNodes(await runCommand(["sinfo", "--all", "--Node", "--json"], signal), entries);
      const nodes = slurmNodes.map(({ idleMemoryMb: _, ...node }) => node);
      const idle = slurmNodes.flatMap(({ idleMemoryMb: memoryMb, cores, partitions }) =>
        memoryMb === undefined ? [] : [{ memoryMb, cores, partitions }],
      );
      const query = createQueueQuery();
      const listed = parseJobs(await runCommand(query.argv, signal), query, entries, idle);
      const jobs = merge(listed, accounting.takeEndedJobs(signal));
      const tooMany = jobs.length > JOBS_MAX ? `only ${JOBS_MAX} of ${jobs.length} jobs are being tracked` : "";
      const snapshot = { nodes, jobs: jobs.slice(0, JOBS_MAX), waiting: entries.waiting.all };
      const response = { ...snapshot, privacy: await privacy.read(signal) };
      const warnings = [entries.warning, tooMany, accounting.warning, privacy.warning];
      return { ...response, warning: warnings.filter((warning) => warning !== "").join("; ") };
    },
  };
}
