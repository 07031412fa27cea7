/**
 * Describes a cluster by functions of time, and asks "what was different?" as `grate why` does. All times of a situation are
 * minutes from the start of the selected range, which is 14:50 UTC unless `at` is given; yesterday at the same time is -DAY.
 *
 *     const { answer, summary } = await whatWasDifferent({
 *       hosts: {
 *         "cn[01-40]": BUSY_HOST,
 *         cn07: { fan_speed: during(0, 8_600) },
 *         nfs1: { ...FILE_SERVER, io_busymax: during(98, 27) },
 *       },
 *       infra: ["nfs1"],
 *       jobs: [{ id: "1", name: "wrf", hosts: "cn[01-08]" }],
 *     });
 *
 * core/model/history/difference.ts describes the answer. `lines` is what the terminal shows.
 */

import { formatWhy } from "../../cli/commands/inspect/why-output.js";
import { expandHosts } from "../../core/config/host-pattern.js";
import { compare, type DifferenceData } from "../../core/difference/compare.js";
import { withJobs } from "../../core/difference/jobs.js";
import { type Period, planOf } from "../../core/difference/plan.js";
import type { Comparison, DifferenceAnswer } from "../../core/model/history/difference.js";
import type { Slope } from "../../core/model/hosts/metric.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { PROBE_SPECS } from "../../sensors/probes/specs.js";

/** In minutes. */
export const DAY = 1_440;
const RANGE_MINUTES = 35;

/**
 * A constant, which gets noise, or a function. undefined: no sample at this time.
 * @param host number of the host in the situation, from 0
 */
export type Signal = number | ((minute: number, host: number) => number | undefined);

/** Signals by metric; undefined removes a metric. */
export type Signals = Readonly<Record<string, Signal | undefined>>;

export interface SituationJob {
  readonly id: string;
  readonly name?: string;
  readonly user?: string;
  /** Such as "cn[01-08]". */
  readonly hosts: string;
  /** Minutes; by default it began long ago and is still running. */
  readonly from?: number;
  readonly to?: number;
  /** The asker may not see whose it is. */
  readonly isHidden?: true;
}

export interface Situation {
  /** By list of hosts, such as "cn[01-40],gpu1". Later entries add to earlier ones and replace their metrics. */
  readonly hosts: Readonly<Record<string, Signals>>;
  /** Names of the hosts that are servers. */
  readonly infra?: readonly string[];
  /** Absent: there is no scheduler. */
  readonly jobs?: readonly SituationJob[];
  /** By list of hosts: when the scheduler had drained them. They keep reporting. */
  readonly drained?: Readonly<Record<string, (minute: number) => boolean>>;
  /** By list of hosts: when they sent nothing at all. */
  readonly silent?: Readonly<Record<string, (minute: number) => boolean>>;
  /** Units of metrics that Grate's sensor does not have, such as { ib_bytes_in: "bytes/sec" }. */
  readonly units?: Readonly<Record<string, string>>;
  /** Metrics that only grow (slope "positive"). */
  readonly counters?: readonly string[];
  /** Start of the selected range in UTC, "14:50" by default, and its length, 35 by default. The present is its end. */
  readonly at?: string;
  readonly minutes?: number;
  /** How far back there are values, in minutes; 15 days by default. */
  readonly history?: number;
  /** Seconds between samples, 60 by default. */
  readonly everyS?: number;
  /** Every value is off by up to this share, 0.03 by default; except constants such as mem_total, swap_free and counters. */
  readonly noise?: number;
  readonly seed?: number;
  readonly comparison?: Comparison;
  /** Asks about this host only, like its page. */
  readonly host?: string;
}

const GB_IN_KB = 2 ** 20;

/** A compute host with 64 cores and 256 GB that runs a job. Memory is in KB, traffic in bytes/sec, CPU in %. */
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

/** @returns `value` from minute `from` until `to`, by default the usual range of 35 minutes, and `otherwise` at other times */
export function during(value: Signal | undefined, otherwise: Signal, from = 0, to = RANGE_MINUTES): Signal {
  return (minute, host) => valueAt(minute >= from && minute < to ? value : otherwise, minute, host);
}

/** Like `during`, for all metrics of a host. */
export function switching(to: Signals, usual: Signals, from?: number, until?: number): Signals {
  const entries = Object.entries(usual).map(([name, signal = 0]) => [
    name,
    during(to[name] ?? signal, signal, from, until),
  ]);
  return Object.fromEntries(entries);
}

/** @returns a signal that repeats what the given one does within 12 hours of minute 0, every day */
export function daily(signal: Signal): Signal {
  return (minute, host) => valueAt(signal, minute - Math.round(minute / DAY) * DAY, host);
}

/** @returns a number from 0 to below 1 that depends only on the integers given */
export function chance(a: number, b = 0, c = 0): number {
  let mixed = Math.imul(a ^ 0x9e3779b9, 0x85ebca6b) ^ Math.imul(b + 0x7f4a7c15, 0xc2b2ae35);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d) + Math.imul(c, 0x27d4eb2f);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0x297a2d39);
  return (Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b) >>> 0) / 2 ** 32;
}

