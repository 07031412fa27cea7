/**
 * Simulates random frames, spills, disk failures, kills at any disk operation or in the middle of a write, power cuts
 * and restarts, and compares the result with a plain list of what was acknowledged. Every acknowledged sample must be
 * present exactly once, under its own name; a frame that was being accepted when the process died must be complete or
 * missing.
 *
 * GRATE_SEED=<number> repeats one run, and GRATE_RUNS=<count> sets the number of runs.
 */
import { expect, it } from "vitest";
import type { Collector } from "../../collector/collector.js";
import type { Archive, SeriesBatch, SeriesQuery } from "../../core/model/history/archive.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { createHostFacts } from "../../core/model/hosts/host.js";
import { MemoryArchive, type MemoryData } from "../support/memory-archive.js";
import { createDiskError, MemoryLogFiles } from "../support/memory-log-files.js";
import { VirtualClock } from "../support/virtual-clock.js";
import { type Cell, getIndex, makeCollector, makeFrame } from "./support.js";

const S = 1_000;
const MINUTE = 60 * S;
const RUNS = Number(process.env["GRATE_RUNS"] ?? 25);
const FIRST_SEED = process.env["GRATE_SEED"];
const STEPS = 120;

/** Creates a Mulberry32 generator, which is small, fast, and produces the same sequence on every platform. */
function createRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

interface Sample {
  readonly timeMs: number;
  readonly value: number | string;
  /**
   * Tag for samples that may have been lost in a crash. Samples with the same tag must be either all present or all
   * missing. The tag is empty if the sample must be present.
   */
  readonly uncertaintyTag: string;
}

/** An archive that works only while its process is alive. */
class KillableArchive extends MemoryArchive {
  readonly #isDead: () => boolean;
  readonly #shouldFail: () => boolean;

  constructor(data: MemoryData, isDead: () => boolean, shouldFail: () => boolean) {
    super(data);
    this.#isDead = isDead;
    this.#shouldFail = shouldFail;
  }

