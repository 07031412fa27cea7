/** Explains delivery failures in words that make sense without knowing the error codes of sockets. */
import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";

const REASON_LENGTH_MAX = 300;

const EXPLANATIONS: readonly (readonly [pattern: RegExp, predicate: string])[] = [
  [/\bECONNREFUSED\b/, "refuses connections"],
  [/\b(ENOTFOUND|EAI_AGAIN)\b/, "cannot be found in DNS"],
  [/\b(EHOSTUNREACH|ENETUNREACH)\b/, "is unreachable"],
  [/\bETIMEDOUT\b|^Connection timeout$|^Greeting never received$|^Timeout$/, "does not respond"],
  [/\b(ECONNRESET|EPIPE)\b|socket hang up$|^Connection closed unexpectedly$/, "closes the connection"],
];

/**
 * Formats the reason for a failed delivery as one line, such as "the mail server refuses connections (connect
 * ECONNREFUSED 10.0.0.1:25)".
 * @param peer what the receiver connects to
 */
export function formatFailureReason(error: unknown, peer = "the server"): string {
  const message = getErrorMessage(error);
  const [, predicate] = EXPLANATIONS.find(([pattern]) => pattern.test(message)) ?? [];
  return printable(predicate === undefined ? message : `${peer} ${predicate} (${message})`, REASON_LENGTH_MAX);
}
