/**
 * Keyboard shortcuts for every page, except while the reader is typing or moving within a grid. Links and buttons define their
 * own with the attribute data-key.
 */
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { past, timeAt } from "../time/columns.jsx";
import { formatRange, shifted, zoomed } from "../time/range.js";
import { chooseRange, cursorMs, isLive, nowMs, pin, view } from "../time/time.js";
import { choose, go, linkTo } from "./address.js";

/** Step of the cursor: one column of a chart, ten with Shift. */
const MOVE_PX = 3;
/** The second key, after g. */
const PAGES: Readonly<Record<string, string>> = { c: "/", j: "/jobs", a: "/alerts", v: "/compare", e: "/explore" };
/** Longest time between the two keys. */
const CHORD_MS = 1_500;

const OWN_KEYS = "input, select, textarea, dialog, [contenteditable], [role=grid]";

let goUntilMs = 0;

export function startKeys(): void {
  document.addEventListener("keydown", (event) => {
    const act = event.defaultPrevented ? undefined : actionOf(event);
    if (act === undefined) return;
    event.preventDefault();
    act();
  });
}

const focusSearch = () => document.querySelector<HTMLInputElement>("[data-search]")?.focus();

/** Every key must be listed in shortcuts.tsx. */
function actionOf(event: KeyboardEvent): (() => void) | undefined {
  const { key, shiftKey, timeStamp, target: focused } = event;
  if (event.altKey) return undefined;
  // The Russian layout has Л on that key.
  if (event.ctrlKey || event.metaKey) return !shiftKey && /^(k|л)$/i.test(key) ? focusSearch : undefined;
  if (focused instanceof Element && focused.closest(OWN_KEYS) !== null) return undefined;
  const page = PAGES[key];
  if (timeStamp < goUntilMs && page !== undefined) return () => go(linkTo(page));
  const span = view.peek();
  const anchorMs = isLive.peek() ? span.toMs : (span.fromMs + span.toMs) / 2;
  switch (key) {
    case "g":
      return () => {
        goUntilMs = timeStamp + CHORD_MS;
      };
    case "/":
      return focusSearch;
    case "?":
      return () => choose({ keys: "1" }, false);
    case "Escape":
      return cursorMs.peek() === undefined ? undefined : () => pin(undefined);
    case "ArrowLeft":
    case "ArrowRight":
      return () => moveCursor((key === "ArrowLeft" ? -1 : 1) * (shiftKey ? 10 : 1));
    case "+":
    case "-":
      return () => chooseRange(zoomed(span, key === "+" ? 0.5 : 2, anchorMs, nowMs()));
    case "[":
    case "]":
      return () => chooseRange(shifted(span, key === "[" ? -0.5 : 0.5, nowMs()));
    case "0":
      return () => choose({ ...formatRange({ lastMs: 24 * HOUR_MS }), at: undefined });
    default: {
      const target = nearest(focused, `[data-key=${CSS.escape(key)}]`);
      return target === undefined ? undefined : () => target.click();
    }
  }
}

/** If several alerts have the key, it applies to the one that has the focus, else to the first. */
function nearest(focused: EventTarget | null, selector: string): HTMLElement | undefined {
  for (let around = focused instanceof Element ? focused : document.body; ; ) {
    const found = around.querySelector<HTMLElement>(selector);
    if (found !== null) return found;
    if (around.parentElement === null) return undefined;
    around = around.parentElement;
  }
}

function moveCursor(by: number): void {
  const span = view.peek();
  const columnMs = timeAt(MOVE_PX) - timeAt(0);
  if (past.peek().widthPx === 0) return;
  const timeMs = (cursorMs.peek() ?? span.toMs) + by * columnMs;
  pin(Math.min(span.toMs, Math.max(span.fromMs, timeMs)));
}
