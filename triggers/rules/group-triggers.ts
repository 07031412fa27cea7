import type { Severity } from "../../core/model/alerts/alert.js";
import type { AlertRule, RuleGroup } from "./rule-group.js";
import type { Template } from "./template/template.js";

const SEVERITIES: Readonly<Record<string, Severity>> = {
  critical: "critical",
  page: "critical",
  error: "critical",
  high: "critical",
  // Assume that a rule without a severity is meant to notify someone.
  "": "critical",
  info: "info",
  none: "info",
};

const NAME_LENGTH_MAX = 64;

/**
 * Converts Prometheus alerting rules to triggers with unique names.
 * @param taken names of other triggers
 */
export function convertRuleGroups(groups: readonly RuleGroup[], taken: Iterable<string>) {
  const names = new Set(taken);
  return groups.flatMap(({ name: group, rules, notify, run = [] }) =>
    rules.flatMap((rule) => {
      if (!("alert" in rule)) return [];
      const severity = getSeverity(rule);
      const name = createUniqueName(rule.alert, severity, names);
      names.add(name);
      return [
        {
          name,
          group,
          enabled: true,
          when: rule.expr,
          recover: undefined,
          forMs: rule.for,
          keepFiringMs: rule.keep_firing_for,
          severity,
          description: rule.annotations?.["description"] ?? rule.annotations?.["summary"],
          labels: getAddedLabels(rule),
          ...getRunbook(rule),
          on: { cluster: ["*"], host: ["*"], except: [] },
          notify,
          run,
          "group-by": ["cluster"],
          overdue: "unknown" as const,
          isInfraOnly: false,
        },
      ];
    }),
  );
}

/**
 * Maps the rule's severity label to a trigger severity. If the label is a template, it is rendered without alert data,
 * because the severity applies to the whole rule.
 */
function getSeverity({ labels }: AlertRule): Severity {
  try {
    const label = labels?.["severity"]?.fill({ labels: {}, value: 0 }).toLowerCase() ?? "";
    return SEVERITIES[label] ?? "warning";
  } catch {
    return "critical";
  }
}

/**
 * Returns the labels that the rule adds, as in Prometheus. The severity label is excluded because it becomes a trigger
 * setting.
 */
function getAddedLabels({ alert, labels }: AlertRule): Record<string, Template> {
  const { severity: _, ...others } = labels ?? {};
  return { ...others, alertname: { text: alert, fill: () => alert, fillWith: () => alert } };
}

/**
 * Derives an unused trigger name. Rules often share a name and differ only in severity, but trigger names must be
 * unique.
 */
function createUniqueName(alert: string, severity: Severity, taken: ReadonlySet<string>): string {
  const baseName = alert.replace(/[^A-Za-z0-9._-]+/g, "-").replace(/^[^A-Za-z0-9]+/, "") || "alert";
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? "" : number === 2 ? `-${severity}` : `-${severity}-${number - 1}`;
    const name = baseName.slice(0, NAME_LENGTH_MAX - suffix.length) + suffix;
    if (!taken.has(name)) return name;
  }
}

/**
 * Reads the runbook from the annotation used by the official Prometheus rules. The value must be a URL, because emails
 * link to it.
 */
function getRunbook({ annotations }: AlertRule): { readonly runbook?: string } {
  const runbook = annotations?.["runbook_url"]?.text ?? "";
  return /^https?:\/\/[^\s{}]+$/.test(runbook) ? { runbook } : {};
}
