/** What a page shows in place of data that it does not have. Loading, unknown and none must never look alike. */
import type { ComponentChildren } from "preact";
import { link, liveness, overview, refresh } from "../data/live.js";
import { pageError, retryPage } from "../data/use-request.js";

interface Props {
  /** "" while loading. Absent: the page waits for data that the frame loads, such as the overview. */
  readonly error?: string | undefined;
  readonly retry?: (() => void) | undefined;
  /** "empty" in place of a page, "strip-note" in place of a chart, "" for a line of text. */
  readonly class?: string;
  /** In place of "Loading". */
  readonly children?: ComponentChildren;
}

/** "Loading", or why that has failed. */
export function Pending({ error = pageError.value, retry = retryPage, class: look = "empty", children }: Props) {
  // Without the overview most requests are not even sent.
  const isOffline = liveness.value === "offline" && overview.value === undefined;
  if (error === "" && !isOffline) {
    return (
      <p class={look} data-waiting="">
        <span>{children ?? "Loading"}</span>
      </p>
    );
  }
  return (
    <p class={look} data-failed="">
      <span>Could not be loaded: {error || "the viewer does not answer"}</span>{" "}
      <button type="button" class="link" onClick={isOffline ? refresh : retry}>
        Try again
      </button>
    </p>
  );
}

/** In place of a page that needs a cluster. */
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
