/**
 * Totals of all hosts in a cluster, recorded as series: adding up a thousand hosts for each chart of a year would take minutes.
 */

export type Merge = "avg" | "sum" | "max";

/** By metric, how the values of hosts are combined. */
const MERGES: Readonly<Record<string, Merge>> = {
  cpu_user: "avg",
  cpu_nice: "avg",
  cpu_system: "avg",
  cpu_intr: "avg",
  cpu_sintr: "avg",
  cpu_wio: "avg",
  load_one: "sum",
  cpu_num: "sum",
  mem_total: "sum",
  mem_free: "sum",
  mem_cached: "sum",
  mem_buffers: "sum",
  bytes_in: "sum",
  bytes_out: "sum",
  io_nwrite: "sum",
  io_nread: "sum",
  power: "sum",
  cpu_temp: "max",
  node_cores_allocated: "sum",
};

export interface ClusterTotal {
  readonly metric: string;
  readonly merge: Merge;
  /** Name of the recorded series, following Prometheus's convention: cluster:load_one:sum. */
  readonly name: string;
  /** The PromQL expression that is recorded. */
  readonly expression: string;
}

export const CLUSTER_TOTALS: readonly ClusterTotal[] = Object.entries(MERGES).map(([metric, merge]) => {
  return { metric, merge, name: `cluster:${metric}:${merge}`, expression: `${merge} by (cluster) (${metric})` };
});
