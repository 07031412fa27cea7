/** `grate note`: notes about a host, a cluster, an incident or a point in time. */
import { Option } from "commander";
import { z } from "zod";
import { systemClock } from "../../../core/base/clock.js";
import { UsageError } from "../../../core/base/errors.js";
import { hostTest } from "../../../core/config/host-pattern.js";
import { isOpen, noteSubject } from "../../../core/model/alerts/note.js";
import { instantMs, type TimePoint } from "../../../core/wire/query-port/request-values.js";
import { formatNotes } from "../../terminal/notes.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { change } from "../control-access.js";
import { asTime, type CommandDefinition, terminalOptions } from "../options.js";
import { ask, printLines, printList, type TerminalOptions } from "../terminal.js";

export const command: CommandDefinition = {
  details: "Without arguments, it lists the notes.",
  define: (command) =>
    terminalOptions(command)
      .argument("[host]", "what the note is about; without a text, list its notes")
      .argument("[text]", "up to 500 characters, shown to everybody")
      .option("--cluster <name>", "about a whole cluster, or the cluster of the host")
      .option("--incident <id>", "about an incident, until it is over")
      .addOption(new Option("--at <time>", "about a point in time, such as -2h or 2026-12-24T08:00Z").argParser(asTime))
      .option("--end <id>", "close it; remove it if it is closed, or about a point in time")
      .option("--all", "also list those that are closed"),
  examples: [
    "grate note cn011 'dead since Tuesday, vendor case 4711'",
    "grate note --cluster khab 'new file system on Monday'",
    "grate note --incident 7-4f1c09a2 'fan ordered'",
    "grate note --at -2h 'cooling was switched over'",
    "grate note                                             list them",
    "grate note --end n1-4f1c09a2",
  ],
  run: note,
};

export interface NoteOptions extends TerminalOptions {
  readonly cluster?: string;
  readonly incident?: string;
  readonly at?: TimePoint;
  /** Id of the note to end. */
  readonly end?: string;
  readonly all?: true;
}

const place = { cluster: z.string(), host: z.string(), incident: z.string() };
const addedSchema = z.object({ note: z.object({ ...place, id: z.string() }) });
const endedSchema = z.object({ ended: z.string() });

export async function note(first: string | undefined, second: string | undefined, options: NoteOptions): Promise<void> {
  const { cluster, incident, at, end } = options;
  if (end !== undefined) {
    const answer = await change("note", options, "/note/end", { id: end }, endedSchema);
    printLines([options.json ? printableJson(answer) : `ended: ${printable(answer.ended)}`]);
    return;
  }
  // If an option gives the subject, a single argument is the text.
  const hasSubject = cluster !== undefined || incident !== undefined || at !== undefined;
  const [host, text] = second === undefined && hasSubject ? [undefined, first] : [first, second];
  if (text === undefined) {
    if (hasSubject) throw new UsageError("note: expected a text");
    return list(host, options);
  }
  const atMs = at && instantMs(at, systemClock.nowMs());
  const answer = await change("note", options, "/note", { cluster, host, incident, text, atMs }, addedSchema);
  const about = printable(noteSubject(answer.note));
  const verb = atMs === undefined ? "close" : "remove";
  printLines(
    options.json
      ? [printableJson(answer)]
      : [`noted on ${about}`, `to ${verb} it: grate note --end ${printable(answer.note.id)}`],
  );
}

async function list(host: string | undefined, options: NoteOptions): Promise<void> {
  const { notes } = await ask(options, (client, signal) => client.alerts(0, undefined, signal));
  const isWanted = host === undefined ? () => true : hostTest([host]);
  const shown = notes.filter((one) => (options.all || isOpen(one)) && isWanted(one.host));
  printList(shown, options, formatNotes, "no notes");
}
