/** Limits of questions about history, and the error that says how to ask instead. */
import { GrateError } from "../../core/base/errors.js";
import type { HeldAt } from "../../core/model/history/held-at.js";

/** The question cannot be answered; the message says how to change it. */
export class HistoryError extends GrateError {
  override readonly name = "HistoryError";
}

export interface HistoryLimits {
  /** Most samples in an answer without a step. */
  readonly samplesMax: number;
  /** Most buckets per series in an answer with a step. */
  readonly bucketsMax: number;
  /** Most buckets that are read for one answer, all series together. */
  readonly cellsMax: number;
}

/** 16 MB of samples, more than any display has room for. 10,000 hosts in 250 steps take 70 MB while the answer is built. */
export const DEFAULT_HISTORY_LIMITS: HistoryLimits = Object.freeze({
  samplesMax: 1_000_000,
  bucketsMax: 100_000,
  cellsMax: 2_500_000,
});

export interface HistoryRange {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs?: number | undefined;
  /** For raw samples: numbers that do not matter at these times may be left out. */
  readonly heldAt?: HeldAt | undefined;
  /** For raw samples: earlier ones are needed only to find the value at this time and the interval between samples. */
  readonly neededFromMs?: number | undefined;
  /** For raw samples: replaces the usual limit, because queries have their own. */
  readonly samplesMax?: number | undefined;
}

/** @throws HistoryError if the range is empty, or has too many steps */
export function checkRange({ fromMs, toMs, stepMs }: HistoryRange, { bucketsMax }: HistoryLimits): void {
  const fault = rangeFault(fromMs, toMs);
  if (fault !== undefined) throw new HistoryError(`history from ${fromMs} to ${toMs}: ${fault}`);
  if (stepMs === undefined) return;
  if (!(stepMs > 0)) throw new HistoryError(`history by steps of ${stepMs} ms: expected more than 0`);
  const count = Math.ceil((toMs - fromMs) / stepMs);
  if (count > bucketsMax) {
    throw new HistoryError(`history in ${count} steps: at most ${bucketsMax} are allowed, ask for longer steps`);
  }
}

/** @returns what is wrong and what was expected */
function rangeFault(fromMs: number, toMs: number): string | undefined {
  const expected = "expected two times in ms since 1970, the first before the second";
  const bad = [fromMs, toMs].find((timeMs) => !Number.isFinite(timeMs));
  if (bad !== undefined) return `${bad} is not a time, ${expected}`;
  if (fromMs < toMs) return undefined;
  return `${fromMs === toMs ? "it ends where it begins" : `it ends ${fromMs - toMs} ms before it begins`}, ${expected}`;
}

/** Extends the range to whole buckets, so that two queries agree on them. */
export function wholeBuckets<T extends HistoryRange>(query: T, stepMs: number): T {
  const fromMs = Math.floor(query.fromMs / stepMs) * stepMs;
  return { ...query, fromMs, toMs: fromMs + Math.ceil((query.toMs - fromMs) / stepMs) * stepMs };
}
