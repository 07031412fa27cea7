/** The interface through which the viewer accesses a collector. Tests and the demo implement it without a network. */

import type { DifferenceRequest } from "../../core/difference/plan.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { HistorySeries } from "../../core/wire/query-port/history.js";
import type { Alerts } from "../../core/wire/query-port/index.js";
import type { Status } from "../../core/wire/query-port/json-responses.js";
import type { QueryResult } from "../../core/wire/query-port/query.js";
import type { QueryRequest, ReaderPosition, SeriesRequest } from "../../core/wire/query-port/request.js";
import type { SeriesName } from "../../core/wire/query-port/series.js";

/** A request for the history of one host. */
export interface HistoryQuery {
  readonly cluster: string;
  readonly host: string;
  /** The metric to return. If absent, all numeric metrics are returned and a step is required. */
  readonly metric?: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
  /** If absent, all samples are returned without aggregation. */
  readonly stepMs?: number | undefined;
}

export type ExpressionQuery = Omit<QueryRequest, "verb">;
export type SeriesQuery = Omit<SeriesRequest, "verb">;

export type AlertsResult = Alerts;

export interface CollectorStatus
  extends Pick<
    Status,
    "version" | "frame" | "uptimeMs" | "sources" | "stores" | "receivers" | "faultCount" | "noteCount"
  > {
  readonly instance: string;
}

/**
 * A client for a collector. Any call may reject with CollectorUnreachable, MalformedResponse or CollectorRejected.
 * Calls also reject when their signal is aborted.
 */
export interface CollectorClient {
  /** Resolves with the changes as soon as there is a frame newer than `since`, or after waitMs. */
  changes(since: ReaderPosition | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument>;
  /** Returns a series for each metric that has data in the range, in no particular order. */
  history(query: HistoryQuery, signal: AbortSignal): Promise<readonly HistorySeries[]>;
  /**
   * Evaluates a PromQL expression.
   * @throws QueryError if the expression is invalid or cannot be evaluated
   */
  query(query: ExpressionQuery, signal: AbortSignal): Promise<QueryResult>;
  /**
   * Lists the matching series.
   * @throws QueryError if the selector is invalid or cannot be evaluated
   */
  series(query: SeriesQuery, signal: AbortSignal): Promise<readonly SeriesName[]>;
  difference(request: DifferenceRequest, signal: AbortSignal): Promise<MeasuredDifference>;
  /**
   * Returns the current alerts and the latest events.
   * @param beforeSequence if set, only events with a lower sequence number are returned
   */
  alerts(events: number, beforeSequence: number | undefined, signal: AbortSignal): Promise<AlertsResult>;
  /**
   * Lists the active triggers.
   * @param withNearest whether to return how close each trigger is to its limit
   */
  triggers(withNearest: boolean, signal: AbortSignal): Promise<TriggerList>;
  status(signal: AbortSignal): Promise<CollectorStatus>;
}

/** The connection could not be established, was lost, or timed out. */
export class CollectorUnreachable extends Error {
  override readonly name = "CollectorUnreachable";
}

/** The connection could not be established, so the collector did not receive the request. */
export class CollectorNotConnected extends CollectorUnreachable {}

/** The response is malformed or inconsistent with earlier responses. */
export class MalformedResponse extends Error {
  override readonly name = "MalformedResponse";
}

/** The collector understood the request but rejected it. */
export class CollectorRejected extends Error {
  override readonly name = "CollectorRejected";
  /** The collector's error code, for example "bad-request" or "unavailable". */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}
