/**
 * `grate rrd takeover`: checks whether Grate can take over a directory of gmetad's files, and explains the
 * consequences. The command only writes a small file with the time range of the history; the RRD files themselves are
 * updated by the collector. It is safe to run repeatedly.
 */
import { realpathSync } from "node:fs";
import { RrdError } from "rrd-ts";
import { type Clock, sleep } from "../../../core/base/clock.js";
import { findOwner, isReachable, type RunAs, runAs } from "../../../core/base/directory-owner.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { writeCoverage } from "../archive/coverage-file.js";
import { surveyCoverage } from "../archive/survey.js";
import { type DirectoryReport, examineDirectory, readFingerprints } from "./directory-report.js";
import { findRunningWriters, type RunningWriter } from "./running-writers.js";

export interface TakeoverOptions {
  readonly directory: string;
  readonly isDryRun: boolean;
  /** How long to watch for other writers. Defaults to twice the files' step size. */
  readonly waitMs: number | undefined;
  readonly clock: Clock;
  /** Address of the rrdcached through which files will be written. This daemon may keep running. */
  readonly rrdcached: string | undefined;
  /** Finds the running writers; overridden in tests. */
  readonly writers?: (directory: string) => readonly RunningWriter[];
}

/**
 * Number of steps for which to watch the files. rrdcached may delay updates for longer, but it is detected from the
 * process list.
 */
const STEPS_WATCHED = 2;
const DEFAULT_STEP_S = 15;

/**
 * Checks the directory, records its time range unless this is a dry run, and returns a report for the user.
 * @throws RrdError with the reasons why the directory cannot be taken over
 */
export async function takeOver(options: TakeoverOptions): Promise<string> {
  const { isDryRun, clock, rrdcached, writers = findRunningWriters } = options;
  let directory = options.directory;
  let report: DirectoryReport;
  let asOwner: RunAs;
  try {
    const owned = findOwner(directory);
    // An owner who cannot reach the directory, as with a copy below /root, cannot tamper with it during the check either.
    const owner = isReachable(owned) ? owned.owner : undefined;
    asOwner = (work) => runAs(owner, work);
    directory = realpathSync(owned.path);
    report = asOwner(() => examineDirectory(directory));
  } catch (error) {
    throw new RrdError(`cannot examine '${directory}': ${getErrorMessage(error)}`, { cause: error });
  }
  const obstacles: string[] = [];
  for (const { pid, program, why } of writers(directory)) {
    if (program !== "rrdcached") obstacles.push(`process ${pid}: ${why}; stop it first`);
    else if (rrdcached === undefined) {
      obstacles.push(`process ${pid}: ${why}; stop it first, or write through it with --rrdcached ADDRESS`);
    }
  }
  if (report.problemCount > 0) obstacles.push(...report.problems, ...formatOmittedCount(report));
  if (obstacles.length === 0) {
    const stepS = report.stepsS[0] ?? DEFAULT_STEP_S;
    const before = asOwner(() => readFingerprints(report.watched));
    if (report.files > 0) await sleep(clock, options.waitMs ?? STEPS_WATCHED * stepS * 1_000);
    const after = asOwner(() => readFingerprints(report.watched));
    const modifiedFiles = report.watched.filter((path) => before.get(path) !== after.get(path));
    if (modifiedFiles.length > 0)
      obstacles.push(
        `'${modifiedFiles[0]}' was modified during the check; another process is still writing to this directory`,
      );
  }
  if (obstacles.length > 0) {
    throw new RrdError([`'${directory}' cannot be taken over:`, ...obstacles].join("\n  "));
  }
  const coverage = asOwner(() => surveyCoverage(directory));
  if (!isDryRun && coverage !== undefined) asOwner(() => writeCoverage(directory, coverage));
  return formatReport(directory, report, options);
}

function formatOmittedCount({ problems, problemCount }: DirectoryReport): string[] {
  return problemCount > problems.length ? [`and ${problemCount - problems.length} more`] : [];
}

function formatReport(directory: string, report: DirectoryReport, { isDryRun, rrdcached }: TakeoverOptions): string {
  const { files, summaryFiles, stepsS, newestUpdateS, owners, archives, hasUpperCaseHosts } = report;
  const newest =
    newestUpdateS === 0 ? "never updated" : `last updated ${new Date(newestUpdateS * 1_000).toISOString()}`;
  const lines = [
    `${directory}: ${files} files, ${summaryFiles} of them summaries, ${newest}`,
    `steps: ${stepsS.map((stepS) => `${stepS} s`).join(", ") || "none"}; owners: user ${owners.join(", ")}`,
    "no other process is writing to the directory, and all files are writable",
    isDryRun ? "nothing was changed (--dry-run)" : "the directory can be taken over",
    "",
    "The collector will keep updating these files once its configuration contains:",
    "",
    "storage:",
    "  rrd:",
    `    dir: ${JSON.stringify(directory)}`,
    "    mode: write",
    // gmetad writes on every poll, and users expect current data in ganglia-web.
    "    every: 1m",
    `    step: ${stepsS.at(-1) ?? DEFAULT_STEP_S}s`,
    ...(archives.length === 0 ? [] : [`    rras: [${archives.map((text) => JSON.stringify(text)).join(", ")}]`]),
    ...(hasUpperCaseHosts ? [] : ["    case-sensitive-hosts: false"]),
    ...(rrdcached === undefined ? [] : [`    rrdcached: ${JSON.stringify(rrdcached)}`]),
    "",
    "Existing data is kept; new values are added, and new files are created for new hosts and metrics.",
    rrdcached === undefined
      ? "From now on, no gmetad or rrdcached may write to this directory. To hand the directory back, stop the collector first."
      : "From now on, no gmetad may write to this directory. To hand the directory back, stop the collector first.",
  ];
  return `${lines.join("\n")}\n`;
}
