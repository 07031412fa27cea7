/** Functions for templates: those of Go and of Prometheus. */
import { parseNumber } from "../../../core/promql/parse/literals.js";
import { compilePattern } from "../../../core/promql/parse/matcher.js";
import {
  exponential,
  fixed,
  infinityText,
  isFields,
  isList,
  isTrue,
  numberText,
  powerText,
  TemplateError,
  type TemplateValue,
  textOf,
} from "./value.js";

type TemplateFunction = (...values: readonly TemplateValue[]) => TemplateValue;

function number(value: TemplateValue): number {
  const found = typeof value === "string" ? parseNumber(value) : Number(value);
  if (found === undefined) throw new TemplateError(`${JSON.stringify(value)} is not a number`);
  return found;
}

/** A sample from a query's result. */
function sample(value: TemplateValue): { readonly Labels: TemplateValue; readonly Value: TemplateValue } {
  if (!isFields(value) || !("Labels" in value)) throw new TemplateError("expected a sample of a query's result");
  return value as { Labels: TemplateValue; Value: TemplateValue };
}

function list(value: TemplateValue): readonly TemplateValue[] {
  if (!isList(value)) throw new TemplateError("expected the result of a query");
  return value;
}

function compare(a: TemplateValue, b: TemplateValue): number {
  if (typeof a !== typeof b || typeof a === "object" || a === undefined || b === undefined) {
    throw new TemplateError(
      `incompatible types for comparison: ${textOf(a)} and ${textOf(b)}; a value is a 5.0, not a 5`,
    );
  }
  if (Number.isNaN(a) || Number.isNaN(b)) return Number.NaN;
  return a === b ? 0 : a < b ? -1 : 1;
}

/** Like Go's Sprint: a space between two operands if neither is a string. */
function printed(values: readonly TemplateValue[]): string {
  return values
    .map(
      (value, i) =>
        (i > 0 && typeof value !== "string" && typeof values[i - 1] !== "string" ? " " : "") + textOf(value),
    )
    .join("");
}

function indexed(value: TemplateValue, ...keys: readonly TemplateValue[]): TemplateValue {
  return keys.reduce<TemplateValue>((inner, key) => {
    if (!isList(inner)) return isFields(inner) ? (inner[textOf(key)] ?? "") : undefined;
    const item = Number(key);
    if (item in inner) return inner[item];
    throw new TemplateError(`index out of range: ${textOf(key)}`);
  }, value);
}

function labelOf(name: TemplateValue, value: TemplateValue): TemplateValue {
  return indexed(sample(value).Labels, name);
}

const text = (change: (text: string) => string) => (value: TemplateValue) => {
  if (typeof value !== "string") throw new TemplateError(`expected a text, found ${textOf(value)}`);
  return change(value);
};
const humanized = (write: (value: number) => string) => (value: TemplateValue) => write(number(value));

