/** Metadata of a series. */
import type { SeriesBatch } from "../../core/model/history/archive.js";

export type SeriesFacts = Pick<SeriesBatch, "type" | "units" | "tmaxS" | "slope" | "target">;

export function areAlike(a: SeriesFacts, b: SeriesFacts): boolean {
  return (
    a.type === b.type && a.units === b.units && a.tmaxS === b.tmaxS && a.slope === b.slope && a.target === b.target
  );
}
