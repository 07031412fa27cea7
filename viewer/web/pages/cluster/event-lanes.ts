/** Lays out events on the time axis in a fixed number of lanes. Each event's name goes beside or inside its bar. */
import { SEVERITIES } from "../../../../core/model/alerts/alert.js";
import type { TimelineSpan } from "../../../api/timeline.js";

export interface PlacedEvent {
  readonly span: TimelineSpan;
  /** Zero-based lane index. */
  readonly lane: number;
  /** Position of the bar, in px from the left edge. */
  readonly leftPx: number;
  readonly widthPx: number;
  /** Where the name goes relative to the bar. */
  readonly side: "before" | "after" | "within";
}

export interface LaneOptions {
  readonly lanes: number;
  readonly widthPx: number;
  /** Whether the visible range ends now. */
  readonly isLive: boolean;
  /** Converts a time to a horizontal position in px. */
  readonly getLeftPx: (timeMs: number) => number;
  /** Returns the width of an event's name. */
  readonly measureLabel: (span: TimelineSpan) => number;
}

const BAR_PX_MIN = 6;
const GAP_PX = 12;
/** Padding of a name inside its bar. */
const PADDING_PX = 10;

/**
 * Assigns events to lanes, most important first: firing events (unless a past range is shown), then the most severe,
 * then the newest. Non-urgent alerts come last.
 * @returns the placed events and the number of hidden incidents; an incident that fired several times counts once
 */
export function placeEvents(spans: readonly TimelineSpan[], options: LaneOptions) {
  const { lanes, widthPx, isLive, getLeftPx, measureLabel } = options;
  const taken: (readonly [number, number])[][] = Array.from({ length: lanes }, () => []);
  const placed: PlacedEvent[] = [];
  for (const span of sortByImportance(spans, isLive)) {
    const startPx = getLeftPx(span.fromMs);
    const leftPx = Math.max(0, startPx);
    const endPx = Math.min(widthPx, span.toMs === 0 ? widthPx : getLeftPx(span.toMs));
    const barPx = Math.max(BAR_PX_MIN, endPx - leftPx);
    const start = Math.min(leftPx, widthPx - barPx);
    const textPx = measureLabel(span);
    const end = start + barPx;
    const beside = [["after", start, end + textPx] as const, ["before", start - textPx, end] as const];
    const within = barPx < textPx + PADDING_PX ? [] : [["within", start, end] as const];
    // If an event started before the range, its name goes at the left edge, where users expect it.
    const sides = startPx < 0 ? [...within, ...beside] : [...beside, ...within];
    const slots = sides.flatMap(([side, from, to]) =>
      from < 0 || to > widthPx
        ? []
        : taken.map((lane, i) => ({ side, from, to, lane: i, isFree: isFree(lane, from, to) })),
    );
    const slot = slots.find(({ isFree }) => isFree);
    if (slot === undefined) continue;
    taken[slot.lane]?.push([slot.from, slot.to]);
    placed.push({ span, lane: slot.lane, leftPx: start, widthPx: barPx, side: slot.side });
  }
  return { placed, hidden: countIncidents(spans) - countIncidents(placed.map(({ span }) => span)) };
}

/** Counts the distinct incidents that the spans belong to. */
export function countIncidents(spans: readonly TimelineSpan[]): number {
  return new Set(spans.map(({ id }) => id)).size;
}

/**
 * Sorts spans by importance. Repeated spans of the same incident come last, so that they do not crowd out other
 * incidents.
 */
function sortByImportance(spans: readonly TimelineSpan[], isLive: boolean): TimelineSpan[] {
  const rank = ({ kind, toMs, severity, isQuiet }: TimelineSpan) => {
    if (isQuiet) return -2;
    return kind === "alert" ? SEVERITIES.indexOf(severity) + (isLive && toMs === 0 ? SEVERITIES.length : 0) : -1;
  };
  const sorted = [...spans].sort((a, b) => rank(b) - rank(a) || b.fromMs - a.fromMs);
  const first = new Map(sorted.toReversed().map((span) => [span.id, span]));
  const isFirst = (span: TimelineSpan) => first.get(span.id) === span;
  return [...sorted.filter(isFirst), ...sorted.filter((span) => !isFirst(span))];
}

function isFree(lane: readonly (readonly [number, number])[], from: number, to: number): boolean {
  return lane.every(([start, end]) => to + GAP_PX <= start || from >= end + GAP_PX);
}
