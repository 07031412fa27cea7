/** What the servers need from the rest of the collector. The composition root passes it in. */
import type { Alert, AlertEvent } from "../../core/model/alerts/alert.js";
import type { IncidentStatus, SilenceStatus } from "../../core/model/alerts/incident.js";
import type { Note } from "../../core/model/alerts/note.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../../core/model/hosts/source.js";
import type { ClusterSummary, ReportedSummary } from "../../core/model/hosts/summary.js";
import type { Caller } from "../../core/model/people/people.js";
import type { CollectorHealth } from "../health.js";
import type { MetricFamily } from "./control-port/prometheus.js";
import type { GangliaQuery } from "./ganglia/path.js";

/** The current state. Views are live, see ClusterView. */
export interface StatePort {
  /** New at each start, letters and digits. */
  readonly instance: string;
  /** Number of the newest frame; always increases. */
  readonly frameNumber: number;
  views(): readonly ClusterView[];
  /** Whether the sources of the cluster answer. */
  answerOf(view: ClusterView): ClusterAnswer;
  summary(clusterName: string): ClusterSummary | undefined;
  /** Grids and clusters known only from summaries, live or not (isSummaryLive). */
  reportedSummaries(): readonly ReportedSummary[];
  /** Calls the listener after each frame, for the lifetime of the collector. */
  onFrame(listener: (view: ClusterView) => void): void;
}

export interface AlertsPort {
  alerts(): readonly Alert[];
  incidents(): readonly IncidentStatus[];
  silences(): readonly SilenceStatus[];
  notes(): readonly Note[];
  /** @param withNearest whether to include how near each is to its limit */
  triggers(withNearest: boolean): TriggerList;
  /** Newest first, at most `limit`, only those with a smaller sequence number than `before`. */
  events(limit: number, before?: number): readonly AlertEvent[] | Promise<readonly AlertEvent[]>;
}

/**
 * Takes parsed JSON, the name of the person, and the id of the request; a repeated request changes nothing more.
 * @returns what JSON can express
 * @throws Rejection
 */
type Operation = (body: unknown, by: string, requestId: string) => unknown;

/** Changes that people make to alerts. */
export interface OperationsPort {
  /** Shows what a silence would do. */
  preview(body: unknown, by: string): unknown;
  readonly silence: Operation;
  readonly endSilence: Operation;
  readonly acknowledge: Operation;
  readonly endAcknowledgement: Operation;
  /** Allows a stopped command to run again. */
  readonly resume: Operation;
  readonly notes: { readonly add: Operation; readonly end: Operation };
}

/** Commands that people run on hosts; see core/control-port/run-response.ts. Each method may throw a Rejection. */
export interface HandPort {
  list(caller: Caller): unknown;
  /** Runs by all people. */
  runs(): unknown;
  preview(body: unknown, caller: Caller): unknown;
  run(body: unknown, caller: Caller, requestId: string): unknown;
  undo(body: unknown, caller: Caller): unknown;
}

/** A document in Ganglia's format. */
export interface GangliaAnswer {
  /** Identifies the content: clients that ask for the same within a second get the same bytes. */
  readonly key: string;
  /** Call it in the same turn of the event loop, because it reads live views. */
  build(): Iterable<string>;
}

export interface GangliaPort {
  answer(query: GangliaQuery): GangliaAnswer;
}

export interface SelfPort {
  /** Version of the program. */
  readonly version: string;
  sources(): readonly SourceHealth[];
  /** Health of the collector itself, without its sources. */
  health(): Pick<CollectorHealth, "ready" | "messages" | "counters">;
  /** Stores for history; absent if there are none. */
  stores?(): readonly StoreStatus[];
  /** Receivers of notifications; absent if there are none. */
  receivers?(): readonly ReceiverStatus[];
  /** Metrics from other parts for /metrics. */
  families(): Iterable<MetricFamily>;
}
