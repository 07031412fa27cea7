import { type HeldAt, samplesOf, stepOf } from "../../core/model/history/held-at.js";

type TakeNumber = (row: number, timeMs: number, value: number) => void;

/** Passes on only the few numbers of each row that matter at certain times. Hot: runs for each sample in the window. */
export class HeldRows {
  readonly #heldAt: HeldAt;
  readonly #take: TakeNumber;
  /** By row: the two newest samples of the current step (NaN: none), and the end of the step. */
  readonly #lastMs: Float64Array;
  readonly #last: Float64Array;
  readonly #beforeMs: Float64Array;
  readonly #before: Float64Array;
  readonly #untilMs: Float64Array;

  constructor(rowCount: number, heldAt: HeldAt, take: TakeNumber) {
    this.#heldAt = heldAt;
    this.#take = take;
    const rows = () => new Float64Array(rowCount).fill(Number.NaN);
    [this.#lastMs, this.#last, this.#beforeMs, this.#before, this.#untilMs] = [rows(), rows(), rows(), rows(), rows()];
  }

  add(row: number, timeMs: number, value: number): void {
    const lastMs = this.#lastMs[row] as number;
    // A new step; also the first sample, and one after the clock was set back.
    if (!(timeMs > lastMs && timeMs <= (this.#untilMs[row] as number))) {
      this.#handOn(row);
      const { startMs, stepMs } = this.#heldAt;
      this.#untilMs[row] = startMs + stepOf(this.#heldAt, timeMs) * stepMs;
      this.#beforeMs[row] = Number.NaN;
    } else {
      this.#beforeMs[row] = lastMs;
      this.#before[row] = this.#last[row] as number;
    }
    this.#lastMs[row] = timeMs;
    this.#last[row] = value;
  }

  end(): void {
    for (let row = 0; row < this.#last.length; row++) this.#handOn(row);
  }

  #handOn(row: number): void {
    const lastMs = this.#lastMs[row] as number;
    if (Number.isNaN(lastMs)) return;
    const beforeMs = this.#beforeMs[row] as number;
    if (!Number.isNaN(beforeMs) && samplesOf(this.#heldAt, stepOf(this.#heldAt, lastMs)) === 2) {
      this.#take(row, beforeMs, this.#before[row] as number);
    }
    this.#take(row, lastMs, this.#last[row] as number);
  }
}
