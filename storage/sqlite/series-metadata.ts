/** Metadata of a series. */
import type { SeriesBatch } from "../../core/model/history/archive.js";

export type SeriesMetadata = Pick<SeriesBatch, "type" | "units" | "tmaxS" | "slope" | "target">;

/** Returns whether two series have the same type, units, TMAX, slope and target. */
export function isMetadataEqual(a: SeriesMetadata, b: SeriesMetadata): boolean {
  return (
    a.type === b.type && a.units === b.units && a.tmaxS === b.tmaxS && a.slope === b.slope && a.target === b.target
  );
}
