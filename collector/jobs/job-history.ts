/**
 * Jobs of all schedulers: running ones, with how well they use their hosts, and ended ones. Running jobs are kept in memory and
 * stored from time to time, so that a restart loses little. If the store fails, ended jobs wait in memory until it works again.
 */

import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import { ERASED, type KeptJob } from "../../core/model/jobs/kept-job.js";
import { isEnded, type JobQuestion, type JobRecord } from "../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { followJob, isNewEnd, isSameRun, vanishedJob } from "./follow-job.js";
import { isAskedFor } from "./job-filter.js";
import type { JobStore } from "./job-store.js";
import { type JobUseOf, jobUseOf } from "./job-use.js";
import type { KnownJob, SchedulerView } from "./scheduler-state.js";

export interface JobHistoryOptions {
  readonly store: JobStore;
  /** How long jobs that ended are kept, ms; 0: not at all. */
  readonly keepMs: number;
  /** Ganglia's current values. */
  readonly views: () => readonly ClusterView[];
  /** Names of the sources at the start, see setSources. */
  readonly sources: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface ErasedJobs {
  readonly jobs: number;
  /** Damaged files that were moved aside and may still contain the name. */
  readonly damagedFiles: readonly string[];
}

/** A single report may miss a job that is just changing; after two, the job has ended. */
const POLLS_MISSED_MAX = 2;
/** If the process is killed, at most this much of the usage data of running jobs is lost. */
const STORE_EVERY_MS = 10 * 60_000;
/** With each report, so that nobody waits for long; the rest follows with the next ones. */
const STORED_AT_ONCE_MAX = 300;
const TIDY_EVERY_MS = HOUR_MS;
/** While there is more to delete. */
const TIDY_PAUSE_MS = 1_000;
/** Further jobs are not recorded, with a warning in the log. Each takes about 1 kB. */
const FOLLOWED_MAX = 200_000;
/** Ended jobs that cannot be stored. Beyond this, the oldest are lost, with a warning in the log. */
const WAITING_MAX = 20_000;

interface Followed {
  job: KeptJob;
  /** Reports since the last one that listed it. */
  missed: number;
  /** Epoch ms; 0 if it has changed since. */
  storedMs: number;
}

export class JobHistory implements Component {
  readonly #options: JobHistoryOptions;
  readonly #log: RateLimitedLog;
  /** By keyOf, the runs of each job: all running ones, and ended ones that are not stored yet. */
  readonly #followed = new Map<string, Followed[]>();
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(options: JobHistoryOptions) {
    this.#options = options;
    this.#log = rateLimited(options.logger, options.clock);
  }

  async start(): Promise<void> {
    const { store, keepMs, sources, clock } = this.#options;
    this.#isRunning = true;
    if (keepMs === 0) this.#try("delete stored jobs", () => store.clear());
    for (const job of this.#try("read stored jobs", () => store.running()) ?? []) {
      this.#add({ job, missed: 0, storedMs: clock.nowMs() });
    }
    this.setSources(sources);
    this.#tidy();
  }

  async stop(): Promise<void> {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#timer?.cancel();
    for (const followed of this.#all()) followed.storedMs = 0;
    this.#store(Number.POSITIVE_INFINITY);
    this.#options.store.close();
  }

  /** The configured sources; jobs of other sources have ended, because nothing reports them any more. */
  setSources(names: readonly string[]): void {
    for (const followed of this.#all()) {
      if (!isEnded(followed.job) && !names.includes(followed.job.source)) end(followed);
    }
    this.#store(STORED_AT_ONCE_MAX);
  }

  /** Takes in a report from a scheduler. @param jobs all of its jobs, including ended ones */
  report({ source, timeMs }: Pick<SchedulerView, "source" | "timeMs">, jobs: readonly KnownJob[]): void {
    const useOf = jobUseOf(this.#options.views(), timeMs);
    for (const said of jobs) this.#follow(said, timeMs, useOf);
    for (const followed of this.#all()) {
      const { job } = followed;
      if (job.source !== source || isEnded(job) || job.seenMs === timeMs) continue;
      if (++followed.missed >= POLLS_MISSED_MAX) end(followed);
    }
    this.#store(STORED_AT_ONCE_MAX);
  }

  /** @returns in the requested order */
  find(question: JobQuestion): JobRecord[] {
    const { store } = this.#options;
    const held = this.#held(question);
    const read = () => (question.state === "running" ? [] : store.ended(question));
    const stored = this.#try("read stored jobs", read) ?? [];
    const isHeld = (job: KeptJob) => this.#runsOf(job).some((one) => one.job.startMs === job.startMs);
    const lengthOf = ({ startMs, endMs }: KeptJob) => (question.order === "longest" ? endMs - startMs : 0);
    return [...held, ...stored.filter((job) => !isHeld(job))]
      .sort((a, b) => lengthOf(b) - lengthOf(a) || b.startMs - a.startMs || (a.id < b.id ? 1 : -1))
      .slice(0, question.limit)
      .map(recordOf);
  }

  /** @returns how many running jobs match, regardless of the limit */
  countRunning(question: JobQuestion): number {
    return question.state === "ended" ? 0 : this.#held({ ...question, state: "running" }).length;
  }

  /**
   * Permanently removes a user's name, account and job names from all records. Jobs that begin later are recorded as usual.
   * @throws Rejection if the store cannot be written
   */
  eraseUser(user: string): ErasedJobs {
    const { store } = this.#options;
    const followed = this.#all().filter(({ job }) => job.user === user);
    const erased = followed.map(({ job }) => ({ ...job, user: ERASED, account: ERASED, name: ERASED }));
    try {
      if (this.#options.keepMs > 0) store.save(erased);
      const stored = store.eraseUser(user);
      followed.forEach((one, i) => {
        one.job = erased[i] ?? one.job;
      });
      return { ...stored, jobs: stored.jobs + followed.length };
    } catch (error) {
      throw new Rejection("unavailable", `not everything was erased; solve this and try again: ${messageOf(error)}`);
    }
  }

  #follow(said: KnownJob, timeMs: number, useOf: JobUseOf): void {
    const runs = this.#runsOf(said);
    const followed = runs.find(({ job }) => isSameRun(job, said));
    if (followed === undefined && !this.#isWorthRecording(said, timeMs)) return;
    const known = followed?.job ?? this.#storedRun(said);
    if (known !== undefined && isEnded(said) && !isNewEnd(known, said)) return;
    const job = followJob(known, said, timeMs, useOf);
    if (followed === undefined) {
      // The job was requeued, so its previous run is over.
      for (const one of runs) if (!isEnded(one.job) && one.job.startMs < job.startMs) end(one);
      this.#add({ job, missed: 0, storedMs: 0 });
    } else {
      if (job.state !== followed.job.state) followed.storedMs = 0;
      followed.job = job;
      followed.missed = 0;
    }
  }

  #held(question: JobQuestion): KeptJob[] {
    return this.#all()
      .map(({ job }) => job)
      .filter((job) => isAskedFor(job, question));
  }

  #storedRun(said: KnownJob): KeptJob | undefined {
    const read = () => this.#options.store.get(said, said.endMs || Number.MAX_SAFE_INTEGER);
    const stored = this.#try("read stored jobs", read);
    return stored !== undefined && isSameRun(stored, said) ? stored : undefined;
  }

  #all(): Followed[] {
    return [...this.#followed.values()].flat();
  }

  #runsOf(job: Pick<JobRecord, "source" | "id">): readonly Followed[] {
    return this.#followed.get(keyOf(job)) ?? [];
  }

