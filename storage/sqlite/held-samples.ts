import { FloatPieces } from "../../core/model/history/float-pieces.js";
import { type HeldAt, samplesOf, stepOf } from "../../core/model/history/held-at.js";
import type { NumberSeries } from "../../core/model/history/series.js";
import { resized } from "../../core/model/util/resized.js";
import type { Runs } from "../codec/chunk-runs.js";

/** Collects the samples that series hold at given times, one series after another, without decoding the other samples. */
export class HeldSamples {
  readonly #heldAt: HeldAt;
  readonly #memory = new FloatPieces();
  /** Samples of the current series. */
  #timesMs = new Float64Array(1_024);
  #values = new Float64Array(1_024);
  #count = 0;

  constructor(heldAt: HeldAt) {
    this.#heldAt = heldAt;
  }

  /** Adds the samples from this time on. */
  add(runs: Runs, fromMs: number): void {
    const heldAt = this.#heldAt;
    const end = runs.count;
    /** The first sample of a step, and the number of samples in the previous step, which is usually about the same. */
    let first = runs.firstAtOrAfter(fromMs);
    let stride = 1;
    this.#reserve(end - first);
    const [timesMs, held] = [this.#timesMs, this.#values];
    const { ends, values: runValues } = runs;
    let run = 0;
    let count = this.#count;
    while (first < end) {
      const step = stepOf(heldAt, runs.timeOf(first));
      const untilMs = heldAt.startMs + step * heldAt.stepMs;
      let next = Math.min(end, first + stride);
      while (next < end && runs.timeOf(next) <= untilMs) next++;
      while (next > first + 1 && runs.timeOf(next - 1) > untilMs) next--;
      for (let sample = Math.max(first, next - samplesOf(heldAt, step)); sample < next; sample++) {
        while ((ends[run] as number) <= sample) run++;
        timesMs[count] = runs.timeOf(sample);
        held[count++] = runValues[run] as number;
      }
      stride = next - first;
      first = next;
    }
    this.#count = count;
  }

  /** @returns the samples added since the last call; undefined if there are none */
  take(): NumberSeries | undefined {
    const count = this.#count;
    if (count === 0) return undefined;
    this.#count = 0;
    const memory = this.#memory;
    return { kind: "number", timesMs: memory.copy(this.#timesMs, count), values: memory.copy(this.#values, count) };
  }

  #reserve(count: number): void {
    if (this.#count + count <= this.#values.length) return;
    const length = 2 * (this.#count + count);
    [this.#timesMs, this.#values] = [resized(this.#timesMs, length), resized(this.#values, length)];
  }
}
