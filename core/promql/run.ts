/** Runs queries in short slices, so that they do not block other work on the thread. */
import { type Clock, withDeadline } from "../base/clock.js";
import { Turns } from "../base/turns.js";
import type { Expression } from "./ast.js";
import type { QueryData } from "./data.js";
import { QueryError } from "./error.js";
import { CellBudget } from "./evaluate/budget.js";
import { Evaluator } from "./evaluate/evaluator.js";
import { LoadedInputs } from "./loaded.js";
import { typeOf } from "./parse/types.js";
import type { Matrix, Value } from "./vector.js";

export interface QueryLimits {
  /** Maximum number of series that match a selector. */
  readonly seriesMax: number;
  /** Maximum number of samples, read and calculated. */
  readonly samplesMax: number;
  readonly stepsMax: number;
  readonly timeoutMs: number;
}

export const DEFAULT_QUERY_LIMITS: QueryLimits = Object.freeze({
  seriesMax: 50_000,
  // 107 MiB; test/deploy/memory.test.ts adds up everything that can run at the same time.
  samplesMax: 7_000_000,
  stepsMax: 11_000,
  timeoutMs: 30_000,
});

export interface Query {
  readonly expression: Expression;
  /** The first point in time, epoch ms. */
  readonly startMs: number;
  /** The last point in time; equal to startMs for an instant query. */
  readonly endMs: number;
  /** Interval between two points; any positive number if there is only one. */
  readonly stepMs: number;
}

export interface Answer {
  readonly value: Value | Matrix;
  readonly timesMs: Float64Array;
}

export interface RunOptions {
  readonly data: QueryData;
  readonly clock: Clock;
  readonly limits?: QueryLimits | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Step of subqueries without one. */
  readonly defaultStepMs?: number;
}

const DEFAULT_STEP_MS = 60_000;

/** @throws QueryError */
export async function runQuery(query: Query, options: RunOptions): Promise<Answer> {
  const { data, clock, limits = DEFAULT_QUERY_LIMITS, defaultStepMs = DEFAULT_STEP_MS, signal } = options;
  const { expression, startMs, endMs, stepMs } = query;
  const steps = Math.floor((endMs - startMs) / stepMs) + 1;
  if (!(steps >= 1)) throw new QueryError("evaluation", "the end of the query is before its start");
  if (steps > limits.stepsMax) {
    throw new QueryError(
      "limit",
      `a query has at most ${limits.stepsMax} points in time, found ${steps}; ask for a larger step`,
    );
  }
  const isMatrix = typeOf(expression) === "matrix";
  if (isMatrix && steps > 1) {
    const message = "a range has no value at each time; put it into a function such as avg_over_time(...)";
    throw new QueryError("syntax", message, expression.from);
  }
  const timesMs = Float64Array.from({ length: steps }, (_, i) => startMs + i * stepMs);
  const evaluate = async (stopped: AbortSignal): Promise<Answer> => {
    const budget = new CellBudget(limits.samplesMax);
    const times = { startMs, endMs, stepMs, defaultStepMs };
    const turns = new Turns(clock, stopped);
    const inputs = await LoadedInputs.load(expression, times, data, budget, limits, turns, stopped);
    const evaluator = new Evaluator({ inputs, budget, ...times });
    const work = isMatrix ? evaluator.matrix(expression, startMs) : evaluator.evaluate(expression, timesMs);
    return { value: await inSlices<Answer["value"]>(work, turns), timesMs };
  };
  return inTime(evaluate, clock, limits.timeoutMs, signal);
}

/**
 * Waits for the work at most until its deadline, even if the work ignores its signal.
 * @throws QueryError at the deadline, or if the caller's signal aborts
 */
export async function inTime<T>(
  work: (stopped: AbortSignal) => Promise<T>,
  clock: Clock,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  const late = () => new QueryError("timeout", `the query took longer than ${timeoutMs / 1_000} s`);
  const canceled = () => new QueryError("canceled", "the query was canceled");
  if (signal?.aborted) throw canceled();
  // Not AbortSignal.any: Node keeps such a signal, and with it the answer, forever while it has a listener.
  const stopping = new AbortController();
  try {
    return await withDeadline(clock, work(stopping.signal), timeoutMs, late, signal);
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    throw clock.monotonicMs() >= deadlineMs ? late() : canceled();
  } finally {
    stopping.abort();
  }
}

async function inSlices<T>(work: Generator<void, T>, turns: Turns): Promise<T> {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
    const pause = turns.next();
    if (pause !== undefined) await pause;
  }
}
