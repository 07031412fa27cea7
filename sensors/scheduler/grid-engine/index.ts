/**
 * Queries Grid Engine (Sun's, Son of, Univa's, Open Cluster Scheduler) with one call, and reads the end of its accounting file.
 */
import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { codeOf } from "../../../core/base/errors.js";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import type { SchedulerConfig } from "../config.js";
import { EntryReader } from "../entry-reader.js";
import { askerOf, type ReaderDeps, readWithDeadline, type SchedulerReader, schedulerEnvironment } from "../reader.js";
import { accountingPath, parseAccounting } from "./accounting.js";
import { parseQueues } from "./parse-queues.js";

/** Lists queues with the cores and errors of their host, and the running, suspended and waiting jobs of all users. */
const QSTAT = ["qstat", "-f", "-F", "num_proc", "-explain", "E", "-r", "-s", "prs", "-u", "*", "-xml"];

export function createGridEngineReader(
  config: SchedulerConfig,
  { run, clock }: ReaderDeps,
  own: NodeJS.ProcessEnv = process.env,
): SchedulerReader {
  const env = schedulerEnvironment([config], own);
  const ask = askerOf(config, run, env);
  const path = accountingPath(env);
  const readAccounting = readWithDeadline(path, growingFile(path), clock);
  /** Running jobs by id, as of the last answer. */
  let running: ReadonlyMap<string, Job> = new Map();

  return {
    async read(signal) {
      const entries = new EntryReader();
      const { nodes, jobs } = parseQueues(await ask(QSTAT, signal), entries);
      // How jobs ended is optional: at many sites the file cannot be read.
      const lines = await readAccounting(signal).catch(() => "");
      const before = running;
      running = new Map(jobs.map((job) => [job.id, job]));
      const ended = parseAccounting(lines, entries).flatMap((job) => {
        // The file names only the first host of a parallel job.
        const { nodes, gpus, limitMs } = before.get(job.id) ?? job;
        return running.has(job.id) ? [] : [{ ...job, nodes, gpus, limitMs }];
      });
      return { nodes, jobs: [...jobs, ...ended], waiting: entries.waiting.all, warning: entries.warning };
    },
  };
}

/** Some 20,000 lines of an accounting file. If more were added since the last reading, only the newest are read. */
export const BYTES_MAX = 8 * 2 ** 20;
/** Longer than any line. */
const LINE_BYTES_MAX = 2 ** 16;

/** @returns a function that returns the complete lines added since its last call; "" at the first call, and without a file */
export function growingFile(path: string, bytesMax = BYTES_MAX): () => Promise<string> {
  /** Undefined before the first reading, which only finds the end. */
  let at: { readonly inode: number; readonly offset: number } | undefined;

  async function readFrom(file: FileHandle): Promise<string> {
    const stat = await file.stat();
    if (!stat.isFile()) throw new Error(`${path} is not a regular file`);
    const isFirst = at === undefined;
    // The first reading only finds the end of the last complete line.
    const before = at ?? { inode: stat.ino, offset: Math.max(0, stat.size - LINE_BYTES_MAX) };
    // A file that was rotated or emptied is read from the start.
    const known = before.inode === stat.ino && before.offset <= stat.size ? before.offset : 0;
    const from = Math.max(known, stat.size - bytesMax);
    const buffer = Buffer.alloc(stat.size - from);
    const { bytesRead } = await file.read(buffer, 0, buffer.length, from);
    const end = buffer.subarray(0, bytesRead).lastIndexOf("\n") + 1;
    // If some lines were skipped, the first one has lost its beginning.
    const start = from > known ? buffer.indexOf("\n") + 1 : 0;
    at = { inode: stat.ino, offset: from + end };
    return isFirst ? "" : buffer.toString("utf8", Math.min(start, end), end);
  }

  return async () => {
    let file: FileHandle;
    try {
      file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    } catch (error) {
      if (codeOf(error) !== "ENOENT") throw error;
      // If the file appears later, all of it is new.
      at = { inode: 0, offset: 0 };
      return "";
    }
    try {
      return await readFrom(file);
    } finally {
      await file.close();
    }
  };
}
