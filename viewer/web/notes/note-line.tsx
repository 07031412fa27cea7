import { isDrainReason, isOpen, type Note } from "../../../core/model/alerts/note.js";
import { formatFailure, submitAction } from "../data/actions.js";
import { ApiError } from "../data/api.js";
import { now } from "../data/clock.js";
import { hasPermission } from "../data/me.js";
import { createUndo, showToast } from "../frame/toast.jsx";
import { formatTime } from "../time/format.js";
import "./notes.css";

/**
 * Shows a note on its subject's page. Users with permission to write notes can close it.
 * @param about the host or cluster, shown before the text if the page covers more than one
 */
export function NoteLine({ note, about = "" }: { readonly note: Note; readonly about?: string }) {
  const { text, by, atMs } = note;
  return (
    <p class="note" data-testid="note">
      <Flag />
      <span>
        {about !== "" && <b>{about} </b>}
        {text}{" "}
        <span class="quiet">
          {by}
          {atMs > 0 && ` ${formatTime(atMs, now.value)}`}
        </span>
      </span>
      {hasPermission("note") && canClose(note) && (
        <button
          type="button"
          class="link"
          aria-label={`${getCloseLabel(note)}: ${text}`}
          onClick={() => closeNote(note)}
        >
          {getCloseLabel(note)}
        </button>
      )}
    </p>
  );
}

/** The flag icon that marks a note. */
export function Flag() {
  return (
    <svg class="flag" viewBox="0 0 10 12" width="10" height="12" aria-hidden="true">
      <path d="M1.5 0v12M1.5 1h7L6.5 3.5l2 2.5h-7" />
    </svg>
  );
}

/**
 * Whether the note can be closed or removed. A note about a point in time is never open, but it can still be removed.
 */
const canClose = (note: Note) => !isDrainReason(note) && (isOpen(note) || note.closedMs === note.atMs);
const getCloseLabel = (note: Note) => (isOpen(note) ? "Close" : "Remove");

async function closeNote(note: Note): Promise<void> {
  const { id, cluster, host, incident, text, atMs } = note;
  try {
    await submitAction("note/end", { id });
    const restoreRequest = { cluster, host, incident, text, ...(!isOpen(note) && { atMs }) };
    showToast("Note closed.", createUndo("note", restoreRequest, "Note restored."));
  } catch (error) {
    showToast(error instanceof ApiError ? formatFailure(error) : String(error));
  }
}
