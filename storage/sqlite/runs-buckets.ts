/** Aggregates the runs of a chunk into buckets, one run at a time, without materializing samples. */
import { findFirstIndex } from "../../core/base/first-index.js";
import type { BucketGrid } from "../../core/model/history/bucket-table.js";
import type { Runs } from "../codec/chunk-runs.js";

/**
 * Adds the samples from index `first` onwards to a row of the grid. Hot path: a one-day query across a thousand hosts
 * passes every run through this function. Each step's values are therefore summed in local variables and added to the
 * grid once.
 */
export function addRuns(grid: BucketGrid, row: number, runs: Runs, first: number): void {
  const { count: end, ends, values, timesMs, runCount, evenlySpaced: isEvenlySpaced, startMs, stepMs } = runs;
  const { startMs: gridMs, stepMs: gridStepMs } = grid;
  const isPaced = isEvenlySpaced && stepMs > 0;
  let r = findFirstIndex(0, runCount, (run) => (ends[run] as number) > first);
  // Sample indexes fit in 31 bits. The "| 0" lets V8 use integer arithmetic.
  let i = first | 0;
  // Increment the step, because computing it from its first sample would stall the CPU on two consecutive divisions.
  for (let step = Math.floor((runs.timeAt(i) - gridMs) / gridStepMs) | 0; i < end && step < grid.steps; step++) {
    const stepEndMs = gridMs + (step + 1) * gridStepMs;
    let stepEnd = i;
    if (isPaced) stepEnd = Math.min(end, Math.ceil((stepEndMs - startMs) / stepMs)) | 0;
    else while (stepEnd < end && (isEvenlySpaced ? startMs : (timesMs[stepEnd] as number)) < stepEndMs) stepEnd++;
    let count = 0;
    let sum = 0;
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    while (i < stepEnd && r < runCount) {
      const value = values[r] as number;
      const runEnd = ends[r] as number;
      let length = stepEnd - i;
      if (runEnd <= stepEnd) {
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
