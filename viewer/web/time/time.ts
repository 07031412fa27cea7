/** The time of a page, shared by all of its parts: what the charts show, where the cursor is, and the time zone. */

import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { isTimeZone } from "../../../core/chart/time-zone.js";
import { now, serverNowMs } from "../data/clock.js";
import { overview } from "../data/live.js";
import { address, choose, parameter } from "../frame/address.js";
import {
  around,
  DEFAULT_RANGE,
  epochMs,
  formatRange,
  isOpen,
  NO_RANGE,
  parseLength,
  parseRange,
  type Range,
  type Span,
  viewOf,
} from "./range.js";

/** What a page shows by default, with a label if that is not one of the usual ranges. */
export interface DefaultRange {
  readonly range: Range;
  readonly label: string;
}

const THE_DAY: DefaultRange = { range: DEFAULT_RANGE, label: "" };

const pageRange = signal(THE_DAY);

/** For each main chart of the page: when its data begins, epoch ms; 0 if that is unknown or long ago. */
export const dataStarts = signal<readonly number[]>([]);

/** 0 unless all data of the page begins within its usual range. */
const youngSinceMs = computed(() => {
  const usual = pageRange.value.range;
  const startMs = dataStarts.value.length === 0 ? 0 : Math.min(...dataStarts.value);
  return "lastMs" in usual && now.value - startMs < usual.lastMs ? startMs : 0;
});

export const defaultRange = computed((): DefaultRange => {
  const sinceMs = youngSinceMs.value;
  return sinceMs === 0 ? pageRange.value : { range: { sinceMs }, label: "Since start" };
});

/**
 * For pages whose default is not the last day.
 * @param own the same object until it changes; undefined: the last day
 * @returns false until it is in effect: nothing should be requested before
 */
export function useDefaultRange(own: DefaultRange | undefined): boolean {
  useLayoutEffect(() => {
    pageRange.value = own ?? THE_DAY;
  }, [own]);
  useLayoutEffect(
    () => () => {
      pageRange.value = THE_DAY;
    },
    [],
  );
  return pageRange.value === (own ?? THE_DAY);
}

const chosenRange = computed(() => parseRange(address.value.query));

export const isDefaultRange = computed(() => chosenRange.value === undefined);

/** As text, so that other parameters can change without loading everything again. */
const markedText = computed(() => {
  const { path, query } = address.value;
  return path.length === 0 && query["why"] ? `${query["from"]} ${query["to"]}` : "";
});

/** The time that the cluster page explains: `from=&to=&why=1`. The axis then shows more than that. */
export const marked = computed(() => {
  const [from, to] = markedText.value.split(" ");
  const span = parseRange({ from, to });
  return span === undefined || isOpen(span) ? undefined : span;
});

const hasClock = computed(() => now.value > 0);
const aroundMarked = computed(() => marked.value && around(marked.value, hasClock.value ? now.peek() : 0));

export const range = computed<Range>(() => aroundMarked.value ?? chosenRange.value ?? defaultRange.value.range);

/** What was shown before a time was marked. */
let unmarked = NO_RANGE;

/** Opens "What was different?" for this time, as a step for the back button. */
export function mark(span: Span): void {
  if (marked.peek() === undefined) unmarked = chosenRange.peek() ? formatRange(range.peek()) : NO_RANGE;
  isMarking.value = false;
  choose({ ...formatRange(span), at: undefined, why: "1" });
}

export function unmark(): void {
  choose({ ...unmarked, at: undefined });
}

/** The reader was asked to mark a time, so a finger selects too instead of moving the cursor. */
export const isMarking = signal(false);

/** Whether the range ends now and moves on. */
export const isLive = computed(() => isOpen(range.value));

/** It moves on by about a pixel at a time, not every second. */
const MOVES = 1_500;

const endMs = computed(() => {
  if (!isOpen(range.value)) return range.value.toMs;
  const lengthMs = "lastMs" in range.value ? range.value.lastMs : now.value - range.value.sinceMs;
  // In whole seconds, like the times in addresses.
  const moveMs = Math.max(1, Math.round(lengthMs / MOVES / 1_000)) * 1_000;
  return Math.floor(now.value / moveMs) * moveMs;
});

/** What all charts of the page show. Before the first answer of the server it ends at 0. */
export const view = computed<Span>(() => viewOf(range.value, endMs.value));

/** The time under the pointer, epoch ms. */
export const hoverMs = signal<number | undefined>(undefined);

/** Addresses have whole seconds, and the end of a live view may be a pixel old. */
function ifShown(timeMs = Number.NaN): number | undefined {
  const { fromMs, toMs } = view.value;
  const lastMs = isLive.value ? Math.max(toMs, now.value) : toMs;
  return timeMs >= fromMs - 1_000 && timeMs <= lastMs + 1_000 ? timeMs : undefined;
}

/** The time chosen by a click, which is part of the address; undefined if it is outside the shown time. */
export const pinMs = computed(() => ifShown(epochMs(parameter("at"))));

/** The time at the cursor, always within the shown time; undefined if there is none. */
export const cursorMs = computed(() => ifShown(hoverMs.value) ?? pinMs.value);

/** Removes a pin from the address once its range is left. A default range may still change to include it. Use it in an effect. */
export function dropStrayPin(): void {
  const isStray = parameter("at") !== undefined && pinMs.value === undefined;
  if (isStray && !isDefaultRange.value && now.value > 0) choose({ at: undefined }, false);
}

/** Whether the shown time ends before now. Links in new notifications lead to a range that ends later. */
export const isPast = computed(() => !isLive.value && view.value.toMs < now.value);

/** The time of the values in the right column: at the cursor, else at the end of the shown time; undefined if that is now. */
export const readingMs = computed(() => cursorMs.value ?? (isPast.value ? view.value.toMs : undefined));

/** The time that is being selected by dragging. */
export const selection = signal<Span | undefined>(undefined);

/** "Compare with": by how much earlier, ms; undefined for nothing. */
export const compareMs = computed(() => parseLength(parameter("cmp")));

/** Changes the time of the whole page, as a step for the back button. */
export function chooseRange(chosen: Range): void {
  // The pointer is over another time now.
  hoverMs.value = undefined;
  choose(formatRange(chosen));
}

/** @param timeMs undefined: now */
export function pin(timeMs: number | undefined): void {
  hoverMs.value = undefined;
  choose({ at: timeMs === undefined ? undefined : String(Math.round(timeMs / 1_000)) }, false);
}

/** The reader's own zone, unless the address says otherwise: "UTC", "site" or a name such as Europe/Berlin. */
export const zone = computed(() => {
  const wanted = parameter("tz");
  if (wanted === "site") return overview.value?.timeZone ?? "UTC";
  return wanted !== undefined && isTimeZone(wanted) ? wanted : browserZone();
});

export function browserZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

export function nowMs(): number {
  return serverNowMs();
}
