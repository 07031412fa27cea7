import type { Database } from "better-sqlite3";
import type { Coverage } from "../../core/model/history/archive.js";
import { GAP_MS } from "../history/gaps.js";

/**
 * Tracks the intervals during which this file was being written. The file has the complete history for these intervals;
 * data for other times may be in other stores.
 *
 * The intervals are derived from the samples: two samples of a series at most GAP_MS apart belong to the same interval.
 * A single sample does not start an interval, because the first frame after a long downtime contains values that were
 * reported much earlier.
 */
export class WrittenIntervals {
  readonly #select;
  readonly #insert;
  readonly #clear;
  /** Sorted, non-overlapping intervals; undefined until requested. */
  #cached: Coverage[] | undefined;
  #isDirty = false;

  constructor(db: Database) {
    this.#select = db.prepare<[], Coverage>("SELECT from_ms AS fromMs, to_ms AS toMs FROM written ORDER BY from_ms");
    this.#insert = db.prepare<[number, number]>("INSERT INTO written (from_ms, to_ms) VALUES (?, ?)");
    this.#clear = db.prepare("DELETE FROM written");
  }

  list(): readonly Coverage[] {
    this.#cached ??= this.#select.all();
    return this.#cached;
  }

  /**
   * Extends the intervals to cover new samples. Hot path: runs for each series of an append.
   * @param previousMs the time of the series' previous sample, or -Infinity if there is none
   * @param timesMs the times of the new samples, at least one
   */
  record(previousMs: number, timesMs: Float64Array): void {
    const newest = this.list().at(-1);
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
    if (!this.#isDirty) return;
    this.#clear.run();
    for (const { fromMs, toMs } of this.list()) this.#insert.run(fromMs, toMs);
    this.#isDirty = false;
  }

  /** Discards cached intervals that may differ from the file. */
  clearCache(): void {
    this.#cached = undefined;
    this.#isDirty = false;
  }

  #add(fromMs: number, toMs: number): void {
    if (!(fromMs < toMs)) return;
    const disjoint: Coverage[] = [];
    let merged = { fromMs, toMs };
    for (const interval of this.list()) {
      if (interval.toMs < fromMs || interval.fromMs > toMs) disjoint.push(interval);
      else merged = { fromMs: Math.min(merged.fromMs, interval.fromMs), toMs: Math.max(merged.toMs, interval.toMs) };
    }
    this.#cached = [...disjoint, merged].sort((a, b) => a.fromMs - b.fromMs);
    this.#isDirty = true;
  }
}

/**
 * Returns a function that removes the parts of the intervals before a given time. Call the function after deleting old
 * samples, so that reads for that period fall back to other stores.
 */
export function prepareIntervalTrim(db: Database): (beforeMs: number) => void {
  const drop = db.prepare<[number]>("DELETE FROM written WHERE to_ms <= ?");
  const shorten = db.prepare<[number, number]>("UPDATE written SET from_ms = ? WHERE from_ms < ?");
  return (beforeMs) => {
    drop.run(beforeMs);
    shorten.run(beforeMs, beforeMs);
  };
}
