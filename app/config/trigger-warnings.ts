/** Warnings about likely mistakes in the configured triggers. */
import type { ConfigProblem } from "../../core/base/errors.js";
import { compileHostPatterns, expandHosts } from "../../core/config/host-pattern.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { findMissingLabels, findMissingTemplateLabels } from "../../core/promql/result-labels.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";
import { listEnabledTriggers } from "../../triggers/config.js";
import { INFRA_TRIGGERS } from "../../triggers/definition/built-in.js";
import type { Condition } from "../../triggers/definition/condition-text.js";
import {
  findAlwaysTrueWarning,
  findConstantValueWarning,
  findCounterWarnings,
} from "../../triggers/definition/condition-warnings.js";
import { formatNameConflict } from "../../triggers/rules/recorder.js";
import { findTemplateProblem } from "../../triggers/rules/template/query.js";
import type { Template } from "../../triggers/rules/template/template.js";
import type { Configuration } from "./configuration.js";
import { createLabelPredicate } from "./configured-labels.js";
import type { LocatedConfiguration } from "./unmatched-names.js";

/** Finds likely mistakes in the conditions, templates and limits of triggers and rule groups. */
export function findTriggerWarnings({ config, createProblemAt }: LoadedConfig<Configuration>): ConfigProblem[] {
  const warnings: ConfigProblem[] = [];
  const names = new Set([...listEnabledTriggers(config), ...config.triggers].map(({ name }) => name));
  const disabled = INFRA_TRIGGERS.map(({ name }) => name).filter((name) => !names.has(name));
  if (config["trigger-packs"].length > 0 && disabled.length > 0) {
    const message = `${new Intl.ListFormat("en").format(disabled)} are disabled because "infra" does not list the head, login and storage hosts`;
    warnings.push(createProblemAt(["trigger-packs"], message));
  }
  const check = (path: readonly PropertyKey[], condition: Condition | undefined) => {
    if (condition === undefined) return;
    const { expression } = condition;
    for (const { offset, message } of [
      ...findCounterWarnings(expression),
      ...findMissingLabels(expression, hasLabel),
    ]) {
      warnings.push(createProblemAt(path, message, offset));
    }
  };
  const hasLabel = createLabelPredicate(config);
  const checkTemplate = (path: readonly PropertyKey[], template: Template | undefined, { expression }: Condition) => {
    if (template === undefined) return;
    const problem = findTemplateProblem(template);
    if (problem !== undefined) warnings.push(createProblemAt(path, `this template cannot be evaluated: ${problem}`));
    for (const { message } of findMissingTemplateLabels(template.text, expression, hasLabel))
      warnings.push(createProblemAt(path, message));
  };
  config.triggers.forEach(({ when, recover, description, limits = {} }, i) => {
    for (const pattern of findShadowedLimits(Object.keys(limits))) {
      const message = "this limit never applies: earlier limits already match all of its hosts";
      warnings.push(createProblemAt(["triggers", i, "limits", pattern], message, "key"));
    }
    check(["triggers", i, "when"], when);
    check(["triggers", i, "recover"], recover);
    const alwaysTrueWarning = findAlwaysTrueWarning(when.expression);
    if (alwaysTrueWarning !== undefined) warnings.push(createProblemAt(["triggers", i, "when"], alwaysTrueWarning));
    const message = findConstantValueWarning(when.expression, description);
    if (message !== undefined) warnings.push(createProblemAt(["triggers", i, "description"], message));
    checkTemplate(["triggers", i, "description"], description, when);
  });
  config.groups.forEach(({ rules }, i) => {
    rules.forEach((rule, j) => {
      const path = ["groups", i, "rules", j];
      check([...path, "expr"], rule.expr);
      if (!("alert" in rule)) return;
      for (const key of ["labels", "annotations"] as const) {
        for (const [name, template] of Object.entries(rule[key] ?? {}))
          checkTemplate([...path, key, name], template, rule.expr);
      }
    });
  });
  return warnings;
}

/**
 * Returns a problem for each recording rule whose name conflicts with a host metric.
 * @param hostMetrics names of the metrics that hosts send; without a collector, only gmond's built-in metrics are known
 */
export function findRecordNameConflicts(
  { config, createProblemAt }: LocatedConfiguration,
  hostMetrics: Iterable<string> = BUILTIN_METRICS.map(({ name }) => name),
): ConfigProblem[] {
  const names = new Set(hostMetrics);
  return config.groups.flatMap(({ rules }, i) =>
    rules.flatMap((rule, j) => {
      if (!("record" in rule) || !names.has(rule.record)) return [];
      return [createProblemAt(["groups", i, "rules", j, "record"], formatNameConflict(rule.record))];
    }),
  );
}

/** Maximum number of hosts to expand from a pattern. Larger host lists are compared as plain strings. */
const EXPANDED_HOSTS_MAX = 10_000;

/** Returns the host patterns that are completely shadowed by earlier patterns. */
function findShadowedLimits(limits: readonly string[]): string[] {
  const patterns = limits.filter((pattern) => pattern !== "default");
  return patterns.filter((pattern, i) => {
    // Use \0 as a placeholder character. No host name contains \0, so only a wildcard can match it.
    const examples = ["", "\0\0"].flatMap((filler) => {
      const example = pattern.replaceAll("*", filler).replaceAll("?", "\0");
      return expandHosts(example, EXPANDED_HOSTS_MAX) ?? [example];
    });
    return i > 0 && examples.every(compileHostPatterns(patterns.slice(0, i)));
  });
}
