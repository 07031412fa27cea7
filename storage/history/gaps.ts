/** Pure functions that find the parts of a time range for which nothing was written to SQLite. */
import type { Coverage } from "../../core/model/history/archive.js";
import type { Series } from "../../core/model/history/series.js";
import { findFirstAtOrAfter } from "../series.js";

/**
 * Minimum length of a gap; shorter periods without samples are ignored. The threshold is well above the 90 s that can
 * pass between two load samples from gmond.
 */
export const GAP_MS = 300_000;

/**
 * Maximum number of gaps to fill. Each gap requires a request to another store, which may be remote. If there are more
 * gaps, only the longest are filled.
 */
const GAPS_MAX = 8;

/** A half-open time range: fromMs <= time < toMs. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * Whether another store has data immediately before the gap. If so, the first averaged row in the gap may overlap
   * that data.
   */
  readonly isAfterData: boolean;
}

/**
 * Returns the gaps between the written intervals within a range, in chronological order.
 * @param written closed intervals in chronological order
 * @param sqliteSeries the series in SQLite; its first sample after a restart may be slightly later than the start of the
 *   interval
 */
export function findGaps(
  written: readonly Coverage[],
  { fromMs, toMs }: Omit<Gap, "isAfterData">,
  sqliteSeries?: Series,
): Gap[] {
  const gaps: Gap[] = [];
  let atMs = fromMs;
  let isAfterData = false;
  for (const interval of [...written, { fromMs: toMs, toMs }]) {
    if (interval.toMs < atMs) continue;
    const endMs = interval.fromMs > atMs ? Math.min(toMs, findIntervalStart(interval, sqliteSeries)) : atMs;
    if (atMs < endMs) gaps.push({ fromMs: atMs, toMs: endMs, isAfterData });
    atMs = interval.toMs;
    isAfterData = true;
  }
  if (gaps.length <= GAPS_MAX) return gaps;
  const longest = gaps.toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs)).slice(0, GAPS_MAX);
  return longest.sort((a, b) => a.fromMs - b.fromMs);
}

function findIntervalStart({ fromMs }: Coverage, sqliteSeries: Series | undefined): number {
  const firstMs = sqliteSeries?.timesMs[findFirstAtOrAfter(sqliteSeries.timesMs, fromMs)] ?? Number.POSITIVE_INFINITY;
  return firstMs - fromMs <= GAP_MS ? firstMs : fromMs;
}
