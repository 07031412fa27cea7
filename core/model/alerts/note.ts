/** Users' notes about a host, an incident, a cluster or a point in time. */

export const NOTE_LENGTH_MAX = 500;

export interface NoteSubject {
  /** Empty if it is not about a single cluster. */
  readonly cluster: string;
  /** Empty if it is about the whole cluster; it is then shown to everybody. */
  readonly host: string;
  /** Id of an incident; empty if it is not about one. */
  readonly incident: string;
}

export interface Note extends NoteSubject {
  readonly id: string;
  readonly text: string;
  /** "scheduler" for a drain reason without a known author. */
  readonly by: string;
  /** Position on the time axis, epoch ms; 0 if unknown, as for some drain reasons. */
  readonly atMs: number;
  /** Epoch ms; 0 while it is open and shown with its subject. Notes about a point in time are created closed. */
  readonly closedMs: number;
  /** For a drain reason while jobs are still running there. */
  readonly isDraining?: true;
}

/** Prefix of the ids of drain reasons, which can only be ended in the scheduler. */
export const DRAIN_REASON_ID = "scheduler-";

export const isDrainReason = ({ id }: Pick<Note, "id">) => id.startsWith(DRAIN_REASON_ID);

export const isOpen = ({ closedMs }: Pick<Note, "closedMs">) => closedMs === 0;

/** @returns "cn011", "cluster khab", "incident 7-4f1c09a2", "everything" */
export function noteSubject({ cluster, host, incident }: NoteSubject): string {
  if (host !== "") return host;
  if (incident !== "") return `incident ${incident}`;
  return cluster === "" ? "everything" : `cluster ${cluster}`;
}
