/** Parses, formats, shifts and zooms time ranges. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import type { Parameters } from "../frame/address.js";

/** A time range: a sliding window of length `lastMs`, a growing range that starts at `sinceMs`, or a fixed span. */
export type Range = { readonly lastMs: number } | { readonly sinceMs: number } | Span;

export interface Span {
  /** The bounds in epoch ms; fromMs precedes toMs. */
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

/**
 * Returns a range that shows an event and at least as much time before it as after it, or undefined if the default
 * range is suitable.
 */
export function getRangeForAge(ageMs: number): Range | undefined {
  const lastMs = [1, 3, 6, 12].map((hours) => hours * HOUR_MS).find((lengthMs) => lengthMs >= 2 * ageMs);
  return lastMs === undefined ? undefined : { lastMs };
}

/** The longest range that the server accepts. */
const LENGTH_MS_MAX = 20 * 365 * DAY_MS;
/** Minimum range length. It is long enough to contain a few samples from the fastest source. */
const LENGTH_MS_MIN = 30_000;

/** Units for formatting a duration, largest first. Weeks are listed last so that days are preferred. */
const UNITS_MS: Readonly<Record<string, number>> = {
  y: 365 * DAY_MS,
  d: DAY_MS,
  h: HOUR_MS,
  m: MINUTE_MS,
  s: 1_000,
  w: 7 * DAY_MS,
};

/** The earliest start time (in 2011) that the server accepts for a range that ends now. */
const SINCE_EARLIEST_MS = 1.3e12;

/** Parses a range from URL parameters. Returns undefined if they contain no valid range. */
export function parseRange({ from, to, range }: Parameters): Range | undefined {
  const [fromMs, toMs] = [parseEpochMs(from), parseEpochMs(to)];
  if (fromMs < toMs) return { fromMs, toMs };
  if (fromMs >= SINCE_EARLIEST_MS && to === undefined) return { sinceMs: fromMs };
  const lastMs = parseDuration(range);
  return lastMs === undefined || lastMs > LENGTH_MS_MAX ? undefined : { lastMs };
}

/**
 * The URL parameters that restore the default range. This also clears `why`, because with `why` set, `from` and `to`
 * refer to the marked span instead of the visible span.
 */
export const NO_RANGE: Parameters = { range: undefined, from: undefined, to: undefined, why: undefined };

/** Converts a range to the URL parameters that `parseRange` reads. */
export function formatRange(range: Range): Parameters {
  if ("lastMs" in range) return { ...NO_RANGE, range: formatRangeDuration(range.lastMs) };
  if ("sinceMs" in range) return { ...NO_RANGE, from: String(Math.floor(range.sinceMs / 1_000)) };
  // Round both ends the same way, so that a whole-second duration is preserved.
  const [from, to] = [Math.round(range.fromMs / 1_000), Math.round(range.toMs / 1_000)];
  return { ...NO_RANGE, from: String(from), to: String(to) };
}

/** Whether the range is open-ended, meaning that it always ends now. */
export function isOpen(range: Range): range is Exclude<Range, Span> {
  return !("toMs" in range);
}

/** Minimum duration shown for a range that has just begun. */
const SINCE_MS_MIN = 10_000;

/**
 * Resolves a range to a fixed span.
 * @param nowMs the end of an open range
 */
export function resolveRange(range: Range, nowMs: number): Span {
  if ("lastMs" in range) return { fromMs: nowMs - range.lastMs, toMs: nowMs };
  if ("sinceMs" in range) return { fromMs: range.sinceMs, toMs: Math.max(nowMs, range.sinceMs + SINCE_MS_MIN) };
  return range;
}

/** Parses a duration such as "6h" into ms. Returns undefined if it is invalid or zero. */
export function parseDuration(text: string | undefined): number | undefined {
  const [, count, unit = ""] = /^(\d{1,9})([smhdwy])$/.exec(text ?? "") ?? [];
  return Number(count) * (UNITS_MS[unit] ?? 0) || undefined;
}

/** Formats a duration using a preset's label if one matches, or else in the largest unit that divides it evenly. */
export function formatRangeDuration(lengthMs: number): string {
  const preset = PRESETS.find(({ lastMs }) => lastMs === lengthMs);
  if (preset !== undefined) return preset.label;
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, ms]) => lengthMs % ms === 0) ?? ["s", 1_000];
  return `${Math.ceil(lengthMs / unitMs)}${unit}`;
}

/** Parses epoch seconds into epoch ms. Returns NaN if the text is missing or invalid. */
export function parseEpochMs(text: string | undefined): number {
  return text !== undefined && /^\d{1,12}(\.\d+)?$/.test(text) ? Number(text) * 1_000 : Number.NaN;
}

/**
 * Shifts a span. If it would end near or after the current time, the result is an open-ended range.
 * @param by the offset in multiples of the span's length; -0.5 shifts it back by half its length
 */
export function shiftRange({ fromMs, toMs }: Span, by: number, nowMs: number): Range {
  const length = toMs - fromMs;
  return toMs + by * length >= nowMs - length / 50
    ? { lastMs: length }
    : { fromMs: fromMs + by * length, toMs: toMs + by * length };
}

/**
 * Zooms a span in or out.
 * @param factor 2 shows twice as much time, 0.5 half as much
 * @param aroundMs the time that keeps its position on the axis
 */
export function zoomRange({ fromMs, toMs }: Span, factor: number, aroundMs: number, nowMs: number): Range {
  const length = Math.min(LENGTH_MS_MAX, Math.max(LENGTH_MS_MIN, (toMs - fromMs) * factor));
  const fraction = (aroundMs - fromMs) / (toMs - fromMs);
  const endMs = aroundMs + (1 - fraction) * length;
  // The end of a live view may lag by up to one pixel.
  if (endMs >= nowMs - length / 50) return { lastMs: roundDuration(length) };
  return { fromMs: endMs - length, toMs: endMs };
}

/** Rounds a duration so that six hours does not become 21,601 s. The bounds of a range in a URL are whole seconds. */
function roundDuration(lengthMs: number): number {
  const unitMs = lengthMs < HOUR_MS / 2 ? 5_000 : MINUTE_MS;
  return Math.round(lengthMs / unitMs) * unitMs;
}

/**
 * Returns the span to display around a marked span. It includes the preceding baseline period and as much of the
 * following period as is available.
 */
export function getSurroundingSpan({ fromMs, toMs }: Span, nowMs: number): Span {
  const lengthMs = toMs - fromMs;
  return { fromMs: fromMs - 3 * lengthMs, toMs: Math.max(toMs, Math.min(toMs + 2 * lengthMs, nowMs)) };
}

/** Returns the span between two times given in either order, extended to the minimum length if necessary. */
export function createSpan(firstMs: number, secondMs: number): Span {
  const fromMs = Math.min(firstMs, secondMs);
  return { fromMs, toMs: Math.max(firstMs, secondMs, fromMs + LENGTH_MS_MIN) };
}
