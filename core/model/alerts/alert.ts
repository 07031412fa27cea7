/** Alerts and events of the trigger engine. */

export const SEVERITIES = ["info", "warning", "critical"] as const;
export type Severity = (typeof SEVERITIES)[number];

/** Compares by severity, most severe first. */
export function bySeverity(a: { readonly severity: Severity }, b: { readonly severity: Severity }): number {
  return SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
}

/**
 * The collector's own cluster, whose hosts represent label sets (see core/promql/host-labels.ts). It has no pages in
 * the viewer.
 */
export const SELF_CLUSTER = "grate-collector";

/**
 * The state of an alert. "unknown" means that the alert was firing, but the data needed to evaluate its condition is
 * now missing.
 */
export type AlertState = "pending" | "firing" | "unknown";

/**
 * Labels that identify the subject of an alert, such as a host, disk, rack, source or whole cluster. They do not
 * include the metric name.
 */
export type AlertLabels = Readonly<Record<string, string>>;

/**
 * The notification states of a receiver.
 * - sent: the receiver has accepted a notification.
 * - queued: a notification is waiting to be accepted.
 * - rejected: the receiver has permanently refused a notification.
 * - dropped: Grate has given up on a notification.
 * - due: the receiver will be notified if nothing changes.
 * - weekly: the alert will be included in the next weekly report.
 */
export const NOTICE_STATES = ["sent", "queued", "rejected", "dropped", "due", "weekly"] as const;

/** The notification state of one receiver of an alert. */
export interface Notice {
  readonly receiver: string;
  readonly state: (typeof NOTICE_STATES)[number];
  /** Epoch ms. */
  readonly atMs: number;
  /** Why the notification has not been delivered, as one line; absent if no attempt has failed. */
  readonly reason?: string;
}

/** Whether the notice is about a notification that was created but has not reached all of its recipients. */
export function isUndelivered({ state }: Notice): boolean {
  return state === "queued" || state === "rejected" || state === "dropped";
}

/**
 * Describes an undelivered notification: "ops: queued since 08:12: the mail server refuses connections".
 * @param formatTime formats a time of day in the reader's time zone
 */
export function formatUndelivered(notice: Notice, formatTime: (timeMs: number) => string): string {
  const { receiver, state, atMs, reason } = notice;
  const when = `${state === "queued" ? "since" : "at"} ${formatTime(atMs)}`;
  return `${receiver}: ${state} ${when}${reason === undefined ? "" : `: ${reason}`}`;
}

/** Who is notified of an alert, and when. */
export interface Audience {
  readonly notices: readonly Notice[];
  /**
   * Why notifications and reminders are currently suppressed, for example "caused by host-down"; absent if they are not
   * suppressed.
   */
  readonly held?: string;
}

/** An active alert: one series of a trigger's result, identified by trigger and labels. */
export interface Alert {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly severity: Severity;
  readonly state: AlertState;
  /** The condition as configured, for example "cpu_temp > 70". */
  readonly condition: string;
  /** The last value that the condition evaluated, for example "cpu_temp = 85 Celsius". */
  readonly evidence: string;
  /** The trigger's description, rendered when the alert fired; absent if the trigger has no description. */
  readonly description?: string;
  /** Labels added by the trigger, which do not identify the alert. See mergeAlertLabels. */
  readonly added?: AlertLabels;
  /** When the condition began to hold, epoch ms in frame time. */
  readonly activeAtMs: number;
  /** When the alert started firing; 0 while it is pending. */
  readonly firedAtMs: number;
  /**
   * Identifies the incident from the time the alert fires until it is resolved; "" while pending. IDs are never reused.
   */
  readonly incident: string;
  /** Who is notified of the alert; absent unless requested. */
  readonly audience?: Audience;
}

/** Kinds of events in the alert history. */
export const ALERT_EVENT_KINDS = [
  "fired",
  "resolved",
  "expired",
  "notification-sent",
  "notification-failed",
  "command-started",
  "command-finished",
  "command-rejected",
  "command-unknown",
  "command-verified",
  "command-unverified",
  "command-resumed",
  "acknowledged",
  "silenced",
  "silence-ended",
  "noted",
  "note-ended",
] as const;
export type AlertEventKind = (typeof ALERT_EVENT_KINDS)[number];

/** An immutable entry in the alert history. */
export interface AlertEvent {
  /** Sequence number, which increases by one with each event on a collector, even across restarts. */
  readonly sequence: number;
  /** Epoch ms on the engine's clock. */
  readonly timeMs: number;
  readonly kind: AlertEventKind;
  readonly trigger: string;
  readonly labels: AlertLabels;
  /** Labels added by the trigger, as in the event's alert. */
  readonly added?: AlertLabels;
  readonly severity: Severity;
  readonly incident: string;
  /** One line of human-readable text. */
  readonly message: string;
  /** Kind-specific details, such as evidence, receiver, exitCode and error. core/public lists the public ones. */
  readonly details: Readonly<Record<string, string>>;
}
