/**
 * Pure functions that add reference lines to a strip: values from a day or a week earlier, and the number of allocated
 * cores.
 */
import type { Values } from "../../../core/chart/paths.js";
import type { Steps } from "../../api/chart.js";
import type { MetricColumns, Strip } from "../../chart/strips.js";
import { resample } from "./join.js";

export interface EarlierPeriod {
  readonly columns: MetricColumns;
  readonly steps: Steps;
  readonly earlierMs: number;
}

/**
 * Adds a line with an earlier period's values to a strip.
 * @param earlier undefined while loading, or if no comparison is selected
 * @param buildStrip builds the same strip from a different set of columns
 */
export function withEarlierPeriod(
  strip: Strip,
  steps: Steps | undefined,
  earlier: EarlierPeriod | undefined,
  buildStrip: (columns: MetricColumns) => Strip | undefined,
): Strip {
  const before = earlier && buildStrip(earlier.columns);
  if (steps === undefined || earlier === undefined || before === undefined) return strip;
  const values = resample(computeTotal(before), earlier.steps, steps, earlier.earlierMs);
  return { ...strip, layers: [...strip.layers, { label: "before", colour: 7, shape: "most", values }] };
}

/** Computes the series for the headline number shown beside the strip. */
function computeTotal({ kind, layers }: Strip): Values {
  const [first, ...others] =
    kind.reading === "sum" ? layers.filter(({ shape }) => shape === "area") : layers.slice(0, 1);
  const start = first?.values ?? [];
  return start.map((value, i) => value && others.reduce((sum, { values }) => sum + (values[i] ?? 0), value));
}

/**
 * Adds a line for allocated cores to a CPU strip. Other strips, and strips without allocation data, are returned
 * unchanged.
 */
export function withAllocatedCores(strip: Strip | undefined, columns: MetricColumns): Strip | undefined {
  const [allocated, cores] = [columns.get("node_cores_allocated"), columns.get("cpu_num")];
  if (strip?.kind.id !== "cpu" || allocated === undefined || cores === undefined) return strip;
  // Ganglia reports no cores for a host that is down, even though the scheduler still lists the host's jobs.
  const toPercent = (part: Sample, whole: Sample) =>
    typeof part === "number" && whole ? Math.min(100, (100 * part) / whole) : null;
  const values = allocated.values.map((value, i) => toPercent(value, cores.values[i]));
  const line = { label: "allocated", colour: 0, shape: "line", values } as const;
  return { ...strip, layers: [...strip.layers, { ...line, now: toPercent(allocated.now, cores.now) }] };
}

type Sample = number | null | undefined;
