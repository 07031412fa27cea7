/** Limits on history requests, and the error that is thrown when a request exceeds them. */
import { GrateError } from "../../core/base/errors.js";
import type { TimeGrid } from "../../core/model/history/time-grid.js";

/** Thrown when a history request cannot be served. The message explains how to fix the request. */
export class HistoryError extends GrateError {
  override readonly name = "HistoryError";
}

export interface HistoryLimits {
  /** Maximum number of samples in a response without a step. */
  readonly samplesMax: number;
  /** Maximum number of buckets per series in a response with a step. */
  readonly bucketsMax: number;
  /** Maximum number of buckets read for one response, summed over all series. */
  readonly cellsMax: number;
}

/**
 * The default limits. They allow 16 MB of samples, which is more than any display can show. Building a response for
 * 10,000 hosts and 250 steps uses 70 MB of memory.
 */
export const DEFAULT_HISTORY_LIMITS: HistoryLimits = Object.freeze({
  samplesMax: 1_000_000,
  bucketsMax: 100_000,
  cellsMax: 2_500_000,
});

export interface HistoryRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs?: number | undefined;
  /**
   * The query's evaluation times. When reading raw samples, any samples that are not needed at these times may be
   * omitted.
   */
  readonly heldAt?: TimeGrid | undefined;
  /**
   * The earliest time for which raw samples are required. Earlier samples are used only to determine the value at this
   * time and the sample interval.
   */
  readonly neededFromMs?: number | undefined;
  /** Overrides the default limit on raw samples. Used for PromQL queries, which have their own limit. */
  readonly samplesMax?: number | undefined;
}

/**
 * Validates the times and the step of a range.
 * @throws HistoryError if the range is empty or has too many steps
 */
export function checkRange({ fromMs, toMs, stepMs }: HistoryRange, { bucketsMax }: HistoryLimits): void {
  const problem = findRangeProblem(fromMs, toMs);
  if (problem !== undefined) throw new HistoryError(`history from ${fromMs} to ${toMs}: ${problem}`);
  if (stepMs === undefined) return;
  if (!(stepMs > 0)) throw new HistoryError(`history with a step of ${stepMs} ms: the step must be positive`);
  const count = Math.ceil((toMs - fromMs) / stepMs);
  if (count > bucketsMax) {
    throw new HistoryError(`history in ${count} steps: at most ${bucketsMax} are allowed; use a larger step`);
  }
}

/** Describes what is wrong with the range and what was expected; returns undefined if the range is valid. */
function findRangeProblem(fromMs: number, toMs: number): string | undefined {
  const expected = "expected Unix timestamps in ms with the start before the end";
  const invalid = [fromMs, toMs].find((timeMs) => !Number.isFinite(timeMs));
  if (invalid !== undefined) return `${invalid} is not a valid time, ${expected}`;
  if (fromMs < toMs) return undefined;
  return `${fromMs === toMs ? "the range is empty" : `the range ends ${fromMs - toMs} ms before it begins`}, ${expected}`;
}

/** Extends the range to bucket boundaries, so that different queries produce the same buckets. */
export function alignToBuckets<T extends HistoryRange>(query: T, stepMs: number): T {
  const fromMs = Math.floor(query.fromMs / stepMs) * stepMs;
  return { ...query, fromMs, toMs: fromMs + Math.ceil((query.toMs - fromMs) / stepMs) * stepMs };
}
