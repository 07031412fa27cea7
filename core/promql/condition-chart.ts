/**
 * Builds the PromQL for the chart next to an alert. The chart shows the value that the condition tests, and the limit
 * it is tested against.
 */
import type { AlertLabels } from "../model/alerts/alert.js";
import type { IncidentChart } from "../model/alerts/incident.js";
import { type Expression, isComparison, type Matcher } from "./ast.js";
import { FLAG_METRICS, substituteLimit, tryParseCondition } from "./chart-subject.js";
import { getChildren, withSelectors } from "./children.js";
import { STANDARD_LABELS } from "./host-labels.js";
import { getMetricName, listMetricNames } from "./metric-name.js";
import { formatExpression } from "./parse/format.js";

/** The labels and evidence of an incident's alerts. */
export interface AlertScope {
  /** The distinct label sets of the alerts; never empty. */
  readonly labels: readonly AlertLabels[];
  readonly evidence: Iterable<string>;
}

/**
 * Maximum length of the host regex, in characters. If the regex would be longer, the whole cluster is queried instead;
 * the worst host is the same either way.
 */
const HOSTS_LENGTH_MAX = 2_000;

/**
 * Builds the chart query and limit for an incident's condition. Returns undefined if the condition cannot be
 * interpreted.
 */
export function buildConditionChart(condition: string, { labels, evidence }: AlertScope): IncidentChart | undefined {
  const text = substituteLimit(condition, evidence);
  const expression = tryParseCondition(text);
  if (expression === undefined) return undefined;
  const matchers = buildScopeMatchers(labels);
  const sensorMatchers = buildSensorMatchers(labels);
  const formatScoped = (node: Expression) => {
    // If the expression has several metrics, some of them may not have these labels.
    const extraMatchers = listMetricNames(node).length === 1 ? [...matchers, ...sensorMatchers] : matchers;
    return formatExpression(
      withSelectors(node, (selector) => ({ ...selector, matchers: [...selector.matchers, ...extraMatchers] })),
      text,
    );
  };
  const comparisons = listComparisons(expression).filter(({ value }) => !isFlag(value));
  const comparison = comparisons.find(({ limit }) => limit?.kind === "number") ?? comparisons[0];
  if (comparison === undefined) return buildFlagChart(expression, labels, formatScoped);
  const { value, limit, isBelow } = comparison;
  const isSingle = labels.length === 1;
  const query = isSingle ? formatScoped(value) : `${isBelow ? "min" : "max"}(${formatScoped(value)})`;
  const chart = { shows: "compared", query, metric: findMeasuredMetric(value) } as const;
  if (limit?.kind === "number") return Number.isNaN(limit.value) ? chart : { ...chart, limit: limit.value };
  return limit === undefined || !isSingle ? chart : { ...chart, limit: formatScoped(limit) };
}

/**
 * Builds the chart for a condition that only tests boolean metrics. The metric `up` is not charted directly, because a
 * line of zeros and ones is less informative than the bar below the chart.
 */
function buildFlagChart(
  expression: Expression,
  labels: readonly AlertLabels[],
  formatScoped: (node: Expression) => string,
): IncidentChart | undefined {
  const selector = createSelector("up");
  if (listMetricNames(expression).includes("source_up")) {
    return { shows: "compared", query: `min(${formatScoped(createSelector("source_up"))})`, metric: "source_up" };
  }
  const isHost = labels.length === 1 && labels[0]?.["host"] !== undefined;
  return isHost
    ? { shows: "load", query: formatScoped(createSelector("load_one")), metric: "load_one" }
    : { shows: "down", query: `sum(1 - ${formatScoped(selector)})`, metric: "" };
}

interface Comparison {
  readonly value: Expression;
  readonly limit: Expression | undefined;
  /** Whether the condition fires when the value is below the limit. */
  readonly isBelow: boolean;
}

/**
 * Lists the comparisons that determine a condition's result. The left operand is treated as the value and the right
 * operand as the limit, unless the left operand is a number.
 */
function listComparisons(node: Expression): Comparison[] {
  if (node.kind !== "binary") return [{ value: node, limit: undefined, isBelow: false }];
  const { operator, left, right } = node;
  if (operator === "and" || operator === "or") return [...listComparisons(left), ...listComparisons(right)];
  if (operator === "unless") return listComparisons(left);
  if (!isComparison(operator)) return [{ value: node, limit: undefined, isBelow: false }];
  const isSwapped = left.kind === "number";
  const isBelow = operator.startsWith(isSwapped ? ">" : "<");
  return [isSwapped ? { value: right, limit: left, isBelow } : { value: left, limit: right, isBelow }];
}

/**
 * Builds matchers that select the alerts' hosts by name. For alerts that have no host, the matchers select the labels
 * that all alerts have in common.
 */
function buildScopeMatchers(labels: readonly AlertLabels[]): Matcher[] {
  const [first = {}] = labels;
  const isCommon = (name: string) => labels.every((labelSet) => labelSet[name] === first[name]);
  const isAboutHosts = labels.every(({ host }) => host !== undefined);
  const names = Object.keys(first).filter((name) => isCommon(name) && (!isAboutHosts || name === "cluster"));
  const commonMatchers = names.map((name): Matcher => ({ label: name, operator: "=", value: first[name] ?? "" }));
  if (!isAboutHosts) return commonMatchers;
  const hosts = [...new Set(labels.map(({ host = "" }) => host))];
  const [host = ""] = hosts;
  if (hosts.length === 1) return [...commonMatchers, { label: "host", operator: "=", value: host }];
  const pattern = hosts.map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  return pattern.length > HOSTS_LENGTH_MAX
    ? commonMatchers
    : [...commonMatchers, { label: "host", operator: "=~", value: pattern }];
}

/** For a single alert, builds matchers that select the affected sensor of the host. */
function buildSensorMatchers([only = {}, ...others]: readonly AlertLabels[]): Matcher[] {
  if (others.length > 0 || only["host"] === undefined) return [];
  const sensorMatchers = Object.entries(only).filter(([label]) => !STANDARD_LABELS.has(label));
  return sensorMatchers.map(([label, value = ""]) => ({ label, operator: "=", value }));
}

function isFlag(node: Expression): boolean {
  const names = listMetricNames(node);
  return names.length > 0 && names.every((name) => FLAG_METRICS.has(name));
}

/** Aggregations that preserve the unit: an average of temperatures is a temperature. */
const UNIT_PRESERVING_AGGREGATIONS = new Set(["avg", "max", "min", "sum", "quantile", "topk", "bottomk"]);

function findMeasuredMetric(node: Expression): string {
  if (node.kind === "selector") return getMetricName(node.matchers) ?? "";
  const preservesUnit =
    node.kind === "range" ||
    (node.kind === "aggregation" && UNIT_PRESERVING_AGGREGATIONS.has(node.operator)) ||
    (node.kind === "call" && UNIT_PRESERVING_AGGREGATIONS.has(node.name.replace("_over_time", "")));
  const inner = preservesUnit ? getChildren(node).at(-1) : undefined;
  return inner === undefined ? "" : findMeasuredMetric(inner);
}

function createSelector(metric: string): Expression {
  const matchers = [{ label: "__name__", operator: "=" as const, value: metric }];
  return { kind: "selector", matchers, shift: { offsetMs: 0 }, from: 0, to: 0 };
}
