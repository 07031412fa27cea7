/**
 * The `instance` and `job` labels, which Prometheus adds to everything it scrapes. They identify the exporter. A host
 * may have several exporters, and the same metric may come from different exporters on different hosts. The labels are
 * therefore stored in the value's metadata, rather than in the column name or with the host. The metadata does not
 * include the host name, so similar hosts can share it.
 */
import { getOrInsert } from "../base/maps.js";
import type { ExtraPair, MetricMeta } from "../model/hosts/metric.js";
import { formatAddress } from "../net/address.js";
import type { Labels } from "./labels.js";

export const TARGET_LABELS = ["instance", "job"] as const;

const JOB_KEY = "SCRAPE_JOB";
const PORT_KEY = "SCRAPE_PORT";

/**
 * Creates the metadata entries that identify an exporter.
 * @param port 0 if the exporter reports on other hosts; its address must not become the `instance` label of those hosts
 */
export function createTargetExtra(job: string, port: number): readonly ExtraPair[] {
  return [[JOB_KEY, job], ...(port === 0 ? [] : [[PORT_KEY, String(port)] as const])];
}

/** Returns whether a metric was scraped from an exporter. */
export function isScraped(meta: MetricMeta | undefined): boolean {
  return meta?.extra.some(([key]) => key === JOB_KEY) ?? false;
}

/**
 * Returns the exporter's port and job as one string, in the format that archives use, or undefined if the metric is not
 * from an exporter.
 */
export function getTarget({ extra }: MetricMeta): string | undefined {
  const job = extra.find(([key]) => key === JOB_KEY)?.[1];
  return job === undefined ? undefined : `${extra.find(([key]) => key === PORT_KEY)?.[1] ?? ""} ${job}`;
}

/**
 * Returns the `instance` and `job` labels of an exporter on a host.
 * @param target result of getTarget
 */
export function getTargetLabels(
  host: string,
  target: string,
): Readonly<Record<(typeof TARGET_LABELS)[number], string>> {
  const [port = ""] = target.split(" ", 1);
  return {
    instance: port === "" ? host : formatAddress({ host, port: Number(port) }),
    job: target.slice(port.length + 1),
  };
}

/** Cache keyed by host labels, then by target, so that all metrics of an exporter share the result. */
const cache = new WeakMap<Labels, Map<string, Labels>>();

/**
 * Adds the exporter's labels to a host's labels.
 * @param hostLabels the host's labels, which take precedence over the exporter's
 * @returns hostLabels unchanged if the metric is not from an exporter
 */
export function withTarget(hostLabels: Labels, meta: MetricMeta | undefined): Labels {
  const target = meta && getTarget(meta);
  if (target === undefined) return hostLabels;
  const byTarget = getOrInsert(cache, hostLabels, () => new Map());
  return getOrInsert(byTarget, target, () => {
    const added = Object.entries(getTargetLabels(hostLabels.get("host"), target)).filter(
      ([name]) => hostLabels.get(name) === "",
    );
    return hostLabels.withAll(added);
  });
}