/** All except `query`, which the caller provides. */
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
      isList(value) ? value.length : isFields(value) ? Object.keys(value).length : Buffer.byteLength(textOf(value)),
    ),
  index: indexed,
  print: (...values) => printed(values),
  println: (...values) => `${values.map(textOf).join(" ")}\n`,
  printf: (format, ...values) => formatted(textOf(format), values),
  args: (...values) => Object.fromEntries(values.map((value, i) => [`arg${i}`, value])),
  title: text((value) => value.replace(/(?<![\p{L}\p{N}_'])\p{L}/gu, (letter) => letter.toUpperCase())),
  toUpper: text((value) => value.toUpperCase()),
  toLower: text((value) => value.toLowerCase()),
  safeHtml: text((value) => value),
  // Not in Prometheus; for the bodies of webhooks.
  toJson: (value) => JSON.stringify(value ?? null, (_, part) => (typeof part === "bigint" ? Number(part) : part)),
  urlquery: (value) => encodeURIComponent(textOf(value).replace(/\p{Surrogate}/gu, "\ufffd")),
  stripPort: text((value) => /^(\[.*\]|[^:]*):\d*$/.exec(value)?.[1]?.replace(/^\[(.*)\]$/, "$1") ?? value),
  stripDomain: text((value) => (/^[\d.]+(:|$)/.test(value) ? value : value.replace(/^([^.:]*)\.[^:]*/, "$1"))),
  match: (pattern, value) => compilePattern(textOf(pattern)).matcher(textOf(value)).find(),
  reReplaceAll: (pattern, replacement, value) =>
    compilePattern(textOf(pattern)).matcher(textOf(value)).replaceAll(textOf(replacement)),
  humanize: humanized(humanize),
  humanize1024: humanized(humanize1024),
  humanizeDuration: humanized(humanizeDuration),
  humanizePercentage: humanized(humanizePercentage),
  humanizeTimestamp: humanized(humanizeTimestamp),
  first(value) {
    const [first] = list(value);
    if (first === undefined) throw new TemplateError("first() called on vector with no elements");
    return first;
  },
  label: labelOf,
  value: (value) => sample(value).Value,
  strvalue: (value) => labelOf("__value__", value),
  sortByLabel: (name, value) =>
    list(value).toSorted((a, b) => (textOf(labelOf(name, a)) < textOf(labelOf(name, b)) ? -1 : 1)),
  externalURL: () => "",
  pathPrefix: () => "",
  graphLink: (query) => `/graph?g0.expr=${encodeURIComponent(textOf(query))}&g0.tab=0`,
  tableLink: (query) => `/graph?g0.expr=${encodeURIComponent(textOf(query))}&g0.tab=1`,
});

/** Precision of numbers for people, written as in Prometheus: 1.235M, 12m 30s, 97.5%. */
const DIGITS = 4;
const LARGE = ["", "k", "M", "G", "T", "P", "E", "Z", "Y"];
const SMALL = ["", "m", "u", "n", "p", "f", "a", "z", "y"];

function humanize(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return numberText(value, DIGITS);
  return Math.abs(value) >= 1 ? scaled(value, 1_000, LARGE) : enlarged(value);
}

function humanize1024(value: number): string {
  if (Math.abs(value) <= 1 || !Number.isFinite(value)) return numberText(value, DIGITS);
  return scaled(value, 1_024, ["", ...LARGE.slice(1).map((prefix) => `${prefix}i`)]);
}

function humanizeDuration(seconds: number): string {
  if (!Number.isFinite(seconds)) return numberText(seconds, DIGITS);
  if (seconds === 0) return "0s";
  if (Math.abs(seconds) < 1) return `${enlarged(seconds)}s`;
  const sign = seconds < 0 ? "-" : "";
  const positive = Math.abs(seconds);
  const whole = Math.floor(positive);
  if (whole < 60) return `${sign}${numberText(positive, DIGITS)}s`;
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
  return `${numberText(ratio * 100, DIGITS)}%`;
}

/** 2026-11-21 20:00:00.5 +0000 UTC */
function humanizeTimestamp(seconds: number): string {
  if (!Number.isFinite(seconds)) return numberText(seconds, DIGITS);
  const time = new Date(Math.trunc(seconds * 1_000)).toISOString();
  return `${time.replace("T", " ").replace(/\.?0*Z$/, "")} +0000 UTC`;
}

function scaled(value: number, base: number, prefixes: readonly string[]): string {
  let rest = value;
  let step = 0;
  for (; Math.abs(rest) >= base && step + 1 < prefixes.length; step++) rest /= base;
  return numberText(rest, DIGITS) + prefixes[step];
}

function enlarged(value: number): string {
  let rest = value;
  let step = 0;
  for (; Math.abs(rest) < 1 && step + 1 < SMALL.length; step++) rest *= 1_000;
  return numberText(rest, DIGITS) + SMALL[step];
}

/** Verbs of Go's Printf, as far as rules use them. */
const VERB = /%([-+ 0#]*)(\d+)?(?:\.(\d*))?([a-zA-Z%])/g;

const TYPES: Readonly<Record<string, string>> = {
  string: "string",
  number: "float64",
  bigint: "int",
  boolean: "bool",
};

function formatted(format: string, values: readonly TemplateValue[]): string {
  let next = 0;
  const text = format.replace(VERB, (_, flags: string, width = "0", digits: string | undefined, verb: string) => {
    if (verb === "%") return "%";
    if (next >= values.length) return `%!${verb}(MISSING)`;
    const value = values[next++] as TemplateValue;
    const shown = written(value, verb, digits === undefined ? undefined : Number(digits));
    if (shown === undefined) return `%!${verb}(${typeOf(value)}=${textOf(value)})`;
    const signed = flags.includes("+") && typeof value !== "string" && !/^[-+]/.test(shown) ? `+${shown}` : shown;
    if (flags.includes("-")) return signed.padEnd(Number(width));
    if (!flags.includes("0") || typeof value === "string") return signed.padStart(Number(width));
    const sign = /^[-+]/.exec(signed)?.[0] ?? "";
    return sign + signed.slice(sign.length).padStart(Number(width) - sign.length, "0");
  });
  const extra = values.slice(next).map((value) => `${typeOf(value)}=${textOf(value)}`);
  return extra.length === 0 ? text : `${text}%!(EXTRA ${extra.join(", ")})`;
}

function typeOf(value: TemplateValue): string {
  if (isList(value)) return "list";
  return isFields(value) ? "map" : (TYPES[typeof value] ?? "nil");
}

/** @returns undefined if the verb does not fit the value */
function written(value: TemplateValue, verb: string, digits: number | undefined): string | undefined {
  if (verb === "v")
    return typeof value === "number" && digits !== undefined ? numberText(value, digits) : textOf(value);
  if (typeof value === "string") {
    const cut = digits === undefined ? value : [...value].slice(0, digits).join("");
    if (verb === "s") return cut;
    if (verb === "q") return JSON.stringify(cut);
    return verb === "x" ? Buffer.from(cut).toString("hex") : undefined;
  }
  if (typeof value === "bigint") {
    const radix = { d: 10, x: 16, o: 8, b: 2 }[verb];
    return radix === undefined ? undefined : value.toString(radix);
  }
  if (typeof value === "boolean") return verb === "t" ? String(value) : undefined;
  if (typeof value !== "number" || !/[eEfFgG]/.test(verb)) return undefined;
  if (!Number.isFinite(value)) return infinityText(value);
  if (/[gG]/.test(verb)) return numberText(value, digits);
  if (/[fF]/.test(verb)) return fixed(value, digits ?? 6);
  const [mantissa, power] = exponential(value, digits ?? 6).split("e") as [string, string];
  return `${mantissa}e${powerText(Number(power))}`;
}
