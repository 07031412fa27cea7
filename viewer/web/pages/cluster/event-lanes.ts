/** Places events on the time axis in a fixed number of lanes, each with its name beside or within its bar. */
import { SEVERITIES } from "../../../../core/model/alerts/alert.js";
import type { TimelineSpan } from "../../../api/timeline.js";

export interface PlacedEvent {
  readonly span: TimelineSpan;
  /** From 0. */
  readonly lane: number;
  /** The bar, px from the left edge. */
  readonly leftPx: number;
  readonly widthPx: number;
  /** Position of its name. */
  readonly side: "before" | "after" | "within";
}

export interface LaneOptions {
  readonly lanes: number;
  readonly widthPx: number;
  /** Whether the shown time ends now. */
  readonly isLive: boolean;
  /** Position of a time, px. */
  readonly leftOf: (timeMs: number) => number;
  /** Width of the name. */
  readonly textPxOf: (span: TimelineSpan) => number;
}

const BAR_PX_MIN = 6;
const GAP_PX = 12;
/** Padding of a name within its bar. */
const GROUND_PX = 10;

/**
 * The most important events are placed first: those that are firing, unless the past is shown, then the most severe, then the
 * newest. Alerts that can wait come last.
 * @returns the placed events, and the number of hidden incidents; one that fired several times counts once
 */
export function placeEvents(spans: readonly TimelineSpan[], options: LaneOptions) {
  const { lanes, widthPx, isLive, leftOf, textPxOf } = options;
  const taken: (readonly [number, number])[][] = Array.from({ length: lanes }, () => []);
  const placed: PlacedEvent[] = [];
  for (const span of inOrder(spans, isLive)) {
    const beganPx = leftOf(span.fromMs);
    const leftPx = Math.max(0, beganPx);
    const endPx = Math.min(widthPx, span.toMs === 0 ? widthPx : leftOf(span.toMs));
    const barPx = Math.max(BAR_PX_MIN, endPx - leftPx);
    const start = Math.min(leftPx, widthPx - barPx);
    const textPx = textPxOf(span);
    const end = start + barPx;
    const beside = [["after", start, end + textPx] as const, ["before", start - textPx, end] as const];
    const within = barPx < textPx + GROUND_PX ? [] : [["within", start, end] as const];
    // The name of an event that began earlier is at the left edge, where people look for it.
    const sides = beganPx < 0 ? [...within, ...beside] : [...beside, ...within];
    const places = sides.flatMap(([side, from, to]) =>
      from < 0 || to > widthPx
        ? []
        : taken.map((lane, i) => ({ side, from, to, lane: i, isFree: isFree(lane, from, to) })),
    );
    const place = places.find(({ isFree }) => isFree);
    if (place === undefined) continue;
    taken[place.lane]?.push([place.from, place.to]);
    placed.push({ span, lane: place.lane, leftPx: start, widthPx: barPx, side: place.side });
  }
  return { placed, hidden: incidentsIn(spans) - incidentsIn(placed.map(({ span }) => span)) };
}

export function incidentsIn(spans: readonly TimelineSpan[]): number {
  return new Set(spans.map(({ id }) => id)).size;
}

/** Repetitions of an incident come last, so that they leave room for others. */
function inOrder(spans: readonly TimelineSpan[], isLive: boolean): TimelineSpan[] {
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
