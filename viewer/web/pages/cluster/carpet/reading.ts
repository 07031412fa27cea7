/** What the carpet shows for one host at the selected time. */
import { formatValue } from "../../../../../core/chart/units.js";
import { spansAt } from "../../../data/spans-at.js";
import { timeline } from "../../../data/timeline.js";
import { formatCount } from "../../../text/numbers.js";
import { formatNear } from "../../../time/format.js";
import { isLive, nowMs, readingMs } from "../../../time/time.js";
import { AWAY, BLANK, DOWN, IDLE, UNKNOWN } from "./codes.js";
import type { Carpet } from "./use-carpet.js";

/** Reads signals, so callers follow the cursor. @returns the code of each host at the selected time */
export function codesNow(carpet: Carpet): (host: number) => number {
  return codesAt(carpet, carpet.step.value);
}

/** The same, regardless of the cursor: now, or at the end of a past range. */
export function codesAtEnd(carpet: Carpet): (host: number) => number {
  const count = carpet.history?.count ?? 0;
  return codesAt(carpet, isLive.value ? count : count - 1);
}

function codesAt({ codes, history, live }: Carpet, step: number): (host: number) => number {
  const count = history?.count ?? 0;
  if (step === count) {
    const now = live.value.codes;
    return (host) => now[host] ?? BLANK;
  }
  return (host) => codes?.[host * (count + 1) + step] ?? BLANK;
}

export function valueAt({ history, live, step }: Carpet, host: number): number | null {
  const at = step.value;
  if (at === (history?.count ?? 0)) return live.value.columns?.values[host] ?? null;
  return history?.values[host]?.[at] ?? null;
}

/** "load_one 0.3 of 32 cores", "down" */
export function readingText(carpet: Carpet, host: number): string {
  const { metric, units, scale, cores } = carpet;
  const code = codesNow(carpet)(host);
  if (code === DOWN) return "down";
  if (code === AWAY) return "planned downtime";
  const value = valueAt(carpet, host);
  if (code === UNKNOWN || value === null) return "no current value";
  const shown = `${metric} ${formatValue(value, units)}`;
  const core = cores[host] ?? 0;
  const text = scale.isPerCore && core > 0 ? `${shown} of ${formatCount(core)} cores` : shown;
  return code === IDLE ? `${text}, allocated but idle` : text;
}

/** Triggers that fire on the host at the selected time. */
export function firingOn(host: string): string[] {
  return spansAt(timeline.value.spans, readingMs.value ?? nowMs())
    .filter(({ kind, hosts }) => kind === "alert" && hosts.includes(host))
    .map(({ trigger }) => trigger);
}

/** "now", "at 04:30" */
export function timeText(): string {
  const timeMs = readingMs.value;
  return timeMs === undefined ? "now" : `at ${formatNear(timeMs, nowMs())}`;
}
