/** Warnings about probable mistakes in the triggers of a configuration. */
import type { ConfigFault } from "../../core/base/errors.js";
import { expandHosts, hostTest } from "../../core/config/host-pattern.js";
import type { LoadedConfig } from "../../core/config/load.js";
import { missingInText, missingLabels } from "../../core/promql/result-labels.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";
import { triggersInForce } from "../../triggers/config.js";
import { OF_INFRA } from "../../triggers/definition/built-in.js";
import type { Condition } from "../../triggers/definition/condition-text.js";
import { alwaysWarning, counterWarnings, valueWarning } from "../../triggers/definition/condition-warnings.js";
import { takenMessage } from "../../triggers/rules/recorder.js";
import { templateFault } from "../../triggers/rules/template/query.js";
import type { Template } from "../../triggers/rules/template/template.js";
import type { Configuration } from "./configuration.js";
import { configuredLabels } from "./configured-labels.js";
import type { PlacedConfiguration } from "./written-names.js";

export function triggerWarnings({ config, faultAt }: LoadedConfig<Configuration>): ConfigFault[] {
  const warnings: ConfigFault[] = [];
  const names = new Set([...triggersInForce(config), ...config.triggers].map(({ name }) => name));
  const off = OF_INFRA.map(({ name }) => name).filter((name) => !names.has(name));
  if (config["trigger-packs"].length > 0 && off.length > 0) {
    const message = `${new Intl.ListFormat("en").format(off)} are off: "infra" does not say which hosts are head, login and storage hosts`;
    warnings.push(faultAt(["trigger-packs"], message));
  }
  const check = (path: readonly PropertyKey[], condition: Condition | undefined) => {
    if (condition === undefined) return;
    const { expression } = condition;
    for (const { offset, message } of [...counterWarnings(expression), ...missingLabels(expression, has)]) {
      warnings.push(faultAt(path, message, offset));
    }
  };
  const has = configuredLabels(config);
  const checkTemplate = (path: readonly PropertyKey[], template: Template | undefined, { expression }: Condition) => {
    if (template === undefined) return;
    const fault = templateFault(template);
    if (fault !== undefined) warnings.push(faultAt(path, `this template cannot be evaluated: ${fault}`));
    for (const { message } of missingInText(template.text, expression, has)) warnings.push(faultAt(path, message));
  };
  config.triggers.forEach(({ when, recover, description, limits = {} }, i) => {
    for (const pattern of hiddenLimits(Object.keys(limits))) {
      const message = "this limit never applies: earlier ones match all of its hosts";
      warnings.push(faultAt(["triggers", i, "limits", pattern], message, "key"));
    }
    check(["triggers", i, "when"], when);
    check(["triggers", i, "recover"], recover);
    const always = alwaysWarning(when.expression);
    if (always !== undefined) warnings.push(faultAt(["triggers", i, "when"], always));
    const message = valueWarning(when.expression, description);
    if (message !== undefined) warnings.push(faultAt(["triggers", i, "description"], message));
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

/** @param sent names of metrics that hosts send; without a collector only those of gmond itself are known */
export function takenRecords(
  { config, faultAt }: PlacedConfiguration,
  sent: Iterable<string> = BUILTIN_METRICS.map(({ name }) => name),
): ConfigFault[] {
  const names = new Set(sent);
  return config.groups.flatMap(({ rules }, i) =>
    rules.flatMap((rule, j) => {
      if (!("record" in rule) || !names.has(rule.record)) return [];
      return [faultAt(["groups", i, "rules", j, "record"], takenMessage(rule.record))];
    }),
  );
}

/** Longer lists of hosts are compared as plain text. */
const LISTED_MAX = 10_000;

/** @returns patterns whose hosts are all matched by earlier ones */
function hiddenLimits(limits: readonly string[]): string[] {
  const patterns = limits.filter((pattern) => pattern !== "default");
  return patterns.filter((pattern, i) => {
    // \0 stands for any character: no host name contains it, so only wildcards match it.
    const examples = ["", "\0\0"].flatMap((any) => {
      const example = pattern.replaceAll("*", any).replaceAll("?", "\0");
      return expandHosts(example, LISTED_MAX) ?? [example];
    });
    return i > 0 && examples.every(hostTest(patterns.slice(0, i)));
  });
}
