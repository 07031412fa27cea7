import { join, sep } from "node:path";
import type { RoundRobinArchive, RrdDefinition } from "rrd-ts";
import { getOrInsert } from "../../../core/base/maps.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { NumberSeries, SeriesKey } from "../../../core/model/history/series.js";
import { TMAX_FACTOR } from "../../../core/model/hosts/liveness.js";
import { FilledSamples } from "../../filled-samples.js";
import { requireBelow, requireFileBelow } from "./below-root.js";
import { createHostDefinition, HEARTBEAT_STEPS } from "./definitions.js";
import { nameToPath } from "./file-names.js";
import type { FileSet, LastReading } from "./file-set.js";
import type { NewestHostTimes } from "./newest-host-times.js";

export interface HostFilesOptions {
  /** Absolute path of the RRD directory. */
  readonly directory: string;
  readonly files: FileSet;
  /** The step size for new files. */
  readonly stepS: number;
  readonly archives: readonly RoundRobinArchive[];
  readonly lowerCaseHosts: boolean;
  /** Runs an operation on one file and handles its errors. */
  readonly guard: (target: string | SeriesKey, work: () => void) => void;
  /** Called after each write with the time range of the updates. */
  readonly onWritten: (fromS: number, toS: number) => void;
}

interface Host {
  /** The host's directory, with a trailing slash. */
  readonly folder: string;
  /** Index of each of the host's files in the parallel arrays, keyed by metric. */
  readonly slots: Map<string, number>;
  /** Time of the newest sample in any of the host's files. */
  newestS: number;
  /**
   * Values that were still valid when the store started. The corresponding files are not opened until the host reports
   * again.
   */
  held: HeldValue[];
}

interface HeldValue extends LastReading {
  readonly batch: SeriesBatch;
}

/**
 * Manages the per-host RRD files: maps each series to a file, and converts samples to RRD updates.
 *
 * Each file's newest sample and validity period are stored in parallel arrays. Series are looked up by name instead of
 * path, because building and checking paths took as long as all the arithmetic in a spill.
 */
export class HostFiles {
  readonly #options: HostFilesOptions;
  /** Hosts by cluster, then by host name as it appears in the path. */
  readonly #clusters = new Map<string, Map<string, Host>>();
  /** File names by metric, so that all hosts share the same string. */
  readonly #fileNames = new Map<string, string>();
  /**
   * Parallel arrays with one slot per file. They hold the file's number in the FileSet, its host, its newest sample,
   * and that sample's validity period.
   */
  readonly #fileNumbers: number[] = [];
  readonly #slotHosts: Host[] = [];
  readonly #lastTimeS: number[] = [];
  readonly #lastValue: number[] = [];
  readonly #validitiesS: number[] = [];
  readonly #filled = new FilledSamples();

  constructor(options: HostFilesOptions) {
    this.#options = options;
  }

  /**
   * Returns the path of the file for a series.
   * @throws StorageError if the path escapes the RRD directory
   */
  getPath(key: SeriesKey): string {
    const path = `${this.#getDirectory(key)}${toFileName(key.metric)}`;
    requireFileBelow(this.#options.directory, path);
    return path;
  }

  /**
   * Writes a batch to its file.
   * @param newest newest time of each host in the append; the last value is repeated up to this time in the same write
   */
  append(batch: SeriesBatch, { timesMs, values }: NumberSeries, newest: NewestHostTimes): void {
    const { files } = this.#options;
    const host = this.#getOrAddHost(batch.key);
    const makeDefinition = () => this.#createDefinition(batch);
    const firstS = toSeconds(timesMs[0] as number);
    const slot = host.slots.get(batch.key.metric) ?? this.#open(host, batch.key, makeDefinition, firstS);
    const number = this.#fileNumbers[slot] as number;
    const { stepS } = files.definition(number);
    const afterS = files.getLastUpdateS(number);
    const validityS = getValidityS(stepS, batch.tmaxS);
    const filled = this.#filled;
    filled.begin(this.#lastTimeS[slot] as number, this.#lastValue[slot] as number);
    for (let i = 0; i < timesMs.length; i++) {
      filled.add(toSeconds(timesMs[i] as number), values[i] as number, afterS, stepS, validityS);
    }
    filled.carryForward(toSeconds(newest.getTimeMs(batch.key)), afterS, stepS, validityS);
    this.#update(number, makeDefinition);
    this.#lastTimeS[slot] = filled.lastTime;
    this.#lastValue[slot] = filled.lastValue;
    this.#validitiesS[slot] = validityS;
    host.newestS = Math.max(host.newestS, filled.lastTime);
  }

  /**
   * Records the values that were still valid when the store started.
   * @param batches one per series, each containing a single sample that has already been stored
   */
  resume(batches: readonly (SeriesBatch & { readonly series: NumberSeries })[]): void {
    for (const batch of batches) {
      const host = this.#getOrAddHost(batch.key);
      if (host.slots.has(batch.key.metric)) continue;
      const { timesMs, values } = batch.series;
      host.held.push({ batch, timeS: toSeconds(timesMs[0] as number), value: values[0] as number });
    }
  }

  #openHeld(): void {
    for (const hosts of this.#clusters.values()) {
      for (const host of hosts.values()) {
        if (host.held.length === 0 || host.newestS === Number.NEGATIVE_INFINITY) continue;
        for (const held of host.held) this.#options.guard(held.batch.key, () => this.#openWithValue(host, held));
        host.held = [];
      }
    }
  }

  /**
   * Opens a file and takes its last sample from the history. The file cannot supply the original timestamp, because it
   * contains repeated copies of the sample.
   */
  #openWithValue(host: Host, { batch, timeS, value }: HeldValue): void {
    if (host.slots.has(batch.key.metric)) return;
    const slot = this.#open(host, batch.key, () => this.#createDefinition(batch), timeS);
    const { stepS } = this.#options.files.definition(this.#fileNumbers[slot] as number);
    this.#lastTimeS[slot] = timeS;
    this.#lastValue[slot] = value;
    this.#validitiesS[slot] = getValidityS(stepS, batch.tmaxS);
  }

