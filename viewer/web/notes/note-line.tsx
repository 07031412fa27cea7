/** A note as its subject's page shows it. People who may write notes can close it. */
import { isDrainReason, isOpen, type Note } from "../../../core/model/alerts/note.js";
import { act, failureText } from "../data/act.js";
import { ApiError } from "../data/api.js";
import { now } from "../data/clock.js";
import { may } from "../data/me.js";
import { showDone, undo } from "../frame/done.jsx";
import { formatTime } from "../time/format.js";
import "./notes.css";

/** @param about host or cluster, shown before the text if the page covers several */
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
      {may("note") && canEnd(note) && (
        <button type="button" class="link" aria-label={`${endWord(note)}: ${text}`} onClick={() => end(note)}>
          {endWord(note)}
        </button>
      )}
    </p>
  );
}

export function Flag() {
  return (
    <svg class="flag" viewBox="0 0 10 12" width="10" height="12" aria-hidden="true">
      <path d="M1.5 0v12M1.5 1h7L6.5 3.5l2 2.5h-7" />
    </svg>
  );
}

/** One about a point in time is closed from the start, and can be removed. */
const canEnd = (note: Note) => !isDrainReason(note) && (isOpen(note) || note.closedMs === note.atMs);
const endWord = (note: Note) => (isOpen(note) ? "Close" : "Remove");

async function end(note: Note): Promise<void> {
  const { id, cluster, host, incident, text, atMs } = note;
  try {
    await act("note/end", { id });
    const again = { cluster, host, incident, text, ...(!isOpen(note) && { atMs }) };
    showDone("Note closed.", undo("note", again, "Note restored."));
  } catch (error) {
    showDone(error instanceof ApiError ? failureText(error) : String(error));
  }
}
