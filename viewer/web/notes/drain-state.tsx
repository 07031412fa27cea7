import { isDrainReason, isOpen } from "../../../core/model/alerts/note.js";
import { now } from "../data/clock.js";
import { timeline } from "../data/timeline.js";
import { formatTime } from "../time/format.js";
import "./notes.css";

/**
 * Shows that a host is drained (the scheduler is not starting jobs on it), along with the start time and reason. The
 * page must keep the host's timeline up to date.
 */
export function DrainState({ cluster, host }: { readonly cluster: string; readonly host: string }) {
  const drain = timeline.value.notes.find(
    (note) => note.cluster === cluster && note.host === host && isDrainReason(note) && isOpen(note),
  );
  if (drain === undefined) return null;
  const { by, atMs, text, isDraining } = drain;
  return (
    <span class="drain" data-testid="drain">
      <span class="state tone" data-tone="warning">
        {isDraining ? "draining" : "drained"}
      </span>{" "}
      {by}
      {atMs > 0 && ` ${formatTime(atMs, now.value)}`}: {text}
    </span>
  );
}
