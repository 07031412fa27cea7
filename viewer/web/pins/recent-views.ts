/** The most recently opened views, stored only in this browser. */
import { signal } from "@preact/signals";
import { type CustomView, getViewKey, parseView } from "./view.js";

const STORAGE_KEY = "grate-views";
const VIEWS_MAX = 12;

/** The recent views, newest first. */
export const recentViews = signal<readonly CustomView[]>(read());

function read(): CustomView[] {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(STORAGE_KEY) ?? "[]");
    if (!Array.isArray(stored)) return [];
    const views = stored
      .slice(0, VIEWS_MAX)
      .map((key) => parseView(Object.fromEntries(new URLSearchParams(String(key)))));
    return views.filter(({ charts }) => charts.length > 0);
  } catch {
    // Storage is blocked or contains invalid data.
    return [];
  }
}

/**
 * Moves a view to the top of the recent views and saves the list. A view without charts is dropped.
 * @param previous the earlier version of the view, which is replaced
 */
export function rememberView(view: CustomView, previous?: CustomView): void {
  const replacedKeys = new Set([view, ...(previous === undefined ? [] : [previous])].map(getViewKey));
  const others = recentViews.peek().filter((other) => !replacedKeys.has(getViewKey(other)));
  recentViews.value = [...(view.charts.length === 0 ? [] : [view]), ...others].slice(0, VIEWS_MAX);
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(recentViews.peek().map(getViewKey)));
  } catch {
    // Without storage, the views are kept only until the page is closed.
  }
}
