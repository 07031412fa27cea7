/**
 * Response types of the viewer's HTTP API, shared by the server and the pages. The data is columnar: the nth entry in
 * each of a cluster's arrays belongs to its nth host. null means "no value".
 */
import type { Alert, AlertEvent, Severity } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { LinkTemplates } from "../../core/model/alerts/links.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { HostFacts } from "../../core/model/hosts/host.js";
import type { HostState } from "../../core/model/hosts/liveness.js";
import type { MetricMeta } from "../../core/model/hosts/metric.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../../core/model/hosts/source.js";
import type { Disagreement } from "../../core/model/jobs/disagreements.js";
import type { TimelineSpan } from "./timeline.js";

/**
 * Response header that carries the collector's time in epoch ms. Pages use it instead of the browser's clock to compute
 * ages.
 */
export const TIME_HEADER = "grate-time";

export interface CollectorLink {
  readonly connected: boolean;
  /** The configured address, shown in the banner. */
  readonly address: string;
  /** When the connection entered this state, in epoch ms on the viewer's clock. */
  readonly sinceMs: number;
  /** Time of the last valid response, in epoch ms on the viewer's clock; 0 if there has been none. */
  readonly lastAnswerMs: number;
  /** Why the viewer is disconnected; "" while it is connected. */
  readonly error: string;
}

/** A metric that can be chosen for the overview. */
export interface MetricChoice {
  readonly name: string;
  readonly title: string;
  readonly units: string;
  readonly groups: readonly string[];
}

export interface AlertCounts {
  readonly firing: number;
  readonly pending: number;
  readonly critical: number;
  readonly warning: number;
  readonly info: number;
}

/**
 * An outage in which none of the cluster's sources is responding. The cluster's hosts are shown in their last known
 * state.
 */
export interface SourceOutage {
  /** Names of the sources, as configured. */
  readonly sources: readonly string[];
  /** Time of the last response, in epoch ms; 0 if there has been none. */
  readonly sinceMs: number;
  /** Number of hosts that were up at the last response. Their current state is unknown. */
  readonly up: number;
}

export interface ClusterColumns {
  readonly name: string;
  readonly owner: string;
  readonly url: string;
  /**
   * Layout version. It changes whenever hosts are added or removed or metrics are added. Positions from older layouts
   * are invalid.
   */
  readonly layout: number;
  /** Time of the newest frame, in epoch ms; 0 if there has been none. */
  readonly frameTimeMs: number;
  readonly up: number;
  readonly down: number;
  readonly unanswered?: SourceOutage | undefined;
  readonly hosts: readonly string[];
  readonly values: readonly (number | null)[];
  /** One STATE character per host. */
  readonly states: string;
  /** One ALERT_LETTER character per host. */
  readonly alerts: string;
}

/** A grid or cluster known only from a source's summaries. This viewer has no hosts, history or pages for it. */
export interface SummariesResponse {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** The collector source that reports these summaries. */
  readonly source: string;
  /**
   * URL of the grid's or cluster's own web interface, or "" if unknown. It is not validated, so pass it through
   * `toSafeLink` before linking to it.
   */
  readonly url: string;
  /** Layout version. It changes whenever the set of metrics changes. */
  readonly layout: number;
  /** When the summaries were read, in epoch ms. */
  readonly timeMs: number;
  /** False if the summary is overdue. In that case, all hosts count as down and no other data is available. */
  readonly live: boolean;
  readonly up: number;
  readonly down: number;
  readonly cpus: number | null;
  readonly load1: number | null;
  /** The chosen metric's sum, and the number of hosts that contribute to it. */
  readonly sum: number | null;
  readonly num: number;
}

/** An incident that is firing and neither acknowledged nor silenced. */
export interface FiringIncident
  extends Pick<TimelineSpan, "id" | "trigger" | "severity" | "cluster" | "place" | "fromMs" | "isQuiet"> {
  /** The affected host; "" unless there is exactly one. */
  readonly host: string;
  /** The metric reading. Present only if the incident concerns a single metric on a single host. */
  readonly reading?: {
    readonly metric: string;
    readonly units: string;
    readonly value: number | null;
    readonly limit: number | null;
  };
}

