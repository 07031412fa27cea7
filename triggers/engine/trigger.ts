/** A trigger from the configuration, prepared for evaluation. */
import { compileHostPatterns, compileNamePatterns } from "../../core/config/host-pattern.js";
import type { NearestToLimit, TriggerInfo } from "../../core/model/alerts/trigger-info.js";
import type { Labels } from "../../core/promql/labels.js";
import type { TriggerConfig } from "../config.js";
import { type Coverage, splitIntoVariants, type VariantConfig } from "../definition/variants.js";
import type { RoutedTrigger } from "../policy/routes.js";
import type { Template } from "../rules/template/template.js";
import { EVERYTHING, type Scope } from "../series/current-series.js";
import { listMetrics } from "./condition.js";
import { detectsInactivity } from "./inactivity.js";

/** Conditions and limits for a subset of the hosts. */
export interface Variant extends VariantConfig {
  readonly scope: Scope;
}

export interface Trigger extends RoutedTrigger, Pick<TriggerConfig, "name" | "description"> {
  /** Name of the Prometheus rule group. */
  readonly group: string | undefined;
  /** The recovery condition, for display; "" if there is none. */
  readonly recover: string;
  readonly variants: readonly [Variant, ...Variant[]];
  /** Names of the metrics used in the trigger's conditions. */
  readonly metrics: readonly string[];
  /** How long an alert keeps firing after its condition has become false. */
  readonly keepFiringMs: number;
  /** Labels that the trigger adds to its alerts. */
  readonly labels: Readonly<Record<string, Template>>;
  /** Labels by which alerts are grouped into incidents. */
  readonly groupBy: readonly string[];
  /** True if the trigger is enabled by default rather than listed in the configuration. */
  readonly isImplicit: boolean;
}

/**
 * Prepares a configured trigger for evaluation: splits it into variants, compiles their scopes and applies defaults.
 */
export function prepareTrigger(config: TriggerConfig): Trigger {
  const variants = splitIntoVariants(config).map((variant) => ({ ...variant, scope: createScope(variant.on) }));
  const [first, ...others] = variants as [Variant, ...Variant[]];
  const conditions = variants.flatMap(({ when, recover }) => (recover === undefined ? [when] : [when, recover]));
  return {
    name: config.name,
    group: config.group,
    condition: others.length === 0 ? first.shown.text : config.when.text,
    recover: (others.length === 0 ? first.recover : config.recover)?.text ?? "",
    variants: [first, ...others],
    metrics: [...new Set(conditions.flatMap(({ expression }) => listMetrics(expression)))],
    keepFiringMs: config.keepFiringMs ?? 0,
    description: config.description,
    labels: config.labels ?? {},
    runbook: config.runbook ?? "",
    notify: config.notify,
    sending: config.send,
    groupBy: config["group-by"],
    run: config.run,
    despiteAbsence: config["despite-absence"] ?? false,
    isAboutInactivity: detectsInactivity(first.shown.expression),
    isImplicit: config.isImplicit ?? false,
  };
}

/** Summarizes a trigger for the trigger list, with the severity and duration of its first variant. */
export function toTriggerInfo(trigger: Trigger, nearest?: NearestToLimit): TriggerInfo {
  const { name, group, condition, recover, runbook, variants } = trigger;
  const [{ severity, forMs }] = variants;
  return {
    name,
    severity,
    condition,
    recover,
    forMs,
    ...(group && { group }),
    ...(runbook && { runbook }),
    ...(nearest && { nearest }),
  };
}

/** Returns the variant that covers the alert's host, or the first variant if the alert has no host. */
export function findVariant({ variants }: Trigger, labels: Labels): Variant {
  return variants.find(({ scope }) => scope.covers(labels)) ?? variants[0];
}

/**
 * Compiles the patterns into a scope. If the patterns restrict hosts in any way, series without a host (such as a
 * source's series) are excluded.
 */
function createScope({ cluster, host, except, only = ["*"] }: Coverage): Scope {
  const isAll = (patterns: readonly string[]) => patterns.length === 1 && patterns[0] === "*";
  if ([cluster, host, only].every(isAll) && except.length === 0) return EVERYTHING;
  const [matchesCluster, matchesHost, isExcepted, isIncluded] = [
    compileNamePatterns(cluster),
    compileHostPatterns(host),
    compileHostPatterns(except),
    compileHostPatterns(only),
  ];
  const covers = (labels: Labels) => {
    const [clusterName, hostName] = [labels.get("cluster"), labels.get("host")];
    return matchesCluster(clusterName) && matchesHost(hostName) && isIncluded(hostName) && !isExcepted(hostName);
  };
  return { key: JSON.stringify([cluster, host, except, only]), covers };
}
