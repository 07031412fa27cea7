/** The values of a metric at regular intervals. */
import type { Values } from "./paths.js";

/** A metric's values over time, together with its latest value. */
export interface MetricColumn {
  readonly values: Values;
  readonly now?: number | null | undefined;
}

/** Finds the newest value of a column; undefined if it has none. */
export function findNewest(column: MetricColumn | undefined): number | undefined {
  return column?.now ?? column?.values.findLast((value) => value !== null) ?? undefined;
}

/** Computes the mean of the known values; undefined if there are none. */
export function computeMean(values: Values): number | undefined {
  const known = values.filter((value) => value !== null);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
