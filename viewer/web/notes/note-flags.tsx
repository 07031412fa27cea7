/** Notes on the time axis: a flag for each; notes that are close together share one. */
import { useMemo } from "preact/hooks";
import type { Note } from "../../../core/model/alerts/note.js";
import { timeline } from "../data/timeline.js";
import { formatCount, plural } from "../text/numbers.js";
import { shownHosts } from "../text/shown-hosts.js";
import { leftOf, past, px } from "../time/columns.jsx";
import { view } from "../time/time.js";
import { Flag, NoteLine } from "./note-line.jsx";

const FLAG_PX = 14;
/** Notes listed by one flag. */
const SHOWN_MAX = 10;

export function NoteFlags() {
  const { notes } = timeline.value;
  const { widthPx } = past.value;
  const { fromMs, toMs } = view.value;
  const flags = useMemo(() => flagsOf(notes, widthPx), [notes, widthPx, fromMs, toMs]);
  return (
    <>
      {flags.map(({ leftPx, notes: some }, i) => (
        <span key={some[0]?.id} class="note-flag" data-opens="" style={{ left: px(leftPx) }}>
          <button
            type="button"
            popovertarget={`notes-${i}`}
            title={some
              .map(({ text }) => text)
              .join("\n")
              .slice(0, 500)}
            aria-label={plural(some.length, "note")}
            data-testid="note-flag"
          >
            <Flag />
          </button>
          <div id={`notes-${i}`} class="popup" popover="auto">
            {some.slice(0, SHOWN_MAX).map((note) => (
              <NoteLine key={note.id} note={note} about={shownHosts(note.host || note.cluster)} />
            ))}
            {some.length > SHOWN_MAX && <p class="quiet">and {formatCount(some.length - SHOWN_MAX)} more</p>}
          </div>
        </span>
      ))}
    </>
  );
}

interface PlacedFlag {
  readonly leftPx: number;
  readonly notes: Note[];
}

function flagsOf(notes: readonly Note[], widthPx: number): PlacedFlag[] {
  const flags: PlacedFlag[] = [];
  for (const note of [...notes].sort((a, b) => a.atMs - b.atMs)) {
    const atPx = leftOf(note.atMs);
    // A new note may be slightly later than the end of the shown time.
    if (note.atMs === 0 || atPx < 0 || atPx > widthPx + FLAG_PX) continue;
    const leftPx = Math.min(atPx, widthPx - FLAG_PX);
    const last = flags.at(-1);
    if (last !== undefined && leftPx - last.leftPx < FLAG_PX) last.notes.push(note);
    else flags.push({ leftPx, notes: [note] });
  }
  return flags;
}
