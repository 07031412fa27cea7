import type { TriggerConfig, Urgency } from "../config.js";
import { type Condition, parseCondition, withLimit } from "./condition-text.js";

/** Maximum number of hosts for a cluster to count as small. In a small cluster, every single host matters. */
const SMALL_CLUSTER_HOSTS_MAX = 64;

/** Include and exclude patterns for the hosts that a condition covers. */
export interface Coverage {
  readonly cluster: readonly string[];
  readonly host: readonly string[];
  readonly except: readonly string[];
  /** Additional patterns that the hosts must also match. */
  readonly only?: readonly string[];
}

export interface VariantConfig extends Urgency {
  readonly when: Condition;
  /** The part of the condition that is shown to explain an alert. */
  readonly shown: Condition;
  readonly recover: Condition | undefined;
  /** The value of $limit in the conditions. */
  readonly limit?: number;
  readonly on: Coverage;
  readonly overdue: TriggerConfig["overdue"];
}

/**
 * Splits a trigger into separate conditions for hosts whose limits or durations differ.
 * @returns at least one variant; no host is covered by more than one
 */
export function splitIntoVariants(trigger: TriggerConfig): VariantConfig[] {
  const { inSmallClusters } = trigger;
  const variants = splitByLimit(trigger);
  if (inSmallClusters === undefined) return variants;
  return variants.flatMap((variant) => [
    { ...variant, when: restrictByHostCount(variant.when, `> ${SMALL_CLUSTER_HOSTS_MAX}`) },
    { ...variant, when: restrictByHostCount(variant.when, `<= ${SMALL_CLUSTER_HOSTS_MAX}`), ...inSmallClusters },
  ]);
}

/**
 * Removes variants with the same displayed condition. Duplicates occur because the small-cluster and large-cluster
 * variants share a limit.
 */
export function dedupeVariants<V extends Pick<VariantConfig, "shown">>(variants: readonly V[]): V[] {
  return variants.filter(({ shown }, i) => variants.findIndex((other) => other.shown === shown) === i);
}

/** Restricts the condition to clusters whose host count satisfies the comparison `count`. */
function restrictByHostCount({ text }: Condition, count: string): Condition {
  // Exclude summary-only clusters, whose `up` series has no host label. The newline is needed in case the condition
  // ends with a comment.
  return parseCondition(
    `(${text}\n) and on (cluster) count by (cluster) (up{host!=""} unless host_unexpected == 1) ${count}`,
  );
}

function splitByLimit({ when, recover, limits, forMs, severity, on, overdue }: TriggerConfig): VariantConfig[] {
  const common = { forMs, severity, on, overdue };
  if (limits === undefined) return [{ ...common, when, shown: when, recover }];
  const { default: defaultLimit, ...listed } = limits;
  const patterns = Object.keys(listed);
  const createVariant = (limit: number, coverage: Coverage): VariantConfig => {
    const filled = withLimit(when, limit);
    const filledRecover = recover && withLimit(recover, limit);
    return { ...common, when: filled, shown: filled, recover: filledRecover, limit, on: coverage };
  };
  // The first matching pattern wins.
  const excludeFirst = (count: number) => ({ ...on, except: [...on.except, ...patterns.slice(0, count)] });
  return [
    ...Object.entries(listed).map(([pattern, limit], i) =>
      createVariant(limit, { ...excludeFirst(i), only: [pattern] }),
    ),
    ...(defaultLimit === undefined ? [] : [createVariant(defaultLimit, excludeFirst(patterns.length))]),
  ];
}
