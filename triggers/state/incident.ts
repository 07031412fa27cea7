/** Alerts that began together are one problem: an incident. People are notified of incidents, not of alerts. */
import type { Alert, AlertLabels } from "../../core/model/alerts/alert.js";
import type { Acknowledgement, IncidentStatus, ReportKind } from "../../core/model/alerts/incident.js";
import type { ExplainedIdleness } from "../../core/model/jobs/idle.js";

/** An alert that has returned this often is flapping. */
export const FLAPS_AFTER = 3;

/** One period in which a series fires, from beginning to end. */
export interface FiredAlert
  extends Pick<
    Alert,
    "trigger" | "labels" | "severity" | "condition" | "evidence" | "added" | "activeAtMs" | "firedAtMs" | "incident"
  > {
  /** Unique forever. */
  readonly id: string;
  /** Number of its event; later alerts have greater ones. */
  readonly sequence: number;
  /** Sequence of the series' first alert in this incident, which identifies the series there. */
  readonly joined: number;
  /** How often the series had already fired and ended in this incident. */
  readonly returns: number;
  /** Whether it comes and goes: it returned several times, or after people were notified of its end. */
  readonly isFlapping: boolean;
  /** The value of $limit. */
  readonly limit?: number;
  /** The trigger's text for this alert; may be empty. */
  readonly description: string;
}

/** resolved: recovered. expired: its host was deleted, so how it ended is unknown. closed: it is no longer monitored. */
export type Ending = "resolved" | "expired" | "closed";

export interface EndedAlert {
  readonly alert: FiredAlert;
  readonly ending: Ending;
  readonly endedAtMs: number;
  /** Values of the condition at the end; "" if unknown. */
  readonly evidence: string;
  /** Set if the alert ended without recovery. */
  readonly reason: string;
}

/** What a receiver knows about an incident. */
export interface Notified {
  /** The notification that started the thread. */
  readonly first: string;
  /** When it was notified that the incident fires, for the first time or again after its end; epoch ms. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** When it was notified of each alert, by FiredAlert.joined; the time of delivery once that is accepted. Epoch ms. */
  readonly known: ReadonlyMap<number, number>;
  /** Number of updates that were not urgent. */
  readonly slowUpdates: number;
  readonly state: "firing" | "ended";
  /** How often the incident had returned by then. */
  readonly returns: number;
  /** Whether the receiver knows about the flapping. It is then notified of the end only after a long calm. */
  readonly isFlapping: boolean;
  /** The acknowledgement that a chat was last notified of. */
  readonly acknowledged?: string;
  /** The first notification reached nobody, so the receiver need not know about the end. */
  readonly isUndelivered?: boolean;
  /** Other receivers that it knows to have been notified. */
  readonly toldOf?: readonly string[];
}

/** Covers the alerts that the person saw, by FiredAlert.joined. Later ones are news. */
export interface AlertAcknowledgement extends Acknowledgement {
  readonly covers: readonly number[];
}

/** A command failed, and somebody has to check the host. */
export interface CommandProblem {
  readonly command: string;
  readonly labels: AlertLabels;
  /** Part of a sentence about the command: "it exited with code 1". */
  readonly reason: string;
  /** FiredAlert.id if the problem ends with the alert; "" if it does not. */
  readonly alert: string;
  readonly atMs: number;
  /** Number of its event. */
  readonly sequence: number;
}

/** What a receiver knows about problems with commands. */
export interface Informed {
  readonly lastMs: number;
  /** Number of notifications that mentioned them. */
  readonly count: number;
  /** Number of the latest problem that was mentioned. */
  readonly sequence: number;
}

export interface IncidentHead
  extends Pick<IncidentStatus, "id" | "trigger" | "severity" | "condition" | "forMs" | "openedMs"> {
  /** Labels that its alerts have in common: {"cluster":"khab"}. */
  readonly labels: AlertLabels;
}

export interface Incident extends IncidentHead {
  /** Sequence of the latest alert that fired in it. People who saw this version have seen all alerts up to that one. */
  version: number;
  /** When the latest alert joined. */
  joinedMs: number;
  /** Number of series that have fired in it. */
  total: number;
  /** How often it fired again after it had cleared. */
  returns: number;
  /** The longest pause before it fired again. */
  pauseMs: number;
  /** When its last alert ended; 0 while alerts are firing. */
  clearedMs: number;
  acknowledgement: AlertAcknowledgement | undefined;
  /** When an acknowledgement or silence last expired, epoch ms. */
  expiredMs?: number;
  /** By alertKey. */
  readonly firing: Map<string, FiredAlert>;
  /** By alertKey: the last end of series that no longer fire. */
  readonly ended: Map<string, EndedAlert>;
  /** By receiver. */
  readonly notified: Map<string, Notified>;
  /** Oldest first. */
  problems: readonly CommandProblem[];
  /** By receiver. */
  readonly informed: Map<string, Informed>;
  /** By receiver: the id of its chat message about this incident. */
  readonly messages: Map<string, string>;
}

export interface NotifiedRecord extends Omit<Notified, "known"> {
  readonly known: readonly (readonly [joined: number, timeMs: number])[];
}

