/** An intermittent fault, reported until a whole spill has completed without it. */
export class SpillFault {
  #message = "";
  #isNew = false;

  /** "" if there is no fault. */
  get message(): string {
    return this.#message;
  }

  /** @returns whether this is the first report */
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
