import type { Template, TemplateMetric } from "./template.js";

/** The value range of each metric that changes. All other metrics keep their captured value. */
const RANGES: Readonly<Record<string, readonly [low: number, high: number]>> = Object.freeze({
  bytes_in: [0, 250_000],
  bytes_out: [0, 180_000],
  pkts_in: [0, 4_000],
  pkts_out: [0, 3_000],
  cpu_aidle: [30, 99],
  cpu_idle: [0, 100],
  cpu_nice: [0, 3],
  cpu_system: [0, 12],
  cpu_user: [0, 90],
  cpu_wio: [0, 8],
  disk_free: [60, 110],
  part_max_used: [40, 95],
  io_busymax: [0, 60],
  io_max_svc_time: [0, 0.02],
  io_max_wait_time: [0, 0.05],
  io_nread: [0, 900_000],
  io_nwrite: [0, 1_500_000],
  io_reads: [0, 200],
  io_writes: [0, 350],
  load_fifteen: [0, 12],
  load_five: [0, 16],
  load_one: [0, 24],
  mem_buffers: [900, 120_000],
  mem_cached: [90_000, 9_000_000],
  mem_free: [900_000, 23_000_000],
  mem_shared: [0, 90_000],
  swap_free: [0, 2_000_000],
  proc_run: [0, 30],
  proc_total: [80, 1_200],
});

const CHANGES_PER_CYCLE = 13;
const CYCLE_ROUNDS = 29;

/** The period and weight of each noise octave. Periods are measured in number of value changes. */
const OCTAVES = [
  [1, 0.05],
  [4, 0.15],
  [32, 0.3],
  [512, 0.5],
] as const;

/** Minimum width of a range, so that each new value is printed differently from the previous one. */
const SPAN_MIN = 4;

export interface ClusterOptions {
  readonly name: string;
  readonly hosts: number;
  readonly seed: number;
  /** Time between two rounds, in seconds. */
  readonly intervalS: number;
  /**
   * Which values are sent. With "all", every value is resent in each round, so all samples are new. With "changed",
   * only changed values are sent, and the others age.
   */
  readonly fresh: "all" | "changed";
}

/** Describes how a template metric changes, in units of its last printed digit. */
interface Walk {
  readonly low: number;
  /** Width of the range, or 0 if the metric is constant. */
  readonly span: number;
}

/**
 * An emulated cluster that can compute any host's values for any round, so that a reader can be checked at any time
 * without recording what was sent.
 *
 * Of the 39 metrics, 4 are strings and 6 are constant. Each of the other 29 changes in 13 of 29 rounds, so that a third
 * of all values change from one round to the next. Values look like a random walk: they are the sum of hashed noise
 * with several periods.
 */
export class EmulatedCluster {
  readonly options: ClusterOptions;
  readonly metrics: readonly TemplateMetric[];
  readonly #walks: readonly Walk[];
  readonly #groups: readonly number[];

  constructor(template: Template, options: ClusterOptions) {
    this.options = options;
    this.metrics = template.metrics;
    this.#walks = template.metrics.map(createWalk);
    const names = [...new Set(template.metrics.map(({ group }) => group))];
    this.#groups = template.metrics.map(({ group }) => names.indexOf(group));
  }

  getHostName(host: number): string {
    return `node${String(host + 1).padStart(5, "0")}`;
  }

  getHostIp(host: number): string {
    return `10.${100 + (host >> 16)}.${(host >> 8) & 255}.${host & 255}`;
  }

  isText(metric: number): boolean {
    return this.metrics[metric]?.type === "string";
  }

  isVarying(metric: number): boolean {
    return (this.#walks[metric] as Walk).span > 0;
  }

  /** Returns how many times the value has changed up to this round. */
  changesAt(host: number, metric: number, round: number): number {
    if (!this.isVarying(metric)) return 0;
    return Math.floor((round * CHANGES_PER_CYCLE + this.#getPhase(host, metric)) / CYCLE_ROUNDS);
  }

  /** Returns the value in units of its last printed digit, or 0 for a string metric. */
  unitsAt(host: number, metric: number, changes: number): number {
    const { low, span } = this.#walks[metric] as Walk;
    if (span === 0) return low;
    let level = 0.5;
    for (let octave = 0; octave < OCTAVES.length; octave++) {
      const [period, weight] = OCTAVES[octave] as (typeof OCTAVES)[number];
      const at = Math.floor(changes / period);
      const part = (changes % period) / period;
      const from = this.#computeNoise(host, metric, octave, at);
      const to = this.#computeNoise(host, metric, octave, at + 1);
      level += (weight / 2) * (from + (to - from) * part);
    }
    // The offset is even after an even number of changes and odd otherwise, so that each change is visible.
    return low + 2 * Math.floor((level * (span - 1)) / 2) + (changes & 1);
  }

  textAt(host: number, metric: number, round: number): string {
    const { value, decimals } = this.metrics[metric] as TemplateMetric;
    if (this.isText(metric)) return value;
    return (this.unitsAt(host, metric, this.changesAt(host, metric, round)) / 10 ** decimals).toFixed(decimals);
  }

  /** Returns the age of a value in this round, in seconds. The age always differs between consecutive rounds. */
  tnAt(host: number, metric: number, round: number): number {
    const { intervalS, fresh } = this.options;
    const group = this.#groups[metric] as number;
    const phase = this.#hash(host, group, 5, 0) % intervalS;
    if (fresh === "all") return (phase + 7 * round) % intervalS;
    const changes = this.changesAt(host, metric, round);
    const since =
      changes === 0 ? 0 : Math.ceil((changes * CYCLE_ROUNDS - this.#getPhase(host, metric)) / CHANGES_PER_CYCLE);
    return phase + (round - since) * intervalS;
  }

  /** Returns the host's TN, which is the age of its newest value. */
  hostTnAt(host: number, round: number): number {
    let youngest = Number.POSITIVE_INFINITY;
    for (let metric = 0; metric < this.metrics.length; metric++) {
      youngest = Math.min(youngest, this.tnAt(host, metric, round));
    }
    return youngest;
  }

  /** Returns the metric's position in its cycle of 29 rounds, at round 0. */
  #getPhase(host: number, metric: number): number {
    return this.#hash(host, metric, 7, 0) % CYCLE_ROUNDS;
  }

  /** Returns deterministic noise between -1 and 1. */
  #computeNoise(host: number, metric: number, octave: number, at: number): number {
    return this.#hash(host, metric, octave, at) / 2 ** 31 - 1;
  }

  /** Returns a 32-bit hash of four small numbers and the seed. */
  #hash(a: number, b: number, c: number, d: number): number {
    let h = this.options.seed | 0;
    h = Math.imul(h ^ a, 0x85ebca6b);
    h = Math.imul((h ^ (h >>> 13)) + b, 0xc2b2ae35);
    h = Math.imul((h ^ (h >>> 16)) + c, 0x27d4eb2f);
    h = Math.imul((h ^ (h >>> 15)) + d, 0x165667b1);
    return (h ^ (h >>> 16)) >>> 0;
  }
}

function createWalk({ name, type, value, decimals }: TemplateMetric): Walk {
  if (type === "string") return { low: 0, span: 0 };
  const range = RANGES[name];
  if (range === undefined) return { low: Math.round(Number(value) * 10 ** decimals), span: 0 };
  const [low, high] = range.map((limit) => Math.round(limit * 10 ** decimals)) as [number, number];
  return { low, span: Math.max(SPAN_MIN, high - low) };
}
