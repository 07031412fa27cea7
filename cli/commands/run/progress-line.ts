/** A progress line at the bottom of a terminal, with messages above it. */

/** The part of process.stderr that is used. */
export interface ProgressOutput {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Clears the current line. */
const CLEAR = "\r\x1b[K";

export class ProgressLine {
  readonly #output: ProgressOutput;
  #shown = "";

  constructor(output: ProgressOutput) {
    this.#output = output;
  }

  /** Replaces the line; "" removes it. Does nothing unless the output is a terminal. */
  show(text: string): void {
    if (this.#output.isTTY !== true || text === this.#shown) return;
    this.#output.write(`${CLEAR}${text}`);
    this.#shown = text;
  }

  /** Prints a permanent message above the line. */
  print(message: string): void {
    const shown = this.#shown;
    this.show("");
    this.#output.write(`${message}\n`);
    this.show(shown);
  }
}
