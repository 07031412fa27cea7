/**
 * The three columns on every page: names, the plot area, and values at the cursor. The plot area has the same left and
 * right edges in all rows, so that a single cursor line spans the page and dragging works the same in every row.
 */
import { computed, signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { computeTimeTicks, TIME_NAMES } from "../../../core/chart/time-axis.js";
import { newestMs } from "../data/clusters.js";
import { connected } from "../data/live.js";
import { setParameters } from "../frame/address.js";
import { shortTimeNames } from "./format.js";
import { createSpan, formatRange, type Span, zoomRange } from "./range.js";
import {
  chooseRange,
  cursorMs,
  hoverMs,
  isLive,
  isMarking,
  markedSpan,
  nowMs,
  pinTime,
  selection,
  view,
  zone,
} from "./time.js";

/** Position and width of the middle column in px. The left edge is relative to the enclosing TimeFrame. */
export const plotArea = signal({ leftPx: 0, widthPx: 0 });

/** Minimum drag distance. Shorter drags count as clicks. */
const DRAG_PX_MIN = 6;
const WHEEL_FACTOR = 1.25;

/** Selects the elements that respond to the pointer; the enclosing TimeFrame handles their events. */
const PLOT_SELECTOR = "[data-past]";

/** Converts a position in the plot area to epoch ms, clamped to the visible range. */
export function pxToTime(leftPx: number): number {
  const { fromMs, toMs } = view.value;
  const fraction = Math.min(1, Math.max(0, leftPx / Math.max(1, plotArea.value.widthPx)));
  return fromMs + fraction * (toMs - fromMs);
}

/**
 * Converts a time to a pixel offset from the left edge of the plot area. Times outside the visible range map to
 * positions outside the plot area.
 */
export function timeToPx(timeMs: number): number {
  const { fromMs, toMs } = view.value;
  return ((timeMs - fromMs) / (toMs - fromMs)) * plotArea.value.widthPx;
}

export interface Edges {
  /** Distance from the left edge of the plot area. */
  readonly leftPx: number;
  /** The width; negative if the span is not in view. */
  readonly widthPx: number;
  /** Whether the span began before the visible range. */
  readonly isCut: boolean;
}

/** Computes the position of a span in the plot area. A `toMs` of 0 means that the span has not ended. */
export function computeEdges({ fromMs, toMs }: Span): Edges {
  const start = timeToPx(fromMs);
  const leftPx = Math.max(0, start);
  return {
    leftPx,
    widthPx: Math.min(plotArea.value.widthPx, timeToPx(toMs || view.value.toMs)) - leftPx,
    isCut: start < 0,
  };
}

const TICK_PX = 84;
/** Tick spacing for phones, which use shorter day names. */
const NARROW = { belowPx: 500, tickPx: 54 };

/** The labelled ticks on the time axis. Every chart draws a grid line at each tick. */
export const ticks = computed(() => {
  const { fromMs, toMs } = view.value;
  const { widthPx } = plotArea.value;
  if (widthPx === 0 || toMs === 0) return [];
  const isNarrow = widthPx < NARROW.belowPx;
  const count = Math.floor(widthPx / (isNarrow ? NARROW.tickPx : TICK_PX));
  return computeTimeTicks(fromMs, toMs, count, zone.value, isNarrow ? shortTimeNames : TIME_NAMES);
});

/** An SVG path with a grid line at each tick, long enough for the tallest chart. */
export const tickLines = computed(() =>
  ticks.value.map(({ timeMs }) => `M${Math.round(timeToPx(timeMs)) + 0.5} 0v999`).join(""),
);

/** Formats a number of pixels as a CSS length. */
export function px(length: number): string {
  return `${Math.round(length * 10) / 10}px`;
}

interface TimeFrameProps {
  readonly children: ComponentChildren;
  /** Called with the span selected by dragging. The default is to zoom in. */
  readonly onSelect?: (span: Span) => void;
}

/** Wraps everything on a page that has a time axis, and handles hovering, pinning and zooming. */
export function TimeFrame({ children, onSelect = chooseRange }: TimeFrameProps) {
  const frame = useRef<HTMLDivElement>(null);
  const dragFromPx = useRef<number | undefined>(undefined);

  const getLeftPx = (event: { readonly clientX: number }) =>
    event.clientX - (frame.current?.getBoundingClientRect().left ?? 0) - plotArea.value.leftPx;
  const isOnPlot = (event: Event) => event.target instanceof Element && event.target.closest(PLOT_SELECTOR) !== null;

  const onPointerMove = (event: PointerEvent) => {
    const leftPx = getLeftPx(event);
    if (dragFromPx.current !== undefined && (event.pointerType === "mouse" || isMarking.value)) {
      const isDrag = Math.abs(leftPx - dragFromPx.current) >= DRAG_PX_MIN;
      selection.value = isDrag ? createSpan(pxToTime(dragFromPx.current), pxToTime(leftPx)) : undefined;
    }
    hoverMs.value = isOnPlot(event) || dragFromPx.current !== undefined ? pxToTime(leftPx) : undefined;
  };
  const onPointerDown = (event: PointerEvent) => {
    if (event.button === 0 && isOnPlot(event)) dragFromPx.current = getLeftPx(event);
  };
  const onPointerUp = (event: PointerEvent) => {
    const startedOnPlot = dragFromPx.current !== undefined;
    dragFromPx.current = undefined;
    const chosen = selection.value;
    selection.value = undefined;
    if (chosen !== undefined) {
      // The end of a drag must not count as a click on the element underneath.
      addEventListener("click", suppressClick, { capture: true, once: true });
      setTimeout(() => removeEventListener("click", suppressClick, { capture: true }));
      onSelect(chosen);
    } else if (
      startedOnPlot &&
      event.target instanceof Element &&
      event.target.closest("a, button, [data-opens]") === null
    ) {
      pinTime(pxToTime(getLeftPx(event)));
    }
  };
  const onDblClick = (event: MouseEvent) => {
    if (!isOnPlot(event) || (event.target as Element).closest("a, button, [data-opens]") !== null) return;
    const { fromMs, toMs } = view.value;
    // The first click of the double-click pinned a time, so remove the pin in the same update.
    setParameters({ at: undefined, ...formatRange(zoomRange({ fromMs, toMs }, 2, (fromMs + toMs) / 2, nowMs())) });
  };
  const cancel = () => {
    dragFromPx.current = undefined;
    selection.value = undefined;
    hoverMs.value = undefined;
  };

  useEffect(() => {
    const element = frame.current;
    if (element === null) return;
    const measure = () => {
      const plot = element.querySelector<HTMLElement>(PLOT_SELECTOR);
      if (plot === null) return;
      const outer = element.getBoundingClientRect();
      const inner = plot.getBoundingClientRect();
      // On a wall display the page is zoomed, but drawing uses unzoomed CSS pixels.
      const zoom = element.currentCSSZoom ?? 1;
      const next = { leftPx: (inner.left - outer.left) / zoom, widthPx: inner.width / zoom };
      if (next.leftPx !== plotArea.value.leftPx || next.widthPx !== plotArea.value.widthPx) plotArea.value = next;
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    // Without Ctrl, the wheel scrolls the page. Listeners that may prevent scrolling must not be passive.
    const onWheel = (event: WheelEvent) => {
      if (!event.ctrlKey || !isOnPlot(event)) return;
      event.preventDefault();
      const factor = event.deltaY > 0 ? WHEEL_FACTOR : 1 / WHEEL_FACTOR;
      setParameters(formatRange(zoomRange(view.value, factor, pxToTime(getLeftPx(event)), nowMs())), false);
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => {
      observer.disconnect();
      element.removeEventListener("wheel", onWheel);
      hoverMs.value = undefined;
    };
  }, []);

  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: keyboard shortcuts do the same; see keys.ts
    <div
      ref={frame}
      class="time-frame"
      data-stale={staleSinceMs.value === undefined ? undefined : ""}
      onPointerMove={onPointerMove}
      onPointerDown={onPointerDown}
      onPointerUp={onPointerUp}
      onPointerCancel={cancel}
      onPointerLeave={cancel}
      onDblClick={onDblClick}
    >
      {children}
      <UnknownTime />
      <Selection />
      <CursorLine />
    </div>
  );
}

function suppressClick(event: Event): void {
  event.preventDefault();
  event.stopPropagation();
}

/**
 * The time at which values were last received; undefined while the values are fresh. It is used as "now" while the
 * collector is unreachable.
 */
export const staleSinceMs = computed(() =>
  !connected.value && isLive.value && newestMs.value > 0 ? newestMs.value : undefined,
);

/** Shades the period for which no data has been received yet. */
function UnknownTime() {
  const sinceMs = staleSinceMs.value;
  if (sinceMs === undefined) return null;
  const { leftPx, widthPx } = plotArea.value;
  const left = Math.min(widthPx, Math.max(0, timeToPx(sinceMs)));
  return <div class="unknown-time" aria-hidden="true" style={{ left: px(leftPx + left), width: px(widthPx - left) }} />;
}

const cursorPx = computed(() => {
  const timeMs = cursorMs.value;
  const { fromMs, toMs } = view.value;
  return timeMs === undefined || timeMs < fromMs || timeMs > toMs
    ? undefined
    : plotArea.value.leftPx + timeToPx(timeMs);
});

/** The cursor line: a single element for the whole page, which moves without re-rendering anything else. */
function CursorLine() {
  const leftPx = selection.value === undefined ? cursorPx.value : undefined;
  return leftPx === undefined ? null : <div class="cursor-line" aria-hidden="true" style={{ left: px(leftPx) }} />;
}

function Selection() {
  const chosen = selection.value ?? markedSpan.value;
  if (chosen === undefined) return null;
  const { leftPx, widthPx } = computeEdges(chosen);
  return (
    <div
      class="selection"
      aria-hidden="true"
      style={{ left: px(plotArea.value.leftPx + leftPx), width: px(widthPx) }}
    />
  );
}

export interface RowProps {
  readonly title: ComponentChildren;
  /** One or two lines of text below the title. */
  readonly detail?: ComponentChildren;
  /** Labels of the value axis, beside the plot area. */
  readonly scale?: ComponentChildren;
  readonly children: ComponentChildren;
  /** The row's value at the cursor, or its current value. */
  readonly reading?: ComponentChildren;
  readonly heightPx?: number;
  readonly testId?: string;
  readonly kind?: string;
}

/** One row of the three-column layout. On a phone, the reading appears above the plot area. */
export function Row({ title, detail, scale, children, reading, heightPx, testId, kind }: RowProps) {
  return (
    <section class="row" data-testid={testId} data-kind={kind}>
      <div class="row-name">
        <h2>{title}</h2>
        {detail !== undefined && <p class="quiet">{detail}</p>}
      </div>
      {scale}
      <div class="past" data-past="" style={heightPx === undefined ? {} : { height: px(heightPx) }}>
        {children}
      </div>
      <div class="reading">{reading}</div>
    </section>
  );
}
