/** Queries Slurm with its own commands: sinfo for nodes, squeue for jobs, and from time to time sacct for jobs that ended. */

import type { Clock } from "../../../core/base/clock.js";
import { isEnded, type Job } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import { type Ask, askerOf, type MakeReader, type SchedulerReader, schedulerEnvironment } from "../reader.js";
import { Accounting } from "./accounting.js";
import { parseJobs } from "./job-lines.js";
import { queueQuestion } from "./job-queries.js";
import { parseNodes } from "./nodes.js";
import { Privacy } from "./privacy.js";

/** If there are more, ended jobs are left out first. */
const JOBS_MAX = 100_000;
/** squeue lists a job for some minutes after its end, and sacct may list it again. */
const REMEMBERED_MS = 2 * HOUR_MS;

export const createSlurmReader: MakeReader = (config, { run, clock }) => {
  // By default, squeue truncates the list of an array's waiting jobs, so that they cannot be counted.
  const env = { ...schedulerEnvironment([config], process.env), SLURM_BITSTR_LEN: "0" };
  return slurmReader(askerOf(config, run, env), clock);
};

export function slurmReader(ask: Ask, clock: Clock): SchedulerReader {
  const accounting = new Accounting(ask, clock);
  const privacy = new Privacy(ask, clock);
  /** When each end was last listed, monotonic ms; by id and end, because a job may be started again. */
  const ends = new Map<string, number>();

  function isNewEnd({ id, endMs }: Job): boolean {
    const key = `${id} ${endMs}`;
    const isNew = !ends.has(key);
    ends.set(key, clock.monotonicMs());
    return isNew;
  }

  /** Jobs that run, and those whose end has not been reported yet. */
  function merge(listed: readonly Job[], accounted: readonly Job[]): Job[] {
    const running = listed.filter((job) => !isEnded(job));
    const runOf = ({ id, startMs }: Job) => `${id} ${startMs}`;
    // Accounting may know of an end while the last processes are still being stopped.
    const runs = new Set(running.map(runOf));
    const ended = [...listed.filter(isEnded), ...accounted].filter((job) => !runs.has(runOf(job)));
    const fresh = ended.filter(isNewEnd);
    for (const [key, listedMs] of ends) if (clock.monotonicMs() - listedMs > REMEMBERED_MS) ends.delete(key);
    return [...running, ...fresh];
  }

  return {
    async read(signal) {
      const entries = new EntryReader();
      // One after the other: a controller that does not answer the first question is not asked the second.
      const found = parseNodes(await ask(["sinfo", "--all", "--Node", "--json"], signal), entries);
      const nodes = found.map(({ idleMemoryMb: _, ...node }) => node);
      const idle = found.flatMap(({ idleMemoryMb: memoryMb, cores, partitions }) =>
        memoryMb === undefined ? [] : [{ memoryMb, cores, partitions }],
      );
      const question = queueQuestion();
      const listed = parseJobs(await ask(question.argv, signal), question, entries, idle);
      const jobs = merge(listed, accounting.take(signal));
      const tooMany = jobs.length > JOBS_MAX ? `of ${jobs.length} jobs, only ${JOBS_MAX} are used` : "";
      const known = { nodes, jobs: jobs.slice(0, JOBS_MAX), waiting: entries.waiting.all };
      const answer = { ...known, privacy: await privacy.read(signal) };
      const warnings = [entries.warning, tooMany, accounting.warning, privacy.warning];
      return { ...answer, warning: warnings.filter((warning) => warning !== "").join("; ") };
    },
  };
}
