/** Determines who is notified when, from the shifts of a roster. */
import type { Turn } from "../../core/control-port/duty-response.js";
import type { Shift, Span } from "./shifts.js";

export interface Team {
  /** Receivers that a roster can name. */
  readonly members: readonly string[];
  /** Receivers notified while nobody is on duty. */
  readonly fallback: readonly string[];
}

/** @returns the receiver with this name, ignoring case; undefined if there is none */
export function memberNamed(title: string, { members }: Team): string | undefined {
  const name = title.toLowerCase();
  return members.find((member) => member === title) ?? members.find((member) => member.toLowerCase() === name);
}

/** @returns turns that cover the whole span without gaps */
export function turnsOf(shifts: readonly Shift[], team: Team, span: Span): Turn[] {
  const named = shifts.flatMap((shift) => {
    const receiver = memberNamed(shift.title, team);
    return receiver === undefined ? [] : [{ ...shift, receiver }];
  });
  const changes = named.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const times = [...new Set([span.fromMs, ...changes.filter((atMs) => atMs > span.fromMs && atMs < span.untilMs)])];
  const turns: Turn[] = [];
  for (const fromMs of times.sort((a, b) => a - b)) {
    const now = named.filter((shift) => shift.fromMs <= fromMs && fromMs < shift.untilMs);
    const isGap = now.length === 0;
    const receivers = isGap ? [...team.fallback] : [...new Set(now.map(({ receiver }) => receiver))].sort();
    const before = turns.at(-1);
    if (before?.isGap === isGap && before.receivers.join() === receivers.join()) continue;
    if (before !== undefined) turns[turns.length - 1] = { ...before, untilMs: fromMs };
    turns.push({ fromMs, untilMs: span.untilMs, receivers, isGap });
  }
  return turns;
}

const UNKNOWN_MAX = 10;

/** @param timezone for times in the text @returns what is wrong with a roster in that span, one sentence each */
export function rosterFaults(shifts: readonly Shift[], team: Team, span: Span, timezone: string): string[] {
  const format = new Intl.DateTimeFormat("en-GB", {
    weekday: "short",
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
    timeZone: timezone,
  });
  const list = new Intl.ListFormat("en");
  const ahead = shifts.filter(({ fromMs, untilMs }) => fromMs < span.untilMs && untilMs > span.fromMs);
  const unknown = new Set(ahead.flatMap(({ title }) => (memberNamed(title, team) === undefined ? [title] : [])));
  const faults = [...unknown]
    .slice(0, UNKNOWN_MAX)
    .map((title) => `${JSON.stringify(title)} has a shift, but there is no receiver of this name`);
  const [gap, ...more] = turnsOf(shifts, team, span).filter(({ isGap }) => isGap);
  if (gap === undefined) return faults;
  const others = more.length === 0 ? "" : `, and ${more.length} more ${more.length === 1 ? "time" : "times"}`;
  const when = `from ${format.format(gap.fromMs)} to ${format.format(gap.untilMs)}${others}`;
  return [...faults, `nobody is on duty ${when}; then Grate notifies ${list.format(team.fallback) || "nobody"}`];
}
