import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-location.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { quoteString } from "../../core/promql/parse/literals.js";
import { findBlockingNames, formatUnknownName } from "../../core/promql/parse/names.js";
import { formatLabelName } from "../../core/promql/parse/notation.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { TriggerConfig } from "../config.js";
import type { Condition } from "../definition/condition-text.js";
import { dedupeVariants, splitIntoVariants } from "../definition/variants.js";
import {
  formatMissingLabel,
  formatNoMatchingHost,
  INTERMITTENT_SERIES,
  listRequiredLabels,
} from "../engine/blind-spots.js";
import { buildQuery, toDecidabilityCheck } from "./expressions.js";

export interface TriggerPreview {
  readonly trigger: TriggerConfig;
  /** Number of hosts that the trigger covers; undefined if it does not apply to hosts. */
  readonly hosts: number | undefined;
  /** Number of hosts, clusters or other subjects that have enough data to evaluate the condition. */
  readonly known: number;
  /** Label sets for which the condition holds. */
  readonly holds: readonly AlertLabels[];
  /** One-line reasons why the trigger cannot fire for some or all of its subjects. */
  readonly faults: readonly string[];
}

export interface InstantSample {
  readonly labels: { entries(): Iterable<readonly [string, string]> };
  readonly value: number;
}

/** Runs an instant query. Rejects with a QueryError if the query is too large. */
export type InstantQuery = (query: string) => Promise<readonly InstantSample[]>;

/**
 * Evaluates a trigger against a collector's current data. The trigger does not have to be deployed yet.
 * @param metrics names of all metrics being sent
 */
export async function previewTrigger(
  trigger: TriggerConfig,
  metrics: Iterable<string>,
  runQuery: InstantQuery,
): Promise<TriggerPreview> {
  const variants = splitIntoVariants(trigger);
  const conditions = variants.slice(0, 1).flatMap(({ shown, recover }) => (recover ? [shown, recover] : [shown]));
  const known = new Set([...metrics, ...INTERMITTENT_SERIES]);
  const unknownNames = conditions.flatMap(({ expression }) => findBlockingNames(expression, known));
  // A built-in trigger has no typos, so a similar name would be a misleading suggestion.
  const problems = new Set(
    unknownNames.map((unknown) =>
      formatUnknownName(trigger.isImplicit ? { ...unknown, suggestion: undefined } : unknown),
    ),
  );
  const countSeries = async (query: string) => (await runQuery(`count(${query})`))[0]?.value ?? 0;
  let [hosts, decided, decidedHosts] = [0, 0, 0];
  const holds = new Map<string, AlertLabels>();
  try {
    for (const { shown, on } of dedupeVariants(variants)) {
      hosts += await countSeries(buildQuery(HOSTS.expression, HOSTS, on));
      const decidableQuery = buildQuery(toDecidabilityCheck(shown.expression), shown, on);
      decided += await countSeries(decidableQuery);
      // Exclude series without a host label; these are the ones that match vector(0).
      decidedHosts += await countSeries(`(${decidableQuery}) unless on (host) vector(0)`);
    }
    for (const { when, on } of variants) {
      for (const { labels } of await runQuery(buildQuery(when.expression, when, on))) {
        const alertLabels = Object.fromEntries(labels.entries());
        holds.set(alertKey(alertLabels), alertLabels);
      }
    }
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    problems.add(error.message);
  }
  const isAboutHosts = decidedHosts > 0 || decided === 0;
  if (unknownNames.length === 0)
    for (const { expression } of conditions) await checkRequiredLabels(expression, known, countSeries, problems);
  return {
    trigger,
    hosts: isAboutHosts ? hosts : undefined,
    known: decided,
    holds: [...holds.values()],
    faults: [...problems],
  };
}

/** Adds a problem for each required label that no series has. */
async function checkRequiredLabels(
  expression: Expression,
  known: ReadonlySet<string>,
  countSeries: (query: string) => Promise<number>,
  problems: Set<string>,
) {
  for (const required of listRequiredLabels(expression)) {
    const { metric, matcher, identifiesHosts: isAboutHosts } = required;
    if (!known.has(metric)) continue;
    const label = formatLabelName(matcher.label);
    if ((await countSeries(`{${quoteString(metric)}, ${label}!=""}`)) === 0) problems.add(formatMissingLabel(required));
    else if (
      isAboutHosts &&
      (await countSeries(`up{${label}${matcher.operator}${quoteString(matcher.value)}}`)) === 0
    ) {
      problems.add(formatNoMatchingHost(required));
    }
  }
}

const HOSTS: Condition = { text: 'up{host!=""}', expression: parseQuery('up{host!=""}') };
