/**
 * Rule groups in the Prometheus format. As an extension, a group can specify receivers and commands for all of its
 * alerts.
 */
import { z } from "zod";
import { createTransform, name } from "../../core/config/fields.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { METRIC_NAME } from "../../core/promql/labels.js";
import { parsePromDuration } from "../../core/promql/parse/literals.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { inferType } from "../../core/promql/parse/types.js";
import { createParseTransform } from "../definition/parsed-text.js";
import { parseTemplate, type Template } from "./template/template.js";

/** Schema for a string in a Prometheus file, which YAML may parse as a number or boolean. */
export const text = () => z.union([z.string(), z.number(), z.boolean()], "expected a string").transform(String);

/** Schema that parses a Prometheus duration into milliseconds. */
export const createDurationSchema = () =>
  text()
    .transform(
      createTransform(
        (input) => (input === "0" ? 0 : parsePromDuration(input)),
        (input) => `${JSON.stringify(input)} is not a valid duration, expected a value such as "5m" or "1h30m"`,
      ),
    )
    .meta({ title: "duration" });

const GROUPS_MAX = 10_000;

/**
 * Parses a query that returns a vector. A scalar becomes one series without labels.
 * @throws QueryError
 */
export function parseVector(input: string): Expression {
  const expression = parseQuery(input);
  const type = inferType(expression);
  if (type === "vector") return expression;
  const { from, to } = expression;
  if (type === "scalar") return { kind: "call", name: "vector", parameters: [expression], from, to };
  throw new QueryError("syntax", `expected a vector or a number, found a ${type}`);
}

/** Schema that parses a PromQL query and keeps its original text. */
export const query = () =>
  text().transform(createParseTransform((input) => ({ text: input, expression: parseVector(input) })));

const template = () => text().transform(createParseTransform(parseTemplate, "bad template: "));

const labelName = () =>
  z
    .string()
    .regex(/^[A-Za-z_]\w*$/, "label names must contain only letters, digits and _")
    .refine((label) => label !== METRIC_NAME, `the label name must not be ${METRIC_NAME}`);

const alertSchema = z.strictObject({
  alert: text()
    .refine((name) => name !== "", "a name is required")
    .describe("Name of an alerting rule"),
  expr: query().describe("PromQL"),
  for: createDurationSchema()
    .prefault("0")
    .describe("With `alert`: how long the condition must hold before the alert fires"),
  keep_firing_for: createDurationSchema()
    .prefault("0")
    .describe("With `alert`: how long the alert keeps firing after the condition has become false"),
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
    .regex(/^[A-Za-z_:][\w:]*$/, "expected a metric name, such as rack:load_one:avg")
    .describe("Instead of `alert`: name of the metric that a recording rule writes"),
  expr: query().describe("PromQL"),
  labels: z.record(labelName(), text()).nullish().describe("Labels to add"),
});

const names = () => z.array(name()).max(100);

const groupSchema = z
  .strictObject({
    name: text()
      .refine((name) => name !== "", "a name is required")
      .describe("Name of the group"),
    interval: createDurationSchema()
      .optional()
      .describe(
        "How often the results of the group's recording rules are stored (default: 1m). Alerting rules are evaluated whenever values arrive",
      ),
    limit: z
      .int()
      .min(0)
      .default(0)
      .describe("Maximum number of series that a rule may return. If 0, recording rules are limited to 100,000 series"),
    query_offset: createDurationSchema()
      .optional()
      .describe("Applies only in unit tests; triggers are always evaluated at the current time"),
    labels: z.record(labelName(), template()).nullish().describe("Labels added to all rules in the group"),
    rules: z
      .array(z.union([alertSchema, recordSchema]))
      .nullish()
      .transform((rules) => rules ?? [])
      .describe("Alerting and recording rules"),
    notify: names().optional().describe("Receivers for all alerts in the group"),
    run: names().optional().describe("Commands to run for the group's alerts"),
  })
  .transform(({ labels, rules, ...group }) => ({
    ...group,
    rules: rules.map((rule) => withLabels(rule, labels ?? {})),
  }));

/** Adds the group's labels to a rule. The rule's own labels take precedence. */
function withLabels(rule: AlertRule | RecordRule, labels: Readonly<Record<string, Template>>): AlertRule | RecordRule {
  if ("alert" in rule) return { ...rule, labels: { ...labels, ...rule.labels } };
  const texts = Object.entries(labels).map(([name, { text }]) => [name, text]);
  return { ...rule, labels: { ...Object.fromEntries(texts), ...rule.labels } };
}

export type AlertRule = z.output<typeof alertSchema>;
export type RecordRule = z.output<typeof recordSchema>;
export type RuleGroup = z.output<typeof groupSchema>;

export const ruleGroupsSchema = z.array(groupSchema).max(GROUPS_MAX).default([]);

/** Schema for a Prometheus rule file. */
export const ruleFileSchema = z.strictObject({ groups: ruleGroupsSchema }).superRefine(({ groups }, context) => {
  const seen = new Set<string>();
  groups.forEach(({ name }, i) => {
    if (!seen.has(name)) seen.add(name);
    else
      context.addIssue({
        code: "custom",
        path: ["groups", i, "name"],
        message: `duplicate group name ${name}`,
      });
  });
});
