/** Tracks an intermittent failure. The failure is reported until an entire spill completes without a recurrence. */
export class SpillFailure {
  #message = "";
  #isNew = false;

  /** The last error message; "" if there is no failure. */
  get message(): string {
    return this.#message;
  }

  /** Records a failure. Returns true unless a failure was already being reported. */
  report(message: string): boolean {
    const isFirst = this.#message === "";
    this.#message = message;
    this.#isNew = true;
    return isFirst;
  }

  endSpill(): void {
    if (!this.#isNew) this.#message = "";
    this.#isNew = false;
  }
}
