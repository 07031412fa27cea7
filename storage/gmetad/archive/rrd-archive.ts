/**
 * Stores history in RRD files with gmetad's layout, for ganglia-web and scripts. Calls are synchronous inside, except for
 * requests to rrdcached, so it should run in a worker thread.
 *
 * An unusable file affects only its own metric. A full disk makes the append fail, which can be repeated.
 */
import { lastUpdateS, liveView, type RandomInteger, type RoundRobinArchive, RrdError, withRrdFile } from "rrd-ts";
import { type Clock, sleep } from "../../../core/base/clock.js";
import { codeOf, messageOf } from "../../../core/base/errors.js";
import type {
  Archive,
  ArchiveTraits,
  Coverage,
  SeriesBatch,
  SeriesQuery,
  SummaryTable,
} from "../../../core/model/history/archive.js";
import type { Series, SeriesKey } from "../../../core/model/history/series.js";
import { areNames, requireBatches } from "../../batch.js";
import { diskCode, StorageError } from "../../errors.js";
import type { StoreHealth } from "../../health.js";
import { widen } from "../../series.js";
import type { StoreLog } from "../../store.js";
import { rrdTraits } from "../../traits.js";
import type { RunningWriter } from "../takeover/running-writers.js";
import { readCoverage, writeCoverage } from "./coverage-file.js";
import type { DaemonFiles } from "./daemon/daemon-files.js";
import { FileSet, type RoomFault } from "./file-set.js";
import { GmetadWatch } from "./gmetad-watch.js";
import { HostFiles } from "./host-files.js";
import { hasCurve, NewestOfHosts } from "./newest-of-hosts.js";
import { readSeries } from "./read-series.js";
import { SpillFault } from "./spill-failure.js";
import { SummaryFiles } from "./summary-files.js";
import { surveyCoverage } from "./survey.js";

/** A running gmetad adds a step every 15 s. The last minute is in the collector's memory anyway. */
const COVERAGE_AGE_MAX_MS = 60_000;

/** At most a hundredth of the time is spent determining the coverage. */
const SURVEY_SHARE = 100;
/**
 * After this time, an append pauses for readers, or ends if the store is closed. The first spill of 1,000 hosts creates
 * 35,000 files of 630 kB, about 6,000 of them in one append, which takes seconds.
 */
const TURN_MS_MAX = 50;
/** How often to look for other writers while writing: it takes 10 us for each process. */
const WRITER_CHECK_MS = 1_000;
/**
 * Files that are behind by fewer steps are not opened again: the next spill fills the gap, and a file tolerates a silence
 * of eight steps. For clusters whose values are a few seconds old, this would be half of all files.
 */
const CARRY_STEPS = 3;
/** For the remaining files on close; a shutdown must finish within seconds. */
const LAST_CARRY_MS_MAX = 1_000;
/** Maximum number of logged faults of single files; all are counted. */
const FAULTS_LOGGED_MAX = 20;
/** Errors caused by the disk, not by a file. */
const DISK_CODES = ["ENOSPC", "EDQUOT", "EROFS", "EIO", "EMFILE", "ENFILE"];
/** Errors caused by missing permissions. If no file has been written since the start, the whole directory is affected. */
const DENIED_CODES = ["EACCES", "EPERM"];

export interface RrdArchiveOptions {
  /** Absolute path of an existing directory. */
  readonly directory: string;
  readonly mode: "read" | "write";
  /** Whether Grate writes the files, in this process or another, and records their time range. Default: only in mode write. */
  readonly isOurs?: boolean;
  /** Step of new files. */
  readonly stepS: number;
  readonly archivesOf: (stepS: number) => readonly RoundRobinArchive[];
  readonly lowerCaseHosts: boolean;
  /** At the end of a spill, files that are behind their host by fewer steps are skipped. */
  readonly carrySteps?: number | undefined;
  readonly clock: Clock;
  readonly log: StoreLog;
  readonly random: RandomInteger;
  /** Absent: files are created until the disk is full. */
  readonly roomFault?: RoomFault;
  /** Returns other programs that write to the directory. Called every second while writing, every minute in mode read. */
  readonly writers?: () => readonly RunningWriter[];
  /** Called when other programs may write to the directory. */
  readonly onClosed?: () => void;
  /** rrdcached, if files are written through it, or flushed by it before they are read. */
  readonly daemon?: DaemonFiles;
}

