import { accessSync, constants, statSync } from "node:fs";
import { basename, dirname, relative } from "node:path";
import { getLastUpdateS, type RoundRobinArchive, RrdError, readLiveView, withRrdFile } from "rrd-ts";
import { getErrorMessage } from "../../../core/base/errors.js";
import { SUMMARY_DIRECTORY } from "../archive/file-names.js";
import { readLastUpdateS } from "../archive/read-series.js";
import { walk } from "../archive/survey.js";

/**
 * Number of file headers to read, sampled from across the directory. Reading all 40,000 would be slow with a cold page
 * cache.
 */
const SAMPLED_FILES_MAX = 400;
/** Number of recently written files to watch. A running gmetad writes all of them on each poll. */
const WATCHED_FILES_MAX = 64;
const PROBLEMS_MAX = 10;

export interface DirectoryReport {
  readonly files: number;
  readonly summaryFiles: number;
  /** The distinct step sizes of the sampled files, in seconds and in ascending order. */
  readonly stepsS: readonly number[];
  /** Unix time (in seconds) of the newest update among the sampled files; 0 if no file could be read. */
  readonly newestUpdateS: number;
  /** User IDs of the files' owners. */
  readonly owners: readonly number[];
  /**
   * The most common archive definitions among the sampled host files, in gmetad.conf format; empty if there are no host
   * files.
   */
  readonly archives: readonly string[];
  /** Whether any host directory name contains upper-case letters. Also true if there are no host directories. */
  readonly hasUpperCaseHosts: boolean;
  /** Reasons why some or all files cannot be taken over. */
  readonly problems: readonly string[];
  readonly problemCount: number;
  /** Files to watch in order to detect another writer. */
  readonly watched: readonly string[];
}

/**
 * Examines a directory in gmetad's layout: the number and kinds of files, whether Grate can write them, and any
 * obstacles to taking them over.
 * @throws a system error if the directory cannot be read
 */
export function examineDirectory(root: string): DirectoryReport {
  const paths: string[] = [];
  const problems: string[] = [];
  const owners = new Set<number>();
  for (const { path, isFile } of walk(root)) {
    owners.add(statSync(path).uid);
    const problem = findAccessProblem(path, isFile);
    if (problem !== "") problems.push(`${relative(root, path) || "."}: ${problem}`);
    if (isFile) paths.push(path);
  }
  const steps = new Set<number>();
  const archives = new Map<string, number>();
  const newest: [path: string, timeS: number][] = [];
  const stride = Math.max(1, Math.ceil(paths.length / SAMPLED_FILES_MAX));
  for (let i = 0; i < paths.length; i += stride) {
    const path = paths[i] as string;
    const relativePath = relative(root, path);
    try {
      const [header, timeS] = withRrdFile(
        path,
        "r",
        relativePath,
        (file) => [file.header, getLastUpdateS(readLiveView(file))] as const,
      );
      newest.push([path, timeS]);
      steps.add(header.definition.stepS);
      if (!isSummaryFile(path)) {
        const text = header.definition.archives.map(formatArchive).join(" ");
        archives.set(text, (archives.get(text) ?? 0) + 1);
      }
      const names = header.definition.dataSources.map(({ name }) => name).join(",");
      if (names !== (isSummaryFile(path) ? "sum,num" : "sum"))
        problems.push(`${relativePath}: unexpected data sources ${names}`);
    } catch (error) {
      if (!(error instanceof RrdError)) throw error;
      problems.push(error.message);
    }
  }
  newest.sort(([, a], [, b]) => b - a);
  const hostFolders = paths.filter((path) => !isSummaryFile(path)).map((path) => basename(dirname(path)));
  return {
    files: paths.length,
    summaryFiles: paths.filter(isSummaryFile).length,
    stepsS: [...steps].sort((a, b) => a - b),
    newestUpdateS: newest[0]?.[1] ?? 0,
    owners: [...owners].sort((a, b) => a - b),
    archives: findMostCommon(archives)?.split(" ") ?? [],
    hasUpperCaseHosts: hostFolders.length === 0 || hostFolders.some((folder) => folder !== folder.toLowerCase()),
    problems: problems.slice(0, PROBLEMS_MAX),
    problemCount: problems.length,
    watched: newest.slice(0, WATCHED_FILES_MAX).map(([path]) => path),
  };
}

/**
 * Returns a fingerprint for each file. The fingerprint changes with every update. The modification time alone is not
 * enough: rrdtool memory-maps files, so their mtime is updated late.
 */
export function readFingerprints(paths: readonly string[]): Map<string, string> {
  const readFingerprint = (path: string) =>
    `${statSync(path, { throwIfNoEntry: false })?.mtimeMs} ${readLastUpdateS(path)}`;
  return new Map(paths.map((path) => [path, readFingerprint(path)]));
}

function formatArchive({ cf, xff, pdpCount, rowCount }: RoundRobinArchive): string {
  return `RRA:${cf}:${xff}:${pdpCount}:${rowCount}`;
}

function findMostCommon(counts: ReadonlyMap<string, number>): string | undefined {
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}

function isSummaryFile(path: string): boolean {
  return path.includes(`/${SUMMARY_DIRECTORY}/`);
}

/** Returns the reason why Grate cannot write to the file or directory, or "" if it is writable. */
function findAccessProblem(path: string, isFile: boolean): string {
  try {
    accessSync(path, constants.R_OK | constants.W_OK | (isFile ? 0 : constants.X_OK));
    return "";
  } catch (error) {
    return `not writable by Grate (${getErrorMessage(error)})`;
  }
}
