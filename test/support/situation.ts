/**
 * Describes a cluster as functions of time and analyzes what changed, as `grate why` does. All times in a situation are
 * minutes from the start of the selected range, which is 14:50 UTC unless `at` is given; yesterday at the same time is -DAY.
 *
 *     const { response, summary } = await analyzeSituation({
 *       hosts: {
 *         "cn[01-40]": BUSY_HOST,
 *         cn07: { fan_speed: during(0, 8_600) },
 *         nfs1: { ...FILE_SERVER, io_busymax: during(98, 27) },
 *       },
 *       infra: ["nfs1"],
 *       jobs: [{ id: "1", name: "wrf", hosts: "cn[01-08]" }],
 *     });
 *
 * core/model/history/difference.ts describes the response. `lines` is what the terminal shows.
 */

import { formatWhy } from "../../cli/commands/inspect/why-output.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import { compare, type DifferenceData } from "../../core/difference/compare.js";
import { withJobs } from "../../core/difference/jobs.js";
import { createPlan, type Period } from "../../core/difference/plan.js";
import type { Comparison, DifferenceResponse } from "../../core/model/history/difference.js";
import type { Slope } from "../../core/model/hosts/metric.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { PROBE_SPECS } from "../../sensors/probes/specs.js";

/** Length of a day, in minutes. */
export const DAY = 1_440;
const RANGE_MINUTES = 35;

/**
 * A metric's value over time: either a constant, to which noise is added, or a function that returns undefined when
 * there is no sample.
 * @param host the host's zero-based index in the situation
 */
export type Signal = number | ((minute: number, host: number) => number | undefined);

/** Signals keyed by metric name. An undefined value removes the metric. */
export type Signals = Readonly<Record<string, Signal | undefined>>;

export interface SituationJob {
  readonly id: string;
  readonly name?: string;
  readonly user?: string;
  /** A host list such as "cn[01-08]". */
  readonly hosts: string;
  /** Start and end in minutes. By default, the job began long ago and is still running. */
  readonly from?: number;
  readonly to?: number;
  /** Whether the job's owner is hidden from the caller. */
  readonly isHidden?: true;
}

export interface Situation {
  /**
   * Signals keyed by host list, such as "cn[01-40],gpu1". Later entries extend earlier entries and override their
   * metrics.
   */
  readonly hosts: Readonly<Record<string, Signals>>;
  /** Names of the hosts that are servers. */
  readonly infra?: readonly string[];
  /** The scheduler's jobs. If absent, there is no scheduler. */
  readonly jobs?: readonly SituationJob[];
  /**
   * Predicates that determine when hosts are drained by the scheduler, keyed by host list. Drained hosts keep
   * reporting.
   */
  readonly drained?: Readonly<Record<string, (minute: number) => boolean>>;
  /** Predicates that determine when hosts send no data at all, keyed by host list. */
  readonly silent?: Readonly<Record<string, (minute: number) => boolean>>;
  /** Units for metrics that Grate's sensor does not provide, such as { ib_bytes_in: "bytes/sec" }. */
  readonly units?: Readonly<Record<string, string>>;
  /** Monotonically increasing metrics (slope "positive"). */
  readonly counters?: readonly string[];
  /**
   * Start of the selected range in UTC ("14:50" by default) and its length in minutes (35 by default). The range ends
   * at the current time.
   */
  readonly at?: string;
  readonly minutes?: number;
  /** Length of the history in minutes; 15 days by default. */
  readonly history?: number;
  /** Seconds between samples, 60 by default. */
  readonly everyS?: number;
  /** Maximum relative noise, 0.03 by default. Counters and constants such as mem_total and swap_free get no noise. */
  readonly noise?: number;
  readonly seed?: number;
  readonly comparison?: Comparison;
  /** Restricts the analysis to this host, as the host's page does. */
  readonly host?: string;
}

const GB_IN_KB = 2 ** 20;

/**
 * A compute host with 64 cores and 256 GB of memory that is running a job. Memory is in KB, traffic in bytes/sec and
 * CPU in percent.
 */
export const BUSY_HOST = {
  cpu_num: 64,
  cpu_user: 90,
  cpu_system: 2,
  cpu_wio: 0.5,
  cpu_idle: 7.5,
  load_one: 60,
  mem_total: 256 * GB_IN_KB,
  mem_free: 120 * GB_IN_KB,
  swap_total: 8 * GB_IN_KB,
  swap_free: 8 * GB_IN_KB,
  bytes_in: 2e7,
  bytes_out: 2e7,
  io_nread: 1e5,
  io_nwrite: 1e6,
  io_busymax: 1,
  cpu_temp: 68,
  fan_speed: 8_600,
  power: 520,
  net_speed: 100,
} as const;

