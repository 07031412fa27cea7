/**
 * The files of hosts: finds the file of a series, and converts its samples to updates.
 *
 * For each file, the newest sample and how long it is valid are kept in columns. Series are found by name instead of path,
 * because composing and checking paths took as long as all arithmetic of a spill.
 */
import { join, sep } from "node:path";
import type { RoundRobinArchive, RrdDefinition } from "rrd-ts";
import { getOrInsert } from "../../../core/base/maps.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { NumberSeries, SeriesKey } from "../../../core/model/history/series.js";
import { TMAX_FACTOR } from "../../../core/model/hosts/liveness.js";
import { FilledSamples } from "../../filled-samples.js";
import { requireBelow, requireFileBelow } from "./below-root.js";
import { HEARTBEAT_STEPS, hostDefinition } from "./definitions.js";
import { nameToPath } from "./file-names.js";
import type { FileSet, LastReading } from "./file-set.js";
import type { NewestOfHosts } from "./newest-of-hosts.js";

export interface HostFilesOptions {
  /** Absolute. */
  readonly directory: string;
  readonly files: FileSet;
  /** Step of new files. */
  readonly stepS: number;
  readonly archives: readonly RoundRobinArchive[];
  readonly lowerCaseHosts: boolean;
  /** Runs the work for one file and handles its errors. */
  readonly guard: (what: string | SeriesKey, work: () => void) => void;
  /** Called with the time range of written updates. */
  readonly onWritten: (fromS: number, toS: number) => void;
}

interface Host {
  /** Ends with a slash. */
  readonly folder: string;
  /** Index in the columns, by metric. */
  readonly slots: Map<string, number>;
  /** Time of the newest sample in all its files. */
  newestS: number;
  /** Values that were valid when the store started. Their files are opened when the host reports. */
  held: HeldValue[];
}

interface HeldValue extends LastReading {
  readonly batch: SeriesBatch;
}

export class HostFiles {
  readonly #options: HostFilesOptions;
  /** By cluster, then by host name as in the path. */
  readonly #clusters = new Map<string, Map<string, Host>>();
  /** File names by metric, so that all hosts share a string. */
  readonly #names = new Map<string, string>();
  /** Columns with a slot for each file: its number in the set, its host, its newest sample, and how long that is valid. */
  readonly #numbers: number[] = [];
  readonly #hostOf: Host[] = [];
  readonly #lastTimeS: number[] = [];
  readonly #lastValue: number[] = [];
  readonly #holdsS: number[] = [];
  readonly #filled = new FilledSamples();

  constructor(options: HostFilesOptions) {
    this.#options = options;
  }

  /** @throws StorageError if the path leads out of the directory */
  pathOf(key: SeriesKey): string {
    const path = `${this.#folderOf(key)}${fileName(key.metric)}`;
    requireFileBelow(this.#options.directory, path);
    return path;
  }

  /** @param newest newest time of each host in the append; the last value is repeated up to this time in the same write */
  append(batch: SeriesBatch, { timesMs, values }: NumberSeries, newest: NewestOfHosts): void {
    const { files } = this.#options;
    const host = this.#host(batch.key);
    const makeDefinition = () => this.#definitionOf(batch);
    const firstS = secondsOf(timesMs[0] as number);
    const slot = host.slots.get(batch.key.metric) ?? this.#open(host, batch.key, makeDefinition, firstS);
    const number = this.#numbers[slot] as number;
    const { stepS } = files.definition(number);
    const afterS = files.lastUpdateS(number);
    const holdS = holdsS(stepS, batch.tmaxS);
    const filled = this.#filled;
    filled.begin(this.#lastTimeS[slot] as number, this.#lastValue[slot] as number);
    for (let i = 0; i < timesMs.length; i++) {
      filled.add(secondsOf(timesMs[i] as number), values[i] as number, afterS, stepS, holdS);
    }
    filled.carry(secondsOf(newest.ofMs(batch.key)), afterS, stepS, holdS);
    this.#update(number, makeDefinition);
    this.#lastTimeS[slot] = filled.lastTime;
    this.#lastValue[slot] = filled.lastValue;
    this.#holdsS[slot] = holdS;
    host.newestS = Math.max(host.newestS, filled.lastTime);
  }

  /** @param batches one sample each, which the store already has */
  resume(batches: readonly (SeriesBatch & { readonly series: NumberSeries })[]): void {
    for (const batch of batches) {
      const host = this.#host(batch.key);
      if (host.slots.has(batch.key.metric)) continue;
      const { timesMs, values } = batch.series;
      host.held.push({ batch, timeS: secondsOf(timesMs[0] as number), value: values[0] as number });
    }
  }

  #openHeld(): void {
    for (const hosts of this.#clusters.values()) {
      for (const host of hosts.values()) {
        if (host.held.length === 0 || host.newestS === Number.NEGATIVE_INFINITY) continue;
        for (const held of host.held) this.#options.guard(held.batch.key, () => this.#openWith(host, held));
        host.held = [];
      }
    }
  }

  /** Uses the last sample from the history, because the file contains repetitions of it. */
  #openWith(host: Host, { batch, timeS, value }: HeldValue): void {
    if (host.slots.has(batch.key.metric)) return;
    const slot = this.#open(host, batch.key, () => this.#definitionOf(batch), timeS);
    const { stepS } = this.#options.files.definition(this.#numbers[slot] as number);
    this.#lastTimeS[slot] = timeS;
    this.#lastValue[slot] = value;
    this.#holdsS[slot] = holdsS(stepS, batch.tmaxS);
  }

