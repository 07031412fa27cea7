import { existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import {
  createRrdFile,
  FileReplacedError,
  getLastReading,
  getLastUpdateS,
  type RandomInteger,
  type RrdDefinition,
  RrdError,
  type RrdFile,
  RrdFleet,
  readLiveView,
  withRrdFile,
} from "rrd-ts";
import { createReadableDirectory } from "./create-directory.js";

/** A queue that receives updates in place of direct file writes. In practice, this is rrdcached. */
export interface UpdateQueue {
  /**
   * Queues updates for a file.
   * @param rows values in row-major order, one for each data source of the definition
   */
  add(path: string, definition: RrdDefinition, timesS: ArrayLike<number>, rows: ArrayLike<number>): void;
}

/** The last reading of a file, if it is a number. */
export interface LastReading {
  readonly timeS: number;
  readonly value: number;
}

interface FileState {
  readonly fleet: number;
  readonly lastS: number;
  readonly last: LastReading | undefined;
}

/**
 * Checks whether another file may be created. Anyone who can report hosts and metrics can cause new 630 kB files to be
 * created.
 * @param totalBytes total size of the files in the set
 * @returns the reason why no more files can be created, or "" if there is room
 */
export type SpaceCheck = (totalBytes: number) => string;

/**
 * The set of RRD files being updated. Each file is identified by a number, and files with the same definition share an
 * RrdFleet. Existing files are updated in place, regardless of who created them.
 *
 * Each file's directory, name, fleet and last update time are stored in parallel arrays, because 10,000 hosts have
 * 350,000 files. Paths are built on demand.
 */
export class FileSet {
  readonly #random: RandomInteger;
  readonly #queue: UpdateQueue | undefined;
  readonly #fleets: RrdFleet[] = [];
  readonly #checkSpace: SpaceCheck;
  #totalBytes = 0;
  /** Parallel arrays indexed by file number. Many files share the same directory and name strings. */
  readonly #directories: string[] = [];
  readonly #names: string[] = [];
  readonly #fleetIndexes: number[] = [];
  /** Time of the last known update, or of the last update sent to the queue, as Unix time in seconds. */
  readonly #lastS: number[] = [];

  /**
   * Creates an empty set.
   * @param queue receives all updates; files are still created here, as gmetad does
   */
  constructor(random: RandomInteger, queue?: UpdateQueue, checkSpace: SpaceCheck = () => "") {
    this.#random = random;
    this.#checkSpace = checkSpace;
    this.#queue = queue;
  }

  get count(): number {
    return this.#names.length;
  }

  /** Number of updates that detected a write by another program. */
  get externalUpdateCount(): number {
    return this.#fleets.reduce((sum, fleet) => sum + fleet.externalUpdateCount, 0);
  }

  path(number: number): string {
    return `${this.#directories[number]}${this.#names[number]}`;
  }

  definition(number: number): RrdDefinition {
    return this.#getFleet(number).definition;
  }

  /** Returns the time of the file's last known update; older samples are skipped. */
  getLastUpdateS(number: number): number {
    return this.#lastS[number] as number;
  }

  /**
   * Adds a file to the set, creating it if needed, and returns its number and last reading.
   * @param folder ends with a slash
   * @param name file name or path within the directory
   * @param makeDefinition called if the file does not exist
   * @param firstS time of the first update; a new file begins one step earlier, so that its first row is known
   * @throws RrdError
   */
  open(
    folder: string,
    name: string,
    makeDefinition: () => RrdDefinition,
    firstS: number,
  ): { number: number; last: LastReading | undefined } {
    const { fleet, lastS, last } = this.#loadOrCreate(`${folder}${name}`, makeDefinition, firstS);
    const number = this.#names.push(name) - 1;
    this.#directories.push(folder);
    this.#fleetIndexes.push(fleet);
    this.#lastS.push(lastS);
    return { number, last };
  }

  /**
   * Writes updates to a file. A removed file is recreated, as in gmetad, and a replaced file is updated from its new
   * state.
   * @param timesS strictly increasing
   * @param values in row-major order, `width` per row; extra data sources are set to unknown, and extra values are
   *   ignored
   * @param count number of rows to write
   * @param makeDefinition called if the file was removed
   * @throws RrdError
   */
  update(
    number: number,
    timesS: Float64Array,
    values: Float64Array,
    width: number,
    count: number,
    makeDefinition = () => this.definition(number),
  ): void {
    if (count === 0) return;
    try {
      this.#update(number, timesS, values, width, count);
    } catch (error) {
      if (!(error instanceof FileReplacedError)) throw error;
      const { fleet, lastS } = this.#loadOrCreate(this.path(number), makeDefinition, timesS[0] as number);
      this.#fleetIndexes[number] = fleet;
      this.#lastS[number] = lastS;
      this.#update(number, timesS, values, width, count);
    }
  }

  #update(number: number, timesS: Float64Array, values: Float64Array, width: number, count: number): void {
    const fleet = this.#getFleet(number);
    const knownS = this.#lastS[number] as number;
    const rows = fitToWidth(values, width, fleet.definition.dataSources.length, count);
    if (this.#queue === undefined) {
      fleet.updateMany(this.path(number), knownS, timesS, rows, count);
      // The time is updated last, so that a failed write leaves it unchanged.
      this.#lastS[number] = fleet.lastUpdateS;
    } else {
      this.#queue.add(this.path(number), fleet.definition, timesS.subarray(0, count), rows);
      this.#lastS[number] = Math.max(knownS, timesS[count - 1] as number);
    }
  }

  #getFleet(number: number): RrdFleet {
    return this.#fleets[this.#fleetIndexes[number] as number] as RrdFleet;
  }

  /** Reads the state of a file, first creating it if it does not exist. */
  #loadOrCreate(path: string, makeDefinition: () => RrdDefinition, firstS: number): FileState {
    if (!existsSync(path)) this.#create(path, makeDefinition(), firstS);
    this.#totalBytes += statSync(path).size;
    return withRrdFile(path, "r", path, (file) => this.#readState(file));
  }

  #readState(file: RrdFile): FileState {
    const { header } = file;
    let fleet = this.#fleets.findIndex((candidate) => candidate.matchesHeader(header));
    if (fleet < 0) fleet = this.#fleets.push(new RrdFleet(header)) - 1;
    const live = readLiveView(file);
    const timeS = getLastUpdateS(live);
    const value = Number.parseFloat(getLastReading(live, 0));
    return { fleet, lastS: timeS, last: Number.isNaN(value) ? undefined : { timeS, value } };
  }

  #create(path: string, definition: RrdDefinition, firstS: number): void {
    const folder = dirname(path);
    if (!existsSync(folder)) createReadableDirectory(folder);
    const problem = this.#checkSpace(this.#totalBytes);
    if (problem !== "") throw new RrdError(problem);
    createRrdFile(path, definition, firstS - definition.stepS, this.#random);
  }
}

function fitToWidth(values: Float64Array, width: number, targetWidth: number, count: number): Float64Array {
  if (width === targetWidth) return values;
  const rows = new Float64Array(count * targetWidth).fill(Number.NaN);
  for (let i = 0; i < count; i++) {
    for (let ds = 0; ds < Math.min(width, targetWidth); ds++)
      rows[i * targetWidth + ds] = values[i * width + ds] as number;
  }
  return rows;
}
