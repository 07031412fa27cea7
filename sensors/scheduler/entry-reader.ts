import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { findNameProblem, quoteName } from "../../core/model/hosts/names.js";
import type { WaitingJobs } from "../../core/model/jobs/scheduler.js";

/** Maximum number of entries of each kind. */
const ENTRIES_MAX = 100_000;
const TEXT_LENGTH_MAX = 200;
const WARNING_LENGTH_MAX = 300;

/**
 * Reads lists of nodes and jobs from external programs. Invalid entries are skipped and counted without affecting the
 * valid entries.
 */
export class EntryReader {
  /** Counts the waiting jobs, which are not stored individually. */
  readonly waiting = new WaitingCounter();
  readonly #problems: string[] = [];

  /**
   * Converts up to `max` entries, skipping invalid ones.
   * @param kind a singular noun for the warning, such as "node"
   * @param read converts one entry; returns undefined if the entry does not belong in the list, such as a waiting job,
   *   and throws if it is invalid
   */
  readAll<E, T>(kind: string, entries: Iterable<E>, read: (entry: E) => T | undefined, max = ENTRIES_MAX): T[] {
    const values: T[] = [];
    let [invalidCount, firstError] = [0, ""];
    for (const entry of entries) {
      if (values.length === max) {
        this.#problems.push(`more than ${max} ${kind}s: the rest were skipped`);
        break;
      }
      try {
        const value = read(entry);
        if (value !== undefined) values.push(value);
      } catch (error) {
        if (invalidCount++ === 0) firstError = getErrorMessage(error);
      }
    }
    if (invalidCount > 0)
      this.#problems.push(
        invalidCount === 1
          ? `1 ${kind} skipped: ${firstError}`
          : `${invalidCount} ${kind}s skipped; first error: ${firstError}`,
      );
    return values;
  }

  /** A one-line, user-facing summary of the skipped entries; "" if nothing was skipped. */
  get warning(): string {
    return printable(this.#problems.join("; "), WARNING_LENGTH_MAX);
  }
}

/**
 * Validates a node name or job id, and returns a copy of it.
 * @throws Error if it is invalid
 */
export function validateName(kind: string, name: string): string {
  const problem = findNameProblem(name);
  if (problem !== undefined) throw new Error(`${kind} ${quoteName(name)}: ${problem}`);
  return copyString(name);
}

/** Converts free text to a single printable line of limited length. */
export const toDisplayText = (text: string) => copyString(printable(text.trim(), TEXT_LENGTH_MAX));

/**
 * Minimum length at which V8 stores a substring as a reference to the original string. Unless such names are copied, a
 * single name can retain 20 MB of command output for as long as its job is tracked.
 */
const REFERENCE_LENGTH_MIN = 13;
const copyString = (text: string) => (text.length < REFERENCE_LENGTH_MIN ? text : Buffer.from(text).toString());

/** Maximum number of distinct wait reasons to track. Jobs with additional reasons still count toward the total. */
const REASONS_MAX = 1_000;
const LISTED_REASONS_MAX = 5;

/** Counts waiting jobs by reason, without storing the jobs. */
export class WaitingCounter {
  /** Number of waiting jobs that could start immediately; see WaitingJobs. */
  startable: number | undefined;
  #count = 0;
  readonly #reasons = new Map<string, number>();

  /**
   * Counts jobs that are waiting for the given reason.
   * @param reason the scheduler's own wording, printable characters only; may be empty
   * @param count number of jobs; a job array may be a single entry
   */
  add(reason: string, count = 1): void {
    this.#count += count;
    if (reason === "" || (this.#reasons.size >= REASONS_MAX && !this.#reasons.has(reason))) return;
    this.#reasons.set(reason, (this.#reasons.get(reason) ?? 0) + count);
  }

  get all(): WaitingJobs {
    const reasons = Array.from(this.#reasons, ([reason, count]) => ({ reason, count }));
    const { startable } = this;
    return {
      count: this.#count,
      ...(startable !== undefined && { startable }),
      reasons: reasons.sort((a, b) => b.count - a.count).slice(0, LISTED_REASONS_MAX),
    };
  }
}

/**
 * Counts the tasks in a Slurm or Grid Engine task list, such as "3", "1-9" or "1-9:2,12". Returns 1 for any other
 * input.
 */
export function countTasks(list: string): number {
  if (list === "") return 1;
  let count = 0;
  for (const range of list.split(",")) {
    const [, firstError, last = firstError, step = 1] = /^(\d{1,9})(?:-(\d{1,9})(?::(\d{1,9}))?)?$/.exec(range) ?? [];
    count += Math.max(0, Math.floor((Number(last) - Number(firstError)) / Math.max(1, Number(step))) + 1) || 0;
  }
  return Math.max(1, count);
}

/**
 * Parses timestamps from PBS and Grid Engine, whose commands run with TZ=UTC.
 * @param text epoch seconds, "Wed Mar 17 20:36:48 2021" or "2021-03-17T20:36:48.123"
 * @returns epoch ms; 0 if unknown
 */
export function parseTimeMs(text: string): number {
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text) * 1_000;
  const hasZone = /(?:Z|[+-]\d\d:?\d\d)$/.test(text);
  const timeMs = Date.parse(hasZone ? text : /^\d{4}-/.test(text) ? `${text}Z` : `${text} UTC`);
  return Number.isNaN(timeMs) ? 0 : timeMs;
}

/**
 * Parses a duration such as "336:00:00", "10:00" or a number of seconds.
 * @returns ms; 0 if it is not a duration, such as INFINITY
 */
export function parseSchedulerDurationMs(text: string): number {
  if (!/^\d+(?::\d+){0,3}$/.test(text)) return 0;
  const parts = text.split(":").map(Number);
  // If there are four parts, the first is the number of days.
  const days = parts.length === 4 ? (parts.shift() as number) : 0;
  return (days * 86_400 + parts.reduce((sum, part) => sum * 60 + part, 0)) * 1_000;
}