export const IDLE_HOST = {
  ...BUSY_HOST,
  cpu_user: 0.2,
  cpu_system: 0.1,
  cpu_wio: 0,
  cpu_idle: 99.7,
  load_one: 0.1,
  mem_free: 250 * GB_IN_KB,
  bytes_in: 2e3,
  bytes_out: 2e3,
  io_nwrite: 1e4,
  cpu_temp: 35,
  fan_speed: 4_000,
  power: 140,
} as const;

export const FILE_SERVER = {
  ...BUSY_HOST,
  cpu_user: 2,
  cpu_system: 8,
  cpu_wio: 4,
  cpu_idle: 86,
  load_one: 6,
  cpu_temp: 45,
  power: 300,
  bytes_in: 7e8,
  bytes_out: 4e8,
  io_nread: 3e8,
  io_nwrite: 7e8,
  io_busymax: 27,
} as const;

/**
 * Returns a signal that equals `value` from minute `from` (inclusive) to minute `to` (exclusive), and `otherwise` at
 * all other times. The default range is the usual 35 minutes.
 */
export function during(value: Signal | undefined, otherwise: Signal, from = 0, to = RANGE_MINUTES): Signal {
  return (minute, host) => valueAt(minute >= from && minute < to ? value : otherwise, minute, host);
}

/** Like `during`, but for all metrics of a host. */
export function overrideDuring(to: Signals, usual: Signals, from?: number, until?: number): Signals {
  const entries = Object.entries(usual).map(([name, signal = 0]) => [
    name,
    during(to[name] ?? signal, signal, from, until),
  ]);
  return Object.fromEntries(entries);
}

/**
 * Returns a signal that repeats the given signal's values every day. The repeated part is the 24 hours centered on
 * minute 0.
 */
export function daily(signal: Signal): Signal {
  return (minute, host) => valueAt(signal, minute - Math.round(minute / DAY) * DAY, host);
}

/** Hashes the given integers to a number in [0, 1). */
export function hashToFraction(a: number, b = 0, c = 0): number {
  let mixed = Math.imul(a ^ 0x9e3779b9, 0x85ebca6b) ^ Math.imul(b + 0x7f4a7c15, 0xc2b2ae35);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d) + Math.imul(c, 0x27d4eb2f);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0x297a2d39);
  return (Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b) >>> 0) / 2 ** 32;
}

export interface Outcome {
  readonly response: DifferenceResponse;
  /** The summary at the top of the output, with times in UTC. */
  readonly summary: string;
  /** The full output of `grate why`. */
  readonly lines: readonly string[];
  /**
   * `response.changes` in short form and in order: "nfs1 io_busymax", "hosts cpu_wio", "cluster cpu_user", "service
   * up".
   */
  readonly listed: readonly string[];
}

/** Runs the real comparison on the situation, and formats the result as `grate why` does. */
export async function analyzeSituation(situation: Situation): Promise<Outcome> {
  const { at = "14:50", minutes = RANGE_MINUTES, comparison = "before", host, jobs } = situation;
  const fromMs = Date.parse(`2026-03-18T${at}Z`);
  const toEpochMs = (minute: number) => fromMs + minute * MINUTE_MS;
  const request = { cluster: "khab", host, fromMs, toMs: toEpochMs(minutes), comparison };
  const hosts = new Map<string, Signals>();
  for (const [list, signals] of Object.entries(situation.hosts)) {
    for (const name of expandHostList(list)) hosts.set(name, { ...hosts.get(name), ...signals });
  }
  const measured = await compare(
    request,
    createPlan(request, hosts.size, "UTC", request.toMs),
    generateData(situation, hosts, fromMs),
  );
  const records = jobs?.map(({ id, name = `job${id}`, user = "eva", from = -30 * DAY, to, isHidden, hosts }) => ({
    ...(isHidden ? { id: "hidden", name: "", user: "", isHidden } : { id, name, user }),
    source: "slurm",
    state: to === undefined ? ("running" as const) : ("completed" as const),
    hosts: expandHostList(hosts),
    startMs: toEpochMs(from),
    endMs: to === undefined ? 0 : toEpochMs(to),
  }));
  const response = withJobs(measured, host === undefined ? records : undefined);
  const output = { json: false, header: true, color: false, width: Number.POSITIVE_INFINITY };
  const lines = formatWhy(response, fromMs, "UTC", output);
  const listed = response.changes.map(({ of, hosts, metric }) => `${of === "server" ? hosts[0] : of} ${metric}`);
  return { response, summary: lines[2] ?? "", lines, listed };
}

