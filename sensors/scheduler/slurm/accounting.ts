/**
 * Queries Slurm's accounting for jobs that ended, one window of end times after another. Its database serves the whole site and
 * is rarely queried: the controller also knows which jobs ended in the last few minutes.
 */
import type { Clock } from "../../../core/base/clock.js";
import { messageOf } from "../../../core/base/errors.js";
import type { Job } from "../../../core/model/jobs/scheduler.js";
import { HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { EntryReader } from "../entry-reader.js";
import type { Ask } from "../reader.js";
import { parseJobs } from "./job-lines.js";
import { accountingQuestion } from "./job-queries.js";

/** Delay of the first query, so that a collector that is restarted again and again does not query each time. */
const FIRST_MS = MINUTE_MS;
const EVERY_MS = 5 * MINUTE_MS;
/** The database is kept busy for at most this share of the time. */
const BUSY_SHARE = 1 / 60;
const FAILING_MS_MAX = HOUR_MS;
/** Only a change in Slurm's configuration would help. */
const DISABLED_MS = 24 * HOUR_MS;
const DISABLED = /accounting storage is disabled/i;

/** After a longer gap, such as a night, several queries catch up. */
const WINDOW_MS_MAX = 6 * HOUR_MS;
const WINDOW_MS_MIN = 30 * MINUTE_MS;
/** The controller may report the end of a job to the database with some delay. */
const OVERLAP_MS = 10 * MINUTE_MS;

export class Accounting {
  /** What is wrong, for users; "" while accounting answers, or if it is disabled. */
  warning = "";
  readonly #ask: Ask;
  readonly #clock: Clock;
  /** All jobs that ended before this time are known, epoch ms. */
  #answeredMs: number;
  #windowMs = WINDOW_MS_MAX;
  /** Monotonic. */
  #nextMs: number;
  #pauseMs = EVERY_MS;
  #isBusy = false;
  #found: readonly Job[] = [];

  constructor(ask: Ask, clock: Clock) {
    this.#ask = ask;
    this.#clock = clock;
    this.#answeredMs = clock.nowMs() - WINDOW_MS_MAX;
    this.#nextMs = clock.monotonicMs() + FIRST_MS;
  }

  /**
   * Never waits: starts a query in the background if it is time.
   * @returns jobs found by earlier queries, each once
   */
  take(signal: AbortSignal): readonly Job[] {
    const found = this.#found;
    this.#found = [];
    if (!this.#isBusy && this.#clock.monotonicMs() >= this.#nextMs) void this.#check(signal);
    return found;
  }

  /** Never rejects. */
  async #check(signal: AbortSignal): Promise<void> {
    const startedMs = this.#clock.monotonicMs();
    this.#isBusy = true;
    try {
      await this.#askForWindow(signal);
      this.#pauseMs = Math.max(EVERY_MS, (this.#clock.monotonicMs() - startedMs) / BUSY_SHARE);
      this.#windowMs = Math.min(WINDOW_MS_MAX, 2 * this.#windowMs);
    } catch (error) {
      this.#failed(messageOf(error));
    }
    this.#isBusy = false;
    this.#nextMs = this.#clock.monotonicMs() + this.#pauseMs;
  }

  async #askForWindow(signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.nowMs();
    // The clock may have been set back.
    const fromMs = Math.min(this.#answeredMs, nowMs) - OVERLAP_MS;
    const toMs = Math.min(nowMs, fromMs + OVERLAP_MS + this.#windowMs);
    const question = accountingQuestion(fromMs, toMs);
    const entries = new EntryReader();
    const jobs = parseJobs(await this.#ask(question.argv, signal), question, entries);
    this.#found = [...this.#found, ...jobs];
    this.#answeredMs = toMs;
    this.warning = entries.warning;
  }

  #failed(message: string): void {
    const isDisabled = DISABLED.test(message);
    this.warning = isDisabled ? "" : `ended jobs are known only from squeue: ${message}`;
    this.#pauseMs = isDisabled ? DISABLED_MS : Math.min(FAILING_MS_MAX, 2 * this.#pauseMs);
    this.#windowMs = Math.max(WINDOW_MS_MIN, this.#windowMs / 2);
  }
}
