/**
 * The interfaces through which the servers access the rest of the collector. The composition root provides the
 * implementations.
 */
import type { Alert, AlertEvent } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../../core/model/hosts/source.js";
import type { ClusterSummary, ReportedSummary } from "../../core/model/hosts/summary.js";
import type { Caller } from "../../core/model/people/people.js";
import type { CollectorHealth } from "../health.js";
import type { MetricFamily } from "./control-port/prometheus.js";
import type { GangliaQuery } from "./ganglia/path.js";

/** The current state. Views are live, see ClusterView. */
export interface StatePort {
  /** An alphanumeric ID that changes on every restart. */
  readonly instance: string;
  /** Number of the newest frame; always increases. */
  readonly frameNumber: number;
  views(): readonly ClusterView[];
  /** Reports whether the cluster's sources are responding. */
  getReachability(view: ClusterView): ClusterReachability;
  summary(clusterName: string): ClusterSummary | undefined;
  /**
   * Returns the grids and clusters for which only summaries are available, including stale ones (see isSummaryLive).
   */
  reportedSummaries(): readonly ReportedSummary[];
  /** Calls the listener after each frame, for the lifetime of the collector. */
  onFrame(listener: (view: ClusterView) => void): void;
}

export interface AlertsPort {
  alerts(): readonly Alert[];
  incidents(): readonly IncidentStatus[];
  silences(): readonly SilenceStatus[];
  notes(): readonly Note[];
  /**
   * Lists the triggers.
   * @param withNearest whether to include how close each one is to its threshold
   */
  triggers(withNearest: boolean): TriggerList;
  /** Lists up to `limit` events whose sequence number is less than `before`, newest first. */
  events(limit: number, before?: number): readonly AlertEvent[] | Promise<readonly AlertEvent[]>;
}

/**
 * Applies a change, given the parsed JSON body, the user name and the request ID. Idempotent for a given request ID.
 * @returns a JSON-serialisable value
 * @throws Rejection
 */
type Operation = (body: unknown, by: string, requestId: string) => unknown;

/** User-initiated operations on alerts. */
export interface OperationsPort {
  /** Previews the effect of a silence. */
  preview(body: unknown, by: string): unknown;
  readonly silence: Operation;
  readonly cancelSilence: Operation;
  readonly acknowledge: Operation;
  readonly withdrawAcknowledgement: Operation;
  /** Allows a stopped command to run again. */
  readonly resume: Operation;
  readonly notes: { readonly add: Operation; readonly end: Operation };
}

/** Commands that users run on hosts; see core/control-port/run-response.ts. Each method may throw a Rejection. */
export interface ManualRunPort {
  list(caller: Caller): unknown;
  /** Lists the runs of all users. */
  runs(): unknown;
  preview(body: unknown, caller: Caller): unknown;
  run(body: unknown, caller: Caller, requestId: string): unknown;
  undo(body: unknown, caller: Caller): unknown;
}

/** A document in Ganglia's format. */
export interface GangliaResponse {
  /** Identifies the content. Clients that request the same content within a second get the same bytes. */
  readonly key: string;
  /** Builds the document. Must be called in the same event-loop turn, because it reads live views. */
  build(): Iterable<string>;
}

export interface GangliaPort {
  handle(query: GangliaQuery): GangliaResponse;
}

export interface SelfPort {
  /** Grate's version. */
  readonly version: string;
  sources(): readonly SourceHealth[];
  /** Returns the health of the collector itself, excluding its sources. */
  health(): Pick<CollectorHealth, "ready" | "messages" | "counters">;
  /** Returns the names of the built-in triggers whose metrics no source sends. */
  triggersWithoutData?(): readonly string[];
  /** Lists the history stores; absent if there are none. */
  stores?(): readonly StoreStatus[];
  /** Lists the notification receivers; absent if there are none. */
  receivers?(): readonly ReceiverStatus[];
  /** Returns other components' metrics for /metrics. */
  families(): Iterable<MetricFamily>;
}