  #add(followed: Followed): void {
    this.#followed.set(keyOf(followed.job), [...this.#runsOf(followed.job), followed]);
  }

  #remove(followed: Followed): void {
    const others = this.#runsOf(followed.job).filter((one) => one !== followed);
    if (others.length === 0) this.#followed.delete(keyOf(followed.job));
    else this.#followed.set(keyOf(followed.job), others);
  }

  #isWorthRecording({ startMs, endMs, nodes, state }: KnownJob, timeMs: number): boolean {
    // Cancelled while it waited in the queue.
    if (startMs === 0 && nodes.length === 0) return false;
    if (isEnded({ state }) && (endMs || timeMs) <= timeMs - this.#options.keepMs) return false;
    if (this.#followed.size < FOLLOWED_MAX) return true;
    this.#log.warn("many", { jobs: FOLLOWED_MAX }, "too many jobs at once: further ones are not recorded");
    return false;
  }

  /** Stores changed jobs first, then those that have not been stored for a long time. @param most at most this many */
  #store(most: number): void {
    const { keepMs, clock } = this.#options;
    const nowMs = clock.nowMs();
    const all = this.#all().filter(({ job }) => keepMs > 0 || isEnded(job));
    const changed = all.filter(({ storedMs }) => storedMs === 0);
    const old = all.filter(({ storedMs }) => storedMs !== 0 && Math.abs(nowMs - storedMs) >= STORE_EVERY_MS);
    const due = [...changed, ...old].slice(0, most);
    if (due.length === 0) return;
    if (!this.#save(due.map(({ job }) => job))) {
      this.#limitWaiting();
      return;
    }
    for (const followed of due) {
      followed.storedMs = nowMs;
      if (isEnded(followed.job)) this.#remove(followed);
    }
  }

  #save(jobs: readonly KeptJob[]): boolean {
    const { store, keepMs } = this.#options;
    const save = () => {
      store.save(jobs);
      return true;
    };
    return keepMs === 0 || this.#try("store jobs", save) === true;
  }

  #limitWaiting(): void {
    const ended = this.#all().filter(({ job }) => isEnded(job));
    const lost = ended.slice(0, Math.max(0, ended.length - WAITING_MAX));
    for (const followed of lost) this.#remove(followed);
    if (lost.length > 0)
      this.#log.warn("lost", { jobs: lost.length }, "jobs that ended are lost: they cannot be stored");
  }

  /** Deletes old jobs, a few at a time. */
  #tidy(): void {
    const { store, keepMs, clock } = this.#options;
    const isMore = this.#try("delete old jobs", () => store.forget(clock.nowMs() - keepMs)) ?? false;
    this.#timer = clock.setTimer(() => this.#tidy(), isMore ? TIDY_PAUSE_MS : TIDY_EVERY_MS);
  }

  /** Logs errors. @returns undefined after an error */
  #try<T>(what: string, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      this.#log.warn(what, { error: messageOf(error) }, `cannot ${what}`);
      return undefined;
    }
  }
}

function end(followed: Followed): void {
  followed.job = vanishedJob(followed.job);
  followed.storedMs = 0;
}

function recordOf({ usedCounts: _, seenMs: __, number: ___, ...record }: KeptJob): JobRecord {
  // Nobody needs more than four digits.
  const usedShares = record.usedShares.map((share) => (share === null ? null : Math.round(share * 1e4) / 1e4));
  return { ...record, usedShares };
}

/** Names never contain a NUL. */
const keyOf = ({ source, id }: Pick<JobRecord, "source" | "id">) => `${source}\0${id}`;
