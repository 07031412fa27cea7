/** An error in an RRD file or a command. Messages use rrdtool's wording, which scripts depend on. */
export class RrdError extends Error {
  override readonly name = "RrdError";
  /** Output to print before the error message. Some commands print -1. */
  readonly output: string;

  /**
   * Creates the error.
   * @param options.cause the underlying system error, if any
   */
  constructor(message: string, options: { readonly output?: string; readonly cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.output = options.output ?? "";
  }
}