/** The hosts of one cluster. The nth entry of each array belongs to the nth host. */
export interface HostLocationsResponse {
  readonly hosts: readonly string[];
  /** Each host's rack, taken from the configuration or gmond's location; "" if unknown. */
  readonly racks: readonly string[];
  readonly cores: readonly (number | null)[];
}

export interface OverviewResponse {
  /** Version of the data, to be passed to `events?since=`. */
  readonly version: string;
  readonly collector: CollectorLink;
  /** The time zone of the viewer's machine, such as "Europe/Berlin". */
  readonly timeZone: string;
  /** Links to other systems, as configured. */
  readonly links?: LinkTemplates | undefined;
  /** The configured name patterns for head, login and file servers. */
  readonly infra?: readonly string[] | undefined;
  /** The chosen metric; null if there are no metrics. */
  readonly metric: string | null;
  readonly metrics: readonly MetricChoice[];
  readonly clusters: readonly ClusterColumns[];
  readonly summaries: readonly SummariesResponse[];
  readonly counts: AlertCounts;
  /** At most FIRING_MAX incidents, sorted by severity and then newest first. Non-urgent (quiet) incidents come last. */
  readonly firing: readonly FiringIncident[];
  /** The collector's failing sources, one line each. */
  readonly faults: readonly string[];
  /** Open notes about whole clusters. */
  readonly notes: readonly Note[];
}

/** The "tick" event, which carries the changes since the previous tick. */
export interface TickEvent {
  readonly version: string;
  readonly nowMs: number;
  readonly clusters: readonly ClusterTick[];
  /** Always sent in full, since summaries are few and small. */
  readonly summaries: readonly SummariesResponse[];
  readonly counts: AlertCounts;
}

/** The part of the overview that depends on alerts. It is sent after the tick event that carries the alert counts. */
export type AlertsEvent = Pick<OverviewResponse, "firing" | "faults" | "notes">;

/** Changed values of a cluster, and the states of all its hosts. */
export interface ClusterTick extends Omit<ClusterColumns, "owner" | "url" | "hosts"> {
  /** Positions of the hosts whose values changed. */
  readonly at: readonly number[];
}

export interface HostMetric extends MetricChoice, Pick<MetricMeta, "type" | "slope" | "tmaxS" | "extra"> {
  readonly description: string;
  readonly value: number | string | null;
  readonly timeMs: number;
  readonly stale: boolean;
}

export interface HostResponse {
  readonly version: string;
  readonly collector: CollectorLink;
  readonly cluster: string;
  readonly layout: number;
  readonly facts: HostFacts;
  /**
   * The host's state. "left" means that the host is no longer in the cluster. Such a host lists the metrics from the
   * requested time range, without current values.
   */
  readonly state: HostState | "left";
  /** When the host was last seen, in epoch ms; 0 if it has never been seen or has left the cluster. */
  readonly reportedMs: number;
  readonly metrics: readonly HostMetric[];
  readonly alerts: readonly HostAlert[];
  /** The incidents that the host's alerts belong to. */
  readonly incidents: readonly IncidentStatus[];
  /** False if no receivers are configured. */
  readonly hasReceivers: boolean;
}

export interface HostAlert extends Alert {
  /** The metric to chart; absent if a chart would not help. */
  readonly metric?: string;
  /** The limit that the metric is compared with; absent if it is not a number. */
  readonly limit?: number;
  /** The threshold at which the alert clears, if it differs from `limit`. */
  readonly recovery?: number;
  /** How long the condition had to hold, in ms. */
  readonly forMs: number;
  /** Link to the runbook, either a URL or the path of a built-in page. */
  readonly runbook?: string;
}

