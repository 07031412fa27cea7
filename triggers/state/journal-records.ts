/**
 * The entries of the journal. Applied in order, they recreate the engine's state, and there is no other way to change it.
 * JOURNAL.md explains what they mean and when they are written.
 */
import type { AlertEvent, AlertLabels } from "../../core/model/alerts/alert.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { CommandRecord } from "./command-states.js";
import type {
  AlertAcknowledgement,
  CommandProblem,
  Ending,
  FiredAlert,
  IncidentRecord,
  Notification,
} from "./incident.js";
import type { Silence } from "./silence.js";

/** Increases if programs of one version cannot read entries of the other. */
export const JOURNAL_VERSION = 4;

/** A completed request by a person, so that a repetition gets the same answer. */
export interface DoneRequest {
  /** Includes the action. */
  readonly id: string;
  /** Such as the id of the new silence. */
  readonly result: string;
}

export type JournalRecord =
  /** Everything before this entry is void. */
  | { readonly k: "reset"; readonly version: number; readonly sequence: number }
  /** The triggers were evaluated while something was pending. */
  | { readonly k: "time"; readonly timeMs: number }
  | {
      readonly k: "pending";
      readonly trigger: string;
      readonly condition: string;
      readonly activeAtMs: number;
      readonly series: readonly AlertLabels[];
    }
  /** Before the first alert of an incident, and in snapshots. */
  | { readonly k: "incident"; readonly incident: IncidentRecord }
  /** `known`: the incident's record already includes it. */
  | { readonly k: "fired"; readonly alert: FiredAlert; readonly known?: boolean }
  /** No longer pending. */
  | { readonly k: "cleared"; readonly trigger: string; readonly series: readonly AlertLabels[] }
  | {
      readonly k: "ended";
      readonly trigger: string;
      readonly labels: AlertLabels;
      readonly ending: Ending;
      readonly endedAtMs: number;
      readonly evidence: string;
      readonly reason: string;
    }
  /** Nothing has fired for a long time, and later alerts belong to a new incident. */
  | { readonly k: "incident-closed"; readonly id: string }
  /** `expiredMs`: when the time was up; undefined if a person ended it. */
  | {
      readonly k: "acknowledged";
      readonly id: string;
      readonly acknowledgement?: AlertAcknowledgement;
      readonly expiredMs?: number;
    }
  | { readonly k: "silence"; readonly silence: Silence }
  | { readonly k: "silence-ended"; readonly id: string; readonly expiredMs?: number }
  /** Also written when the note is closed. */
  | { readonly k: "note"; readonly note: Note }
  | { readonly k: "note-removed"; readonly id: string }
  /** A person's request was completed, in the same transaction. */
  | { readonly k: "request"; readonly request: DoneRequest }
  /** Only in snapshots: creation times of the receiver's notifications in the last hour. */
  | { readonly k: "recent"; readonly receiver: string; readonly timesMs: readonly number[] }
  /** A weekly report was created. */
  | { readonly k: "report"; readonly timeMs: number }
  | { readonly k: "event"; readonly event: AlertEvent }
  | { readonly k: "notification"; readonly notification: Notification }
  /** `atMs`: when the first recipient accepted it. */
  | { readonly k: "notification-done"; readonly id: string; readonly delivered: boolean; readonly atMs?: number }
  /** The receiver's message about an incident, which later notifications update. */
  | { readonly k: "message"; readonly incident: string; readonly receiver: string; readonly message: string }
  /** People have to know that a command failed. */
  | { readonly k: "command-problem"; readonly incident: string; readonly problem: CommandProblem }
  | CommandRecord;