/** An incident in the journal; firing alerts are recorded separately. */
export interface IncidentRecord
  extends IncidentHead,
    Pick<Incident, "version" | "joinedMs" | "total" | "returns" | "pauseMs" | "clearedMs" | "expiredMs"> {
  readonly acknowledgement?: AlertAcknowledgement | undefined;
  readonly ended: readonly EndedAlert[];
  readonly notified: readonly (readonly [receiver: string, notified: NotifiedRecord])[];
  readonly problems?: readonly CommandProblem[];
  readonly informed?: readonly (readonly [receiver: string, informed: Informed])[];
  readonly messages?: readonly (readonly [receiver: string, message: string])[];
}

export function newIncident(head: IncidentHead): IncidentRecord {
  return {
    ...head,
    version: 0,
    joinedMs: head.openedMs,
    total: 0,
    returns: 0,
    pauseMs: 0,
    clearedMs: 0,
    ended: [],
    notified: [],
  };
}

export interface NotificationItem
  extends Pick<FiredAlert, "labels" | "limit" | "evidence" | "description" | "added" | "activeAtMs" | "firedAtMs">,
    Partial<Pick<EndedAlert, "ending" | "reason">> {
  /** 0 while it fires. */
  readonly endedAtMs: number;
}

/** A notification lists at most this many alerts, but counts all of them. */
export const ITEMS_MAX = 1_000;

export interface ReportedProblem {
  readonly command: string;
  /** Folded: "node[06-07]". */
  readonly hosts: string;
  /** "it exited with code 1" */
  readonly reason: string;
}

/** Why jobs hardly use some of the hosts that they hold. */
export interface ReportedIdleness extends ExplainedIdleness {
  readonly hosts: readonly string[];
  /** The jobs that hold them, with names from the scheduler. */
  readonly jobs: readonly { readonly id: string; readonly name: string; readonly user: string }[];
}

/** A receiver that was notified before another one. */
export interface EarlierNotice {
  readonly receiver: string;
  readonly agoMs: number;
  /** Whether anybody has accepted the notification. */
  readonly isReached: boolean;
}

export interface IncidentReport
  extends Omit<IncidentHead, "id" | "labels">,
    Pick<IncidentStatus, "version" | "cluster" | "place" | "total" | "returns"> {
  readonly kind: ReportKind;
  readonly incident: string;
  /** Number of alerts that the report is about, firing or ended. */
  readonly count: number;
  /** At most ITEMS_MAX of these alerts. */
  readonly items: readonly NotificationItem[];
  /** All of these alerts, by FiredAlert.joined. */
  readonly alerts: readonly number[];
  /** Whether the update is not urgent, because there are only a few more alerts. */
  readonly isSlow?: true;
  /** Alerts that are left out: "3 more (silenced by eva: BIOS update)". */
  readonly suppressed: readonly string[];
  /** "acknowledged by op1: fan ordered", or NOT_ACKNOWLEDGED; set only if this is the news. */
  readonly acknowledged?: string;
  /** Open notes about its hosts, its cluster or the incident, one line each. */
  readonly notes?: readonly string[];
  /** Outcomes of the commands for these alerts, one line each. */
  readonly commands?: readonly string[];
  /** The page that explains what to do: a URL, or the path of one of Grate's pages. */
  readonly runbook?: string;
  /** If the incident has grown, its new alerts, which come first in `items`; undefined if all are new. */
  readonly joined?: { readonly count: number; readonly place: string };
  /** The smallest place that contains nearly all hosts that went silent: "rack 2". */
  readonly silent?: string;
  /** For a receiver that is new to the incident: who was notified before. */
  readonly before?: readonly EarlierNotice[];
  /** Who was notified because nobody has acknowledged the incident. */
  readonly escalatedTo?: readonly string[];
  /** Failed commands. */
  readonly problems?: readonly ReportedProblem[];
  /** Added on delivery. */
  readonly idle?: readonly ReportedIdleness[];
}

/** A notification that is not about incidents, as finished text. */
export interface Letter {
  readonly subject: string;
  readonly body: string;
  /** Set for the weekly report, which nobody has to act on at once. */
  readonly isWeekly?: true;
}

export interface Notification {
  /** Unique forever, and the same for each attempt, because it becomes the Message-ID. */
  readonly id: string;
  /** Id of the notification that this one continues, or its own id. */
  readonly thread: string;
  /** Name of the receiver in the configuration. */
  readonly receiver: string;
  /** Time of creation, epoch ms. */
  readonly createdMs: number;
  readonly reports: readonly IncidentReport[];
  /** Used instead of reports. */
  readonly letter?: Letter;
  /** Recipients who already have it; undefined if nobody does. */
  readonly deliveredTo?: readonly string[];
  /** When the first recipient accepted it, epoch ms. */
  readonly acceptedMs?: number;
  /** Recipients who will not get it. */
  readonly rejectedBy?: readonly string[];
  /** Whether it was created while the journal could not be written. After a crash, it may be lost or sent again. */
  readonly unrecorded: boolean;
}

/** What events about the incident are about. Everybody can read them, but not everybody may know which job has the hosts. */
export function incidentSubject({ id, trigger, severity, labels }: IncidentHead) {
  const { job: _, ...others } = labels;
  return { trigger, severity, labels: others, incident: id };
}
