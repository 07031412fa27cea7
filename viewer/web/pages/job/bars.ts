/** Pure functions that compute how much of its allocation a job uses: CPU, memory, network, disk and time. */

import { computeMean } from "../../../../core/chart/column.js";
import { formatValue, NO_VALUE } from "../../../../core/chart/units.js";
import { computeRunTimeMs, computeUsedFraction, findPeakMemoryMb } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import type { Colour } from "../../../chart/strips.js";
import { plural } from "../../text/numbers.js";
import { formatAge } from "../../time/age.js";
import { formatFraction } from "../jobs/job-text.js";
import type { Measurements, Spread } from "./job-metrics.js";

export interface Bar {
  readonly title: string;
  readonly colour: Colour;
  /** The fraction used, from 0 to 1; undefined if either the usage or the total is unknown. */
  readonly share: number | undefined;
  /** The formatted percentage, or the absolute usage if the fraction is unknown. */
  readonly value: string;
  readonly note: string;
}

const BYTES_PER_GBIT = 1.25e8;

/**
 * Builds a job's usage bars.
 * @param lifetime the measurements over the job's entire lifetime; undefined until loaded
 */
export function buildBars(job: ShownJob, lifetime: Measurements | undefined, nowMs: number): Bar[] {
  const createBar = (title: string, colour: Colour, share: number | undefined, note: string, used?: string): Bar => {
    const isKnown = share !== undefined || used !== undefined;
    const value = share === undefined ? (used ?? NO_VALUE) : formatFraction(share);
    return { title, colour, share, value, note: isKnown ? note : lifetime === undefined ? "" : "not measured" };
  };
  const computeFraction = (used: number | undefined, total: number | undefined) =>
    used === undefined || !total ? undefined : used / total;
  const format = (value: number | undefined, units: string) =>
    value === undefined ? undefined : formatValue(value, units);
  const { metrics = {}, averages = {} } = lifetime ?? {};

  const usedKb = getPeakMemoryKb(job, lifetime);
  const totalKb = job.memoryMb === undefined ? averages.mem_total : (1_024 * job.memoryMb) / job.hosts.length;
  const memoryNote = totalKb
    ? `peak ${formatValue(usedKb, "KB")} of ${formatValue(totalKb, "KB")} per host`
    : "peak per host";

  const sent = averageOverHosts(metrics.network);
  const rate = format(sent, "bytes/sec");
  const networkNote = averages.net_speed ? `${rate ?? ""} sent per host` : "sent per host; link speed unknown";

  const written = format(averageOverHosts(metrics.disk), "bytes/sec");
  const intervalMs = lifetime && metrics.disk && findBurstIntervalMs(metrics.disk, lifetime.stepMs);
  const diskNote = intervalMs ? `writes every ${formatAge(intervalMs)}` : `${written ?? NO_VALUE} written per host`;

  const length = formatAge(computeRunTimeMs(job, nowMs));
  const limit = formatAge(job.limitMs);
  const timeNote = job.limitMs ? `${length} of ${limit} requested` : "no time limit";
  return [
    createBar("CPU", 1, computeUsedFraction(job), `of ${plural(job.cores, "core")}, on average`),
    createBar("Memory", 2, computeFraction(usedKb, totalKb), memoryNote, format(usedKb, "KB")),
    createBar("Network", 3, computeFraction(sent, (averages.net_speed ?? 0) * BYTES_PER_GBIT), networkNote, rate),
    createBar("Disk", 5, computeFraction(averages.io_busymax, 100), diskNote, written),
    createBar("Time", 7, computeFraction(computeRunTimeMs(job, nowMs), job.limitMs), timeNote, length),
  ];
}

/** Whether the job is allocated only part of each host, in which case host metrics include other jobs. */
export function isShared({ cores, hosts }: ShownJob, lifetime: Measurements | undefined): boolean {
  // A scheduler may count a core once, whereas the host counts both of its hardware threads.
  return 2 * cores < hosts.length * (lifetime?.averages.cpu_num ?? 0);
}

/** Returns the job's peak memory usage on any one host, or undefined if it is unknown. */
export function getPeakMemoryKb(job: ShownJob, lifetime: Measurements | undefined): number | undefined {
  const measuredMb = findPeakMemoryMb(job);
  if (measuredMb !== undefined) return 1_024 * measuredMb;
  const peaks = lifetime?.metrics.memory?.lines.map(({ values, now }) => Math.max(now ?? 0, ...values.map(Number)));
  return peaks === undefined || isShared(job, lifetime) ? undefined : Math.max(...peaks);
}

const averageOverHosts = (spread: Spread | undefined) =>
  computeMean(spread?.lines.flatMap(({ values }) => values) ?? []);

/** Factor by which the rate must exceed the median to count as a burst. */
const BURST_FACTOR = 20;
const BURSTS_MIN = 3;

/** Returns the interval between bursts, rounded to whole minutes, or undefined if the bursts are irregular. */
function findBurstIntervalMs({ median: { values } }: Spread, stepMs: number): number | undefined {
  const sorted = values.filter((value) => value !== null).sort((a, b) => a - b);
  const limit = Math.max(BURST_FACTOR * (sorted[sorted.length >> 1] ?? 0), (sorted.at(-1) ?? 0) / 3);
  const isHigh = (i: number) => (values[i] ?? 0) > limit;
  const starts = values.flatMap((_, i) => (isHigh(i) && !isHigh(i - 1) ? [i] : []));
  const gaps = starts.slice(1).map((start, i) => start - (starts[i] ?? 0));
  const mean = computeMean(gaps) ?? 0;
  const isRegular = starts.length >= BURSTS_MIN && gaps.every((gap) => Math.abs(gap - mean) <= 1 + mean / 10);
  return isRegular ? Math.round((mean * stepMs) / 60_000) * 60_000 : undefined;
}
