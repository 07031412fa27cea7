import { VirtualClock } from "./virtual-clock.js";

/** A clock that advances by `costMs` on every read, so that time-limited work stops after one or two reads. */
export class SlowClock extends VirtualClock {
  costMs = 0;
  #spentMs = 0;

  override monotonicMs(): number {
    this.#spentMs += this.costMs;
    return super.monotonicMs() + this.#spentMs;
  }
}
