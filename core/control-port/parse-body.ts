import { z } from "zod";
import { printable } from "../base/printable.js";
import { Rejection } from "../base/rejection.js";
import { describeExpectation } from "../config/issues.js";

const MESSAGE_LENGTH_MAX = 300;

/**
 * Validates a request body and returns it as the schema's type.
 * @throws Rejection with a one-line description of the first mismatch
 */
export function parseBody<S extends z.ZodType>(schema: S, body: unknown): z.output<S> {
  const { data, error } = schema.safeParse(body, { error: (issue) => describeExpectation(issue) || undefined });
  if (error === undefined) return data;
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  const line = path.length === 0 ? message : `${z.core.toDotPath(path)}: ${message}`;
  throw new Rejection("invalid", printable(line, MESSAGE_LENGTH_MAX));
}
