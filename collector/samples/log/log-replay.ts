import { getErrorMessage } from "../../../core/base/errors.js";
import { getOrInsert } from "../../../core/base/maps.js";
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { isSameMeta, type MetricMeta } from "../../../core/model/hosts/metric.js";
import { LogFormatError } from "../../../core/record-log/record-log.js";
import { PackedFrame } from "../window/packed-frame.js";
import {
  type CheckpointRecord,
  type ColumnRecord,
  decodeJson,
  type IndexRecord,
  LOG_VERSION,
  RECORD,
} from "./log-records.js";

/**
 * Receives the contents of the log. Frames use the row and column numbers of the current index, and are valid only
 * during the call.
 */
export interface ReplayTarget {
  /** Returns the index of a cluster, or undefined if there are too many clusters. */
  index(clusterName: string): ClusterIndex | undefined;
  /** Receives part of a checkpoint's state. NaN denotes a cell without a value, and time 0 denotes a removed host. */
  state(frame: Frame, number: number): void;
  /** Receives the new values of a frame. Called once for each frame, oldest first. */
  frame(frame: Frame, number: number): void;
}

/** Maximum number of problems to list. */
const PROBLEMS_MAX = 20;

/**
 * Reads the frame log. The cluster, row and column numbers in the log are specific to the process that wrote it, so
 * each record is mapped to the current index by name.
 */
export class LogReplay {
  /** Number of the newest frame in any record. */
  frameNumber = 0;
  /** Number of frames passed to the target. */
  frames = 0;
  /** Number of cells that were skipped because their host or metric is not defined in the log or exceeds a limit. */
  unknownCells = 0;
  readonly problems: string[] = [];
  readonly #target: ReplayTarget;
  readonly #clusters = new Map<number, LoggedCluster>();
  #segment = 0;
  /** Frames up to this number are skipped. After a failed sync, a frame may be logged twice. */
  #replayedThrough = 0;

  constructor(target: ReplayTarget) {
    this.#target = target;
  }

  /**
   * The record callback for RecordLog.open. Invalid record contents are noted in `problems` instead of being thrown.
   * @throws LogFormatError if the log has a different version
   */
  readonly onRecord = (type: number, payload: Uint8Array, segment: number): void => {
    // Reset the numbering at each segment boundary, even if the checkpoint is corrupt. Numbers are valid only within
    // one segment.
    if (segment !== this.#segment) this.#clusters.clear();
    this.#segment = segment;
    try {
      this.#applyRecord(type, payload);
    } catch (error) {
      if (error instanceof LogFormatError) throw error;
      this.#addProblem(`record of type ${type}: ${getErrorMessage(error)}`);
    }
  };

  #addProblem(message: string): void {
    if (this.problems.length < PROBLEMS_MAX) this.problems.push(message);
  }

  #applyRecord(type: number, payload: Uint8Array): void {
    switch (type) {
      case RECORD.checkpoint:
        this.#applyCheckpoint(decodeJson(payload) as CheckpointRecord);
        return;
      case RECORD.index:
        this.#applyIndex(decodeJson(payload) as IndexRecord);
        return;
      case RECORD.state:
      case RECORD.frame:
        this.#applyFrame(type === RECORD.state, new PackedFrame(payload));
        return;
      default:
        throw new RangeError(`unknown record type in version ${LOG_VERSION}`);
    }
  }

  #applyCheckpoint({ version, frame }: CheckpointRecord): void {
    if (version !== LOG_VERSION) {
      throw new LogFormatError(
        `the frame log has version ${version}, but this program supports version ${LOG_VERSION}`,
      );
    }
    this.#clusters.clear();
    this.frameNumber = Math.max(this.frameNumber, frame);
  }

  #applyIndex(record: IndexRecord): void {
    const index = this.#target.index(record.name);
    if (index === undefined) return;
    const cluster = getOrInsert(this.#clusters, record.id, () => new LoggedCluster(index));
    cluster.indexRecords++;
    index.setFacts(record.facts);
    for (const [row, facts] of record.hosts) {
      const currentRow = index.row(facts.name);
      cluster.rows[row] = currentRow;
      if (currentRow !== NONE) index.setHostFacts(currentRow, facts);
    }
    for (const column of record.columns) applyColumn(cluster, index, column);
  }

  #applyFrame(isState: boolean, logged: PackedFrame): void {
    const { number, numbering } = logged;
    this.frameNumber = Math.max(this.frameNumber, number);
    if (!isState && number <= this.#replayedThrough) return;
    const cluster = this.#clusters.get(numbering.cluster) ?? new LoggedCluster(undefined);
    this.unknownCells += cluster.convert(logged);
    if (cluster.indexRecords !== numbering.indexRecords) {
      // The record that defines the frame's row and column numbers was corrupt.
      this.unknownCells += cluster.frame?.count ?? 0;
      this.#addProblem(`frame ${number}: the names that it refers to are missing`);
      return;
    }
    const { frame } = cluster;
    if (frame === undefined) return;
    if (isState) {
      this.#target.state(frame, number);
      return;
    }
    this.#replayedThrough = number;
    this.frames++;
    this.#target.frame(frame, number);
  }
}

