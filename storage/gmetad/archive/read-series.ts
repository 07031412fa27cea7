/** Reads the history of an RRD file's first data source, using the finest archive available for each time. */
import {
  currentRow,
  isPlainCf,
  type LiveView,
  lastReadingText,
  lastUpdateS,
  liveView,
  newestRowS,
  RrdError,
  type RrdFile,
  readSettled,
  withRrdFile,
} from "rrd-ts";
import type { Series } from "../../../core/model/history/series.js";

/** Time of a file's newest update, seconds since 1970; undefined if it cannot be read. */
export function lastUpdateOf(path: string): number | undefined {
  try {
    return withRrdFile(path, "r", path, (file) => lastUpdateS(liveView(file)));
  } catch (error) {
    if (error instanceof RrdError) return undefined;
    throw error;
  }
}

interface Span {
  readonly rra: number;
  readonly widthS: number;
  /** The ends of its rows are in oldestS < end <= newestS. */
  readonly oldestS: number;
  readonly newestS: number;
}

/**
 * Returns known rows with fromS <= end < toS. If the last reading is unknown, there is a NaN at its time.
 * @returns undefined if there are none, and for counters, whose files contain rates instead of samples
 */
export function readSeries(file: RrdFile, fromS: number, toS: number): Series | undefined {
  if (file.header.definition.dataSources[0]?.type !== "GAUGE") return undefined;
  return readSettled(file, (live) => seriesAt(file, live, fromS, toS));
}

function seriesAt(file: RrdFile, live: LiveView, fromS: number, toS: number): Series | undefined {
  const times: number[] = [];
  const values: number[] = [];
  const { dsCount } = file.header.layout;
  for (const { rra, widthS, oldestS, newestS } of spansOf(file, live)) {
    const firstS = Math.max(oldestS + widthS, Math.ceil(fromS / widthS) * widthS);
    const lastS = Math.min(newestS, (Math.ceil(toS / widthS) - 1) * widthS);
    if (firstS > lastS) continue;
    const rowCount = file.header.definition.archives[rra]?.rowCount as number;
    const newestOfAllS = newestRowS(live, widthS);
    const current = currentRow(live, rra);
    for (let timeS = firstS; timeS <= lastS; ) {
      const back = (newestOfAllS - timeS) / widthS;
      const row = (current - back + rowCount) % rowCount;
      const run = Math.min((lastS - timeS) / widthS + 1, rowCount - row);
      const rows = file.readRows(rra, row, run);
      for (let i = 0; i < run; i++, timeS += widthS) {
        const value = rows[i * dsCount] as number;
        if (Number.isNaN(value)) continue;
        times.push(timeS * 1_000);
        values.push(value);
      }
    }
  }
  const lastS = lastUpdateS(live);
  if (lastS >= fromS && lastS < toS && lastReadingText(live, 0).startsWith("U")) {
    if ((times.at(-1) ?? 0) < lastS * 1_000) {
      times.push(lastS * 1_000);
      values.push(Number.NaN);
    }
  }
  if (times.length === 0) return undefined;
  return { kind: "number", timesMs: Float64Array.from(times), values: Float64Array.from(values) };
}

/** Returns archives of averages, coarsest and oldest first, each up to the beginning of a finer one. */
function spansOf(file: RrdFile, live: LiveView): Span[] {
  const { stepS, archives } = file.header.definition;
  const finestFirst = archives
    .map(({ cf, pdpCount, rowCount }, rra) => ({ cf, pdpCount, rowCount, rra, widthS: stepS * pdpCount }))
    // For rows of a single step, all plain functions have the same result.
    .filter(({ cf, pdpCount }) => cf === "AVERAGE" || (pdpCount === 1 && isPlainCf(cf)))
    .sort((a, b) => a.widthS - b.widthS);
  const spans: Span[] = [];
  let untilS = Number.POSITIVE_INFINITY;
  for (const { rra, widthS, rowCount } of finestFirst) {
    const newestS = newestRowS(live, widthS);
    const oldestS = newestS - widthS * rowCount;
    // Excludes a row that overlaps the finer archive.
    const lastS = Math.min(newestS, Math.floor(untilS / widthS) * widthS);
    if (lastS > oldestS) spans.push({ rra, widthS, oldestS, newestS: lastS });
    untilS = Math.min(untilS, oldestS);
  }
  return spans.reverse();
}
