import { formatNoteSubject, isOpen, type Note } from "../../core/model/alerts/note.js";
import { formatAge, type OutputOptions } from "./output.js";
import { formatTable, type TableColumn } from "./table.js";

/** Formats a table of notes with their age, subject and author. */
export function formatNotes(notes: readonly Note[], nowMs: number, options: OutputOptions): string[] {
  const columns: TableColumn<Note>[] = [
    { title: "NOTE", of: ({ id }) => id },
    { title: "AGE", align: "right", of: ({ atMs }) => (atMs === 0 ? "" : formatAge(nowMs, atMs)) },
    { title: "ABOUT", fit: "wrap", of: formatNoteSubject },
    { title: "TEXT", fit: "wrap", of: (note) => `${note.text} (${note.by}${isOpen(note) ? "" : ", closed"})` },
  ];
  return formatTable(columns, notes, options);
}
