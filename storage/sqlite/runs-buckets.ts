/** Summarizes the runs of a chunk by steps, one run at a time, without creating samples. */
import { firstIndex } from "../../core/base/first-index.js";
import type { BucketGrid } from "../../core/model/history/bucket-table.js";
import type { Runs } from "../codec/chunk-runs.js";

/**
 * Adds the samples from the one with index `first` on to a row of the grid. Hot: called for each run of a day of a thousand hosts.
 * The values of a step are summed in local variables and added to the grid once.
 */
export function addRuns(grid: BucketGrid, row: number, runs: Runs, first: number): void {
  const { count: end, ends, values, timesMs, runCount, steady, startMs, stepMs } = runs;
  const { startMs: gridMs, stepMs: gridStepMs } = grid;
  const isPaced = steady && stepMs > 0;
  let r = firstIndex(0, runCount, (run) => (ends[run] as number) > first);
  // Numbers of samples fit into 31 bits here, and "| 0" tells the compiler.
  let i = first | 0;
  // Steps are counted, because calculating each from its first sample makes the processor wait for two divisions in a row.
  for (let step = Math.floor((runs.timeOf(i) - gridMs) / gridStepMs) | 0; i < end && step < grid.steps; step++) {
    const stepEndMs = gridMs + (step + 1) * gridStepMs;
    let before = i;
    if (isPaced) before = Math.min(end, Math.ceil((stepEndMs - startMs) / stepMs)) | 0;
    else while (before < end && (steady ? startMs : (timesMs[before] as number)) < stepEndMs) before++;
    let count = 0;
    let sum = 0;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    while (i < before && r < runCount) {
      const value = values[r] as number;
      const runEnd = ends[r] as number;
      let length = before - i;
      if (runEnd <= before) {
        length = runEnd - i;
        r++;
      }
      i += length;
      if (Number.isNaN(value)) continue;
      count += length;
      sum += value * length;
      if (value < min) min = value;
      if (value > max) max = value;
    }
    if (count > 0) grid.addSummary(row, step, count, sum, min, max);
  }
}
