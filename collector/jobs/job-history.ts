import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import { isEnded, type JobFilter, type JobRecord } from "../../core/model/jobs/scheduler.js";
import { ERASED, type StoredJob } from "../../core/model/jobs/stored-job.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { hasNewEndInfo, isSameRun, markVanished, updateJobRecord } from "./follow-job.js";
import { matchesFilter } from "./job-filter.js";
import type { JobStore } from "./job-store.js";
import { createJobUseLookup, type JobUseLookup } from "./job-use.js";
import type { KnownJob, SchedulerView } from "./scheduler-state.js";

export interface JobHistoryOptions {
  readonly store: JobStore;
  /** How long finished jobs are retained, in ms. 0 disables retention. */
  readonly keepMs: number;
  /** Returns the current Ganglia data for all clusters. */
  readonly views: () => readonly ClusterView[];
  /** Names of the sources at startup; see setSources. */
  readonly sources: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface ErasedJobs {
  readonly jobs: number;
  /** Corrupt files that were moved aside and may still contain the user's name. */
  readonly damagedFiles: readonly string[];
}

/**
 * Number of consecutive reports that must omit a job before the job is considered ended. A single report may omit a job
 * that is changing state.
 */
const POLLS_MISSED_MAX = 2;
/** How often running jobs are stored. If the process is killed, at most this much usage data is lost. */
const STORE_INTERVAL_MS = 10 * 60_000;
/**
 * Maximum number of jobs to store per report, to avoid blocking for long. The remaining jobs are stored after
 * subsequent reports.
 */
const STORE_BATCH_MAX = 300;
const PRUNE_INTERVAL_MS = HOUR_MS;
/** Pause between deletion batches while there are more jobs to delete. */
const PRUNE_PAUSE_MS = 1_000;
/**
 * Maximum number of tracked jobs, each of which takes about 1 kB. Additional jobs are not recorded, and a warning is
 * logged.
 */
const TRACKED_JOBS_MAX = 200_000;
/**
 * Maximum number of finished jobs to keep in memory while the store is failing. Beyond this limit, the oldest jobs are
 * dropped and a warning is logged.
 */
const UNSTORED_JOBS_MAX = 20_000;

interface TrackedJob {
  job: StoredJob;
  /** Number of reports since the job was last listed. */
  missed: number;
  /** When the job was last stored, in epoch ms; 0 if it has changed since then. */
  storedMs: number;
}

/**
 * Tracks the running and finished jobs of all schedulers, including their host utilization. Running jobs are kept in
 * memory and stored periodically, so that little data is lost on a restart. If the store fails, finished jobs stay in
 * memory until it recovers.
 */
export class JobHistory implements Component {
  readonly #options: JobHistoryOptions;
  readonly #log: RateLimitedLog;
  /**
   * The runs of each job, keyed by toKey. Includes all active runs, as well as finished runs that have not been stored
   * yet.
   */
  readonly #tracked = new Map<string, TrackedJob[]>();
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(options: JobHistoryOptions) {
    this.#options = options;
    this.#log = createRateLimitedLog(options.logger, options.clock);
  }

  async start(): Promise<void> {
    const { store, keepMs, sources, clock } = this.#options;
    this.#isRunning = true;
    if (keepMs === 0) this.#tryStoreOperation("delete stored jobs", () => store.clear());
    for (const job of this.#tryStoreOperation("read stored jobs", () => store.running()) ?? []) {
      this.#add({ job, missed: 0, storedMs: clock.nowMs() });
    }
    this.setSources(sources);
    this.#prune();
  }

