/**
 * Encodes a host's carpet state at a point in time as a single byte. A line shared by several hosts shows the highest
 * code.
 */
import type { Values } from "../../../../../core/chart/paths.js";
import { IDLE_FRACTION } from "../../../../../core/jobs/allocation.js";
import type { Steps } from "../../../../api/chart.js";
import type { Span } from "../../../time/range.js";
import type { Scale } from "./scale.js";

/** No host has a value, or this host did not exist yet. */
export const BLANK = 0;
/** The host is in planned downtime. */
export const PLANNED_DOWN = 1;
/** The host's value is stale, but the host is not known to be down. */
export const UNKNOWN = 2;
/** The first of LEVELS consecutive codes, which span the scale from its lowest to its highest value. */
export const LOWEST_LEVEL = 3;
export const LEVELS = 64;
/** The host is allocated to a job that is barely using it. */
export const IDLE = LOWEST_LEVEL + LEVELS;
export const OVER_LIMIT = IDLE + 1;
export const DOWN = OVER_LIMIT + 1;
export const CODE_COUNT = DOWN + 1;

export interface History extends Steps {
  /** Values by host; undefined for a host without data. */
  readonly values: readonly (Values | undefined)[];
  /**
   * One series per host, with the value 0 at steps where the host was down and 1 at steps where it was in planned
   * downtime.
   */
  readonly silent: readonly (Values | undefined)[];
  /** False until `silent` has been loaded. */
  readonly isComplete: boolean;
}

export interface CodeOptions {
  readonly hosts: readonly string[];
  readonly cores: readonly (number | null)[];
  readonly scale: Scale;
  /**
   * Periods during which each host is expected to be busy running jobs; absent if the metric does not measure
   * utilisation.
   */
  readonly allocations?: ReadonlyMap<string, readonly Span[]> | undefined;
}

/**
 * Computes a code for each host and step, in host-major order. Each host gets one extra blank code, reserved for its
 * current value.
 */
export function computeCodes(history: History, { hosts, cores, scale, allocations }: CodeOptions): Uint8Array {
  const { startMs, stepMs, count, values: all, silent, isComplete } = history;
  const width = count + 1;
  const codes = new Uint8Array(hosts.length * width);
  const isKnown = new Uint8Array(count);
  // There are hundreds of thousands of codes, so handle the common case first and the exceptions afterwards.
  for (let host = 0; host < hosts.length; host++) {
    const values = all[host];
    if (values === undefined) continue;
    const toCode = createEncoder(cores[host] ?? null, scale);
    for (let step = 0; step < count; step++) {
      const value = values[step] ?? null;
      if (value === null) continue;
      codes[host * width + step] = toCode(value);
      isKnown[step] = 1;
    }
  }
  for (const [host, name] of hosts.entries()) {
    const [values, silences] = [all[host], silent[host]];
    let hasAppeared = false;
    for (let step = 0; step < count; step++) {
      const index = host * width + step;
      const silence = silences?.[step] ?? null;
      if (silence !== null) codes[index] = silence === 0 ? DOWN : PLANNED_DOWN;
      else if (codes[index] === BLANK && hasAppeared && isKnown[step] === 1 && isComplete) codes[index] = UNKNOWN;
      hasAppeared ||= typeof values?.[step] === "number";
    }
    for (const { fromMs, toMs } of allocations?.get(name) ?? []) {
      const first = Math.max(0, Math.ceil((fromMs - startMs) / stepMs));
      const end = Math.min(count, Math.ceil((toMs - startMs) / stepMs));
      for (let index = host * width + first; index < host * width + end; index++)
        codes[index] = toAllocatedCode(codes[index] ?? BLANK);
    }
  }
  return codes;
}

/** Adjusts the code of a host that is allocated to a job: a low level becomes IDLE. */
export function toAllocatedCode(code: number): number {
  return code >= LOWEST_LEVEL && code < LOWEST_LEVEL + IDLE_FRACTION * (LEVELS - 1) ? IDLE : code;
}

/**
 * Creates a function that maps a host's values to codes.
 * @param coreCount the host's core count; null if unknown
 */
export function createEncoder(
  coreCount: number | null,
  { min, max, isPerCore, limit }: Scale,
): (value: number) => number {
  if (isPerCore && !coreCount) return () => UNKNOWN;
  const unit = isPerCore ? (coreCount ?? 1) : 1;
  const threshold = limit === undefined ? Number.POSITIVE_INFINITY : limit * unit;
  const [low, high, levels] = [min * unit, max * unit, (LEVELS - 1) / ((max - min) * unit)];
  return (value) => {
    if (value > threshold) return OVER_LIMIT;
    return LOWEST_LEVEL + Math.round((Math.min(high, Math.max(low, value)) - low) * levels);
  };
}
