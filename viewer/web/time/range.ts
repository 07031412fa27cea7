/** Time ranges: read from an address, written back, moved and zoomed. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import type { Parameters } from "../frame/address.js";

/** The last `lastMs`, which moves with time; everything since `sinceMs`, which grows; or a fixed span. */
export type Range = { readonly lastMs: number } | { readonly sinceMs: number } | Span;

export interface Span {
  /** Epoch ms, fromMs before toMs. */
  readonly fromMs: number;
  readonly toMs: number;
}

export const PRESETS = [
  { label: "15m", lastMs: 15 * MINUTE_MS },
  { label: "1h", lastMs: HOUR_MS },
  { label: "6h", lastMs: 6 * HOUR_MS },
  { label: "24h", lastMs: DAY_MS },
  { label: "7d", lastMs: 7 * DAY_MS },
  { label: "30d", lastMs: 30 * DAY_MS },
  { label: "1y", lastMs: 365 * DAY_MS },
] as const;

export const DEFAULT_RANGE = { lastMs: DAY_MS };

/** @returns a range that shows an event and at least as much time before it; undefined if the default range does that well */
export function rangeForAge(ageMs: number): Range | undefined {
  const lastMs = [1, 3, 6, 12].map((hours) => hours * HOUR_MS).find((lengthMs) => lengthMs >= 2 * ageMs);
  return lastMs === undefined ? undefined : { lastMs };
}

/** The longest range that the server answers. */
const LENGTH_MS_MAX = 20 * 365 * DAY_MS;
/** Enough for a few values of the fastest source. */
const LENGTH_MS_MIN = 30_000;

/** Largest first, to write a length in whole units; weeks come last, because people count in days. */
const UNITS_MS: Readonly<Record<string, number>> = {
  y: 365 * DAY_MS,
  d: DAY_MS,
  h: HOUR_MS,
  m: MINUTE_MS,
  s: 1_000,
  w: 7 * DAY_MS,
};

/** The earliest start of a range until now that the server accepts: in 2011. */
const SINCE_EARLIEST_MS = 1.3e12;

/** @returns undefined if the address has no valid range */
export function parseRange({ from, to, range }: Parameters): Range | undefined {
  const [fromMs, toMs] = [epochMs(from), epochMs(to)];
  if (fromMs < toMs) return { fromMs, toMs };
  if (fromMs >= SINCE_EARLIEST_MS && to === undefined) return { sinceMs: fromMs };
  const lastMs = parseLength(range);
  return lastMs === undefined || lastMs > LENGTH_MS_MAX ? undefined : { lastMs };
}

/** The parameters of the default range. With `why`, `from` and `to` would be the marked time, not the shown one. */
export const NO_RANGE: Parameters = { range: undefined, from: undefined, to: undefined, why: undefined };

/** @returns the parameters for parseRange() */
export function formatRange(range: Range): Parameters {
  if ("lastMs" in range) return { ...NO_RANGE, range: formatLength(range.lastMs) };
  if ("sinceMs" in range) return { ...NO_RANGE, from: String(Math.floor(range.sinceMs / 1_000)) };
  // Both ends are rounded the same way, so that a length of whole seconds stays the same.
  const [from, to] = [Math.round(range.fromMs / 1_000), Math.round(range.toMs / 1_000)];
  return { ...NO_RANGE, from: String(from), to: String(to) };
}

/** Whether the range always ends now. */
export function isOpen(range: Range): range is Exclude<Range, Span> {
  return !("toMs" in range);
}

/** Minimum time that is shown for a range that has just begun. */
const SINCE_MS_MIN = 10_000;

/** @param nowMs the end of an open range */
export function viewOf(range: Range, nowMs: number): Span {
  if ("lastMs" in range) return { fromMs: nowMs - range.lastMs, toMs: nowMs };
  if ("sinceMs" in range) return { fromMs: range.sinceMs, toMs: Math.max(nowMs, range.sinceMs + SINCE_MS_MIN) };
  return range;
}

/** @param text "6h" @returns ms */
export function parseLength(text: string | undefined): number | undefined {
  const [, count, unit = ""] = /^(\d{1,9})([smhdwy])$/.exec(text ?? "") ?? [];
  return Number(count) * (UNITS_MS[unit] ?? 0) || undefined;
}

export function formatLength(lengthMs: number): string {
  const preset = PRESETS.find(({ lastMs }) => lastMs === lengthMs);
  if (preset !== undefined) return preset.label;
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, ms]) => lengthMs % ms === 0) ?? ["s", 1_000];
  return `${Math.ceil(lengthMs / unitMs)}${unit}`;
}

export function epochMs(text: string | undefined): number {
  return text !== undefined && /^\d{1,12}(\.\d+)?$/.test(text) ? Number(text) * 1_000 : Number.NaN;
}

/**
 * @param by in lengths of the range: -0.5 is half a length earlier
 * @returns a range that always ends now, if this one would end about now or later
 */
export function shifted({ fromMs, toMs }: Span, by: number, nowMs: number): Range {
  const length = toMs - fromMs;
  return toMs + by * length >= nowMs - length / 50
    ? { lastMs: length }
    : { fromMs: fromMs + by * length, toMs: toMs + by * length };
}

/**
 * @param factor 2 is twice the time, 0.5 half
 * @param aroundMs keeps its place on the axis
 */
export function zoomed({ fromMs, toMs }: Span, factor: number, aroundMs: number, nowMs: number): Range {
  const length = Math.min(LENGTH_MS_MAX, Math.max(LENGTH_MS_MIN, (toMs - fromMs) * factor));
  const part = (aroundMs - fromMs) / (toMs - fromMs);
  const endMs = aroundMs + (1 - part) * length;
  // The end of a live view may be up to a pixel old.
  if (endMs >= nowMs - length / 50) return { lastMs: roundLength(length) };
  return { fromMs: endMs - length, toMs: endMs };
}

/** Six hours stay six hours, not 21,601 s: the ends of a range in an address are whole seconds. */
function roundLength(lengthMs: number): number {
  const unitMs = lengthMs < HOUR_MS / 2 ? 5_000 : MINUTE_MS;
  return Math.round(lengthMs / unitMs) * unitMs;
}

/** @returns what is shown around a marked time: what it is compared with, and as much of what followed as there is */
export function around({ fromMs, toMs }: Span, nowMs: number): Span {
  const lengthMs = toMs - fromMs;
  return { fromMs: fromMs - 3 * lengthMs, toMs: Math.max(toMs, Math.min(toMs + 2 * lengthMs, nowMs)) };
}

/** @returns a range that is long enough to be shown */
export function spanOf(oneMs: number, otherMs: number): Span {
  const fromMs = Math.min(oneMs, otherMs);
  return { fromMs, toMs: Math.max(oneMs, otherMs, fromMs + LENGTH_MS_MIN) };
}
