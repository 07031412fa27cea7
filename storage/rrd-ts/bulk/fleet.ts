/**
 * Updates many RRD files that have the same definition, each with many samples at once. A file needs one open, one read, a few
 * positioned writes and one close. The result is the same as after single updates, byte by byte.
 *
 * Nothing is kept in memory for each file: before each update, its state is read together with its definition, in one read.
 * Keeping the 19 numbers of gmetad's files would take 152 bytes for each and save a tenth of a spill, but changes by another
 * writer, or a replaced file, would not be noticed.
 */
import { closeSync, constants, openSync } from "node:fs";
import { RrdMachine } from "../arithmetic/machine.js";
import { PendingRows } from "../arithmetic/pending-rows.js";
import { readingOf } from "../arithmetic/reading-value.js";
import { isOutside, takeReadings } from "../arithmetic/readings.js";
import { RrdState } from "../arithmetic/state.js";
import { gaugeText, readingText } from "../arithmetic/value-text.js";
import { systemFault } from "../file/system-error.js";
import { readAt, writeAt } from "../file/transfer.js";
import { DS_TYPES, type DsType, type RrdDefinition } from "../format/definition.js";
import type { RrdHeader } from "../format/header.js";
import { rowOffset } from "../format/layout.js";
import { readLive, readLiveNumbers, writeLive } from "../format/live.js";
import { RrdError } from "../rrd-error.js";

/** The file was removed, or replaced by one with other data sources or archives. It was not changed. */
export class ReplacedError extends RrdError {}

export class RrdFleet {
  /** Number of updates that found a file changed by another program. */
  externalUpdateCount = 0;

  readonly #header: RrdHeader;
  readonly #machine: RrdMachine;
  readonly #rows: PendingRows;
  readonly #isGauges: boolean;
  /** Shared by all files, which are processed one at a time. */
  readonly #state: RrdState;
  readonly #bytes: Uint8Array;
  /** Parts of #bytes: the definition, which only tune changes, and the live part. */
  readonly #definitionBytes: Uint8Array;
  readonly #live: Uint8Array;
  readonly #liveView: DataView;
  readonly #texts: string[];
  /** Does not update the access time, which would cost a write of the inode, 1 us per file. Fails for other users' files. */
  #flags = constants.O_RDWR | constants.O_NOATIME;
  #descriptor = -1;
  #path = "";

  /**
   * @param header of any file; all files must have the same bytes before their live part
   * @throws RrdError if such files can only be read
   */
  constructor(header: RrdHeader) {
    const { layout, definition } = header;
    this.#header = header;
    this.#machine = new RrdMachine(definition);
    this.#rows = new PendingRows(definition);
    this.#isGauges = definition.dataSources.every(({ type }) => type === "GAUGE");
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

  /** Time of the newest update in the file that was updated last, seconds since 1970. */
  get lastUpdateS(): number {
    return this.#state.lastUpS;
  }

  /** Whether a file with this header has the fleet's definition. */
  hasDefinitionOf(header: RrdHeader): boolean {
    return Buffer.compare(this.#header.bytes, header.bytes) === 0;
  }

  /**
   * Updates a file with samples in order of time. Samples that are not newer than the file are skipped. Counters are rounded to
   * whole numbers, and NaN is unknown.
   * @param knownS time of the last known update; if the file has another one, it has another writer
   * @param timesS whole seconds since 1970
   * @param values row by row, one for each data source
   * @param count number of samples to use
   * @returns the number of samples written
   * @throws ReplacedError; RrdError if the file is unchanged, or has the new rows but not its new state; repeating the call
   *   is safe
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
      const taken = this.#isGauges ? this.#takeGauges(timesS, values, count) : this.#takeTexts(timesS, values, count);
      if (taken > 0) this.#write();
      return taken;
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
      const message = `opening '${path}': ${systemFault(error)}`;
      throw code === "ENOENT" ? new ReplacedError(message, { cause: error }) : new RrdError(message, { cause: error });
    }
  }

  /** Reads the state, because the file may have been changed or replaced since the last update. */
  #load(knownS: number): void {
    const { bytes, layout } = this.#header;
    if (readAt(this.#descriptor, this.#bytes, 0, `'${this.#path}'`) < this.#bytes.length) {
      throw new RrdError(`'${this.#path}' is too small (should be ${layout.fileBytes} bytes)`);
    }
    if (Buffer.compare(this.#definitionBytes, bytes) !== 0) {
      throw new ReplacedError(`'${this.#path}' has got other data sources or archives`);
    }
    if (this.#isGauges) readLiveNumbers(layout, this.#liveView, this.#state);
    else readLive(layout, this.#live, this.#liveView, this.#state);
    for (let rra = 0; rra < layout.rraCount; rra++) {
      const row = this.#state.curRow[rra] as number;
      const rowCount = this.definition.archives[rra]?.rowCount as number;
      if (row >= rowCount)
        throw new RrdError(`'${this.#path}' is damaged: archive ${rra} is at row ${row} of ${rowCount}`);
    }
    if (this.#state.lastUpS !== knownS) this.externalUpdateCount++;
  }

  /** Hot: creates no text except that of the last reading. */
  #takeGauges(timesS: ArrayLike<number>, values: ArrayLike<number>, count: number): number {
    const machine = this.#machine;
    const state = this.#state;
    const { dsCount, amounts, heartbeatsS, mins, maxs } = machine;
    let taken = 0;
    let last = -1;
    for (let i = 0; i < count; i++) {
      const timeS = timesS[i] as number;
      if (!(timeS > state.lastUpS)) continue;
      const intervalS = machine.intervalS(state, timeS, 0);
      for (let ds = 0; ds < dsCount; ds++) {
        const rate = readingOf(values[i * dsCount + ds] as number);
        amounts[ds] =
          (heartbeatsS[ds] as number) < intervalS || isOutside(rate, mins[ds] as number, maxs[ds] as number)
            ? Number.NaN
            : rate * intervalS;
      }
      machine.advance(state, timeS, 0, this.#rows);
      taken++;
      last = i;
    }
    for (let ds = 0; ds < dsCount && last >= 0; ds++)
      state.lastDs[ds] = gaugeText(values[last * dsCount + ds] as number);
    return taken;
  }

  /** Supports all types of sources, by converting values to text. */
  #takeTexts(timesS: ArrayLike<number>, values: ArrayLike<number>, count: number): number {
    const { dsCount, types } = this.#machine;
    let taken = 0;
    for (let i = 0; i < count; i++) {
      const timeS = timesS[i] as number;
      if (!(timeS > this.#state.lastUpS)) continue;
      for (let ds = 0; ds < dsCount; ds++) {
        this.#texts[ds] = readingText(values[i * dsCount + ds] as number, DS_TYPES[types[ds] as number] as DsType);
      }
      takeReadings(this.#machine, this.#state, this.#texts, this.#machine.intervalS(this.#state, timeS, 0));
      this.#machine.advance(this.#state, timeS, 0, this.#rows);
      taken++;
    }
    return taken;
  }

  /** Writes the rows first, then the state that refers to them; see README.md. */
  #write(): void {
    const { layout } = this.#header;
    this.#rows.drain(this.#writeRows);
    writeLive(layout, this.#state, this.#live, this.#liveView);
    writeAt(this.#descriptor, this.#live, layout.liveOffset, `'${this.#path}'`);
  }

  readonly #writeRows = (rra: number, row: number, bytes: Uint8Array): void =>
    writeAt(this.#descriptor, bytes, rowOffset(this.#header.layout, rra, row), `'${this.#path}'`);
}
