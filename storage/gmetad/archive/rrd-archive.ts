import {
  getLastUpdateS,
  type RandomInteger,
  type RoundRobinArchive,
  RrdError,
  readLiveView,
  withRrdFile,
} from "rrd-ts";
import { type Clock, sleep } from "../../../core/base/clock.js";
import { getErrorCode, getErrorMessage } from "../../../core/base/errors.js";
import type {
  Archive,
  ArchiveTraits,
  Coverage,
  SeriesBatch,
  SeriesQuery,
  SummaryTable,
} from "../../../core/model/history/archive.js";
import type { Series, SeriesKey } from "../../../core/model/history/series.js";
import { areValidNames, requireBatches } from "../../batch.js";
import { StorageError, toDiskErrorCode } from "../../errors.js";
import type { StoreHealth } from "../../health.js";
import { mergeRanges } from "../../series.js";
import type { StoreLog } from "../../store.js";
import { createRrdTraits } from "../../traits.js";
import type { RunningWriter } from "../takeover/running-writers.js";
import { readCoverage, writeCoverage } from "./coverage-file.js";
import type { DaemonFiles } from "./daemon/daemon-files.js";
import { FileSet, type SpaceCheck } from "./file-set.js";
import { GmetadWatch } from "./gmetad-watch.js";
import { HostFiles } from "./host-files.js";
import { hasRrdFile, NewestHostTimes } from "./newest-host-times.js";
import { readSeries } from "./read-series.js";
import { SpillFailure } from "./spill-failure.js";
import { SummaryFiles } from "./summary-files.js";
import { surveyCoverage } from "./survey.js";

/**
 * How long the coverage is cached. A running gmetad adds a step every 15 s, but the last minute is in the collector's
 * memory anyway.
 */
const COVERAGE_AGE_MAX_MS = 60_000;

/**
 * Ratio of the delay between coverage scans to the duration of a scan. This keeps scanning below 1% of the elapsed
 * time.
 */
const SURVEY_BACKOFF_FACTOR = 100;
/**
 * How long an append runs before yielding, so that reads can proceed and a closed store can abort the append. Appends
 * can take seconds: the first spill for 1,000 hosts creates 35,000 files of 630 kB each, about 6,000 per append.
 */
const YIELD_AFTER_MS = 50;
/** Interval between checks for other writers while writing. A check takes 10 us per process. */
const WRITER_CHECK_INTERVAL_MS = 1_000;
/**
 * Minimum number of steps that a file must lag behind its host to be updated at the end of a spill. A smaller gap is
 * harmless, because the next spill fills it and a file tolerates a gap of eight steps. Without this threshold, half of
 * all files would be reopened in clusters whose values are a few seconds old.
 */
const CARRY_FORWARD_STEPS_MIN = 3;
/** Time limit for carrying values forward when the store is closed. Shutdown must finish within seconds. */
const FINAL_CARRY_FORWARD_MS_MAX = 1_000;
/** Maximum number of per-file errors that are logged; all of them are counted. */
const LOGGED_ERRORS_MAX = 20;
/** Error codes that indicate a problem with the disk rather than with a single file. */
const DISK_ERROR_CODES = ["ENOSPC", "EDQUOT", "EROFS", "EIO", "EMFILE", "ENFILE"];
/**
 * Error codes that indicate missing permissions. If no file has been written since startup, the whole directory is
 * assumed to be unwritable.
 */
const PERMISSION_ERROR_CODES = ["EACCES", "EPERM"];

export interface RrdArchiveOptions {
  /** Absolute path of an existing directory. */
  readonly directory: string;
  readonly mode: "read" | "write";
  /**
   * Whether Grate (in this process or another) writes the files and records their time range. By default, this is true
   * only in write mode.
   */
  readonly isOurs?: boolean;
  /** The step size for new files. */
  readonly stepS: number;
  readonly getArchives: (stepS: number) => readonly RoundRobinArchive[];
  readonly lowerCaseHosts: boolean;
  /** At the end of a spill, files that are fewer than this many steps behind their host are skipped. */
  readonly carrySteps?: number | undefined;
  readonly clock: Clock;
  readonly log: StoreLog;
  readonly random: RandomInteger;
  /** Checks whether there is room for another file. If absent, files are created until the disk is full. */
  readonly checkSpace?: SpaceCheck;
  /**
   * Returns other programs that write to the directory. Called every second while writing, and every minute in read
   * mode.
   */
  readonly writers?: () => readonly RunningWriter[];
  /** Called after the store has closed, at which point other programs may write to the directory. */
  readonly onClosed?: () => void;
  /**
   * Connection to rrdcached, if configured. Writes go through the daemon, and files are flushed before they are read.
   */
  readonly daemon?: DaemonFiles;
}

