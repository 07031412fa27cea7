/** Time state shared by all components on a page: the visible range, the cursor and the time zone. */

import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { isTimeZone } from "../../../core/chart/time-zone.js";
import { now, serverNowMs } from "../data/clock.js";
import { overview } from "../data/live.js";
import { address, getParameter, setParameters } from "../frame/address.js";
import {
  DEFAULT_RANGE,
  formatRange,
  getSurroundingSpan,
  isOpen,
  NO_RANGE,
  parseDuration,
  parseEpochMs,
  parseRange,
  type Range,
  resolveRange,
  type Span,
} from "./range.js";

/** A page's default range, with a label if it is not one of the standard ranges. */
export interface DefaultRange {
  readonly range: Range;
  readonly label: string;
}

const LAST_DAY: DefaultRange = { range: DEFAULT_RANGE, label: "" };

const pageRange = signal(LAST_DAY);

/** The start time of each main chart's data, in epoch ms; 0 if it is unknown or far in the past. */
export const dataStarts = signal<readonly number[]>([]);

/** The start time of the page's data, or 0 if any of the data starts before the page's default range. */
const recentDataStartMs = computed(() => {
  const usual = pageRange.value.range;
  const startMs = dataStarts.value.length === 0 ? 0 : Math.min(...dataStarts.value);
  return "lastMs" in usual && now.value - startMs < usual.lastMs ? startMs : 0;
});

export const defaultRange = computed((): DefaultRange => {
  const sinceMs = recentDataStartMs.value;
  return sinceMs === 0 ? pageRange.value : { range: { sinceMs }, label: "Since start" };
});

/**
 * Overrides the default range, which is normally the last day.
 * @param customRange must keep the same identity as long as it is unchanged; undefined means the last day
 * @returns false until the range has taken effect; callers should not request data before then
 */
export function useDefaultRange(customRange: DefaultRange | undefined): boolean {
  useLayoutEffect(() => {
    pageRange.value = customRange ?? LAST_DAY;
  }, [customRange]);
  useLayoutEffect(
    () => () => {
      pageRange.value = LAST_DAY;
    },
    [],
  );
  return pageRange.value === (customRange ?? LAST_DAY);
}

const chosenRange = computed(() => parseRange(address.value.query));

export const isDefaultRange = computed(() => chosenRange.value === undefined);

/** The marked span, encoded as a string so that changes to other URL parameters do not trigger a full reload. */
const markedText = computed(() => {
  const { path, query } = address.value;
  return path.length === 0 && query["why"] ? `${query["from"]} ${query["to"]}` : "";
});

/**
 * The span that the cluster page analyses, specified as `from=&to=&why=1`. The axis then shows a wider range around it.
 */
export const markedSpan = computed(() => {
  const [from, to] = markedText.value.split(" ");
  const span = parseRange({ from, to });
  return span === undefined || isOpen(span) ? undefined : span;
});

const hasClock = computed(() => now.value > 0);
const aroundMarked = computed(
  () => markedSpan.value && getSurroundingSpan(markedSpan.value, hasClock.value ? now.peek() : 0),
);

export const range = computed<Range>(() => aroundMarked.value ?? chosenRange.value ?? defaultRange.value.range);

/** The range that was shown before a span was marked. */
let rangeBeforeMark = NO_RANGE;

/** Opens "What was different?" for a span, and adds an entry to the browser history. */
export function markSpan(span: Span): void {
  if (markedSpan.peek() === undefined) rangeBeforeMark = chosenRange.peek() ? formatRange(range.peek()) : NO_RANGE;
  isMarking.value = false;
  setParameters({ ...formatRange(span), at: undefined, why: "1" });
}

/** Closes "What was different?" and restores the previous range. */
export function clearMarkedSpan(): void {
  setParameters({ ...rangeBeforeMark, at: undefined });
}

/**
 * Whether the user has been prompted to mark a span. In this mode, a touch drag selects a span instead of moving the
 * cursor.
 */
