/** Computes the notification schedule from a roster's shifts. */
import type { Shift } from "../../core/control-port/duty-response.js";
import type { CalendarShift, Span } from "./shifts.js";

export interface Team {
  /** Receivers that a roster can refer to. */
  readonly members: readonly string[];
  /** Receivers notified while nobody is on duty. */
  readonly fallback: readonly string[];
}

/** Returns the receiver with this name, ignoring case, or undefined if there is none. */
export function findMember(title: string, { members }: Team): string | undefined {
  const name = title.toLowerCase();
  return members.find((member) => member === title) ?? members.find((member) => member.toLowerCase() === name);
}

/**
 * Merges calendar shifts into consecutive periods that cover the whole span. Gaps are assigned to the fallback
 * receivers.
 */
export function buildSchedule(shifts: readonly CalendarShift[], team: Team, span: Span): Shift[] {
  const assignedShifts = shifts.flatMap((shift) => {
    const receiver = findMember(shift.title, team);
    return receiver === undefined ? [] : [{ ...shift, receiver }];
  });
  const boundaries = assignedShifts.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const times = [...new Set([span.fromMs, ...boundaries.filter((atMs) => atMs > span.fromMs && atMs < span.untilMs)])];
  const turns: Shift[] = [];
  for (const fromMs of times.sort((a, b) => a - b)) {
    const current = assignedShifts.filter((shift) => shift.fromMs <= fromMs && fromMs < shift.untilMs);
    const isGap = current.length === 0;
    const receivers = isGap ? [...team.fallback] : [...new Set(current.map(({ receiver }) => receiver))].sort();
    const previous = turns.at(-1);
    if (previous?.isGap === isGap && previous.receivers.join() === receivers.join()) continue;
    if (previous !== undefined) turns[turns.length - 1] = { ...previous, untilMs: fromMs };
    turns.push({ fromMs, untilMs: span.untilMs, receivers, isGap });
  }
  return turns;
}

const UNKNOWN_TITLES_MAX = 10;

/**
 * Describes the problems of a roster within the span, one sentence each.
 * @param timezone used for times in the text
 */
export function findRosterProblems(
  shifts: readonly CalendarShift[],
  team: Team,
  span: Span,
  timezone: string,
): string[] {
  const format = new Intl.DateTimeFormat("en-GB", {
    weekday: "short",
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
    timeZone: timezone,
  });
  const list = new Intl.ListFormat("en");
  const upcoming = shifts.filter(({ fromMs, untilMs }) => fromMs < span.untilMs && untilMs > span.fromMs);
  const unknown = new Set(upcoming.flatMap(({ title }) => (findMember(title, team) === undefined ? [title] : [])));
  const problems = [...unknown]
    .slice(0, UNKNOWN_TITLES_MAX)
    .map((title) => `${JSON.stringify(title)} has a shift, but there is no receiver with this name`);
  const [gap, ...more] = buildSchedule(shifts, team, span).filter(({ isGap }) => isGap);
  if (gap === undefined) return problems;
  const others = more.length === 0 ? "" : `, and ${more.length} more ${more.length === 1 ? "time" : "times"}`;
  const when = `from ${format.format(gap.fromMs)} to ${format.format(gap.untilMs)}${others}`;
  return [...problems, `nobody is on duty ${when}; Grate will notify ${list.format(team.fallback) || "nobody"}`];
}
