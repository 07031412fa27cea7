/** Looks up what the carpet shows for a host at the selected time. */
import { formatValue } from "../../../../../core/chart/units.js";
import { findSpansAt } from "../../../data/spans-at.js";
import { timeline } from "../../../data/timeline.js";
import { formatCount } from "../../../text/numbers.js";
import { formatNear } from "../../../time/format.js";
import { isLive, nowMs, readingMs } from "../../../time/time.js";
import { BLANK, DOWN, IDLE, PLANNED_DOWN, UNKNOWN } from "./codes.js";
import type { Carpet } from "./use-carpet.js";

/**
 * Returns a function that looks up a host's code at the selected time. It reads signals, so callers update as the
 * cursor moves.
 */
export function getCodesAtCursor(carpet: Carpet): (host: number) => number {
  return getCodesAtStep(carpet, carpet.step.value);
}

/**
 * Returns a function that looks up a host's code at the end of the visible range (now, for a live range), regardless of
 * the cursor.
 */
export function getCodesAtEnd(carpet: Carpet): (host: number) => number {
  const count = carpet.history?.count ?? 0;
  return getCodesAtStep(carpet, isLive.value ? count : count - 1);
}

function getCodesAtStep({ codes, history, live }: Carpet, step: number): (host: number) => number {
  const count = history?.count ?? 0;
  if (step === count) {
    const now = live.value.codes;
    return (host) => now[host] ?? BLANK;
  }
  return (host) => codes?.[host * (count + 1) + step] ?? BLANK;
}

/** Returns a host's value at the selected time, or null if it has none. */
export function getSelectedValue({ history, live, step }: Carpet, host: number): number | null {
  const index = step.value;
  if (index === (history?.count ?? 0)) return live.value.columns?.values[host] ?? null;
  return history?.values[host]?.[index] ?? null;
}

/** Describes a host's state at the selected time, such as "load_one 0.3 of 32 cores" or "down". */
export function formatHostReading(carpet: Carpet, host: number): string {
  const { metric, units, scale, cores } = carpet;
  const code = getCodesAtCursor(carpet)(host);
  if (code === DOWN) return "down";
  if (code === PLANNED_DOWN) return "planned downtime";
  const value = getSelectedValue(carpet, host);
  if (code === UNKNOWN || value === null) return "no current value";
  const shown = `${metric} ${formatValue(value, units)}`;
  const coreCount = cores[host] ?? 0;
  const text = scale.isPerCore && coreCount > 0 ? `${shown} of ${formatCount(coreCount)} cores` : shown;
  return code === IDLE ? `${text}, allocated but idle` : text;
}

/** Lists the triggers that are firing on the host at the selected time. */
export function listFiringTriggers(host: string): string[] {
  return findSpansAt(timeline.value.spans, readingMs.value ?? nowMs())
    .filter(({ kind, hosts }) => kind === "alert" && hosts.includes(host))
    .map(({ trigger }) => trigger);
}

/** Formats the selected time as "now" or, for example, "at 04:30". */
export function formatSelectedTime(): string {
  const timeMs = readingMs.value;
  return timeMs === undefined ? "now" : `at ${formatNear(timeMs, nowMs())}`;
}
