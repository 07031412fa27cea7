/**
 * Totals over all hosts in a cluster. They are recorded as series, because adding up a thousand hosts for each one-year
 * chart would take minutes.
 */

export type Aggregation = "avg" | "sum" | "max";

/** How each metric's values are combined across hosts. */
const AGGREGATIONS: Readonly<Record<string, Aggregation>> = {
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
  readonly merge: Aggregation;
  /** Name of the recorded series, following Prometheus's convention: cluster:load_one:sum. */
  readonly name: string;
  /** The PromQL expression that is recorded. */
  readonly expression: string;
}

export const CLUSTER_TOTALS: readonly ClusterTotal[] = Object.entries(AGGREGATIONS).map(([metric, merge]) => {
  return { metric, merge, name: `cluster:${metric}:${merge}`, expression: `${merge} by (cluster) (${metric})` };
});
