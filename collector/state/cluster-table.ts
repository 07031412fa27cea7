/**
 * The current state of one cluster: a metric is a column, a host is a row, a cell is the newest sample with its time. Decides
 * which cells of a frame are changes.
 *
 * A host that leaves keeps its row for a while, with `reportedMs` 0 and no values: the window still has its history by row, and
 * sources may still list it. The times of its cells are kept, so that a source that repeats an old sample does not bring it
 * back. Their decimals are DECIMALS_CLEARED, to distinguish them from a NaN that somebody sent.
 */
import { type ClusterIndex, FEW_ROWS, NONE } from "../../core/model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  DECIMALS_CLEARED,
  hasValue,
  type NumberColumn,
  rowsOf,
  slotOf,
  type TextColumn,
} from "../../core/model/hosts/columns.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { isExpired } from "../../core/model/hosts/liveness.js";
import { resized } from "../../core/model/util/resized.js";
import type { ForgottenHosts } from "./forgotten-hosts.js";
import type { FrameChanges } from "./frame-changes.js";

/** XML has ages in whole seconds: the same sample may seem up to this much newer when it is read again. */
const SAME_SAMPLE_MS = 1_000;

/**
 * Times further ahead of our clock are invalid, because sources convert theirs to our clock. If a stored time is further ahead,
 * our clock has been set back since.
 */
const FUTURE_MS_MAX = 60_000;

/** Shorter silences may be restarts. */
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

export class ClusterTable implements ClusterView, FrameChanges {
  readonly index: ClusterIndex;
  rowCount = 0;
  /** As long as the index has room for rows, like each column that many hosts have. */
  reportedMs = new Float64Array(0);
  /** By row: when the host was first seen; 0 if it was restored from the log, because it may be older. */
  #firstSeenMs = new Float64Array(0);
  frameTimeMs = 0;
  frameNumber = 0;

  /** See FrameChanges; for the last frame applied. */
  newCells = new Uint32Array(1024);
  newCount = 0;
  newSeen = new Uint32Array(64);
  newSeenCount = 0;
  /** Skipped cells and last-seen times, because their row, column or time is impossible. */
  malformed = 0;
  /** Changes of numeric metrics that were not finite numbers, see Frame.values. */
  notNumbers = 0;

  readonly #columns: Cells[] = [];
  /** Rows of hosts that left: number of the newest frame at that time. */
  readonly #left = new Map<number, number>();
  /** Metrics with a DMAX on some host, as of this version of the index. */
  #expiring: Cells[] = [];
  #expiringVersion = -1;

  /** Columns that had no metric in the last frame, and therefore have no cells. */
  readonly #free = new Set<number>();

  readonly #silenceMsMax: number;
  readonly #forgotten: Pick<ForgottenHosts, "covers"> | undefined;

  /**
   * @param silenceMsMax a host that has been silent for longer is not added, even if a source keeps listing it
   * @param forgotten hosts that are not added until they report again
   */
  constructor(
    index: ClusterIndex,
    silenceMsMax = Number.POSITIVE_INFINITY,
    forgotten?: Pick<ForgottenHosts, "covers">,
  ) {
    this.index = index;
    this.#silenceMsMax = silenceMsMax;
    this.#forgotten = forgotten;
  }

  columns(): Iterable<Column> {
    return this.#used();
  }

  column(column: number): Column | undefined {
    return this.#free.has(column) ? undefined : this.#columns[column];
  }

