/** Reloads open pages in place after the server has been updated. */

import { effect } from "@preact/signals";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { serverNowMs } from "../data/clock.js";
import { liveness } from "../data/live.js";
import { BASE } from "./address.js";

const CHECK_INTERVAL_MS = 10 * 60_000;
/**
 * Storage key that records when this tab was last reloaded for each version. A tab is reloaded at most once an hour per
 * version, because two versions may alternate or a cache may keep serving the old one.
 */
const STORAGE_KEY = "grate-reloaded-for";
const COOLDOWN_MS = HOUR_MS;
/** Extracts the main script's file name, which changes whenever its content does. */
const SCRIPT_PATTERN = /<script type="module"[^>]* src="[^"]*?([^"/]+)"/;
const FIELDS = "input, textarea, [contenteditable]";

/** Checks for an update whenever the connection is restored, and every ten minutes. */
export function startAutoReload(): void {
  let connections = 0;
  effect(() => {
    if (liveness.value === "live" && connections++ > 0) void reloadIfUpdated();
  });
  setInterval(reloadIfUpdated, CHECK_INTERVAL_MS);
}

/**
 * Reloads the page if the server has a different version. If the user is typing, the reload waits until the next check.
 */
export async function reloadIfUpdated(): Promise<void> {
  // If the server does not respond, keep the current page instead of reloading into a browser error page.
  const response = await fetch(BASE, { cache: "no-cache", headers: { accept: "text/html" } }).catch(() => undefined);
  const html = response?.ok === true ? await response.text() : "";
  // A page without the script did not come from Grate. It may be a proxy's login page, for example.
  const script = SCRIPT_PATTERN.exec(html)?.[1];
  const times = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "{}") as Record<string, number>;
  const recentReloads = Object.entries(times).filter(([, timeMs]) => serverNowMs() - timeMs < COOLDOWN_MS);
  if (script === undefined || script === SCRIPT_PATTERN.exec(document.head.innerHTML)?.[1]) return;
  if (recentReloads.some(([name]) => name === script)) return;
  if (document.activeElement?.matches(FIELDS) === true) return;
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(Object.fromEntries([...recentReloads, [script, serverNowMs()]])));
  location.reload();
}
