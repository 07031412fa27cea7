import type { Series } from "../../core/model/history/series.js";
import { countNeededSamples, getStepIndex, type TimeGrid } from "../../core/model/history/time-grid.js";

/**
 * Lists the samples that a read with `heldAt` must return, as "time value" strings. Numeric samples are included up to
 * the last grid time before `toMs`. Text samples are always included.
 */
export function listHeldSamples(series: Series | undefined, heldAt: TimeGrid, toMs: number): string[] {
  if (series === undefined) return [];
  const { timesMs } = series;
  const values: ArrayLike<unknown> = series.kind === "number" ? series.values : series.texts;
  const steps = Array.from(timesMs, (timeMs) => getStepIndex(heldAt, timeMs));
  return Array.from(timesMs, (timeMs, i) => `${timeMs} ${values[i]}`).filter((_, i) => {
    const step = steps[i] as number;
    if (series.kind === "text") return true;
    return heldAt.startMs + step * heldAt.stepMs < toMs && steps[i + countNeededSamples(heldAt, step)] !== step;
  });
}
