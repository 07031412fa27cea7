/** Reloads open pages after an update of the server, at the same address. */

import { effect } from "@preact/signals";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { serverNowMs } from "../data/clock.js";
import { liveness } from "../data/live.js";
import { BASE } from "./address.js";

const EVERY_MS = 10 * 60_000;
/**
 * When this tab was reloaded for which version. Not twice within an hour: two versions may alternate, or a cache may keep the
 * old one.
 */
const RELOADED_FOR = "grate-reloaded-for";
const REMEMBERED_MS = HOUR_MS;
/** The main script, whose name changes with its content. */
const SCRIPT = /<script type="module"[^>]* src="[^"]*?([^"/]+)"/;
const FIELDS = "input, textarea, [contenteditable]";

/** Checks whenever the connection is back, and every ten minutes. */
export function startReload(): void {
  let connections = 0;
  effect(() => {
    if (liveness.value === "live" && connections++ > 0) void reloadIfUpdated();
  });
  setInterval(reloadIfUpdated, EVERY_MS);
}

/** Does not reload while somebody is typing: the next check is soon enough. */
export async function reloadIfUpdated(): Promise<void> {
  // If the server does not respond, the old page is better than a browser error.
  const response = await fetch(BASE, { cache: "no-cache", headers: { accept: "text/html" } }).catch(() => undefined);
  const html = response?.ok === true ? await response.text() : "";
  // A page without the script is not ours: a proxy may ask for a password, for example.
  const found = SCRIPT.exec(html)?.[1];
  const times = JSON.parse(sessionStorage.getItem(RELOADED_FOR) ?? "{}") as Record<string, number>;
  const before = Object.entries(times).filter(([, timeMs]) => serverNowMs() - timeMs < REMEMBERED_MS);
  if (found === undefined || found === SCRIPT.exec(document.head.innerHTML)?.[1]) return;
  if (before.some(([name]) => name === found)) return;
  if (document.activeElement?.matches(FIELDS) === true) return;
  sessionStorage.setItem(RELOADED_FOR, JSON.stringify(Object.fromEntries([...before, [found, serverNowMs()]])));
  location.reload();
}
