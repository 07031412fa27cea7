/** Errors in Prometheus's format: a type for programs, a text for people, and a matching status. */
import { messageOf } from "../../../core/base/errors.js";
import { QueryError } from "../../../core/promql/error.js";
import { CollectorRejected, CollectorUnreachable } from "../../client/client.js";
import { HttpProblem, problemOf } from "../problem.js";

type ErrorType = "bad_data" | "execution" | "timeout" | "canceled" | "unavailable" | "not_found" | "internal";

/** A missing or invalid parameter. */
export class BadData extends Error {}

export interface ApiError {
  readonly status: number;
  readonly errorType: ErrorType;
  readonly error: string;
}

const QUERY_FAULTS: Readonly<Record<QueryError["reason"], readonly [status: number, errorType: ErrorType]>> = {
  syntax: [400, "bad_data"],
  evaluation: [422, "execution"],
  limit: [422, "execution"],
  timeout: [503, "timeout"],
  canceled: [503, "canceled"],
};

export function apiErrorOf(error: unknown): ApiError {
  const text = messageOf(error);
  if (error instanceof BadData) return { status: 400, errorType: "bad_data", error: text };
  if (error instanceof QueryError) {
    const [status, errorType] = QUERY_FAULTS[error.reason];
    return { status, errorType, error: text };
  }
  const isAway = error instanceof CollectorUnreachable;
  if (isAway || (error instanceof CollectorRejected && error.code === "unavailable")) {
    return { status: 503, errorType: "unavailable", error: text };
  }
  const problem = problemOf(error) ?? new HttpProblem(500, "the viewer failed; its log shows why");
  const { status } = problem;
  const errorType =
    status === 404 ? "not_found" : status === 503 ? "unavailable" : status < 500 ? "bad_data" : "internal";
  return { status, errorType, error: problem.message };
}

/**
 * @param name of the parameter that holds the expression
 * @returns syntax errors with line and column, counted from 1, as in Prometheus; other errors unchanged
 */
export function placed(error: unknown, name: string, text: string): unknown {
  if (!(error instanceof QueryError) || error.reason !== "syntax") return error;
  const before = text.slice(0, error.offset ?? 0).split("\n");
  const place = error.offset === undefined ? "" : `${before.length}:${(before.at(-1) ?? "").length + 1}: `;
  return new BadData(`invalid parameter "${name}": ${place}parse error: ${error.message}`);
}
