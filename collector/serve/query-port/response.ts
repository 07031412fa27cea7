/** Responses to requests in our own grammar: a document or an error document. */
import { getErrorMessage } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import { QueryError } from "../../../core/promql/error.js";
import { type ErrorCode, type ExpressionProblem, writeError } from "../../../core/wire/query-port/index.js";
import { HistoryError } from "../../history/history.js";

/** Maps each QueryError reason to the error code that is sent to clients. */
const QUERY_CODES: Readonly<Record<QueryError["reason"], ErrorCode>> = {
  syntax: "bad-request",
  evaluation: "bad-request",
  limit: "bad-request",
  timeout: "unavailable",
  canceled: "unavailable",
};

export interface QueryPortResponse {
  /** Set only for an error document. */
  readonly error?: ErrorCode | undefined;
  /** Identifies the content, as in GangliaResponse. If absent, the document is not shared. */
  readonly key?: string;
  /** Builds the document. It reads live views, so the result must be fully consumed in the same event-loop turn. */
  build(): Iterable<string>;
}

/**
 * Creates an error response. If `problem` is given, the response includes the position of the error in the expression.
 */
export function createErrorResponse(error: ErrorCode, message: string, problem?: ExpressionProblem): QueryPortResponse {
  return { error, build: () => [writeError(error, message, problem)] };
}

/**
 * Converts a thrown error into an error response, logging it if it is unexpected.
 * @param verb the verb of the failed request
 */
export function toErrorResponse(error: unknown, verb: string, logger: Logger): QueryPortResponse {
  if (error instanceof HistoryError) return createErrorResponse("bad-request", getErrorMessage(error));
  if (error instanceof QueryError) {
    // Include the expression position only for PromQL verbs, because clients of the other verbs cannot parse it.
    const problem = ["query", "series", "where"].includes(verb) ? error : undefined;
    return createErrorResponse(QUERY_CODES[error.reason], getErrorMessage(error), problem);
  }
  if (error instanceof Rejection) return createErrorResponse("unavailable", getErrorMessage(error));
  logger.error({ verb, error: getErrorMessage(error) }, "a query failed");
  return createErrorResponse("internal", `the query failed: ${getErrorMessage(error)}`);
}
