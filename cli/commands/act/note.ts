/** `grate note`: manages notes about a host, a cluster, an incident or a point in time. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { formatNoteSubject, isOpen } from "../../../core/model/alerts/note.js";
import { resolveTimeMs, type TimePoint } from "../../../core/wire/query-port/request-values.js";
import { formatNotes } from "../../terminal/notes.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { requestChange } from "../control-access.js";
import { addTerminalOptions, type CommandDefinition, parseTime } from "../options.js";
import { printLines, printList, type TerminalOptions, withQueryClient } from "../terminal.js";

export const command: CommandDefinition = {
  details: "With no arguments, lists the notes.",
  define: (command) =>
    addTerminalOptions(command)
      .argument("[host]", "the host to annotate; omit the text to list the host's notes")
      .argument("[text]", "the note text (up to 500 characters), visible to all users")
      .option("--cluster <name>", "the cluster to annotate, or the cluster that the host is in")
      .option("--incident <id>", "attach the note to an incident until it is resolved")
      .addOption(
        new Option("--at <time>", "attach the note to a point in time, such as -2h or 2026-12-24T08:00Z").argParser(
          parseTime,
        ),
      )
      .option("--end <id>", "close a note, or delete it if it is already closed or is a point-in-time note")
      .option("--all", "also list closed notes"),
  examples: [
    "grate note cn011 'dead since Tuesday, vendor case 4711'",
    "grate note --cluster khab 'new file system on Monday'",
    "grate note --incident 7-4f1c09a2 'fan ordered'",
    "grate note --at -2h 'cooling was switched over'",
    "grate note                                             list notes",
    "grate note --end n1-4f1c09a2",
  ],
  run: runNote,
};

export interface NoteOptions extends TerminalOptions {
  readonly cluster?: string;
  readonly incident?: string;
  readonly at?: TimePoint;
  /** ID of the note to close or remove. */
  readonly end?: string;
  readonly all?: true;
}

const subjectFields = { cluster: z.string(), host: z.string(), incident: z.string() };
const addedSchema = z.object({ note: z.object({ ...subjectFields, id: z.string() }) });
const endedSchema = z.object({ ended: z.string() });

/** Adds, closes or lists notes, depending on the arguments. */
export async function runNote(
  first: string | undefined,
  second: string | undefined,
  options: NoteOptions,
): Promise<void> {
  const { cluster, incident, at, end } = options;
  if (end !== undefined) {
    const response = await requestChange("note", options, "/note/end", { id: end }, endedSchema);
    printLines([options.json ? printableJson(response) : `ended: ${printable(response.ended)}`]);
    return;
  }
  // If the subject is specified by an option, a single positional argument is the note text.
  const hasSubject = cluster !== undefined || incident !== undefined || at !== undefined;
  const [host, text] = second === undefined && hasSubject ? [undefined, first] : [first, second];
  if (text === undefined) {
    if (hasSubject) throw new UsageError("note: the note text is required");
    return listNotes(host, options);
  }
  const atMs = at && resolveTimeMs(at, systemClock.nowMs());
  const response = await requestChange("note", options, "/note", { cluster, host, incident, text, atMs }, addedSchema);
  const subject = printable(formatNoteSubject(response.note));
  const verb = atMs === undefined ? "close" : "remove";
  printLines(
    options.json
      ? [printableJson(response)]
      : [`note added to ${subject}`, `to ${verb} it: grate note --end ${printable(response.note.id)}`],
  );
}

async function listNotes(host: string | undefined, options: NoteOptions): Promise<void> {
  const { notes } = await withQueryClient(options, (client, signal) => client.alerts(0, undefined, signal));
  const isWanted = host === undefined ? () => true : compileHostPatterns([host]);
  const matchingNotes = notes.filter((entry) => (options.all || isOpen(entry)) && isWanted(entry.host));
  printList(matchingNotes, options, formatNotes, "no notes");
}