  /**
   * Carries infrequently sent values forward to the time of their host's newest sample, as gmetad does.
   * @param stepsMin files that are fewer than this many steps behind are skipped
   * @param shouldStop checked before each write
   */
  carryForward(stepsMin: number, shouldStop: () => boolean = () => false): void {
    const { files, guard } = this.#options;
    this.#openHeld();
    const filled = this.#filled;
    for (let slot = 0; slot < this.#fileNumbers.length; slot++) {
      const number = this.#fileNumbers[slot] as number;
      const { newestS } = this.#slotHosts[slot] as Host;
      const afterS = files.getLastUpdateS(number);
      const { stepS } = files.definition(number);
      if (newestS <= afterS || newestS - afterS < stepsMin * stepS) continue;
      filled.begin(this.#lastTimeS[slot] as number, this.#lastValue[slot] as number);
      filled.carryForward(newestS, afterS, stepS, this.#validitiesS[slot] as number);
      if (filled.count === 0) continue;
      if (shouldStop()) return;
      guard(files.path(number), () => this.#update(number));
    }
  }

  #createDefinition({ type, slope }: SeriesBatch): RrdDefinition {
    return createHostDefinition(this.#options.stepS, this.#options.archives, type, slope);
  }

  #update(number: number, makeDefinition?: () => RrdDefinition): void {
    const { times, values, count } = this.#filled;
    if (count === 0) return;
    this.#options.files.update(number, times, values, 1, count, makeDefinition);
    this.#options.onWritten(times[0] as number, times[count - 1] as number);
  }

  #open(host: Host, { metric }: SeriesKey, makeDefinition: () => RrdDefinition, firstS: number): number {
    const name = getOrInsert(this.#fileNames, metric, () => toFileName(metric));
    requireFileBelow(this.#options.directory, `${host.folder}${name}`);
    const { number, last } = this.#options.files.open(host.folder, name, makeDefinition, firstS);
    const slot = this.#fileNumbers.push(number) - 1;
    host.slots.set(metric, slot);
    this.#slotHosts.push(host);
    this.#lastTimeS.push(last?.timeS ?? Number.NaN);
    this.#lastValue.push(last?.value ?? Number.NaN);
    this.#validitiesS.push(0);
    return slot;
  }

  #getOrAddHost(key: SeriesKey): Host {
    const hosts = getOrInsert(this.#clusters, key.cluster, () => new Map<string, Host>());
    return getOrInsert(hosts, this.#normalizeHostName(key.host), () => {
      return { folder: this.#getDirectory(key), slots: new Map(), newestS: Number.NEGATIVE_INFINITY, held: [] };
    });
  }

  /**
   * Returns the directory of a host, with a trailing slash.
   * @throws StorageError if the path escapes the RRD directory
   */
  #getDirectory({ cluster, host }: SeriesKey): string {
    const { directory } = this.#options;
    const folder = join(directory, nameToPath(cluster), nameToPath(this.#normalizeHostName(host)));
    requireBelow(directory, folder, 2);
    return `${folder}${sep}`;
  }

  #normalizeHostName(host: string): string {
    return this.#options.lowerCaseHosts ? host.toLowerCase() : host;
  }
}

/** Returns how long a value stays valid, which is at least the file's heartbeat. */
function getValidityS(stepS: number, tmaxS = 0): number {
  return Math.max(HEARTBEAT_STEPS * stepS, TMAX_FACTOR * tmaxS);
}

function toFileName(metric: string): string {
  return `${nameToPath(metric)}.rrd`;
}

function toSeconds(timeMs: number): number {
  return Math.floor(timeMs / 1_000);
}
