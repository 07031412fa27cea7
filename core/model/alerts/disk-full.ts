/** Describes when the fullest disk of a host will be full. */

import type { OwnMetric } from "../hosts/own-metrics.js";

/** A series written by Grate: the remaining seconds, for hosts where they can be estimated. */
export const DISK_FULL = "disk_full_seconds" satisfies OwnMetric;

/** gmond's metric, in %. */
export const DISK_USED = "part_max_used";

/** Eight of ten disks are full within the resulting range. */
const SPREAD = 1.5;

/** Longer times are shown in hours. */
const MINUTES_MAX = 180;

interface TimeRange {
  readonly from: number;
  readonly to: number;
  readonly unit: "min" | "h";
}

/** @param seconds the estimate @returns a range in whole hours, or in tens of minutes */
export function diskFullRange(seconds: number): TimeRange {
  const [from, to] = [seconds / 60 / SPREAD, (seconds / 60) * SPREAD];
  if (to > MINUTES_MAX) return { from: Math.floor(from / 60), to: Math.ceil(to / 60), unit: "h" };
  return { from: Math.floor(from / 10) * 10, to: Math.ceil(to / 10) * 10, unit: "min" };
}

/** Describes the estimate in one sentence. */
export function diskFullText(seconds: number): string {
  const { from, to, unit } = diskFullRange(seconds);
  return `At this rate the fullest disk will be full in ${from} to ${to} ${unit}`;
}
