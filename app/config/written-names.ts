/** Finds names of clusters, hosts, triggers and labels in the configuration that match nothing. */
import type { ConfigFault } from "../../core/base/errors.js";
import { KnownNames, type NamePatterns } from "../../core/config/known-names.js";
import type { LoadedConfig } from "../../core/config/load.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { USUAL_LABELS } from "../../core/promql/host-labels.js";
import { clusterOf } from "../../triggers/actions/resources.js";
import { isBuiltIn, type TriggerConfig, triggersInForce } from "../../triggers/config.js";
import { filterOf } from "../../triggers/policy/config.js";
import { type AlertFilter, patternsOf } from "../../triggers/state/silence.js";
import type { Configuration } from "./configuration.js";

export type PlacedConfiguration = Pick<LoadedConfig<Configuration>, "config" | "faultAt">;

interface WrittenNames extends NamePatterns {
  readonly path: readonly PropertyKey[];
  /** The name is the last key of the path, not the value there. */
  readonly isKey?: boolean;
}

const RESOURCE = "resource that a command needs";

/** Labels of hosts, and of alerts that are not about a host. */
const LABELS = [...USUAL_LABELS, "source", "collector", "job", "rule", "pool"];

function* writtenNames(config: Configuration): Generator<WrittenNames> {
  const keysOf = (map: object | undefined, path: readonly PropertyKey[], more: Omit<NamePatterns, "patterns">) =>
    Object.keys(map ?? {}).map((key) => ({ ...more, patterns: [key], path: [...path, key], isKey: true }));
  const hosts = (patterns: readonly string[] | undefined, ...path: readonly PropertyKey[]) =>
    patterns === undefined ? [] : [{ of: "host", patterns, path }];
  yield* hosts(config.infra, "infra");
  for (const [i, pool] of config.pools.entries()) yield* hosts(pool.hosts, "pools", i, "hosts");
  for (const [label, values] of Object.entries(config.labels)) {
    for (const [value, patterns] of Object.entries(values)) yield* hosts(patterns, "labels", label, value);
  }
  yield* keysOf(config["host-names"].aliases, ["host-names", "aliases"], { of: "host" });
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
    yield* keysOf(listed, [...path, "limits"], { of: "host", clusters });
    yield { of: "label", patterns: labels, path: [...path, "group-by"] };
  }
  const filtered = (filter: AlertFilter, path: readonly PropertyKey[]) =>
    patternsOf(filter).map((one) => {
      const isPlain = ["cluster", "host", "trigger"].includes(one.of);
      return { ...one, path: [...path, ...(isPlain ? [] : ["labels"]), ...(one.of === "label" ? [] : [one.of])] };
    });
  for (const [i, { match }] of config.routes.entries()) yield* filtered(filterOf(match), ["routes", i, "match"]);
  for (const [i, { on }] of config.maintenance.entries()) yield* filtered(filterOf(on), ["maintenance", i, "on"]);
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
    const [cluster, place] = [clusterOf(name), { path: ["resources", name], isKey: true }];
    yield { of: RESOURCE, patterns: [name], ...place };
    if (cluster !== undefined) yield { of: "cluster", patterns: [cluster], ...place };
  }
}

/**
 * @param hosts labels of each host that the collector knows; without them only names defined in the file are checked
 * @returns a fault or undefined for each list of names, so that the caller can pause in between
 */
export function* unmatchedNames(
  { config, faultAt }: PlacedConfiguration,
  hosts?: Iterable<AlertLabels>,
): Generator<ConfigFault | undefined> {
  const inForce = triggersInForce(config);
  const triggers = new Set([...inForce, ...config.triggers].map(({ name }) => name));
  const ofRules = labelsOfRules(inForce);
  // Hosts may have further values of these labels.
  const isWhole = (label: string) => hosts !== undefined || !(USUAL_LABELS.has(label) || label in config.labels);
  const known = new KnownNames(
    {
      trigger: triggers,
      source: config.sources.map(({ name }) => name),
      label: [...LABELS, ...Object.keys(config.labels), ...inForce.flatMap(({ labels = {} }) => Object.keys(labels))],
      [RESOURCE]: Object.entries(config.commands).flatMap(([name, { needs = [name] }]) => needs),
      ...Object.fromEntries([...ofRules].filter(([label]) => isWhole(label))),
    },
    hosts,
  );
  for (const { path, isKey, ...written } of writtenNames(config)) {
    const isOff = (name: string) => written.of === "trigger" && !triggers.has(name) && isBuiltIn(name);
    const off = written.patterns.filter(isOff);
    const message = known.fault({ ...written, patterns: written.patterns.filter((name) => !isOff(name)) });
    const place = isKey ? "key" : undefined;
    for (const name of off) yield faultAt(path, `${name} is off: no "trigger-packs" or "infra" turns it on`, place);
    yield message === undefined ? undefined : faultAt(path, message, place);
  }
}

/** @returns the values of each label that rules add, except where a template fills them in when an alert fires */
function labelsOfRules(triggers: readonly TriggerConfig[]): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const [label, { text }] of triggers.flatMap(({ labels = {} }) => Object.entries(labels))) {
    found.set(label, [...(found.get(label) ?? []), text]);
  }
  return new Map([...found].filter(([, texts]) => !texts.some((text) => text.includes("{{"))));
}
