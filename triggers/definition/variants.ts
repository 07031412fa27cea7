/** Splits a trigger into several conditions for different hosts if their limits or times differ. */

import type { TriggerConfig, Weight } from "../config.js";
import { type Condition, parseCondition, withLimit } from "./condition-text.js";

/** Up to this number of hosts, each one matters. */
const SMALL_CLUSTER = 64;

/** Patterns for the hosts that a condition covers, and for exceptions. */
export interface Coverage {
  readonly cluster: readonly string[];
  readonly host: readonly string[];
  readonly except: readonly string[];
  /** Restricts these hosts further. */
  readonly only?: readonly string[];
}

export interface VariantConfig extends Weight {
  readonly when: Condition;
  /** The part that explains why the condition holds. */
  readonly shown: Condition;
  readonly recover: Condition | undefined;
  /** The value of $limit in the conditions. */
  readonly limit?: number;
  readonly on: Coverage;
  readonly overdue: TriggerConfig["overdue"];
}

/** @returns at least one variant; no host is covered by two */
export function variantsOf(trigger: TriggerConfig): VariantConfig[] {
  const { inSmallClusters } = trigger;
  const variants = limited(trigger);
  if (inSmallClusters === undefined) return variants;
  return variants.flatMap((variant) => [
    { ...variant, when: whereHosts(variant.when, `> ${SMALL_CLUSTER}`) },
    { ...variant, when: whereHosts(variant.when, `<= ${SMALL_CLUSTER}`), ...inSmallClusters },
  ]);
}

/** Leaves out variants whose condition reads the same, because small and large clusters have the same limit. */
export function shownOnce<V extends Pick<VariantConfig, "shown">>(variants: readonly V[]): V[] {
  return variants.filter(({ shown }, i) => variants.findIndex((other) => other.shown === shown) === i);
}

/** Restricts the condition to clusters with such a number of hosts. */
function whereHosts({ text }: Condition, count: string): Condition {
  // Clusters with only a summary have an `up` without a host. The line break is needed if the condition ends with a comment.
  return parseCondition(`(${text}\n) and on (cluster) count by (cluster) (up{host!=""}) ${count}`);
}

function limited({ when, recover, limits, forMs, severity, on, overdue }: TriggerConfig): VariantConfig[] {
  const common = { forMs, severity, on, overdue };
  if (limits === undefined) return [{ ...common, when, shown: when, recover }];
  const { default: others, ...listed } = limits;
  const patterns = Object.keys(listed);
  const variant = (limit: number, where: Coverage): VariantConfig => {
    const filled = withLimit(when, limit);
    const recovered = recover && withLimit(recover, limit);
    return { ...common, when: filled, shown: filled, recover: recovered, limit, on: where };
  };
  // The first pattern that matches decides.
  const without = (count: number) => ({ ...on, except: [...on.except, ...patterns.slice(0, count)] });
  return [
    ...Object.entries(listed).map(([pattern, limit], i) => variant(limit, { ...without(i), only: [pattern] })),
    ...(others === undefined ? [] : [variant(others, without(patterns.length))]),
  ];
}
