import { describe, expect, test } from "vitest";
import { joinSeries } from "../../../core/model/history/join-series.js";
import type { Series } from "../../../core/model/history/series.js";
import { decodeChunk } from "../../../storage/codec/chunk-codec.js";
import { CHUNK_SAMPLES_MAX, getSamplesMax, growTail, type Segment } from "../../../storage/sqlite/tail-growth.js";

function createNumberSeries(from: number, count: number, sampleAt = (i: number) => i % 5): Series {
  const index = Float64Array.from({ length: count }, (_, i) => from + i);
  return { kind: "number", timesMs: index.map((i) => i * 15_000), values: index.map(sampleAt) };
}

function createTextSeries(from: number, count: number, textAt = (i: number) => `${i % 5}`): Series {
  const index = Array.from({ length: count }, (_, i) => from + i);
  return { kind: "text", timesMs: Float64Array.from(index, (i) => i * 15_000), texts: index.map(textAt) };
}

/** Appends parts one by one. */
function appendParts(parts: readonly Series[], samplesMax?: number): { tail: Segment; chunks: Segment[] } {
  const chunks: Segment[] = [];
  let tail: Segment | undefined;
  for (const part of parts) {
    const growth = growTail(tail, part, samplesMax);
    chunks.push(...growth.chunks);
    tail = growth.tail;
  }
  if (tail === undefined) throw new Error("give at least one part");
  return { tail, chunks };
}

describe("sample integrity", () => {
  const cases: [name: string, parts: Series[]][] = [
    ["one sample", [createNumberSeries(0, 1)]],
    ["as many samples as fit", [createNumberSeries(0, 512)]],
    ["one more sample than fits", [createNumberSeries(0, 513)]],
    ["until the tail is exactly full", [createNumberSeries(0, 500), createNumberSeries(500, 12)]],
    ["one sample to a full tail", [createNumberSeries(0, 500), createNumberSeries(500, 13)]],
    ["many samples at once", [createNumberSeries(0, 5_000)]],
    ["samples one by one", Array.from({ length: 1_100 }, (_, i) => createNumberSeries(i, 1))],
    ["noise one by one", Array.from({ length: 900 }, (_, i) => createNumberSeries(i, 1, Math.sin))],
    ["texts one by one", Array.from({ length: 600 }, (_, i) => createTextSeries(i, 1))],
    ["long texts", Array.from({ length: 9 }, (_, i) => createTextSeries(4 * i, 4, (j) => `${j}`.repeat(1_000)))],
  ];
  test.each(cases)("keeps all samples and consistent rows when appending %s", (_, parts) => {
    const { tail, chunks } = appendParts(parts);
    const rows = [...chunks, tail];
    expect(joinSeries(rows.map(({ blob }) => decodeChunk(blob)))).toEqual(joinSeries(parts));
    for (const { blob, startMs, endMs, count } of rows) {
      const { timesMs } = decodeChunk(blob);
      expect([startMs, endMs, count]).toEqual([timesMs[0], timesMs.at(-1), timesMs.length]);
      expect(count).toBeLessThanOrEqual(CHUNK_SAMPLES_MAX);
    }
    expect(tail.blob.length).toBeLessThanOrEqual(4_096);
  });
});

test("appends to a tail without re-encoding it while it has enough space", () => {
  const first = growTail(undefined, createNumberSeries(0, 40)).tail;
  const { tail, chunks } = growTail(first, createNumberSeries(40, 40));
  expect(chunks).toEqual([]);
  expect(tail.blob.subarray(0, first.blob.length)).toEqual(first.blob);
});

test("re-encodes single-sample parts together when their headers fill the tail", () => {
  const { tail, chunks } = appendParts(Array.from({ length: 500 }, (_, i) => createNumberSeries(i, 1)));
  expect(chunks).toEqual([]);
  expect(tail.count).toBe(500);
  expect(tail.blob.length).toBeLessThan(500 * 8);
});

test("keeps a single long string in the tail regardless of its length", () => {
  const { tail, chunks } = appendParts([
    createTextSeries(0, 1, () => "x".repeat(99_999)),
    createTextSeries(1, 1, () => "y".repeat(99_999)),
  ]);
  expect([tail.count, chunks.map(({ count }) => count)]).toEqual([1, [1]]);
});

test("moves earlier samples to a chunk when the series kind changes", () => {
  const { tail, chunks } = appendParts([createNumberSeries(0, 3), createTextSeries(3, 2), createNumberSeries(5, 1)]);
  expect([...chunks, tail].map(({ blob }) => decodeChunk(blob).kind)).toEqual(["number", "text", "number"]);
  expect([...chunks, tail].map(({ count }) => count)).toEqual([3, 2, 1]);
});

test("varies the tail size limit per series to stagger chunk creation", () => {
  const limits = Array.from({ length: 16 }, (_, id) => getSamplesMax(id));
  expect(new Set(limits).size).toBe(8);
  expect(Math.max(...limits)).toBe(CHUNK_SAMPLES_MAX);
  expect(Math.min(...limits)).toBeGreaterThan(CHUNK_SAMPLES_MAX / 2);
  expect(appendParts([createNumberSeries(0, 1_000)], 100).tail.count).toBe(100);
});
