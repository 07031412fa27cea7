/** Selects the archive that best serves a request, and reads its rows. */
import type { RrdFile } from "../file/rrd-file.js";
import { type Cf, isPlainCf, type RrdDefinition } from "../format/definition.js";
import { RrdError } from "../rrd-error.js";
import { getCurrentRow, getNewestRowS, type LiveView, readConsistently } from "./times.js";

/** Maximum number of values in a result (80 MB). A larger request is probably caused by a mistyped time. */
const VALUES_MAX = 10_000_000;

export interface FetchedRows {
  /** End of each row's interval, as Unix time in seconds. */
  readonly timesS: Float64Array;
  /** Values in row-major order, one column per data source. Unknown values are NaN. */
  readonly values: Float64Array;
  readonly stepS: number;
}

/**
 * Returns the rows that end in (start, end], with the range extended to whole rows. One extra row is included if the
 * end falls on a row boundary.
 * @throws RrdError if no archive matches
 */
export function fetchRows(file: RrdFile, cf: Cf, startS: number, endS: number, resolutionS: number): FetchedRows {
  return readConsistently(file, (live) => collectRows(file, live, cf, startS, endS, resolutionS));
}

function collectRows(
  file: RrdFile,
  live: LiveView,
  cf: Cf,
  startS: number,
  endS: number,
  resolutionS: number,
): FetchedRows {
  const { definition, layout } = file.header;
  const getNewestS = (widthS: number) => getNewestRowS(live, widthS);
  const rra = chooseArchive(definition, getNewestS, cf, startS, endS, resolutionS);
  const archive = definition.archives[rra];
  if (archive === undefined) throw new RrdError("the RRD does not contain an RRA matching the chosen CF");
  const widthS = definition.stepS * archive.pdpCount;
  const firstS = startS - (startS % widthS) + widthS;
  const lastS = endS + widthS - (endS % widthS);
  const count = (lastS - firstS) / widthS + 1;
  const { dsCount } = layout;
  if (count * dsCount > VALUES_MAX) {
    throw new RrdError(`${count} rows were requested, expected at most ${Math.floor(VALUES_MAX / dsCount)}`);
  }
  const values = new Float64Array(count * dsCount).fill(Number.NaN);
  const newestS = getNewestS(widthS);
  const current = getCurrentRow(live, rra);
  // Row i is `rowsBack` rows before the newest. Only rows that exist in the archive are read, in one or two contiguous
  // ranges.
  const begin = Math.max(0, count - 1 - Math.floor((lastS - (newestS - widthS * (archive.rowCount - 1))) / widthS));
  const end = Math.min(count, Math.floor((newestS - firstS) / widthS) + 1);
  for (let i = begin; i < end; ) {
    const rowsBack = (newestS - (firstS + i * widthS)) / widthS;
    const row = (((current - rowsBack) % archive.rowCount) + archive.rowCount) % archive.rowCount;
    const runLength = Math.min(end - i, archive.rowCount - row);
    values.set(file.readRows(rra, row, runLength), i * dsCount);
    i += runLength;
  }
  return { timesS: Float64Array.from({ length: count }, (_, i) => firstS + i * widthS), values, stepS: widthS };
}

/**
 * Chooses the archive to read. Candidates are archives with the requested consolidation function, and archives with one
 * step per row, where all four plain functions give the same result. Among the candidates that reach back to the start
 * time, picks the closest match to the resolution. If none reaches back that far, picks the one that covers most of the
 * range.
 * @returns the archive's index, or -1 if there is no candidate
 */
function chooseArchive(
  { stepS, archives }: RrdDefinition,
  getNewestS: (widthS: number) => number,
  cf: Cf,
  startS: number,
  endS: number,
  resolutionS: number,
): number {
  let bestFullIndex = -1;
  let fullDistance = Number.POSITIVE_INFINITY;
  let bestPartialIndex = -1;
  let partialCovered = Number.NEGATIVE_INFINITY;
  let partialDistance = Number.POSITIVE_INFINITY;
  archives.forEach((archive, rra) => {
    if (archive.cf !== cf && !(archive.pdpCount === 1 && isPlainCf(archive.cf) && isPlainCf(cf))) return;
    const widthS = stepS * archive.pdpCount;
    const oldestS = getNewestS(widthS) - widthS * archive.rowCount;
    const distance = Math.abs(resolutionS - widthS);
    if (oldestS <= startS) {
      if (distance < fullDistance) [bestFullIndex, fullDistance] = [rra, distance];
      return;
    }
    const covered = endS - oldestS;
    if (covered > partialCovered || (covered === partialCovered && distance < partialDistance)) {
      [bestPartialIndex, partialCovered, partialDistance] = [rra, covered, distance];
    }
  });
  return bestFullIndex >= 0 ? bestFullIndex : bestPartialIndex;
}
