import { type ClusterIndex, NARROW_COLUMN_ROWS, NONE } from "../../core/model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  DECIMALS_CLEARED,
  findSlot,
  hasValue,
  listColumnRows,
  type NumberColumn,
  type TextColumn,
} from "../../core/model/hosts/columns.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { isExpired } from "../../core/model/hosts/liveness.js";
import { resizeArray } from "../../core/model/util/resize-array.js";
import type { ForgottenHosts } from "./forgotten-hosts.js";
import type { FrameChanges } from "./frame-changes.js";

/**
 * Tolerance for recognising a repeated sample. Ages in XML are whole seconds, so the same sample may appear up to this
 * much newer when it is read again.
 */
const SAME_SAMPLE_MS = 1_000;

/**
 * Maximum time by which a timestamp may be ahead of our clock. Sources convert timestamps to our clock, so an incoming
 * timestamp beyond this limit is invalid. A stored timestamp beyond this limit means that our clock has been set back.
 */
const FUTURE_MS_MAX = 60_000;

/** Longest silence that can be explained by a host restarting. */
const BRIEF_SILENCE_MS = 10 * 60_000;

interface NumberCells extends NumberColumn {
  newestFrame: number;
  readonly rows: number[] | undefined;
  timesMs: Float64Array;
  changedFrames: Float64Array;
  values: Float64Array;
  decimals: Uint8Array;
}

interface TextCells extends TextColumn {
  newestFrame: number;
  readonly rows: number[] | undefined;
  timesMs: Float64Array;
  changedFrames: Float64Array;
  texts: (string | undefined)[];
}

type Cells = NumberCells | TextCells;

/**
 * The current state of one cluster: a metric is a column, a host is a row, and a cell is the newest sample with its
 * time. The table determines which cells of a frame are changes.
 *
 * A removed host keeps its row for a while, with `reportedMs` 0 and no values, because the window still stores its
 * history by row and sources may still list it. Its cell times are retained, so that a source that repeats an old
 * sample does not bring the host back. The decimals of these cells are set to DECIMALS_CLEARED, to distinguish them
 * from a NaN that was actually sent.
 */
export class ClusterTable implements ClusterView, FrameChanges {
  readonly index: ClusterIndex;
  rowCount = 0;
  /**
   * The time of each host's last report. Like a wide column, the array has one element for each row that the index can
   * hold.
   */
  reportedMs = new Float64Array(0);
  /**
   * When each row's host was first seen; 0 if the host was restored from the log, because the actual time is unknown.
   */
  #firstSeenMs = new Float64Array(0);
  frameTimeMs = 0;
  frameNumber = 0;

  /** The changes in the last frame applied (see FrameChanges). */
  newCells = new Uint32Array(1024);
  newCount = 0;
  newSeen = new Uint32Array(64);
  newSeenCount = 0;
  /** Number of cells and last-seen times skipped because their row, column or time is invalid. */
  malformed = 0;
  /** Number of numeric metric updates with a non-finite value (see Frame.values). */
  notNumbers = 0;

  readonly #columns: Cells[] = [];
  /** For each row whose host has been removed, the number of the newest frame at the time of removal. */
  readonly #departedRows = new Map<number, number>();
  /** Cached list of the columns that have a DMAX on at least one host. Valid for index version `#expiringVersion`. */
  #expiringColumns: Cells[] = [];
  #expiringVersion = -1;

  /** Columns that were not assigned to a metric in the last frame, and therefore have no cells. */
  readonly #freeColumnNumbers = new Set<number>();

  readonly #silenceMsMax: number;
  readonly #forgotten: Pick<ForgottenHosts, "isRepeatedReport"> | undefined;

  /**
   * Creates an empty table.
   * @param silenceMsMax a host that has been silent for longer is not added, even if a source keeps listing it
   * @param forgotten hosts that are not added until they report again
   */
  constructor(
    index: ClusterIndex,
    silenceMsMax = Number.POSITIVE_INFINITY,
    forgotten?: Pick<ForgottenHosts, "isRepeatedReport">,
  ) {
    this.index = index;
    this.#silenceMsMax = silenceMsMax;
    this.#forgotten = forgotten;
  }

  columns(): Iterable<Column> {
    return this.#getUsedColumns();
  }

  column(column: number): Column | undefined {
    return this.#freeColumnNumbers.has(column) ? undefined : this.#columns[column];
  }