const SPECS = new Map<string, { readonly units: string; readonly slope: Slope }>([
  ...PROBE_SPECS.map((spec) => [spec.name, spec] as const),
  ["fan_speed", { units: "RPM", slope: "both" }],
  ["power", { units: "Watts", slope: "both" }],
]);
const EXACT_METRICS = /^(swap_free|net_speed|net_lost|oom_kills|ecc_|cpu_throttled|fs_|gpu_ok)/;

const expandHostList = (list: string) => expandHosts(list, 100_000) ?? [];
const valueAt = (signal: Signal | undefined, minute: number, host: number) =>
  typeof signal === "function" ? signal(minute, host) : signal;

function indexByHost<T>(byList: Readonly<Record<string, T>> = {}): Map<string, T> {
  return new Map(
    Object.entries(byList).flatMap(([list, value]) => expandHostList(list).map((name) => [name, value] as const)),
  );
}

function generateData(situation: Situation, hosts: ReadonlyMap<string, Signals>, startMs: number): DifferenceData {
  const { infra = [], units = {}, counters = [], everyS = 60, noise = 0.03, seed = 0 } = situation;
  const { history = 15 * DAY, minutes = RANGE_MINUTES } = situation;
  const [silent, drained] = [indexByHost(situation.silent), indexByHost(situation.drained)];
  const numbers = new Map([...hosts.keys()].map((name, number) => [name, number]));
  const metrics = [...new Set([...hosts.values()].flatMap(Object.keys))].map((name) => ({
    name,
    units: units[name] ?? SPECS.get(name)?.units ?? "",
    slope: counters.includes(name) ? "positive" : (SPECS.get(name)?.slope ?? "both"),
    tmaxS: Math.max(60, everyS),
  }));
  const sampleMetric = (host: string, column: number, { fromMs, toMs, stepMs }: Period) => {
    const { name, slope } = metrics[column] as (typeof metrics)[number];
    const [signal, isSilent, number = 0] = [hosts.get(host)?.[name], silent.get(host), numbers.get(host)];
    if (signal === undefined) return undefined;
    const spread = slope !== "both" || EXACT_METRICS.test(name) ? 0 : 2 * noise;
    const everyMs = everyS * 1_000;
    const values = new Float64Array((toMs - fromMs) / stepMs);
    let [sample, total] = [Math.ceil(fromMs / everyMs), 0];
    for (let step = 0; step < values.length; step++) {
      let sum = 0;
      let count = 0;
      for (; sample * everyMs < fromMs + (step + 1) * stepMs; sample++) {
        const minute = (sample * everyMs - startMs) / MINUTE_MS;
        if (minute < -history || minute >= minutes || isSilent?.(minute)) continue;
        const value = valueAt(signal, minute, number);
        if (value === undefined) continue;
        sum += value * (1 + spread * (hashToFraction(sample, number * 256 + column, seed) - 0.5));
        count++;
      }
      values[step] = sum / count;
      total += count;
    }
    return total > 0 ? values : undefined;
  };
  return {
    servers: infra.flatMap(expandHostList).map((host) => ({ cluster: "khab", host })),
    listMetrics: () => metrics,
    async read({ host, metric }, period) {
      const table = new Map<string, Float64Array>();
      for (const [column, { name }] of metrics.entries()) {
        for (const hostName of host !== undefined ? [host] : name === metric ? hosts.keys() : []) {
          const values = sampleMetric(hostName, column, period);
          if (values !== undefined) table.set(host === undefined ? hostName : name, values);
        }
      }
      return table;
    },
    async readDrained({ fromMs, toMs, stepMs }) {
      const toMinute = (step: number) => (fromMs + (step + 0.5) * stepMs - startMs) / MINUTE_MS;
      const sampleSteps = (isDrained: (minute: number) => boolean) =>
        Float64Array.from({ length: (toMs - fromMs) / stepMs }, (_, step) => Number(isDrained(toMinute(step))));
      return new Map([...drained].map(([host, isDrained]) => [host, sampleSteps(isDrained)]));
    },
  };
}