export const isMarking = signal(false);

/** Whether the range ends now and advances with time. */
export const isLive = computed(() => isOpen(range.value));

/**
 * Number of times that a live view advances per range length. It moves about one pixel at a time rather than every
 * second.
 */
const STEPS_PER_RANGE = 1_500;

const endMs = computed(() => {
  if (!isOpen(range.value)) return range.value.toMs;
  const lengthMs = "lastMs" in range.value ? range.value.lastMs : now.value - range.value.sinceMs;
  // The step is in whole seconds, like the times in URLs.
  const stepMs = Math.max(1, Math.round(lengthMs / STEPS_PER_RANGE / 1_000)) * 1_000;
  return Math.floor(now.value / stepMs) * stepMs;
});

/** The span shown by all charts on the page. Its end is 0 until the server first responds. */
export const view = computed<Span>(() => resolveRange(range.value, endMs.value));

/** The time under the pointer, in epoch ms. */
export const hoverMs = signal<number | undefined>(undefined);

/**
 * Returns the time if it is within the visible range, or undefined otherwise. Some tolerance is allowed, because URLs
 * use whole seconds and the end of a live view may lag by one pixel.
 */
function keepIfVisible(timeMs = Number.NaN): number | undefined {
  const { fromMs, toMs } = view.value;
  const lastMs = isLive.value ? Math.max(toMs, now.value) : toMs;
  return timeMs >= fromMs - 1_000 && timeMs <= lastMs + 1_000 ? timeMs : undefined;
}

/** The time pinned by a click, which is stored in the URL; undefined if it is outside the visible range. */
export const pinMs = computed(() => keepIfVisible(parseEpochMs(getParameter("at"))));

/** The time at the cursor, always within the visible range; undefined if there is no cursor. */
export const cursorMs = computed(() => keepIfVisible(hoverMs.value) ?? pinMs.value);

/**
 * Removes the pinned time from the URL if it is outside the range. Does nothing for a default range, which may still
 * change to include the pinned time. Call this in an effect.
 */
export function removeOutOfRangePin(): void {
  const isStray = getParameter("at") !== undefined && pinMs.value === undefined;
  if (isStray && !isDefaultRange.value && now.value > 0) setParameters({ at: undefined }, false);
}

/** Whether the visible range ends in the past. Links in recent notifications open a range that ends in the future. */
export const isPast = computed(() => !isLive.value && view.value.toMs < now.value);

/**
 * The time that the values in the right column refer to: the cursor time, or else the end of the visible range. It is
 * undefined for the current time.
 */
export const readingMs = computed(() => cursorMs.value ?? (isPast.value ? view.value.toMs : undefined));

/** The span that is being selected by dragging. */
export const selection = signal<Span | undefined>(undefined);

/** The offset of the "Compare with" period; undefined if no comparison is selected. */
export const compareMs = computed(() => parseDuration(getParameter("cmp")));

/** Changes the range of the whole page, and adds an entry to the browser history. */
export function chooseRange(chosen: Range): void {
  // The pointer is now over a different time.
  hoverMs.value = undefined;
  setParameters(formatRange(chosen));
}

/** Pins the cursor to a time. Passing undefined resets it to the current time. */
export function pinTime(timeMs: number | undefined): void {
  hoverMs.value = undefined;
  setParameters({ at: timeMs === undefined ? undefined : String(Math.round(timeMs / 1_000)) }, false);
}

/**
 * The display time zone. It is the user's own zone unless the URL specifies "UTC", "site" or a name such as
 * Europe/Berlin.
 */
export const zone = computed(() => {
  const requested = getParameter("tz");
  if (requested === "site") return overview.value?.timeZone ?? "UTC";
  return requested !== undefined && isTimeZone(requested) ? requested : getBrowserZone();
});

/** Returns the IANA name of the browser's time zone. */
export function getBrowserZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Returns the collector's time in epoch ms, without subscribing the caller to the clock. */
export function nowMs(): number {
  return serverNowMs();
}