  #used(): readonly Cells[] {
    return this.#free.size === 0 ? this.#columns : this.#columns.filter(({ column }) => !this.#free.has(column));
  }

  /**
   * Applies what is new in a frame and ignores the rest. A cell is new if its time is more than a second later than the current
   * one, or later at all with a different value.
   *
   * @param nowMs our clock, epoch ms
   * @returns the number of new cells; newCells and newSeen have their indexes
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
      else if (this.#see(row, timeMs, nowMs)) this.newSeen[this.newSeenCount++] = i;
    }
    if (this.newCells.length < frame.count) this.newCells = new Uint32Array(frame.rows.length);
    this.newCount = 0;
    for (let i = 0; i < frame.count; i++) {
      if (this.#take(frame, i, frameNumber, nowMs)) this.newCells[this.newCount++] = i;
    }
    return this.newCount;
  }

  /** Applies a frame from the log, which contains only what was new. */
  replay(frame: Frame, frameNumber: number): void {
    this.restore(frame, frameNumber);
    if (frame.fromOutside) return;
    for (let i = 0; i < frame.count; i++) {
      const row = frame.rows[i] as number;
      const timeMs = frame.timesMs[i] as number;
      if (row < this.rowCount && timeMs > (this.reportedMs[row] as number)) this.reportedMs[row] = timeMs;
    }
  }

  /** Restores a part of the current state: last-seen times (0 for hosts that left) and cells, NaN for one without a value. */
  restore(frame: Frame, frameNumber: number): void {
    this.#begin(frame.timeMs, frameNumber, frame.timeMs);
    for (let i = 0; i < frame.seenCount; i++) {
      const row = frame.seenRows[i] as number;
      if (row < this.rowCount) this.reportedMs[row] = frame.seenTimesMs[i] as number;
    }
    for (let i = 0; i < frame.count; i++) {
      const row = frame.rows[i] as number;
      const cells = this.#columns[frame.columns[i] as number];
      const slot = cells === undefined || row >= this.rowCount ? NONE : this.#slotFor(cells, row, "");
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

  /** Call this after a replay, to recognize hosts that had already left. */
  restoreGone(): void {
    for (let row = 0; row < this.rowCount; row++) {
      if (this.reportedMs[row] === 0 && this.index.host(row) !== undefined) this.#leave(row, this.frameNumber);
    }
  }

  /**
   * Removes hosts that have been silent for longer than their DMAX, or that were last seen before `forgetBeforeMs` (epoch ms),
   * and clears values older than their metric's DMAX. DMAX 0 means never. If there is no room for new hosts, this also removes
   * hosts that have been silent for longer than they were ever seen: their names may be made up.
   * @param nextFrame number of the next frame of any cluster, so that readers with the newest frame notice the change
   * @returns names of the hosts that left
   */
  expire(nowMs: number, nextFrame: number, forgetBeforeMs = Number.NEGATIVE_INFINITY): string[] {
    const left: string[] = [];
    for (let row = 0; row < this.rowCount; row++) {
      const host = this.index.host(row);
      if (host === undefined || this.#left.has(row)) continue;
      // Our clock was set back since: the silence counts from now on.
      if ((this.reportedMs[row] as number) > nowMs + FUTURE_MS_MAX) this.reportedMs[row] = nowMs;
      const reportedMs = this.reportedMs[row] as number;
      const isOver =
        reportedMs < forgetBeforeMs || isExpired((nowMs - reportedMs) / 1_000, host.dmaxS) || this.#wasBrief(row);
      if (reportedMs > 0 && !isOver) continue;
      // Hosts that were listed but never seen also free their rows, but nobody needs to know.
      if (reportedMs > 0) left.push(host.name);
      this.#leave(row, nextFrame);
    }
    for (const cells of this.#expiringColumns()) {
      for (const row of this.#heldRows(cells)) {
        const timeMs = cells.timesMs[slotOf(cells, row)] as number;
        const dmaxS = this.index.meta(row, cells.column)?.dmaxS ?? 0;
        if (isExpired((nowMs - timeMs) / 1_000, dmaxS)) this.#clear(cells, row, nextFrame);
      }
    }
    return left;
  }

  #wasBrief(row: number): boolean {
    const [firstMs, lastMs] = [this.#firstSeenMs[row] as number, this.reportedMs[row] as number];
    return (
      this.index.lacksRows && firstMs > 0 && this.frameTimeMs - lastMs > Math.max(BRIEF_SILENCE_MS, lastMs - firstMs)
    );
  }

  /**
   * Removes all hosts, because no source reports the cluster any more.
   * @param nextFrame as for expire
   * @returns names of the hosts that left now
   */
  leave(nextFrame: number): string[] {
    const left: string[] = [];
    for (let row = 0; row < this.rowCount; row++) {
      const host = this.index.host(row);
      if (host === undefined || this.#left.has(row)) continue;
      if ((this.reportedMs[row] as number) > 0) left.push(host.name);
      this.#leave(row, nextFrame);
    }
    return left;
  }

  /**
   * Removes these hosts.
   * @param nextFrame as for expire
   * @returns their names
   */
  forget(rows: readonly number[], nextFrame: number): string[] {
    for (const row of rows) this.#leave(row, nextFrame);
    return rows.map((row) => this.index.host(row)?.name ?? "");
  }

  /** No host is part of the current state. */
  get isSilent(): boolean {
    return this.reportedMs.every((timeMs) => timeMs === 0);
  }

  /** No row belongs to a host, not even to one that has left. */
  get isEmpty(): boolean {
    for (let row = 0; row < this.index.rowCount; row++) {
      if (this.index.host(row) !== undefined) return false;
    }
    return true;
  }

  /**
   * Returns the rows of hosts that left to the index.
   * @param oldestFrame oldest frame of this cluster that is still in use with its row numbers
   */
  freeGone(oldestFrame: number): void {
    for (const [row, lastFrame] of this.#left) {
      if (lastFrame >= oldestFrame) continue;
      this.#left.delete(row);
      // changedFrames stays: the same host may return to its row before readers know that its values are gone.
      for (const cells of this.#columns) cells.timesMs[slotOf(cells, row)] = 0;
      this.index.freeRow(row);
    }
  }

  /**
   * Returns columns of metrics that no host has any more to the index. If room is needed, metrics that nobody has sent for the
   * length of the window lose their last values, as if these had expired, and their columns are returned a window later.
   * @param oldestFrame oldest frame of this cluster that is still in use with its column numbers
   * @param nextFrame as for expire
   */
  freeColumns(oldestFrame: number, nextFrame: number): void {
    const { index } = this;
    for (const cells of this.#used()) {
      if (cells.newestFrame >= oldestFrame) continue;
      const held = this.#heldRows(cells);
      if (held.length > 0) {
        if (index.isWanted(cells.column)) for (const row of held) this.#clear(cells, row, nextFrame);
        continue;
      }
      index.freeColumn(cells.column);
      this.#columns[cells.column] = newCells(index, cells.column, 0, 0);
      this.#free.add(cells.column);
    }
  }

  /** Rows with a value. */
  #heldRows(cells: Cells): number[] {
    return [...rowsOf(cells, this.rowCount)].filter((row) => hasValue(cells, row));
  }

  #begin(frameTimeMs: number, frameNumber: number, nowMs: number): void {
    // One of several sources may lag behind, so the time never goes back, unless our clock was set back.
    if (frameTimeMs >= this.frameTimeMs || this.frameTimeMs > nowMs + FUTURE_MS_MAX) this.frameTimeMs = frameTimeMs;
    this.frameNumber = frameNumber;
    const { index } = this;
    const capacity = index.rowCapacity;
    if (capacity > this.reportedMs.length) {
      this.reportedMs = resized(this.reportedMs, capacity);
      this.#firstSeenMs = resized(this.#firstSeenMs, capacity);
      for (const cells of this.#used()) if (cells.rows === undefined) growCells(cells, capacity);
    }
    this.rowCount = index.rowCount;
    while (this.#columns.length < index.columnCount) {
      const column = this.#columns.length;
      if (!index.isUsed(column)) this.#free.add(column);
      this.#columns.push(newCells(index, column, this.#free.has(column) ? 0 : capacity, frameNumber));
    }
    for (const column of this.#free) {
      if (!index.isUsed(column)) continue;
      this.#free.delete(column);
      this.#columns[column] = newCells(index, column, capacity, frameNumber);
    }
  }

  /** @returns whether this was new */
  #see(row: number, timeMs: number, nowMs: number): boolean {
    const host = this.index.host(row);
    if (host === undefined) return this.#reject();
    // An expired host does not return just because a source still lists it.
    if (isExpired((nowMs - timeMs) / 1_000, host.dmaxS)) return false;
    // Relative to the frame's own time, because old documents may be replayed.
    if (this.frameTimeMs - timeMs > this.#silenceMsMax) return false;
    if (this.#forgotten?.covers(this.index.name, host.name, timeMs) === true) return false;
    const heldMs = this.reportedMs[row] as number;
    if (timeMs <= heldMs && heldMs <= nowMs + FUTURE_MS_MAX) return false;
    if (heldMs === 0) {
      // gmond keeps listing hosts that have left.
      if (this.index.lacksRows && this.frameTimeMs - timeMs > BRIEF_SILENCE_MS) return false;
      this.#firstSeenMs[row] = timeMs;
    }
    this.reportedMs[row] = timeMs;
    this.#left.delete(row);
    return true;
  }

  /** @returns whether the cell was new */
  #take(frame: Frame, i: number, frameNumber: number, nowMs: number): boolean {
    const row = frame.rows[i] as number;
    const timeMs = frame.timesMs[i] as number;
    const column = frame.columns[i] as number;
    const cells = this.index.isSince(column, frame.releases) ? this.#columns[column] : undefined;
    const futureMs = nowMs + FUTURE_MS_MAX;
    if (cells === undefined || row >= this.rowCount || !(timeMs > 0 && timeMs <= futureMs)) return this.#reject();
    const slot = cells.rows === undefined ? row : this.#slotFor(cells, row, frame.source);
    if (slot === NONE) return false;
    const heldMs = cells.timesMs[slot] as number;
    const clockWasSetBack = heldMs > futureMs;
    if (timeMs <= heldMs && !clockWasSetBack) return false;
    // Less than a second later, and without a current value, it is probably the sample that was just cleared, read again.
    const surelyNew = frame.hasExactTimes || timeMs > heldMs + SAME_SAMPLE_MS || clockWasSetBack;
    if (!surelyNew && !hasValue(cells, row)) return false;

    const raw = frame.values[i] as number;
    if (cells.kind === "number") {
      // Infinity is not a value, as in number-text.
      const value = raw - raw === 0 ? raw : Number.NaN;
      if (!surelyNew && value === cells.values[slot]) return false;
      if (!this.#seenBy(frame, row, timeMs, nowMs)) return false;
      cells.values[slot] = value;
      cells.decimals[slot] = frame.decimals[i] as number;
      if (Number.isNaN(value) && frame.decimals[i] !== DECIMALS_CLEARED) this.notNumbers++;
    } else {
      const text = frame.texts[raw];
      if (text === undefined) return this.#reject();
      if (!surelyNew && text === cells.texts[slot]) return false;
      if (!this.#seenBy(frame, row, timeMs, nowMs)) return false;
      cells.texts[slot] = text;
    }
    cells.timesMs[slot] = timeMs;
    cells.changedFrames[slot] = frameNumber;
    cells.newestFrame = frameNumber;
    return true;
  }

  /** @returns the slot of the row's cell, created if necessary; NONE if there is no room */
  #slotFor(cells: Cells, row: number, sender: string): number {
    const { rows } = cells;
    const slot = slotOf(cells, row);
    if (slot !== NONE || rows === undefined) return slot;
    if (rows.length === FEW_ROWS) {
      if (!this.index.widen(cells.column, sender)) return NONE;
      widenCells(cells, newCells(this.index, cells.column, this.reportedMs.length, cells.newestFrame));
      return row;
    }
    if (rows.length === cells.timesMs.length) growCells(cells, 2 * rows.length);
    return rows.push(row) - 1;
  }

  /** If the host sent the value itself, it was seen. @returns false if the host is not part of the current state */
  #seenBy({ fromOutside }: Frame, row: number, timeMs: number, nowMs: number): boolean {
    const heldMs = this.reportedMs[row] as number;
    if (fromOutside) return heldMs > 0;
    if (timeMs > heldMs || heldMs > nowMs + FUTURE_MS_MAX) this.#see(row, timeMs, nowMs);
    return (this.reportedMs[row] as number) > 0;
  }

  #reject(): false {
    this.malformed++;
    return false;
  }

  #leave(row: number, nextFrame: number): void {
    this.#left.set(row, this.frameNumber);
    this.reportedMs[row] = 0;
    this.#firstSeenMs[row] = 0;
    for (const cells of this.#used()) {
      if (hasValue(cells, row)) this.#clear(cells, row, nextFrame);
      // Also marks a "nan" that the host sent itself as cleared.
      else if (cells.kind === "number") cells.decimals[slotOf(cells, row)] = DECIMALS_CLEARED;
    }
    this.frameNumber = Math.max(this.frameNumber, nextFrame);
  }

  #clear(cells: Cells, row: number, nextFrame: number): void {
    const slot = slotOf(cells, row);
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

  #expiringColumns(): readonly Cells[] {
    const { index } = this;
    if (this.#expiringVersion === index.version) return this.#expiring;
    this.#expiring = this.#used().filter(({ column }) => {
      const metas = [index.meta(NONE, column), ...index.ownMetas(column).map(([, meta]) => meta)];
      return metas.some((meta) => meta !== undefined && meta.dmaxS > 0);
    });
    this.#expiringVersion = index.version;
    return this.#expiring;
  }
}

/** @param rowCapacity number of cells in a column that many hosts have */
function newCells(index: ClusterIndex, column: number, rowCapacity: number, newestFrame: number): Cells {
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

/** @param wide new cells of the column, with room for all rows */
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
  cells.timesMs = resized(cells.timesMs, capacity);
  cells.changedFrames = resized(cells.changedFrames, capacity);
  if (cells.kind === "text") {
    while (cells.texts.length < capacity) cells.texts.push(undefined);
    return;
  }
  cells.values = resized(cells.values, capacity, Number.NaN);
  cells.decimals = resized(cells.decimals, capacity);
}