export class RrdArchive implements Archive {
  readonly traits: ArchiveTraits;
  readonly #options: RrdArchiveOptions;
  readonly #files: FileSet;
  readonly #hosts: HostFiles;
  readonly #summaries: SummaryFiles;
  /** Only in mode read. */
  readonly #gmetad: GmetadWatch | undefined;
  #coverage: Coverage | undefined;
  #surveyAtMs: number;
  #faultCount = 0;
  readonly #fileFault = new SpillFault();
  readonly #externalFault = new SpillFault();
  /** Number of external updates already reported. */
  #externalUpdatesSeen = 0;
  #hasWritten = false;
  /** Until this time, other writers are not searched for again. Monotonic. */
  #nextWriterCheckMs = Number.NEGATIVE_INFINITY;
  /** The other program that prevents writing, or reading the newest samples; "" if there is none. */
  #writerFault = "";
  /** Whether the last spill was written completely. */
  #isSpillComplete = false;
  /** Settles when no append is running. */
  #appending: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(options: RrdArchiveOptions) {
    const { stepS, archivesOf, directory, mode, random, daemon, clock, lowerCaseHosts, roomFault } = options;
    this.#options = options;
    const files = new FileSet(random, daemon, roomFault);
    const guard = (what: string | SeriesKey, work: () => void) => void this.#guard(what, work);
    this.#files = files;
    this.#hosts = new HostFiles({
      directory,
      files,
      stepS,
      archives: archivesOf(stepS),
      lowerCaseHosts,
      guard,
      onWritten: (fromS, toS) => {
        this.#coverage = widen(this.#coverage, { fromMs: fromS * 1_000, toMs: toS * 1_000 });
      },
    });
    this.#summaries = new SummaryFiles({ directory, files, stepS, archivesOf, guard });
    this.traits = rrdTraits(stepS * 1_000, mode);
    this.#gmetad = mode === "read" ? new GmetadWatch(directory, clock) : undefined;
    this.#coverage = this.#lookUpCoverage();
    this.#surveyAtMs = clock.monotonicMs() + COVERAGE_AGE_MAX_MS;
    // Checked now, so that it is reported before the first spill.
    if (mode === "write") this.#checkForWriters();
    else this.#checkForDaemon();
    if (this.#writerFault !== "") options.log.warn(this.#writerFault);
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
    this.#requireOnlyWriter();
    const { clock } = this.#options;
    this.#isSpillComplete = false;
    const newest = new NewestOfHosts(batches);
    let [tried, denied] = [0, 0];
    let turnMs = clock.monotonicMs();
    for (const batch of batches) {
      if (clock.monotonicMs() - turnMs > TURN_MS_MAX) {
        await sleep(clock, 0);
        this.#requireOpen();
        this.#requireOnlyWriter();
        turnMs = clock.monotonicMs();
      }
      if (!hasCurve(batch)) continue;
      const fault = this.#guard(batch.key, () => this.#hosts.append(batch, batch.series, newest));
      tried++;
      if (DENIED_CODES.includes(fault)) denied++;
      else if (fault === "") this.#hasWritten = true;
    }
    // After a file has been written, only single files can be affected, which must not block the others.
    if (tried > 0 && denied === tried && !this.#hasWritten) {
      throw new StorageError("storage-io", `cannot append, no file is writable: ${this.#fileFault.message}`);
    }
    await this.#written();
  }

  async resume(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    if (this.#options.mode === "write") this.#hosts.resume(batches.filter(hasCurve));
  }

  /** Repeats rarely sent values nearly up to the newest sample of their host, and writes the summaries. */
  async endSpill(summaries: readonly SummaryTable[]): Promise<void> {
    this.#requireOpen();
    if (this.#options.mode === "read") return;
    this.#requireOnlyWriter();
    this.#hosts.carry(this.#options.carrySteps ?? CARRY_STEPS);
    for (const table of summaries) this.#summaries.append(table);
    await this.#written();
    await this.#options.daemon?.endSpill();
    this.#noteExternalUpdates();
    this.#fileFault.endSpill();
    this.#externalFault.endSpill();
    this.#isSpillComplete = true;
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    this.#requireOpen();
    if (!(fromMs < toMs) || !areNames(key.cluster, key.host, key.metric)) return undefined;
    const path = this.#hosts.pathOf(key);
    const fromS = Math.max(0, fromMs / 1_000);
    const toS = Math.min(toMs / 1_000, Number.MAX_SAFE_INTEGER);
    const { daemon } = this.#options;
    try {
      if (daemon !== undefined && withRrdFile(path, "r", path, (file) => lastUpdateS(liveView(file))) < toS) {
        await daemon.flush(path);
      }
      return withRrdFile(path, "r", path, (file) => readSeries(file, fromS, toS));
    } catch (error) {
      if (!(error instanceof RrdError)) throw error;
      if (["ENOENT", "ENOTDIR"].includes(codeOf(error.cause))) return undefined;
      throw new StorageError("storage-corrupt", `cannot read: ${error.message}`);
    }
  }

  /** In mode read, it is updated once a minute, because gmetad keeps writing. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    const { mode, clock } = this.#options;
    const startMs = clock.monotonicMs();
    if (mode === "read" && startMs >= this.#surveyAtMs) {
      this.#coverage = this.#lookUpCoverage();
      this.#checkForDaemon();
      // This examines files, which takes long with many hosts and delays reads of history.
      const tookMs = clock.monotonicMs() - startMs;
      this.#surveyAtMs = startMs + Math.max(COVERAGE_AGE_MAX_MS, SURVEY_SHARE * tookMs);
    }
    return this.#coverage;
  }

  #lookUpCoverage(): Coverage | undefined {
    const { directory, mode, isOurs = mode === "write" } = this.#options;
    return (isOurs ? readCoverage(directory) : undefined) ?? surveyCoverage(directory);
  }

  /**
   * A running append fails at its next pause; its written samples are skipped when it is repeated. After a complete spill,
   * each file is extended to the newest sample of its host, for a gmetad that continues it. After an incomplete one, the
   * repeated values would take the place of samples that are not written yet.
   */
  async close(): Promise<void> {
    const isFirst = !this.#isClosed;
    this.#isClosed = true;
    this.#options.daemon?.close();
    await this.#appending;
    if (isFirst && this.#isSpillComplete && this.#options.daemon === undefined) this.#carryLast();
    this.#options.onClosed?.();
  }

  #carryLast(): void {
    const { clock, log } = this.#options;
    const untilMs = clock.monotonicMs() + LAST_CARRY_MS_MAX;
    try {
      this.#requireOnlyWriter();
      this.#hosts.carry(0, () => clock.monotonicMs() >= untilMs);
    } catch (error) {
      log.warn(`cannot extend the files to the newest samples of their hosts: ${messageOf(error)}`);
    }
  }

  health(): StoreHealth {
    this.#noteExternalUpdates();
    const { daemon, directory } = this.#options;
    const silentSinceS = this.#gmetad?.silentSinceS(daemon !== undefined || this.#writerFault !== "");
    const silence = silentSinceS
      ? `gmetad has stopped updating the RRD files in ${directory}: the newest value is from ${new Date(silentSinceS * 1_000).toISOString()}`
      : "";
    const messages = [
      silence,
      this.#writerFault,
      this.#fileFault.message,
      this.#externalFault.message,
      ...(daemon?.faults ?? []),
    ];
    return {
      store: "rrd",
      message: messages.filter((message) => message !== "").join("; "),
      counters: {
        files: this.#files.count,
        fileFaultsTotal: this.#faultCount,
        externalUpdatesTotal: this.#externalUpdatesSeen,
        // Absent while unknown.
        ...(this.#gmetad === undefined || silentSinceS !== undefined ? { gmetadSilent: silentSinceS ? 1 : 0 } : {}),
        ...daemon?.counters,
      },
    };
  }

  /**
   * Two concurrent writers damage files: rrdtool maps the state of a file into memory. If Grate changes it meanwhile,
   * rrdtool computes a negative number of steps and overwrites a whole archive (storage/rrd-ts/README.md).
   */
  #requireOnlyWriter(): void {
    this.#checkForWriters();
    if (this.#writerFault !== "") throw new StorageError("storage-locked", this.#writerFault);
  }

  #checkForWriters(): void {
    const { clock, writers, directory } = this.#options;
    if (writers === undefined || clock.monotonicMs() < this.#nextWriterCheckMs) return;
    const [other] = writers();
    this.#writerFault =
      other === undefined
        ? ""
        : `cannot write the RRD files in ${directory}: process ${other.pid} also writes there, ${other.why}; ` +
          `stop it, or use its files with "mode: read"`;
    if (other === undefined) this.#nextWriterCheckMs = clock.monotonicMs() + WRITER_CHECK_MS;
  }

  /** Without flushing through rrdcached, reads miss the newest minutes. */
  #checkForDaemon(): void {
    const { writers, daemon, directory } = this.#options;
    const holder = daemon === undefined ? writers?.().find(({ program }) => program === "rrdcached") : undefined;
    this.#writerFault =
      holder === undefined
        ? ""
        : `rrdcached (process ${holder.pid}) holds back updates of ${directory}: the newest minutes are missing there; ` +
          `set storage.rrd.rrdcached to its address`;
  }

  async #written(): Promise<void> {
    await this.#options.daemon?.send();
    if (this.#coverage !== undefined) writeCoverage(this.#options.directory, this.#coverage);
  }

  #noteExternalUpdates(): void {
    const count = this.#files.externalUpdateCount;
    if (count > this.#externalUpdatesSeen)
      this.#externalFault.report("another program also updates files in this directory");
    this.#externalUpdatesSeen = count;
  }

  /**
   * @param what the path or series that is affected by an error
   * @returns the system's error code; "" if there was no error, or another kind
   */
  #guard(what: string | SeriesKey, work: () => void): string {
    try {
      work();
      return "";
    } catch (error) {
      const cause = error instanceof RrdError ? error.cause : error;
      if (DISK_CODES.includes(codeOf(cause))) {
        throw new StorageError(diskCode(cause), `cannot append: ${messageOf(error)}`);
      }
      if (!(error instanceof RrdError) && codeOf(error) === "") throw error;
      const name = typeof what === "string" ? what : `${what.metric} of ${what.host}`;
      const message = `${name} is not stored: ${messageOf(error)}`;
      this.#fileFault.report(message);
      if (this.#faultCount++ < FAULTS_LOGGED_MAX) this.#options.log.warn(message);
      return codeOf(cause);
    }
  }

  #requireOpen(): void {
    if (this.#isClosed)
      throw new StorageError("storage-closed", `the RRD files in ${this.#options.directory} are closed`);
  }
}
