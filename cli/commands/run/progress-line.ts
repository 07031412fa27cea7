/** The subset of process.stderr that the progress line uses. */
export interface ProgressOutput {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** The escape sequence that clears the current line. */
const CLEAR_LINE = "\r\x1b[K";

/** Displays a progress line at the bottom of a terminal and prints messages above it. */
export class ProgressLine {
  readonly #output: ProgressOutput;
  #shown = "";

  constructor(output: ProgressOutput) {
    this.#output = output;
  }

  /** Replaces the progress line, or removes it if the text is empty. Does nothing unless the output is a terminal. */
  show(text: string): void {
    if (this.#output.isTTY !== true || text === this.#shown) return;
    this.#output.write(`${CLEAR_LINE}${text}`);
    this.#shown = text;
  }

  /** Prints a message above the progress line. Later progress updates do not overwrite the message. */
  print(message: string): void {
    const shown = this.#shown;
    this.show("");
    this.#output.write(`${message}\n`);
    this.show(shown);
  }
}
