/**
 * Repeats valid values, for stores whose readers expect a sample at every step. gmond sends some metrics only every 20
 * minutes, but RRD files treat a silence longer than their heartbeat as unknown, and Prometheus shows a sample for five
 * minutes. A value is therefore repeated at each step while it is valid. If it expires before the next sample, a NaN is
 * inserted.
 *
 * All times and durations are integers in the same unit: seconds for RRD files, milliseconds for remote stores.
 *
 * Hot: one object is used for all series, and its arrays are reused.
 */
import { resized } from "../core/model/util/resized.js";

export class FilledSamples {
  times = new Float64Array(256);
  values = new Float64Array(256);
  count = 0;
  /** The newest sample, whether or not it caused an update. The next batch continues from here. */
  lastTime = Number.NaN;
  lastValue = Number.NaN;

  /** @param lastTime time of the series' newest sample; NaN if there is none */
  begin(lastTime: number, lastValue: number): void {
    this.count = 0;
    this.lastTime = lastTime;
    this.lastValue = lastValue;
  }

  /**
   * @param time time of the sample; skipped unless newer than the previous one
   * @param after updates up to this time are omitted
   * @param holds how long a sample is valid
   */
  add(time: number, value: number, after: number, step: number, holds: number): void {
    if (time <= this.lastTime) return;
    if (time - Math.max(after, this.lastTime) > step) this.#fill(time, after, step, holds);
    this.lastTime = time;
    this.lastValue = value;
    if (time > after) this.#push(time, value);
  }

  /** Repeats the last sample up to and including a time, while it is valid. */
  carry(until: number, after: number, step: number, holds: number): void {
    if (Number.isNaN(this.lastTime)) return;
    const from = Math.max(after, this.lastTime);
    const end = Math.min(until, this.lastTime + holds);
    for (let stepEnd = from - (from % step) + step; stepEnd <= end; stepEnd += step) {
      this.#push(stepEnd, this.lastValue);
    }
  }

  /** Fills the time between the last sample and a later one. */
  #fill(time: number, after: number, step: number, holds: number): void {
    if (Number.isNaN(this.lastTime)) return;
    const lastEnd = time - 1 - ((time - 1) % step);
    this.carry(time - 1, after, step, holds);
    const filled = this.count > 0 ? (this.times[this.count - 1] as number) : Math.max(after, this.lastTime);
    if (this.lastTime + holds < time && lastEnd > filled) this.#push(lastEnd, Number.NaN);
  }

  #push(time: number, value: number): void {
    if (this.count === this.times.length) {
      this.times = resized(this.times, 2 * this.count);
      this.values = resized(this.values, 2 * this.count);
    }
    this.times[this.count] = time;
    this.values[this.count++] = value;
  }
}
