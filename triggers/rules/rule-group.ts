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
  text().transform(
    parsedWith(
      (written) => (written === "0" ? 0 : parsePromDuration(written)),
      (written) => `${JSON.stringify(written)} is not a duration, expected one such as "5m" or "1h30m"`,
    ),
  );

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
  alert: text().refine((name) => name !== "", "expected a name"),
  expr: query(),
  for: promDuration().prefault("0"),
  keep_firing_for: promDuration().prefault("0"),
  labels: z.record(labelName(), template()).nullish(),
  annotations: z.record(labelName(), template()).nullish(),
});

const recordSchema = z.strictObject({
  record: z.string().regex(/^[A-Za-z_:][\w:]*$/, "expected the name of a metric, such as rack:load_one:avg"),
  expr: query(),
  labels: z.record(labelName(), text()).nullish(),
});

const names = () => z.array(name()).max(100);

const groupSchema = z
  .strictObject({
    name: text().refine((name) => name !== "", "expected a name"),
    interval: promDuration().optional(),
    limit: z.int().min(0).default(0).describe("Series that a rule may yield; 0: any number, but 100000 recorded ones"),
    query_offset: promDuration().optional().describe("How much earlier unit tests look; triggers look at the present"),
    labels: z.record(labelName(), template()).nullish().describe("Labels of all its rules"),
    rules: z
      .array(z.union([alertSchema, recordSchema]))
      .nullish()
      .transform((rules) => rules ?? []),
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
