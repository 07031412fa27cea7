/** Determines the time range covered by the files in a directory, from a sample of them. */
import { opendirSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { RrdError, withRrdFile } from "rrd-ts";
import type { Coverage } from "../../../core/model/history/archive.js";
import { SUMMARY_FOLDER } from "./file-names.js";
import { readSeries } from "./read-series.js";

/** Number of files to read of each kind below. Each means reading its archives, 630 kB with gmetad's defaults. */
const READ_MAX = 32;
/** More than one, because some metrics were added later. */
const SUMMARIES_MAX = 8;
/** Enough for clusters, hosts, and parts of long names. */
const DEPTH_MAX = 24;
/**
 * Number of files to examine, about 13 us each when cached. 10,000 hosts have 350,000, which take 5 s. Further files are
 * ignored.
 */
const FILES_MAX = 500_000;

interface FoundFile {
  readonly path: string;
  /** 0 if the file system does not record it. */
  readonly bornMs: number;
  readonly changedMs: number;
}

/**
 * Hosts come and go, so the sample consists of the files created first and those written last. In a copied directory, all
 * were created at the same time, so some from the whole directory are read too, and some summaries of the grid, which are
 * as old as its oldest host.
 *
 * @returns undefined if no file has a sample
 */
export function surveyCoverage(root: string): Coverage | undefined {
  const found = filesBelow(root);
  const summaryFolder = join(root, SUMMARY_FOLDER, sep);
  const summaries = found.filter(({ path }) => path.startsWith(summaryFolder));
  const spread = [...someOf(found, READ_MAX), ...someOf(summaries, SUMMARIES_MAX)];
  const oldest = found.toSorted((a, b) => a.bornMs - b.bornMs).slice(0, READ_MAX);
  const newest = newestOf(found);
  let fromMs = Number.POSITIVE_INFINITY;
  let toMs = Number.NEGATIVE_INFINITY;
  for (const { path } of new Set([...oldest, ...newest, ...spread])) {
    try {
      const series = withRrdFile(path, "r", path, (file) => readSeries(file, 0, Number.MAX_SAFE_INTEGER));
      fromMs = Math.min(fromMs, series?.timesMs[0] ?? fromMs);
      toMs = Math.max(toMs, series?.timesMs.at(-1) ?? toMs);
    } catch (error) {
      // Unreadable files are skipped here; reading their series reports the error.
      if (!(error instanceof RrdError)) throw error;
    }
  }
  return fromMs <= toMs ? { fromMs, toMs } : undefined;
}

function someOf(files: readonly FoundFile[], count: number): FoundFile[] {
  const stride = Math.ceil(files.length / count);
  return files.filter((_, i) => i % stride === 0);
}

/** @returns paths of the files written last */
export function newestFiles(root: string): string[] {
  return newestOf(filesBelow(root)).map(({ path }) => path);
}

function newestOf(files: readonly FoundFile[]): FoundFile[] {
  return files.toSorted((a, b) => b.changedMs - a.changedMs).slice(0, READ_MAX);
}

function filesBelow(root: string): FoundFile[] {
  const found: FoundFile[] = [];
  for (const { path, isFile } of walk(root)) {
    const file = isFile ? statSync(path, { throwIfNoEntry: false }) : undefined;
    if (file === undefined) continue;
    if (found.push({ path, bornMs: file.birthtimeMs, changedMs: file.mtimeMs }) === FILES_MAX) break;
  }
  return found;
}

/** Yields the directory, and all directories and RRD files below it. */
export function* walk(directory: string, depth = DEPTH_MAX): Generator<{ path: string; isFile: boolean }> {
  yield { path: directory, isFile: false };
  const entries = opendirSync(directory);
  try {
    for (let entry = entries.readSync(); entry !== null; entry = entries.readSync()) {
      const path = join(directory, entry.name);
      if (entry.isDirectory() && depth > 0) yield* walk(path, depth - 1);
      else if (entry.isFile() && entry.name.endsWith(".rrd")) yield { path, isFile: true };
    }
  } finally {
    entries.closeSync();
  }
}
