/**
 * `instance` and `job`, the labels that Prometheus adds to everything it scrapes. They identify the exporter: a host may have
 * several, and a metric may come from different ones on different hosts. Therefore they are stored neither in the column's name
 * nor with the host, but in the value's metadata. It does not contain the host, so similar hosts share it.
 */
import { getOrInsert } from "../base/maps.js";
import type { ExtraPair, MetricMeta } from "../model/hosts/metric.js";
import { formatAddress } from "../net/address.js";
import type { Labels } from "./labels.js";

export const TARGET_LABELS = ["instance", "job"] as const;

const JOB = "SCRAPE_JOB";
const PORT = "SCRAPE_PORT";

/** @param port 0 for an exporter that reports other hosts, because its own address is then not their instance */
export function targetExtra(job: string, port: number): readonly ExtraPair[] {
  return [[JOB, job], ...(port === 0 ? [] : [[PORT, String(port)] as const])];
}

export function isScraped(meta: MetricMeta | undefined): boolean {
  return meta?.extra.some(([key]) => key === JOB) ?? false;
}

/** @returns the exporter's port and job as one text, the format of archives; undefined if the metric is not from an exporter */
export function targetOf({ extra }: MetricMeta): string | undefined {
  const job = extra.find(([key]) => key === JOB)?.[1];
  return job === undefined ? undefined : `${extra.find(([key]) => key === PORT)?.[1] ?? ""} ${job}`;
}

/** @param target result of targetOf */
export function targetLabels(host: string, target: string): Readonly<Record<(typeof TARGET_LABELS)[number], string>> {
  const [port = ""] = target.split(" ", 1);
  return {
    instance: port === "" ? host : formatAddress({ host, port: Number(port) }),
    job: target.slice(port.length + 1),
  };
}

/** By host labels, then by target, so that all metrics of an exporter share the result. */
const known = new WeakMap<Labels, Map<string, Labels>>();

/**
 * @param ofHost its labels have precedence over those of the exporter
 * @returns the same labels if the metric is not from an exporter
 */
export function withTarget(ofHost: Labels, meta: MetricMeta | undefined): Labels {
  const target = meta && targetOf(meta);
  if (target === undefined) return ofHost;
  const ofTargets = getOrInsert(known, ofHost, () => new Map());
  return getOrInsert(ofTargets, target, () => {
    const added = Object.entries(targetLabels(ofHost.get("host"), target)).filter(([name]) => ofHost.get(name) === "");
    return ofHost.withAll(added);
  });
}
