/** Runs queries in short time slices, so that they do not block other work on the thread. */
import { type Clock, withDeadline } from "../base/clock.js";
import { TimeSlicer } from "../base/time-slicer.js";
import type { Expression } from "./ast.js";
import type { QueryData } from "./data.js";
import { QueryError } from "./error.js";
import { CellBudget } from "./evaluate/budget.js";
import { Evaluator } from "./evaluate/evaluator.js";
import { LoadedInputs } from "./loaded-inputs.js";
import { inferType } from "./parse/types.js";
import type { Matrix, Value } from "./vector.js";

export interface QueryLimits {
  /** Maximum number of series that match a selector. */
  readonly seriesMax: number;
  /** Maximum number of samples, counting both loaded and computed samples. */
  readonly samplesMax: number;
  readonly stepsMax: number;
  readonly timeoutMs: number;
}

export const DEFAULT_QUERY_LIMITS: QueryLimits = Object.freeze({
  seriesMax: 50_000,
  // This many samples take 107 MiB. test/deploy/memory.test.ts checks the total memory of everything that can run
  // concurrently.
  samplesMax: 7_000_000,
  stepsMax: 11_000,
  timeoutMs: 30_000,
});

export interface Query {
  readonly expression: Expression;
  /** The first evaluation time, in epoch ms. */
  readonly startMs: number;
  /** The last evaluation time; equal to startMs for an instant query. */
  readonly endMs: number;
  /** Interval between evaluation times. For an instant query, any positive number is accepted. */
  readonly stepMs: number;
}

export interface QueryResult {
  readonly value: Value | Matrix;
  readonly timesMs: Float64Array;
}

export interface RunOptions {
  readonly data: QueryData;
  readonly clock: Clock;
  readonly limits?: QueryLimits | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The step for subqueries that do not specify one. */
  readonly defaultStepMs?: number;
}

const DEFAULT_STEP_MS = 60_000;

/**
 * Loads the data for a query and evaluates it, within the limits.
 * @throws QueryError
 */
export async function runQuery(query: Query, options: RunOptions): Promise<QueryResult> {
  const { data, clock, limits = DEFAULT_QUERY_LIMITS, defaultStepMs = DEFAULT_STEP_MS, signal } = options;
  const { expression, startMs, endMs, stepMs } = query;
  const steps = Math.floor((endMs - startMs) / stepMs) + 1;
  if (!(steps >= 1)) throw new QueryError("evaluation", "the query's end time is before its start time");
  if (steps > limits.stepsMax) {
    throw new QueryError(
      "limit",
      `a query can have at most ${limits.stepsMax} steps, found ${steps}; use a larger step`,
    );
  }
  const isMatrix = inferType(expression) === "matrix";
  if (isMatrix && steps > 1) {
    const message = "a range has no single value per step; pass it to a function such as avg_over_time(...)";
    throw new QueryError("syntax", message, expression.from);
  }
  const timesMs = Float64Array.from({ length: steps }, (_, i) => startMs + i * stepMs);
  const evaluate = async (stopSignal: AbortSignal): Promise<QueryResult> => {
    const budget = new CellBudget(limits.samplesMax);
    const times = { startMs, endMs, stepMs, defaultStepMs };
    const slicer = new TimeSlicer(clock, stopSignal);
    const inputs = await LoadedInputs.load(expression, times, data, budget, limits, slicer, stopSignal);
    const evaluator = new Evaluator({ inputs, budget, ...times });
    const work = isMatrix ? evaluator.matrix(expression, startMs) : evaluator.evaluate(expression, timesMs);
    return { value: await runInSlices<QueryResult["value"]>(work, slicer), timesMs };
  };
  return withQueryTimeout(evaluate, clock, limits.timeoutMs, signal);
}

/**
 * Runs the work with a timeout, which is enforced even if the work ignores its abort signal.
 * @throws QueryError on timeout, or if the caller's signal is aborted
 */
export async function withQueryTimeout<T>(
  work: (stopSignal: AbortSignal) => Promise<T>,
  clock: Clock,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  const createTimeoutError = () => new QueryError("timeout", `the query took longer than ${timeoutMs / 1_000} s`);
  const createCanceledError = () => new QueryError("canceled", "the query was canceled");
  if (signal?.aborted) throw createCanceledError();
  // Avoid AbortSignal.any, because Node retains the combined signal (and with it the query result) for as long as the
  // signal has a listener.
  const controller = new AbortController();
  try {
    return await withDeadline(clock, work(controller.signal), timeoutMs, createTimeoutError, signal);
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    throw clock.monotonicMs() >= deadlineMs ? createTimeoutError() : createCanceledError();
  } finally {
    controller.abort();
  }
}

async function runInSlices<T>(work: Generator<void, T>, slicer: TimeSlicer): Promise<T> {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
    const pause = slicer.next();
    if (pause !== undefined) await pause;
  }
}
