import { stat } from "node:fs/promises";
import { getErrorMessage } from "../../../core/base/errors.js";
import { readTextFile } from "../../../core/base/read-text-file.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import { type ReaderFactory, readWithDeadline, type SchedulerResponse } from "../reader.js";
import { parseReport } from "./parse-report.js";

/** Maximum file size, which is enough for 100,000 jobs in JSON. */
export const BYTES_MAX = 64 * 2 ** 20;
/**
 * Age after which the file is considered stale. Outdated node states could hide failures that occurred after the file
 * was written.
 */
const STALE_MS = 10 * 60_000;

interface FileSnapshot extends SchedulerResponse {
  /** A string that changes whenever the file changes. */
  readonly version: string;
  /** When the file was written, in epoch ms. */
  readonly writtenMs: number;
}

/**
 * Creates a reader for unsupported schedulers, which takes nodes and jobs from a file that the site generates. A read
 * fails if the file is stale.
 */
export const createFileReader: ReaderFactory = ({ file: path = "", every: everyMs }, { clock }) => {
  const staleMs = Math.max(STALE_MS, 3 * everyMs);
  let last: FileSnapshot | undefined;

  async function readChanges(): Promise<FileSnapshot> {
    const { mtimeMs, size, ino } = await stat(path);
    const version = `${mtimeMs} ${size} ${ino}`;
    if (last?.version === version) return last;
    const text = await readTextFile(path, BYTES_MAX);
    const entries = new EntryReader();
    try {
      const { nodes, jobs, writtenMs } = parseReport(text, entries);
      // Prefer the timestamp inside the file, because copying a file updates its mtime. Use the mtime if it is earlier.
      return { nodes, jobs, warning: entries.warning, version, writtenMs: Math.min(writtenMs || mtimeMs, mtimeMs) };
    } catch (error) {
      throw new Error(`${path}: ${getErrorMessage(error)}`);
    }
  }

  const readWithTimeout = readWithDeadline(path, readChanges, clock);
  return {
    async read(signal) {
      last = await readWithTimeout(signal);
      const { nodes, jobs, warning, writtenMs } = last;
      const ageMs = clock.nowMs() - writtenMs;
      if (ageMs <= staleMs) return { nodes, jobs, warning };
      const limit = formatDuration(staleMs);
      throw new Error(`${path} was written ${formatDuration(ageMs)} ago, but must be updated at least every ${limit}`);
    },
  };
};
