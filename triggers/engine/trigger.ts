/** A trigger from the configuration, prepared for evaluation. */
import { hostTest, nameTest } from "../../core/config/host-pattern.js";
import type { NearestToLimit, TriggerInfo } from "../../core/model/alerts/trigger-info.js";
import type { Labels } from "../../core/promql/labels.js";
import type { TriggerConfig } from "../config.js";
import { type Coverage, type VariantConfig, variantsOf } from "../definition/variants.js";
import type { RoutedTrigger } from "../policy/routes.js";
import type { Template } from "../rules/template/template.js";
import { EVERYTHING, type Scope } from "../series/current-series.js";
import { metricsOf } from "./condition.js";

/** Conditions and limits for some of the hosts. */
export interface Variant extends VariantConfig {
  readonly scope: Scope;
}

export interface Trigger extends RoutedTrigger, Pick<TriggerConfig, "name" | "description"> {
  /** Group of the Prometheus rule. */
  readonly group: string | undefined;
  /** To show to people; "" if there is none. */
  readonly recover: string;
  readonly variants: readonly [Variant, ...Variant[]];
  /** Names of the metrics in its conditions. */
  readonly metrics: readonly string[];
  /** How long an alert keeps firing after its condition has become false. */
  readonly keepFiringMs: number;
  /** Labels that it adds to its alerts. */
  readonly labels: Readonly<Record<string, Template>>;
  /** Labels that alerts of one incident have in common. */
  readonly groupBy: readonly string[];
  /** Not named in the configuration. */
  readonly isImplicit: boolean;
}

export function prepareTrigger(config: TriggerConfig): Trigger {
  const variants = variantsOf(config).map((variant) => ({ ...variant, scope: scopeOf(variant.on) }));
  const [first, ...others] = variants as [Variant, ...Variant[]];
  const conditions = variants.flatMap(({ when, recover }) => (recover === undefined ? [when] : [when, recover]));
  return {
    name: config.name,
    group: config.group,
    condition: others.length === 0 ? first.shown.text : config.when.text,
    recover: (others.length === 0 ? first.recover : config.recover)?.text ?? "",
    variants: [first, ...others],
    metrics: [...new Set(conditions.flatMap(({ expression }) => metricsOf(expression)))],
    keepFiringMs: config.keepFiringMs ?? 0,
    description: config.description,
    labels: config.labels ?? {},
    runbook: config.runbook ?? "",
    notify: config.notify,
    sending: config.send,
    groupBy: config["group-by"],
    run: config.run,
    despiteAbsence: config["despite-absence"] ?? false,
    isImplicit: config.isImplicit ?? false,
  };
}

export function infoOf(trigger: Trigger, nearest?: NearestToLimit): TriggerInfo {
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

/** The variant that covers the alert's host, or the first one for alerts without a host. */
export function variantFor({ variants }: Trigger, labels: Labels): Variant {
  return variants.find(({ scope }) => scope.covers(labels)) ?? variants[0];
}

/** As soon as hosts are selected, series without a host, such as those of a source, are excluded. */
function scopeOf({ cluster, host, except, only = ["*"] }: Coverage): Scope {
  const isAll = (patterns: readonly string[]) => patterns.length === 1 && patterns[0] === "*";
  if ([cluster, host, only].every(isAll) && except.length === 0) return EVERYTHING;
  const [clusters, hosts, others, these] = [nameTest(cluster), hostTest(host), hostTest(except), hostTest(only)];
  const covers = (labels: Labels) => {
    const [clusterName, hostName] = [labels.get("cluster"), labels.get("host")];
    return clusters(clusterName) && hosts(hostName) && these(hostName) && !others(hostName);
  };
  return { key: JSON.stringify([cluster, host, except, only]), covers };
}