  async stop(): Promise<void> {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#timer?.cancel();
    for (const tracked of this.#listTracked()) tracked.storedMs = 0;
    this.#storeDueJobs(Number.POSITIVE_INFINITY);
    this.#options.store.close();
  }

  /**
   * Sets the configured sources. Jobs from any other source are marked as ended, because they are no longer being
   * reported.
   */
  setSources(names: readonly string[]): void {
    for (const tracked of this.#listTracked()) {
      if (!isEnded(tracked.job) && !names.includes(tracked.job.source)) markEnded(tracked);
    }
    this.#storeDueJobs(STORE_BATCH_MAX);
  }

  /**
   * Processes a report from a scheduler.
   * @param jobs all jobs in the report, including finished ones
   */
  report({ source, timeMs }: Pick<SchedulerView, "source" | "timeMs">, jobs: readonly KnownJob[]): void {
    const getUse = createJobUseLookup(this.#options.views(), timeMs);
    for (const reported of jobs) this.#track(reported, timeMs, getUse);
    for (const tracked of this.#listTracked()) {
      const { job } = tracked;
      if (job.source !== source || isEnded(job) || job.seenMs === timeMs) continue;
      if (++tracked.missed >= POLLS_MISSED_MAX) markEnded(tracked);
    }
    this.#storeDueJobs(STORE_BATCH_MAX);
  }

  /**
   * Returns the matching jobs from memory and from the store, in the requested order. Use it only for one job ID or one
   * user, which the store can look up at once.
   */
  find(filter: JobFilter): JobRecord[] {
    const { store } = this.#options;
    const inMemory = this.#findInMemory(filter);
    const read = () => (filter.state === "running" ? [] : store.ended(filter));
    const stored = this.#tryStoreOperation("read stored jobs", read) ?? [];
    return this.#merge(inMemory, stored, filter);
  }

  /** Like `find`, but for any filter. The store is searched in time slices. */
  async search(filter: JobFilter): Promise<JobRecord[]> {
    if (filter.state === "running") return this.find(filter);
    const inMemory = this.#findInMemory(filter);
    const stored = await this.#options.store.search(filter).catch((error: unknown) => {
      this.#log.warn("read stored jobs", { error: getErrorMessage(error) }, "cannot read stored jobs");
      return [];
    });
    return this.#merge(inMemory, stored, filter);
  }

  #merge(inMemory: readonly StoredJob[], stored: readonly StoredJob[], filter: JobFilter): JobRecord[] {
    // A job may have moved from memory to the store during a search.
    const toRunKey = (job: StoredJob) => `${toKey(job)}\0${job.startMs}`;
    const found = new Set(inMemory.map(toRunKey));
    const isInMemory = (job: StoredJob) =>
      found.has(toRunKey(job)) || this.#getRuns(job).some((run) => run.job.startMs === job.startMs);
    const getDuration = ({ startMs, endMs }: StoredJob) => (filter.order === "longest" ? endMs - startMs : 0);
    return [...inMemory, ...stored.filter((job) => !isInMemory(job))]
      .sort((a, b) => getDuration(b) - getDuration(a) || b.startMs - a.startMs || (a.id < b.id ? 1 : -1))
      .slice(0, filter.limit)
      .map(toRecord);
  }

  /** Counts the matching running jobs, ignoring the filter's limit. */
  countRunning(filter: JobFilter): number {
    return filter.state === "ended" ? 0 : this.#findInMemory({ ...filter, state: "running" }).length;
  }

  /**
   * Permanently removes a user's name, account and job names from all records. Jobs that start later are recorded as
   * usual.
   * @throws Rejection if the store cannot be written
   */
  async eraseUser(user: string): Promise<ErasedJobs> {
    const { store } = this.#options;
    const tracked = this.#listTracked().filter(({ job }) => job.user === user);
    const erased = tracked.map(({ job }) => ({ ...job, user: ERASED, account: ERASED, name: ERASED }));
    try {
      if (this.#options.keepMs > 0) store.save(erased);
      tracked.forEach((run, i) => {
        run.job = erased[i] ?? run.job;
      });
      const stored = await store.eraseUser(user);
      return { ...stored, jobs: stored.jobs + tracked.length };
    } catch (error) {
      throw new Rejection(
        "unavailable",
        `some records could not be erased; fix the problem and try again: ${getErrorMessage(error)}`,
      );
    }
  }

  #track(reported: KnownJob, timeMs: number, getUse: JobUseLookup): void {
    const runs = this.#getRuns(reported);
    const tracked = runs.find(({ job }) => isSameRun(job, reported));
    if (tracked === undefined && !this.#isWorthRecording(reported, timeMs)) return;
    const known = tracked?.job ?? this.#findStoredRun(reported);
    if (known !== undefined && isEnded(reported) && !hasNewEndInfo(known, reported)) return;
    const job = updateJobRecord(known, reported, timeMs, getUse);
    if (tracked === undefined) {
      // The job was requeued, so its previous run has ended.
      for (const run of runs) if (!isEnded(run.job) && run.job.startMs < job.startMs) markEnded(run);
      this.#add({ job, missed: 0, storedMs: 0 });
    } else {
      if (job.state !== tracked.job.state) tracked.storedMs = 0;
      tracked.job = job;
      tracked.missed = 0;
    }
  }

  #findInMemory(filter: JobFilter): StoredJob[] {
    return this.#listTracked()
      .map(({ job }) => job)
      .filter((job) => matchesFilter(job, filter));
  }

