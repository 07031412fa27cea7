/** Helpers for slicing series. Times are sorted, so positions are found by binary search. */
import { findFirstIndex } from "../core/base/first-index.js";
import type { Coverage, ManyQuery } from "../core/model/history/archive.js";
import type { Series } from "../core/model/history/series.js";

/** Returns the index of the first time >= instantMs, or the length if there is none. */
export function findFirstAtOrAfter(timesMs: Float64Array, instantMs: number): number {
  return findFirstIndex(0, timesMs.length, (i) => (timesMs[i] as number) >= instantMs);
}

/** Returns the index of the first time > instantMs, or the length if there is none. */
export function findFirstAfter(timesMs: Float64Array, instantMs: number): number {
  const i = findFirstAtOrAfter(timesMs, instantMs);
  return timesMs[i] === instantMs ? i + 1 : i;
}

/** Returns the samples with begin <= index < end. Typed arrays in the result are views, not copies. */
export function sliceSeries(series: Series, begin: number, end: number = series.timesMs.length): Series {
  if (begin === 0 && end === series.timesMs.length) return series;
  const timesMs = series.timesMs.subarray(begin, end);
  return series.kind === "number"
    ? { kind: "number", timesMs, values: series.values.subarray(begin, end) }
    : { kind: "text", timesMs, texts: series.texts.slice(begin, end) };
}

/** Returns the exclusive end of the range that a query requests for the named series. */
export function getRangeEndMs({ toMs, endsMs }: ManyQuery, name: string): number {
  return Math.min(toMs, endsMs?.get(name) ?? toMs);
}

/** Returns the samples with fromMs <= time < toMs. Typed arrays in the result are views, not copies. */
export function sliceByTime(series: Series, fromMs: number, toMs: number): Series {
  return sliceSeries(series, findFirstAtOrAfter(series.timesMs, fromMs), findFirstAtOrAfter(series.timesMs, toMs));
}

/** Returns the smallest range that covers both ranges. An undefined range is ignored. */
export function mergeRanges(a: Coverage | undefined, b: Coverage | undefined): Coverage | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { fromMs: Math.min(a.fromMs, b.fromMs), toMs: Math.max(a.toMs, b.toMs) };
}
