/** Error responses in problem+json format (RFC 9457), which state what was wrong and what was expected. */
import { STATUS_CODES } from "node:http";
import type { FastifyReply } from "fastify";
import type { ZodType, z } from "zod";
import type { Problem } from "../api/responses.js";
import { CollectorRejected, CollectorUnreachable, MalformedResponse } from "../client/client.js";

/** An error that the client can act on. */
export class HttpProblem extends Error {
  override readonly name = "HttpProblem";
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, detail: string, headers: Readonly<Record<string, string>> = {}) {
    super(detail);
    this.status = status;
    this.headers = headers;
  }
}

/** Creates the 503 error for a client that has too many queued requests. */
export function createQueueFullProblem(waitingMax: number): HttpProblem {
  return new HttpProblem(503, `too many requests are waiting (${waitingMax}), try again later`, { "retry-after": "1" });
}

/** Sends an error as an uncacheable problem+json response. */
export function sendProblem(reply: FastifyReply, problem: HttpProblem): FastifyReply {
  const body: Problem = {
    type: "about:blank",
    title: STATUS_CODES[problem.status] ?? "Error",
    status: problem.status,
    detail: problem.message,
  };
  return reply
    .code(problem.status)
    .headers(problem.headers)
    .header("cache-control", "no-store")
    .type("application/problem+json; charset=utf-8")
    .send(JSON.stringify(body));
}

/** Maps the collector's rejection codes to HTTP status codes. */
const STATUS_BY_REJECTION_CODE: Readonly<Record<string, number>> = Object.freeze({
  "bad-request": 400,
  unknown: 401,
  forbidden: 403,
  unavailable: 503,
});

/**
 * Converts an error to an HttpProblem. Returns undefined for the viewer's internal errors, whose messages must not be
 * exposed.
 */
export function toProblem(error: unknown): HttpProblem | undefined {
  if (error instanceof HttpProblem) return error;
  if (error instanceof CollectorUnreachable) return new HttpProblem(504, error.message);
  if (error instanceof MalformedResponse) return new HttpProblem(502, error.message);
  if (error instanceof CollectorRejected) {
    return new HttpProblem(
      STATUS_BY_REJECTION_CODE[error.code] ?? 502,
      `the collector rejected the request: ${error.message}`,
    );
  }
  const status = (error as { statusCode?: unknown } | null)?.statusCode;
  if (typeof status === "number" && status >= 400 && status < 500) {
    return new HttpProblem(status, error instanceof Error ? error.message : "bad request");
  }
  return undefined;
}

/**
 * Validates the parameters of a request against a schema.
 * @throws HttpProblem 400 naming every invalid field
 */
export function parseQuery<T extends ZodType>(schema: T, query: unknown): z.output<T> {
  const result = schema.safeParse(query);
  if (result.success) return result.data;
  const messages = result.error.issues.map((issue) => `${issue.path.join(".") || "query"}: ${issue.message}`);
  throw new HttpProblem(400, messages.join("; "));
}
