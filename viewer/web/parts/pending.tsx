/** Placeholders for missing data. "Loading", "unknown" and "none" must never look alike. */
import type { ComponentChildren } from "preact";
import { link, liveness, overview, refresh } from "../data/live.js";
import { pageError, retryPage } from "../data/use-request.js";

interface Props {
  /** The error message; "" while loading. Omit it if the page is waiting for app-level data, such as the overview. */
  readonly error?: string | undefined;
  readonly retry?: (() => void) | undefined;
  /** The CSS class: "empty" to replace a page, "strip-note" to replace a chart, or "" for a line of text. */
  readonly class?: string;
  /** Shown instead of "Loading". */
  readonly children?: ComponentChildren;
}

/** Shows "Loading", or the reason that loading failed. */
export function Pending({ error = pageError.value, retry = retryPage, class: className = "empty", children }: Props) {
  // Without the overview, most requests are not even sent.
  const isOffline = liveness.value === "offline" && overview.value === undefined;
  if (error === "" && !isOffline) {
    return (
      <p class={className} data-waiting="">
        <span>{children ?? "Loading"}</span>
      </p>
    );
  }
  return (
    <p class={className} data-failed="">
      <span>Could not be loaded: {error || "the viewer is not responding"}</span>{" "}
      <button type="button" class="link" onClick={isOffline ? refresh : retry}>
        Try again
      </button>
    </p>
  );
}

/** A placeholder for pages that require a cluster, shown while no cluster exists. */
export function NoHosts() {
  if (overview.value === undefined) return <Pending />;
  if (link.value?.connected !== true) return <Pending error="">Waiting for the collector.</Pending>;
  return (
    <section class="empty">
      <h1>No hosts yet</h1>
      <p class="quiet">
        The collector is running and has not received any data yet. Hosts appear here as soon as they report.
      </p>
    </section>
  );
}
