/**
 * Alerts that start together are grouped into an incident. Users are notified of incidents, not of individual alerts.
 */
import type { Alert, AlertLabels } from "../../core/model/alerts/alert.js";
import type { Acknowledgement, IncidentStatus, ReportKind } from "../../core/model/alerts/incident.js";
import type { FormattedIdleExplanation } from "../../core/model/jobs/idle.js";

/** Number of recurrences after which an alert is considered to be flapping. */
export const FLAPPING_THRESHOLD = 3;

/** One continuous period during which a series is firing. */
export interface FiredAlert
  extends Pick<
    Alert,
    "trigger" | "labels" | "severity" | "condition" | "evidence" | "added" | "activeAtMs" | "firedAtMs" | "incident"
  > {
  /** An id that is globally unique, even across restarts. */
  readonly id: string;
  /** Sequence number of the alert's event. Later alerts have higher numbers. */
  readonly sequence: number;
  /** Sequence number of the series' first alert in this incident. It identifies the series within the incident. */
  readonly joined: number;
  /** Number of times that the series had already fired and ended in this incident. */
  readonly returns: number;
  /**
   * Whether the alert is flapping. An alert is flapping if it has recurred several times, or has fired again after its
   * resolution was reported.
   */
  readonly isFlapping: boolean;
  /** The value of $limit. */
  readonly limit?: number;
  /** The trigger's description for this alert; may be empty. */
  readonly description: string;
}

/**
 * How an alert ended:
 * - resolved: it recovered
 * - expired: its host was deleted, so the outcome is unknown
 * - closed: it is no longer monitored
 */
export type Ending = "resolved" | "expired" | "closed";

export interface EndedAlert {
  readonly alert: FiredAlert;
  readonly ending: Ending;
  readonly endedAtMs: number;
  /** Values of the condition at the end; "" if unknown. */
  readonly evidence: string;
  /** Why the alert ended, if it ended without recovering. */
  readonly reason: string;
}

/** The final failure of a notification, for at least one of its recipients. */
export interface DeliveryFailure {
  readonly state: "rejected" | "dropped";
  readonly atMs: number;
  readonly reason: string;
}

/**
 * What a receiver knows about an incident, or will know once its queue is empty. Only `deliveredMs` and `unconfirmed`
 * say what has arrived.
 */
export interface ReceiverState {
  /** ID of the notification that started the thread. */
  readonly first: string;
  /** When the receiver was notified that the incident had started or resumed firing, in epoch ms. */
  readonly firstMs: number;
  readonly lastMs: number;
  /**
   * When the receiver was notified of each alert (epoch ms), keyed by FiredAlert.joined. The time is updated to the
   * delivery time once the notification is accepted.
   */
  readonly known: ReadonlyMap<number, number>;
  /** The keys of `known` that were in no accepted notification. */
  readonly unconfirmed?: ReadonlySet<number>;
  /** When the receiver last accepted a notification; read it with getDeliveredMs. */
  readonly deliveredMs?: number;
  /** Set if the last finished notification did not reach all recipients. */
  readonly failure?: DeliveryFailure;
  /** IncidentReport.recoveredMs of the last notification. */
  readonly recoveredMs?: number;
  /** Number of non-urgent updates sent. */
  readonly slowUpdates: number;
  readonly state: "firing" | "ended";
  /** Number of times that the incident had recurred as of the last notification. */
  readonly returns: number;
  /**
   * Whether the receiver has been notified that the incident is flapping. If so, the resolution is reported only after
   * a long quiet period.
   */
  readonly isFlapping: boolean;
  /** The acknowledgement status that was last sent to a chat. */
  readonly acknowledged?: string;
  /**
   * True if the first notification could not be delivered to anyone. In that case, the resolution is not reported
   * either.
   */
  readonly isUndelivered?: boolean;
  /** Names of other receivers that this receiver's notifications have listed as also being notified. */
  readonly toldOf?: readonly string[];
  /** Whether the receiver gets every start and end. If so, an alert is removed from `known` when its end is reported. */
  readonly isUnpaced?: boolean;
  /** Whether an escalation expected the receiver to respond. This stays true when its shift ends. */
  readonly isResponder?: boolean;
}

/**
 * Returns when the receiver last accepted a notification about the incident, or 0 if it never has. Journals of earlier
 * versions recorded only the time of creation.
 */
export function getDeliveredMs({ lastMs, deliveredMs = lastMs }: ReceiverState): number {
  return deliveredMs;
}

/**
 * An acknowledgement of the alerts that the user saw, identified by FiredAlert.joined. It does not cover later alerts.
 */
export interface AlertAcknowledgement extends Acknowledgement {
  readonly covers: readonly number[];
}

/** A command failure that requires someone to check the host. */
export interface CommandProblem {
  readonly command: string;
  readonly labels: AlertLabels;
  /** A clause describing the failure, such as "it exited with code 1". */
  readonly reason: string;
  /** ID of the alert whose resolution clears this problem, or "" if there is none. */
  readonly alert: string;
  readonly atMs: number;
  /** Sequence number of the problem's event. */
  readonly sequence: number;
}

