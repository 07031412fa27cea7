/**
 * Everything that the viewer needs from a collector. Tests and the demo implement it without a network.
 */

import type { DifferenceQuestion } from "../../core/difference/plan.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { HistorySeries } from "../../core/wire/query-port/history.js";
import type { Alerts } from "../../core/wire/query-port/index.js";
import type { Status } from "../../core/wire/query-port/json-responses.js";
import type { QueryResult } from "../../core/wire/query-port/query.js";
import type { QueryRequest, SeriesRequest, Since } from "../../core/wire/query-port/request.js";
import type { SeriesName } from "../../core/wire/query-port/series.js";

/** Of one host. */
export interface HistoryQuery {
  readonly cluster: string;
  readonly host: string;
  /** Absent: all numeric metrics, which requires a step. */
  readonly metric?: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
  /** Absent: all samples, not aggregated. */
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

/** Every call rejects with CollectorUnreachable, MalformedAnswer or CollectorRejected, and when the signal aborts. */
export interface CollectorClient {
  /** Answers at the next frame after `since`, or when waitMs has passed. */
  changes(since: Since | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument>;
  /** @returns a series for each metric that has data in the range, in no particular order */
  history(query: HistoryQuery, signal: AbortSignal): Promise<readonly HistorySeries[]>;
  /** @throws QueryError if the expression or its data are at fault */
  query(query: ExpressionQuery, signal: AbortSignal): Promise<QueryResult>;
  /** @throws QueryError likewise */
  series(query: SeriesQuery, signal: AbortSignal): Promise<readonly SeriesName[]>;
  difference(question: DifferenceQuestion, signal: AbortSignal): Promise<MeasuredDifference>;
  /** @param beforeSequence only events older than this one */
  alerts(events: number, beforeSequence: number | undefined, signal: AbortSignal): Promise<AlertsResult>;
  /** @param withNearest whether to return how close each trigger is to its limit */
  triggers(withNearest: boolean, signal: AbortSignal): Promise<TriggerList>;
  status(signal: AbortSignal): Promise<CollectorStatus>;
}

/** No connection, or it broke or took too long. */
export class CollectorUnreachable extends Error {
  override readonly name = "CollectorUnreachable";
}

/** The collector has not received the request. */
export class CollectorUnconnected extends CollectorUnreachable {}

/** The answer has a wrong format, or does not match earlier ones. */
export class MalformedAnswer extends Error {
  override readonly name = "MalformedAnswer";
}

/** The collector understood the request and rejected it. */
export class CollectorRejected extends Error {
  override readonly name = "CollectorRejected";
  /** The collector's error code, for example "bad-request" or "unavailable". */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}
