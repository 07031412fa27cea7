/** Incidents, which are alerts that began together, and users' actions on them, for pages and commands. */
import type { Severity } from "./alert.js";

/** When notifications of an incident are sent: immediately, in a weekly report, or never (it is only shown on the page). */
export const SENDING = ["at-once", "weekly", "never"] as const;
export type Sending = (typeof SENDING)[number];

/**
 * firing: a problem began. growing: more alerts have joined it. flapping: it comes and goes. reminder: it is still firing and
 * not acknowledged. escalated: further receivers were notified, because nobody had acknowledged it. acknowledged: somebody has;
 * only sent to chats. ended: none of its alerts is firing anymore. command: a command was not run, or failed.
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
  /** When it expires; 0: at the end of the incident. */
  readonly untilMs: number;
}

/** @param when for example " at 14:02" @returns "acknowledged by op1 at 14:02: fan ordered" */
export function acknowledgementText({ by, note }: Pick<Acknowledgement, "by" | "note">, when = ""): string {
  return `acknowledged by ${by}${when}${note === "" ? "" : `: ${note}`}`;
}

export const NOT_ACKNOWLEDGED = "no longer acknowledged";

export interface IncidentStatus {
  /** Unique forever. */
  readonly id: string;
  /** Increases with each alert that fires. An acknowledgement covers alerts up to the version that the user saw. */
  readonly version: number;
  readonly trigger: string;
  readonly severity: Severity;
  /** The condition as configured. */
  readonly condition: string;
  /** How long the condition had to hold, ms; may be different for small clusters. */
  readonly forMs: number;
  /** "" if its alerts are in several clusters, or in none. */
  readonly cluster: string;
  /** "node3", "40 hosts in rack r3: node[081-120]" */
  readonly place: string;
  /** Number of alerts that are firing. */
  readonly firing: number;
  /** Number of alerts that have joined so far. */
  readonly total: number;
  /** How often it fired again after it had cleared. */
  readonly returns: number;
  readonly openedMs: number;
  /** When its last alert ended; 0 while any is firing. */
  readonly clearedMs: number;
  readonly sending: Sending;
  /**
   * `covered`: number of firing alerts that it covers. `silenced`: why these would not be reported without it either, for example
   * "silenced by eva: new fan"; absent if they would.
   */
  readonly acknowledgement?: Acknowledgement & { readonly covered: number; readonly silenced?: string };
  readonly notified: readonly { readonly receiver: string; readonly lastMs: number; readonly isEnded: boolean }[];
  /** The next notification if nothing changes; "escalated" is only sent if nobody acknowledges the incident. */
  readonly next?: { readonly receiver: string; readonly kind: ReportKind; readonly atMs: number };
  /** Reasons why notifications are suppressed, each with the number of alerts. */
  readonly suppressed: readonly { readonly reason: string; readonly count: number }[];
}

/** The response to an acknowledgement. */
export interface AcknowledgedIncident {
  readonly incident: IncidentStatus;
  /** Number of firing alerts that are not covered, because they have joined since the user looked. */
  readonly joined: number;
}

/** Comma-separated patterns. */
export interface CoveredHosts {
  /** "node[01-40]" */
  readonly hosts: string;
  /** "*" for all. */
  readonly clusters: string;
}

/** Prefix of the ids of configured maintenance, which no command can end. */
export const CONFIGURED_ID = "configured-";

/** Suppresses notifications of alerts for some time. The patterns are set if it covers whole hosts. */
export interface SilenceStatus extends Partial<CoveredHosts> {
  readonly id: string;
  readonly kind: "silence" | "maintenance";
  /** What it applies to, as text: "node[01-40] in cluster khab". */
  readonly what: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly by: string;
  readonly why: string;
  /** Number of firing alerts that match. */
  readonly firing: number;
}

/** Hosts of one cluster. */
export interface HostGroup {
  readonly cluster: string;
  readonly count: number;
  /** Folded: node[01-40]. */
  readonly hosts: string;
}

/** Maintenance or another user's silence, with the details that matter when silencing the same hosts. */
export type OtherSilence = Pick<SilenceStatus, "id" | "kind" | "what" | "by" | "why" | "fromMs" | "untilMs">;

/** The effects of a silence, shown before it is created. */
export interface SilencePreview {
  /** Known hosts that match; empty if the silence is not about hosts. */
  readonly hosts: readonly HostGroup[];
  /** Matching alerts that are firing, by trigger. */
  readonly alerts: readonly { readonly trigger: string; readonly severity: Severity; readonly place: string }[];
  /** Notifications that it would suppress. */
  readonly held: readonly {
    readonly trigger: string;
    readonly place: string;
    readonly receiver: string;
    readonly atMs: number;
  }[];
  /** Silences that overlap in hosts and time. */
  readonly others: readonly OtherSilence[];
  /** Why the user should reconsider; "" if there is no reason. */
  readonly doubt: string;
}

/** The chart beside an incident. */
export interface IncidentChart {
  /** compared: the values that the condition checks. load: load of a host before it went down. down: number of hosts down. */
  readonly shows: "compared" | "load" | "down";
  /** PromQL for one series; with several alerts, the one furthest beyond the limit. */
  readonly query: string;
  /** The metric that defines the unit; "" for calculated values. */
  readonly metric: string;
  /** A number, or PromQL if it depends on the host; absent if there is no common limit. */
  readonly limit?: number | string;
}

/** Identifies an incident as a user saw it, as the argument of a command: "1f-9a3b:12". */
export function incidentReference({ id, version }: Pick<IncidentStatus, "id" | "version">): string {
  return `${id}:${version}`;
}

/**
 * Whether an alert can wait: it is not critical, and nobody is notified at once. Pages show all such alerts in one line.
 * @param status of its incident; undefined if it has none
 */
export function isQuiet(severity: Severity, status: Pick<IncidentStatus, "sending"> | undefined): boolean {
  return severity !== "critical" && status?.sending !== "at-once";
}
