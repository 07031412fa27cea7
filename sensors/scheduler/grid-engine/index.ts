import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { getErrorCode } from "../../../core/base/errors.js";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import type { SchedulerConfig } from "../config.js";
import { EntryReader } from "../entry-reader.js";
import {
  createCommandRunner,
  createSchedulerEnvironment,
  type ReaderDeps,
  readWithDeadline,
  type SchedulerReader,
} from "../reader.js";
import { getAccountingPath, parseAccounting } from "./accounting.js";
import { parseQueues } from "./parse-queues.js";

/**
 * The command that lists all queues (with host core counts and errors) and all users' running, suspended and waiting
 * jobs.
 */
const QSTAT = ["qstat", "-f", "-F", "num_proc", "-explain", "E", "-r", "-s", "prs", "-u", "*", "-xml"];

/**
 * Creates a reader that queries Grid Engine (Sun, Son of Grid Engine, Univa or Open Cluster Scheduler) with one call,
 * and tails its accounting file.
 */
export function createGridEngineReader(
  config: SchedulerConfig,
  { run, clock }: ReaderDeps,
  processEnv: NodeJS.ProcessEnv = process.env,
): SchedulerReader {
  const env = createSchedulerEnvironment([config], processEnv);
  const runCommand = createCommandRunner(config, run, env);
  const path = getAccountingPath(env);
  const readAccounting = readWithDeadline(path, tailFile(path), clock);
  /** Running jobs by id, as of the last response. */
  let running: ReadonlyMap<string, Job> = new Map();

  return {
    async read(signal) {
      const entries = new EntryReader();
      const { nodes, jobs } = parseQueues(await runCommand(QSTAT, signal), entries);
      // Accounting data is optional, because the file is not readable at many sites.
      const lines = await readAccounting(signal).catch(() => "");
      const previous = running;
      running = new Map(jobs.map((job) => [job.id, job]));
      const ended = parseAccounting(lines, entries).flatMap((job) => {
        // Use the details from the last poll if available, because the accounting file lists only the first host of a
        // parallel job.
        const { nodes, gpus, limitMs } = previous.get(job.id) ?? job;
        return running.has(job.id) ? [] : [{ ...job, nodes, gpus, limitMs }];
      });
      return { nodes, jobs: [...jobs, ...ended], waiting: entries.waiting.all, warning: entries.warning };
    },
  };
}

/**
 * Maximum number of bytes per read, or about 20,000 accounting lines. If more lines were added since the last read,
 * only the newest are read.
 */
export const BYTES_MAX = 8 * 2 ** 20;
/** An upper bound on the length of a line. */
const LINE_BYTES_MAX = 2 ** 16;

/**
 * Returns a function that reads the complete lines added since its last call. It returns "" on the first call, and if
 * the file does not exist.
 */
export function tailFile(path: string, bytesMax = BYTES_MAX): () => Promise<string> {
  /** The read position. It is undefined before the first read, which only finds the end of the file. */
  let position: { readonly inode: number; readonly offset: number } | undefined;

  async function readFrom(file: FileHandle): Promise<string> {
    const stat = await file.stat();
    if (!stat.isFile()) throw new Error(`${path} is not a regular file`);
    const isFirst = position === undefined;
    // The first read only finds the end of the last complete line.
    const previous = position ?? { inode: stat.ino, offset: Math.max(0, stat.size - LINE_BYTES_MAX) };
    // A file that was rotated or emptied is read from the start.
    const resumeOffset = previous.inode === stat.ino && previous.offset <= stat.size ? previous.offset : 0;
    const from = Math.max(resumeOffset, stat.size - bytesMax);
    const buffer = Buffer.alloc(stat.size - from);
    const { bytesRead } = await file.read(buffer, 0, buffer.length, from);
    const end = buffer.subarray(0, bytesRead).lastIndexOf("\n") + 1;
    // If some lines were skipped, the first line in the buffer is incomplete.
    const start = from > resumeOffset ? buffer.indexOf("\n") + 1 : 0;
    position = { inode: stat.ino, offset: from + end };
    return isFirst ? "" : buffer.toString("utf8", Math.min(start, end), end);
  }

  return async () => {
    let file: FileHandle;
    try {
      file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    } catch (error) {
      if (getErrorCode(error) !== "ENOENT") throw error;
      // If the file appears later, it is read from the beginning.
      position = { inode: 0, offset: 0 };
      return "";
    }
    try {
      return await readFrom(file);
    } finally {
      await file.close();
    }
  };
}
