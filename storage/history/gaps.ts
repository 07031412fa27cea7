/** Finds the parts of a time range in which SQLite was not written. Pure. */
import type { Coverage } from "../../core/model/history/archive.js";
import type { Series } from "../../core/model/history/series.js";
import { firstAtOrAfter } from "../series.js";

/** Shorter times without samples are not gaps. Longer than the 90 s that gmond takes at most between two load values. */
export const GAP_MS = 300_000;

/** Each gap is a request to a store, possibly on another machine. If there are more, only the longest are read. */
const GAPS_MAX = 8;

/** fromMs <= time < toMs. */
export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
  /** Another store provides the time before the gap, which the first average of a row may include. */
  readonly follows: boolean;
}

/**
 * @param written intervals in order of time, including both ends
 * @param own the series in SQLite; its first sample after a stop may be a little later than the interval
 */
export function gapsOf(written: readonly Coverage[], { fromMs, toMs }: Omit<Gap, "follows">, own?: Series): Gap[] {
  const gaps: Gap[] = [];
  let atMs = fromMs;
  let follows = false;
  for (const interval of [...written, { fromMs: toMs, toMs }]) {
    if (interval.toMs < atMs) continue;
    const endMs = interval.fromMs > atMs ? Math.min(toMs, startOf(interval, own)) : atMs;
    if (atMs < endMs) gaps.push({ fromMs: atMs, toMs: endMs, follows });
    atMs = interval.toMs;
    follows = true;
  }
  if (gaps.length <= GAPS_MAX) return gaps;
  const longest = gaps.toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs)).slice(0, GAPS_MAX);
  return longest.sort((a, b) => a.fromMs - b.fromMs);
}

function startOf({ fromMs }: Coverage, own: Series | undefined): number {
  const firstMs = own?.timesMs[firstAtOrAfter(own.timesMs, fromMs)] ?? Number.POSITIVE_INFINITY;
  return firstMs - fromMs <= GAP_MS ? firstMs : fromMs;
}
