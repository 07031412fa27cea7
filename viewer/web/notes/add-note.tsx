/** The button that opens the form for a note. Only people who may write notes see it. */
import { useState } from "preact/hooks";
import type { NoteSubject } from "../../../core/model/alerts/note.js";
import { may } from "../data/me.js";
import { lazy } from "../parts/lazy.jsx";

const NoteForm = lazy(async () => (await import("../forms/note-form.jsx")).NoteForm);

interface Props extends Partial<NoteSubject> {
  /** Epoch ms, for a note about a point in time. */
  readonly atMs?: number | undefined;
}

export function AddNote(about: Props) {
  const [isOpen, setOpen] = useState(false);
  if (!may("note")) return null;
  const close = () => setOpen(false);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: it closes what its button has opened
    <span class="add-note" onKeyDown={(event) => event.key === "Escape" && close()}>
      <button type="button" class="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Add a note
      </button>
      {isOpen && (
        <div class="popup">
          <NoteForm {...about} onDone={close} />
        </div>
      )}
    </span>
  );
}
