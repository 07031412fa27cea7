/** Defines the contents of each frame in the kill test. Used by both the feeder and the checks. */
import type { SeriesKey } from "../../../core/model/history/series.js";

export const CLUSTER = "killed";
const START_MS = 1_700_000_000_000;
const STEP_MS = 2_000;

/** Number of RRD rows, one per frame. It is kept small because all rows are read after each kill. */
export const RRD_ROWS = 400;
export const RRD_CONFIG = { dir: "rrds", step: `${STEP_MS / 1_000}s`, rras: [`RRA:AVERAGE:0.5:1:${RRD_ROWS}`] };

export interface KilledSeries {
  readonly key: SeriesKey;
  readonly isText: boolean;
}

/** The test series. They span enough hosts that a spill needs more than one batch. */
export const SERIES: readonly KilledSeries[] = Array.from({ length: 100 }, (_, host) => host).flatMap((host) =>
  ["number", "text"].map((metric) => ({
    key: { cluster: CLUSTER, host: `h${host}`, metric },
    isText: metric === "text",
  })),
);

/** Returns the time of the frame with the given number. */
export function getFrameTimeMs(frame: number): number {
  return START_MS + frame * STEP_MS;
}

/** Returns the number of the frame at the given time. */
export function getFrameNumber(timeMs: number): number {
  return (timeMs - START_MS) / STEP_MS;
}

/** Computes the deterministic value of a numeric series in a frame. */
export function computeNumber(series: number, frame: number): number {
  // Some series change in every frame, some hardly ever, and some have many digits.
  if (series % 5 === 0) return Math.sin(series + frame);
  return Math.floor(frame / (1 + (series % 7))) + series / 100;
}

/** Computes the deterministic value of a string series in a frame. */
export function computeText(series: number, frame: number): string {
  return `text ${series} ${Math.floor(frame / (1 + (series % 50)))}`;
}
