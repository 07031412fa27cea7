/** Finds configured cluster, host, trigger and label names that do not match anything. */
import type { ConfigProblem } from "../../core/base/errors.js";
import { KnownNames, type NamePatterns } from "../../core/config/known-names.js";
import type { LoadedConfig } from "../../core/config/load.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { STANDARD_LABELS } from "../../core/promql/host-labels.js";
import { getResourceCluster } from "../../triggers/actions/resources.js";
import { isBuiltIn, listEnabledTriggers, type TriggerConfig } from "../../triggers/config.js";
import { toAlertFilter } from "../../triggers/policy/config.js";
import { type AlertFilter, listFilterPatterns } from "../../triggers/state/silence.js";
import { OUTAGE_TRIGGERS } from "../systemd/outages.js";
import type { Configuration } from "./configuration.js";

export type LocatedConfiguration = Pick<LoadedConfig<Configuration>, "config" | "createProblemAt">;

interface ConfiguredNames extends NamePatterns {
  readonly path: readonly PropertyKey[];
  /** True if the name appears as the last key in the path; false if it appears as the value at that path. */
  readonly isKey?: boolean;
}

const RESOURCE_KIND = "resource required by a command";

/** The built-in host labels, plus the labels of alerts that are not tied to a host. */
const BUILT_IN_LABELS = [...STANDARD_LABELS, "source", "collector", "job", "rule", "pool"];

function* listConfiguredNames(config: Configuration): Generator<ConfiguredNames> {
  const fromKeys = (map: object | undefined, path: readonly PropertyKey[], fields: Omit<NamePatterns, "patterns">) =>
    Object.keys(map ?? {}).map((key) => ({ ...fields, patterns: [key], path: [...path, key], isKey: true }));
  const hosts = (patterns: readonly string[] | undefined, ...path: readonly PropertyKey[]) =>
    patterns === undefined ? [] : [{ of: "host", patterns, path }];
  yield* hosts(config.infra, "infra");
  for (const [i, pool] of config.pools.entries()) yield* hosts(pool.hosts, "pools", i, "hosts");
  for (const [label, values] of Object.entries(config.labels)) {
    for (const [value, patterns] of Object.entries(values)) yield* hosts(patterns, "labels", label, value);
  }
  yield* fromKeys(config["host-names"].aliases, ["host-names", "aliases"], { of: "host" });
  for (const [i, source] of config.sources.entries()) {
    const { clusters: patterns = [] } = "clusters" in source ? source : {};
    yield { of: "cluster", patterns, path: ["sources", i, "clusters"] };
  }
  for (const [i, { on, limits, "group-by": labels }] of config.triggers.entries()) {
    const path = ["triggers", i];
    const { cluster: clusters, host, except } = on;
    yield { of: "cluster", patterns: clusters, path: [...path, "on", "cluster"] };
    yield { of: "host", patterns: host, clusters, path: [...path, "on", "host"] };
    yield { of: "host", patterns: except, clusters, path: [...path, "on", "except"] };
    const { default: _, ...listed } = limits ?? {};
    yield* fromKeys(listed, [...path, "limits"], { of: "host", clusters });
    yield { of: "label", patterns: labels, path: [...path, "group-by"] };
  }
  const fromFilter = (filter: AlertFilter, path: readonly PropertyKey[]) =>
    listFilterPatterns(filter).map((entry) => {
      const isPlain = ["cluster", "host", "trigger"].includes(entry.of);
      return { ...entry, path: [...path, ...(isPlain ? [] : ["labels"]), ...(entry.of === "label" ? [] : [entry.of])] };
    });
  for (const [i, { match }] of config.routes.entries()) yield* fromFilter(toAlertFilter(match), ["routes", i, "match"]);
  for (const [i, { on }] of config.maintenance.entries())
    yield* fromFilter(toAlertFilter(on), ["maintenance", i, "on"]);
  for (const [i, { by, suppresses, equal }] of config.inhibit.entries()) {
    yield { of: "trigger", patterns: by, path: ["inhibit", i, "by"] };
    yield { of: "trigger", patterns: suppresses, path: ["inhibit", i, "suppresses"] };
    yield { of: "label", patterns: equal, path: ["inhibit", i, "equal"] };
  }
  for (const [i, absence] of config["planned-absence"].entries()) {
    const patterns = "cluster" in absence && absence.cluster !== undefined ? [absence.cluster] : [];
    yield { of: "cluster", patterns, path: ["planned-absence", i, "cluster"] };
  }
  for (const [name, command] of Object.entries(config.commands)) yield* hosts(command.hosts, "commands", name, "hosts");
  for (const name of Object.keys(config.resources)) {
    const [cluster, location] = [getResourceCluster(name), { path: ["resources", name], isKey: true }];
    yield { of: RESOURCE_KIND, patterns: [name], ...location };
    if (cluster !== undefined) yield { of: "cluster", patterns: [cluster], ...location };
  }
}

/**
 * Checks each list of names in the configuration. Yields a problem or undefined for each list, so that the caller can
 * pause between lists.
 * @param hosts the labels of each host known to the collector; if omitted, only names defined in the file are checked
 */
export function* findUnmatchedNames(
  { config, createProblemAt }: LocatedConfiguration,
  hosts?: Iterable<AlertLabels>,
): Generator<ConfigProblem | undefined> {
  const activeTriggers = listEnabledTriggers(config);
  const triggers = new Set([...[...activeTriggers, ...config.triggers].map(({ name }) => name), ...OUTAGE_TRIGGERS]);
  const ruleLabels = collectRuleLabels(activeTriggers);
  // Without the host list, the possible values of host labels are not fully known.
  const hasAllValues = (label: string) =>
    hosts !== undefined || !(STANDARD_LABELS.has(label) || label in config.labels);
  const known = new KnownNames(
    {
      trigger: triggers,
      source: config.sources.map(({ name }) => name),
      label: [
        ...BUILT_IN_LABELS,
        ...Object.keys(config.labels),
        ...activeTriggers.flatMap(({ labels = {} }) => Object.keys(labels)),
      ],
      [RESOURCE_KIND]: Object.entries(config.commands).flatMap(([name, { needs = [name] }]) => needs),
      ...Object.fromEntries([...ruleLabels].filter(([label]) => hasAllValues(label))),
    },
    hosts,
  );
  for (const { path, isKey, ...names } of listConfiguredNames(config)) {
    const isDisabled = (name: string) => names.of === "trigger" && !triggers.has(name) && isBuiltIn(name);
    const disabled = names.patterns.filter(isDisabled);
    const message = known.findProblem({ ...names, patterns: names.patterns.filter((name) => !isDisabled(name)) });
    const location = isKey ? "key" : undefined;
    for (const name of disabled)
      yield createProblemAt(path, `${name} is disabled: neither "trigger-packs" nor "infra" enables it`, location);
    yield message === undefined ? undefined : createProblemAt(path, message, location);
  }
}

/**
 * Collects the values of each label added by rules, except for templated labels that are filled in when an alert fires.
 */
function collectRuleLabels(triggers: readonly TriggerConfig[]): Map<string, string[]> {
  const valuesByLabel = new Map<string, string[]>();
  for (const [label, { text }] of triggers.flatMap(({ labels = {} }) => Object.entries(labels))) {
    valuesByLabel.set(label, [...(valuesByLabel.get(label) ?? []), text]);
  }
  return new Map([...valuesByLabel].filter(([, texts]) => !texts.some((text) => text.includes("{{"))));
}