export interface Outcome {
  readonly answer: DifferenceAnswer;
  /** The sentences on top, with times in UTC. */
  readonly summary: string;
  /** The whole output of `grate why`. */
  readonly lines: readonly string[];
  /** `answer.changes` in short, in order: "nfs1 io_busymax", "hosts cpu_wio", "cluster cpu_user", "service up". */
  readonly listed: readonly string[];
}

export async function whatWasDifferent(situation: Situation): Promise<Outcome> {
  const { at = "14:50", minutes = RANGE_MINUTES, comparison = "before", host, jobs } = situation;
  const fromMs = Date.parse(`2026-03-18T${at}Z`);
  const timeOf = (minute: number) => fromMs + minute * MINUTE_MS;
  const question = { cluster: "khab", host, fromMs, toMs: timeOf(minutes), comparison };
  const hosts = new Map<string, Signals>();
  for (const [list, signals] of Object.entries(situation.hosts)) {
    for (const name of namesOf(list)) hosts.set(name, { ...hosts.get(name), ...signals });
  }
  const measured = await compare(
    question,
    planOf(question, hosts.size, "UTC", question.toMs),
    dataOf(situation, hosts, fromMs),
  );
  const records = jobs?.map(({ id, name = `job${id}`, user = "eva", from = -30 * DAY, to, isHidden, hosts }) => ({
    ...(isHidden ? { id: "hidden", name: "", user: "", isHidden } : { id, name, user }),
    source: "slurm",
    state: to === undefined ? ("running" as const) : ("completed" as const),
    hosts: namesOf(hosts),
    startMs: timeOf(from),
    endMs: to === undefined ? 0 : timeOf(to),
  }));
  const answer = withJobs(measured, host === undefined ? records : undefined);
  const output = { json: false, header: true, color: false, width: Number.POSITIVE_INFINITY };
  const lines = formatWhy(answer, fromMs, "UTC", output);
  const listed = answer.changes.map(({ of, hosts, metric }) => `${of === "server" ? hosts[0] : of} ${metric}`);
  return { answer, summary: lines[2] ?? "", lines, listed };
}

const SPECS = new Map<string, { readonly units: string; readonly slope: Slope }>([
  ...PROBE_SPECS.map((spec) => [spec.name, spec] as const),
  ["fan_speed", { units: "RPM", slope: "both" }],
  ["power", { units: "Watts", slope: "both" }],
]);
const EXACT = /^(swap_free|net_speed|net_lost|oom_kills|ecc_|cpu_throttled|fs_|gpu_ok)/;

const namesOf = (list: string) => expandHosts(list, 100_000) ?? [];
const valueAt = (signal: Signal | undefined, minute: number, host: number) =>
  typeof signal === "function" ? signal(minute, host) : signal;

function byHost<T>(byList: Readonly<Record<string, T>> = {}): Map<string, T> {
  return new Map(
    Object.entries(byList).flatMap(([list, value]) => namesOf(list).map((name) => [name, value] as const)),
  );
}

function dataOf(situation: Situation, hosts: ReadonlyMap<string, Signals>, startMs: number): DifferenceData {
  const { infra = [], units = {}, counters = [], everyS = 60, noise = 0.03, seed = 0 } = situation;
  const { history = 15 * DAY, minutes = RANGE_MINUTES } = situation;
  const [silent, drained] = [byHost(situation.silent), byHost(situation.drained)];
  const numbers = new Map([...hosts.keys()].map((name, number) => [name, number]));
  const metrics = [...new Set([...hosts.values()].flatMap(Object.keys))].map((name) => ({
    name,
    units: units[name] ?? SPECS.get(name)?.units ?? "",
    slope: counters.includes(name) ? "positive" : (SPECS.get(name)?.slope ?? "both"),
    tmaxS: Math.max(60, everyS),
  }));
  const sampled = (host: string, column: number, { fromMs, toMs, stepMs }: Period) => {
    const { name, slope } = metrics[column] as (typeof metrics)[number];
    const [signal, isSilent, number = 0] = [hosts.get(host)?.[name], silent.get(host), numbers.get(host)];
    if (signal === undefined) return undefined;
    const spread = slope !== "both" || EXACT.test(name) ? 0 : 2 * noise;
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
        sum += value * (1 + spread * (chance(sample, number * 256 + column, seed) - 0.5));
        count++;
      }
      values[step] = sum / count;
      total += count;
    }
    return total > 0 ? values : undefined;
  };
  return {
    servers: infra.flatMap(namesOf).map((host) => ({ cluster: "khab", host })),
    metricsOf: () => metrics,
    async read({ host, metric }, period) {
      const table = new Map<string, Float64Array>();
      for (const [column, { name }] of metrics.entries()) {
        for (const one of host !== undefined ? [host] : name === metric ? hosts.keys() : []) {
          const values = sampled(one, column, period);
          if (values !== undefined) table.set(host === undefined ? one : name, values);
        }
      }
      return table;
    },
    async drained({ fromMs, toMs, stepMs }) {
      const minuteOf = (step: number) => (fromMs + (step + 0.5) * stepMs - startMs) / MINUTE_MS;
      const stepsOf = (is: (minute: number) => boolean) =>
        Float64Array.from({ length: (toMs - fromMs) / stepMs }, (_, step) => Number(is(minuteOf(step))));
      return new Map([...drained].map(([host, is]) => [host, stepsOf(is)]));
    },
  };
}
