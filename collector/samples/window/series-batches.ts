/**
 * Converts frames (all series at one time) into series (one host and metric at all times), in parts: for about a hundred hosts,
 * as many columns as fit into one part.
 */
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { Series } from "../../../core/model/history/series.js";
import type { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import { isJobUsage } from "../../../core/model/jobs/job-usage.js";
import { targetOf } from "../../../core/promql/target-labels.js";
import { inOrder } from "./in-order.js";
import type { CellVisitor, ClusterFrames, PackedFrame } from "./packed-frame.js";
import type { SampleMemory } from "./sample-memory.js";

/**
 * Most hosts and series in a part. This matters for spills of few frames: with four frames, 4,000 samples are 1,000 series,
 * whose objects take longer to create than their samples. With 1,000 hosts and a spill every minute, such parts took 4 to 6 ms.
 */
const SERIES_MAX = 96;

/** Frames with after < number <= through. */
export interface FrameRange {
  readonly after: number;
  readonly through: number;
}

/**
 * @param getRange frames to take; called again for each column, because frames may have been archived or removed
 * @param samplesMax a part ends when it has this many, or SERIES_MAX series, so that the caller can give others a turn
 * @param memory for times and numbers of the parts
 */
export function* collectBatches(
  cluster: ClusterFrames,
  getRange: () => FrameRange,
  samplesMax: number,
  memory: SampleMemory,
): Generator<SeriesBatch[]> {
  for (let firstRow = 0; firstRow < cluster.index.rowCount; firstRow += SERIES_MAX) {
    const columns = new Set<number>();
    for (const frame of framesOf(cluster, getRange())) {
      for (const column of frame.columns(firstRow, firstRow + SERIES_MAX)) columns.add(column);
    }
    // Job usage is a new text each time, and is stored with the jobs.
    const kept = [...columns].filter((column) => !isJobUsage(cluster.index.columnFacts(column)));
    const ascending = kept.sort((a, b) => a - b);
    let part: SeriesBatch[] = [];
    let samples = 0;
    for (const column of ascending) {
      if (part.length === 0) memory.reuse();
      for (const batch of columnBatches(cluster.index, framesOf(cluster, getRange()), column, firstRow, memory)) {
        part.push(batch);
        samples += batch.series.timesMs.length;
        if (samples < samplesMax && part.length < SERIES_MAX) continue;
        memory.handOut();
        yield part;
        part = [];
        samples = 0;
      }
    }
    if (part.length === 0) continue;
    memory.handOut();
    yield part;
  }
}

function framesOf({ frames }: ClusterFrames, { after, through }: FrameRange): PackedFrame[] {
  return frames.filter(({ number }) => number > after && number <= through);
}

/** The series of a column in SERIES_MAX rows. */
function columnBatches(
  index: ClusterIndex,
  frames: readonly PackedFrame[],
  column: number,
  firstRow: number,
  memory: SampleMemory,
): SeriesBatch[] {
  const read = (visit: CellVisitor, frame: PackedFrame) =>
    frame.readColumn(column, firstRow, firstRow + SERIES_MAX, visit);
  // Shifted by two: after counting and then filling, each item is the beginning of its row's series.
  const begins = new Uint32Array(SERIES_MAX + 2);
  const count: CellVisitor = (row) => {
    const place = row - firstRow + 2;
    begins[place] = (begins[place] as number) + 1;
  };
  for (const frame of frames) read(count, frame);
  for (let i = 1; i < begins.length; i++) begins[i] = (begins[i] as number) + (begins[i - 1] as number);
  const samples = begins.at(-1) as number;
  if (samples === 0) return [];

  const { name: metric, kind } = index.columnFacts(column);
  const timesMs = memory.numbers(samples);
  const values = memory.numbers(kind === "text" ? 0 : samples);
  const texts = new Array<string>(kind === "text" ? samples : 0).fill("");
  for (const frame of frames) {
    read((row, timeMs, value) => {
      const place = row - firstRow + 1;
      const at = begins[place] as number;
      begins[place] = at + 1;
      timesMs[at] = timeMs;
      if (kind === "text") texts[at] = frame.texts[value] ?? "";
      else values[at] = value;
    }, frame);
  }

  const batches: SeriesBatch[] = [];
  for (let i = 0; i < SERIES_MAX; i++) {
    const [begin, end] = [begins[i] as number, begins[i + 1] as number];
    const host = index.host(firstRow + i);
    if (begin === end || host === undefined) continue;
    const meta = index.meta(firstRow + i, column);
    const series: Series =
      kind === "text"
        ? { kind, timesMs: part(timesMs, begin, end), texts: texts.slice(begin, end) }
        : { kind, timesMs: part(timesMs, begin, end), values: part(values, begin, end) };
    batches.push({
      key: { cluster: index.name, host: host.name, metric },
      type: meta?.type ?? (kind === "text" ? "string" : "double"),
      units: meta?.units ?? "",
      tmaxS: meta?.tmaxS,
      slope: meta?.slope,
      target: meta && targetOf(meta),
      series: inOrder(series),
    });
  }
  return batches;
}

/** Like subarray, but several times as fast: it is called twice for each series. */
function part(array: Float64Array, begin: number, end: number): Float64Array {
  return new Float64Array(array.buffer, array.byteOffset + begin * 8, end - begin);
}
