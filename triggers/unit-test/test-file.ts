/** The format of `promtool test rules`: unit tests of rules. */
import { z } from "zod";
import { parsedWith } from "../../core/config/fields.js";
import { QueryError } from "../../core/promql/error.js";
import { Labels, METRIC_NAME, NO_LABELS } from "../../core/promql/labels.js";
import { parseNumber } from "../../core/promql/parse/literals.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { parsedBy } from "../definition/parsed-text.js";
import { promDuration, text } from "../rules/rule-group.js";

const parsed = <T>(parse: (text: string) => T) => text().transform(parsedBy(parse));

/** Accepts YAML's .inf and .nan. */
const numberText = () =>
  text().transform(
    parsedWith(
      (written) => parseNumber(written.replace(/\.(?=[a-z])/i, "")),
      (written) => `expected a number, found ${JSON.stringify(written)}`,
    ),
  );

const texts = () =>
  z
    .record(z.string(), text())
    .nullish()
    .transform((all) => all ?? {});

/** A list that may be missing or null. */
const listOf = <S extends z.ZodType>(item: S) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);

const alertTestSchema = z.strictObject({
  eval_time: promDuration().prefault("0"),
  alertname: text().refine((name) => name !== "", "expected the name of an alert"),
  exp_alerts: listOf(z.strictObject({ exp_labels: texts(), exp_annotations: texts() })),
});

const queryTestSchema = z.strictObject({
  expr: parsed((written) => ({ text: written, expression: parseQuery(written) })),
  eval_time: promDuration().prefault("0"),
  exp_samples: listOf(
    z.strictObject({
      labels: parsed(parseSeriesName).prefault(""),
      value: numberText().default(0),
    }),
  ),
});

/** Seconds since 1970, or a time such as 2026-12-24T08:00:00Z. @returns ms */
const startTime = () =>
  text()
    .transform((written) => (/^\d+$/.test(written) ? Number(written) * 1_000 : Date.parse(written)))
    .refine(Number.isFinite, 'expected seconds since 1970, or a time such as "2026-12-24T08:00:00Z"')
    .prefault(0);

const testSchema = z.strictObject({
  name: text().optional(),
  start_timestamp: startTime(),
  interval: promDuration().optional(),
  input_series: listOf(z.strictObject({ series: parsed(parseSeriesName), values: parsed(parseNotedValues) })),
  alert_rule_test: listOf(alertTestSchema),
  promql_expr_test: listOf(queryTestSchema),
  external_labels: texts(),
  external_url: text().optional(),
});

export const testFileSchema = z.strictObject({
  rule_files: listOf(z.string()),
  evaluation_interval: promDuration().optional(),
  group_eval_order: listOf(text()).refine((names) => new Set(names).size === names.length, "expected each group once"),
  /** Ignored: comparisons are always fuzzy. */
  fuzzy_compare: z.boolean().optional(),
  tests: listOf(testSchema),
});

export type RuleTestFile = z.output<typeof testFileSchema>;
export type RuleTest = z.output<typeof testSchema>;

/** undefined if there is no sample. */
type NotedValue = number | "stale" | undefined;

/** Enough for more than a year of minutes. */
const VALUES_MAX = 1_000_000;

const NUMBER = String.raw`(?:(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|[iI]nf|[nN]a[nN])`;
const ITEM = new RegExp(
  `^(?:_(?:x(?<gaps>\\d+))?|(?<first>stale|[-+]?${NUMBER})(?:(?<step>[-+]${NUMBER})?x(?<times>\\d+))?)$`,
);

/**
 * Parses the notation for values in unit tests: `1+2x3` is 1 3 5 7, `5x2` is 5 5 5, and `_x2` is two gaps.
 * @throws QueryError with the offset of the error
 */
export function parseNotedValues(text: string): NotedValue[] {
  const values: NotedValue[] = [];
  for (const { 0: item, index } of text.matchAll(/\S+/g)) {
    const groups = ITEM.exec(item)?.groups;
    if (groups === undefined) {
      const message = `${JSON.stringify(item)} is not a value, expected one such as 5, 1+2x10, _ or stale`;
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
    // Added step by step, to get the same rounding as Prometheus.
    let value = numberOf(first);
    for (let i = 0; i < count; i++, value += numberOf(step ?? "0")) values.push(value);
  }
  return values;
}

function numberOf(text: string): number {
  return Number(text.replace(/inf/i, "Infinity").replace(/nan/i, "NaN"));
}

/** @throws QueryError with the offset of the error */
export function parseSeriesName(text: string): { readonly name: string; readonly labels: Labels } {
  if (/^\s*(?:\{\s*\})?\s*$/.test(text)) return { name: "", labels: NO_LABELS };
  const selector = parseQuery(text);
  if (selector.kind !== "selector" || selector.matchers.some(({ operator }) => operator !== "=")) {
    throw new QueryError("syntax", 'expected the name of a series, such as up{job="node"}', selector.from);
  }
  const labels = Labels.of(selector.matchers.map(({ label, value }) => [label, value] as const));
  return { name: labels.get(METRIC_NAME), labels: labels.without(new Set([METRIC_NAME])) };
}
