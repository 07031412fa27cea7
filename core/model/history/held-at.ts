/**
 * Evenly spaced times for which values are needed, such as the points of a chart. Step i contains the samples after time i - 1
 * up to and including time i; step 0 contains all earlier ones.
 */
export interface HeldAt {
  /** Epoch ms of time 0. */
  readonly startMs: number;
  /** Interval between two times; positive. */
  readonly stepMs: number;
}

/** Charts of a day or more use only some of these times, so a store can keep the samples needed for them separately. */
export const EVERY_SIX_MINUTES: HeldAt = Object.freeze({ startMs: 0, stepMs: 360_000 });

/**
 * In every eleventh step, two samples are needed. A prime number, because steps of hours or days are rarely multiples of it.
 */
const SPACING_EVERY = 11;

/** Fewer samples do not show the interval between them. */
export const SPACING_SAMPLES_MIN = 3;

export function stepOf({ startMs, stepMs }: HeldAt, timeMs: number): number {
  return Math.max(0, Math.ceil((timeMs - startMs) / stepMs));
}

/** @returns whether all times are multiples of six minutes */
export function isEverySixMinutes({ startMs, stepMs }: HeldAt): boolean {
  return startMs % EVERY_SIX_MINUTES.stepMs === 0 && stepMs % EVERY_SIX_MINUTES.stepMs === 0;
}

/**
 * Counts steps of six minutes from 1970, so that samples kept for all of them also serve charts that use only a few.
 * @returns how many of a step's newest samples are needed: the last one, whose value is shown, and in some steps the one before
 *   it, which shows the interval between samples
 */
export function samplesOf({ startMs, stepMs }: HeldAt, step: number): 1 | 2 {
  const first = startMs / EVERY_SIX_MINUTES.stepMs;
  const each = stepMs / EVERY_SIX_MINUTES.stepMs;
  const number = Number.isInteger(first) && Number.isInteger(each) ? first + step * each : step;
  // Converted to a 32-bit integer, because the remainder of a double takes ten times as long.
  return (number | 0) % SPACING_EVERY === 0 ? 2 : 1;
}
