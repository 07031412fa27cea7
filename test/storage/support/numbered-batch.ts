/** Creates batches that are fully determined by their number, so that a test knows what a killed process wrote. */
import type { SeriesBatch } from "../../../core/model/history/archive.js";

/** Number of series in each batch. */
export const SERIES = 25;
/** Number of samples for each series in a batch. */
export const SAMPLES = 7;

/** Returns the key of the series with the given number. */
export const createKey = (series: number) => ({ cluster: "khab", host: `node${series}`, metric: "load_one" });

/** Creates the batch with the given number, which has SAMPLES samples for each of SERIES series. */
export function createNumberedBatch(number: number): SeriesBatch[] {
  return Array.from({ length: SERIES }, (_, series) => {
    const first = number * SAMPLES;
    const timesMs = Float64Array.from({ length: SAMPLES }, (_, i) => 1_700_000_000_000 + (first + i) * 15_000);
    const values = Float64Array.from({ length: SAMPLES }, (_, i) => ((first + i) * (series + 1)) % 1_000);
    return { key: createKey(series), type: "double", units: "", series: { kind: "number", timesMs, values } };
  });
}
