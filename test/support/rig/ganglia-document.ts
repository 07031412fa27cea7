/** Extracts the hosts from a Ganglia document using an independent parser. */
import { findElements, parseTree } from "../ganglia-tree.js";

export interface ParsedMetric {
  readonly NAME: string;
  readonly VAL: string;
  readonly TYPE: string;
  readonly UNITS: string;
  readonly TMAX: string;
  readonly DMAX: string;
  readonly SLOPE: string;
  readonly TN: string;
}

export interface ParsedHost {
  readonly NAME: string;
  readonly IP: string;
  readonly metrics: ReadonlyMap<string, ParsedMetric>;
}

/** Parses a document and returns the hosts of all clusters, keyed by name. */
export function parseGangliaHosts(document: string): Map<string, ParsedHost> {
  const hosts = new Map<string, ParsedHost>();
  for (const host of findElements(parseTree(document), "HOST")) {
    const parsedMetrics = [...findElements(host, "METRIC")].map(
      ({ attributes }) => attributes as unknown as ParsedMetric,
    );
    const { NAME = "", IP = "" } = host.attributes;
    hosts.set(NAME, { NAME, IP, metrics: new Map(parsedMetrics.map((metric) => [metric.NAME, metric])) });
  }
  return hosts;
}
