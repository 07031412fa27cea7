/**
 * Journal entry types. The engine's state is changed only by these entries, so applying them in order recreates the
 * state. JOURNAL.md explains what each entry means and when it is written.
 */
import type { AlertEvent, AlertLabels } from "../../core/model/alerts/alert.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { CommandRecord } from "./command-states.js";
import type {
  AlertAcknowledgement,
  CommandProblem,
  DeliveryFailure,
  EndedAlert,
  Ending,
  FiredAlert,
  IncidentRecord,
  Notification,
} from "./incident.js";
import type { ReceiverFailure } from "./receiver-failure.js";
import type { Silence } from "./silence.js";

/** Version of the journal format. It is incremented for every incompatible change to the entries. */
export const JOURNAL_VERSION = 4;

/** A completed user request, recorded so that a retry gets the same response. */
export interface CompletedRequest {
  /** The request id, which includes the action. */
  readonly id: string;
  /** The result, such as the id of the new silence. */
  readonly result: string;
}

export type JournalRecord =
  /** Everything before this entry is discarded. */
  | { readonly k: "reset"; readonly version: number; readonly sequence: number }
  /** The triggers were evaluated while at least one alert was pending. */
  | { readonly k: "time"; readonly timeMs: number }
  | {
      readonly k: "pending";
      readonly trigger: string;
      readonly condition: string;
      readonly activeAtMs: number;
      readonly series: readonly AlertLabels[];
    }
  /** Written before the first alert of an incident, and in snapshots. */
  | { readonly k: "incident"; readonly incident: IncidentRecord }
  /** `known` is set if the incident's record already includes the alert. */
  | { readonly k: "fired"; readonly alert: FiredAlert; readonly known?: boolean }
  /** The alerts are no longer pending. */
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
  /** The incident has been clear for a long time, so later alerts start a new incident. */
  | { readonly k: "incident-closed"; readonly id: string }
  /** `expiredMs` is when the acknowledgement or silence expired; it is undefined if a user cancelled it. */
  | {
      readonly k: "acknowledged";
      readonly id: string;
      readonly acknowledgement?: AlertAcknowledgement;
      readonly expiredMs?: number;
    }
  | { readonly k: "silence"; readonly silence: Silence }
  | { readonly k: "silence-ended"; readonly id: string; readonly expiredMs?: number }
  /** Adds a note. This entry is also written when the note is closed. */
  | { readonly k: "note"; readonly note: Note }
  | { readonly k: "note-removed"; readonly id: string }
  /** A user's request was completed in the same transaction. */
  | { readonly k: "request"; readonly request: CompletedRequest }
  /** Creation times of the receiver's notifications in the last hour. Written only in snapshots. */
  | { readonly k: "recent"; readonly receiver: string; readonly timesMs: readonly number[] }
  /**
   * The unpaced receivers have notifications for all starts and ends up to the event with this number, which is
   * undefined if there are no such receivers. Snapshots also list the alerts that have ended since.
   */
  | { readonly k: "forwarded"; readonly sequence?: number | undefined; readonly endings?: readonly EndedAlert[] }
  /** A weekly report was created. */
  | { readonly k: "report"; readonly timeMs: number }
  | { readonly k: "event"; readonly event: AlertEvent }
  | { readonly k: "notification"; readonly notification: Notification }
  /** `atMs` is when the first recipient accepted the notification. */
  | {
      readonly k: "notification-done";
      readonly id: string;
      readonly delivered: boolean;
      readonly atMs?: number;
      readonly failure?: DeliveryFailure;
    }
  /** The receiver's failing recipients have changed. The list is empty once all of them work again. */
  | { readonly k: "receiver"; readonly receiver: string; readonly failure: ReceiverFailure }
  /**
   * Records the ID of the receiver's chat message about an incident, so that later notifications can update the
   * message.
   */
  | { readonly k: "message"; readonly incident: string; readonly receiver: string; readonly message: string }
  /** A command failed, and receivers must be notified. */
  | { readonly k: "command-problem"; readonly incident: string; readonly problem: CommandProblem }
  | CommandRecord;
