import { useMemo } from "preact/hooks";
import { isDrainReason, type Note } from "../../../core/model/alerts/note.js";
import { foldHosts } from "../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../core/model/util/group-by.js";
import { timeline } from "../data/timeline.js";
import { formatCount, plural } from "../text/numbers.js";
import { shortenHosts } from "../text/shown-hosts.js";
import { plotArea, px, timeToPx } from "../time/columns.jsx";
import { view } from "../time/time.js";
import { Flag, NoteLine } from "./note-line.jsx";

const FLAG_PX = 14;
const FOLD_MS = 10 * 60_000;
/** Maximum number of notes listed per flag. */
const SHOWN_MAX = 10;

/** Shows a flag on the time axis for each note. Notes that are close together share one flag. */
export function NoteFlags() {
  const { notes } = timeline.value;
  const { widthPx } = plotArea.value;
  const { fromMs, toMs } = view.value;
  const flags = useMemo(() => placeFlags(foldDrainReasons(notes), widthPx), [notes, widthPx, fromMs, toMs]);
  return (
    <>
      {flags.map(({ leftPx, notes: group }, i) => (
        <span key={group[0]?.id} class="note-flag" data-opens="" style={{ left: px(leftPx) }}>
          <button
            type="button"
            popovertarget={`notes-${i}`}
            title={group
              .map(({ text }) => text)
              .join("\n")
              .slice(0, 500)}
            aria-label={plural(group.length, "note")}
            data-testid="note-flag"
          >
            <Flag />
          </button>
          <div id={`notes-${i}`} class="popup" popover="auto">
            {group.slice(0, SHOWN_MAX).map((note) => (
              <NoteLine key={note.id} note={note} about={shortenHosts(note.host || note.cluster)} />
            ))}
            {group.length > SHOWN_MAX && <p class="quiet">and {formatCount(group.length - SHOWN_MAX)} more</p>}
          </div>
        </span>
      ))}
    </>
  );
}

/** Merges the equal drain reasons of hosts that were drained within the same few minutes into one note. */
function foldDrainReasons(notes: readonly Note[]): Note[] {
  const groups = groupBy(notes, (note) =>
    isDrainReason(note) ? JSON.stringify([note.cluster, note.text, note.by, Math.floor(note.atMs / FOLD_MS)]) : note.id,
  );
  return [...groups.values()].map((group) => ({ ...group[0], host: foldHosts(group.map(({ host }) => host)) }));
}

interface PlacedFlag {
  readonly leftPx: number;
  readonly notes: Note[];
}

function placeFlags(notes: readonly Note[], widthPx: number): PlacedFlag[] {
  const flags: PlacedFlag[] = [];
  for (const note of [...notes].sort((a, b) => a.atMs - b.atMs)) {
    const atPx = timeToPx(note.atMs);
    // A new note may be slightly later than the end of the visible range.
    if (note.atMs === 0 || atPx < 0 || atPx > widthPx + FLAG_PX) continue;
    const leftPx = Math.min(atPx, widthPx - FLAG_PX);
    const last = flags.at(-1);
    if (last !== undefined && leftPx - last.leftPx < FLAG_PX) last.notes.push(note);
    else flags.push({ leftPx, notes: [note] });
  }
  return flags;
}
