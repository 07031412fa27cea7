/**
 * Errors in the Prometheus API format, each with a machine-readable type, a human-readable message and a matching HTTP
 * status.
 */
import { getErrorMessage } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import { CollectorRejected, CollectorUnreachable } from "../../client/client.js";
import { HttpProblem, toProblem } from "../problem.js";

type ErrorType = "bad_data" | "execution" | "timeout" | "canceled" | "unavailable" | "not_found" | "internal";

/** A missing or invalid parameter. */
export class BadData extends Error {}

export interface ApiError {
  readonly status: number;
  readonly errorType: ErrorType;
  readonly error: string;
}

const QUERY_ERRORS: Readonly<Record<QueryError["reason"], readonly [status: number, errorType: ErrorType]>> = {
  syntax: [400, "bad_data"],
  evaluation: [422, "execution"],
  limit: [422, "execution"],
  timeout: [503, "timeout"],
  canceled: [503, "canceled"],
};

/** Converts any error to a Prometheus API error. The messages of internal errors are not exposed. */
export function toApiError(error: unknown): ApiError {
  const text = getErrorMessage(error);
  if (error instanceof BadData) return { status: 400, errorType: "bad_data", error: text };
  if (error instanceof QueryError) {
    const [status, errorType] = QUERY_ERRORS[error.reason];
    return { status, errorType, error: text };
  }
  const isUnreachable = error instanceof CollectorUnreachable;
  if (isUnreachable || (error instanceof CollectorRejected && error.code === "unavailable")) {
    return { status: 503, errorType: "unavailable", error: text };
  }
  const problem = toProblem(error) ?? new HttpProblem(500, "internal error; see the viewer's log");
  const { status } = problem;
  const errorType =
    status === 404 ? "not_found" : status === 503 ? "unavailable" : status < 500 ? "bad_data" : "internal";
  return { status, errorType, error: problem.message };
}

/**
 * Adds the line and column to a syntax error. Both are 1-based, as in Prometheus. Other errors are returned unchanged.
 * @param name the name of the parameter that contains the expression
 */
export function withErrorPosition(error: unknown, name: string, text: string): unknown {
  if (!(error instanceof QueryError) || error.reason !== "syntax") return error;
  const before = text.slice(0, error.offset ?? 0).split("\n");
  const position = error.offset === undefined ? "" : `${before.length}:${(before.at(-1) ?? "").length + 1}: `;
  return new BadData(`invalid parameter "${name}": ${position}parse error: ${error.message}`);
}