  #findStoredRun(reported: KnownJob): StoredJob | undefined {
    const read = () => this.#options.store.get(reported, reported.endMs || Number.MAX_SAFE_INTEGER);
    const stored = this.#tryStoreOperation("read stored jobs", read);
    return stored !== undefined && isSameRun(stored, reported) ? stored : undefined;
  }

  #listTracked(): TrackedJob[] {
    return [...this.#tracked.values()].flat();
  }

  #getRuns(job: Pick<JobRecord, "source" | "id">): readonly TrackedJob[] {
    return this.#tracked.get(toKey(job)) ?? [];
  }

  #add(tracked: TrackedJob): void {
    this.#tracked.set(toKey(tracked.job), [...this.#getRuns(tracked.job), tracked]);
  }

  #remove(tracked: TrackedJob): void {
    const others = this.#getRuns(tracked.job).filter((run) => run !== tracked);
    if (others.length === 0) this.#tracked.delete(toKey(tracked.job));
    else this.#tracked.set(toKey(tracked.job), others);
  }

  #isWorthRecording({ startMs, endMs, nodes, state }: KnownJob, timeMs: number): boolean {
    // The job was cancelled while still in the queue.
    if (startMs === 0 && nodes.length === 0) return false;
    if (isEnded({ state }) && (endMs || timeMs) <= timeMs - this.#options.keepMs) return false;
    if (this.#tracked.size < TRACKED_JOBS_MAX) return true;
    this.#log.warn("many", { jobs: TRACKED_JOBS_MAX }, "too many concurrent jobs: additional jobs are not recorded");
    return false;
  }

  /**
   * Stores changed jobs first, followed by jobs that were last stored at least STORE_INTERVAL_MS ago.
   * @param max the maximum number of jobs to store
   */
  #storeDueJobs(max: number): void {
    const { keepMs, clock } = this.#options;
    const nowMs = clock.nowMs();
    const all = this.#listTracked().filter(({ job }) => keepMs > 0 || isEnded(job));
    const changedJobs = all.filter(({ storedMs }) => storedMs === 0);
    const staleJobs = all.filter(({ storedMs }) => storedMs !== 0 && Math.abs(nowMs - storedMs) >= STORE_INTERVAL_MS);
    const due = [...changedJobs, ...staleJobs].slice(0, max);
    if (due.length === 0) return;
    if (!this.#save(due.map(({ job }) => job))) {
      this.#limitUnstoredJobs();
      return;
    }
    for (const tracked of due) {
      tracked.storedMs = nowMs;
      if (isEnded(tracked.job)) this.#remove(tracked);
    }
  }

  #save(jobs: readonly StoredJob[]): boolean {
    const { store, keepMs } = this.#options;
    const save = () => {
      store.save(jobs);
      return true;
    };
    return keepMs === 0 || this.#tryStoreOperation("store jobs", save) === true;
  }

  #limitUnstoredJobs(): void {
    const ended = this.#listTracked().filter(({ job }) => isEnded(job));
    const lost = ended.slice(0, Math.max(0, ended.length - UNSTORED_JOBS_MAX));
    for (const tracked of lost) this.#remove(tracked);
    if (lost.length > 0) this.#log.warn("lost", { jobs: lost.length }, "dropped finished jobs that cannot be stored");
  }

  /** Deletes old jobs in small batches. */
  #prune(): void {
    const { store, keepMs, clock } = this.#options;
    const hasMore = this.#tryStoreOperation("delete old jobs", () => store.forget(clock.nowMs() - keepMs)) ?? false;
    this.#timer = clock.setTimer(() => this.#prune(), hasMore ? PRUNE_PAUSE_MS : PRUNE_INTERVAL_MS);
  }

  /** Runs a store operation. If it fails, logs the error and returns undefined. */
  #tryStoreOperation<T>(operation: string, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      this.#log.warn(operation, { error: getErrorMessage(error) }, `cannot ${operation}`);
      return undefined;
    }
  }
}

function markEnded(tracked: TrackedJob): void {
  tracked.job = markVanished(tracked.job);
  tracked.storedMs = 0;
}

function toRecord({ usedCounts: _, seenMs: __, number: ___, ...record }: StoredJob): JobRecord {
  // Round to four decimal places, which is sufficient precision.
  const usedShares = record.usedShares.map((fraction) => (fraction === null ? null : Math.round(fraction * 1e4) / 1e4));
  return { ...record, usedShares };
}

/** Builds a job's map key. NUL is a safe separator because names never contain it. */
const toKey = ({ source, id }: Pick<JobRecord, "source" | "id">) => `${source}\0${id}`;