  /**
   * Repeats rarely sent values up to the newest sample of their host, as gmetad does.
   * @param stepsMin files that are behind by fewer steps are skipped
   * @param isOver checked before each write; true ends the work
   */
  carry(stepsMin: number, isOver: () => boolean = () => false): void {
    const { files, guard } = this.#options;
    this.#openHeld();
    const filled = this.#filled;
    for (let slot = 0; slot < this.#numbers.length; slot++) {
      const number = this.#numbers[slot] as number;
      const { newestS } = this.#hostOf[slot] as Host;
      const afterS = files.lastUpdateS(number);
      const { stepS } = files.definition(number);
      if (newestS <= afterS || newestS - afterS < stepsMin * stepS) continue;
      filled.begin(this.#lastTimeS[slot] as number, this.#lastValue[slot] as number);
      filled.carry(newestS, afterS, stepS, this.#holdsS[slot] as number);
      if (filled.count === 0) continue;
      if (isOver()) return;
      guard(files.path(number), () => this.#update(number));
    }
  }

  #definitionOf({ type, slope }: SeriesBatch): RrdDefinition {
    return hostDefinition(this.#options.stepS, this.#options.archives, type, slope);
  }

  #update(number: number, makeDefinition?: () => RrdDefinition): void {
    const { times, values, count } = this.#filled;
    if (count === 0) return;
    this.#options.files.update(number, times, values, 1, count, makeDefinition);
    this.#options.onWritten(times[0] as number, times[count - 1] as number);
  }

  #open(host: Host, { metric }: SeriesKey, makeDefinition: () => RrdDefinition, firstS: number): number {
    const name = getOrInsert(this.#names, metric, () => fileName(metric));
    requireFileBelow(this.#options.directory, `${host.folder}${name}`);
    const { number, last } = this.#options.files.open(host.folder, name, makeDefinition, firstS);
    const slot = this.#numbers.push(number) - 1;
    host.slots.set(metric, slot);
    this.#hostOf.push(host);
    this.#lastTimeS.push(last?.timeS ?? Number.NaN);
    this.#lastValue.push(last?.value ?? Number.NaN);
    this.#holdsS.push(0);
    return slot;
  }

  #host(key: SeriesKey): Host {
    const hosts = getOrInsert(this.#clusters, key.cluster, () => new Map<string, Host>());
    return getOrInsert(hosts, this.#hostName(key.host), () => {
      return { folder: this.#folderOf(key), slots: new Map(), newestS: Number.NEGATIVE_INFINITY, held: [] };
    });
  }

  /** @throws StorageError like pathOf */
  #folderOf({ cluster, host }: SeriesKey): string {
    const { directory } = this.#options;
    const folder = join(directory, nameToPath(cluster), nameToPath(this.#hostName(host)));
    requireBelow(directory, folder, 2);
    return `${folder}${sep}`;
  }

  #hostName(host: string): string {
    return this.#options.lowerCaseHosts ? host.toLowerCase() : host;
  }
}

/** At least as long as the heartbeat of a file. */
function holdsS(stepS: number, tmaxS = 0): number {
  return Math.max(HEARTBEAT_STEPS * stepS, TMAX_FACTOR * tmaxS);
}

function fileName(metric: string): string {
  return `${nameToPath(metric)}.rrd`;
}

function secondsOf(timeMs: number): number {
  return Math.floor(timeMs / 1_000);
}
