/** Converts batches for remote stores: only numbers, with times in whole ms. Pure. */
import type { SeriesBatch } from "../../core/model/history/archive.js";
import type { NumberSeries } from "../../core/model/history/series.js";

/** Keeps the first of several samples within one ms. @returns the same batches if nothing had to be changed */
export function wholeMs(batches: readonly SeriesBatch[]): SeriesBatch[] {
  const whole: SeriesBatch[] = [];
  for (const batch of batches) {
    const { series } = batch;
    if (series.kind !== "number" || series.timesMs.length === 0) continue;
    whole.push(series.timesMs.every(Number.isInteger) ? batch : { ...batch, series: rounded(series) });
  }
  return whole;
}

function rounded({ timesMs: exactMs, values }: NumberSeries): NumberSeries {
  const timesMs = exactMs.map(Math.floor);
  const isFirst = (_: number, i: number) => timesMs[i] !== timesMs[i - 1];
  return { kind: "number", timesMs: timesMs.filter(isFirst), values: values.filter(isFirst) };
}
