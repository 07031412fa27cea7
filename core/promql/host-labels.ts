/** Labels of a host's series: cluster, host, and its location according to the configuration or gmond. */
import { getOrInsert } from "../base/maps.js";
import { compileHostPatterns } from "../config/host-pattern.js";
import { SELF_CLUSTER } from "../model/alerts/alert.js";
import { type HostFacts, UNSPECIFIED } from "../model/hosts/host.js";
import { Labels, NO_LABELS } from "./labels.js";
import { TARGET_LABELS } from "./target-labels.js";
import { TEXT_LABEL } from "./text-label.js";

/** Host name patterns from the configuration, keyed by label name and then by label value. */
export type ConfiguredLabels = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** Label names for the three numbers that gmond's `location` conventionally contains. */
const LOCATION_LABELS = ["rack", "rank", "plane"] as const;

/**
 * Labels that Grate derives from a host, an exporter or a string value. Any other label is usually specific to a
 * metric.
 */
export const STANDARD_LABELS: ReadonlySet<string> = new Set([
  "cluster",
  "host",
  ...LOCATION_LABELS,
  ...TARGET_LABELS,
  "partition",
  "features",
  TEXT_LABEL,
]);

/** Provides host labels that change at runtime, such as a scheduler's partitions. */
export interface DynamicHostLabels {
  getLabels(cluster: string, host: string): Readonly<Record<string, string>> | undefined;
}

/**
 * Computes and caches the labels of each host, from its name, its gmond location, the scheduler and the configuration.
 */
export class HostLabels {
  /** Incremented whenever host labels change. */
  version = 0;
  #dynamicLabels: DynamicHostLabels | undefined;
  readonly #rules: readonly { readonly label: string; readonly value: string; isFor(host: string): boolean }[];
  /** Caching by identity is safe because facts objects are replaced rather than mutated. */
  #cache = new WeakMap<HostFacts, Labels>();

  constructor(configured: ConfiguredLabels = {}) {
    this.#rules = Object.entries(configured).flatMap(([label, values]) =>
      Object.entries(values).map(([value, hosts]) => ({ label, value, isFor: compileHostPatterns(hosts) })),
    );
  }

  /** Sets the source of labels that change at runtime. Configured labels take precedence over them. */
  setDynamicLabels(dynamicLabels: DynamicHostLabels): void {
    this.#dynamicLabels = dynamicLabels;
    this.invalidate();
  }

  /** Clears the cache. Call this when the dynamic labels have changed. */
  invalidate(): void {
    this.version++;
    this.#cache = new WeakMap();
  }

  isConfigured(label: string): boolean {
    return this.#rules.some((rule) => rule.label === label);
  }

  /** Returns whether the label usually describes a whole host rather than an individual series on that host. */
  isHostLabel(label: string): boolean {
    return STANDARD_LABELS.has(label) || this.isConfigured(label);
  }

  of(cluster: string, host: HostFacts): Labels {
    return getOrInsert(this.#cache, host, () =>
      cluster === SELF_CLUSTER ? decodeOwnLabels(host.name) : this.#computeLabels(cluster, host),
    );
  }

  #computeLabels(cluster: string, { name, location }: HostFacts): Labels {
    const labels = new Map([
      ["cluster", cluster],
      ["host", name],
    ]);
    if (location !== UNSPECIFIED) {
      const coordinates = location.split(",");
      LOCATION_LABELS.forEach((label, i) => {
        labels.set(label, coordinates[i]?.trim() ?? "");
      });
    }
    for (const [label, value] of Object.entries(this.#dynamicLabels?.getLabels(cluster, name) ?? {}))
      labels.set(label, value);
    for (const { label, value, isFor } of this.#rules) if (isFor(name)) labels.set(label, value);
    return Labels.of(labels);
  }
}

/**
 * Encodes labels as a host name. In the collector's own cluster, each host stands for an arbitrary label set. This lets
 * the table, the log, the window and SQLite store series that do not fit Ganglia's model.
 */
export function encodeOwnHostName(labels: Labels): string {
  return JSON.stringify(labels.toObject());
}

/** Decodes the labels in a host name. Returns no labels if the name was not created by encodeOwnHostName. */
export function decodeOwnLabels(name: string): Labels {
  try {
    const parsed: unknown = JSON.parse(name);
    if (typeof parsed !== "object" || parsed === null) return NO_LABELS;
    return Labels.of(Object.entries(parsed).filter((entry): entry is [string, string] => typeof entry[1] === "string"));
  } catch {
    return NO_LABELS;
  }
}
