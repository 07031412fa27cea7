/** Errors of the query port protocol. */

/**
 * Error codes:
 * - bad-request: the request is invalid
 * - forbidden: the client may not read
 * - not-found: a name in the request is unknown
 * - unavailable: the client should retry later
 * - internal: the collector failed
 */
export const ERROR_CODES = ["bad-request", "forbidden", "not-found", "unavailable", "internal"] as const;
export type ErrorCode = (typeof ERROR_CODES)[number];

/** Details of an error in a PromQL expression. */
export interface ExpressionProblem {
  /** One of "syntax", "evaluation", "limit", "timeout" or "canceled", or a value added in a newer version. */
  readonly reason: string;
  /** Position in the expression, in UTF-16 code units; undefined if the error has no position. */
  readonly offset?: number | undefined;
}

/** The document is incomplete, not well-formed, or does not conform to FORMAT.md. */
export class ProtocolError extends Error {
  override readonly name: string = "ProtocolError";
}

/** The collector responded with an error. */
export class RejectedError extends ProtocolError {
  override readonly name = "RejectedError";
  /** One of ERROR_CODES, or a code added in a newer version. */
  readonly code: string;
  /** Present if the error is in a PromQL expression. */
  readonly problem: ExpressionProblem | undefined;

  constructor(code: string, message: string, problem?: ExpressionProblem) {
    super(message);
    this.code = code;
    this.problem = problem;
  }
}
