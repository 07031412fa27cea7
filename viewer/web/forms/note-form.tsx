/** Writes a note on a host, a cluster, an incident or a point in time. */
import { NOTE_LENGTH_MAX, type Note, type NoteSubject } from "../../../core/model/alerts/note.js";
import { useAct } from "../data/act.js";
import { useDraft } from "../data/draft.js";
import { showDone, undo } from "../frame/done.jsx";
import { ActBar } from "./act-bar.jsx";
import { TextField } from "./text-field.jsx";

interface Props extends Partial<NoteSubject> {
  /** Epoch ms; undefined: it is about now, and stays open until somebody closes it. */
  readonly atMs?: number | undefined;
  readonly onDone: () => void;
}

export function NoteForm({ cluster = "", host = "", incident = "", atMs, onDone }: Props) {
  const [text, write, discard] = useDraft(`note ${JSON.stringify([cluster, host, incident, atMs !== undefined])}`, "");
  const { run, ...acting } = useAct<{ readonly note: Note }>("note");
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
        showDone("Note added.", undo("note/end", { id: added.note.id }, "Note removed."));
      }}
    >
      <TextField label="Note" isFirst value={text} onInput={write} lengthMax={NOTE_LENGTH_MAX} />
      <ActBar
        permission="note"
        acting={acting}
        title="Add the note"
        missing={text.trim() === "" ? "Enter what others should know." : ""}
      />
    </form>
  );
}
