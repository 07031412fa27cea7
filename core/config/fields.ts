/**
 * Field types shared by the configuration schemas of all programs. A `title` is the name of the type in
 * docs/reference/configuration.md.
 */
import { z } from "zod";
import { findNameProblem } from "../model/hosts/names.js";
import { DURATION_EXPECTED, parseDuration } from "../model/util/duration.js";
import { ADDRESS_EXPECTED, parseAddress } from "../net/address.js";

/**
 * Creates a schema transform from a parser.
 * @param parse returns undefined for invalid values
 * @param describeProblem returns a message that states the actual and the expected value
 */
export function createTransform<I, T>(parse: (value: I) => T | undefined, describeProblem: (value: I) => string) {
  return (value: I, context: z.RefinementCtx): T => {
    const parsed = parse(value);
    if (parsed !== undefined) return parsed;
    context.addIssue({ code: "custom", message: describeProblem(value) });
    return z.NEVER;
  };
}

/**
 * Creates a callback for superRefine from a validation function.
 * @param describeProblem returns undefined for valid values
 */
export function createRefinement<T>(describeProblem: (value: T) => string | undefined) {
  return (value: T, context: z.RefinementCtx) => {
    const message = describeProblem(value);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  };
}

/** Schema for a duration, which converts a string to milliseconds. */
export function duration({ minMs = 0, maxMs = Number.POSITIVE_INFINITY } = {}) {
  return z
    .string(`expected ${DURATION_EXPECTED}`)
    .transform(
      createTransform(
        (text) => {
          const valueMs = parseDuration(text) ?? Number.NaN;
          return valueMs >= minMs && valueMs <= maxMs ? valueMs : undefined;
        },
        (text) =>
          parseDuration(text) === undefined
            ? `${JSON.stringify(text)} is not a duration, expected ${DURATION_EXPECTED}`
            : `${text} is out of range, expected ${minMs} ms to ${maxMs} ms`,
      ),
    )
    .meta({ title: "duration" });
}

/** Schema for an address, which converts a string to { host, port }. */
export function address() {
  return z
    .string(`expected ${ADDRESS_EXPECTED}`)
    .transform(
      createTransform(
        parseAddress,
        (text) => `${JSON.stringify(text)} is not an address, expected ${ADDRESS_EXPECTED}`,
      ),
    )
    .meta({ title: "address" });
}

/** Maximum number of additional host names for a port. */
const NAMES_MAX = 64;

/** Schema for the host names that browsers may use to reach a port; see core/net/browser-guard.ts. */
export function allowedHostNames() {
  const name = /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/;
  return z.array(z.string().regex(name, "expected a host name such as monitor.example.org")).max(NAMES_MAX).default([]);
}

const pattern = () => z.string().min(1).max(512);

/** Schema that accepts a host pattern or a list of them, and always returns a list. See host-pattern.ts. */
export function hostPatterns(minCount = 1) {
  return z
    .union(
      [pattern(), z.array(pattern()).min(minCount).max(1_000)],
      'expected a pattern such as "node[01-40]", or a list of them',
    )
    .transform((value) => (typeof value === "string" ? [value] : value))
    .meta({ title: "patterns" });
}

const SIZE_UNITS: Readonly<Record<string, number>> = { "": 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 };
const SIZE_EXPECTED = 'a size such as "64M", "2G" or 1048576';

function parseSize(raw: string | number): number | undefined {
  const match = /^(\d+)\s*([kmgt]?)i?b?$/i.exec(String(raw));
  return match === null ? undefined : Number(match[1]) * (SIZE_UNITS[(match[2] as string).toLowerCase()] as number);
}

/** Schema for a size, which converts a string or a number to bytes. */
export function size() {
  return z
    .union([z.string(), z.number().int().nonnegative()], `expected ${SIZE_EXPECTED}`)
    .transform(createTransform(parseSize, (raw) => `${JSON.stringify(raw)} is not a size, expected ${SIZE_EXPECTED}`))
    .meta({ title: "size" });
}

export const SECRET_EXPECTED = 'a secret as { file: "/path" } or { env: "NAME" }';

/**
 * Schema for a reference to a secret. Secrets are stored in a separate file or in the environment, never in the
 * configuration.
 */
export const secret = () =>
  z
    .union(
      [
        z.strictObject({ file: z.string().min(1).max(4_096) }),
        z.strictObject({ env: z.string().regex(/^[A-Za-z_][A-Za-z0-9_]{0,199}$/) }),
      ],
      `expected ${SECRET_EXPECTED}`,
    )
    .meta({ title: "secret" });

/** Schema for the display name of a cluster or host. It is validated like names received from the network. */
export const displayName = () =>
  z.string("expected a name").superRefine(
    createRefinement((text) => {
      const problem = findNameProblem(text);
      return problem && `invalid name: ${problem}`;
    }),
  );

/** Schema for the names of sources, triggers and receivers, which are also used as keys and in file names. */
export const name = () =>
  z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, "expected a name of at most 64 letters, digits, dots or dashes")
    .meta({ title: "name" });
