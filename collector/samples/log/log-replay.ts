/**
 * Reads the frame log. The numbers in it are those of the process that wrote it. They are mapped to the current index by
 * name, record by record, and never used directly.
 */

import { messageOf } from "../../../core/base/errors.js";
import { getOrInsert } from "../../../core/base/maps.js";
import { type ClusterIndex, NONE } from "../../../core/model/hosts/cluster-index.js";
import { Frame } from "../../../core/model/hosts/frame.js";
import { type MetricMeta, sameMeta } from "../../../core/model/hosts/metric.js";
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

/** Receives the contents of the log. Frames use the numbers of the current index, and are valid only during the call. */
export interface ReplayTarget {
  /** @returns undefined if there are too many clusters */
  index(clusterName: string): ClusterIndex | undefined;
  /** A part of the state in a checkpoint: NaN for a cell without a value, time 0 for a host that has left. */
  state(frame: Frame, number: number): void;
  /** The new values of a frame. Called once for each frame, oldest first. */
  frame(frame: Frame, number: number): void;
}

/** At most this many faults are listed. */
const FAULTS_MAX = 20;

export class LogReplay {
  /** Number of the newest frame in any record. */
  frameNumber = 0;
  /** Frames passed to the target. */
  frames = 0;
  /** Cells whose host or metric is not defined in the log, or exceeds a limit. */
  unknownCells = 0;
  readonly faults: string[] = [];
  readonly #target: ReplayTarget;
  readonly #clusters = new Map<number, LoggedCluster>();
  #segment = 0;
  /** Frames up to this number are skipped. After a failed sync, a frame may be logged twice. */
  #passedThrough = 0;

  constructor(target: ReplayTarget) {
    this.#target = target;
  }

  /**
   * For RecordLog.open. Does not throw for the contents of a record.
   * @throws LogFormatError for a log of another version
   */
  readonly onRecord = (type: number, payload: Uint8Array, segment: number): void => {
    // Needed in case the checkpoint is damaged: numbers are valid only within one segment.
    if (segment !== this.#segment) this.#clusters.clear();
    this.#segment = segment;
    try {
      this.#take(type, payload);
    } catch (error) {
      if (error instanceof LogFormatError) throw error;
      this.#fault(`record of type ${type}: ${messageOf(error)}`);
    }
  };

  #fault(message: string): void {
    if (this.faults.length < FAULTS_MAX) this.faults.push(message);
  }

  #take(type: number, payload: Uint8Array): void {
    switch (type) {
      case RECORD.checkpoint:
        this.#takeCheckpoint(decodeJson(payload) as CheckpointRecord);
        return;
      case RECORD.index:
        this.#takeIndex(decodeJson(payload) as IndexRecord);
        return;
      case RECORD.state:
      case RECORD.frame:
        this.#takeFrame(type === RECORD.state, new PackedFrame(payload));
        return;
      default:
        throw new RangeError(`no such type in version ${LOG_VERSION}`);
    }
  }

  #takeCheckpoint({ version, frame }: CheckpointRecord): void {
    if (version !== LOG_VERSION) {
      throw new LogFormatError(
        `reading the frame log: it has version ${version}, this program reads version ${LOG_VERSION}`,
      );
    }
    this.#clusters.clear();
    this.frameNumber = Math.max(this.frameNumber, frame);
  }

  #takeIndex(record: IndexRecord): void {
    const index = this.#target.index(record.name);
    if (index === undefined) return;
    const cluster = getOrInsert(this.#clusters, record.id, () => new LoggedCluster(index));
    cluster.indexRecords++;
    index.setFacts(record.facts);
    for (const [row, facts] of record.hosts) {
      const currentRow = index.row(facts.name);
      cluster.rows[row] = currentRow;
      if (currentRow !== NONE) index.describeHost(currentRow, facts);
    }
    for (const column of record.columns) takeColumn(cluster, index, column);
  }

  #takeFrame(isState: boolean, logged: PackedFrame): void {
    const { number, numbering } = logged;
    this.frameNumber = Math.max(this.frameNumber, number);
    if (!isState && number <= this.#passedThrough) return;
    const cluster = this.#clusters.get(numbering.cluster) ?? new LoggedCluster(undefined);
    this.unknownCells += cluster.take(logged);
    if (cluster.indexRecords !== numbering.indexRecords) {
      // The record that defines its numbers was damaged.
      this.unknownCells += cluster.frame?.count ?? 0;
      this.#fault(`frame ${number}: the names that it refers to are missing`);
      return;
    }
    const { frame } = cluster;
    if (frame === undefined) return;
    if (isState) {
      this.#target.state(frame, number);
      return;
    }
    this.#passedThrough = number;
    this.frames++;
    this.#target.frame(frame, number);
  }
}

/** A cluster of the segment. Converts frames to the numbers of the current index. */
class LoggedCluster {
  /** undefined if the cluster is unknown, or exceeds the limit of clusters. */
  readonly frame: Frame | undefined;
  /** Current row by logged row; NONE or missing: unknown. */
  readonly rows: number[] = [];
  readonly columns: number[] = [];
  readonly isText: boolean[] = [];
  /** Number of index records read. */
  indexRecords = 0;

  constructor(index: ClusterIndex | undefined) {
    this.frame = index === undefined ? undefined : new Frame(index, "log");
  }

  /** @returns number of cells whose host or metric is unknown */
  take(logged: PackedFrame): number {
    const frame = this.frame;
    let unknown = 0;
    frame?.clear();
    if (frame !== undefined) {
      frame.timeMs = logged.timeMs;
      frame.fromOutside = logged.fromOutside;
    }
    logged.readSeen((loggedRow, timeMs) => {
      const row = this.rows[loggedRow] ?? NONE;
      if (row !== NONE) frame?.seen(row, timeMs);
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

function takeColumn(cluster: LoggedCluster, index: ClusterIndex, record: ColumnRecord): void {
  const currentColumn = index.column(record.name, record.kind, "");
  cluster.columns[record.column] = currentColumn;
  cluster.isText[record.column] = record.kind === "text";
  if (currentColumn === NONE) return;
  if (record.common !== null) {
    index.describeColumn(currentColumn, record.common);
    const isAlike = record.own.length === 0 && index.ownMetas(currentColumn).length === 0;
    if (isAlike && sameMeta(record.common, index.meta(NONE, currentColumn) as MetricMeta)) return;
  }
  const own = new Map(record.own.flatMap(([meta, rows]) => rows.map((row) => [row, meta] as const)));
  cluster.rows.forEach((row, logged) => {
    const meta = own.get(logged) ?? record.common;
    if (row !== NONE && meta !== null) index.describeMetric(row, currentColumn, meta);
  });
}
