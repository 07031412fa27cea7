/**
 * Types for incidents (groups of alerts that began together) and user actions on them, as used by pages and commands.
 */
import type { Notice, Severity } from "./alert.js";

/**
 * When notifications about an incident are sent: immediately, in a weekly report, or never (the incident is only shown
 * on the page).
 */
export const SENDING_MODES = ["at-once", "weekly", "never"] as const;
export type SendingMode = (typeof SENDING_MODES)[number];

/**
 * The kinds of notification:
 * - firing: a problem began
 * - growing: more alerts have joined the incident
 * - flapping: the problem keeps clearing and recurring
 * - reminder: the incident is still firing and unacknowledged
 * - escalated: additional receivers were notified because nobody acknowledged the incident
 * - acknowledged: someone acknowledged the incident (only sent to chats)
 * - ended: all of the incident's alerts have stopped firing
 * - command: a command failed or was not run
 */
export const REPORT_KINDS = [
  "firing",
  "growing",
  "flapping",
  "reminder",
  "escalated",
  "acknowledged",
  "ended",
  "command",
] as const;
export type ReportKind = (typeof REPORT_KINDS)[number];

export interface Acknowledgement {
  readonly by: string;
  readonly note: string;
  readonly atMs: number;
  /** When the acknowledgement expires; 0 if it lasts until the incident ends. */
  readonly untilMs: number;
}

/**
 * Formats an acknowledgement: "acknowledged by op1 at 14:02: fan ordered".
 * @param when for example " at 14:02"
 */
export function formatAcknowledgement({ by, note }: Pick<Acknowledgement, "by" | "note">, when = ""): string {
  return `acknowledged by ${by}${when}${note === "" ? "" : `: ${note}`}`;
}

export const NOT_ACKNOWLEDGED = "no longer acknowledged";

export interface IncidentStatus {
  /** Unique ID, which is never reused. */
  readonly id: string;
  /** Increases with each alert that fires. An acknowledgement covers alerts up to the version that the user saw. */
  readonly version: number;
  readonly trigger: string;
  readonly severity: Severity;
  /** The condition as configured. */
  readonly condition: string;
  /** How long the condition had to hold, in ms. The duration may differ for small clusters. */
  readonly forMs: number;
  /** Name of the cluster; "" if the alerts span several clusters or have no cluster. */
  readonly cluster: string;
  /** Location of the alerts, such as "node3" or "40 hosts in rack r3: node[081-120]". */
  readonly place: string;
  /** Number of alerts that are firing. */
  readonly firing: number;
  /** Number of alerts that have joined so far. */
  readonly total: number;
  /** Number of times the incident fired again after clearing. */
  readonly returns: number;
  readonly openedMs: number;
  /** When the last alert ended; 0 while any alert is firing. */
  readonly clearedMs: number;
  readonly sending: SendingMode;
  /**
   * The acknowledgement, if any. `covered` is the number of firing alerts that it covers. `silenced` is set if those
   * alerts are also suppressed for another reason, such as "silenced by eva: new fan".
   */
  readonly acknowledgement?: Acknowledgement & { readonly covered: number; readonly silenced?: string };
  /** The receivers that have accepted a notification, and when they last did. */
  readonly notified: readonly { readonly receiver: string; readonly lastMs: number; readonly isEnded: boolean }[];
  /** Receivers whose latest notification is queued, rejected or dropped; absent if there are none. */
  readonly undelivered?: readonly Notice[];
  /** The next notification if nothing changes; "escalated" is only sent if nobody acknowledges the incident. */
  readonly next?: { readonly receiver: string; readonly kind: ReportKind; readonly atMs: number };
  /** Reasons why notifications are suppressed, with the number of alerts affected by each reason. */
  readonly suppressed: readonly { readonly reason: string; readonly count: number }[];
}

/** The response to an acknowledgement. */
export interface AcknowledgedIncident {
  readonly incident: IncidentStatus;
  /**
   * Number of firing alerts that the acknowledgement does not cover, because they joined the incident after the user
   * viewed it.
   */
  readonly joined: number;
}

/** The hosts that a silence covers, as comma-separated patterns. */
export interface CoveredHosts {
  /** Host patterns, such as "node[01-40]". */
  readonly hosts: string;
  /** Cluster patterns; "*" matches all clusters. */
  readonly clusters: string;
}

/** ID prefix for maintenance defined in the configuration, which cannot be cancelled with a command. */
export const CONFIGURED_ID_PREFIX = "configured-";

/**
 * A silence, which temporarily suppresses alert notifications. The host and cluster patterns are set if it covers
 * entire hosts.
 */
export interface SilenceStatus extends Partial<CoveredHosts> {
  readonly id: string;
  readonly kind: "silence" | "maintenance";
  /** Description of what is silenced, such as "node[01-40] in cluster khab". */
  readonly what: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly by: string;
  readonly why: string;
  /** Number of matching alerts that are firing. */
  readonly firing: number;
}

/** A group of hosts in one cluster. */
export interface HostGroup {
  readonly cluster: string;
  readonly count: number;
  /** An abbreviated host list, such as "node[01-40]". */
  readonly hosts: string;
}

/** An overlapping maintenance window or another user's silence, reduced to the fields shown in a silence preview. */
export type OtherSilence = Pick<SilenceStatus, "id" | "kind" | "what" | "by" | "why" | "fromMs" | "untilMs">;

/** The effects of a silence, shown before it is created. */
export interface SilencePreview {
  /** Known hosts that match; empty if the silence does not target hosts. */
  readonly hosts: readonly HostGroup[];
  /** Matching alerts that are firing, by trigger. */
  readonly alerts: readonly { readonly trigger: string; readonly severity: Severity; readonly place: string }[];
  /** Notifications that the silence would suppress. */
  readonly held: readonly {
    readonly trigger: string;
    readonly place: string;
    readonly receiver: string;
    readonly atMs: number;
  }[];
  /** Other silences that cover some of the same hosts at the same time. */
  readonly others: readonly OtherSilence[];
  /** A warning that asks the user to reconsider; "" if there is none. */
  readonly doubt: string;
}

/** The chart shown next to an incident. */
export interface IncidentChart {
  /**
   * What the chart shows:
   * - compared: the values that the condition checks
   * - load: the load of a host before it went down
   * - down: the number of hosts that are down
   */
  readonly shows: "compared" | "load" | "down";
  /**
   * PromQL query that returns one series. If there are several alerts, it selects the series furthest beyond the limit.
   */
  readonly query: string;
  /** The metric that determines the unit; "" for calculated values. */
  readonly metric: string;
  /** The limit as a number, or as PromQL if it varies by host; absent if there is no common limit. */
  readonly limit?: number | string;
}

/** Returns the command argument that identifies an incident and the version that the user saw, such as "1f-9a3b:12". */
export function formatIncidentReference({ id, version }: Pick<IncidentStatus, "id" | "version">): string {
  return `${id}:${version}`;
}

/**
 * Whether an alert is low priority: it is not critical and causes no immediate notification. Pages collapse all
 * low-priority alerts into one line.
 * @param status the status of the alert's incident; undefined if it has no incident
 */
export function isQuiet(severity: Severity, status: Pick<IncidentStatus, "sending"> | undefined): boolean {
  return severity !== "critical" && status?.sending !== "at-once";
}
