/** Reads lists of nodes and jobs that others wrote. A bad entry is skipped and counted; the others are not affected. */
import { messageOf } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { nameFault, quoteName } from "../../core/model/hosts/names.js";
import type { WaitingJobs } from "../../core/model/jobs/scheduler.js";

/** Limit for each kind of entry. */
const ENTRIES_MAX = 100_000;
const TEXT_LENGTH_MAX = 200;
const WARNING_LENGTH_MAX = 300;

export class EntryReader {
  /** Waiting jobs are only counted. */
  readonly waiting = new WaitingCount();
  readonly #faults: string[] = [];

  /**
   * @param kind singular, for the warning: "node"
   * @param read returns undefined for an entry that does not belong in the list, such as a job that waits; throws for a bad one
   */
  all<E, T>(kind: string, entries: Iterable<E>, read: (entry: E) => T | undefined, max = ENTRIES_MAX): T[] {
    const found: T[] = [];
    let [bad, first] = [0, ""];
    for (const entry of entries) {
      if (found.length === max) {
        this.#faults.push(`more than ${max} ${kind}s: the rest was skipped`);
        break;
      }
      try {
        const value = read(entry);
        if (value !== undefined) found.push(value);
      } catch (error) {
        if (bad++ === 0) first = messageOf(error);
      }
    }
    if (bad > 0)
      this.#faults.push(bad === 1 ? `1 ${kind} skipped: ${first}` : `${bad} ${kind}s skipped, first: ${first}`);
    return found;
  }

  /** One line for users; "" if nothing was skipped. */
  get warning(): string {
    return printable(this.#faults.join("; "), WARNING_LENGTH_MAX);
  }
}

/** @throws if it cannot be the name of a node or the id of a job */
export function checkedName(kind: string, name: string): string {
  const fault = nameFault(name);
  if (fault !== undefined) throw new Error(`${kind} ${quoteName(name)}: ${fault}`);
  return copied(name);
}

/** Text written by people, as one printable line. */
export const shownText = (text: string) => copied(printable(text.trim(), TEXT_LENGTH_MAX));

/** V8 keeps longer substrings as references: one name would keep an answer of 20 MB in memory as long as its job is known. */
const REFERENCE_LENGTH_MIN = 13;
const copied = (text: string) => (text.length < REFERENCE_LENGTH_MIN ? text : Buffer.from(text).toString());

/** Different reasons that are remembered; jobs with other reasons are still counted. */
const REASONS_MAX = 1_000;
const NAMED_MAX = 5;

/** Counts waiting jobs and their reasons, without keeping the jobs. */
export class WaitingCount {
  /** See WaitingJobs. */
  startable: number | undefined;
  #count = 0;
  readonly #reasons = new Map<string, number>();

  /**
   * @param reason in the scheduler's words, printable; may be empty
   * @param count of jobs; an array may be one entry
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
      reasons: reasons.sort((a, b) => b.count - a.count).slice(0, NAMED_MAX),
    };
  }
}

/** @param list numbers as Slurm and Grid Engine write them: "3", "1-9", "1-9:2,12" @returns how many; 1 for anything else */
export function countTasks(list: string): number {
  if (list === "") return 1;
  let count = 0;
  for (const range of list.split(",")) {
    const [, first, last = first, step = 1] = /^(\d{1,9})(?:-(\d{1,9})(?::(\d{1,9}))?)?$/.exec(range) ?? [];
    count += Math.max(0, Math.floor((Number(last) - Number(first)) / Math.max(1, Number(step))) + 1) || 0;
  }
  return Math.max(1, count);
}

/**
 * Parses times of PBS and Grid Engine, whose commands run with TZ=UTC.
 * @param text epoch seconds, "Wed Mar 17 20:36:48 2021" or "2021-03-17T20:36:48.123"
 * @returns epoch ms; 0 is unknown
 */
export function parseTimeMs(text: string): number {
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text) * 1_000;
  const hasZone = /(?:Z|[+-]\d\d:?\d\d)$/.test(text);
  const timeMs = Date.parse(hasZone ? text : /^\d{4}-/.test(text) ? `${text}Z` : `${text} UTC`);
  return Number.isNaN(timeMs) ? 0 : timeMs;
}

/** @param text "336:00:00", "10:00" or seconds @returns ms; 0 if it is not a time, such as INFINITY */
export function parseSpanMs(text: string): number {
  if (!/^\d+(?::\d+){0,3}$/.test(text)) return 0;
  const parts = text.split(":").map(Number);
  // Four parts begin with days.
  const days = parts.length === 4 ? (parts.shift() as number) : 0;
  return (days * 86_400 + parts.reduce((sum, part) => sum * 60 + part, 0)) * 1_000;
}
