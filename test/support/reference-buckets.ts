/** Aggregates samples by steps in the simplest way, as a reference for stores and the collector. */
import type { Buckets, NumberSeries } from "../../core/model/history/series.js";

export function bucketsOf({ timesMs, values }: NumberSeries, fromMs: number, toMs: number, stepMs: number): Buckets {
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const steps = Array.from({ length: Math.max(0, Math.ceil((toMs - startMs) / stepMs)) }, (): number[] => []);
  for (const [i, timeMs] of timesMs.entries()) {
    const value = values[i] as number;
    if (!Number.isNaN(value)) steps[Math.floor((timeMs - startMs) / stepMs)]?.push(value);
  }
  const each = (summary: (list: readonly number[]) => number) =>
    Float64Array.from(steps, (list) => (list.length === 0 ? Number.NaN : summary(list)));
  return {
    startMs,
    stepMs,
    min: each((list) => list.reduce((a, b) => Math.min(a, b))),
    avg: each((list) => list.reduce((a, b) => a + b) / list.length),
    max: each((list) => list.reduce((a, b) => Math.max(a, b))),
  };
}
