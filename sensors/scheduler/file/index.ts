/** Reads nodes and jobs from a file that the site writes itself, for other schedulers. */
import { stat } from "node:fs/promises";
import { messageOf } from "../../../core/base/errors.js";
import { readTextFile } from "../../../core/base/read-text-file.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import { type MakeReader, readWithDeadline, type SchedulerAnswer } from "../reader.js";
import { parseReport } from "./parse-report.js";

/** 100,000 jobs in JSON. */
export const BYTES_MAX = 64 * 2 ** 20;
/** An older file is out of date: a host that was drained then may have died since. */
const OLD_MS = 10 * 60_000;

interface Read extends SchedulerAnswer {
  /** Changes whenever the file does. */
  readonly version: string;
  /** Epoch ms. */
  readonly writtenMs: number;
}

export const createFileReader: MakeReader = ({ file: path = "", every: everyMs }, { clock }) => {
  const oldMs = Math.max(OLD_MS, 3 * everyMs);
  let last: Read | undefined;

  async function readChanges(): Promise<Read> {
    const { mtimeMs, size, ino } = await stat(path);
    const version = `${mtimeMs} ${size} ${ino}`;
    if (last?.version === version) return last;
    const text = await readTextFile(path, BYTES_MAX);
    const entries = new EntryReader();
    try {
      const { nodes, jobs, writtenMs } = parseReport(text, entries);
      // A copy is newer than its content, so the time in the content counts, unless it is later than the file's own.
      return { nodes, jobs, warning: entries.warning, version, writtenMs: Math.min(writtenMs || mtimeMs, mtimeMs) };
    } catch (error) {
      throw new Error(`${path}: ${messageOf(error)}`);
    }
  }

  const readPatiently = readWithDeadline(path, readChanges, clock);
  return {
    async read(signal) {
      last = await readPatiently(signal);
      const { nodes, jobs, warning, writtenMs } = last;
      const ageMs = clock.nowMs() - writtenMs;
      if (ageMs <= oldMs) return { nodes, jobs, warning };
      const limit = formatDuration(oldMs);
      throw new Error(`${path} was written ${formatDuration(ageMs)} ago, expected a new one every ${limit}`);
    },
  };
};
