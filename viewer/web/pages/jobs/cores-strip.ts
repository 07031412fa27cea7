/** Allocated and used cores of a cluster as a strip. Pure. */

import type { MetricColumn } from "../../../../core/chart/column.js";
import { newestOf } from "../../../../core/chart/column.js";
import type { MetricColumns, Strip } from "../../../chart/strips.js";

/** Waiting for disks does not count as work. */
const BUSY = ["cpu_user", "cpu_nice", "cpu_system", "cpu_intr", "cpu_sintr"];
const KIND = { id: "cores", title: "", units: "", merge: "sum", parts: [] } as const;

type Sample = number | null | undefined;

/** @returns used, idle and allocated cores in this order; undefined if no scheduler allocates any */
export function coresStrip(columns: MetricColumns): Strip | undefined {
  const [allocated, cores] = [columns.get("node_cores_allocated"), columns.get("cpu_num")];
  if (allocated === undefined || cores === undefined) return undefined;
  const busy = BUSY.flatMap((name) => columns.get(name) ?? []);
  const usedOf = (pick: (column: MetricColumn) => Sample): number | null => {
    const [count, percents] = [pick(cores), busy.map(pick)];
    if (typeof count !== "number" || typeof percents[0] !== "number") return null;
    return (count * percents.reduce<number>((sum, percent) => sum + (percent ?? 0), 0)) / 100;
  };
  const used = allocated.values.map((_, i) => usedOf((column) => column.values[i]));
  const usedNow = usedOf((column) => column.now);
  const most = (a: Sample, b: Sample) => (typeof a === "number" && typeof b === "number" ? Math.max(a, b) : null);
  return {
    kind: KIND,
    layers: [
      { label: "used", colour: 1, shape: "area", values: used, now: usedNow },
      {
        label: "idle",
        colour: 2,
        shape: "band",
        lower: used,
        now: most(usedNow, allocated.now),
        values: used.map((value, i) => most(value, allocated.values[i])),
      },
      { label: "allocated", colour: 0, shape: "line", ...allocated },
    ],
    whole: newestOf(cores),
  };
}
