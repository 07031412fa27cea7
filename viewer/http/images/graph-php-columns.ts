/**
 * Column definitions that match ganglia-web's graph.php, for scripts that select columns by position or name. The names
 * match exactly, including the spaces and the \g that ganglia-web uses to align legends.
 */
import { buildSelector, type QueryScope } from "../../chart/strip-query.js";
import type { ImageRequest } from "./request.js";

type Query = (scope: QueryScope) => string;

const aggregate = (merge: "sum" | "avg" | "count", metrics: string): Query => {
  return (scope) => `${merge}(${buildSelector({ ...scope }, [`__name__=~"${metrics}"`])})`;
};
/** Builds a query for the difference between memory metrics in bytes. gmond reports memory in kB. */
const subtractMemory = (metrics: string, subtracted: string): Query => {
  return (scope) => `1024 * (${aggregate("sum", metrics)(scope)} - ${aggregate("sum", subtracted)(scope)})`;
};
const sumMemory = (metric: string): Query => {
  return (scope) => `1024 * ${aggregate("sum", metric)(scope)}`;
};

type Columns = readonly (readonly [name: string, query: Query])[];

/** Name of the node count column, which is omitted from single-host reports. */
const NODES_COLUMN = "Nodes";

const createInOutColumns = (unit: string): Columns => [
  ["In ", aggregate("sum", `${unit}_in`)],
  ["Out", aggregate("sum", `${unit}_out`)],
];

const REPORTS = new Map(
  Object.entries<Columns>({
    load_report: [
      ["1-min", aggregate("sum", "load_one")],
      [NODES_COLUMN, aggregate("count", "load_one")],
      ["CPUs ", aggregate("sum", "cpu_num")],
      ["Procs", aggregate("sum", "proc_run")],
    ],
    cpu_report: [
      ["User\\g", aggregate("avg", "cpu_user")],
      ["Nice\\g", aggregate("avg", "cpu_nice")],
      ["System\\g", aggregate("avg", "cpu_system")],
      ["Wait\\g", aggregate("avg", "cpu_wio")],
      ["Steal\\g", aggregate("avg", "cpu_steal")],
      ["Sintr\\g", aggregate("avg", "cpu_sintr")],
      ["Idle\\g", aggregate("avg", "cpu_idle")],
    ],
    mem_report: [
      ["Use\\g", subtractMemory("mem_total", "mem_free|mem_shared|mem_cached|mem_buffers")],
      ["Share\\g", sumMemory("mem_shared")],
      ["Cache\\g", sumMemory("mem_cached")],
      ["Buffer\\g", sumMemory("mem_buffers")],
      ["Free\\g", sumMemory("mem_free")],
      ["Swap\\g", subtractMemory("swap_total", "swap_free")],
      ["Total\\g", sumMemory("mem_total")],
    ],
    network_report: createInOutColumns("bytes"),
    packet_report: createInOutColumns("pkts"),
  }),
);
const STACKED = new Set(["cpu_report", "mem_report"]);

/**
 * Returns the queries and column names of a report, or undefined if its columns are unknown.
 * @param report "metric" for a single metric
 */
export function getReportColumns(report: string, metric: string, scope: QueryScope): ImageRequest["what"] | undefined {
  if (report === "metric") {
    const query = `sum(${buildSelector({ ...scope, __name__: metric })})`;
    return { queries: [query], names: [`${metric}   `], isStacked: true };
  }
  const columns = REPORTS.get(report)?.filter(([name]) => name !== NODES_COLUMN || scope.host === undefined);
  if (columns === undefined) return undefined;
  return {
    queries: columns.map(([, query]) => query(scope)),
    names: columns.map(([name]) => name),
    isStacked: STACKED.has(report),
  };
}
