/** Answers to requests in our own grammar: a document, or an error document. */
import { messageOf } from "../../../core/base/errors.js";
import type { Logger } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import { QueryError } from "../../../core/promql/error.js";
import { type ErrorCode, type ExpressionFault, writeError } from "../../../core/wire/query-port/index.js";
import { HistoryError } from "../../history/history.js";

/** Tells clients what they can do about the error. */
const QUERY_CODES: Readonly<Record<QueryError["reason"], ErrorCode>> = {
  syntax: "bad-request",
  evaluation: "bad-request",
  limit: "bad-request",
  timeout: "unavailable",
  canceled: "unavailable",
};

export interface ExtensionAnswer {
  /** Only for an error document. */
  readonly error?: ErrorCode | undefined;
  /** As in GangliaAnswer; if absent, the document is not shared. */
  readonly key?: string;
  /** Reads live views, so the result must be read to its end in the same turn of the event loop. */
  build(): Iterable<string>;
}

export function errorAnswer(error: ErrorCode, message: string, fault?: ExpressionFault): ExtensionAnswer {
  return { error, build: () => [writeError(error, message, fault)] };
}

/** @param verb of the request that failed */
export function failureAnswer(error: unknown, verb: string, logger: Logger): ExtensionAnswer {
  if (error instanceof HistoryError) return errorAnswer("bad-request", messageOf(error));
  if (error instanceof QueryError) {
    // Readers of other documents do not know errors in expressions.
    const fault = ["query", "series", "where"].includes(verb) ? error : undefined;
    return errorAnswer(QUERY_CODES[error.reason], messageOf(error), fault);
  }
  if (error instanceof Rejection) return errorAnswer("unavailable", messageOf(error));
  logger.error({ verb, error: messageOf(error) }, "a query failed");
  return errorAnswer("internal", `the query failed: ${messageOf(error)}`);
}
