import { useState } from "preact/hooks";
import type { NoteSubject } from "../../../core/model/alerts/note.js";
import { hasPermission } from "../data/me.js";
import { lazy } from "../parts/lazy.jsx";

const NoteForm = lazy(async () => (await import("../forms/note-form.jsx")).NoteForm);

interface Props extends Partial<NoteSubject> {
  /** The time that the note refers to, in epoch ms, if it is about a point in time. */
  readonly atMs?: number | undefined;
}

/** The button that opens the note form. It is shown only to users who may write notes. */
export function AddNote(subject: Props) {
  const [isOpen, setOpen] = useState(false);
  if (!hasPermission("note")) return null;
  const close = () => setOpen(false);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Escape closes the popup that the button inside opens
    <span class="add-note" onKeyDown={(event) => event.key === "Escape" && close()}>
      <button type="button" class="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Add a note
      </button>
      {isOpen && (
        <div class="popup">
          <NoteForm {...subject} onDone={close} />
        </div>
      )}
    </span>
  );
}
