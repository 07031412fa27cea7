/** Summaries of clusters and grids, like gmetad's: the sum of each numeric metric over all hosts that are up. */
import type { ClusterFacts } from "./host.js";
import { isHostUp } from "./liveness.js";
import type { MetricMeta } from "./metric.js";

export interface MetricSum {
  /** Units, slope and extra data, taken from the first host that contributed to the sum. */
  readonly meta: MetricMeta;
  readonly sum: number;
  /** Number of hosts in the sum. */
  readonly num: number;
  /** Number of decimal places: 0 for integers, otherwise the same as in the first value. */
  readonly decimals: number;
}

export interface ClusterSummary {
  readonly hostsUp: number;
  readonly hostsDown: number;
  readonly metrics: readonly MetricSum[];
}

/** The summary of a grid or cluster, as reported by a source that does not list the individual hosts. */
export interface ReportedSummary {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** Name of the source in the configuration. */
  readonly source: string;
  /** URL of the grid's web front end; "" for a cluster. */
  readonly authority: string;
  /** The cluster's attributes; not meaningful for a grid. */
  readonly facts: ClusterFacts;
  /** When the summary was read, epoch ms on the collector's clock. */
  readonly timeMs: number;
  /** Interval between reads of the source, seconds. */
  readonly tmaxS: number;
  readonly summary: ClusterSummary;
}

/** Whether the summary is recent enough to use. A stale summary is ignored, just like the values of a silent host. */
export function isSummaryLive(reported: ReportedSummary, nowMs: number): boolean {
  return isHostUp((nowMs - reported.timeMs) / 1_000, reported.tmaxS);
}

/**
 * Returns the summary as of the given time. If the summary is stale, all hosts are reported as down and the sums are
 * empty.
 */
export function getSummaryAt(reported: ReportedSummary, nowMs: number): ClusterSummary {
  if (isSummaryLive(reported, nowMs)) return reported.summary;
  const { hostsUp, hostsDown, metrics } = reported.summary;
  const emptySums = metrics.map(({ meta }) => ({ meta, sum: 0, num: 0, decimals: 0 }));
  return { hostsUp: 0, hostsDown: hostsUp + hostsDown, metrics: emptySums };
}
