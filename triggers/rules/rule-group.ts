/** Rule groups in Prometheus's format. In addition, a group can name receivers and commands for all of its alerts. */
import { z } from "zod";
import { name, parsedWith } from "../../core/config/fields.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { parsePromDuration } from "../../core/promql/parse/literals.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { typeOf } from "../../core/promql/parse/types.js";
import { parsedBy } from "../definition/parsed-text.js";
import { parseTemplate, type Template } from "./template/template.js";

/** Text as in Prometheus's files, where YAML may parse it as a number or boolean. */
export const text = () => z.union([z.string(), z.number(), z.boolean()], "expected text").transform(String);

/** Turns text into milliseconds. */
export const promDuration = () =>
  text()
    .transform(
      parsedWith(
        (written) => (written === "0" ? 0 : parsePromDuration(written)),
        (written) => `${JSON.stringify(written)} is not a duration, expected one such as "5m" or "1h30m"`,
      ),
    )
    .meta({ title: "duration" });

const GROUPS_MAX = 10_000;

/** Parses a query for a vector; a number becomes one series without labels. @throws QueryError */
export function parseVector(written: string): Expression {
  const expression = parseQuery(written);
  const type = typeOf(expression);
  if (type === "vector") return expression;
  const { from, to } = expression;
  if (type === "scalar") return { kind: "call", name: "vector", parameters: [expression], from, to };
  throw new QueryError("syntax", `expected a vector or a number, found a ${type}`);
}

export const query = () =>
  text().transform(parsedBy((written) => ({ text: written, expression: parseVector(written) })));

const template = () => text().transform(parsedBy(parseTemplate, "bad template: "));

const labelName = () =>
  z
    .string()
    .regex(/^[A-Za-z_]\w*$/, "expected a label of letters, digits and _")
    .refine((label) => label !== METRIC_NAME, `expected no ${METRIC_NAME}`);

const alertSchema = z.strictObject({
  alert: text()
    .refine((name) => name !== "", "expected a name")
    .describe("Name of an alerting rule"),
  expr: query().describe("PromQL"),
  for: promDuration().prefault("0").describe("With `alert`: how long the condition must hold before the alert fires"),
  keep_firing_for: promDuration()
    .prefault("0")
    .describe("With `alert`: how long it keeps firing after the condition has become false"),
  labels: z
    .record(labelName(), template())
    .nullish()
    .describe("Labels to add; `severity` sets the severity of an alert"),
  annotations: z
    .record(labelName(), template())
    .nullish()
    .describe(
      "With `alert`: `description` or `summary` appears in notifications, and `runbook_url` becomes the runbook",
    ),
});

const recordSchema = z.strictObject({
  record: z
    .string()
    .regex(/^[A-Za-z_:][\w:]*$/, "expected the name of a metric, such as rack:load_one:avg")
    .describe("Instead of `alert`: name of the metric that a recording rule writes"),
  expr: query().describe("PromQL"),
  labels: z.record(labelName(), text()).nullish().describe("Labels to add"),
});

const names = () => z.array(name()).max(100);

const groupSchema = z
  .strictObject({
    name: text()
      .refine((name) => name !== "", "expected a name")
      .describe("Name of the group"),
    interval: promDuration()
      .optional()
      .describe(
        "How often its recording rules are stored; by default 1m. Alerting rules are evaluated whenever values arrive",
      ),
    limit: z
      .int()
      .min(0)
      .default(0)
      .describe("Maximum number of series that a rule may yield; with 0, a recording rule may yield 100,000"),
    query_offset: promDuration()
      .optional()
      .describe("Applies only in unit tests; triggers always evaluate the present"),
    labels: z.record(labelName(), template()).nullish().describe("Labels of all its rules"),
    rules: z
      .array(z.union([alertSchema, recordSchema]))
      .nullish()
      .transform((rules) => rules ?? [])
      .describe("Alerting and recording rules"),
    notify: names().optional().describe("Receivers of all its alerts"),
    run: names().optional().describe("Commands that its alerts run"),
  })
  .transform(({ labels, rules, ...group }) => ({
    ...group,
    rules: rules.map((rule) => withLabels(rule, labels ?? {})),
  }));

/** The rule's own labels take precedence. */
function withLabels(rule: AlertRule | RecordRule, labels: Readonly<Record<string, Template>>): AlertRule | RecordRule {
  if ("alert" in rule) return { ...rule, labels: { ...labels, ...rule.labels } };
  const texts = Object.entries(labels).map(([name, { text }]) => [name, text]);
  return { ...rule, labels: { ...Object.fromEntries(texts), ...rule.labels } };
}

export type AlertRule = z.output<typeof alertSchema>;
export type RecordRule = z.output<typeof recordSchema>;
export type RuleGroup = z.output<typeof groupSchema>;

export const ruleGroupsSchema = z.array(groupSchema).max(GROUPS_MAX).default([]);

/** The content of a Prometheus rule file. */
export const ruleFileSchema = z.strictObject({ groups: ruleGroupsSchema }).superRefine(({ groups }, context) => {
  const seen = new Set<string>();
  groups.forEach(({ name }, i) => {
    if (!seen.has(name)) seen.add(name);
    else
      context.addIssue({
        code: "custom",
        path: ["groups", i, "name"],
        message: `there is another group called ${name}`,
      });
  });
});
