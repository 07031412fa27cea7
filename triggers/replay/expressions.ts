/** Converts conditions into queries that find where a condition holds and where it has data. */
import { toHostRegex, toNameRegex } from "../../core/config/host-pattern.js";
import { type Call, COMPARISON, type Expression, type Matcher, type SetOperator } from "../../core/promql/ast.js";
import { getChildren, withChildren, withSelectors } from "../../core/promql/children.js";
import { inferAbsentLabels } from "../../core/promql/evaluate/calls.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import { formatExpression } from "../../core/promql/parse/format.js";
import { makeMatcher } from "../../core/promql/parse/matcher.js";
import type { Condition } from "../definition/condition-text.js";
import type { Coverage } from "../definition/variants.js";

/**
 * Builds a PromQL query for the clusters and hosts that a trigger covers.
 * @param condition the condition that the expression was derived from
 */
export function buildQuery(expression: Expression, { text }: Condition, on: Coverage): string {
  return formatExpression(restrictToCoverage(expression, on), text);
}

function restrictToCoverage(expression: Expression, { cluster, host, except, only = ["*"] }: Coverage): Expression {
  const isAll = (patterns: readonly string[]) => patterns.length === 1 && patterns[0] === "*";
  return withMatchers(expression, [
    ...(isAll(cluster) ? [] : [makeMatcher("cluster", "=~", toNameRegex(cluster))]),
    ...(isAll(host) ? [] : [makeMatcher("host", "=~", toHostRegex(host))]),
    ...(isAll(only) ? [] : [makeMatcher("host", "=~", toHostRegex(only))]),
    ...(except.length === 0 ? [] : [makeMatcher("host", "!~", toHostRegex(except))]),
  ]);
}

/**
 * Maximum number of hosts in a matcher. Above this limit, the pattern would be long and the collector would read all
 * hosts anyway.
 */
const HOSTS_MAX = 64;

/** Restricts the expression to the hosts of these series, unless results also depend on other hosts. */
export function restrictToHosts(expression: Expression, series: readonly Labels[]): Expression {
  const hosts = new Set(series.map((labels) => labels.get("host")));
  if (hosts.size === 0 || hosts.size > HOSTS_MAX || hosts.has("") || !isPerHost(expression)) return expression;
  const pattern = [...hosts].map((host) => host.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  return withMatchers(expression, [makeMatcher("host", "=~", pattern)]);
}

/** Whether each result depends only on its own host. */
function isPerHost(node: Expression): boolean {
  if (node.kind === "aggregation" || (node.kind === "call" && /^(?:absent|scalar|label_|vector)/.test(node.name))) {
    return false;
  }
  if (node.kind === "binary") {
    const { by, labels } = node.matching;
    if (labels.includes("host") !== (by === "on")) return false;
  }
  return getChildren(node).every(isPerHost);
}

/** Whether the expression contains a range selector or a subquery. */
export function usesHistory(node: Expression): boolean {
  return node.kind === "range" || node.kind === "subquery" || getChildren(node).some(usesHistory);
}

/**
 * Returns a weaker, cheaper condition that is true whenever the given one is. Operands that read all samples of a long
 * range are dropped.
 */
export function toNecessaryCondition(node: Expression): Expression {
  const isNarrowed = node.kind === "binary" && (node.operator === "and" || node.operator === "unless");
  return isNarrowed && usesHistory(node.right) ? toNecessaryCondition(node.left) : node;
}

/**
 * Builds an expression that has a value whenever all metrics required by the condition have data. Only the cluster and
 * host labels are compared, because series for other label values (such as a node state that has never occurred) may
 * not exist. For absent(), it is sufficient that other hosts send the metric.
 * @returns undefined if the condition does not use any metrics
 */
export function toDataCheck(node: Expression, identityLabels = ["cluster", "host"]): Expression | undefined {
  if (node.kind === "selector") {
    const isNamed = getMetricName(node.matchers) !== undefined;
    const matchers = node.matchers.filter(({ label }) => !isNamed || [METRIC_NAME, ...identityLabels].includes(label));
    return groupBy([], { ...node, matchers });
  }
  const isAnyEnough = node.kind === "binary" && node.operator === "or";
  const needed = node.kind === "binary" && node.operator === "unless" ? [node.left] : getChildren(node);
  const childLabels = node.kind === "call" && node.name.startsWith("absent") ? ["cluster"] : identityLabels;
  const parts = needed.map((part) => toDataCheck(part, childLabels)).filter((part) => part !== undefined);
  return parts.length === 0
    ? undefined
    : parts.reduce((left, right) => combine(left, isAnyEnough ? "or" : "and", right));
}

/**
 * Builds an expression that has a value wherever there is enough data to evaluate the condition, whether or not it
 * holds.
 */
export function toDecidabilityCheck(node: Expression): Expression {
  if (node.kind === "subquery") return node;
  if (node.kind === "call" && node.name.startsWith("absent")) return combine(node, "or", toPresenceCheck(node));
  if (node.kind === "binary" && node.operator === "unless") return toDecidabilityCheck(node.left);
  const changed = withChildren(node, toDecidabilityCheck);
  const isCompared = changed.kind === "binary" && (COMPARISON as readonly string[]).includes(changed.operator);
  return isCompared ? { ...changed, bool: true } : changed;
}

/** Builds the opposite of absent(), with the same labels. */
function toPresenceCheck({ parameters: [operand] }: Call): Expression {
  const argument = operand as Expression;
  const { selector } = argument.kind === "range" ? argument : { selector: argument };
  return groupBy(Object.keys(inferAbsentLabels(selector).toObject()), selector);
}

function groupBy(labels: readonly string[], operand: Expression): Expression {
  const { from, to } = operand;
  return { kind: "aggregation", operator: "group", grouping: "by", labels, parameter: undefined, operand, from, to };
}

function combine(left: Expression, operator: SetOperator, right: Expression): Expression {
  const matching = { by: "ignoring", labels: [], group: "none", include: [] } as const;
  return { kind: "binary", operator, left, right, bool: false, matching, from: left.from, to: right.to };
}

function withMatchers(expression: Expression, matchers: readonly Matcher[]): Expression {
  if (matchers.length === 0) return expression;
  return withSelectors(expression, (selector) => ({ ...selector, matchers: [...selector.matchers, ...matchers] }));
}
