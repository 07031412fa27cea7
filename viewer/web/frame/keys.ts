/**
 * Global keyboard shortcuts. They are disabled while the user is typing or navigating within a grid. Links and buttons
 * define their own shortcuts with the data-key attribute.
 */
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { plotArea, pxToTime } from "../time/columns.jsx";
import { formatRange, shiftRange, zoomRange } from "../time/range.js";
import { chooseRange, cursorMs, isLive, nowMs, pinTime, view } from "../time/time.js";
import { linkTo, navigate, setParameters } from "./address.js";

/** Cursor step size: one chart column. Shift moves the cursor by ten steps. */
const CURSOR_STEP_PX = 3;
/** Maps the key pressed after "g" to a page. */
const PAGES: Readonly<Record<string, string>> = { c: "/", j: "/jobs", a: "/alerts", v: "/compare", e: "/explore" };
/** Maximum delay between the two keys of a chord. */
const CHORD_TIMEOUT_MS = 1_500;

const KEY_HANDLING_ELEMENTS = "input, select, textarea, dialog, [contenteditable], [role=grid]";

let chordDeadlineMs = 0;

/** Starts listening for keyboard shortcuts. */
export function startKeyboardShortcuts(): void {
  document.addEventListener("keydown", (event) => {
    const action = event.defaultPrevented ? undefined : findAction(event);
    if (action === undefined) return;
    event.preventDefault();
    action();
  });
}

const focusSearch = () => document.querySelector<HTMLInputElement>("[data-search]")?.focus();

/** Returns the action for a key press, if any. Every key must be listed in shortcuts.tsx. */
function findAction(event: KeyboardEvent): (() => void) | undefined {
  const { key, shiftKey, timeStamp, target: focused } = event;
  if (event.altKey) return undefined;
  // On a Russian keyboard layout, the K key produces Л.
  if (event.ctrlKey || event.metaKey) return !shiftKey && /^(k|л)$/i.test(key) ? focusSearch : undefined;
  if (focused instanceof Element && focused.closest(KEY_HANDLING_ELEMENTS) !== null) return undefined;
  const page = PAGES[key];
  if (timeStamp < chordDeadlineMs && page !== undefined) return () => navigate(linkTo(page));
  const span = view.peek();
  const anchorMs = isLive.peek() ? span.toMs : (span.fromMs + span.toMs) / 2;
  switch (key) {
    case "g":
      return () => {
        chordDeadlineMs = timeStamp + CHORD_TIMEOUT_MS;
      };
    case "/":
      return focusSearch;
    case "?":
      return () => setParameters({ keys: "1" }, false);
    case "Escape":
      return cursorMs.peek() === undefined ? undefined : () => pinTime(undefined);
    case "ArrowLeft":
    case "ArrowRight":
      return () => moveCursor((key === "ArrowLeft" ? -1 : 1) * (shiftKey ? 10 : 1));
    case "+":
    case "-":
      return () => chooseRange(zoomRange(span, key === "+" ? 0.5 : 2, anchorMs, nowMs()));
    case "[":
    case "]":
      return () => chooseRange(shiftRange(span, key === "[" ? -0.5 : 0.5, nowMs()));
    case "0":
      return () => setParameters({ ...formatRange({ lastMs: 24 * HOUR_MS }), at: undefined });
    default: {
      const target = findNearest(focused, `[data-key=${CSS.escape(key)}]`);
      return target === undefined ? undefined : () => target.click();
    }
  }
}

/**
 * Finds the matching element closest to the focused element. A shortcut shared by several alerts therefore applies to
 * the focused alert, or to the first alert if none is focused.
 */
function findNearest(focused: EventTarget | null, selector: string): HTMLElement | undefined {
  for (let ancestor = focused instanceof Element ? focused : document.body; ; ) {
    const match = ancestor.querySelector<HTMLElement>(selector);
    if (match !== null) return match;
    if (ancestor.parentElement === null) return undefined;
    ancestor = ancestor.parentElement;
  }
}

function moveCursor(columns: number): void {
  const span = view.peek();
  const columnMs = pxToTime(CURSOR_STEP_PX) - pxToTime(0);
  if (plotArea.peek().widthPx === 0) return;
  const timeMs = (cursorMs.peek() ?? span.toMs) + columns * columnMs;
  pinTime(Math.min(span.toMs, Math.max(span.fromMs, timeMs)));
}
