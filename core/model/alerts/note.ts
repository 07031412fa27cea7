/** User notes about a host, an incident, a cluster or a point in time. */

export const NOTE_LENGTH_MAX = 500;

export interface NoteSubject {
  /** Name of the cluster; empty if the note is not specific to one cluster. */
  readonly cluster: string;
  /** Name of the host; empty if the note is about the whole cluster, in which case it is shown to everyone. */
  readonly host: string;
  /** ID of the incident; empty if the note is not about an incident. */
  readonly incident: string;
}

export interface Note extends NoteSubject {
  readonly id: string;
  readonly text: string;
  /** The author; "scheduler" for a drain reason whose author is unknown. */
  readonly by: string;
  /** Position on the time axis, epoch ms; 0 if unknown, as for some drain reasons. */
  readonly atMs: number;
  /**
   * When the note was closed, in epoch ms; 0 while it is open. Open notes are shown next to their subject. Notes about
   * a point in time are created closed.
   */
  readonly closedMs: number;
  /** Set on a drain reason while jobs are still running on the host. */
  readonly isDraining?: true;
}

/** ID prefix for drain reasons, which can only be cleared in the scheduler. */
export const DRAIN_REASON_ID_PREFIX = "scheduler-";

/** Whether the note is a drain reason from the scheduler rather than a note written in Grate. */
export const isDrainReason = ({ id }: Pick<Note, "id">) => id.startsWith(DRAIN_REASON_ID_PREFIX);

/** Whether the note is still open. */
export const isOpen = ({ closedMs }: Pick<Note, "closedMs">) => closedMs === 0;

/** Formats what a note is about: "cn011", "cluster khab", "incident 7-4f1c09a2", "everything". */
export function formatNoteSubject({ cluster, host, incident }: NoteSubject): string {
  if (host !== "") return host;
  if (incident !== "") return `incident ${incident}`;
  return cluster === "" ? "everything" : `cluster ${cluster}`;
}
