/** Converts Prometheus's alerting rules to triggers. */
import type { Severity } from "../../core/model/alerts/alert.js";
import type { AlertRule, RuleGroup } from "./rule-group.js";
import type { Template } from "./template/template.js";

const SEVERITIES: Readonly<Record<string, Severity>> = {
  critical: "critical",
  page: "critical",
  error: "critical",
  high: "critical",
  // A rule without a severity was written to notify people.
  "": "critical",
  info: "info",
  none: "info",
};

const NAME_LENGTH_MAX = 64;

/** @param taken names of other triggers */
export function triggersOfGroups(groups: readonly RuleGroup[], taken: Iterable<string>) {
  const names = new Set(taken);
  return groups.flatMap(({ name: group, rules, notify, run = [] }) =>
    rules.flatMap((rule) => {
      if (!("alert" in rule)) return [];
      const severity = severityOf(rule);
      const name = freeName(rule.alert, severity, names);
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
          labels: addedLabels(rule),
          ...runbookOf(rule),
          on: { cluster: ["*"], host: ["*"], except: [] },
          notify,
          run,
          "group-by": ["cluster"],
          overdue: "unknown" as const,
          isOfInfra: false,
        },
      ];
    }),
  );
}

/** A template is filled in without an alert, because the severity applies to the whole rule. */
function severityOf({ labels }: AlertRule): Severity {
  try {
    const written = labels?.["severity"]?.fill({ labels: {}, value: 0 }).toLowerCase() ?? "";
    return SEVERITIES[written] ?? "warning";
  } catch {
    return "critical";
  }
}

/** As in Prometheus, except for the severity, which belongs to the trigger. */
function addedLabels({ alert, labels }: AlertRule): Record<string, Template> {
  const { severity: _, ...others } = labels ?? {};
  return { ...others, alertname: { text: alert, fill: () => alert, fillWith: () => alert } };
}

/** Rules often share a name and differ only in severity, but names of triggers must be unique. */
function freeName(alert: string, severity: Severity, taken: ReadonlySet<string>): string {
  const plain = alert.replace(/[^A-Za-z0-9._-]+/g, "-").replace(/^[^A-Za-z0-9]+/, "") || "alert";
  for (let number = 1; ; number++) {
    const end = number === 1 ? "" : number === 2 ? `-${severity}` : `-${severity}-${number - 1}`;
    const name = plain.slice(0, NAME_LENGTH_MAX - end.length) + end;
    if (!taken.has(name)) return name;
  }
}

/** From the annotation that Prometheus's own rules use. Emails link to it, so it must be a URL. */
function runbookOf({ annotations }: AlertRule): { readonly runbook?: string } {
  const runbook = annotations?.["runbook_url"]?.text ?? "";
  return /^https?:\/\/[^\s{}]+$/.test(runbook) ? { runbook } : {};
}
