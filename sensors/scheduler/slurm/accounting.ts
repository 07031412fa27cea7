import type { Clock } from "../../../core/base/clock.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import type { RunCommand } from "../reader.js";
import { parseJobs } from "./job-lines.js";
import { createAccountingQuery } from "./job-queries.js";

/** Delay before the first query, so that a collector in a restart loop does not query the database on every start. */
const INITIAL_DELAY_MS = MINUTE_MS;
const INTERVAL_MS = 5 * MINUTE_MS;
/** Maximum fraction of the time that the database may spend on these queries. */
const BUSY_FRACTION_MAX = 1 / 60;
const BACKOFF_MS_MAX = HOUR_MS;
/**
 * Retry interval if accounting is disabled. The interval is long because enabling accounting requires a change to
 * Slurm's configuration.
 */
const DISABLED_RETRY_MS = 24 * HOUR_MS;
const DISABLED_MESSAGE = /accounting storage is disabled/i;

/** Maximum time range of one query. After a longer gap, such as overnight, it takes several queries to catch up. */
const WINDOW_MS_MAX = 6 * HOUR_MS;
const WINDOW_MS_MIN = 30 * MINUTE_MS;
/**
 * Overlap between consecutive queries, because the controller may report the end of a job to the database with some
 * delay.
 */
const OVERLAP_MS = 10 * MINUTE_MS;

/**
 * Queries Slurm's accounting database for finished jobs, in consecutive windows of end times. The database serves the
 * whole site, so it is queried infrequently. Jobs that ended in the last few minutes are also available from the
 * controller.
 */
export class Accounting {
  /** A user-facing description of the problem; "" if accounting is responding or is disabled. */
  warning = "";
  readonly #runCommand: RunCommand;
  readonly #clock: Clock;
  /** All jobs that ended before this time (epoch ms) have been fetched. */
  #coveredUntilMs: number;
  #windowMs = WINDOW_MS_MAX;
  /** When the next query is due, in monotonic ms. */
  #nextMs: number;
  #pauseMs = INTERVAL_MS;
  #isBusy = false;
  #foundJobs: readonly Job[] = [];

  constructor(runCommand: RunCommand, clock: Clock) {
    this.#runCommand = runCommand;
    this.#clock = clock;
    this.#coveredUntilMs = clock.nowMs() - WINDOW_MS_MAX;
    this.#nextMs = clock.monotonicMs() + INITIAL_DELAY_MS;
  }

  /**
   * Returns the jobs that were found since the last call. It never blocks, but starts a query in the background if one
   * is due.
   */
  takeEndedJobs(signal: AbortSignal): readonly Job[] {
    const found = this.#foundJobs;
    this.#foundJobs = [];
    if (!this.#isBusy && this.#clock.monotonicMs() >= this.#nextMs) void this.#check(signal);
    return found;
  }

  /** Runs one query and schedules the next. Never rejects. */
  async #check(signal: AbortSignal): Promise<void> {
    const startedMs = this.#clock.monotonicMs();
    this.#isBusy = true;
    try {
      await this.#queryWindow(signal);
      this.#pauseMs = Math.max(INTERVAL_MS, (this.#clock.monotonicMs() - startedMs) / BUSY_FRACTION_MAX);
      this.#windowMs = Math.min(WINDOW_MS_MAX, 2 * this.#windowMs);
    } catch (error) {
      this.#handleFailure(getErrorMessage(error));
    }
    this.#isBusy = false;
    this.#nextMs = this.#clock.monotonicMs() + this.#pauseMs;
  }

  async #queryWindow(signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.nowMs();
    // The clock may have been set back.
    const fromMs = Math.min(this.#coveredUntilMs, nowMs) - OVERLAP_MS;
    const toMs = Math.min(nowMs, fromMs + OVERLAP_MS + this.#windowMs);
    const query = createAccountingQuery(fromMs, toMs);
    const entries = new EntryReader();
    const jobs = parseJobs(await this.#runCommand(query.argv, signal), query, entries);
    this.#foundJobs = [...this.#foundJobs, ...jobs];
    this.#coveredUntilMs = toMs;
    this.warning = entries.warning;
  }

  #handleFailure(message: string): void {
    const isDisabled = DISABLED_MESSAGE.test(message);
    this.warning = isDisabled ? "" : `falling back to squeue for finished jobs: ${message}`;
    this.#pauseMs = isDisabled ? DISABLED_RETRY_MS : Math.min(BACKOFF_MS_MAX, 2 * this.#pauseMs);
    this.#windowMs = Math.max(WINDOW_MS_MIN, this.#windowMs / 2);
  }
}