  override async append(batches: readonly SeriesBatch[]): Promise<void> {
    if (this.#isDead()) return new Promise(() => {});
    if (this.#shouldFail()) throw createDiskError("EIO");
    await super.append(batches);
  }

  override async read(query: SeriesQuery) {
    await Promise.resolve();
    return super.read(query);
  }
}

class Simulation {
  readonly #random: () => number;
  readonly #data: MemoryData = new Map();
  readonly #withArchive: boolean;
  readonly #samples = new Map<string, { key: SeriesKey; samples: Sample[] }>();
  #clock = new VirtualClock();
  #files = new MemoryLogFiles();
  #collector: Collector | undefined;
  #dead = false;
  #archiveFails = false;
  /** Number of disk operations until the process dies. */
  #operationsLeft = Number.POSITIVE_INFINITY;
  #values = 0;
  #frames = 0;
  readonly counts = { kills: 0, uncertaintyTag: 0, checked: 0, failures: 0 };

  constructor(seed: number) {
    this.#random = createRandom(seed);
    this.#withArchive = this.#chance(0.85);
  }

  async run(): Promise<void> {
    await this.#start();
    for (let step = 0; step < STEPS; step++) await this.#step();
    await this.#kill();
    await this.#verify();
  }

  async #step(): Promise<void> {
    const roll = this.#random();
    if (roll < 0.7) await this.#sendFrame();
    else if (roll < 0.8) await this.#clock.advance(this.#randomBelow(5 * MINUTE));
    else if (roll < 0.84) await this.#clock.advance(this.#randomBelow(40 * MINUTE));
    else if (roll < 0.88) this.#breakOrRepair();
    else if (roll < 0.92) this.#collector?.requestSpill();
    else if (roll < 0.95) this.#operationsLeft = this.#randomBelow(40);
    else if (roll < 0.98) await this.#kill();
    else await this.#verify();
    if (this.#dead) await this.#kill();
    else if (this.#collector?.health().ready) this.#markAllCertain();
  }

  /** Marks all samples as required: once the log is complete, uncertain samples must be present too. */
  #markAllCertain(): void {
    for (const entry of this.#samples.values()) {
      entry.samples = entry.samples.map((sample) =>
        sample.uncertaintyTag === "" ? sample : { ...sample, uncertaintyTag: "" },
      );
    }
  }

  async #sendFrame(): Promise<void> {
    await this.#clock.advance(this.#randomBelow(20 * S));
    const collector = this.#collector as Collector;
    const cluster = this.#chance(0.8) ? "c" : "d";
    const timeMs = this.#clock.nowMs();
    const cells: Cell[] = [];
    const newCells: { cell: Cell; key: SeriesKey }[] = [];
    for (let i = this.#randomBelow(12); i >= 0; i--) {
      // The set of hosts changes slowly: new hosts appear, old hosts leave permanently, and their rows are reused.
      const host = `h${Math.floor(this.#frames / 25) + this.#randomBelow(4)}`;
      const metric = `m${this.#randomBelow(3)}`;
      const isText = metric === "m2";
      const key = { cluster, host, metric };
      const lastMs = this.#getEntry(key).samples.at(-1)?.timeMs ?? 0;
      const takenMs = timeMs - this.#randomBelow(10 * S);
      if (takenMs <= lastMs + S || cells.some(([h, m]) => h === host && m === metric)) continue;
      const value = isText ? `v${this.#values++}` : this.#values++;
      newCells.push({ cell: [host, metric, value, takenMs], key });
      cells.push([host, metric, value, takenMs]);
      const previousSample = this.#getEntry(key).samples.at(-1);
      if (previousSample?.uncertaintyTag === "" && this.#chance(0.3))
        cells.push([host, metric, previousSample.value, previousSample.timeMs]);
    }
    const index = getIndex(collector, cluster);
    for (const [host] of cells) {
      index.setHostFacts(index.row(host), { ...createHostFacts(host), dmaxS: 30 * 60 });
    }
    const wasLogging = collector.health().ready;
    collector.accept(makeFrame(index, { timeMs, cells }));
    this.#frames++;
    const acknowledged = !this.#dead && collector.health().ready;
    if (!acknowledged) this.counts.uncertaintyTag++;
    newCells.forEach(({ cell, key }, i) => {
      // If a frame is accepted while the log cannot be written, the archive may get part of it before the process dies.
      const uncertaintyTag = acknowledged
        ? ""
        : wasLogging && this.#dead
          ? `frame ${this.#frames}`
          : `frame ${this.#frames} cell ${i}`;
      this.#getEntry(key).samples.push({ timeMs: cell[3], value: cell[2], uncertaintyTag });
    });
  }

  #breakOrRepair(): void {
    this.#archiveFails = this.#chance(0.3);
    this.#files.freeBytes = this.#chance(0.3) ? this.#randomBelow(3_000) : Number.POSITIVE_INFINITY;
    this.counts.failures++;
  }

  /** Kills the process, losing its frames in memory. The next process starts with what is on disk. */
  async #kill(): Promise<void> {
    this.counts.kills++;
    // Data written before the last sync survives even a power cut.
    const powerCut = !this.#dead && this.#collector?.health().ready === true && this.#chance(0.5);
    if (powerCut) await this.#clock.advance(S);
    const synced = powerCut && !this.#dead;
    this.#dead = true;
    this.#files = synced ? this.#files.afterPowerCut() : this.#files.afterKill();
    const startMs =
      this.#clock.nowMs() + (this.#chance(0.2) ? this.#randomBelow(90 * MINUTE) : this.#randomBelow(5 * S));
    this.#clock = new VirtualClock(startMs);
    this.#archiveFails = false;
    this.#operationsLeft = Number.POSITIVE_INFINITY;
    await this.#start();
    await this.#resolveUncertainSamples();
  }

