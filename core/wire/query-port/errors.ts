/** Errors of the extension's protocol. */

/** Change the request; unknown name; try again later; an error in the collector. */
export const ERROR_CODES = ["bad-request", "not-found", "unavailable", "internal"] as const;
export type ErrorCode = (typeof ERROR_CODES)[number];

/** Details of an error in a PromQL expression. */
export interface ExpressionFault {
  /** syntax, evaluation, limit, timeout, canceled, or a value of a later version. */
  readonly reason: string;
  /** Position in the expression, in UTF-16 units; undefined if the error has none. */
  readonly offset?: number | undefined;
}

/** The document is incomplete, not well-formed, or does not conform to FORMAT.md. */
export class ExtensionError extends Error {
  override readonly name: string = "ExtensionError";
}

/** The collector answered with an error. */
export class RejectedError extends ExtensionError {
  override readonly name = "RejectedError";
  /** One of ERROR_CODES, or a code of a later version. */
  readonly code: string;
  /** Present if the error is in a PromQL expression. */
  readonly fault: ExpressionFault | undefined;

  constructor(code: string, message: string, fault?: ExpressionFault) {
    super(message);
    this.code = code;
    this.fault = fault;
  }
}
