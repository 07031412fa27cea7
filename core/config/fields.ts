/**
 * Field types shared by the configuration schemas of all programs. A `title` is the name of the type in
 * docs/reference/configuration.md.
 */
import { z } from "zod";
import { nameFault } from "../model/hosts/names.js";
import { DURATION_EXPECTED, parseDuration } from "../model/util/duration.js";
import { ADDRESS_EXPECTED, parseAddress } from "../net/address.js";

/**
 * A transform that uses a parser.
 * @param parse returns undefined for invalid values
 * @param faultOf returns a message with the value and what was expected
 */
export function parsedWith<I, T>(parse: (value: I) => T | undefined, faultOf: (value: I) => string) {
  return (value: I, context: z.RefinementCtx): T => {
    const parsed = parse(value);
    if (parsed !== undefined) return parsed;
    context.addIssue({ code: "custom", message: faultOf(value) });
    return z.NEVER;
  };
}

/** For superRefine. @param faultOf returns undefined for valid values */
export function checkedBy<T>(faultOf: (value: T) => string | undefined) {
  return (value: T, context: z.RefinementCtx) => {
    const message = faultOf(value);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  };
}

/** Converts text to milliseconds. */
export function duration({ minMs = 0, maxMs = Number.POSITIVE_INFINITY } = {}) {
  return z
    .string(`expected ${DURATION_EXPECTED}`)
    .transform(
      parsedWith(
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

/** Converts text to { host, port }. */
export function address() {
  return z
    .string(`expected ${ADDRESS_EXPECTED}`)
    .transform(
      parsedWith(parseAddress, (text) => `${JSON.stringify(text)} is not an address, expected ${ADDRESS_EXPECTED}`),
    )
    .meta({ title: "address" });
}

/** Maximum number of additional names for a port. */
const NAMES_MAX = 64;

/** Names that browsers may use for a port, see core/net/browser-guard.ts. */
export function ownNames() {
  const name = /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/;
  return z.array(z.string().regex(name, "expected a host name such as monitor.example.org")).max(NAMES_MAX).default([]);
}

const pattern = () => z.string().min(1).max(512);

/** Accepts a pattern or a list, and returns a list. See host-pattern.ts. */
export function hostPatterns(least = 1) {
  return z
    .union(
      [pattern(), z.array(pattern()).min(least).max(1_000)],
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

/** Converts text or a number to bytes. */
export function size() {
  return z
    .union([z.string(), z.number().int().nonnegative()], `expected ${SIZE_EXPECTED}`)
    .transform(parsedWith(parseSize, (raw) => `${JSON.stringify(raw)} is not a size, expected ${SIZE_EXPECTED}`))
    .meta({ title: "size" });
}

export const SECRET_EXPECTED = 'a secret as { file: "/path" } or { env: "NAME" }';

/** Secrets are stored in a separate file or in the environment, never in the configuration. */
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

/** Displayed name of a cluster or host, with the same rules as for names from the network. */
export const shownName = () =>
  z.string("expected a name").superRefine(
    checkedBy((text) => {
      const fault = nameFault(text);
      return fault && `not usable as a name: ${fault}`;
    }),
  );

/** Names of sources, triggers and receivers, which are also used as keys and in file names. */
export const name = () =>
  z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, "expected a name of letters, digits, dots, dashes, at most 64")
    .meta({ title: "name" });
