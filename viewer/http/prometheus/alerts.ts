/** Converts alerts and triggers to the Prometheus API format. */
import type { Alert } from "../../../core/model/alerts/alert.js";
import { toPrometheusLabels } from "../../../core/model/alerts/alert-location.js";
import type { TriggerInfo, TriggerList } from "../../../core/model/alerts/trigger-info.js";
import { groupBy } from "../../../core/model/util/group-by.js";

/**
 * Converts firing and pending alerts to the Prometheus format. An alert with missing data is reported as firing,
 * because there is no evidence that it has resolved.
 */
export function toPrometheusAlerts(alerts: readonly Alert[]) {
  return { alerts: alerts.map(toPrometheusAlert) };
}

/** Matches the first value in evidence such as "cpu_temp = 85 Celsius". */
const FIRST_VALUE_PATTERN = / = (-?\d[\d.]*(?:e[-+]?\d+)?)(?![^ ,])/;

function toPrometheusAlert(alert: Alert) {
  const { state, evidence, description, activeAtMs } = alert;
  return {
    labels: toPrometheusLabels(alert),
    annotations: {
      ...(description && { description }),
      evidence,
      ...(state === "unknown" && { missing: "data for this alert is currently missing" }),
    },
    state: state === "pending" ? "pending" : "firing",
    activeAt: new Date(activeAtMs).toISOString(),
    value: FIRST_VALUE_PATTERN.exec(evidence)?.[1] ?? "",
  };
}

/** Group name for triggers that are not Prometheus rules. */
const DEFAULT_GROUP = "triggers";
const RULE_FILE_NAME = "grate";

/** Criteria for selecting rules. An empty list matches all rules. */
interface RuleFilter {
  readonly type: "alert" | "record" | undefined;
  readonly names: readonly string[];
  readonly groups: readonly string[];
  readonly files: readonly string[];
}

/** Lists the active triggers and recording rules, grouped as in Prometheus rule files. */
export function toPrometheusRules(
  { triggers, recordings = [] }: Pick<TriggerList, "triggers" | "recordings">,
  alerts: readonly Alert[],
  nowMs: number,
  { type, names, groups, files }: RuleFilter,
) {
  const isAllowed = (allowed: readonly string[], name: string) => allowed.length === 0 || allowed.includes(name);
  const evaluationFields = { evaluationTime: 0, lastEvaluation: new Date(nowMs).toISOString() };
  const rulesByGroup = new Map<string, { interval: number; rules: object[] }>();
  const add = (
    group: string,
    intervalMs: number,
    rule: { readonly type: string; readonly name: string; readonly [field: string]: unknown },
  ) => {
    if (!isAllowed(names, rule.name) || !isAllowed(groups, group) || !isAllowed(files, RULE_FILE_NAME)) return;
    const { interval, rules } = rulesByGroup.get(group) ?? { interval: 0, rules: [] };
    rules.push({ ...rule, health: "ok", ...evaluationFields });
    rulesByGroup.set(group, { interval: Math.max(interval, intervalMs / 1_000), rules });
  };
  const byTrigger = groupBy(alerts, ({ trigger }) => trigger);
  for (const { name, group = DEFAULT_GROUP, ...trigger } of type === "record" ? [] : triggers) {
    add(group, 0, toAlertingRule({ name, ...trigger }, byTrigger.get(name) ?? []));
  }
  for (const { name, expression, group, intervalMs, labels } of type === "alert" ? [] : recordings) {
    add(group, intervalMs, { type: "recording", name, query: expression, labels });
  }
  return {
    groups: [...rulesByGroup].map(([name, group]) => ({
      name,
      file: RULE_FILE_NAME,
      limit: 0,
      ...group,
      ...evaluationFields,
    })),
  };
}

function toAlertingRule({ name, condition, forMs, severity }: TriggerInfo, alerts: readonly Alert[]) {
  const isFiring = alerts.some(({ state }) => state !== "pending");
  return {
    type: "alerting",
    name,
    query: condition,
    duration: forMs / 1_000,
    keepFiringFor: 0,
    labels: { severity },
    annotations: {},
    alerts: alerts.map(toPrometheusAlert),
    state: isFiring ? "firing" : alerts.length > 0 ? "pending" : "inactive",
  };
}
