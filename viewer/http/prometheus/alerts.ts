/** Alerts and triggers in Prometheus's format. */
import type { Alert } from "../../../core/model/alerts/alert.js";
import { prometheusLabels } from "../../../core/model/alerts/alert-place.js";
import type { TriggerInfo, TriggerList } from "../../../core/model/alerts/trigger-info.js";
import { groupBy } from "../../../core/model/util/group-by.js";

/** Firing and pending alerts. An alert whose data is missing is still firing, because nothing shows that it is over. */
export function alertsOf(alerts: readonly Alert[]) {
  return { alerts: alerts.map(alertOf) };
}

/** The first value in the evidence: "cpu_temp = 85 Celsius". */
const FIRST_VALUE = / = (-?\d[\d.]*(?:e[-+]?\d+)?)(?![^ ,])/;

function alertOf(alert: Alert) {
  const { state, evidence, description, activeAtMs } = alert;
  return {
    labels: prometheusLabels(alert),
    annotations: {
      ...(description && { description }),
      evidence,
      ...(state === "unknown" && { missing: "its data is missing at the moment" }),
    },
    state: state === "pending" ? "pending" : "firing",
    activeAt: new Date(activeAtMs).toISOString(),
    value: FIRST_VALUE.exec(evidence)?.[1] ?? "",
  };
}

/** The group of triggers that are not Prometheus rules. */
const OWN_GROUP = "triggers";
const FILE = "grate";

/** Selects rules; an empty list matches all. */
interface RuleFilter {
  readonly type: "alert" | "record" | undefined;
  readonly names: readonly string[];
  readonly groups: readonly string[];
  readonly files: readonly string[];
}

/** Active triggers and recording rules, by their groups in Prometheus's rule files. */
export function rulesOf(
  { triggers, recordings = [] }: Pick<TriggerList, "triggers" | "recordings">,
  alerts: readonly Alert[],
  nowMs: number,
  { type, names, groups, files }: RuleFilter,
) {
  const passes = (wanted: readonly string[], name: string) => wanted.length === 0 || wanted.includes(name);
  const evaluated = { evaluationTime: 0, lastEvaluation: new Date(nowMs).toISOString() };
  const found = new Map<string, { interval: number; rules: object[] }>();
  const add = (
    group: string,
    intervalMs: number,
    rule: { readonly type: string; readonly name: string; readonly [field: string]: unknown },
  ) => {
    if (!passes(names, rule.name) || !passes(groups, group) || !passes(files, FILE)) return;
    const { interval, rules } = found.get(group) ?? { interval: 0, rules: [] };
    rules.push({ ...rule, health: "ok", ...evaluated });
    found.set(group, { interval: Math.max(interval, intervalMs / 1_000), rules });
  };
  const byTrigger = groupBy(alerts, ({ trigger }) => trigger);
  for (const { name, group = OWN_GROUP, ...trigger } of type === "record" ? [] : triggers) {
    add(group, 0, alertingRule({ name, ...trigger }, byTrigger.get(name) ?? []));
  }
  for (const { name, expression, group, intervalMs, labels } of type === "alert" ? [] : recordings) {
    add(group, intervalMs, { type: "recording", name, query: expression, labels });
  }
  return { groups: [...found].map(([name, group]) => ({ name, file: FILE, limit: 0, ...group, ...evaluated })) };
}

function alertingRule({ name, condition, forMs, severity }: TriggerInfo, alerts: readonly Alert[]) {
  const isFiring = alerts.some(({ state }) => state !== "pending");
  return {
    type: "alerting",
    name,
    query: condition,
    duration: forMs / 1_000,
    keepFiringFor: 0,
    labels: { severity },
    annotations: {},
    alerts: alerts.map(alertOf),
    state: isFiring ? "firing" : alerts.length > 0 ? "pending" : "inactive",
  };
}
