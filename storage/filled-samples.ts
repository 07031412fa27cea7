import { resizeArray } from "../core/model/util/resize-array.js";

/**
 * Repeats valid values, for stores whose readers expect a sample at every step. gmond sends some metrics only every 20
 * minutes, but RRD files treat a gap longer than their heartbeat as unknown, and Prometheus shows a sample for five
 * minutes. A value is therefore repeated at each step while it is valid. If it expires before the next sample, a NaN is
 * inserted.
 *
 * All times and durations are integers in the same unit: seconds for RRD files, milliseconds for remote stores.
 *
 * This is on the hot path, so one object is used for all series, and its arrays are reused.
 */
export class FilledSamples {
  times = new Float64Array(256);
  values = new Float64Array(256);
  count = 0;
  /**
   * The most recently added sample, even if it was omitted from the output. The next batch continues from this sample.
   */
  lastTime = Number.NaN;
  lastValue = Number.NaN;

  /**
   * Starts a new series.
   * @param lastTime the time of the series' newest sample, or NaN if there is none
   */
  begin(lastTime: number, lastValue: number): void {
    this.count = 0;
    this.lastTime = lastTime;
    this.lastValue = lastValue;
  }

  /**
   * Fills the gap since the previous sample, then adds the new sample. The sample is ignored unless it is newer than
   * the previous one.
   * @param after only samples later than this time are output
   * @param validFor how long a sample remains valid
   */
  add(time: number, value: number, after: number, step: number, validFor: number): void {
    if (time <= this.lastTime) return;
    if (time - Math.max(after, this.lastTime) > step) this.#fill(time, after, step, validFor);
    this.lastTime = time;
    this.lastValue = value;
    if (time > after) this.#push(time, value);
  }

  /** Repeats the last sample up to and including `until`, as long as it is valid. */
  carryForward(until: number, after: number, step: number, validFor: number): void {
    if (Number.isNaN(this.lastTime)) return;
    const from = Math.max(after, this.lastTime);
    const end = Math.min(until, this.lastTime + validFor);
    for (let stepEnd = from - (from % step) + step; stepEnd <= end; stepEnd += step) {
      this.#push(stepEnd, this.lastValue);
    }
  }

  /** Fills the gap between the last sample and a later sample. */
  #fill(time: number, after: number, step: number, validFor: number): void {
    if (Number.isNaN(this.lastTime)) return;
    const lastEnd = time - 1 - ((time - 1) % step);
    this.carryForward(time - 1, after, step, validFor);
    const filledUntil = this.count > 0 ? (this.times[this.count - 1] as number) : Math.max(after, this.lastTime);
    if (this.lastTime + validFor < time && lastEnd > filledUntil) this.#push(lastEnd, Number.NaN);
  }

  #push(time: number, value: number): void {
    if (this.count === this.times.length) {
      this.times = resizeArray(this.times, 2 * this.count);
      this.values = resizeArray(this.values, 2 * this.count);
    }
    this.times[this.count] = time;
    this.values[this.count++] = value;
  }
}
