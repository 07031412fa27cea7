/**
 * The columns of ganglia-web's graph.php, for scripts that select them by position or name. Names are exactly the same,
 * including the blanks and the \g that align legends there.
 */
import { type Place, selector } from "../../chart/strip-query.js";
import type { PictureQuestion } from "./request.js";

type Query = (place: Place) => string;

const merged = (merge: "sum" | "avg" | "count", metrics: string): Query => {
  return (place) => `${merge}(${selector({ ...place }, [`__name__=~"${metrics}"`])})`;
};
/** gmond reports memory in kB. */
const bytes = (metrics: string, less: string): Query => {
  return (place) => `1024 * (${merged("sum", metrics)(place)} - ${merged("sum", less)(place)})`;
};
const kilobytes = (metric: string): Query => {
  return (place) => `1024 * ${merged("sum", metric)(place)}`;
};

type Columns = readonly (readonly [name: string, query: Query])[];

/** Not in the report of a single host. */
const NODES = "Nodes";

const inAndOut = (unit: string): Columns => [
  ["In ", merged("sum", `${unit}_in`)],
  ["Out", merged("sum", `${unit}_out`)],
];

const REPORTS = new Map(
  Object.entries<Columns>({
    load_report: [
      ["1-min", merged("sum", "load_one")],
      [NODES, merged("count", "load_one")],
      ["CPUs ", merged("sum", "cpu_num")],
      ["Procs", merged("sum", "proc_run")],
    ],
    cpu_report: [
      ["User\\g", merged("avg", "cpu_user")],
      ["Nice\\g", merged("avg", "cpu_nice")],
      ["System\\g", merged("avg", "cpu_system")],
      ["Wait\\g", merged("avg", "cpu_wio")],
      ["Steal\\g", merged("avg", "cpu_steal")],
      ["Sintr\\g", merged("avg", "cpu_sintr")],
      ["Idle\\g", merged("avg", "cpu_idle")],
    ],
    mem_report: [
      ["Use\\g", bytes("mem_total", "mem_free|mem_shared|mem_cached|mem_buffers")],
      ["Share\\g", kilobytes("mem_shared")],
      ["Cache\\g", kilobytes("mem_cached")],
      ["Buffer\\g", kilobytes("mem_buffers")],
      ["Free\\g", kilobytes("mem_free")],
      ["Swap\\g", bytes("swap_total", "swap_free")],
      ["Total\\g", kilobytes("mem_total")],
    ],
    network_report: inAndOut("bytes"),
    packet_report: inAndOut("pkts"),
  }),
);
const STACKED = new Set(["cpu_report", "mem_report"]);

/** @param report "metric" for a single metric @returns undefined for a report whose columns are unknown */
export function reportColumns(report: string, metric: string, place: Place): PictureQuestion["what"] | undefined {
  if (report === "metric") {
    const query = `sum(${selector({ ...place, __name__: metric })})`;
    return { queries: [query], names: [`${metric}   `], isStacked: true };
  }
  const columns = REPORTS.get(report)?.filter(([name]) => name !== NODES || place.host === undefined);
  if (columns === undefined) return undefined;
  return {
    queries: columns.map(([, query]) => query(place)),
    names: columns.map(([name]) => name),
    isStacked: STACKED.has(report),
  };
}
