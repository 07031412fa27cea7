/** Finds triggers that can never fire because their metrics or labels do not exist. */
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { DISK_FULL } from "../../core/model/alerts/disk-full.js";
import { SERIES_DISCARDED } from "../../core/model/hosts/cluster-index.js";
import type { Expression, Matcher } from "../../core/promql/ast.js";
import { childrenOf } from "../../core/promql/children.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { unknownNameMessage, unknownNames } from "../../core/promql/parse/names.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { PLANNED_ABSENCE } from "../policy/planned-absence.js";
import type { CurrentSeries } from "../series/current-series.js";
import { SILENT_TOGETHER } from "./silent-together.js";
import type { Trigger } from "./trigger.js";

/** Grate's own series that exist only at times. */
export const OCCASIONAL_SERIES = [PLANNED_ABSENCE, DISK_FULL, SERIES_DISCARDED, SILENT_TOGETHER];

/** Sources may need a while to deliver their first document. */
const FIRST_MS = 10_000;
const EVERY_MS = 60_000;

interface Context {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Looks for such triggers from time to time, and logs new ones. */
export class BlindSpots {
  /** One line for each trigger, for people to read. */
  lines: readonly string[] = [];
  readonly #triggers: ReadonlyMap<string, Trigger>;
  readonly #series: CurrentSeries;
  readonly #context: Context;
  /** Monotonic time. */
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(triggers: ReadonlyMap<string, Trigger>, series: CurrentSeries, context: Context) {
    this.#triggers = triggers;
    this.#series = series;
    this.#context = context;
  }

  start(): void {
    this.#dueMs = this.#context.clock.monotonicMs() + FIRST_MS;
  }

  /** Call this after each evaluation. */
  update(): void {
    const { clock, logger } = this.#context;
    if (clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + EVERY_MS;
    const known = new Set(this.lines);
    this.lines = blindSpots(this.#triggers.values(), this.#series);
    for (const line of this.lines) if (!known.has(line)) logger.warn(line);
  }
}

function blindSpots(triggers: Iterable<Trigger>, series: CurrentSeries): string[] {
  const known = [...series.metrics(), ...OCCASIONAL_SERIES];
  const found: string[] = [];
  for (const { name, variants, isImplicit } of triggers) {
    // Built-in triggers are for clusters of many kinds.
    if (isImplicit) continue;
    const say = (...lines: string[]) => found.push(...lines.map((what) => `trigger ${name}: ${what}`));
    const [first] = variants;
    // The other variants differ only in numbers.
    const conditions = [first.when, ...(first.recover === undefined ? [] : [first.recover])];
    const [unknown] = conditions.flatMap(({ expression }) => unknownNames(expression, known));
    if (unknown !== undefined) say(unknownNameMessage(unknown));
    for (const { expression } of unknown === undefined ? conditions : []) say(...unseenLabels(expression, series));
    if (!conditions.every(({ expression }) => series.followsAll(expression))) {
      say("a condition can look back only at metrics that it names, and only from now");
    }
    const text = comparedText(first.when.expression, series);
    if (text !== undefined) say(text);
  }
  return found;
}

function unseenLabels(expression: Expression, series: CurrentSeries): string[] {
  return askedLabels(expression).flatMap((asked) => {
    const { metric, matcher, isOfHosts } = asked;
    if (!series.hasLabel(metric, matcher.label)) return [missingMessage(asked)];
    const covers = (labels: Labels) => matches(matcher, labels.get(matcher.label));
    return isOfHosts && !series.hasAny({ key: "", covers }) ? [noHostMessage(asked)] : [];
  });
}

/** A text metric has the value 1; comparing it with another number is a mistake. */
function comparedText(when: Expression, series: CurrentSeries): string | undefined {
  if (when.kind !== "binary" || when.left.kind !== "selector" || when.right.kind !== "number") return undefined;
  const { matchers } = when.left;
  const name = metricNameOf(matchers);
  if (name === undefined || !series.isText(name)) return undefined;
  return `${name} is sent as text, so it cannot be compared with a number; ask for the text: ${name}{value="..."}`;
}

/** A label that a condition asks for. If nothing has it, it is probably misspelled, and the trigger never fires. */
interface AskedLabel {
  readonly metric: string;
  readonly matcher: Matcher;
  /** Whether the label identifies hosts, rather than describing their state. */
  readonly isOfHosts: boolean;
}

/** Except those in absent(), which is true if nothing has them. */
export function askedLabels(node: Expression): AskedLabel[] {
  if (node.kind === "call" && node.name.startsWith("absent")) return [];
  if (node.kind !== "selector") return childrenOf(node).flatMap(askedLabels);
  const metric = metricNameOf(node.matchers);
  if (metric === undefined) return [];
  return node.matchers
    .filter((matcher) => ![METRIC_NAME, TEXT_LABEL].includes(matcher.label) && !matches(matcher, ""))
    .map((matcher) => ({ metric, matcher, isOfHosts: ["cluster", "host"].includes(matcher.label) }));
}

export const missingMessage = ({ metric, matcher: { label } }: AskedLabel) =>
  `${metric} has no label ${JSON.stringify(label)}`;

export const noHostMessage = ({ matcher: { label, operator, value } }: AskedLabel) =>
  `${label}${operator}${JSON.stringify(value)} matches no host`;