  async #start(): Promise<void> {
    const files = this.#files;
    // Each simulated process has its own `dead` flag, which stays set after a restart.
    const process = { dead: false };
    this.#dead = false;
    files.before = (_operation, name, bytes) => {
      if (this.#operationsLeft-- <= 0 && !process.dead && files === this.#files) {
        process.dead = true;
        this.#dead = true;
        if (bytes !== undefined) this.#tearWrite(files, name, bytes);
      }
      if (process.dead) throw createDiskError("EIO");
    };
    const archive: Archive = new KillableArchive(
      this.#data,
      () => process.dead || files !== this.#files,
      () => this.#archiveFails,
    );
    this.#collector = makeCollector({
      clock: this.#clock,
      files,
      ...(this.#withArchive ? { archive } : {}),
      config: { window: this.#withArchive ? "15m" : "30d" },
      tuning: { samplesPerPart: 5 + this.#randomBelow(100), segmentBytesMax: 2_000 + this.#randomBelow(20_000) },
    });
    await this.#collector.start();
  }

  /** Kills the process in the middle of a write, leaving part or all of the data on disk. */
  #tearWrite(files: MemoryLogFiles, name: string, bytes: Uint8Array): void {
    const part = bytes.subarray(0, this.#randomBelow(bytes.length + 1));
    files.put(name, Uint8Array.from([...files.getBytes(name), ...part]));
  }

  /** Determines which unacknowledged frames survived a restart. */
  async #resolveUncertainSamples(): Promise<void> {
    const outcomes = new Map<string, boolean>();
    for (const entry of this.#samples.values()) {
      if (entry.samples.every((sample) => sample.uncertaintyTag === "")) continue;
      const stored = new Map(await this.#readHistory(entry.key));
      entry.samples = entry.samples.filter(({ timeMs, uncertaintyTag }) => {
        if (uncertaintyTag === "") return true;
        const isPresent = stored.has(timeMs);
        expect(outcomes.get(uncertaintyTag) ?? isPresent, `${uncertaintyTag} is there in parts`).toBe(isPresent);
        outcomes.set(uncertaintyTag, isPresent);
        return isPresent;
      });
    }
    this.#markAllCertain();
    await this.#verify();
  }

  async #verify(): Promise<void> {
    for (const { key, samples } of this.#samples.values()) {
      const expected = samples.map(({ timeMs, value }) => [timeMs, value]);
      expect(await this.#readHistory(key), `${key.cluster}/${key.host}/${key.metric}`).toEqual(expected);
      this.counts.checked += expected.length;
    }
  }

  async #readHistory(key: SeriesKey): Promise<[number, number | string][]> {
    const series = await this.#collector?.series.history.read({ key, fromMs: 0, toMs: this.#clock.nowMs() + 1 });
    if (series === undefined || series.kind === "buckets") return [];
    const values: ArrayLike<number | string> = series.kind === "number" ? series.values : series.texts;
    return Array.from(series.timesMs, (timeMs, i) => [timeMs, values[i] as number | string]);
  }

  #getEntry(key: SeriesKey) {
    const text = `${key.cluster}/${key.host}/${key.metric}`;
    let entry = this.#samples.get(text);
    if (entry === undefined) {
      entry = { key, samples: [] };
      this.#samples.set(text, entry);
    }
    return entry;
  }

  #randomBelow(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  #chance(probability: number): boolean {
    return this.#random() < probability;
  }
}

const seeds = FIRST_SEED === undefined ? Array.from({ length: RUNS }, (_, i) => 20_061_127 + i) : [Number(FIRST_SEED)];

it.each(seeds)("no samples are lost or duplicated (seed %i)", async (seed) => {
  const simulation = new Simulation(seed);
  await simulation.run();
  expect(simulation.counts.checked).toBeGreaterThan(0);
});
