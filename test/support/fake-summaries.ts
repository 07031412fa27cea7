/** Fake summaries for a grid or cluster whose source reports only totals and no individual hosts. */
import { NO_CLUSTER_FACTS } from "../../core/model/hosts/host.js";
import type { MetricSum, ReportedSummary } from "../../core/model/hosts/summary.js";
import { createMeta } from "./fake-cluster.js";

/**
 * Creates a reported summary. By default, two hosts are up and one is down, and the source is polled every 15 s, most
 * recently at Unix time 1,000.
 */
export function createFakeSummaries(
  kind: ReportedSummary["kind"],
  name: string,
  overrides: Partial<ReportedSummary> = {},
): ReportedSummary {
  return {
    kind,
    name,
    source: "above",
    authority: kind === "grid" ? `http://${name.length}.example.org/ganglia/` : "",
    facts: NO_CLUSTER_FACTS,
    timeMs: 1_000_000,
    tmaxS: 15,
    summary: { hostsUp: 2, hostsDown: 1, metrics: [createMetricSum("load_one", 1.5, 2)] },
    ...overrides,
  };
}

/** Creates the sum of a metric over `num` hosts. */
export function createMetricSum(name: string, sum: number, num: number, decimals = 2): MetricSum {
  return { meta: createMeta(name, { type: "double", units: " " }), sum, num, decimals };
}