/** Tracks which command problems have been reported to a receiver. */
export interface ProblemNoticeState {
  readonly lastMs: number;
  /** Number of notifications that have mentioned command problems. */
  readonly count: number;
  /** Sequence number of the latest problem that was mentioned. */
  readonly sequence: number;
}

export interface IncidentHead
  extends Pick<IncidentStatus, "id" | "trigger" | "severity" | "condition" | "forMs" | "openedMs"> {
  /** Labels shared by all of the incident's alerts, such as {"cluster":"khab"}. */
  readonly labels: AlertLabels;
}

export interface Incident extends IncidentHead {
  /**
   * Sequence number of the incident's latest alert. Clients send it back to indicate which alerts the user has seen.
   */
  version: number;
  /** When the latest alert joined the incident. */
  joinedMs: number;
  /** Number of series that have fired in this incident. */
  total: number;
  /** Number of times that the incident has fired again after clearing. */
  returns: number;
  /** The longest time for which the incident stayed clear before firing again. */
  pauseMs: number;
  /** When the incident's last alert ended; 0 while any alert is firing. */
  clearedMs: number;
  acknowledgement: AlertAcknowledgement | undefined;
  /** When an acknowledgement or silence last expired, epoch ms. */
  expiredMs?: number;
  /** When an acknowledgement or silence last expired for each alert that it covered, keyed by FiredAlert.joined. */
  resumedMs?: Readonly<Record<number, number>>;
  /** Firing alerts, by alertKey. */
  readonly firing: Map<string, FiredAlert>;
  /** The last ended alert of each series that is no longer firing, by alertKey. */
  readonly ended: Map<string, EndedAlert>;
  /** What each receiver knows about the incident. */
  readonly notified: Map<string, ReceiverState>;
  /** Command problems, oldest first. */
  problems: readonly CommandProblem[];
  /** What each receiver knows about the command problems. */
  readonly informed: Map<string, ProblemNoticeState>;
  /** The id of each receiver's chat message about this incident. */
  readonly messages: Map<string, string>;
}

export interface ReceiverStateRecord extends Omit<ReceiverState, "known" | "unconfirmed"> {
  readonly unconfirmed?: readonly number[];
  readonly known: readonly (readonly [joined: number, timeMs: number])[];
}

/** The journal representation of an incident. Firing alerts are recorded separately. */
export interface IncidentRecord
  extends IncidentHead,
    Pick<Incident, "version" | "joinedMs" | "total" | "returns" | "pauseMs" | "clearedMs" | "expiredMs" | "resumedMs"> {
  readonly acknowledgement?: AlertAcknowledgement | undefined;
  readonly ended: readonly EndedAlert[];
  readonly notified: readonly (readonly [receiver: string, notified: ReceiverStateRecord])[];
  readonly problems?: readonly CommandProblem[];
  readonly informed?: readonly (readonly [receiver: string, informed: ProblemNoticeState])[];
  readonly messages?: readonly (readonly [receiver: string, message: string])[];
}

/** Creates the journal record of a new incident that has no alerts or notifications yet. */
export function createIncidentRecord(head: IncidentHead): IncidentRecord {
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
  /** When the alert ended; 0 while it is firing. */
  readonly endedAtMs: number;
  /** When the host was last heard, in epoch ms. Set only if the alert is about a silence that continues. */
  readonly heardMs?: number;
}

/** Maximum number of alerts listed in a notification. The total count also includes alerts beyond this limit. */
export const ITEMS_MAX = 1_000;

export interface ReportedProblem {
  readonly command: string;
  /** Host names in range notation, such as "node[06-07]". */
  readonly hosts: string;
  /** A clause describing the failure, such as "it exited with code 1". */
  readonly reason: string;
}

/** Explains why jobs are underusing some of their allocated hosts. */
export interface ReportedIdleness extends FormattedIdleExplanation {
  readonly hosts: readonly string[];
  /** The jobs that occupy these hosts, as named by the scheduler. */
  readonly jobs: readonly { readonly id: string; readonly name: string; readonly user: string }[];
}

export interface CountedHosts {
  readonly count: number;
  /** Printable host names in range notation. */
  readonly hosts: string;
}

/** The extent of an outage. All texts are printable. */
export interface Outage {
  /** The affected places, such as "racks 3, 7 and 8" or "cluster khab"; "" if the hosts are scattered. */
  readonly where: string;
  readonly isPlural: boolean;
  /** Whether no host in those places is reporting. */
  readonly isWhole: boolean;
  /** Number of the outage's hosts in those places. */
  readonly count: number;
  /** Number of hosts in the place if there is exactly one, otherwise in the clusters. */
  readonly size: number;
  /** Number of the outage's hosts outside those places. */
  readonly elsewhere: number;
  /** All hosts of the outage, in range notation. */
  readonly hosts: string;
  /** The numbers of each place, such as "rack 3: 40 of 40". */
  readonly shares: readonly string[];
  /** When the first and the last of its hosts were last heard, in epoch ms; absent if the outage is over. */
  readonly heardMs?: readonly [first: number, last: number];
  /** Silent hosts in the same clusters that are not part of the outage, for example because their absence is planned. */
  readonly others?: CountedHosts;
}