  #getUsedColumns(): readonly Cells[] {
    return this.#freeColumnNumbers.size === 0
      ? this.#columns
      : this.#columns.filter(({ column }) => !this.#freeColumnNumbers.has(column));
  }

  /**
   * Applies the new data in a frame and ignores the rest. A cell is new if its time is more than a second later than
   * the stored time, or if it is later by any amount and has a different value.
   * @param nowMs our clock, epoch ms
   * @returns the number of new cells; newCells and newSeen hold their indexes
   */
  apply(frame: Frame, frameNumber: number, nowMs: number = frame.timeMs): number {
    this.#begin(frame.timeMs, frameNumber, nowMs);
    const futureMs = nowMs + FUTURE_MS_MAX;
    if (this.newSeen.length < frame.seenCount) this.newSeen = new Uint32Array(frame.seenRows.length);
    this.newSeenCount = 0;
    for (let i = 0; i < frame.seenCount; i++) {
      const row = frame.seenRows[i] as number;
      const timeMs = frame.seenTimesMs[i] as number;
      if (!(row < this.rowCount && timeMs > 0 && timeMs <= futureMs)) this.malformed++;
      else if (this.#markSeen(row, timeMs, nowMs)) this.newSeen[this.newSeenCount++] = i;
    }
    if (this.newCells.length < frame.count) this.newCells = new Uint32Array(frame.rows.length);
    this.newCount = 0;
    for (let i = 0; i < frame.count; i++) {
      if (this.#applyCell(frame, i, frameNumber, nowMs)) this.newCells[this.newCount++] = i;
    }
    return this.newCount;
  }

  /** Applies a frame from the log, which contains only new data. */
  replay(frame: Frame, frameNumber: number): void {
    this.restore(frame, frameNumber);
    if (frame.fromOutside) return;
    for (let i = 0; i < frame.count; i++) {
      const row = frame.rows[i] as number;
      const timeMs = frame.timesMs[i] as number;
      if (row < this.rowCount && timeMs > (this.reportedMs[row] as number)) this.reportedMs[row] = timeMs;
    }
  }

  /**
   * Restores part of the current state: last-seen times (0 for removed hosts) and cells (NaN for cells without a
   * value).
   */
  restore(frame: Frame, frameNumber: number): void {
    this.#begin(frame.timeMs, frameNumber, frame.timeMs);
    for (let i = 0; i < frame.seenCount; i++) {
      const row = frame.seenRows[i] as number;
      if (row < this.rowCount) this.reportedMs[row] = frame.seenTimesMs[i] as number;
    }
    for (let i = 0; i < frame.count; i++) {
      const row = frame.rows[i] as number;
      const cells = this.#columns[frame.columns[i] as number];
      const slot = cells === undefined || row >= this.rowCount ? NONE : this.#getOrAddSlot(cells, row, "");
      if (cells === undefined || slot === NONE) continue;
      const value = frame.values[i] as number;
      cells.timesMs[slot] = frame.timesMs[i] as number;
      cells.changedFrames[slot] = frameNumber;
      cells.newestFrame = frameNumber;
      if (cells.kind === "text") {
        cells.texts[slot] = frame.texts[value];
      } else {
        cells.values[slot] = value;
        cells.decimals[slot] = frame.decimals[i] as number;
      }
    }
  }

  /** Marks the hosts that had already been removed. Must be called after a replay. */
  markDepartedHosts(): void {
    for (let row = 0; row < this.rowCount; row++) {
      if (this.reportedMs[row] === 0 && this.index.host(row) !== undefined) this.#removeHost(row, this.frameNumber);
    }
  }

  /**
   * Removes hosts that have been silent for longer than their DMAX, or that were last seen before `forgetBeforeMs`
   * (epoch ms), and clears values older than their metric's DMAX. A DMAX of 0 disables expiry. If the host limit has
   * been reached, also removes hosts that have been silent for longer than they were active, because their names may be
   * fake.
   * @param nextFrame the next global frame number; changes are recorded under it so that up-to-date readers receive
   *   them
   * @returns the names of the removed hosts
   */
  expire(nowMs: number, nextFrame: number, forgetBeforeMs = Number.NEGATIVE_INFINITY): string[] {
    const removed: string[] = [];
    for (let row = 0; row < this.rowCount; row++) {
      const host = this.index.host(row);
      if (host === undefined || this.#departedRows.has(row)) continue;
      // Our clock has been set back, so measure the silence from now.
      if ((this.reportedMs[row] as number) > nowMs + FUTURE_MS_MAX) this.reportedMs[row] = nowMs;
      const reportedMs = this.reportedMs[row] as number;
      const hasExpired =
        reportedMs < forgetBeforeMs || isExpired((nowMs - reportedMs) / 1_000, host.dmaxS) || this.#wasShortLived(row);
      if (reportedMs > 0 && !hasExpired) continue;
      // Hosts that were listed but never seen also free their rows, but their removal is not reported.
      if (reportedMs > 0) removed.push(host.name);
      this.#removeHost(row, nextFrame);
    }
    for (const cells of this.#getExpiringColumns()) {
      for (const row of this.#listRowsWithValue(cells)) {
        const timeMs = cells.timesMs[findSlot(cells, row)] as number;
        const dmaxS = this.index.meta(row, cells.column)?.dmaxS ?? 0;
        if (isExpired((nowMs - timeMs) / 1_000, dmaxS)) this.#clear(cells, row, nextFrame);
      }
    }
    return removed;
  }

  #wasShortLived(row: number): boolean {
    const [firstMs, lastMs] = [this.#firstSeenMs[row] as number, this.reportedMs[row] as number];
    return (
      this.index.isOutOfRows && firstMs > 0 && this.frameTimeMs - lastMs > Math.max(BRIEF_SILENCE_MS, lastMs - firstMs)
    );
  }

  /**
   * Removes all hosts, because the cluster is no longer reported by any source.
   * @param nextFrame see expire
   * @returns the names of the removed hosts
   */
  removeAllHosts(nextFrame: number): string[] {
    const removed: string[] = [];
    for (let row = 0; row < this.rowCount; row++) {
      const host = this.index.host(row);
      if (host === undefined || this.#departedRows.has(row)) continue;
      if ((this.reportedMs[row] as number) > 0) removed.push(host.name);
      this.#removeHost(row, nextFrame);
    }
    return removed;
  }

  /**
   * Removes the hosts in the given rows.
   * @param nextFrame see expire
   * @returns the names of the removed hosts
   */
  forget(rows: readonly number[], nextFrame: number): string[] {
    for (const row of rows) this.#removeHost(row, nextFrame);
    return rows.map((row) => this.index.host(row)?.name ?? "");
  }

  /** Whether the current state contains no hosts. */
  get isSilent(): boolean {
    return this.reportedMs.every((timeMs) => timeMs === 0);
  }

  /** Whether all rows are free, including those of removed hosts. */
  get isEmpty(): boolean {
    for (let row = 0; row < this.index.rowCount; row++) {
      if (this.index.host(row) !== undefined) return false;
    }
    return true;
  }

  /**
   * Releases the rows of departed hosts back to the index.
   * @param oldestFrame the oldest frame of this cluster whose row numbers are still in use
   */
  freeDepartedRows(oldestFrame: number): void {
    for (const [row, lastFrame] of this.#departedRows) {
      if (lastFrame >= oldestFrame) continue;
      this.#departedRows.delete(row);
      // Do not reset changedFrames: the same host may return to this row before readers have learned that its values
      // were cleared.
      for (const cells of this.#columns) cells.timesMs[findSlot(cells, row)] = 0;
      this.index.freeRow(row);
    }
  }

  /**
   * Returns to the index the columns of metrics that no host has any more. If the index is short of columns, also
   * expires metrics that have not been received for a full window; their columns are released one window later.
   * @param oldestFrame the oldest frame of this cluster whose column numbers are still in use
   * @param nextFrame see expire
   */
  freeColumns(oldestFrame: number, nextFrame: number): void {
    const { index } = this;
    for (const cells of this.#getUsedColumns()) {
      if (cells.newestFrame >= oldestFrame) continue;
      const rowsWithValue = this.#listRowsWithValue(cells);
      if (rowsWithValue.length > 0) {
        if (index.isSpaceNeeded(cells.column)) for (const row of rowsWithValue) this.#clear(cells, row, nextFrame);
        continue;
      }
      index.freeColumn(cells.column);
      this.#columns[cells.column] = createCells(index, cells.column, 0, 0);
      this.#freeColumnNumbers.add(cells.column);
    }
  }

  /** Lists the rows that have a value. */
  #listRowsWithValue(cells: Cells): number[] {
    return [...listColumnRows(cells, this.rowCount)].filter((row) => hasValue(cells, row));
  }

  #begin(frameTimeMs: number, frameNumber: number, nowMs: number): void {
    // One of several sources may lag behind, so never move the time backwards unless our clock was set back.
    if (frameTimeMs >= this.frameTimeMs || this.frameTimeMs > nowMs + FUTURE_MS_MAX) this.frameTimeMs = frameTimeMs;
    this.frameNumber = frameNumber;
    const { index } = this;
    const capacity = index.rowCapacity;
    if (capacity > this.reportedMs.length) {
      this.reportedMs = resizeArray(this.reportedMs, capacity);
      this.#firstSeenMs = resizeArray(this.#firstSeenMs, capacity);
      for (const cells of this.#getUsedColumns()) if (cells.rows === undefined) growCells(cells, capacity);
    }
    this.rowCount = index.rowCount;
    while (this.#columns.length < index.columnCount) {
      const column = this.#columns.length;
      if (!index.isUsed(column)) this.#freeColumnNumbers.add(column);
      this.#columns.push(createCells(index, column, this.#freeColumnNumbers.has(column) ? 0 : capacity, frameNumber));
    }
    for (const column of this.#freeColumnNumbers) {
      if (!index.isUsed(column)) continue;
      this.#freeColumnNumbers.delete(column);
      this.#columns[column] = createCells(index, column, capacity, frameNumber);
    }
  }

  /** Updates the host's last-seen time, and returns whether the time is new. */
  #markSeen(row: number, timeMs: number, nowMs: number): boolean {
    const host = this.index.host(row);
    if (host === undefined) return this.#reject();
    // An expired host does not return just because a source still lists it.
    if (isExpired((nowMs - timeMs) / 1_000, host.dmaxS)) return false;
    // Compare with the frame's own time, because old documents may be replayed.
    if (this.frameTimeMs - timeMs > this.#silenceMsMax) return false;
    if (this.#forgotten?.isRepeatedReport(this.index.name, host.name, timeMs) === true) return false;
    const storedMs = this.reportedMs[row] as number;
    if (timeMs <= storedMs && storedMs <= nowMs + FUTURE_MS_MAX) return false;
    if (storedMs === 0) {
      // gmond keeps listing hosts that have left.
      if (this.index.isOutOfRows && this.frameTimeMs - timeMs > BRIEF_SILENCE_MS) return false;
      this.#firstSeenMs[row] = timeMs;
    }
    this.reportedMs[row] = timeMs;
    this.#departedRows.delete(row);
    return true;
  }

  /** Applies one cell of the frame, and returns whether it was new. */
  #applyCell(frame: Frame, i: number, frameNumber: number, nowMs: number): boolean {
    const row = frame.rows[i] as number;
    const timeMs = frame.timesMs[i] as number;
    const column = frame.columns[i] as number;
    const cells = this.index.isUnchangedSince(column, frame.releases) ? this.#columns[column] : undefined;
    const futureMs = nowMs + FUTURE_MS_MAX;
    if (cells === undefined || row >= this.rowCount || !(timeMs > 0 && timeMs <= futureMs)) return this.#reject();
    const slot = cells.rows === undefined ? row : this.#getOrAddSlot(cells, row, frame.source);
    if (slot === NONE) return false;
    const storedMs = cells.timesMs[slot] as number;
    const clockWasSetBack = storedMs > futureMs;
    if (timeMs <= storedMs && !clockWasSetBack) return false;
    // If the sample is less than a second newer and there is no current value, it is probably a repeat of the sample
    // that was just cleared.
    const isCertainlyNew = frame.hasExactTimes || timeMs > storedMs + SAME_SAMPLE_MS || clockWasSetBack;
    if (!isCertainlyNew && !hasValue(cells, row)) return false;

    const raw = frame.values[i] as number;
    if (cells.kind === "number") {
      // Treat Infinity as a missing value, as number-text does.
      const value = raw - raw === 0 ? raw : Number.NaN;
      if (!isCertainlyNew && value === cells.values[slot]) return false;
      if (!this.#markSenderSeen(frame, row, timeMs, nowMs)) return false;
      cells.values[slot] = value;
      cells.decimals[slot] = frame.decimals[i] as number;
      if (Number.isNaN(value) && frame.decimals[i] !== DECIMALS_CLEARED) this.notNumbers++;
    } else {
      const text = frame.texts[raw];
      if (text === undefined) return this.#reject();
      if (!isCertainlyNew && text === cells.texts[slot]) return false;
      if (!this.#markSenderSeen(frame, row, timeMs, nowMs)) return false;
      cells.texts[slot] = text;
    }
    cells.timesMs[slot] = timeMs;
    cells.changedFrames[slot] = frameNumber;
    cells.newestFrame = frameNumber;
    return true;
  }

  /** Returns the slot of the row's cell, creating it if necessary, or NONE if there is no room. */
  #getOrAddSlot(cells: Cells, row: number, sender: string): number {
    const { rows } = cells;
    const slot = findSlot(cells, row);
    if (slot !== NONE || rows === undefined) return slot;
    if (rows.length === NARROW_COLUMN_ROWS) {
      if (!this.index.widen(cells.column, sender)) return NONE;
      widenCells(cells, createCells(this.index, cells.column, this.reportedMs.length, cells.newestFrame));
      return row;
    }
    if (rows.length === cells.timesMs.length) growCells(cells, 2 * rows.length);
    return rows.push(row) - 1;
  }

  /**
   * Updates the host's last-seen time, unless the value was sent on its behalf.
   * @returns false if the host is not part of the current state
   */
  #markSenderSeen({ fromOutside }: Frame, row: number, timeMs: number, nowMs: number): boolean {
    const storedMs = this.reportedMs[row] as number;
    if (fromOutside) return storedMs > 0;
    if (timeMs > storedMs || storedMs > nowMs + FUTURE_MS_MAX) this.#markSeen(row, timeMs, nowMs);
    return (this.reportedMs[row] as number) > 0;
  }

  #reject(): false {
    this.malformed++;
    return false;
  }

  #removeHost(row: number, nextFrame: number): void {
    this.#departedRows.set(row, this.frameNumber);
    this.reportedMs[row] = 0;
    this.#firstSeenMs[row] = 0;
    for (const cells of this.#getUsedColumns()) {
      if (hasValue(cells, row)) this.#clear(cells, row, nextFrame);
      // A "nan" that the host itself sent is also marked as cleared.
      else if (cells.kind === "number") cells.decimals[findSlot(cells, row)] = DECIMALS_CLEARED;
    }
    this.frameNumber = Math.max(this.frameNumber, nextFrame);
  }

  #clear(cells: Cells, row: number, nextFrame: number): void {
    const slot = findSlot(cells, row);
    if (cells.kind === "number") {
      cells.values[slot] = Number.NaN;
      cells.decimals[slot] = DECIMALS_CLEARED;
    } else {
      cells.texts[slot] = undefined;
    }
    cells.changedFrames[slot] = nextFrame;
    cells.newestFrame = nextFrame;
    this.frameNumber = Math.max(this.frameNumber, nextFrame);
  }

  #getExpiringColumns(): readonly Cells[] {
    const { index } = this;
    if (this.#expiringVersion === index.version) return this.#expiringColumns;
    this.#expiringColumns = this.#getUsedColumns().filter(({ column }) => {
      const metas = [index.meta(NONE, column), ...index.listMetaOverrides(column).map(([, meta]) => meta)];
      return metas.some((meta) => meta !== undefined && meta.dmaxS > 0);
    });
    this.#expiringVersion = index.version;
    return this.#expiringColumns;
  }
}

