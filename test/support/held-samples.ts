import { type HeldAt, samplesOf, stepOf } from "../../core/model/history/held-at.js";
import type { Series } from "../../core/model/history/series.js";

/** The samples that a read with `heldAt` must return, as "time value": up to the last of its times before toMs; all texts. */
export function heldSamples(series: Series | undefined, heldAt: HeldAt, toMs: number): string[] {
  if (series === undefined) return [];
  const { timesMs } = series;
  const values: ArrayLike<unknown> = series.kind === "number" ? series.values : series.texts;
  const steps = Array.from(timesMs, (timeMs) => stepOf(heldAt, timeMs));
  return Array.from(timesMs, (timeMs, i) => `${timeMs} ${values[i]}`).filter((_, i) => {
    const step = steps[i] as number;
    if (series.kind === "text") return true;
    return heldAt.startMs + step * heldAt.stepMs < toMs && steps[i + samplesOf(heldAt, step)] !== step;
  });
}