/** Describes an earlier notification to another receiver. */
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
  /** Number of firing or ended alerts that the report covers. */
  readonly count: number;
  /** Details of up to ITEMS_MAX of the covered alerts. */
  readonly items: readonly NotificationItem[];
  /** The FiredAlert.joined values of all covered alerts. */
  readonly alerts: readonly number[];
  /** Whether this is a non-urgent update that adds only a few alerts. */
  readonly isSlow?: true;
  /** Whether the incident ended before the report of its start could be delivered. Set at delivery time. */
  readonly isMissed?: true;
  /** Descriptions of omitted alerts, such as "3 more (silenced by eva: BIOS update)". */
  readonly suppressed: readonly string[];
  /**
   * The acknowledgement status, such as "acknowledged by op1: fan ordered" or NOT_ACKNOWLEDGED. Set only if the
   * acknowledgement status is the reason for the report.
   */
  readonly acknowledged?: string;
  /** Open notes about the incident, its hosts or its cluster, one line per note. */
  readonly notes?: readonly string[];
  /** The recovered hosts that the scheduler still does not use, such as "cn[1-2] are still drained". */
  readonly stillOut?: string;
  /** Outcomes of the commands for these alerts, one line each. */
  readonly commands?: readonly string[];
  /** Link to the runbook, either a URL or the path of a Grate page. */
  readonly runbook?: string;
  /**
   * Count and location of the alerts added since the last report. These alerts come first in `items`. Undefined if all
   * alerts are new.
   */
  readonly joined?: { readonly count: number; readonly place: string };
  /** The extent of the outage, if the incident is about hosts that went silent together. */
  readonly outage?: Outage;
  /** Hosts of the outage that are reporting again. */
  readonly recovered?: CountedHosts;
  /** The latest end of an outage's alert that the report takes into account, in epoch ms; 0 if there is none. */
  readonly recoveredMs?: number;
  /** Hosts that have not come back although the outage has ended. */
  readonly stillSilent?: CountedHosts;
  /** Receivers that were notified earlier. Set only if this receiver is new to the incident or to its escalation. */
  readonly before?: readonly EarlierNotice[];
  /** Receivers that were notified because nobody acknowledged the incident. */
  readonly escalatedTo?: readonly string[];
  /** Set if an escalation expects this receiver to respond. */
  readonly isResponder?: true;
  /** Failed commands. */
  readonly problems?: readonly ReportedProblem[];
  /** Explanations for idle hosts, added at delivery time. */
  readonly idle?: readonly ReportedIdleness[];
}

/** Whether the report tells its receiver about the incident for the first time. */
export function isFirstReport({ kind, escalatedTo }: IncidentReport): boolean {
  return kind === "firing" || (kind === "escalated" && escalatedTo === undefined);
}

/** A preformatted message that is sent instead of incident reports, such as a test message or the weekly report. */
export interface PlainMessage {
  readonly subject: string;
  readonly body: string;
  /** Set for the weekly report, which needs no immediate action. */
  readonly isWeekly?: true;
}

export interface Notification {
  /** Globally unique id. It stays the same across delivery attempts, because it becomes the Message-ID. */
  readonly id: string;
  /** Id of the notification that this one follows up on, or its own id if it starts a thread. */
  readonly thread: string;
  /** Name of the receiver in the configuration. */
  readonly receiver: string;
  /** Time of creation, epoch ms. */
  readonly createdMs: number;
  readonly reports: readonly IncidentReport[];
  /** Preformatted content that is sent instead of reports. */
  readonly letter?: PlainMessage;
  /** Set if the reports list exactly the alerts that have started or ended, for an unpaced receiver. */
  readonly isUnpaced?: true;
  /** Recipients who have already received the notification; undefined if there are none. */
  readonly deliveredTo?: readonly string[];
  /** When the first recipient accepted the notification, in epoch ms. */
  readonly acceptedMs?: number;
  /** Recipients for whom delivery has failed permanently. */
  readonly rejectedBy?: readonly string[];
  /** Why delivery has failed for those recipients. */
  readonly failure?: DeliveryFailure;
  /**
   * Whether the notification was created while the journal was unwritable. If so, a crash may cause it to be lost or
   * sent again.
   */
  readonly unrecorded: boolean;
}

/**
 * Returns the subject for the incident's events. The job label is omitted because events are visible to all users, and
 * not all of them are allowed to see which job occupies the hosts.
 */
export function toIncidentSubject({ id, trigger, severity, labels }: IncidentHead) {
  const { job: _, ...others } = labels;
  return { trigger, severity, labels: others, incident: id };
}
