import { countNeededSamples, getStepIndex, type TimeGrid } from "../../core/model/history/time-grid.js";

type NumberCallback = (row: number, timeMs: number, value: number) => void;

/**
 * Downsamples each row to the few values needed at the given evaluation times. This is a hot path: it runs for each
 * sample in the window.
 */
export class RowDownsampler {
  readonly #heldAt: TimeGrid;
  readonly #emit: NumberCallback;
  /** Per-row state: the two newest samples in the current step (NaN if absent) and the step's end time. */
  readonly #lastMs: Float64Array;
  readonly #last: Float64Array;
  readonly #previousMs: Float64Array;
  readonly #previous: Float64Array;
  readonly #untilMs: Float64Array;

  constructor(rowCount: number, heldAt: TimeGrid, emit: NumberCallback) {
    this.#heldAt = heldAt;
    this.#emit = emit;
    const createRowArray = () => new Float64Array(rowCount).fill(Number.NaN);
    [this.#lastMs, this.#last, this.#previousMs, this.#previous, this.#untilMs] = [
      createRowArray(),
      createRowArray(),
      createRowArray(),
      createRowArray(),
      createRowArray(),
    ];
  }

  add(row: number, timeMs: number, value: number): void {
    const lastMs = this.#lastMs[row] as number;
    // Start a new step. This also handles the very first sample and the first sample after the clock was set back.
    if (!(timeMs > lastMs && timeMs <= (this.#untilMs[row] as number))) {
      this.#flushRow(row);
      const { startMs, stepMs } = this.#heldAt;
      this.#untilMs[row] = startMs + getStepIndex(this.#heldAt, timeMs) * stepMs;
      this.#previousMs[row] = Number.NaN;
    } else {
      this.#previousMs[row] = lastMs;
      this.#previous[row] = this.#last[row] as number;
    }
    this.#lastMs[row] = timeMs;
    this.#last[row] = value;
  }

  end(): void {
    for (let row = 0; row < this.#last.length; row++) this.#flushRow(row);
  }

  #flushRow(row: number): void {
    const lastMs = this.#lastMs[row] as number;
    if (Number.isNaN(lastMs)) return;
    const previousMs = this.#previousMs[row] as number;
    if (!Number.isNaN(previousMs) && countNeededSamples(this.#heldAt, getStepIndex(this.#heldAt, lastMs)) === 2) {
      this.#emit(row, previousMs, this.#previous[row] as number);
    }
    this.#emit(row, lastMs, this.#last[row] as number);
  }
}
