import { closeSync, constants, openSync } from "node:fs";
import { RrdMachine } from "../arithmetic/machine.js";
import { PendingRows } from "../arithmetic/pending-rows.js";
import { toReading } from "../arithmetic/reading-value.js";
import { applyReadings, isOutOfRange } from "../arithmetic/readings.js";
import { RrdState } from "../arithmetic/state.js";
import { formatGauge, formatReading } from "../arithmetic/value-text.js";
import { describeSystemError } from "../file/system-error.js";
import { readAt, writeAt } from "../file/transfer.js";
import { DS_TYPES, type DsType, type RrdDefinition } from "../format/definition.js";
import type { RrdHeader } from "../format/header.js";
import { getRowOffset } from "../format/layout.js";
import { readLive, readLiveNumbers, writeLive } from "../format/live.js";
import { RrdError } from "../rrd-error.js";

/**
 * Thrown if a file was removed, or replaced by a file with different data sources or archives. Nothing was written to
 * it.
 */
export class FileReplacedError extends RrdError {}

/**
 * Bulk-updates RRD files that share a definition, writing many samples to each file at once. Each file takes one open,
 * one read, a few positioned writes and one close. The result is byte-for-byte identical to that of individual updates.
 *
 * No per-file state is cached: before each update, a single read loads the file's state and definition. Caching the 19
 * numbers in a gmetad file would take 152 bytes per file and make a spill 10% faster, but changes by another writer, or
 * a replaced file, would go unnoticed.
 */
export class RrdFleet {
  /** Number of updates that detected a write by another program. */
  externalUpdateCount = 0;

  readonly #header: RrdHeader;
  readonly #machine: RrdMachine;
  readonly #rows: PendingRows;
  readonly #hasOnlyGauges: boolean;
  /** Shared by all files, which are processed one at a time. */
  readonly #state: RrdState;
  readonly #bytes: Uint8Array;
  /**
   * Views into #bytes. One covers the definition, which only the tune command modifies, and the other covers the live
   * part.
   */
  readonly #definitionBytes: Uint8Array;
  readonly #live: Uint8Array;
  readonly #liveView: DataView;
  readonly #texts: string[];
  /**
   * Flags for opening files. O_NOATIME skips the access time update, which would cost an inode write (1 us per file),
   * but fails on files owned by other users.
   */
  #flags = constants.O_RDWR | constants.O_NOATIME;
  #descriptor = -1;
  #path = "";

  /**
   * Creates a fleet for the files that match a header.
   * @param header the header of any of the files; all files must be identical up to their live part
   * @throws RrdError if files with this definition cannot be updated
   */
  constructor(header: RrdHeader) {
    const { layout, definition } = header;
    this.#header = header;
    this.#machine = new RrdMachine(definition);
    this.#rows = new PendingRows(definition);
    this.#hasOnlyGauges = definition.dataSources.every(({ type }) => type === "GAUGE");
    this.#state = new RrdState(layout.dsCount, layout.rraCount);
    this.#bytes = new Uint8Array(layout.liveOffset + layout.liveBytes);
    this.#definitionBytes = this.#bytes.subarray(0, layout.liveOffset);
    this.#live = this.#bytes.subarray(layout.liveOffset);
    this.#liveView = new DataView(this.#live.buffer, this.#live.byteOffset, this.#live.byteLength);
    this.#texts = new Array<string>(layout.dsCount).fill("U");
  }

  get definition(): RrdDefinition {
    return this.#header.definition;
  }

  /** Unix time, in seconds, of the latest update in the most recently processed file. */
  get lastUpdateS(): number {
    return this.#state.lastUpS;
  }

