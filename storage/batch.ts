/** Validates batches and events for all stores, before anything is written. */
import type { AlertEvent } from "../core/model/alerts/alert.js";
import type { SeriesBatch } from "../core/model/history/archive.js";
import type { Series } from "../core/model/history/series.js";
import { getValueKind } from "../core/model/hosts/metric.js";
import { findNameProblem, quoteName } from "../core/model/hosts/names.js";
import { StorageError } from "./errors.js";

/** The largest time that Date supports: 100 million days before or after the Unix epoch. */
const TIME_MS_MAX = 8.64e15;

/** Returns the reason why a batch is invalid, or undefined if it is valid. */
export function findBatchProblem(batch: SeriesBatch): string | undefined {
  for (const part of ["cluster", "host", "metric"] as const) {
    const problem = findNameProblem(batch.key[part]);
    if (problem !== undefined) return `invalid ${part} name: ${problem}`;
  }
  const { series } = batch;
  if (series.kind !== getValueKind(batch.type)) {
    return `a metric of type ${batch.type} has ${getValueKind(batch.type)} samples, but these are of kind ${series.kind}`;
  }
  const lengthProblem = findLengthProblem(series);
  if (lengthProblem !== undefined) return lengthProblem;
  const { timesMs } = series;
  let previousMs = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < timesMs.length; i++) {
    const timeMs = timesMs[i] as number;
    if (!(Math.abs(timeMs) <= TIME_MS_MAX)) return `time ${i} is ${timeMs}, expected Unix time in milliseconds`;
    if (!(timeMs > previousMs)) return `time ${i} is ${timeMs} after ${previousMs}, but times must be increasing`;
    previousMs = timeMs;
  }
  return undefined;
}

/** Returns whether all these names are valid as parts of a series key. */
export function areValidNames(...names: readonly string[]): boolean {
  return names.every((name) => findNameProblem(name) === undefined);
}

function findLengthProblem(series: Series): string | undefined {
  const timeCount = series.timesMs.length;
  const valueCount = series.kind === "number" ? series.values.length : series.texts.length;
  if (valueCount === timeCount) return undefined;
  return `the number of times (${timeCount}) does not match the number of values (${valueCount})`;
}

/**
 * Batches that skip validation in a store's thread. They were validated when they were packed, and no other code has
 * access to them.
 */
const validated = new WeakSet<readonly SeriesBatch[]>();

/**
 * Marks batches as valid, so that requireBatches skips them. They must not change afterwards.
 * @returns the same batches
 */
export function markValidated(batches: readonly SeriesBatch[]): readonly SeriesBatch[] {
  validated.add(batches);
  return batches;
}

/**
 * Validates batches, unless they are already marked as valid.
 * @throws StorageError "storage-bad-batch", naming the first invalid batch
 */
export function requireBatches(batches: readonly SeriesBatch[]): void {
  if (validated.has(batches)) return;
  for (const batch of batches) throwIfInvalid(batch, findBatchProblem(batch));
}

function throwIfInvalid({ key }: SeriesBatch, problem: string | undefined): void {
  if (problem === undefined) return;
  const seriesName = [key.cluster, key.host, key.metric].map(quoteName).join(" / ");
  throw new StorageError("storage-bad-batch", `cannot append samples of ${seriesName}: ${problem}`);
}

/**
 * Checks that the sequence number of every event is a safe integer.
 * @throws StorageError "storage-bad-batch" if any sequence number is invalid
 */
export function requireSequences(events: readonly AlertEvent[]): void {
  for (const { sequence } of events) {
    if (Number.isSafeInteger(sequence)) continue;
    throw new StorageError("storage-bad-batch", `cannot append an event: sequence ${sequence} is not an integer`);
  }
}
