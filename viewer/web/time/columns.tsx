/**
 * The three columns of every page: names, the past, and values at the cursor. The past has the same left and right edge in all
 * rows, so that one line crosses the page and a drag means the same everywhere.
 */
import { computed, signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { TIME_NAMES, timeTicks } from "../../../core/chart/time-axis.js";
import { newestMs } from "../data/clusters.js";
import { connected } from "../data/live.js";
import { choose } from "../frame/address.js";
import { shortTimeNames } from "./format.js";
import { formatRange, type Span, spanOf, zoomed } from "./range.js";
import {
  chooseRange,
  cursorMs,
  hoverMs,
  isLive,
  isMarking,
  marked,
  nowMs,
  pin,
  selection,
  view,
  zone,
} from "./time.js";

/** The middle column, px; left is measured from the frame of the page. */
export const past = signal({ leftPx: 0, widthPx: 0 });

/** Shorter drags count as clicks. */
const DRAG_PX_MIN = 6;
const WHEEL_FACTOR = 1.25;

/** Elements that can be pointed at; the frame around them handles the events. */
const PAST = "[data-past]";

export function timeAt(leftPx: number): number {
  const { fromMs, toMs } = view.value;
  const part = Math.min(1, Math.max(0, leftPx / Math.max(1, past.value.widthPx)));
  return fromMs + part * (toMs - fromMs);
}

/** @returns px from the left edge of the past; outside of it for times that are not shown */
export function leftOf(timeMs: number): number {
  const { fromMs, toMs } = view.value;
  return ((timeMs - fromMs) / (toMs - fromMs)) * past.value.widthPx;
}

export interface Edges {
  /** px from the left edge of the past. */
  readonly leftPx: number;
  /** Below 0 if it is not in view. */
  readonly widthPx: number;
  /** It began before the shown time. */
  readonly isCut: boolean;
}

/** Position of a time in the past that is shown. @param toMs 0: it has not ended */
export function edgesOf({ fromMs, toMs }: Span): Edges {
  const start = leftOf(fromMs);
  const leftPx = Math.max(0, start);
  return { leftPx, widthPx: Math.min(past.value.widthPx, leftOf(toMs || view.value.toMs)) - leftPx, isCut: start < 0 };
}

const TICK_PX = 84;
/** A phone has shorter names of days. */
const NARROW = { belowPx: 500, tickPx: 54 };

/** Labels of the time axis; every chart has a line at each of them. */
export const ticks = computed(() => {
  const { fromMs, toMs } = view.value;
  const { widthPx } = past.value;
  if (widthPx === 0 || toMs === 0) return [];
  const isNarrow = widthPx < NARROW.belowPx;
  const count = Math.floor(widthPx / (isNarrow ? NARROW.tickPx : TICK_PX));
  return timeTicks(fromMs, toMs, count, zone.value, isNarrow ? shortTimeNames : TIME_NAMES);
});

/** Lines at the ticks as a path of SVG, longer than any chart is high. */
export const tickLines = computed(() =>
  ticks.value.map(({ timeMs }) => `M${Math.round(leftOf(timeMs)) + 0.5} 0v999`).join(""),
);

/** As a CSS length. */
export function px(length: number): string {
  return `${Math.round(length * 10) / 10}px`;
}

interface TimeFrameProps {
  readonly children: ComponentChildren;
  /** What a drag does; by default it zooms. */
  readonly onSelect?: (span: Span) => void;
}

/** Surrounds everything on a page that has a time axis. */
export function TimeFrame({ children, onSelect = chooseRange }: TimeFrameProps) {
  const frame = useRef<HTMLDivElement>(null);
  const dragFromPx = useRef<number | undefined>(undefined);

  const leftPxOf = (event: { readonly clientX: number }) =>
    event.clientX - (frame.current?.getBoundingClientRect().left ?? 0) - past.value.leftPx;
  const isOnPast = (event: Event) => event.target instanceof Element && event.target.closest(PAST) !== null;

  const onPointerMove = (event: PointerEvent) => {
    const leftPx = leftPxOf(event);
    if (dragFromPx.current !== undefined && (event.pointerType === "mouse" || isMarking.value)) {
      const isDrag = Math.abs(leftPx - dragFromPx.current) >= DRAG_PX_MIN;
      selection.value = isDrag ? spanOf(timeAt(dragFromPx.current), timeAt(leftPx)) : undefined;
    }
    hoverMs.value = isOnPast(event) || dragFromPx.current !== undefined ? timeAt(leftPx) : undefined;
  };
  const onPointerDown = (event: PointerEvent) => {
    if (event.button === 0 && isOnPast(event)) dragFromPx.current = leftPxOf(event);
  };
  const onPointerUp = (event: PointerEvent) => {
    const isOurs = dragFromPx.current !== undefined;
    dragFromPx.current = undefined;
    const chosen = selection.value;
    selection.value = undefined;
    if (chosen !== undefined) {
      // The end of a drag must not count as a click on what is below.
      addEventListener("click", swallow, { capture: true, once: true });
      setTimeout(() => removeEventListener("click", swallow, { capture: true }));
      onSelect(chosen);
    } else if (isOurs && event.target instanceof Element && event.target.closest("a, button, [data-opens]") === null) {
      pin(timeAt(leftPxOf(event)));
    }
  };
  const onDblClick = (event: MouseEvent) => {
    if (!isOnPast(event) || (event.target as Element).closest("a, button, [data-opens]") !== null) return;
    const { fromMs, toMs } = view.value;
    // The first click has pinned a time, which is removed in the same step.
    choose({ at: undefined, ...formatRange(zoomed({ fromMs, toMs }, 2, (fromMs + toMs) / 2, nowMs())) });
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
      const shown = element.querySelector<HTMLElement>(PAST);
      if (shown === null) return;
      const outer = element.getBoundingClientRect();
      const inner = shown.getBoundingClientRect();
      // On a wall display the page is zoomed, but it is drawn in its own px.
      const zoom = element.currentCSSZoom ?? 1;
      const next = { leftPx: (inner.left - outer.left) / zoom, widthPx: inner.width / zoom };
      if (next.leftPx !== past.value.leftPx || next.widthPx !== past.value.widthPx) past.value = next;
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    // Without Ctrl the wheel scrolls the page. Listeners that may prevent scrolling must not be passive.
    const onWheel = (event: WheelEvent) => {
      if (!event.ctrlKey || !isOnPast(event)) return;
      event.preventDefault();
      const factor = event.deltaY > 0 ? WHEEL_FACTOR : 1 / WHEEL_FACTOR;
      choose(formatRange(zoomed(view.value, factor, timeAt(leftPxOf(event)), nowMs())), false);
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => {
      observer.disconnect();
      element.removeEventListener("wheel", onWheel);
      hoverMs.value = undefined;
    };
  }, []);

  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys do the same, see keys.ts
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

function swallow(event: Event): void {
  event.preventDefault();
  event.stopPropagation();
}

/** Without a connection to the collector, "now" is the time of the last values; undefined while they are fresh. */
export const staleSinceMs = computed(() =>
  !connected.value && isLive.value && newestMs.value > 0 ? newestMs.value : undefined,
);

/** Covers the time for which nothing is known yet. */
function UnknownTime() {
  const sinceMs = staleSinceMs.value;
  if (sinceMs === undefined) return null;
  const { leftPx, widthPx } = past.value;
  const left = Math.min(widthPx, Math.max(0, leftOf(sinceMs)));
  return <div class="unknown-time" aria-hidden="true" style={{ left: px(leftPx + left), width: px(widthPx - left) }} />;
}

const cursorPx = computed(() => {
  const timeMs = cursorMs.value;
  const { fromMs, toMs } = view.value;
  return timeMs === undefined || timeMs < fromMs || timeMs > toMs ? undefined : past.value.leftPx + leftOf(timeMs);
});

/** One element for the whole page, moved without rendering anything else. */
function CursorLine() {
  const at = selection.value === undefined ? cursorPx.value : undefined;
  return at === undefined ? null : <div class="cursor-line" aria-hidden="true" style={{ left: px(at) }} />;
}

function Selection() {
  const chosen = selection.value ?? marked.value;
  if (chosen === undefined) return null;
  const { leftPx, widthPx } = edgesOf(chosen);
  return (
    <div class="selection" aria-hidden="true" style={{ left: px(past.value.leftPx + leftPx), width: px(widthPx) }} />
  );
}

export interface RowProps {
  readonly title: ComponentChildren;
  /** A line or two below the title. */
  readonly detail?: ComponentChildren;
  /** Numbers of the value axis, beside the past. */
  readonly scale?: ComponentChildren;
  readonly children: ComponentChildren;
  /** Its value at the cursor, else now. */
  readonly reading?: ComponentChildren;
  readonly heightPx?: number;
  readonly testId?: string;
  readonly kind?: string;
}

/** One row of the three columns; on a phone the reading is above the past. */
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
