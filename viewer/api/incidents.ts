/** Types of incidents with their charts and notifications, for the alerts page. */
import type { Alert, AlertEventKind } from "../../core/model/alerts/alert.js";
import type { IncidentChart, IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { TimelineSpan } from "./timeline.js";

export interface IncidentsAnswer {
  /**
   * First all active ones, whatever the requested time range: most severe first, then newest. Then those that ended in
   * the range, newest first.
   */
  readonly incidents: readonly Incident[];
  /** Alerts whose condition has not held long enough yet; only the first few. */
  readonly pending: readonly PendingAlert[];
  /** Active or planned. */
  readonly silences: readonly SilenceStatus[];
  /** The incident that ended last, whenever that was; absent if none is known. */
  readonly last?: Pick<Incident, "trigger" | "place" | "toMs">;
  /** Sorted names of the active triggers; empty until known. */
  readonly triggers: readonly string[];
  /** No receiver is configured, so nobody is notified. */
  readonly hasNoReceivers: boolean;
  /** Older incidents of the range are missing. */
  readonly isCut: boolean;
}

/** handled: acknowledged, or its notifications are held back. */
export type IncidentState = "firing" | "handled" | "over";

/** Hosts named in an incident. */
export const HOSTS_MAX = 1_000;

export interface Incident extends Omit<TimelineSpan, "kind" | "isHandled" | "isQuiet"> {
  readonly state: IncidentState;
  /** With the actual limit of its hosts; "" if no longer known. */
  readonly condition: string;
  /** How long it must hold, ms; also 0 if no longer known. */
  readonly forMs: number;
  /** Latest evidence of a single alert; "" for several. */
  readonly evidence: string;
  /** Number of firing alerts; once it is over, of all its alerts. */
  readonly count: number;
  /** The latest periods in which it fired, oldest first. If alerts fire again soon, they belong to the same incident. */
  readonly spans: readonly FiringSpan[];
  readonly chart?: IncidentChart;
  /** The runbook: a URL, or the path of a built-in page. */
  readonly runbook?: string;
  readonly notified: readonly Notified[];
  /** The collector's data about it; absent if it ended long ago. */
  readonly status?: IncidentStatus;
}

/** Epoch ms; toMs is 0 while it lasts. */
export type FiringSpan = Pick<Incident, "fromMs" | "toMs">;

export interface Notified {
  readonly receiver: string;
  /** The last few times, epoch ms, newest first. */
  readonly timesMs: readonly number[];
  /** Why the last notification did not reach everybody; "" if it did. */
  readonly error: string;
}

export interface PendingAlert extends Pick<Alert, "trigger" | "evidence" | "activeAtMs"> {
  readonly place: string;
}

/** What happened to one incident, oldest first. */
export interface IncidentHistoryAnswer {
  readonly entries: readonly HistoryEntry[];
  /** Its beginning is missing. */
  readonly isCut: boolean;
}

export interface HistoryEntry {
  /** Time of its first event, epoch ms. */
  readonly timeMs: number;
  readonly kind: AlertEventKind;
  /** Number of events of this kind that happened together. */
  readonly count: number;
  readonly place: string;
  /** For a single event: one line of text. */
  readonly message: string;
  /** For a single event: details, depending on its kind. */
  readonly details: Readonly<Record<string, string>>;
}
