/**
 * Packs an append into one buffer that can be transferred to another thread without copying. Otherwise, 35,000 separate
 * batches would each be cloned. Batches are validated and copied once for all stores, and the caller keeps the
 * originals. Each additional store gets a copy of the buffer. Shared memory would avoid these copies, but the garbage
 * collector does not account for it: with 1,000 hosts, the process used 50 MB more.
 */
import type { Archive, SeriesBatch } from "../../core/model/history/archive.js";
import { type MetricType, SLOPES } from "../../core/model/hosts/metric.js";
import { markValidated, requireBatches } from "../batch.js";
import { acquireAppendMemory } from "./append-memory.js";

/** Offsets of the header fields of a batch in PackedBatches.heads. */
const HEADER_FIELD = {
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
const HEADER_LENGTH = 10;

export interface PackedBatches {
  /** A table of the distinct names, types and units. */
  readonly strings: readonly string[];
  /**
   * Ten header fields per batch: the indexes in `strings` of the cluster, host, metric, type and units; the sample
   * count; 1 if the values are strings; the maximum expected time between samples in whole seconds (0 if unknown); the
   * index of the slope in SLOPES plus 1 (0 if unknown); and the index of the target in `strings`.
   */
  readonly heads: Uint32Array<ArrayBuffer>;
  /** Timestamps of all batches, concatenated. */
  readonly timesMs: Float64Array<ArrayBuffer>;
  /** Values of all numeric batches. */
  readonly values: Float64Array<ArrayBuffer>;
  /** Values of all string batches. */
  readonly texts: readonly string[];
}

/** A store that accepts packed batches, so that a caller with several stores validates and packs them only once. */
export interface PackedAppender {
  /** Appends packed batches. The store takes ownership of them. */
  appendPacked?(packed: PackedBatches): Promise<void>;
}

/** Appends packed batches to any store. The store takes ownership of them, even if it does not respond in time. */
export function appendPackedTo(store: Archive & PackedAppender, packed: PackedBatches): Promise<void> {
  return store.appendPacked?.(packed) ?? store.append(unpackBatches(packed));
}

/**
 * Validates batches and copies them into one buffer. Hot path: runs on the main thread for each part of a spill.
 * @throws StorageError "storage-bad-batch", naming the first invalid batch
 */
export function packBatches(batches: readonly SeriesBatch[]): PackedBatches {
  requireBatches(batches);
  const positions = new Map<string, number>();
  const intern = (text: string) => {
    const position = positions.get(text);
    if (position === undefined) positions.set(text, positions.size);
    return position ?? positions.size - 1;
  };
  const { heads, timesMs, values } = allocateArrays(batches);
  const texts: string[] = [];
  let timeOffset = 0;
  let valueOffset = 0;
  let offset = 0;
  for (const { key, type, units, tmaxS, slope, target = "", series } of batches) {
    const count = series.timesMs.length;
    heads[offset + HEADER_FIELD.cluster] = intern(key.cluster);
    heads[offset + HEADER_FIELD.host] = intern(key.host);
    heads[offset + HEADER_FIELD.metric] = intern(key.metric);
    heads[offset + HEADER_FIELD.type] = intern(type);
    heads[offset + HEADER_FIELD.units] = intern(units);
    heads[offset + HEADER_FIELD.tmaxS] = Math.ceil(tmaxS ?? 0);
    heads[offset + HEADER_FIELD.slope] = slope === undefined ? 0 : 1 + SLOPES.indexOf(slope);
    heads[offset + HEADER_FIELD.target] = intern(target);
    heads[offset + HEADER_FIELD.count] = count;
    heads[offset + HEADER_FIELD.text] = series.kind === "text" ? 1 : 0;
    timesMs.set(series.timesMs, timeOffset);
    timeOffset += count;
    if (series.kind === "number") {
      // The values are copied as bytes, because a NaN would lose its payload if copied as a number.
      values.set(series.values, valueOffset);
      valueOffset += count;
    } else for (const text of series.texts) texts.push(text);
    offset += HEADER_LENGTH;
  }
  return { strings: [...positions.keys()], heads, timesMs, values, texts };
}

/** Creates all arrays in one buffer, which may be larger than needed. */
function allocateArrays(batches: readonly SeriesBatch[]) {
  let times = 0;
  let numbers = 0;
  for (const { series } of batches) {
    times += series.timesMs.length;
    if (series.kind === "number") numbers += series.values.length;
  }
  const buffer = acquireAppendMemory(8 * (times + numbers) + 4 * HEADER_LENGTH * batches.length);
  return {
    timesMs: new Float64Array(buffer, 0, times),
    values: new Float64Array(buffer, 8 * times, numbers),
    heads: new Uint32Array(buffer, 8 * (times + numbers), HEADER_LENGTH * batches.length),
  };
}

/** Unpacks into individual batches, whose arrays are views of the packed arrays. */
export function unpackBatches({ strings, heads, timesMs, values, texts }: PackedBatches): readonly SeriesBatch[] {
  const batches: SeriesBatch[] = [];
  let timeOffset = 0;
  let valueOffset = 0;
  let textOffset = 0;
  for (let offset = 0; offset < heads.length; offset += HEADER_LENGTH) {
    const text = (part: keyof typeof HEADER_FIELD) => strings[heads[offset + HEADER_FIELD[part]] as number] as string;
    const count = heads[offset + HEADER_FIELD.count] as number;
    const times = timesMs.subarray(timeOffset, timeOffset + count);
    timeOffset += count;
    const isText = heads[offset + HEADER_FIELD.text] === 1;
    batches.push({
      key: { cluster: text("cluster"), host: text("host"), metric: text("metric") },
      type: text("type") as MetricType,
      units: text("units"),
      tmaxS: heads[offset + HEADER_FIELD.tmaxS] || undefined,
      slope: SLOPES[(heads[offset + HEADER_FIELD.slope] as number) - 1],
      target: text("target") || undefined,
      series: isText
        ? { kind: "text", timesMs: times, texts: texts.slice(textOffset, textOffset + count) }
        : { kind: "number", timesMs: times, values: values.subarray(valueOffset, valueOffset + count) },
    });
    if (isText) textOffset += count;
    else valueOffset += count;
  }
  return markValidated(batches);
}

/** Copies packed batches for an additional store. */
export function copyPacked({ strings, heads, timesMs, values, texts }: PackedBatches): PackedBatches {
  const bytes = heads.byteOffset + heads.byteLength;
  const buffer = acquireAppendMemory(bytes);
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
export function getPackedBuffer({ heads }: PackedBatches): ArrayBuffer {
  return heads.buffer;
}

/** Estimates the memory usage, in bytes, of a message containing these batches. */
export function estimatePackedBytes({ heads, timesMs, values, texts, strings }: PackedBatches): number {
  let characters = 0;
  for (const text of texts) characters += text.length;
  for (const text of strings) characters += text.length;
  return heads.byteLength + timesMs.byteLength + values.byteLength + 2 * characters;
}
