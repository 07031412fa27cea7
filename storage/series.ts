/** Slices series. Times are in order, so every slice is a binary search. */
import { firstIndex } from "../core/base/first-index.js";
import type { Coverage, ManyQuery } from "../core/model/history/archive.js";
import type { Series } from "../core/model/history/series.js";

/** @returns index of the first time >= instantMs, or the length */
export function firstAtOrAfter(timesMs: Float64Array, instantMs: number): number {
  return firstIndex(0, timesMs.length, (i) => (timesMs[i] as number) >= instantMs);
}

/** @returns index of the first time > instantMs, or the length */
export function firstAfter(timesMs: Float64Array, instantMs: number): number {
  const i = firstAtOrAfter(timesMs, instantMs);
  return timesMs[i] === instantMs ? i + 1 : i;
}

/** Returns samples with begin <= index < end; numeric arrays are views. */
export function sliceSeries(series: Series, begin: number, end: number = series.timesMs.length): Series {
  if (begin === 0 && end === series.timesMs.length) return series;
  const timesMs = series.timesMs.subarray(begin, end);
  return series.kind === "number"
    ? { kind: "number", timesMs, values: series.values.subarray(begin, end) }
    : { kind: "text", timesMs, texts: series.texts.slice(begin, end) };
}

/** @returns the end of the requested range of a series, exclusive */
export function endOf({ toMs, endsMs }: ManyQuery, name: string): number {
  return Math.min(toMs, endsMs?.get(name) ?? toMs);
}

/** Returns samples with fromMs <= time < toMs, as views. */
export function cutSeries(series: Series, fromMs: number, toMs: number): Series {
  return sliceSeries(series, firstAtOrAfter(series.timesMs, fromMs), firstAtOrAfter(series.timesMs, toMs));
}

/** @returns the range from the first instant of either to the last */
export function widen(a: Coverage | undefined, b: Coverage | undefined): Coverage | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { fromMs: Math.min(a.fromMs, b.fromMs), toMs: Math.max(a.toMs, b.toMs) };
}
