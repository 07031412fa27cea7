/** Implements the Go and Prometheus template functions. */
import { parseNumber } from "../../../core/promql/parse/literals.js";
import { compilePattern } from "../../../core/promql/parse/matcher.js";
import {
  formatExponent,
  formatExponential,
  formatFixed,
  formatNonFinite,
  formatNumber,
  formatValue,
  isFields,
  isList,
  isTrue,
  TemplateError,
  type TemplateValue,
} from "./value.js";

type TemplateFunction = (...values: readonly TemplateValue[]) => TemplateValue;

function toNumber(value: TemplateValue): number {
  const parsed = typeof value === "string" ? parseNumber(value) : Number(value);
  if (parsed === undefined) throw new TemplateError(`${JSON.stringify(value)} is not a number`);
  return parsed;
}

/** Checks that the value is a sample from a query result, and returns it. */
function toSample(value: TemplateValue): { readonly Labels: TemplateValue; readonly Value: TemplateValue } {
  if (!isFields(value) || !("Labels" in value)) throw new TemplateError("expected a sample from a query result");
  return value as { Labels: TemplateValue; Value: TemplateValue };
}

function toList(value: TemplateValue): readonly TemplateValue[] {
  if (!isList(value)) throw new TemplateError("expected the result of a query");
  return value;
}

function compare(a: TemplateValue, b: TemplateValue): number {
  if (typeof a !== typeof b || typeof a === "object" || a === undefined || b === undefined) {
    throw new TemplateError(
      `incompatible types for comparison: ${formatValue(a)} and ${formatValue(b)}; values are floats, so write 5.0 rather than 5`,
    );
  }
  if (Number.isNaN(a) || Number.isNaN(b)) return Number.NaN;
  return a === b ? 0 : a < b ? -1 : 1;
}

/** Formats values like Go's Sprint, with a space between two operands if neither is a string. */
function sprint(values: readonly TemplateValue[]): string {
  return values
    .map(
      (value, i) =>
        (i > 0 && typeof value !== "string" && typeof values[i - 1] !== "string" ? " " : "") + formatValue(value),
    )
    .join("");
}

function getIndexed(value: TemplateValue, ...keys: readonly TemplateValue[]): TemplateValue {
  return keys.reduce<TemplateValue>((inner, key) => {
    if (!isList(inner)) return isFields(inner) ? (inner[formatValue(key)] ?? "") : undefined;
    const item = Number(key);
    if (item in inner) return inner[item];
    throw new TemplateError(`index out of range: ${formatValue(key)}`);
  }, value);
}

function getLabel(name: TemplateValue, value: TemplateValue): TemplateValue {
  return getIndexed(toSample(value).Labels, name);
}

const text = (transform: (text: string) => string) => (value: TemplateValue) => {
  if (typeof value !== "string") throw new TemplateError(`expected a string, found ${formatValue(value)}`);
  return transform(value);
};
const withNumber = (format: (value: number) => string) => (value: TemplateValue) => format(toNumber(value));

