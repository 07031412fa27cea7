/** Evaluates a trigger on a collector's current data, even before it is in use. */
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey } from "../../core/model/alerts/alert-place.js";
import type { Expression } from "../../core/promql/ast.js";
import { QueryError } from "../../core/promql/error.js";
import { quoted } from "../../core/promql/parse/literals.js";
import { unknownNameMessage, unknownNames } from "../../core/promql/parse/names.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import { writtenLabel } from "../../core/promql/parse/written.js";
import type { TriggerConfig } from "../config.js";
import type { Condition } from "../definition/condition-text.js";
import { shownOnce, variantsOf } from "../definition/variants.js";
import { askedLabels, missingMessage, noHostMessage, OCCASIONAL_SERIES } from "../engine/blind-spots.js";
import { decidable, queryText } from "./expressions.js";

export interface TriggerPreview {
  readonly trigger: TriggerConfig;
  /** Number of hosts that it covers; undefined if it is not about hosts. */
  readonly hosts: number | undefined;
  /** Number of hosts, clusters or other subjects for which the condition can be decided. */
  readonly known: number;
  /** Labels for which the condition holds. */
  readonly holds: readonly AlertLabels[];
  /** Why it cannot fire at all, or not everywhere; one line each. */
  readonly faults: readonly string[];
}

export interface FoundSeries {
  readonly labels: { entries(): Iterable<readonly [string, string]> };
  readonly value: number;
}

/** Rejects with a QueryError if the query is too large. */
export type AskNow = (query: string) => Promise<readonly FoundSeries[]>;

/** @param metrics names of all metrics that are sent */
export async function previewTrigger(
  trigger: TriggerConfig,
  metrics: Iterable<string>,
  ask: AskNow,
): Promise<TriggerPreview> {
  const variants = variantsOf(trigger);
  const conditions = variants.slice(0, 1).flatMap(({ shown, recover }) => (recover ? [shown, recover] : [shown]));
  const known = [...metrics, ...OCCASIONAL_SERIES];
  const unknown = conditions.flatMap(({ expression }) => unknownNames(expression, known));
  const faults = new Set(unknown.map(unknownNameMessage));
  const count = async (query: string) => (await ask(`count(${query})`))[0]?.value ?? 0;
  let [hosts, decided, ofHosts] = [0, 0, 0];
  const holds = new Map<string, AlertLabels>();
  try {
    for (const { shown, on } of shownOnce(variants)) {
      hosts += await count(queryText(HOSTS.expression, HOSTS, on));
      const anywhere = queryText(decidable(shown.expression), shown, on);
      decided += await count(anywhere);
      // Compared only by host, series without one match vector(0).
      ofHosts += await count(`(${anywhere}) unless on (host) vector(0)`);
    }
    for (const { when, on } of variants) {
      for (const { labels } of await ask(queryText(when.expression, when, on))) {
        const found = Object.fromEntries(labels.entries());
        holds.set(alertKey(found), found);
      }
    }
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    faults.add(error.message);
  }
  const isOfHosts = ofHosts > 0 || decided === 0;
  if (unknown.length === 0) for (const { expression } of conditions) await addUnseen(expression, count, faults);
  return {
    trigger,
    hosts: isOfHosts ? hosts : undefined,
    known: decided,
    holds: [...holds.values()],
    faults: [...faults],
  };
}

/** Adds labels that no series has. */
async function addUnseen(expression: Expression, count: (query: string) => Promise<number>, faults: Set<string>) {
  for (const asked of askedLabels(expression)) {
    const { metric, matcher, isOfHosts } = asked;
    const label = writtenLabel(matcher.label);
    if ((await count(`{${quoted(metric)}, ${label}!=""}`)) === 0) faults.add(missingMessage(asked));
    else if (isOfHosts && (await count(`up{${label}${matcher.operator}${quoted(matcher.value)}}`)) === 0) {
      faults.add(noHostMessage(asked));
    }
  }
}

const HOSTS: Condition = { text: 'up{host!=""}', expression: parseQuery('up{host!=""}') };
