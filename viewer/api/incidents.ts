/** Types for the alerts page: incidents with their charts and notifications. */
import type { Alert, AlertEventKind } from "../../core/model/alerts/alert.js";
import type { IncidentChart, IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { TimelineSpan } from "./timeline.js";

export interface IncidentsResponse {
  /**
   * All active incidents, regardless of the requested time range, sorted by severity and then newest first. They are
   * followed by the incidents that ended within the range, newest first.
   */
  readonly incidents: readonly Incident[];
  /** The alerts whose condition has not yet held long enough to fire, grouped by trigger and cluster. */
  readonly pending: readonly PendingAlert[];
  /** Active and scheduled silences. */
  readonly silences: readonly SilenceStatus[];
  /** The most recently ended incident, regardless of the time range; absent if none is known. */
  readonly last?: Pick<Incident, "trigger" | "place" | "toMs">;
  /** Sorted names of the active triggers; empty until they have been loaded. */
  readonly triggers: readonly string[];
  /** True if no receivers are configured, in which case nobody is notified. */
  readonly hasNoReceivers: boolean;
  /** Whether older incidents in the range were omitted. */
  readonly isCut: boolean;
}

/** "handled" means that the incident is acknowledged or its notifications are suppressed. */
export type IncidentState = "firing" | "handled" | "over";

/** Maximum number of hosts named in an incident. */
export const HOSTS_MAX = 1_000;

export interface Incident extends Omit<TimelineSpan, "kind" | "isHandled" | "isQuiet"> {
  readonly state: IncidentState;
  /** The condition, with the actual limit for its hosts; "" if no longer known. */
  readonly condition: string;
  /** How long the condition must hold, in ms; 0 if there is no delay or it is no longer known. */
  readonly forMs: number;
  /** The latest evidence if the incident has a single alert; otherwise "". */
  readonly evidence: string;
  /** Number of firing alerts, or the total number of alerts once the incident is resolved. */
  readonly count: number;
  /**
   * The most recent periods in which the incident fired, oldest first. An incident has several periods if its alerts
   * fire again shortly after clearing.
   */
  readonly spans: readonly FiringSpan[];
  readonly chart?: IncidentChart;
  /** Link to the runbook, either a URL or the path of a built-in page. */
  readonly runbook?: string;
  readonly notified: readonly NotifiedReceiver[];
  /** The collector's data about the incident; absent if it ended long ago. */
  readonly status?: IncidentStatus;
}

/** A firing period in epoch ms. toMs is 0 while the period is ongoing. */
export type FiringSpan = Pick<Incident, "fromMs" | "toMs">;

export interface NotifiedReceiver {
  readonly receiver: string;
  /** Times of the last few notifications in epoch ms, newest first. */
  readonly timesMs: readonly number[];
  /** Why the last notification did not reach all recipients; "" if delivery succeeded. */
  readonly error: string;
}

export interface PendingAlert extends Pick<Alert, "trigger" | "evidence" | "activeAtMs"> {
  readonly place: string;
  /** Number of alerts in the group. `evidence` and `activeAtMs` are those of the oldest one. */
  readonly count: number;
}

/** The history of one incident, oldest entry first. */
export interface IncidentHistoryResponse {
  readonly entries: readonly HistoryEntry[];
  /** Whether the oldest entries were omitted. */
  readonly isCut: boolean;
}

export interface HistoryEntry {
  /** Time of the entry's first event, in epoch ms. */
  readonly timeMs: number;
  readonly kind: AlertEventKind;
  /** Number of events of this kind that happened together. */
  readonly count: number;
  readonly place: string;
  /** A one-line message. Set only if the entry represents a single event. */
  readonly message: string;
  /** Kind-specific details. Set only if the entry represents a single event. */
  readonly details: Readonly<Record<string, string>>;
}
