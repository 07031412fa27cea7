import type { SeriesBatch } from "../../core/model/history/archive.js";
import type { NumberSeries } from "../../core/model/history/series.js";

/**
 * Converts batches for remote stores: drops string series and empty series, and rounds times down to whole ms, keeping
 * only the first sample within each ms. Batches that need no change are returned as they are, and the input is not
 * modified.
 */
export function toWholeMs(batches: readonly SeriesBatch[]): SeriesBatch[] {
  const result: SeriesBatch[] = [];
  for (const batch of batches) {
    const { series } = batch;
    if (series.kind !== "number" || series.timesMs.length === 0) continue;
    result.push(series.timesMs.every(Number.isInteger) ? batch : { ...batch, series: floorTimes(series) });
  }
  return result;
}

function floorTimes({ timesMs: exactMs, values }: NumberSeries): NumberSeries {
  const timesMs = exactMs.map(Math.floor);
  const isFirst = (_: number, i: number) => timesMs[i] !== timesMs[i - 1];
  return { kind: "number", timesMs: timesMs.filter(isFirst), values: values.filter(isFirst) };
}
