/** Labels of a host's series: cluster, host, and its location according to the configuration or gmond. */
import { getOrInsert } from "../base/maps.js";
import { hostTest } from "../config/host-pattern.js";
import { SELF_CLUSTER } from "../model/alerts/alert.js";
import { type HostFacts, UNSPECIFIED } from "../model/hosts/host.js";
import { Labels, NO_LABELS } from "./labels.js";
import { TARGET_LABELS } from "./target-labels.js";
import { TEXT_LABEL } from "./text-label.js";

/** Patterns of hosts, by label and value. */
export type ConfiguredLabels = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** gmond's `location` consists of three numbers, by convention. */
const LOCATION = ["rack", "rank", "plane"] as const;

/** Labels of hosts, exporters and texts. All others usually belong to the metric. */
export const USUAL_LABELS: ReadonlySet<string> = new Set([
  "cluster",
  "host",
  ...LOCATION,
  ...TARGET_LABELS,
  "partition",
  "features",
  TEXT_LABEL,
]);

/** Labels of hosts that change at runtime, such as a scheduler's partitions. */
export interface HostPlaces {
  placeOf(cluster: string, host: string): Readonly<Record<string, string>> | undefined;
}

export class HostLabels {
  /** Increases when labels of hosts change. */
  version = 0;
  #places: HostPlaces | undefined;
  readonly #rules: readonly { readonly label: string; readonly value: string; isFor(host: string): boolean }[];
  /** Works because facts are replaced, never modified. */
  #known = new WeakMap<HostFacts, Labels>();

  constructor(configured: ConfiguredLabels = {}) {
    this.#rules = Object.entries(configured).flatMap(([label, values]) =>
      Object.entries(values).map(([value, hosts]) => ({ label, value, isFor: hostTest(hosts) })),
    );
  }

  /** Sets the source of labels that change at runtime. Configured labels take precedence over them. */
  setPlaces(places: HostPlaces): void {
    this.#places = places;
    this.changed();
  }

  /** Call when places have changed. */
  changed(): void {
    this.version++;
    this.#known = new WeakMap();
  }

  isConfigured(label: string): boolean {
    return this.#rules.some((rule) => rule.label === label);
  }

  /** Whether the label usually belongs to the host, and does not distinguish the series of one host. */
  isUsual(label: string): boolean {
    return USUAL_LABELS.has(label) || this.isConfigured(label);
  }

  of(cluster: string, host: HostFacts): Labels {
    return getOrInsert(this.#known, host, () =>
      cluster === SELF_CLUSTER ? ownLabels(host.name) : this.#labelsOf(cluster, host),
    );
  }

  #labelsOf(cluster: string, { name, location }: HostFacts): Labels {
    const labels = new Map([
      ["cluster", cluster],
      ["host", name],
    ]);
    if (location !== UNSPECIFIED) {
      const places = location.split(",");
      LOCATION.forEach((label, i) => {
        labels.set(label, places[i]?.trim() ?? "");
      });
    }
    for (const [label, value] of Object.entries(this.#places?.placeOf(cluster, name) ?? {})) labels.set(label, value);
    for (const { label, value, isFor } of this.#rules) if (isFor(name)) labels.set(label, value);
    return Labels.of(labels);
  }
}

/**
 * In the collector's own cluster, a host represents any set of labels, encoded in its name. This way the table, the log, the
 * window and SQLite can store series that do not fit Ganglia's model.
 */
export function ownHostName(labels: Labels): string {
  return JSON.stringify(labels.toObject());
}

/** @returns no labels if the name was not made by ownHostName */
export function ownLabels(name: string): Labels {
  try {
    const parsed: unknown = JSON.parse(name);
    if (typeof parsed !== "object" || parsed === null) return NO_LABELS;
    return Labels.of(Object.entries(parsed).filter((entry): entry is [string, string] => typeof entry[1] === "string"));
  } catch {
    return NO_LABELS;
  }
}
