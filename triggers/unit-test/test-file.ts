/** The file format for rule unit tests, as used by `promtool test rules`. */
import { z } from "zod";
import { createTransform } from "../../core/config/fields.js";
import { QueryError } from "../../core/promql/error.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../../core/promql/labels.js";
import { parseNumber } from "../../core/promql/parse/literals.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { createParseTransform } from "../definition/parsed-text.js";
import { createDurationSchema, text } from "../rules/rule-group.js";

const parsed = <T>(parse: (text: string) => T) => text().transform(createParseTransform(parse));

/** Schema for a number, including YAML's .inf and .nan. */
const numberText = () =>
  text().transform(
    createTransform(
      (input) => parseNumber(input.replace(/\.(?=[a-z])/i, "")),
      (input) => `expected a number, found ${JSON.stringify(input)}`,
    ),
  );

const stringMap = () =>
  z
    .record(z.string(), text())
    .nullish()
    .transform((all) => all ?? {});

/** Schema for a list that may be missing or null. */
const optionalList = <S extends z.ZodType>(item: S) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);

const alertTestSchema = z.strictObject({
  eval_time: createDurationSchema().prefault("0"),
  alertname: text().refine((name) => name !== "", "an alert name is required"),
  exp_alerts: optionalList(z.strictObject({ exp_labels: stringMap(), exp_annotations: stringMap() })),
});

const queryTestSchema = z.strictObject({
  expr: parsed((input) => ({ text: input, expression: parseQuery(input) })),
  eval_time: createDurationSchema().prefault("0"),
  exp_samples: optionalList(
    z.strictObject({
      labels: parsed(parseSeriesName).prefault(""),
      value: numberText().default(0),
    }),
  ),
});

/** Schema that parses a Unix time in seconds, or a timestamp such as 2026-12-24T08:00:00Z, into epoch ms. */
const startTime = () =>
  text()
    .transform((input) => (/^\d+$/.test(input) ? Number(input) * 1_000 : Date.parse(input)))
    .refine(Number.isFinite, 'expected a Unix timestamp in seconds, or a time such as "2026-12-24T08:00:00Z"')
    .prefault(0);

const testSchema = z.strictObject({
  name: text().optional(),
  start_timestamp: startTime(),
  interval: createDurationSchema().optional(),
  input_series: optionalList(z.strictObject({ series: parsed(parseSeriesName), values: parsed(parseSeriesValues) })),
  alert_rule_test: optionalList(alertTestSchema),
  promql_expr_test: optionalList(queryTestSchema),
  external_labels: stringMap(),
  external_url: text().optional(),
});

export const testFileSchema = z.strictObject({
  rule_files: optionalList(z.string()),
  evaluation_interval: createDurationSchema().optional(),
  group_eval_order: optionalList(text()).refine(
    (names) => new Set(names).size === names.length,
    "group names must be unique",
  ),
  /** This option is ignored because comparisons are always fuzzy. */
  fuzzy_compare: z.boolean().optional(),
  tests: optionalList(testSchema),
});

export type RuleTestFile = z.output<typeof testFileSchema>;
export type RuleTest = z.output<typeof testSchema>;

/** A value in the series notation; undefined if there is no sample. */
type SeriesValue = number | "stale" | undefined;

/** Maximum number of values in a series, which is enough for more than a year at one value per minute. */
const VALUES_MAX = 1_000_000;

const NUMBER_PATTERN = String.raw`(?:(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|[iI]nf|[nN]a[nN])`;
const ITEM_PATTERN = new RegExp(
  `^(?:_(?:x(?<gaps>\\d+))?|(?<first>stale|[-+]?${NUMBER_PATTERN})(?:(?<step>[-+]${NUMBER_PATTERN})?x(?<times>\\d+))?)$`,
);

/**
 * Parses the series value notation used in unit tests: `1+2x3` expands to 1 3 5 7, `5x2` to 5 5 5, and `_x2` to two
 * gaps.
 * @throws QueryError with the offset of the error
 */
export function parseSeriesValues(text: string): SeriesValue[] {
  const values: SeriesValue[] = [];
  for (const { 0: item, index } of text.matchAll(/\S+/g)) {
    const groups = ITEM_PATTERN.exec(item)?.groups;
    if (groups === undefined) {
      const message = `${JSON.stringify(item)} is not a valid value, expected for example 5, 1+2x10, _ or stale`;
      throw new QueryError("syntax", message, index);
    }
    const { gaps, first, step, times } = groups;
    const count = first === undefined ? Number(gaps ?? 1) : Number(times ?? 0) + 1;
    if (values.length + count > VALUES_MAX) {
      throw new QueryError("limit", `more than ${VALUES_MAX} values in one series`, index);
    }
    if (first === undefined || first === "stale") {
      const value = first === undefined ? undefined : "stale";
      for (let i = 0; i < count; i++) values.push(value);
      continue;
    }
    // Accumulate one step at a time to get the same rounding as Prometheus.
    let value = parseValue(first);
    for (let i = 0; i < count; i++, value += parseValue(step ?? "0")) values.push(value);
  }
  return values;
}

function parseValue(text: string): number {
  return Number(text.replace(/inf/i, "Infinity").replace(/nan/i, "NaN"));
}

/**
 * Parses a series such as up{job="node"} into its metric name and labels. Both may be empty.
 * @throws QueryError with the offset of the error
 */
export function parseSeriesName(text: string): { readonly name: string; readonly labels: Labels } {
  if (/^\s*(?:\{\s*\})?\s*$/.test(text)) return { name: "", labels: NO_LABELS };
  const selector = parseQuery(text);
  if (selector.kind !== "selector" || selector.matchers.some(({ operator }) => operator !== "=")) {
    throw new QueryError("syntax", 'expected a series name, such as up{job="node"}', selector.from);
  }
  const labels = Labels.of(selector.matchers.map(({ label, value }) => [label, value] as const));
  return { name: labels.get(METRIC_NAME), labels: labels.without(new Set([METRIC_NAME])) };
}
