/** What the carpet shows for a host at one time, as one byte. A line of several hosts shows the highest. */
import type { Values } from "../../../../../core/chart/paths.js";
import { IDLE_SHARE } from "../../../../../core/jobs/allocation.js";
import type { Steps } from "../../../../api/chart.js";
import type { Span } from "../../../time/range.js";
import type { Scale } from "./scale.js";

/** No host has a value, or this one did not exist yet. */
export const BLANK = 0;
/** Down as planned. */
export const AWAY = 1;
/** Its value is overdue, and the host is not known to be down. */
export const UNKNOWN = 2;
/** The first of LEVELS codes, from the lowest to the highest value of the scale. */
export const LOWEST = 3;
export const LEVELS = 64;
/** Allocated to a job that hardly uses it. */
export const IDLE = LOWEST + LEVELS;
export const BEYOND = IDLE + 1;
export const DOWN = BEYOND + 1;
export const CODES = DOWN + 1;

export interface History extends Steps {
  /** By host; undefined if nothing is known. */
  readonly values: readonly (Values | undefined)[];
  /** 0 at steps at which the host was down, 1 if that was planned. */
  readonly silent: readonly (Values | undefined)[];
  /** false: `silent` has not been loaded yet. */
  readonly isComplete: boolean;
}

export interface CodeOptions {
  readonly hosts: readonly string[];
  readonly cores: readonly (number | null)[];
  readonly scale: Scale;
  /** Times at which the jobs on a host should be busy, by host; absent if the metric does not tell how busy it is. */
  readonly held?: ReadonlyMap<string, readonly Span[]> | undefined;
}

/** @returns a code for each host and step, host by host; each host has one more, which is blank, for its current value */
export function codesOf(history: History, { hosts, cores, scale, held }: CodeOptions): Uint8Array {
  const { startMs, stepMs, count, values: all, silent, isComplete } = history;
  const width = count + 1;
  const codes = new Uint8Array(hosts.length * width);
  const isKnown = new Uint8Array(count);
  // There are hundreds of thousands of them: first the common case, then the exceptions.
  for (let host = 0; host < hosts.length; host++) {
    const values = all[host];
    if (values === undefined) continue;
    const toCode = coderOf(cores[host] ?? null, scale);
    for (let step = 0; step < count; step++) {
      const value = values[step] ?? null;
      if (value === null) continue;
      codes[host * width + step] = toCode(value);
      isKnown[step] = 1;
    }
  }
  for (const [host, name] of hosts.entries()) {
    const [values, silences] = [all[host], silent[host]];
    let isThere = false;
    for (let step = 0; step < count; step++) {
      const at = host * width + step;
      const silence = silences?.[step] ?? null;
      if (silence !== null) codes[at] = silence === 0 ? DOWN : AWAY;
      else if (codes[at] === BLANK && isThere && isKnown[step] === 1 && isComplete) codes[at] = UNKNOWN;
      isThere ||= typeof values?.[step] === "number";
    }
    for (const { fromMs, toMs } of held?.get(name) ?? []) {
      const first = Math.max(0, Math.ceil((fromMs - startMs) / stepMs));
      const end = Math.min(count, Math.ceil((toMs - startMs) / stepMs));
      for (let at = host * width + first; at < host * width + end; at++) codes[at] = heldCode(codes[at] ?? BLANK);
    }
  }
  return codes;
}

/** @returns IDLE instead of a low level, for a host that is allocated to a job */
export function heldCode(code: number): number {
  return code >= LOWEST && code < LOWEST + IDLE_SHARE * (LEVELS - 1) ? IDLE : code;
}

/** @param core number of cores of the host; null if unknown */
export function coderOf(core: number | null, { min, max, isPerCore, limit }: Scale): (value: number) => number {
  if (isPerCore && !core) return () => UNKNOWN;
  const unit = isPerCore ? (core ?? 1) : 1;
  const most = limit === undefined ? Number.POSITIVE_INFINITY : limit * unit;
  const [low, high, levels] = [min * unit, max * unit, (LEVELS - 1) / ((max - min) * unit)];
  return (value) => {
    if (value > most) return BEYOND;
    return LOWEST + Math.round((Math.min(high, Math.max(low, value)) - low) * levels);
  };
}
