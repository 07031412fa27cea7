import { withCluster } from "../../core/model/alerts/alert-location.js";
import { formatNoteSubject, isDrainReason, isOpen, type Note } from "../../core/model/alerts/note.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { formatAge, formatGroupSize, type OutputOptions } from "./output.js";
import { printable } from "./printable.js";
import { formatTable, type TableColumn } from "./table.js";

/** A group of notes shown on one line. */
type Group = readonly [Note, ...Note[]];

/**
 * Formats a table of notes with their age, subject and author. Hosts with the same note share a line, except in output
 * for scripts.
 */
export function formatNotes(notes: readonly Note[], nowMs: number, options: OutputOptions): string[] {
  const groups = groupBy(notes, (note) =>
    note.host === "" || !options.header
      ? note.id
      : JSON.stringify([note.cluster, note.text, note.by, isOpen(note), isDrainReason(note)]),
  );
  const hasSeveralClusters = new Set(notes.flatMap(({ cluster }) => cluster || [])).size > 1;
  const formatOldest = (group: Group) => {
    const timesMs = group.flatMap(({ atMs }) => atMs || []);
    return timesMs.length === 0 ? "" : formatAge(nowMs, Math.min(...timesMs));
  };
  const formatSubjects = (group: Group) => {
    const [first] = group;
    if (first.host === "") return formatNoteSubject(first);
    const hosts = new Set(group.map(({ host }) => printable(host)));
    const cluster = hasSeveralClusters && options.header ? first.cluster : "";
    return withCluster(foldHosts(hosts), cluster) + formatGroupSize(hosts.size, "host");
  };
  const columns: TableColumn<Group>[] = [
    { title: "NOTE", of: (group) => formatId(group, options) },
    { title: "AGE", align: "right", of: formatOldest },
    { title: "ABOUT", fit: "wrap", of: formatSubjects },
    { title: "TEXT", fit: "wrap", of: ([note]) => `${note.text} (${note.by}${isOpen(note) ? "" : ", closed"})` },
  ];
  return formatTable(columns, [...groups.values()], options);
}

/** Returns the ID for closing a note. A drain reason cannot be closed, so its ID is of no use to a reader. */
function formatId(group: Group, { header }: OutputOptions): string {
  const [first] = group;
  if (header && isDrainReason(first)) return "scheduler";
  return group.length === 1 ? first.id : `${group.length} notes`;
}
