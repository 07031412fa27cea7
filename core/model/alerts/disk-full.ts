/** Describes when the fullest disk of a host will be full. */

import type { OwnMetric } from "../hosts/own-metrics.js";

/**
 * Name of the series in which Grate records the estimated seconds until the disk is full, for hosts where an estimate
 * is possible.
 */
export const DISK_FULL = "disk_full_seconds" satisfies OwnMetric;

/** Name of gmond's metric for the usage of the fullest disk, in percent. */
export const DISK_USED = "part_max_used";

/** Uncertainty factor of the estimate. Eight out of ten disks fill up within this factor of the estimated time. */
const UNCERTAINTY_FACTOR = 1.5;

/** Longest time that is shown in minutes. Longer times are shown in hours. */
const MINUTES_MAX = 180;

interface TimeRange {
  readonly from: number;
  readonly to: number;
  readonly unit: "min" | "h";
}

/** Converts an estimate in seconds to a range in whole hours or in tens of minutes. */
export function computeDiskFullRange(seconds: number): TimeRange {
  const [from, to] = [seconds / 60 / UNCERTAINTY_FACTOR, (seconds / 60) * UNCERTAINTY_FACTOR];
  if (to > MINUTES_MAX) return { from: Math.floor(from / 60), to: Math.ceil(to / 60), unit: "h" };
  return { from: Math.floor(from / 10) * 10, to: Math.ceil(to / 10) * 10, unit: "min" };
}

/** Describes the estimate in one sentence. */
export function formatDiskFullEstimate(seconds: number): string {
  const { from, to, unit } = computeDiskFullRange(seconds);
  return `At this rate the fullest disk will be full in ${from} to ${to} ${unit}`;
}