interface HistoryBase {
  readonly cluster: string;
  readonly host: string;
  readonly metric: string;
  /** The requested range, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
}

export interface RawHistory extends HistoryBase {
  readonly kind: "number" | "text";
  readonly timesMs: readonly number[];
  readonly values: readonly (number | string | null)[];
}

export interface BucketHistory extends HistoryBase {
  readonly kind: "buckets";
  readonly startMs: number;
  readonly stepMs: number;
  readonly min: readonly (number | null)[];
  readonly avg: readonly (number | null)[];
  readonly max: readonly (number | null)[];
}

export type HistoryResponse = RawHistory | BucketHistory;

export interface AlertsResponse {
  readonly collector: CollectorLink;
  readonly counts: AlertCounts;
  /** Alerts sorted by severity and then newest first. */
  readonly alerts: readonly Alert[];
  readonly incidents: readonly IncidentStatus[];
  /** Silences and maintenance periods, including future ones. */
  readonly silences: readonly SilenceStatus[];
  /** Open notes, followed by the most recent closed and point-in-time notes. */
  readonly notes: readonly Note[];
  /** Events, newest first. */
  readonly events: readonly AlertEvent[];
  /** Whether there are older events, which can be requested with `before` set to the last sequence number. */
  readonly more: boolean;
}

/** The active triggers, including how close each one is to its limit. */
export type TriggersResponse = TriggerList;

export interface StatusResponse {
  readonly collector: CollectorLink & {
    readonly version: string;
    readonly instance: string;
    readonly frame: number;
    readonly uptimeMs: number;
    /** Number of problems and notes. `grate status` prints the details. */
    readonly faultCount: number;
    readonly noteCount: number;
  };
  readonly viewer: {
    /** The version, or "" if unknown. */
    readonly version: string;
    readonly uptimeMs: number;
    readonly listeners: number;
    /** Counts of valid responses, connection failures and malformed responses since startup. */
    readonly answers: number;
    readonly failures: number;
    readonly malformed: number;
  };
  readonly sources: readonly SourceHealth[];
  readonly clusters: readonly (Pick<ClusterColumns, "name" | "up" | "down" | "unanswered" | "frameTimeMs"> & {
    readonly metrics: number;
  })[];
  readonly summaries: readonly Pick<
    SummariesResponse,
    "kind" | "name" | "source" | "live" | "up" | "down" | "timeMs"
  >[];
  readonly stores: readonly StoreStatus[];
  /** Status of each notification receiver. */
  readonly receivers: readonly ReceiverStatus[];
  /** The last few failed notifications, newest first. */
  readonly undelivered: readonly {
    readonly timeMs: number;
    readonly receiver: string;
    readonly error: string;
    /** The incident's id, or "" if the notification was not about an incident. */
    readonly incident: string;
  }[];
  /** Counts of active triggers and configured receivers; absent until they have been loaded. */
  readonly triggers?: number;
  readonly receiverCount?: number;
}

/**
 * Disagreements between schedulers and Ganglia. The list is also empty if the viewer has no token for the control port.
 */
export interface DisagreementsResponse {
  readonly disagreements: readonly Disagreement[];
}

/** An error response in RFC 9457 format. */
export interface Problem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
}

export const FIRING_MAX = 100;

/**
 * One-letter codes for host states: up, stale (not down, but without a current value), none (up, but without a value)
 * and down.
 */
export const STATE = Object.freeze({ up: "u", stale: "s", none: "n", down: "d" });

/** One-letter codes for the severity of a host's most severe firing alert. */
export const ALERT_LETTER: Readonly<Record<Severity | "no", string>> = Object.freeze({
  no: "-",
  info: "i",
  warning: "w",
  critical: "c",
});

/**
 * Contains the runbook requested with `name=` as Markdown, if it exists. Without `name=`, contains the first sentence
 * of each runbook.
 */
export interface RunbooksResponse {
  readonly runbooks: readonly { readonly name: string; readonly text: string }[];
}

/** The header with the page's half of a session. Signing in or out sets it, and the page sends it with each request. */
export const SESSION_KEY_HEADER = "x-grate-key";
