/** Summaries of clusters and grids like those of gmetad: each numeric metric over all hosts that are up. */
import type { ClusterFacts } from "./host.js";
import { isHostUp } from "./liveness.js";
import type { MetricMeta } from "./metric.js";

export interface MetricSum {
  /** Units, slope and extra data of the first host in the sum. */
  readonly meta: MetricMeta;
  readonly sum: number;
  /** Number of hosts in the sum. */
  readonly num: number;
  /** Number of decimals: none for integers, otherwise that of the first value. */
  readonly decimals: number;
}

export interface ClusterSummary {
  readonly hostsUp: number;
  readonly hostsDown: number;
  readonly metrics: readonly MetricSum[];
}

/** A grid or cluster that a source reports without its hosts. */
export interface ReportedSummary {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** Name of the source in the configuration. */
  readonly source: string;
  /** URL of the grid's web front end; "" for a cluster. */
  readonly authority: string;
  /** Only for clusters. */
  readonly facts: ClusterFacts;
  /** When the summary was read, epoch ms on the collector's clock. */
  readonly timeMs: number;
  /** Interval between reads of the source, seconds. */
  readonly tmaxS: number;
  readonly summary: ClusterSummary;
}

/** Whether the summary was renewed in time; otherwise it is ignored, like a silent host. */
export function isSummaryLive(summaries: ReportedSummary, nowMs: number): boolean {
  return isHostUp((nowMs - summaries.timeMs) / 1_000, summaries.tmaxS);
}

/** @returns the summary at that time; if it was not renewed in time, all hosts are down and sums are empty */
export function summaryAt(summaries: ReportedSummary, nowMs: number): ClusterSummary {
  if (isSummaryLive(summaries, nowMs)) return summaries.summary;
  const { hostsUp, hostsDown, metrics } = summaries.summary;
  const none = metrics.map(({ meta }) => ({ meta, sum: 0, num: 0, decimals: 0 }));
  return { hostsUp: 0, hostsDown: hostsUp + hostsDown, metrics: none };
}