/**
 * Creates the empty cells of a column.
 * @param rowCapacity number of cells in a wide column, that is, one that many hosts have
 */
function createCells(index: ClusterIndex, column: number, rowCapacity: number, newestFrame: number): Cells {
  const { name, kind } = index.columnFacts(column);
  const isNarrow = index.isNarrow(column);
  const capacity = isNarrow ? 1 : rowCapacity;
  const common = {
    rows: isNarrow ? [] : undefined,
    column,
    name,
    newestFrame,
    timesMs: new Float64Array(capacity),
    changedFrames: new Float64Array(capacity),
  };
  return kind === "number"
    ? { ...common, kind, values: new Float64Array(capacity).fill(Number.NaN), decimals: new Uint8Array(capacity) }
    : { ...common, kind, texts: new Array<string | undefined>(capacity).fill(undefined) };
}

/**
 * Moves the cells of a narrow column into wide storage.
 * @param wide new cells for the column, with room for all rows
 */
function widenCells(cells: Cells, wide: Cells): void {
  for (const [slot, row] of (cells.rows ?? []).entries()) {
    wide.timesMs[row] = cells.timesMs[slot] as number;
    wide.changedFrames[row] = cells.changedFrames[slot] as number;
    if (cells.kind !== "number" || wide.kind !== "number") continue;
    wide.values[row] = cells.values[slot] as number;
    wide.decimals[row] = cells.decimals[slot] as number;
  }
  Object.assign(cells, wide);
}

function growCells(cells: Cells, capacity: number): void {
  cells.timesMs = resizeArray(cells.timesMs, capacity);
  cells.changedFrames = resizeArray(cells.changedFrames, capacity);
  if (cells.kind === "text") {
    while (cells.texts.length < capacity) cells.texts.push(undefined);
    return;
  }
  cells.values = resizeArray(cells.values, capacity, Number.NaN);
  cells.decimals = resizeArray(cells.decimals, capacity);
}
