/** Describes failures without quoting them. An error can contain addresses, URLs and the output of a program. */

/** The public description of a failure that has no entry in KNOWN_FAILURES. */
export const WITHHELD = "only operators can see the details";

/** Failures that can be named in public. Only the fixed text is returned, never a part of the error. */
const KNOWN_FAILURES: readonly (readonly [pattern: RegExp, text: string])[] = [
  [/\bECONNREFUSED\b/, "connection refused (ECONNREFUSED)"],
  [/\b(?:ENOTFOUND|EAI_AGAIN)\b/, "the name cannot be found in DNS"],
  [/\b(?:EHOSTUNREACH|ENETUNREACH)\b/, "the host is unreachable"],
  [/\b(?:ECONNRESET|EPIPE)\b/, "the connection was closed"],
  [/\bEADDRINUSE\b/, "the address is already in use"],
  [/\bETIMEDOUT\b|\btimed out\b/, "timed out"],
];

/** Returns what everybody may know about an error; "" if there is no error. */
export function toPublicError(error: string): string {
  if (error === "") return "";
  return KNOWN_FAILURES.find(([pattern]) => pattern.test(error))?.[1] ?? WITHHELD;
}
