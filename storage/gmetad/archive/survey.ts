import { opendirSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { RrdError, withRrdFile } from "rrd-ts";
import type { Coverage } from "../../../core/model/history/archive.js";
import { SUMMARY_DIRECTORY } from "./file-names.js";
import { readSeries } from "./read-series.js";

/**
 * Number of files to read from each group: the oldest, the newest, and an evenly spaced sample. Each file is read in
 * full (630 kB with gmetad's defaults).
 */
const FILES_PER_GROUP_MAX = 32;
/** Maximum number of summary files to read. One is not enough, because some metrics were added later than others. */
const SUMMARIES_MAX = 8;
/** Maximum directory depth, which is enough for clusters, hosts, and the parts of long names. */
const DEPTH_MAX = 24;
/**
 * Maximum number of files to examine; additional files are ignored. Each takes about 13 us when cached, so the 350,000
 * files of 10,000 hosts take 5 s.
 */
const FILES_MAX = 500_000;

interface FileEntry {
  readonly path: string;
  /** The file's creation time; 0 if the file system does not record it. */
  readonly createdMs: number;
  readonly changedMs: number;
}

/**
 * Determines the time range covered by the files in a directory by sampling them.
 *
 * Hosts come and go, so the sample consists of the earliest created and the most recently written files. In a copied
 * directory, all files have the same creation time, so the sample also includes files from across the directory, and
 * some grid summaries, which are as old as the grid's oldest host.
 * @returns undefined if no file has any data
 */
export function surveyCoverage(root: string): Coverage | undefined {
  const allFiles = listFiles(root);
  const summaryFolder = join(root, SUMMARY_DIRECTORY, sep);
  const summaries = allFiles.filter(({ path }) => path.startsWith(summaryFolder));
  const spread = [...sampleEvenly(allFiles, FILES_PER_GROUP_MAX), ...sampleEvenly(summaries, SUMMARIES_MAX)];
  const oldest = allFiles.toSorted((a, b) => a.createdMs - b.createdMs).slice(0, FILES_PER_GROUP_MAX);
  const newest = selectNewest(allFiles);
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

function sampleEvenly(files: readonly FileEntry[], count: number): FileEntry[] {
  const stride = Math.ceil(files.length / count);
  return files.filter((_, i) => i % stride === 0);
}

/** Returns the paths of the most recently written files. */
export function findNewestFiles(root: string): string[] {
  return selectNewest(listFiles(root)).map(({ path }) => path);
}

function selectNewest(files: readonly FileEntry[]): FileEntry[] {
  return files.toSorted((a, b) => b.changedMs - a.changedMs).slice(0, FILES_PER_GROUP_MAX);
}

function listFiles(root: string): FileEntry[] {
  const allFiles: FileEntry[] = [];
  for (const { path, isFile } of walk(root)) {
    const file = isFile ? statSync(path, { throwIfNoEntry: false }) : undefined;
    if (file === undefined) continue;
    if (allFiles.push({ path, createdMs: file.birthtimeMs, changedMs: file.mtimeMs }) === FILES_MAX) break;
  }
  return allFiles;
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
