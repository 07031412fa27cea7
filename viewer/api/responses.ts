/**
 * Answers of the viewer's HTTP interface, shared by the server and the pages. They contain columns, not rows: the n-th
 * entry of each array of a cluster belongs to its n-th host. null means "no value".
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

/** Response header with the collector's clock, epoch ms: pages compute ages from it, not from the browser's clock. */
export const TIME_HEADER = "grate-time";

export interface CollectorLink {
  readonly connected: boolean;
  /** As configured, for the banner. */
  readonly address: string;
  /** Start of this state, epoch ms on the viewer's clock. */
  readonly sinceMs: number;
  /** Last valid answer, epoch ms on the viewer's clock; 0 = none yet. */
  readonly lastAnswerMs: number;
  /** Why it is not connected, "" while it is. */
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

/** None of the cluster's sources answers, so its hosts are shown in their last known state. */
export interface Unanswered {
  /** Names in the configuration. */
  readonly sources: readonly string[];
  /** The last answer, epoch ms; 0 = none yet. */
  readonly sinceMs: number;
  /** Hosts that were up then; their current state is unknown. */
  readonly up: number;
}

export interface ClusterColumns {
  readonly name: string;
  readonly owner: string;
  readonly url: string;
  /** Changes whenever hosts come or go or metrics are added; positions from an older layout are then invalid. */
  readonly layout: number;
  /** Newest frame, epoch ms; 0 = none yet. */
  readonly frameTimeMs: number;
  readonly up: number;
  readonly down: number;
  readonly unanswered?: Unanswered | undefined;
  readonly hosts: readonly string[];
  readonly values: readonly (number | null)[];
  /** One STATE letter per host. */
  readonly states: string;
  /** One ALERT_LETTER per host. */
  readonly alerts: string;
}

/** A grid or cluster known only from a source's summaries: it has no hosts, history or pages here. */
export interface SummariesAnswer {
  readonly kind: "grid" | "cluster";
  readonly name: string;
  /** The collector's source that reports them. */
  readonly source: string;
  /** Its own web pages, unchecked: pass it through `safeLink` before linking to it. "" = unknown. */
  readonly url: string;
  /** Changes with the set of metrics. */
  readonly layout: number;
  /** When they were read, epoch ms. */
  readonly timeMs: number;
  /** false: the summary is overdue, so all hosts count as down and nothing else is known. */
  readonly live: boolean;
  readonly up: number;
  readonly down: number;
  readonly cpus: number | null;
  readonly load1: number | null;
  /** The chosen metric's sum, and the number of hosts in it. */
  readonly sum: number | null;
  readonly num: number;
}

/** An incident that is firing and neither acknowledged nor silenced. */
export interface FiringIncident
  extends Pick<TimelineSpan, "id" | "trigger" | "severity" | "cluster" | "place" | "fromMs" | "isQuiet"> {
  /** "" if there is none, or more than one. */
  readonly host: string;
  /** Present if it concerns one metric of one host. */
  readonly reading?: {
    readonly metric: string;
    readonly units: string;
    readonly value: number | null;
    readonly limit: number | null;
  };
}

/** Hosts of one cluster, the n-th entry of each array for the n-th host. */
export interface PlacesAnswer {
  readonly hosts: readonly string[];
  /** From the configuration or gmond's location; "" if unknown. */
  readonly racks: readonly string[];
  readonly cores: readonly (number | null)[];
}

export interface OverviewAnswer {
  /** Identifies this state of the data, for `events?since=`. */
  readonly version: string;
  readonly collector: CollectorLink;
  /** Of the machine that the viewer runs on, for example "Europe/Berlin". */
  readonly timeZone: string;
  /** Links to other systems, as configured. */
  readonly links?: LinkTemplates | undefined;
  /** Patterns of the head, login and file servers, as configured. */
  readonly infra?: readonly string[] | undefined;
  /** The chosen metric; null if there are no metrics. */
  readonly metric: string | null;
  readonly metrics: readonly MetricChoice[];
  readonly clusters: readonly ClusterColumns[];
  readonly summaries: readonly SummariesAnswer[];
  readonly counts: AlertCounts;
  /** Quiet ones last, otherwise most severe first, then newest; at most FIRING_MAX. */
  readonly firing: readonly FiringIncident[];
  /** The collector's failing sources, one line each. */
  readonly faults: readonly string[];
  /** Open notes about whole clusters. */
  readonly notes: readonly Note[];
}

/** Event "tick": changes since the previous one. */
export interface TickEvent {
  readonly version: string;
  readonly nowMs: number;
  readonly clusters: readonly ClusterTick[];
  /** Always complete: they are few and short. */
  readonly summaries: readonly SummariesAnswer[];
  readonly counts: AlertCounts;
}

/** The part of the overview that changes with alerts. It follows a tick, which has their counts. */
export type AlertsEvent = Pick<OverviewAnswer, "firing" | "faults" | "notes">;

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

export interface HostAnswer {
  readonly version: string;
  readonly collector: CollectorLink;
  readonly cluster: string;
  readonly layout: number;
  readonly facts: HostFacts;
  /** left: no longer in the cluster. Its metrics are those of the requested time, without current values. */
  readonly state: HostState | "left";
  /** When it was last seen, epoch ms; 0 = never, or it has left. */
  readonly reportedMs: number;
  readonly metrics: readonly HostMetric[];
  readonly alerts: readonly HostAlert[];
  /** The incidents that its alerts belong to. */
  readonly incidents: readonly IncidentStatus[];
  /** false: no receivers are configured. */
  readonly hasReceivers: boolean;
}

export interface HostAlert extends Alert {
  /** The metric to chart; absent if a chart would not help. */
  readonly metric?: string;
  /** The limit that the metric is compared with; absent if it is not a number. */
  readonly limit?: number;
  /** The limit at which the alert clears, if it differs. */
  readonly recovery?: number;
  /** How long the condition had to hold, ms. */
  readonly forMs: number;
  /** The runbook: a URL, or the path of a built-in page. */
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

export type HistoryAnswer = RawHistory | BucketHistory;

export interface AlertsAnswer {
  readonly collector: CollectorLink;
  readonly counts: AlertCounts;
  /** Most severe first, then newest. */
  readonly alerts: readonly Alert[];
  readonly incidents: readonly IncidentStatus[];
  /** Silences and maintenance, including future ones. */
  readonly silences: readonly SilenceStatus[];
  /** Open ones first, then the newest of those that are closed or about a point in time. */
  readonly notes: readonly Note[];
  /** Newest first. */
  readonly events: readonly AlertEvent[];
  /** There are older events: ask with `before` = the last sequence. */
  readonly more: boolean;
}

/** Active triggers, each with its distance to the limit. */
export type TriggersAnswer = TriggerList;

export interface StatusAnswer {
  readonly collector: CollectorLink & {
    readonly version: string;
    readonly instance: string;
    readonly frame: number;
    readonly uptimeMs: number;
    /** Number of faults and of notes; `grate status` prints them. */
    readonly faultCount: number;
    readonly noteCount: number;
  };
  readonly viewer: {
    /** "" if unknown. */
    readonly version: string;
    readonly uptimeMs: number;
    readonly listeners: number;
    /** Valid answers, connection failures and malformed answers since the start. */
    readonly answers: number;
    readonly failures: number;
    readonly malformed: number;
  };
  readonly sources: readonly SourceHealth[];
  readonly clusters: readonly (Pick<ClusterColumns, "name" | "up" | "down" | "unanswered" | "frameTimeMs"> & {
    readonly metrics: number;
  })[];
  readonly summaries: readonly Pick<SummariesAnswer, "kind" | "name" | "source" | "live" | "up" | "down" | "timeMs">[];
  readonly stores: readonly StoreStatus[];
  /** Receivers of notifications. */
  readonly receivers: readonly ReceiverStatus[];
  /** The last few failed notifications, newest first. */
  readonly undelivered: readonly {
    readonly timeMs: number;
    readonly receiver: string;
    readonly error: string;
    /** "" if it did not concern one. */
    readonly incident: string;
  }[];
  /** Number of active triggers and of configured receivers; absent until known. */
  readonly triggers?: number;
  readonly receiverCount?: number;
}

/** Between schedulers and Ganglia; also empty if the viewer has no token for the control port. */
export interface DisagreementsAnswer {
  readonly disagreements: readonly Disagreement[];
}

/** Errors in the format of RFC 9457. */
export interface Problem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
}

export const FIRING_MAX = 100;

/** One letter per host: up, not down but without a current value, up without a value, down. */
export const STATE = Object.freeze({ up: "u", stale: "s", none: "n", down: "d" });

/** One letter per host: its most severe firing alert. */
export const ALERT_LETTER: Readonly<Record<Severity | "no", string>> = Object.freeze({
  no: "-",
  info: "i",
  warning: "w",
  critical: "c",
});

/** With `name=`, that runbook as Markdown, if there is one; otherwise the first sentence of each. */
export interface RunbooksAnswer {
  readonly runbooks: readonly { readonly name: string; readonly text: string }[];
}
