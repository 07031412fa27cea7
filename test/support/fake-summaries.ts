/** Summaries as a source reports them for a grid or cluster without its hosts. */
import { NO_CLUSTER_FACTS } from "../../core/model/hosts/host.js";
import type { MetricSum, ReportedSummary } from "../../core/model/hosts/summary.js";
import { metaOf } from "./fake-cluster.js";

/** By default, two hosts are up and one is down, read at 1,000 s, every 15 s. */
export function madeSummaries(
  kind: ReportedSummary["kind"],
  name: string,
  more: Partial<ReportedSummary> = {},
): ReportedSummary {
  return {
    kind,
    name,
    source: "above",
    authority: kind === "grid" ? `http://${name.length}.example.org/ganglia/` : "",
    facts: NO_CLUSTER_FACTS,
    timeMs: 1_000_000,
    tmaxS: 15,
    summary: { hostsUp: 2, hostsDown: 1, metrics: [madeSum("load_one", 1.5, 2)] },
    ...more,
  };
}

export function madeSum(name: string, sum: number, num: number, decimals = 2): MetricSum {
  return { meta: metaOf(name, { type: "double", units: " " }), sum, num, decimals };
}
