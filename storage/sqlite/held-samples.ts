import { FloatArena } from "../../core/model/history/float-arena.js";
import type { NumberSeries } from "../../core/model/history/series.js";
import { countNeededSamples, getStepIndex, type TimeGrid } from "../../core/model/history/time-grid.js";
import { resizeArray } from "../../core/model/util/resize-array.js";
import type { Runs } from "../codec/chunk-runs.js";

/**
 * Collects the most recent sample at each time of a grid, one series at a time. The samples in between are not decoded.
 */
export class HeldSamples {
  readonly #heldAt: TimeGrid;
  readonly #arena = new FloatArena();
  /** Samples of the current series. */
  #timesMs = new Float64Array(1_024);
  #values = new Float64Array(1_024);
  #count = 0;

  constructor(heldAt: TimeGrid) {
    this.#heldAt = heldAt;
  }

  /** Adds the samples at or after `fromMs`. */
  add(runs: Runs, fromMs: number): void {
    const heldAt = this.#heldAt;
    const end = runs.count;
    /**
     * `first` is the index of a step's first sample. `stride` is the previous step's sample count, which is usually a
     * good estimate for the next step.
     */
    let first = runs.findFirstAtOrAfter(fromMs);
    let stride = 1;
    this.#reserve(end - first);
    const [timesMs, heldValues] = [this.#timesMs, this.#values];
    const { ends, values: runValues } = runs;
    let run = 0;
    let count = this.#count;
    while (first < end) {
      const step = getStepIndex(heldAt, runs.timeAt(first));
      const untilMs = heldAt.startMs + step * heldAt.stepMs;
      let next = Math.min(end, first + stride);
      while (next < end && runs.timeAt(next) <= untilMs) next++;
      while (next > first + 1 && runs.timeAt(next - 1) > untilMs) next--;
      for (let sample = Math.max(first, next - countNeededSamples(heldAt, step)); sample < next; sample++) {
        while ((ends[run] as number) <= sample) run++;
        timesMs[count] = runs.timeAt(sample);
        heldValues[count++] = runValues[run] as number;
      }
      stride = next - first;
      first = next;
    }
    this.#count = count;
  }

  /** Returns the samples added since the last call, or undefined if there are none. */
  take(): NumberSeries | undefined {
    const count = this.#count;
    if (count === 0) return undefined;
    this.#count = 0;
    const memory = this.#arena;
    return { kind: "number", timesMs: memory.copy(this.#timesMs, count), values: memory.copy(this.#values, count) };
  }

  #reserve(count: number): void {
    if (this.#count + count <= this.#values.length) return;
    const length = 2 * (this.#count + count);
    [this.#timesMs, this.#values] = [resizeArray(this.#timesMs, length), resizeArray(this.#values, length)];
  }
}
