/** The PromQL for the chart beside an alert: what its condition compares, and the limit. */
import type { AlertLabels } from "../model/alerts/alert.js";
import type { IncidentChart } from "../model/alerts/incident.js";
import { type Expression, isComparison, type Matcher } from "./ast.js";
import { expressionOf, FLAGS, withLimitOf } from "./chart-subject.js";
import { childrenOf, withSelectors } from "./children.js";
import { USUAL_LABELS } from "./host-labels.js";
import { metricNameOf, namesIn } from "./metric-name.js";
import { writtenExpression } from "./parse/format.js";

/** What an incident's alerts refer to. */
export interface AlertScope {
  /** Distinct, at least one. */
  readonly labels: readonly AlertLabels[];
  readonly evidence: Iterable<string>;
}

/** With a longer list of hosts, the whole cluster is queried: the worst host is the same. */
const HOSTS_LENGTH_MAX = 2_000;

/** @returns undefined if the condition cannot be interpreted */
export function conditionChart(condition: string, { labels, evidence }: AlertScope): IncidentChart | undefined {
  const text = withLimitOf(condition, evidence);
  const expression = expressionOf(text);
  if (expression === undefined) return undefined;
  const matchers = matchersOf(labels);
  const own = ownMatchersOf(labels);
  const written = (node: Expression) => {
    // With several metrics, some may not have these labels.
    const added = namesIn(node).length === 1 ? [...matchers, ...own] : matchers;
    return writtenExpression(
      withSelectors(node, (selector) => ({ ...selector, matchers: [...selector.matchers, ...added] })),
      text,
    );
  };
  const found = comparedIn(expression).filter(({ value }) => !isFlag(value));
  const compared = found.find(({ limit }) => limit?.kind === "number") ?? found[0];
  if (compared === undefined) return silenceChart(expression, labels, written);
  const { value, limit, isBelow } = compared;
  const isSingle = labels.length === 1;
  const query = isSingle ? written(value) : `${isBelow ? "min" : "max"}(${written(value)})`;
  const chart = { shows: "compared", query, metric: measuredMetric(value) } as const;
  if (limit?.kind === "number") return Number.isNaN(limit.value) ? chart : { ...chart, limit: limit.value };
  return limit === undefined || !isSingle ? chart : { ...chart, limit: written(limit) };
}

/** A chart of `up` would show only 0 and 1, less than the bar below it. */
function silenceChart(
  expression: Expression,
  labels: readonly AlertLabels[],
  written: (node: Expression) => string,
): IncidentChart | undefined {
  const selector = selectorOf("up");
  if (namesIn(expression).includes("source_up")) {
    return { shows: "compared", query: `min(${written(selectorOf("source_up"))})`, metric: "source_up" };
  }
  const isHost = labels.length === 1 && labels[0]?.["host"] !== undefined;
  return isHost
    ? { shows: "load", query: written(selectorOf("load_one")), metric: "load_one" }
    : { shows: "down", query: `sum(1 - ${written(selector)})`, metric: "" };
}

interface Compared {
  readonly value: Expression;
  readonly limit: Expression | undefined;
  /** Values below the limit are the fault. */
  readonly isBelow: boolean;
}

/** Lists the comparisons that decide. The compared value is on the left, unless a number is there. */
function comparedIn(node: Expression): Compared[] {
  if (node.kind !== "binary") return [{ value: node, limit: undefined, isBelow: false }];
  const { operator, left, right } = node;
  if (operator === "and" || operator === "or") return [...comparedIn(left), ...comparedIn(right)];
  if (operator === "unless") return comparedIn(left);
  if (!isComparison(operator)) return [{ value: node, limit: undefined, isBelow: false }];
  const isSwapped = left.kind === "number";
  const isBelow = operator.startsWith(isSwapped ? ">" : "<");
  return [isSwapped ? { value: right, limit: left, isBelow } : { value: left, limit: right, isBelow }];
}

/** Selects the hosts by name; if the alerts are not about hosts, selects by their common labels. */
function matchersOf(labels: readonly AlertLabels[]): Matcher[] {
  const [first = {}] = labels;
  const isCommon = (name: string) => labels.every((one) => one[name] === first[name]);
  const isOfHosts = labels.every(({ host }) => host !== undefined);
  const names = Object.keys(first).filter((name) => isCommon(name) && (!isOfHosts || name === "cluster"));
  const common = names.map((name): Matcher => ({ label: name, operator: "=", value: first[name] ?? "" }));
  if (!isOfHosts) return common;
  const hosts = [...new Set(labels.map(({ host = "" }) => host))];
  const [host = ""] = hosts;
  if (hosts.length === 1) return [...common, { label: "host", operator: "=", value: host }];
  const pattern = hosts.map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  return pattern.length > HOSTS_LENGTH_MAX ? common : [...common, { label: "host", operator: "=~", value: pattern }];
}

/** For a single alert, selects the host's sensor that it is about. */
function ownMatchersOf([only = {}, ...others]: readonly AlertLabels[]): Matcher[] {
  if (others.length > 0 || only["host"] === undefined) return [];
  const own = Object.entries(only).filter(([label]) => !USUAL_LABELS.has(label));
  return own.map(([label, value = ""]) => ({ label, operator: "=", value }));
}

function isFlag(node: Expression): boolean {
  const names = namesIn(node);
  return names.length > 0 && names.every((name) => FLAGS.has(name));
}

/** These keep the unit: an average of temperatures is a temperature. */
const SAME_UNIT = new Set(["avg", "max", "min", "sum", "quantile", "topk", "bottomk"]);

function measuredMetric(node: Expression): string {
  if (node.kind === "selector") return metricNameOf(node.matchers) ?? "";
  const isSame =
    node.kind === "range" ||
    (node.kind === "aggregation" && SAME_UNIT.has(node.operator)) ||
    (node.kind === "call" && SAME_UNIT.has(node.name.replace("_over_time", "")));
  const inner = isSame ? childrenOf(node).at(-1) : undefined;
  return inner === undefined ? "" : measuredMetric(inner);
}

function selectorOf(metric: string): Expression {
  const matchers = [{ label: "__name__", operator: "=" as const, value: metric }];
  return { kind: "selector", matchers, shift: { offsetMs: 0 }, from: 0, to: 0 };
}
