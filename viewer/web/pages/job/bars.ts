/** How much of its allocation a job uses: CPU, memory, network, disk and time. Pure. */

import { meanOf } from "../../../../core/chart/column.js";
import { formatValue, NO_VALUE } from "../../../../core/chart/units.js";
import { lengthMs, mostMemoryMb, usedShare } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import type { Colour } from "../../../chart/strips.js";
import { plural } from "../../text/numbers.js";
import { formatAge } from "../../time/age.js";
import { shareText } from "../jobs/job-text.js";
import type { Measured, Spread } from "./job-metrics.js";

export interface Bar {
  readonly title: string;
  readonly colour: Colour;
  /** 0 to 1; undefined if either the use or the whole is unknown. */
  readonly share: number | undefined;
  /** The share, or else the use. */
  readonly value: string;
  readonly note: string;
}

const BYTES_PER_GBIT = 1.25e8;

/** @param life undefined while it is not known */
export function barsOf(job: ShownJob, life: Measured | undefined, nowMs: number): Bar[] {
  const bar = (title: string, colour: Colour, share: number | undefined, note: string, used?: string): Bar => {
    const isKnown = share !== undefined || used !== undefined;
    const value = share === undefined ? (used ?? NO_VALUE) : shareText(share);
    return { title, colour, share, value, note: isKnown ? note : life === undefined ? "" : "not measured" };
  };
  const part = (used: number | undefined, whole: number | undefined) =>
    used === undefined || !whole ? undefined : used / whole;
  const shown = (value: number | undefined, units: string) =>
    value === undefined ? undefined : formatValue(value, units);
  const { metrics = {}, averages = {} } = life ?? {};

  const usedKb = peakMemoryKb(job, life);
  const wholeKb = job.memoryMb === undefined ? averages.mem_total : (1_024 * job.memoryMb) / job.hosts.length;
  const memoryNote = wholeKb
    ? `at most ${formatValue(usedKb, "KB")} of ${formatValue(wholeKb, "KB")} per host`
    : "at most, per host";

  const sent = meanOfHosts(metrics.network);
  const rate = shown(sent, "bytes/sec");
  const networkNote = averages.net_speed ? `${rate ?? ""} sent per host` : "sent per host; link speed unknown";

  const written = shown(meanOfHosts(metrics.disk), "bytes/sec");
  const everyMs = life && metrics.disk && burstIntervalMs(metrics.disk, life.stepMs);
  const diskNote = everyMs ? `writes every ${formatAge(everyMs)}` : `${written ?? NO_VALUE} written per host`;

  const length = formatAge(lengthMs(job, nowMs));
  const limit = formatAge(job.limitMs);
  const timeNote = job.limitMs ? `${length} of ${limit} requested` : "no time limit";
  return [
    bar("CPU", 1, usedShare(job), `of ${plural(job.cores, "core")}, on average`),
    bar("Memory", 2, part(usedKb, wholeKb), memoryNote, shown(usedKb, "KB")),
    bar("Network", 3, part(sent, (averages.net_speed ?? 0) * BYTES_PER_GBIT), networkNote, rate),
    bar("Disk", 5, part(averages.io_busymax, 100), diskNote, written),
    bar("Time", 7, part(lengthMs(job, nowMs), job.limitMs), timeNote, length),
  ];
}

/** Whether the job has only part of its hosts, whose values then include other jobs. */
export function isShared({ cores, hosts }: ShownJob, life: Measured | undefined): boolean {
  // Schedulers may count cores where the host counts their two threads.
  return 2 * cores < hosts.length * (life?.averages.cpu_num ?? 0);
}

/** @returns the most that the job used on one host; undefined if that is unknown */
export function peakMemoryKb(job: ShownJob, life: Measured | undefined): number | undefined {
  const measuredMb = mostMemoryMb(job);
  if (measuredMb !== undefined) return 1_024 * measuredMb;
  const peaks = life?.metrics.memory?.lines.map(({ values, now }) => Math.max(now ?? 0, ...values.map(Number)));
  return peaks === undefined || isShared(job, life) ? undefined : Math.max(...peaks);
}

const meanOfHosts = (spread: Spread | undefined) => meanOf(spread?.lines.flatMap(({ values }) => values) ?? []);

/** A burst is this much above the usual rate. */
const BURST_FACTOR = 20;
const BURSTS_MIN = 3;

/** @returns the time between bursts, in whole minutes; undefined unless they are regular */
function burstIntervalMs({ median: { values } }: Spread, stepMs: number): number | undefined {
  const known = values.filter((value) => value !== null).sort((a, b) => a - b);
  const limit = Math.max(BURST_FACTOR * (known[known.length >> 1] ?? 0), (known.at(-1) ?? 0) / 3);
  const isHigh = (i: number) => (values[i] ?? 0) > limit;
  const starts = values.flatMap((_, i) => (isHigh(i) && !isHigh(i - 1) ? [i] : []));
  const gaps = starts.slice(1).map((at, i) => at - (starts[i] ?? 0));
  const mean = meanOf(gaps) ?? 0;
  const isRegular = starts.length >= BURSTS_MIN && gaps.every((gap) => Math.abs(gap - mean) <= 1 + mean / 10);
  return isRegular ? Math.round((mean * stepMs) / 60_000) * 60_000 : undefined;
}
