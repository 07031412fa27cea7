import { ClusterIndex, type IndexLimits } from "../../../core/model/hosts/cluster-index.js";
import type { Frame, FrameSink } from "../../../core/model/hosts/frame.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";

export interface RecordedCell {
  readonly host: string;
  readonly metric: string;
  readonly value: number | string;
  readonly timeMs: number;
  readonly decimals: number;
}

export interface RecordedFrame {
  readonly cluster: string;
  readonly source: string;
  readonly timeMs: number;
  readonly cells: readonly RecordedCell[];
  /** When each host was last seen. */
  readonly seen: Readonly<Record<string, number>>;
}

/** A sink that records frames as plain objects. */
export class RecordingSink implements FrameSink {
  readonly summaries: ReportedSummary[] = [];
  readonly frames: RecordedFrame[] = [];
  readonly indexes = new Map<string, ClusterIndex>();
  /** Called for each frame after it is recorded. */
  onFrame: (frame: RecordedFrame) => void = () => {};
  readonly #limits: IndexLimits | undefined;

  constructor(limits?: IndexLimits) {
    this.#limits = limits;
  }

  index(clusterName: string): ClusterIndex {
    const existing = this.indexes.get(clusterName);
    if (existing !== undefined) return existing;
    const created = new ClusterIndex(clusterName, this.#limits);
    this.indexes.set(clusterName, created);
    return created;
  }

  acceptSummary(summaries: ReportedSummary): void {
    this.summaries.push(summaries);
  }

  accept(frame: Frame): void {
    const recorded = record(frame);
    this.frames.push(recorded);
    this.onFrame(recorded);
  }

  /** Returns the newest value of each metric of a host, across all frames. */
  values(host: string): Record<string, number | string> {
    const cells = this.frames.flatMap((frame) => frame.cells).filter((cell) => cell.host === host);
    return Object.fromEntries(cells.map((cell) => [cell.metric, cell.value]));
  }
}

function record(frame: Frame): RecordedFrame {
  const { index } = frame;
  const getHostName = (row: number) => index.host(row)?.name ?? `free row ${row}`;
  const cells = Array.from({ length: frame.count }, (_, i): RecordedCell => {
    const facts = index.columnFacts(frame.columns[i] as number);
    const value = frame.values[i] as number;
    return {
      host: getHostName(frame.rows[i] as number),
      metric: facts.name,
      value: facts.kind === "text" ? (frame.texts[value] as string) : value,
      timeMs: frame.timesMs[i] as number,
      decimals: frame.decimals[i] as number,
    };
  });
  const seen = Array.from({ length: frame.seenCount }, (_, i) => [
    getHostName(frame.seenRows[i] as number),
    frame.seenTimesMs[i] as number,
  ]);
  return {
    cluster: index.name,
    source: frame.source,
    timeMs: frame.timeMs,
    cells,
    seen: Object.fromEntries(seen),
  };
}
