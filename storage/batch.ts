/** Validates batches and events for all stores, before anything is written. */
import type { AlertEvent } from "../core/model/alerts/alert.js";
import type { SeriesBatch } from "../core/model/history/archive.js";
import type { Series } from "../core/model/history/series.js";
import { kindOf } from "../core/model/hosts/metric.js";
import { nameFault, quoteName } from "../core/model/hosts/names.js";
import { StorageError } from "./errors.js";

/** The limit of Date: 100 million days around 1970. */
const TIME_MS_MAX = 8.64e15;

/** Returns why a batch is rejected; undefined if it is valid. */
export function batchFault(batch: SeriesBatch): string | undefined {
  for (const part of ["cluster", "host", "metric"] as const) {
    const fault = nameFault(batch.key[part]);
    if (fault !== undefined) return `the name of the ${part} is rejected: ${fault}`;
  }
  const { series } = batch;
  if (series.kind !== kindOf(batch.type)) {
    return `a metric of type ${batch.type} has ${kindOf(batch.type)} samples, these are of kind ${series.kind}`;
  }
  const lengths = lengthFault(series);
  if (lengths !== undefined) return lengths;
  const { timesMs } = series;
  let previousMs = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < timesMs.length; i++) {
    const timeMs = timesMs[i] as number;
    if (!(Math.abs(timeMs) <= TIME_MS_MAX)) return `time ${i} is ${timeMs}, expected epoch milliseconds`;
    if (!(timeMs > previousMs)) return `time ${i} is ${timeMs} after ${previousMs}, expected increasing times`;
    previousMs = timeMs;
  }
  return undefined;
}

/** Whether a store can have series with these names. */
export function areNames(...names: readonly string[]): boolean {
  return names.every((name) => nameFault(name) === undefined);
}

function lengthFault(series: Series): string | undefined {
  const timeCount = series.timesMs.length;
  const valueCount = series.kind === "number" ? series.values.length : series.texts.length;
  if (valueCount === timeCount) return undefined;
  return `it has ${timeCount} times and ${valueCount} values, expected as many`;
}

/** Batches in a store's thread: they were validated when they were packed, and nothing else uses them. */
const checked = new WeakSet<readonly SeriesBatch[]>();

/** Makes requireBatches skip these valid batches. They must not change afterwards. @returns the same batches */
export function noteChecked(batches: readonly SeriesBatch[]): readonly SeriesBatch[] {
  checked.add(batches);
  return batches;
}

/** @throws StorageError "storage-bad-batch" that names the first invalid batch */
export function requireBatches(batches: readonly SeriesBatch[]): void {
  if (checked.has(batches)) return;
  for (const batch of batches) reject(batch, batchFault(batch));
}

function reject({ key }: SeriesBatch, fault: string | undefined): void {
  if (fault === undefined) return;
  const who = [key.cluster, key.host, key.metric].map(quoteName).join(" / ");
  throw new StorageError("storage-bad-batch", `cannot append samples of ${who}: ${fault}`);
}

/** @throws StorageError "storage-bad-batch" */
export function requireSequences(events: readonly AlertEvent[]): void {
  for (const { sequence } of events) {
    if (Number.isSafeInteger(sequence)) continue;
    throw new StorageError("storage-bad-batch", `cannot append an event: sequence ${sequence} is not a whole number`);
  }
}
