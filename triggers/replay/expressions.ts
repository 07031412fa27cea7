/** Turns conditions into queries: where they hold, and where there is data for them. */
import { hostExpression, nameExpression } from "../../core/config/host-pattern.js";
import { type Call, COMPARISON, type Expression, type Matcher, type SetOperator } from "../../core/promql/ast.js";
import { childrenOf, withChildren, withSelectors } from "../../core/promql/children.js";
import { labelsOfMissing } from "../../core/promql/evaluate/calls.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import { writtenExpression } from "../../core/promql/parse/format.js";
import { makeMatcher } from "../../core/promql/parse/matcher.js";
import type { Condition } from "../definition/condition-text.js";
import type { Coverage } from "../definition/variants.js";

/** A PromQL query for the clusters and hosts that a trigger covers. @param condition the one that the expression comes from */
export function queryText(expression: Expression, { text }: Condition, on: Coverage): string {
  return writtenExpression(scoped(expression, on), text);
}

function scoped(expression: Expression, { cluster, host, except, only = ["*"] }: Coverage): Expression {
  const isAll = (patterns: readonly string[]) => patterns.length === 1 && patterns[0] === "*";
  return withMatchers(expression, [
    ...(isAll(cluster) ? [] : [makeMatcher("cluster", "=~", nameExpression(cluster))]),
    ...(isAll(host) ? [] : [makeMatcher("host", "=~", hostExpression(host))]),
    ...(isAll(only) ? [] : [makeMatcher("host", "=~", hostExpression(only))]),
    ...(except.length === 0 ? [] : [makeMatcher("host", "!~", hostExpression(except))]),
  ]);
}

/** More hosts would make a long pattern, and the collector would read all hosts anyway. */
const HOSTS_MAX = 64;

/** Restricts the expression to the hosts of these series, unless results also depend on other hosts. */
export function ofHosts(expression: Expression, series: readonly Labels[]): Expression {
  const hosts = new Set(series.map((labels) => labels.get("host")));
  if (hosts.size === 0 || hosts.size > HOSTS_MAX || hosts.has("") || !isByHost(expression)) return expression;
  const pattern = [...hosts].map((host) => host.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  return withMatchers(expression, [makeMatcher("host", "=~", pattern)]);
}

/** Whether each result depends only on its own host. */
function isByHost(node: Expression): boolean {
  if (node.kind === "aggregation" || (node.kind === "call" && /^(?:absent|scalar|label_|vector)/.test(node.name))) {
    return false;
  }
  if (node.kind === "binary") {
    const { by, labels } = node.matching;
    if (labels.includes("host") !== (by === "on")) return false;
  }
  return childrenOf(node).every(isByHost);
}

export function looksBack(node: Expression): boolean {
  return node.kind === "range" || node.kind === "subquery" || childrenOf(node).some(looksBack);
}

/** A condition that is true wherever this one is, without parts that read all samples of a long time. */
export function necessary(node: Expression): Expression {
  const isNarrowed = node.kind === "binary" && (node.operator === "and" || node.operator === "unless");
  return isNarrowed && looksBack(node.right) ? necessary(node.left) : node;
}

/**
 * Has a value while there is data for each metric that the condition needs. Only the labels cluster and host are considered,
 * because a state that no node was ever in has no series. For absent(), it is enough that other hosts send the metric.
 * @returns undefined if it needs none
 */
export function recorded(node: Expression, places = ["cluster", "host"]): Expression | undefined {
  if (node.kind === "selector") {
    const isNamed = metricNameOf(node.matchers) !== undefined;
    const matchers = node.matchers.filter(({ label }) => !isNamed || [METRIC_NAME, ...places].includes(label));
    return groupBy([], { ...node, matchers });
  }
  const isAnyEnough = node.kind === "binary" && node.operator === "or";
  const needed = node.kind === "binary" && node.operator === "unless" ? [node.left] : childrenOf(node);
  const within = node.kind === "call" && node.name.startsWith("absent") ? ["cluster"] : places;
  const parts = needed.map((part) => recorded(part, within)).filter((part) => part !== undefined);
  return parts.length === 0
    ? undefined
    : parts.reduce((left, right) => joined(left, isAnyEnough ? "or" : "and", right));
}

/** Has a value wherever the condition can be decided, whether it holds or not. */
export function decidable(node: Expression): Expression {
  if (node.kind === "subquery") return node;
  if (node.kind === "call" && node.name.startsWith("absent")) return joined(node, "or", present(node));
  if (node.kind === "binary" && node.operator === "unless") return decidable(node.left);
  const changed = withChildren(node, decidable);
  const isCompared = changed.kind === "binary" && (COMPARISON as readonly string[]).includes(changed.operator);
  return isCompared ? { ...changed, bool: true } : changed;
}

/** The opposite of absent(), with the same labels. */
function present({ parameters: [operand] }: Call): Expression {
  const wanted = operand as Expression;
  const { selector } = wanted.kind === "range" ? wanted : { selector: wanted };
  return groupBy(Object.keys(labelsOfMissing(selector).toObject()), selector);
}

function groupBy(labels: readonly string[], operand: Expression): Expression {
  const { from, to } = operand;
  return { kind: "aggregation", operator: "group", grouping: "by", labels, parameter: undefined, operand, from, to };
}

function joined(left: Expression, operator: SetOperator, right: Expression): Expression {
  const matching = { by: "ignoring", labels: [], group: "none", include: [] } as const;
  return { kind: "binary", operator, left, right, bool: false, matching, from: left.from, to: right.to };
}

function withMatchers(expression: Expression, matchers: readonly Matcher[]): Expression {
  if (matchers.length === 0) return expression;
  return withSelectors(expression, (selector) => ({ ...selector, matchers: [...selector.matchers, ...matchers] }));
}
