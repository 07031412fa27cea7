import type { Buckets, NumberSeries } from "../../core/model/history/series.js";

/** Aggregates samples into steps in the simplest possible way, as a reference for the stores and the collector. */
export function computeBuckets(
  { timesMs, values }: NumberSeries,
  fromMs: number,
  toMs: number,
  stepMs: number,
): Buckets {
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const steps = Array.from({ length: Math.max(0, Math.ceil((toMs - startMs) / stepMs)) }, (): number[] => []);
  for (const [i, timeMs] of timesMs.entries()) {
    const value = values[i] as number;
    if (!Number.isNaN(value)) steps[Math.floor((timeMs - startMs) / stepMs)]?.push(value);
  }
  const mapSteps = (summarize: (list: readonly number[]) => number) =>
    Float64Array.from(steps, (list) => (list.length === 0 ? Number.NaN : summarize(list)));
  return {
    startMs,
    stepMs,
    min: mapSteps((list) => list.reduce((a, b) => Math.min(a, b))),
    avg: mapSteps((list) => list.reduce((a, b) => a + b) / list.length),
    max: mapSteps((list) => list.reduce((a, b) => Math.max(a, b))),
  };
}