/**
 * Stores history in RRD files in gmetad's layout, for ganglia-web and scripts. Apart from requests to rrdcached, its
 * methods are internally synchronous, so it should run in a worker thread.
 *
 * An unusable file affects only its own metric. If the disk is full, the append fails and can be retried.
 */
export class RrdArchive implements Archive {
  readonly traits: ArchiveTraits;
  readonly #options: RrdArchiveOptions;
  readonly #files: FileSet;
  readonly #hosts: HostFiles;
  readonly #summaries: SummaryFiles;
  /** Watches whether gmetad is still writing. Only set in read mode. */
  readonly #gmetad: GmetadWatch | undefined;
  #coverage: Coverage | undefined;
  #nextSurveyMs: number;
  #errorCount = 0;
  readonly #fileFailure = new SpillFailure();
  readonly #externalFailure = new SpillFailure();
  /** Number of external updates already reported. */
  #externalUpdatesSeen = 0;
  #hasWritten = false;
  /** Earliest time of the next check for other writers, in monotonic ms. */
  #nextWriterCheckMs = Number.NEGATIVE_INFINITY;
  /**
   * Describes a conflict with another program that prevents Grate from writing or from reading the newest samples; ""
   * if there is no conflict.
   */
  #writerConflict = "";
  /** Whether the last spill was written completely. */
  #isSpillComplete = false;
  /** Settles when no append is running. */
  #appending: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: RrdArchiveOptions) {
    const { stepS, getArchives, directory, mode, random, daemon, clock, lowerCaseHosts, checkSpace } = options;
    this.#options = options;
    const files = new FileSet(random, daemon, checkSpace);
    const guard = (target: string | SeriesKey, work: () => void) => void this.#runFileOperation(target, work);
    this.#files = files;
    this.#hosts = new HostFiles({
      directory,
      files,
      stepS,
      archives: getArchives(stepS),
      lowerCaseHosts,
      guard,
      onWritten: (fromS, toS) => {
        this.#coverage = mergeRanges(this.#coverage, { fromMs: fromS * 1_000, toMs: toS * 1_000 });
      },
    });
    this.#summaries = new SummaryFiles({ directory, files, stepS, getArchives, guard });
    this.traits = createRrdTraits(stepS * 1_000, mode);
    this.#gmetad = mode === "read" ? new GmetadWatch(directory, clock) : undefined;
    this.#coverage = this.#lookUpCoverage();
    this.#nextSurveyMs = clock.monotonicMs() + COVERAGE_AGE_MAX_MS;
    // Check now, so that a conflict is reported before the first spill.
    if (mode === "write") this.#checkForWriters();
    else this.#checkForDaemon();
    if (this.#writerConflict !== "") options.log.warn(this.#writerConflict);
  }

  append(batches: readonly SeriesBatch[]): Promise<void> {
    const appended = this.#append(batches);
    this.#appending = Promise.allSettled([this.#appending, appended]);
    return appended;
  }

  async #append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    requireBatches(batches);
    if (this.#options.mode === "read") return;
    this.#requireSoleWriter();
    const { clock } = this.#options;
    this.#isSpillComplete = false;
    const newest = new NewestHostTimes(batches);
    let [attemptCount, deniedCount] = [0, 0];
    let lastYieldMs = clock.monotonicMs();
    for (const batch of batches) {
      if (clock.monotonicMs() - lastYieldMs > YIELD_AFTER_MS) {
        await sleep(clock, 0);
        this.#requireOpen();
        this.#requireSoleWriter();
        lastYieldMs = clock.monotonicMs();
      }
      if (!hasRrdFile(batch)) continue;
      const errorCode = this.#runFileOperation(batch.key, () => this.#hosts.append(batch, batch.series, newest));
      attemptCount++;
      if (PERMISSION_ERROR_CODES.includes(errorCode)) deniedCount++;
      else if (errorCode === "") this.#hasWritten = true;
    }
    // Once any file has been written, permission errors are specific to individual files, and must not block the other
    // files.
    if (attemptCount > 0 && deniedCount === attemptCount && !this.#hasWritten) {
      throw new StorageError("storage-io", `cannot append because no file is writable: ${this.#fileFailure.message}`);
    }
    await this.#finishWrite();
  }

  async resume(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    if (this.#options.mode === "write") this.#hosts.resume(batches.filter(hasRrdFile));
  }

  /**
   * Carries the values of infrequently sent metrics forward to about the time of each host's newest sample, and writes
   * the summaries.
   */
  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    this.#requireOpen();
    if (this.#options.mode === "read") return;
    this.#requireSoleWriter();
    this.#hosts.carryForward(this.#options.carrySteps ?? CARRY_FORWARD_STEPS_MIN);
    for (const table of summaries) this.#summaries.append(table);
    await this.#finishWrite();
    await this.#options.daemon?.endSpill();
    this.#reportExternalUpdates();
    this.#fileFailure.endSpill();
    this.#externalFailure.endSpill();
    this.#isSpillComplete = true;
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    this.#requireOpen();
    if (!(fromMs < toMs) || !areValidNames(key.cluster, key.host, key.metric)) return undefined;
    const path = this.#hosts.getPath(key);
    const fromS = Math.max(0, fromMs / 1_000);
    const toS = Math.min(toMs / 1_000, Number.MAX_SAFE_INTEGER);
    const { daemon } = this.#options;
    try {
      if (daemon !== undefined && withRrdFile(path, "r", path, (file) => getLastUpdateS(readLiveView(file))) < toS) {
        await daemon.flush(path);
      }
      return withRrdFile(path, "r", path, (file) => readSeries(file, fromS, toS));
    } catch (error) {
      if (!(error instanceof RrdError)) throw error;
      if (["ENOENT", "ENOTDIR"].includes(getErrorCode(error.cause))) return undefined;
      throw new StorageError("storage-corrupt", `cannot read: ${error.message}`);
    }
  }

  /** Returns the time range of the files. In read mode, it is refreshed once a minute, because gmetad keeps writing. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    const { mode, clock } = this.#options;
    const startMs = clock.monotonicMs();
    if (mode === "read" && startMs >= this.#nextSurveyMs) {
      this.#coverage = this.#lookUpCoverage();
      this.#checkForDaemon();
      // The survey reads files, which is slow with many hosts and delays history reads.
      const elapsedMs = clock.monotonicMs() - startMs;
      this.#nextSurveyMs = startMs + Math.max(COVERAGE_AGE_MAX_MS, SURVEY_BACKOFF_FACTOR * elapsedMs);
    }
    return this.#coverage;
  }

  #lookUpCoverage(): Coverage | undefined {
    const { directory, mode, isOurs = mode === "write" } = this.#options;
    return (isOurs ? readCoverage(directory) : undefined) ?? surveyCoverage(directory);
  }

  /**
   * Closes the store. An append in progress fails the next time it yields; a retry skips the samples that were already
   * written. If the last spill completed, each file is extended to its host's newest sample, in case gmetad takes over.
   * Files are not extended after an incomplete spill, because the repeated values would take the place of samples that
   * have not been written yet.
   */
  async close(): Promise<void> {
    const isFirst = !this.#isClosed;
    this.#isClosed = true;
    this.#options.daemon?.close();
    await this.#appending;
    if (isFirst && this.#isSpillComplete && this.#options.daemon === undefined) this.#carryForwardOnClose();
    this.#options.onClosed?.();
  }

  #carryForwardOnClose(): void {
    const { clock, log } = this.#options;
    const untilMs = clock.monotonicMs() + FINAL_CARRY_FORWARD_MS_MAX;
    try {
      this.#requireSoleWriter();
      this.#hosts.carryForward(0, () => clock.monotonicMs() >= untilMs);
    } catch (error) {
      log.warn(`cannot bring the RRD files up to date with each host's latest sample: ${getErrorMessage(error)}`);
    }
  }

  health(): StoreHealth {
    this.#reportExternalUpdates();
    const { daemon, directory } = this.#options;
    const silentSinceS = this.#gmetad?.getSilentSinceS(daemon !== undefined || this.#writerConflict !== "");
    const silenceMessage = silentSinceS
      ? `gmetad has stopped updating the RRD files in ${directory}: the newest value is from ${new Date(silentSinceS * 1_000).toISOString()}`
      : "";
    const messages = [
      silenceMessage,
      this.#writerConflict,
      this.#fileFailure.message,
      this.#externalFailure.message,
      ...(daemon?.errors ?? []),
    ];
    return {
      store: "rrd",
      message: messages.filter((message) => message !== "").join("; "),
      counters: {
        files: this.#files.count,
        fileFaultsTotal: this.#errorCount,
        externalUpdatesTotal: this.#externalUpdatesSeen,
        // The gmetadSilent counter is omitted while gmetad's state is unknown.
        ...(this.#gmetad === undefined || silentSinceS !== undefined ? { gmetadSilent: silentSinceS ? 1 : 0 } : {}),
        ...daemon?.counters,
      },
    };
  }

  /**
   * Throws if another program writes to the directory. Two concurrent writers damage files: rrdtool maps the state of a
   * file into memory, and if Grate changes it in the meantime, rrdtool computes a negative number of steps and
   * overwrites a whole archive (see storage/rrd-ts/README.md).
   */
  #requireSoleWriter(): void {
    this.#checkForWriters();
    if (this.#writerConflict !== "") throw new StorageError("storage-locked", this.#writerConflict);
  }

  #checkForWriters(): void {
    const { clock, writers, directory } = this.#options;
    if (writers === undefined || clock.monotonicMs() < this.#nextWriterCheckMs) return;
    const [other] = writers();
    this.#writerConflict =
      other === undefined
        ? ""
        : `cannot write the RRD files in ${directory}: process ${other.pid} is also writing to that directory (${other.why}); ` +
          `stop that process, or set "mode: read" to use the files read-only`;
    if (other === undefined) this.#nextWriterCheckMs = clock.monotonicMs() + WRITER_CHECK_INTERVAL_MS;
  }

  /**
   * Checks for a running rrdcached that Grate is not configured to use. Unless files are flushed through it, reads miss
   * the last few minutes.
   */
  #checkForDaemon(): void {
    const { writers, daemon, directory } = this.#options;
    const holder = daemon === undefined ? writers?.().find(({ program }) => program === "rrdcached") : undefined;
    this.#writerConflict =
      holder === undefined
        ? ""
        : `rrdcached (process ${holder.pid}) is delaying updates to ${directory}, so the last few minutes are missing; ` +
          `set storage.rrd.rrdcached to its address`;
  }

  async #finishWrite(): Promise<void> {
    await this.#options.daemon?.send();
    if (this.#coverage !== undefined) writeCoverage(this.#options.directory, this.#coverage);
  }

  #reportExternalUpdates(): void {
    const count = this.#files.externalUpdateCount;
    if (count > this.#externalUpdatesSeen)
      this.#externalFailure.report("another program is also updating files in this directory");
    this.#externalUpdatesSeen = count;
  }

  /**
   * Runs an operation on one file and records any error. Disk errors are rethrown.
   * @param target the path or series that an error affects
   * @returns the system error code; "" if there was no error or it was not a system error
   */
  #runFileOperation(target: string | SeriesKey, work: () => void): string {
    try {
      work();
      return "";
    } catch (error) {
      const cause = error instanceof RrdError ? error.cause : error;
      if (DISK_ERROR_CODES.includes(getErrorCode(cause))) {
        throw new StorageError(toDiskErrorCode(cause), `cannot append: ${getErrorMessage(error)}`);
      }
      if (!(error instanceof RrdError) && getErrorCode(error) === "") throw error;
      const name = typeof target === "string" ? target : `${target.metric} of ${target.host}`;
      const message = `${name} was not stored: ${getErrorMessage(error)}`;
      this.#fileFailure.report(message);
      if (this.#errorCount++ < LOGGED_ERRORS_MAX) this.#options.log.warn(message);
      return getErrorCode(cause);
    }
  }

  #requireOpen(): void {
    if (this.#isClosed)
      throw new StorageError("storage-closed", `the RRD files in ${this.#options.directory} are closed`);
  }
}
