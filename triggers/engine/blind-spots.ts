/** Finds triggers that can never fire because their metrics or labels do not exist. */

import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { DISK_FULL } from "../../core/model/alerts/disk-full.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import { HOSTS_DRAINED } from "../../core/model/hosts/own-metrics.js";
import type { Expression, Matcher } from "../../core/promql/ast.js";
import { getChildren } from "../../core/promql/children.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { findBlockingNames, formatUnknownName } from "../../core/promql/parse/names.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { DEFAULT_TRIGGERS, POOL_TRIGGERS } from "../definition/built-in.js";
import { PLANNED_ABSENCE } from "../policy/planned-absence.js";
import type { CurrentSeries } from "../series/current-series.js";
import { SILENT_TOGETHER } from "./silent-together.js";
import type { Trigger } from "./trigger.js";
import { HOST_UNEXPECTED } from "./unexpected-hosts.js";

/** Series that Grate produces only intermittently. */
export const INTERMITTENT_SERIES = [
  PLANNED_ABSENCE,
  DISK_FULL,
  SERIES_DISCARDED,
  HOSTS_DRAINED,
  SILENT_TOGETHER,
  HOST_UNEXPECTED,
];

/** Delay before the first check, because sources may take a while to deliver their first document. */
const FIRST_CHECK_DELAY_MS = 10_000;
const CHECK_INTERVAL_MS = 60_000;

interface Context {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Periodically checks for triggers that can never fire, and logs new findings. */
export class BlindSpots {
  /** One human-readable line per finding. */
  lines: readonly string[] = [];
  /**
   * Names of the built-in triggers whose metrics nobody sends. They are not findings, because packs are meant for many
   * kinds of clusters: a cluster without GPUs has nothing to fix.
   */
  triggersWithoutData: readonly string[] = [];
  readonly #triggers: ReadonlyMap<string, Trigger>;
  readonly #series: CurrentSeries;
  readonly #context: Context;
  /** Monotonic time of the next check. */
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(triggers: ReadonlyMap<string, Trigger>, series: CurrentSeries, context: Context) {
    this.#triggers = triggers;
    this.#series = series;
    this.#context = context;
  }

  start(): void {
    this.#dueMs = this.#context.clock.monotonicMs() + FIRST_CHECK_DELAY_MS;
  }

  /** Runs the check if it is due. Call this after each evaluation. */
  update(): void {
    const { clock, logger } = this.#context;
    if (clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + CHECK_INTERVAL_MS;
    const logged = new Set(this.lines);
    const triggers = [...this.#triggers.values()];
    const known = new Set([...this.#series.metrics(), ...INTERMITTENT_SERIES]);
    this.lines = findBlindSpots(triggers, known, this.#series);
    this.triggersWithoutData = triggers.filter((trigger) => isWithoutData(trigger, known)).map(({ name }) => name);
    for (const line of this.lines) if (!logged.has(line)) logger.warn(line);
  }
}

/** Whether a trigger from a pack, or for infrastructure hosts, lacks a metric that it needs. */
function isWithoutData({ name, isImplicit, variants: [{ when }] }: Trigger, known: ReadonlySet<string>): boolean {
  // The other built-in triggers read Grate's own series, which are absent only if there is nothing to watch.
  const readsOwnSeries = [...DEFAULT_TRIGGERS, ...POOL_TRIGGERS].some((trigger) => trigger.name === name);
  return isImplicit && !readsOwnSeries && findBlockingNames(when.expression, known).length > 0;
}

function findBlindSpots(triggers: readonly Trigger[], known: ReadonlySet<string>, series: CurrentSeries): string[] {
  const findings: string[] = [];
  for (const { name, variants, isImplicit } of triggers) {
    if (isImplicit) continue;
    const report = (...lines: string[]) => findings.push(...lines.map((message) => `trigger ${name}: ${message}`));
    const [first] = variants;
    // Checking the first variant is enough, because the others differ only in their numeric values.
    const conditions = [first.when, ...(first.recover === undefined ? [] : [first.recover])];
    const [unknown] = conditions.flatMap(({ expression }) => findBlockingNames(expression, known));
    if (unknown !== undefined) report(formatUnknownName(unknown));
    for (const { expression } of unknown === undefined ? conditions : [])
      report(...findUnmatchedLabels(expression, known, series));
    if (!conditions.every(({ expression }) => series.tracksAll(expression))) {
      report("a condition can query history only for explicitly named metrics, and only relative to the current time");
    }
    const text = findTextComparisonWarning(first.when.expression, series);
    if (text !== undefined) report(text);
  }
  return findings;
}

function findUnmatchedLabels(expression: Expression, known: ReadonlySet<string>, series: CurrentSeries): string[] {
  return listRequiredLabels(expression).flatMap((required) => {
    const { metric, matcher, identifiesHosts } = required;
    if (!known.has(metric)) return [];
    if (!series.hasLabel(metric, matcher.label)) return [formatMissingLabel(required)];
    const covers = (labels: Labels) => matches(matcher, labels.get(matcher.label));
    return identifiesHosts && !series.hasAny({ key: "", covers }) ? [formatNoMatchingHost(required)] : [];
  });
}

/**
 * Warns if a string metric is compared with a number. This is a mistake, because the numeric value of a string metric
 * is always 1.
 */
function findTextComparisonWarning(when: Expression, series: CurrentSeries): string | undefined {
  if (when.kind !== "binary" || when.left.kind !== "selector" || when.right.kind !== "number") return undefined;
  const { matchers } = when.left;
  const name = getMetricName(matchers);
  if (name === undefined || !series.isText(name)) return undefined;
  return `${name} is sent as text, so it cannot be compared with a number; match the text instead: ${name}{value="..."}`;
}

/**
 * A label that a condition requires. If no series has the label, it is probably misspelled and the trigger will never
 * fire.
 */
interface RequiredLabel {
  readonly metric: string;
  readonly matcher: Matcher;
  /** Whether the label identifies a host, as opposed to describing a host's state. */
  readonly identifiesHosts: boolean;
}

/**
 * Lists the labels that the selectors require. Selectors inside absent() are skipped, because they are expected to
 * match nothing.
 */
export function listRequiredLabels(node: Expression): RequiredLabel[] {
  if (node.kind === "call" && node.name.startsWith("absent")) return [];
  if (node.kind !== "selector") return getChildren(node).flatMap(listRequiredLabels);
  const metric = getMetricName(node.matchers);
  if (metric === undefined) return [];
  return node.matchers
    .filter((matcher) => ![METRIC_NAME, TEXT_LABEL].includes(matcher.label) && !matches(matcher, ""))
    .map((matcher) => ({ metric, matcher, identifiesHosts: ["cluster", "host"].includes(matcher.label) }));
}

/** Formats the warning that a metric lacks a required label. */
export const formatMissingLabel = ({ metric, matcher: { label } }: RequiredLabel) =>
  `${metric} has no label ${JSON.stringify(label)}`;

/** Formats the warning that a matcher selects no host. */
export const formatNoMatchingHost = ({ matcher: { label, operator, value } }: RequiredLabel) =>
  `${label}${operator}${JSON.stringify(value)} matches no host`;