/**
 * A cluster as defined in the current segment. Translates the row and column numbers in its frames to those of the
 * current index.
 */
class LoggedCluster {
  /** The converted frame; undefined if the cluster is unknown or exceeds the cluster limit. */
  readonly frame: Frame | undefined;
  /** Maps logged rows to current rows; NONE or missing if unknown. */
  readonly rows: number[] = [];
  readonly columns: number[] = [];
  readonly isText: boolean[] = [];
  /** Number of index records read. */
  indexRecords = 0;

  constructor(index: ClusterIndex | undefined) {
    this.frame = index === undefined ? undefined : new Frame(index, "log");
  }

  /** Converts a logged frame into `frame`, and returns the number of cells whose host or metric is unknown. */
  convert(logged: PackedFrame): number {
    const frame = this.frame;
    let unknown = 0;
    frame?.clear();
    if (frame !== undefined) {
      frame.timeMs = logged.timeMs;
      frame.fromOutside = logged.fromOutside;
    }
    logged.readSeen((loggedRow, timeMs) => {
      const row = this.rows[loggedRow] ?? NONE;
      if (row !== NONE) frame?.markSeen(row, timeMs);
    });
    for (const loggedColumn of logged.columns()) {
      const column = this.columns[loggedColumn] ?? NONE;
      const isText = this.isText[loggedColumn] === true;
      logged.readColumn(loggedColumn, 0, Number.POSITIVE_INFINITY, (loggedRow, timeMs, value, decimals) => {
        const row = this.rows[loggedRow] ?? NONE;
        const text = isText ? logged.texts[value] : undefined;
        if (frame === undefined || column === NONE || row === NONE) unknown++;
        else if (text !== undefined) frame.pushText(row, column, text, timeMs);
        else frame.pushNumber(row, column, value, timeMs, decimals);
      });
    }
    return unknown;
  }
}

function applyColumn(cluster: LoggedCluster, index: ClusterIndex, record: ColumnRecord): void {
  const currentColumn = index.column(record.name, record.kind, "");
  cluster.columns[record.column] = currentColumn;
  cluster.isText[record.column] = record.kind === "text";
  if (currentColumn === NONE) return;
  if (record.common !== null) {
    index.setDefaultMeta(currentColumn, record.common);
    const isUniform = record.own.length === 0 && index.listMetaOverrides(currentColumn).length === 0;
    if (isUniform && isSameMeta(record.common, index.meta(NONE, currentColumn) as MetricMeta)) return;
  }
  const own = new Map(record.own.flatMap(([meta, rows]) => rows.map((row) => [row, meta] as const)));
  cluster.rows.forEach((row, logged) => {
    const meta = own.get(logged) ?? record.common;
    if (row !== NONE && meta !== null) index.setMetricMeta(row, currentColumn, meta);
  });
}
