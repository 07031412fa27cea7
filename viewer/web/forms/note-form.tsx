import { NOTE_LENGTH_MAX, type Note, type NoteSubject } from "../../../core/model/alerts/note.js";
import { useAction } from "../data/actions.js";
import { useDraft } from "../data/draft.js";
import { createUndo, showToast } from "../frame/toast.jsx";
import { ActionBar } from "./action-bar.jsx";
import { TextField } from "./text-field.jsx";

interface Props extends Partial<NoteSubject> {
  /**
   * The time that the note refers to, in epoch ms. If undefined, the note refers to the present and stays open until
   * someone closes it.
   */
  readonly atMs?: number | undefined;
  readonly onDone: () => void;
}

/** A form that adds a note to a host, a cluster, an incident or a point in time. */
export function NoteForm({ cluster = "", host = "", incident = "", atMs, onDone }: Props) {
  const [text, write, discard] = useDraft(`note ${JSON.stringify([cluster, host, incident, atMs !== undefined])}`, "");
  const { run, ...actionState } = useAction<{ readonly note: Note }>("note");
  return (
    <form
      class="fields"
      data-testid="note-form"
      onSubmit={async (event) => {
        event.preventDefault();
        const added = await run({ cluster, host, incident, text: text.trim(), atMs });
        if (added === undefined) return;
        discard();
        onDone();
        showToast("Note added.", createUndo("note/end", { id: added.note.id }, "Note removed."));
      }}
    >
      <TextField label="Note" isFirst value={text} onInput={write} lengthMax={NOTE_LENGTH_MAX} />
      <ActionBar
        permission="note"
        actionState={actionState}
        title="Add note"
        missing={text.trim() === "" ? "Enter the text of the note." : ""}
      />
    </form>
  );
}
