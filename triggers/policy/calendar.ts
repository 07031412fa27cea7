/** Recurring periods in an IANA time zone, such as nine hours starting at "0 22 * * *". */
import { Cron } from "croner";

export interface Recurrence {
  /** Start times, as a five-field crontab(5) expression. */
  readonly at: string;
  readonly durationMs: number;
  readonly timezone: string;
}

/**
 * A schedule of recurring periods. A period that would start in the hour skipped by daylight saving time starts an hour
 * later. A period that starts in the repeated hour occurs only once.
 */
export class Calendar {
  readonly #cron: Cron;
  readonly #durationMs: number;

  /**
   * Parses the schedule.
   * @throws if `at` is invalid or the time zone is unknown
   */
  constructor({ at, durationMs, timezone }: Recurrence) {
    this.#cron = new Cron(at, { timezone, paused: true, mode: "5-part" });
    this.#durationMs = durationMs;
  }

  /**
   * Returns the end of the period that contains the given time (start inclusive, end exclusive), or undefined if there
   * is none.
   */
  getPeriodEndMs(timeMs: number): number | undefined {
    const period = this.findPeriod(timeMs);
    return period !== undefined && period.fromMs <= timeMs ? period.untilMs : undefined;
  }

  /**
   * Returns the period that contains the given time, falling back to the next period. Returns undefined if neither
   * exists.
   */
  findPeriod(timeMs: number): { readonly fromMs: number; readonly untilMs: number } | undefined {
    const fromMs = this.getNextStartMs(timeMs - this.#durationMs);
    return fromMs === undefined ? undefined : { fromMs, untilMs: fromMs + this.#durationMs };
  }

  /** Returns the start of the first period after the given time, or undefined if there is none. */
  getNextStartMs(afterMs: number): number | undefined {
    return this.#cron.nextRun(new Date(afterMs))?.getTime();
  }
}
