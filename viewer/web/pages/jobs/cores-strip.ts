import type { MetricColumn } from "../../../../core/chart/column.js";
import { findNewest } from "../../../../core/chart/column.js";
import type { MetricColumns, Strip } from "../../../chart/strips.js";

/** CPU metrics that count as useful work. I/O wait is excluded. */
const BUSY_METRICS = ["cpu_user", "cpu_nice", "cpu_system", "cpu_intr", "cpu_sintr"];
const KIND = { id: "cores", title: "", units: "", merge: "sum", parts: [] } as const;

type Sample = number | null | undefined;

/**
 * Builds a strip of a cluster's used, idle and allocated cores, in that order. Returns undefined if no scheduler
 * allocates cores.
 */
export function buildCoresStrip(columns: MetricColumns): Strip | undefined {
  const [allocated, cores] = [columns.get("node_cores_allocated"), columns.get("cpu_num")];
  if (allocated === undefined || cores === undefined) return undefined;
  const busy = BUSY_METRICS.flatMap((name) => columns.get(name) ?? []);
  const computeUsed = (pick: (column: MetricColumn) => Sample): number | null => {
    const [count, percents] = [pick(cores), busy.map(pick)];
    if (typeof count !== "number" || typeof percents[0] !== "number") return null;
    return (count * percents.reduce<number>((sum, percent) => sum + (percent ?? 0), 0)) / 100;
  };
  const used = allocated.values.map((_, i) => computeUsed((column) => column.values[i]));
  const usedNow = computeUsed((column) => column.now);
  const max = (a: Sample, b: Sample) => (typeof a === "number" && typeof b === "number" ? Math.max(a, b) : null);
  return {
    kind: KIND,
    layers: [
      { label: "used", colour: 1, shape: "area", values: used, now: usedNow },
      {
        label: "idle",
        colour: 2,
        shape: "band",
        lower: used,
        now: max(usedNow, allocated.now),
        values: used.map((value, i) => max(value, allocated.values[i])),
      },
      { label: "allocated", colour: 0, shape: "line", ...allocated },
    ],
    whole: findNewest(cores),
  };
}