  /** Whether a file with this header has the fleet's definition. */
  matchesHeader(header: RrdHeader): boolean {
    return Buffer.compare(this.#header.bytes, header.bytes) === 0;
  }

  /**
   * Updates a file with samples in chronological order. Samples that are not newer than the file's last update are
   * skipped. Counters are rounded to integers, and NaN means unknown.
   * @param knownS time of the last known update; a mismatch means that the file has another writer
   * @param timesS Unix times in whole seconds
   * @param values in row-major order, one column per data source
   * @param count number of samples to use
   * @returns the number of samples written
   * @throws FileReplacedError; or RrdError, in which case the file is either unchanged or has the new rows without the
   *   new state, and it is safe to retry
   */
  updateMany(
    path: string,
    knownS: number,
    timesS: ArrayLike<number>,
    values: ArrayLike<number>,
    count = timesS.length,
  ): number {
    this.#path = path;
    this.#descriptor = this.#open(path);
    try {
      this.#load(knownS);
      const applied = this.#hasOnlyGauges
        ? this.#applyGauges(timesS, values, count)
        : this.#applyAsText(timesS, values, count);
      if (applied > 0) this.#write();
      return applied;
    } finally {
      this.#rows.clear();
      closeSync(this.#descriptor);
    }
  }

  #open(path: string): number {
    try {
      return openSync(path, this.#flags);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EPERM" && this.#flags !== constants.O_RDWR) {
        this.#flags = constants.O_RDWR;
        return this.#open(path);
      }
      const message = `opening '${path}': ${describeSystemError(error)}`;
      throw code === "ENOENT"
        ? new FileReplacedError(message, { cause: error })
        : new RrdError(message, { cause: error });
    }
  }

  /** Reads the state, because the file may have been changed or replaced since the last update. */
  #load(knownS: number): void {
    const { bytes, layout } = this.#header;
    if (readAt(this.#descriptor, this.#bytes, 0, `'${this.#path}'`) < this.#bytes.length) {
      throw new RrdError(`'${this.#path}' is too small (should be ${layout.fileBytes} bytes)`);
    }
    if (Buffer.compare(this.#definitionBytes, bytes) !== 0) {
      throw new FileReplacedError(`'${this.#path}' now has different data sources or archives`);
    }
    if (this.#hasOnlyGauges) readLiveNumbers(layout, this.#liveView, this.#state);
    else readLive(layout, this.#live, this.#liveView, this.#state);
    for (let rra = 0; rra < layout.rraCount; rra++) {
      const row = this.#state.curRow[rra] as number;
      const rowCount = this.definition.archives[rra]?.rowCount as number;
      if (row >= rowCount)
        throw new RrdError(`'${this.#path}' is damaged: archive ${rra} is at row ${row} of ${rowCount}`);
    }
    if (this.#state.lastUpS !== knownS) this.externalUpdateCount++;
  }

  /**
   * Applies samples to a file that contains only gauges. This is on the hot path, so only the last reading is converted
   * to a string.
   */
  #applyGauges(timesS: ArrayLike<number>, values: ArrayLike<number>, count: number): number {
    const machine = this.#machine;
    const state = this.#state;
    const { dsCount, amounts, heartbeatsS, mins, maxs } = machine;
    let applied = 0;
    let last = -1;
    for (let i = 0; i < count; i++) {
      const timeS = timesS[i] as number;
      if (!(timeS > state.lastUpS)) continue;
      const intervalS = machine.intervalS(state, timeS, 0);
      for (let ds = 0; ds < dsCount; ds++) {
        const rate = toReading(values[i * dsCount + ds] as number);
        amounts[ds] =
          (heartbeatsS[ds] as number) < intervalS || isOutOfRange(rate, mins[ds] as number, maxs[ds] as number)
            ? Number.NaN
            : rate * intervalS;
      }
      machine.advance(state, timeS, 0, this.#rows);
      applied++;
      last = i;
    }
    for (let ds = 0; ds < dsCount && last >= 0; ds++)
      state.lastDs[ds] = formatGauge(values[last * dsCount + ds] as number);
    return applied;
  }

  /** Applies samples to data sources of any type by converting the values to strings. */
  #applyAsText(timesS: ArrayLike<number>, values: ArrayLike<number>, count: number): number {
    const { dsCount, types } = this.#machine;
    let applied = 0;
    for (let i = 0; i < count; i++) {
      const timeS = timesS[i] as number;
      if (!(timeS > this.#state.lastUpS)) continue;
      for (let ds = 0; ds < dsCount; ds++) {
        this.#texts[ds] = formatReading(values[i * dsCount + ds] as number, DS_TYPES[types[ds] as number] as DsType);
      }
      applyReadings(this.#machine, this.#state, this.#texts, this.#machine.intervalS(this.#state, timeS, 0));
      this.#machine.advance(this.#state, timeS, 0, this.#rows);
      applied++;
    }
    return applied;
  }

  /** Writes the rows first, then the state that refers to them; see README.md. */
  #write(): void {
    const { layout } = this.#header;
    this.#rows.drain(this.#writeRows);
    writeLive(layout, this.#state, this.#live, this.#liveView);
    writeAt(this.#descriptor, this.#live, layout.liveOffset, `'${this.#path}'`);
  }

  readonly #writeRows = (rra: number, row: number, bytes: Uint8Array): void =>
    writeAt(this.#descriptor, bytes, getRowOffset(this.#header.layout, rra, row), `'${this.#path}'`);
}