/** All template functions except `query`, which the caller provides. */
export const FUNCTIONS: Readonly<Record<string, TemplateFunction>> = Object.freeze({
  and: (...values) => values.find((value) => !isTrue(value)) ?? values.at(-1),
  or: (...values) => values.find(isTrue) ?? values.at(-1),
  not: (value) => !isTrue(value),
  eq: (value, ...others) => others.some((other) => compare(value, other) === 0),
  ne: (a, b) => compare(a, b) !== 0,
  lt: (a, b) => compare(a, b) < 0,
  le: (a, b) => compare(a, b) <= 0,
  gt: (a, b) => compare(a, b) > 0,
  ge: (a, b) => compare(a, b) >= 0,
  len: (value) =>
    BigInt(
      isList(value)
        ? value.length
        : isFields(value)
          ? Object.keys(value).length
          : Buffer.byteLength(formatValue(value)),
    ),
  index: getIndexed,
  print: (...values) => sprint(values),
  println: (...values) => `${values.map(formatValue).join(" ")}\n`,
  printf: (format, ...values) => sprintf(formatValue(format), values),
  args: (...values) => Object.fromEntries(values.map((value, i) => [`arg${i}`, value])),
  title: text((value) => value.replace(/(?<![\p{L}\p{N}_'])\p{L}/gu, (letter) => letter.toUpperCase())),
  toUpper: text((value) => value.toUpperCase()),
  toLower: text((value) => value.toLowerCase()),
  safeHtml: text((value) => value),
  // This function is not part of Prometheus. It is provided for webhook bodies.
  toJson: (value) => JSON.stringify(value ?? null, (_, part) => (typeof part === "bigint" ? Number(part) : part)),
  urlquery: (value) => encodeURIComponent(formatValue(value).replace(/\p{Surrogate}/gu, "\ufffd")),
  stripPort: text((value) => /^(\[.*\]|[^:]*):\d*$/.exec(value)?.[1]?.replace(/^\[(.*)\]$/, "$1") ?? value),
  stripDomain: text((value) => (/^[\d.]+(:|$)/.test(value) ? value : value.replace(/^([^.:]*)\.[^:]*/, "$1"))),
  match: (pattern, value) => compilePattern(formatValue(pattern)).matcher(formatValue(value)).find(),
  reReplaceAll: (pattern, replacement, value) =>
    compilePattern(formatValue(pattern)).matcher(formatValue(value)).replaceAll(formatValue(replacement)),
  humanize: withNumber(humanize),
  humanize1024: withNumber(humanize1024),
  humanizeDuration: withNumber(humanizeDuration),
  humanizePercentage: withNumber(humanizePercentage),
  humanizeTimestamp: withNumber(humanizeTimestamp),
  first(value) {
    const [first] = toList(value);
    if (first === undefined) throw new TemplateError("first() called on vector with no elements");
    return first;
  },
  label: getLabel,
  value: (value) => toSample(value).Value,
  strvalue: (value) => getLabel("__value__", value),
  sortByLabel: (name, value) =>
    toList(value).toSorted((a, b) => (formatValue(getLabel(name, a)) < formatValue(getLabel(name, b)) ? -1 : 1)),
  externalURL: () => "",
  pathPrefix: () => "",
  graphLink: (query) => `/graph?g0.expr=${encodeURIComponent(formatValue(query))}&g0.tab=0`,
  tableLink: (query) => `/graph?g0.expr=${encodeURIComponent(formatValue(query))}&g0.tab=1`,
});

/** Number of significant digits in humanized numbers, which are formatted as in Prometheus: 1.235M, 12m 30s, 97.5%. */
const SIGNIFICANT_DIGITS = 4;
const LARGE_PREFIXES = ["", "k", "M", "G", "T", "P", "E", "Z", "Y"];
const SMALL_PREFIXES = ["", "m", "u", "n", "p", "f", "a", "z", "y"];

function humanize(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return formatNumber(value, SIGNIFICANT_DIGITS);
  return Math.abs(value) >= 1 ? formatLarge(value, 1_000, LARGE_PREFIXES) : formatSmall(value);
}

function humanize1024(value: number): string {
  if (Math.abs(value) <= 1 || !Number.isFinite(value)) return formatNumber(value, SIGNIFICANT_DIGITS);
  return formatLarge(value, 1_024, ["", ...LARGE_PREFIXES.slice(1).map((prefix) => `${prefix}i`)]);
}

function humanizeDuration(seconds: number): string {
  if (!Number.isFinite(seconds)) return formatNumber(seconds, SIGNIFICANT_DIGITS);
  if (seconds === 0) return "0s";
  if (Math.abs(seconds) < 1) return `${formatSmall(seconds)}s`;
  const sign = seconds < 0 ? "-" : "";
  const positive = Math.abs(seconds);
  const whole = Math.floor(positive);
  if (whole < 60) return `${sign}${formatNumber(positive, SIGNIFICANT_DIGITS)}s`;
  const parts = [
    [Math.floor(whole / 86_400), "d"],
    [Math.floor(whole / 3_600) % 24, "h"],
    [Math.floor(whole / 60) % 60, "m"],
    [whole % 60, "s"],
  ] as const;
  const first = parts.findIndex(([count]) => count > 0);
  return sign + parts.slice(first).map(([count, unit]) => `${count}${unit}`).join(" "); // biome-ignore format: one thought
}

function humanizePercentage(ratio: number): string {
  return `${formatNumber(ratio * 100, SIGNIFICANT_DIGITS)}%`;
}

/** Formats a Unix time in the form "2026-11-21 20:00:00.5 +0000 UTC". */
function humanizeTimestamp(seconds: number): string {
  if (!Number.isFinite(seconds)) return formatNumber(seconds, SIGNIFICANT_DIGITS);
  const time = new Date(Math.trunc(seconds * 1_000)).toISOString();
  return `${time.replace("T", " ").replace(/\.?0*Z$/, "")} +0000 UTC`;
}

function formatLarge(value: number, base: number, prefixes: readonly string[]): string {
  let rest = value;
  let step = 0;
  for (; Math.abs(rest) >= base && step + 1 < prefixes.length; step++) rest /= base;
  return formatNumber(rest, SIGNIFICANT_DIGITS) + prefixes[step];
}

function formatSmall(value: number): string {
  let rest = value;
  let step = 0;
  for (; Math.abs(rest) < 1 && step + 1 < SMALL_PREFIXES.length; step++) rest *= 1_000;
  return formatNumber(rest, SIGNIFICANT_DIGITS) + SMALL_PREFIXES[step];
}

/** Matches the Go Printf verbs that are used in rule templates. */
const VERB_PATTERN = /%([-+ 0#]*)(\d+)?(?:\.(\d*))?([a-zA-Z%])/g;

const TYPES: Readonly<Record<string, string>> = {
  string: "string",
  number: "float64",
  bigint: "int",
  boolean: "bool",
};

function sprintf(format: string, values: readonly TemplateValue[]): string {
  let next = 0;
  const text = format.replace(
    VERB_PATTERN,
    (_, flags: string, width = "0", digits: string | undefined, verb: string) => {
      if (verb === "%") return "%";
      if (next >= values.length) return `%!${verb}(MISSING)`;
      const value = values[next++] as TemplateValue;
      const output = formatVerb(value, verb, digits === undefined ? undefined : Number(digits));
      if (output === undefined) return `%!${verb}(${getGoType(value)}=${formatValue(value)})`;
      const signed = flags.includes("+") && typeof value !== "string" && !/^[-+]/.test(output) ? `+${output}` : output;
      if (flags.includes("-")) return signed.padEnd(Number(width));
      if (!flags.includes("0") || typeof value === "string") return signed.padStart(Number(width));
      const sign = /^[-+]/.exec(signed)?.[0] ?? "";
      return sign + signed.slice(sign.length).padStart(Number(width) - sign.length, "0");
    },
  );
  const extra = values.slice(next).map((value) => `${getGoType(value)}=${formatValue(value)}`);
  return extra.length === 0 ? text : `${text}%!(EXTRA ${extra.join(", ")})`;
}

function getGoType(value: TemplateValue): string {
  if (isList(value)) return "list";
  return isFields(value) ? "map" : (TYPES[typeof value] ?? "nil");
}

/** Formats a value with a Printf verb, or returns undefined if the verb does not fit the value's type. */
function formatVerb(value: TemplateValue, verb: string, digits: number | undefined): string | undefined {
  if (verb === "v")
    return typeof value === "number" && digits !== undefined ? formatNumber(value, digits) : formatValue(value);
  if (typeof value === "string") {
    const truncated = digits === undefined ? value : [...value].slice(0, digits).join("");
    if (verb === "s") return truncated;
    if (verb === "q") return JSON.stringify(truncated);
    return verb === "x" ? Buffer.from(truncated).toString("hex") : undefined;
  }
  if (typeof value === "bigint") {
    const radix = { d: 10, x: 16, o: 8, b: 2 }[verb];
    return radix === undefined ? undefined : value.toString(radix);
  }
  if (typeof value === "boolean") return verb === "t" ? String(value) : undefined;
  if (typeof value !== "number" || !/[eEfFgG]/.test(verb)) return undefined;
  if (!Number.isFinite(value)) return formatNonFinite(value);
  if (/[gG]/.test(verb)) return formatNumber(value, digits);
  if (/[fF]/.test(verb)) return formatFixed(value, digits ?? 6);
  const [mantissa, power] = formatExponential(value, digits ?? 6).split("e") as [string, string];
  return `${mantissa}e${formatExponent(Number(power))}`;
}
