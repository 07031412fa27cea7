/**
 * The intervals in which this file was written. Within them it has the whole history; outside, other stores may have some.
 *
 * Derived from the samples: two samples of a series at most GAP_MS apart belong to the same interval. A single sample does
 * not start one, because the first frame after a long stop has values that were reported long before.
 */
import type { Database } from "better-sqlite3";
import type { Coverage } from "../../core/model/history/archive.js";
import { GAP_MS } from "../history/gaps.js";

export class WrittenIntervals {
  readonly #read;
  readonly #insert;
  readonly #clear;
  /** Ascending, without overlaps; undefined until requested. */
  #known: Coverage[] | undefined;
  #isChanged = false;

  constructor(db: Database) {
    this.#read = db.prepare<[], Coverage>("SELECT from_ms AS fromMs, to_ms AS toMs FROM written ORDER BY from_ms");
    this.#insert = db.prepare<[number, number]>("INSERT INTO written (from_ms, to_ms) VALUES (?, ?)");
    this.#clear = db.prepare("DELETE FROM written");
  }

  all(): readonly Coverage[] {
    this.#known ??= this.#read.all();
    return this.#known;
  }

  /**
   * Hot: called for each series of an append.
   * @param previousMs time of the series' previous sample; -Infinity if there is none
   * @param timesMs at least one
   */
  note(previousMs: number, timesMs: Float64Array): void {
    const newest = this.all().at(-1);
    const lastMs = timesMs[timesMs.length - 1] as number;
    if (newest !== undefined && (timesMs[0] as number) >= newest.fromMs && lastMs <= newest.toMs) return;
    let fromMs = previousMs;
    let toMs = previousMs;
    for (const timeMs of timesMs) {
      if (timeMs - toMs > GAP_MS) {
        this.#add(fromMs, toMs);
        fromMs = timeMs;
      }
      toMs = timeMs;
    }
    this.#add(fromMs, toMs);
  }

  /** Saves the intervals, in the same transaction as the samples. */
  save(): void {
    if (!this.#isChanged) return;
    this.#clear.run();
    for (const { fromMs, toMs } of this.all()) this.#insert.run(fromMs, toMs);
    this.#isChanged = false;
  }

  /** Discards cached intervals that may differ from the file. */
  forget(): void {
    this.#known = undefined;
    this.#isChanged = false;
  }

  #add(fromMs: number, toMs: number): void {
    if (!(fromMs < toMs)) return;
    const apart: Coverage[] = [];
    let merged = { fromMs, toMs };
    for (const each of this.all()) {
      if (each.toMs < fromMs || each.fromMs > toMs) apart.push(each);
      else merged = { fromMs: Math.min(merged.fromMs, each.fromMs), toMs: Math.max(merged.toMs, each.toMs) };
    }
    this.#known = [...apart, merged].sort((a, b) => a.fromMs - b.fromMs);
    this.#isChanged = true;
  }
}

/** Returns a function to remove a time before which samples were deleted; other stores may have them. */
export function prepareCut(db: Database): (beforeMs: number) => void {
  const drop = db.prepare<[number]>("DELETE FROM written WHERE to_ms <= ?");
  const shorten = db.prepare<[number, number]>("UPDATE written SET from_ms = ? WHERE from_ms < ?");
  return (beforeMs) => {
    drop.run(beforeMs);
    shorten.run(beforeMs, beforeMs);
  };
}
