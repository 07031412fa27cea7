/** Lines added to a strip: the same time a day or a week earlier, and allocated cores. Pure. */
import type { Values } from "../../../core/chart/paths.js";
import type { Steps } from "../../api/chart.js";
import type { MetricColumns, Strip } from "../../chart/strips.js";
import { onSteps } from "./join.js";

export interface Earlier {
  readonly columns: MetricColumns;
  readonly steps: Steps;
  readonly earlierMs: number;
}

/**
 * @param earlier undefined while loading, or if nothing is compared
 * @param make builds the same strip from other columns
 */
export function withEarlier(
  strip: Strip,
  steps: Steps | undefined,
  earlier: Earlier | undefined,
  make: (columns: MetricColumns) => Strip | undefined,
): Strip {
  const before = earlier && make(earlier.columns);
  if (steps === undefined || earlier === undefined || before === undefined) return strip;
  const values = onSteps(totalOf(before), earlier.steps, steps, earlier.earlierMs);
  return { ...strip, layers: [...strip.layers, { label: "before", colour: 7, shape: "most", values }] };
}

/** The values behind the large number beside the strip. */
function totalOf({ kind, layers }: Strip): Values {
  const [first, ...others] =
    kind.reading === "sum" ? layers.filter(({ shape }) => shape === "area") : layers.slice(0, 1);
  const start = first?.values ?? [];
  return start.map((value, i) => value && others.reduce((sum, { values }) => sum + (values[i] ?? 0), value));
}

/** @returns the strip unchanged if no cores are allocated, or if it does not show CPU use */
export function withAllocated(strip: Strip | undefined, columns: MetricColumns): Strip | undefined {
  const [allocated, cores] = [columns.get("node_cores_allocated"), columns.get("cpu_num")];
  if (strip?.kind.id !== "cpu" || allocated === undefined || cores === undefined) return strip;
  // Ganglia reports no cores for a host that is down, while the scheduler still lists its jobs.
  const percent = (part: Sample, whole: Sample) =>
    typeof part === "number" && whole ? Math.min(100, (100 * part) / whole) : null;
  const values = allocated.values.map((value, i) => percent(value, cores.values[i]));
  const line = { label: "allocated", colour: 0, shape: "line", values } as const;
  return { ...strip, layers: [...strip.layers, { ...line, now: percent(allocated.now, cores.now) }] };
}

type Sample = number | null | undefined;
