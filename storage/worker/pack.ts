/**
 * Packs an append into one buffer, which is transferred to another thread without copying; 35,000 separate batches would each
 * be cloned. Batches are validated and copied once for all stores, and remain the caller's. Each additional store gets a copy
 * of the buffer. Shared memory would save these copies, but the garbage collector does not count it: with 1,000 hosts, the
 * process kept 50 MB more.
 */
import type { Archive, SeriesBatch } from "../../core/model/history/archive.js";
import { type MetricType, SLOPES } from "../../core/model/hosts/metric.js";
import { noteChecked, requireBatches } from "../batch.js";
import { takeAppendMemory } from "./append-memory.js";

/** Positions of a batch's numbers in PackedBatches.heads. */
const HEAD = {
  cluster: 0,
  host: 1,
  metric: 2,
  type: 3,
  units: 4,
  count: 5,
  text: 6,
  tmaxS: 7,
  slope: 8,
  target: 9,
} as const;
const HEAD_LENGTH = 10;

export interface PackedBatches {
  /** Each distinct name, type and unit once. */
  readonly strings: readonly string[];
  /**
   * Ten numbers for each batch: indexes of cluster, host, metric, type and units in strings; number of samples; 1 for text;
   * longest expected time between two samples in whole seconds, 0 if unknown; index of the slope in SLOPES plus 1, 0 if
   * unknown; index of the target in strings.
   */
  readonly heads: Uint32Array<ArrayBuffer>;
  /** Times of all batches, one batch after another. */
  readonly timesMs: Float64Array<ArrayBuffer>;
  /** Values of all numeric batches. */
  readonly values: Float64Array<ArrayBuffer>;
  /** Texts of all text batches. */
  readonly texts: readonly string[];
}

/** A store that accepts packed batches, so that a caller with several stores validates and packs them only once. */
export interface PackedTaker {
  /** @param packed belongs to the store from now on */
  appendPacked?(packed: PackedBatches): Promise<void>;
}

/** Appends packed batches to any store. They belong to the store from now on, even if it does not answer in time. */
export function givePacked(store: Archive & PackedTaker, packed: PackedBatches): Promise<void> {
  return store.appendPacked?.(packed) ?? store.append(unpackBatches(packed));
}

/**
 * Hot: runs on the main thread for each part of a spill.
 * @throws StorageError "storage-bad-batch" that names the first invalid batch
 */
export function packBatches(batches: readonly SeriesBatch[]): PackedBatches {
  requireBatches(batches);
  const positions = new Map<string, number>();
  const positionOf = (text: string) => {
    const known = positions.get(text);
    if (known === undefined) positions.set(text, positions.size);
    return known ?? positions.size - 1;
  };
  const { heads, timesMs, values } = arraysFor(batches);
  const texts: string[] = [];
  let timeAt = 0;
  let valueAt = 0;
  let at = 0;
  for (const { key, type, units, tmaxS, slope, target = "", series } of batches) {
    const count = series.timesMs.length;
    heads[at + HEAD.cluster] = positionOf(key.cluster);
    heads[at + HEAD.host] = positionOf(key.host);
    heads[at + HEAD.metric] = positionOf(key.metric);
    heads[at + HEAD.type] = positionOf(type);
    heads[at + HEAD.units] = positionOf(units);
    heads[at + HEAD.tmaxS] = Math.ceil(tmaxS ?? 0);
    heads[at + HEAD.slope] = slope === undefined ? 0 : 1 + SLOPES.indexOf(slope);
    heads[at + HEAD.target] = positionOf(target);
    heads[at + HEAD.count] = count;
    heads[at + HEAD.text] = series.kind === "text" ? 1 : 0;
    timesMs.set(series.timesMs, timeAt);
    timeAt += count;
    if (series.kind === "number") {
      // Copied as bytes, because as a number a NaN would lose its payload.
      values.set(series.values, valueAt);
      valueAt += count;
    } else for (const text of series.texts) texts.push(text);
    at += HEAD_LENGTH;
  }
  return { strings: [...positions.keys()], heads, timesMs, values, texts };
}

/** Creates all arrays in one buffer, which may be larger than needed. */
function arraysFor(batches: readonly SeriesBatch[]) {
  let times = 0;
  let numbers = 0;
  for (const { series } of batches) {
    times += series.timesMs.length;
    if (series.kind === "number") numbers += series.values.length;
  }
  const buffer = takeAppendMemory(8 * (times + numbers) + 4 * HEAD_LENGTH * batches.length);
  return {
    timesMs: new Float64Array(buffer, 0, times),
    values: new Float64Array(buffer, 8 * times, numbers),
    heads: new Uint32Array(buffer, 8 * (times + numbers), HEAD_LENGTH * batches.length),
  };
}

/** @returns batches whose arrays are views of the packed ones */
export function unpackBatches({ strings, heads, timesMs, values, texts }: PackedBatches): readonly SeriesBatch[] {
  const batches: SeriesBatch[] = [];
  let timeAt = 0;
  let valueAt = 0;
  let textAt = 0;
  for (let at = 0; at < heads.length; at += HEAD_LENGTH) {
    const text = (part: keyof typeof HEAD) => strings[heads[at + HEAD[part]] as number] as string;
    const count = heads[at + HEAD.count] as number;
    const times = timesMs.subarray(timeAt, timeAt + count);
    timeAt += count;
    const isText = heads[at + HEAD.text] === 1;
    batches.push({
      key: { cluster: text("cluster"), host: text("host"), metric: text("metric") },
      type: text("type") as MetricType,
      units: text("units"),
      tmaxS: heads[at + HEAD.tmaxS] || undefined,
      slope: SLOPES[(heads[at + HEAD.slope] as number) - 1],
      target: text("target") || undefined,
      series: isText
        ? { kind: "text", timesMs: times, texts: texts.slice(textAt, textAt + count) }
        : { kind: "number", timesMs: times, values: values.subarray(valueAt, valueAt + count) },
    });
    if (isText) textAt += count;
    else valueAt += count;
  }
  return noteChecked(batches);
}

/** Makes a copy for an additional store. */
export function copyPacked({ strings, heads, timesMs, values, texts }: PackedBatches): PackedBatches {
  const bytes = heads.byteOffset + heads.byteLength;
  const buffer = takeAppendMemory(bytes);
  new Uint8Array(buffer).set(new Uint8Array(heads.buffer, 0, bytes));
  return {
    strings,
    heads: new Uint32Array(buffer, heads.byteOffset, heads.length),
    timesMs: new Float64Array(buffer, timesMs.byteOffset, timesMs.length),
    values: new Float64Array(buffer, values.byteOffset, values.length),
    texts,
  };
}

/** Returns the buffer to transfer, which contains everything but the strings. */
export function memoryOf({ heads }: PackedBatches): ArrayBuffer {
  return heads.buffer;
}

/** Approximate memory taken by a message with these batches. */
export function bytesOfPacked({ heads, timesMs, values, texts, strings }: PackedBatches): number {
  let characters = 0;
  for (const text of texts) characters += text.length;
  for (const text of strings) characters += text.length;
  return heads.byteLength + timesMs.byteLength + values.byteLength + 2 * characters;
}
