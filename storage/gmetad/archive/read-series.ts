/** Reads the history of an RRD file's first data source, using the finest archive available at each point in time. */
import {
  getCurrentRow,
  getLastReading,
  getLastUpdateS,
  getNewestRowS,
  isPlainCf,
  type LiveView,
  RrdError,
  type RrdFile,
  readConsistently,
  readLiveView,
  withRrdFile,
} from "rrd-ts";
import type { Series } from "../../../core/model/history/series.js";

/** Reads the Unix time (in seconds) of a file's newest update. Returns undefined if the file cannot be read. */
export function readLastUpdateS(path: string): number | undefined {
  try {
    return withRrdFile(path, "r", path, (file) => getLastUpdateS(readLiveView(file)));
  } catch (error) {
    if (error instanceof RrdError) return undefined;
    throw error;
  }
}

interface Span {
  readonly rra: number;
  readonly widthS: number;
  /** The end times of the span's rows satisfy oldestS < end <= newestS. */
  readonly oldestS: number;
  readonly newestS: number;
}

/**
 * Reads the rows that have a known value and end in [fromS, toS). If the file's last reading is unknown, a NaN is
 * appended at the time of that reading.
 * @returns undefined if no rows match, or if the file is for a counter and therefore contains rates instead of samples
 */
export function readSeries(file: RrdFile, fromS: number, toS: number): Series | undefined {
  if (file.header.definition.dataSources[0]?.type !== "GAUGE") return undefined;
  return readConsistently(file, (live) => collectSeries(file, live, fromS, toS));
}

function collectSeries(file: RrdFile, live: LiveView, fromS: number, toS: number): Series | undefined {
  const times: number[] = [];
  const values: number[] = [];
  const { dsCount } = file.header.layout;
  for (const { rra, widthS, oldestS, newestS } of listSpans(file, live)) {
    const firstS = Math.max(oldestS + widthS, Math.ceil(fromS / widthS) * widthS);
    const lastS = Math.min(newestS, (Math.ceil(toS / widthS) - 1) * widthS);
    if (firstS > lastS) continue;
    const rowCount = file.header.definition.archives[rra]?.rowCount as number;
    const archiveEndS = getNewestRowS(live, widthS);
    const currentRow = getCurrentRow(live, rra);
    for (let timeS = firstS; timeS <= lastS; ) {
      const rowsBack = (archiveEndS - timeS) / widthS;
      const row = (currentRow - rowsBack + rowCount) % rowCount;
      const runLength = Math.min((lastS - timeS) / widthS + 1, rowCount - row);
      const rows = file.readRows(rra, row, runLength);
      for (let i = 0; i < runLength; i++, timeS += widthS) {
        const value = rows[i * dsCount] as number;
        if (Number.isNaN(value)) continue;
        times.push(timeS * 1_000);
        values.push(value);
      }
    }
  }
  const lastS = getLastUpdateS(live);
  if (lastS >= fromS && lastS < toS && getLastReading(live, 0).startsWith("U")) {
    if ((times.at(-1) ?? 0) < lastS * 1_000) {
      times.push(lastS * 1_000);
      values.push(Number.NaN);
    }
  }
  if (times.length === 0) return undefined;
  return { kind: "number", timesMs: Float64Array.from(times), values: Float64Array.from(values) };
}

/** Lists the spans of the AVERAGE archives, coarsest and oldest first. Each span ends where a finer archive begins. */
function listSpans(file: RrdFile, live: LiveView): Span[] {
  const { stepS, archives } = file.header.definition;
  const finestFirst = archives
    .map(({ cf, pdpCount, rowCount }, rra) => ({ cf, pdpCount, rowCount, rra, widthS: stepS * pdpCount }))
    // When a row covers a single step, AVERAGE, MIN, MAX and LAST all give the same result.
    .filter(({ cf, pdpCount }) => cf === "AVERAGE" || (pdpCount === 1 && isPlainCf(cf)))
    .sort((a, b) => a.widthS - b.widthS);
  const spans: Span[] = [];
  let untilS = Number.POSITIVE_INFINITY;
  for (const { rra, widthS, rowCount } of finestFirst) {
    const newestS = getNewestRowS(live, widthS);
    const oldestS = newestS - widthS * rowCount;
    // Exclude a row that overlaps the finer archive.
    const lastS = Math.min(newestS, Math.floor(untilS / widthS) * widthS);
    if (lastS > oldestS) spans.push({ rra, widthS, oldestS, newestS: lastS });
    untilS = Math.min(untilS, oldestS);
  }
  return spans.reverse();
}
