/**
 * Evenly spaced times for which values are needed, such as the points of a chart. Step i contains the samples after time i - 1
 * up to and including time i; step 0 contains all earlier ones.
 */
export interface TimeGrid {
  /** The first time in the grid, in epoch ms. */
  readonly startMs: number;
  /** Interval between consecutive times; must be positive. */
  readonly stepMs: number;
}

/**
 * The six-minute grid. Charts that span a day or more use a subset of these times, so a store can precompute the
 * samples that such charts need.
 */
export const EVERY_SIX_MINUTES: TimeGrid = Object.freeze({ startMs: 0, stepMs: 360_000 });

/**
 * In every Nth step, two samples are read instead of one, to determine the sampling interval. N is prime so that hourly
 * and daily steps are rarely multiples of it.
 */
const SPACING_EVERY = 11;

/** Minimum number of samples needed to determine the sampling interval. */
export const SPACING_SAMPLES_MIN = 3;

/** Returns the index of the step that contains a timestamp. */
export function getStepIndex({ startMs, stepMs }: TimeGrid, timeMs: number): number {
  return Math.max(0, Math.ceil((timeMs - startMs) / stepMs));
}

/** Whether all times in the grid are multiples of six minutes. */
export function isEverySixMinutes({ startMs, stepMs }: TimeGrid): boolean {
  return startMs % EVERY_SIX_MINUTES.stepMs === 0 && stepMs % EVERY_SIX_MINUTES.stepMs === 0;
}

/**
 * Returns how many of a step's newest samples are needed. The last sample provides the value; in some steps, the
 * previous sample is also needed to determine the sampling interval. Six-minute steps are numbered from the Unix epoch,
 * so that the samples stored for the full grid also serve charts that use only a subset of it.
 */
export function countNeededSamples({ startMs, stepMs }: TimeGrid, step: number): 1 | 2 {
  const first = startMs / EVERY_SIX_MINUTES.stepMs;
  const stride = stepMs / EVERY_SIX_MINUTES.stepMs;
  const index = Number.isInteger(first) && Number.isInteger(stride) ? first + step * stride : step;
  // Convert to a 32-bit integer, because taking the remainder of a double is ten times slower.
  return (index | 0) % SPACING_EVERY === 0 ? 2 : 1;
}
