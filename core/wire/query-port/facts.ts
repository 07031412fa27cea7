/** Information included in every response. */

/** The format version. It is incremented only for changes that old readers could misinterpret, not for additions. */
export const FORMAT_VERSION = 2;

export interface DocumentFacts {
  /** Identifies the collector process. Frame numbers are comparable only within one process. */
  readonly instance: string;
  /** The collector's current time, epoch ms. */
  readonly nowMs: number;
}
