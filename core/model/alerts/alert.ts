/** Alerts and events of the trigger engine. */

export const SEVERITIES = ["info", "warning", "critical"] as const;
export type Severity = (typeof SEVERITIES)[number];

/** For sorting by severity, most severe first. */
export function bySeverity(a: { readonly severity: Severity }, b: { readonly severity: Severity }): number {
  return SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
}

/** The collector's own cluster, whose hosts represent sets of labels: core/promql/host-labels.ts. It has no pages. */
export const SELF_CLUSTER = "grate-collector";

/** unknown: it was firing, but the data to evaluate its condition is missing now. */
export type AlertState = "pending" | "firing" | "unknown";

/** What an alert is about: a host, a disk, a rack, a source, a whole cluster. Does not include the metric's name. */
export type AlertLabels = Readonly<Record<string, string>>;

/** sent: the receiver was notified. due: it will be, if nothing changes. weekly: in the next weekly report. */
export const NOTICE_STATES = ["sent", "due", "weekly"] as const;

/** One receiver of an alert. */
export interface Notice {
  readonly receiver: string;
  readonly state: (typeof NOTICE_STATES)[number];
  /** Epoch ms. */
  readonly atMs: number;
}

/** Who is notified of an alert, and when. */
export interface Audience {
  readonly notices: readonly Notice[];
  /** Why notifications and reminders are currently suppressed: "caused by host-down"; absent if they are not. */
  readonly held?: string;
}

/** An alert that has not ended: one series of a trigger's result, identified by trigger and labels. */
export interface Alert {
  readonly trigger: string;
  readonly labels: AlertLabels;
  readonly severity: Severity;
  readonly state: AlertState;
  /** The condition as configured, for example "cpu_temp > 70". */
  readonly condition: string;
  /** The last value that the condition checked: "cpu_temp = 85 Celsius". */
  readonly evidence: string;
  /** The trigger's description, filled in when the alert fired; absent if it has none. */
  readonly description?: string;
  /** Labels added by the trigger, which do not identify the alert. See allLabels. */
  readonly added?: AlertLabels;
  /** When the condition began to hold, epoch ms in frame time. */
  readonly activeAtMs: number;
  /** When it began to fire; 0 while pending. */
  readonly firedAtMs: number;
  /** Identifies the incident from firing to its end, unique forever; "" while pending. */
  readonly incident: string;
  /** Absent if it was not requested. */
  readonly audience?: Audience;
}

/** Kinds of events in the history of alerts. */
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

/** An entry of the history; never modified. */
export interface AlertEvent {
  /** Increases by one with each event of a collector, even across restarts. */
  readonly sequence: number;
  /** Epoch ms on the engine's clock. */
  readonly timeMs: number;
  readonly kind: AlertEventKind;
  readonly trigger: string;
  readonly labels: AlertLabels;
  /** The same as in its alert. */
  readonly added?: AlertLabels;
  readonly severity: Severity;
  readonly incident: string;
  /** One line of text for people. */
  readonly message: string;
  /** Details that depend on the kind: evidence, receiver, exitCode, error ...; some are confidential. */
  readonly details: Readonly<Record<string, string>>;
}

/**
 * Details that may contain secrets: the arguments of a program (argv, JSON) and its output. They never appear elsewhere in an
 * event, such as in its message or reason, and are only available through the control port, which requires the token.
 */
export const CONFIDENTIAL_DETAILS = ["argv", "stdout", "stderr"] as const;

/** @returns the event without confidential details */
export function publicEvent(event: AlertEvent): AlertEvent {
  const details = { ...event.details };
  for (const name of CONFIDENTIAL_DETAILS) delete details[name];
  return { ...event, details };
}
