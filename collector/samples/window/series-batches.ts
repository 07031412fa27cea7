import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { Series } from "../../../core/model/history/series.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { isPrivateMetric } from "../../../core/model/hosts/private-metrics.js";
import { getTarget } from "../../../core/promql/target-labels.js";
import type { CellVisitor, ClusterFrames, PackedFrame } from "./packed-frame.js";
import type { SampleMemory } from "./sample-memory.js";
import { sortByTime } from "./sort-by-time.js";

/**
 * Maximum number of hosts and of series per part. Without this limit, a spill with few frames is slow: 4,000 samples
 * from four frames form 1,000 series, and creating the series objects takes longer than copying the samples. With 1,000
 * hosts and a spill every minute, a part of that size took 4 to 6 ms.
 */
const SERIES_MAX = 96;

/** A range of frame numbers (`after` exclusive, `through` inclusive). */
export interface FrameRange {
  readonly after: number;
  readonly through: number;
}

/**
 * Converts frames (all series at one time) into series (one host and metric at all times). Each part covers about a
 * hundred hosts and as many columns as fit.
 * @param getRange returns the frames to convert; called again for each column, because frames may have been archived or
 *   removed
 * @param samplesMax a part ends at this many samples or at SERIES_MAX series, so that the caller can yield to other
 *   work
 * @param memory holds the times and values of the parts
 */
export function* collectBatches(
  cluster: ClusterFrames,
  getRange: () => FrameRange,
  samplesMax: number,
  memory: SampleMemory,
): Generator<SeriesBatch[]> {
  for (let firstRow = 0; firstRow < cluster.index.rowCount; firstRow += SERIES_MAX) {
    const columns = new Set<number>();
    for (const frame of selectFrames(cluster, getRange())) {
      for (const column of frame.columns(firstRow, firstRow + SERIES_MAX)) columns.add(column);
    }
    // The job usage string differs in every sample, and is stored with the job records instead.
    const storedColumns = [...columns].filter((column) => !isPrivateMetric(cluster.index.columnFacts(column)));
    const ascending = storedColumns.sort((a, b) => a - b);
    let part: SeriesBatch[] = [];
    let samples = 0;
    for (const column of ascending) {
      if (part.length === 0) memory.reuse();
      for (const batch of buildColumnBatches(
        cluster.index,
        selectFrames(cluster, getRange()),
        column,
        firstRow,
        memory,
      )) {
        part.push(batch);
        samples += batch.series.timesMs.length;
        if (samples < samplesMax && part.length < SERIES_MAX) continue;
        memory.markLent();
        yield part;
        part = [];
        samples = 0;
      }
    }
    if (part.length === 0) continue;
    memory.markLent();
    yield part;
  }
}

function selectFrames({ frames }: ClusterFrames, { after, through }: FrameRange): PackedFrame[] {
  return frames.filter(({ number }) => number > after && number <= through);
}

/** Builds the series of one column for SERIES_MAX rows. */
function buildColumnBatches(
  index: ClusterIndex,
  frames: readonly PackedFrame[],
  column: number,
  firstRow: number,
  memory: SampleMemory,
): SeriesBatch[] {
  const read = (visit: CellVisitor, frame: PackedFrame) =>
    frame.readColumn(column, firstRow, firstRow + SERIES_MAX, visit);
  // The counts are shifted by two positions, so that after the counting and filling passes, each element is the start
  // offset of its row's series.
  const starts = new Uint32Array(SERIES_MAX + 2);
  const count: CellVisitor = (row) => {
    const slot = row - firstRow + 2;
    starts[slot] = (starts[slot] as number) + 1;
  };
  for (const frame of frames) read(count, frame);
  for (let i = 1; i < starts.length; i++) starts[i] = (starts[i] as number) + (starts[i - 1] as number);
  const samples = starts.at(-1) as number;
  if (samples === 0) return [];

  const { name: metric, kind } = index.columnFacts(column);
  const timesMs = memory.allocate(samples);
  const values = memory.allocate(kind === "text" ? 0 : samples);
  const texts = new Array<string>(kind === "text" ? samples : 0).fill("");
  for (const frame of frames) {
    read((row, timeMs, value) => {
      const slot = row - firstRow + 1;
      const offset = starts[slot] as number;
      starts[slot] = offset + 1;
      timesMs[offset] = timeMs;
      if (kind === "text") texts[offset] = frame.texts[value] ?? "";
      else values[offset] = value;
    }, frame);
  }

  const batches: SeriesBatch[] = [];
  for (let i = 0; i < SERIES_MAX; i++) {
    const [begin, end] = [starts[i] as number, starts[i + 1] as number];
    const host = index.host(firstRow + i);
    if (begin === end || host === undefined) continue;
    const meta = index.meta(firstRow + i, column);
    const series: Series =
      kind === "text"
        ? { kind, timesMs: fastSubarray(timesMs, begin, end), texts: texts.slice(begin, end) }
        : { kind, timesMs: fastSubarray(timesMs, begin, end), values: fastSubarray(values, begin, end) };
    batches.push({
      key: { cluster: index.name, host: host.name, metric },
      type: meta?.type ?? (kind === "text" ? "string" : "double"),
      units: meta?.units ?? "",
      tmaxS: meta?.tmaxS,
      slope: meta?.slope,
      target: meta && getTarget(meta),
      series: sortByTime(series),
    });
  }
  return batches;
}

/** Like subarray, but several times faster, which matters because it is called twice for each series. */
function fastSubarray(array: Float64Array, begin: number, end: number): Float64Array {
  return new Float64Array(array.buffer, array.byteOffset + begin * 8, end - begin);
}
