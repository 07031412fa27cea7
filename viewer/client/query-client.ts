/** A CollectorClient for a collector's query port. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { DifferenceQuestion } from "../../core/difference/plan.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { Address } from "../../core/net/address.js";
import type { TlsPeer } from "../../core/net/tls-client.js";
import { QueryError } from "../../core/promql/error.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import { readChanges } from "../../core/wire/query-port/changes-reader.js";
import { differenceAnswer } from "../../core/wire/query-port/difference-response.js";
import { type ExpressionFault, RejectedError } from "../../core/wire/query-port/errors.js";
import { type HistorySeries, readHistory } from "../../core/wire/query-port/history.js";
import {
  alertsAnswer,
  type ClusterMetadata,
  metadataAnswer,
  type Status,
  statusAnswer,
  triggersAnswer,
} from "../../core/wire/query-port/json-responses.js";
import { type PickAnswer, pickAnswer } from "../../core/wire/query-port/pick-response.js";
import { type QueryResult, readQuery } from "../../core/wire/query-port/query.js";
import {
  type ExtensionRequest,
  formatRequest,
  type PickRequest,
  type Since,
} from "../../core/wire/query-port/request.js";
import { readSeriesNames, type SeriesName } from "../../core/wire/query-port/series.js";
import {
  type AlertsResult,
  type CollectorClient,
  CollectorRejected,
  type CollectorStatus,
  type ExpressionQuery,
  type HistoryQuery,
  MalformedAnswer,
  type SeriesQuery,
} from "./client.js";
import { askLine } from "./line-client.js";

/** From the request to the last byte of the answer, in addition to the waiting time of a long poll. */
const ANSWER_LIMIT_MS = 15_000;
/** The collector gives up after 30 s, and its error says more than our own timeout. */
const HISTORY_LIMIT_MS = 40_000;
/** Likewise for queries, for which the collector can be configured to take up to 10 min. */
const QUERY_LIMIT_MS = 610_000;
/** Somebody is waiting to log in. */
const PICK_LIMIT_MS = 8_000;

/** Others, from later versions, count as "evaluation". */
const REASONS: readonly QueryError["reason"][] = ["syntax", "limit", "timeout", "canceled"];

export class QueryClient implements CollectorClient {
  readonly #address: Address;
  readonly #clock: Clock;
  readonly #tls: TlsPeer | undefined;

  /** @param tls certificates for a query port that requires them */
  constructor(address: Address, clock: Clock, tls?: TlsPeer) {
    this.#address = address;
    this.#clock = clock;
    this.#tls = tls;
  }

  changes(since: Since | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument> {
    return this.#ask({ verb: "changes", since, waitMs }, waitMs + ANSWER_LIMIT_MS, signal, readChanges);
  }

  async history({ fromMs, toMs, ...asked }: HistoryQuery, signal: AbortSignal): Promise<readonly HistorySeries[]> {
    const request = { verb: "history", ...asked, from: { atMs: fromMs }, to: { atMs: toMs } } as const;
    return (await this.#ask(request, HISTORY_LIMIT_MS, signal, readHistory)).series;
  }

  /** @param cluster only this one; undefined for all @param hosts whether to return the names of hosts */
  async metadata(
    cluster: string | undefined,
    hosts: boolean,
    signal: AbortSignal,
  ): Promise<readonly ClusterMetadata[]> {
    return (await this.#ask({ verb: "metadata", cluster, hosts }, ANSWER_LIMIT_MS, signal, metadataAnswer.read))
      .clusters;
  }

  query(query: ExpressionQuery, signal: AbortSignal): Promise<QueryResult> {
    return this.#ask({ verb: "query", ...query }, QUERY_LIMIT_MS, signal, readQuery);
  }

  async series(query: SeriesQuery, signal: AbortSignal): Promise<readonly SeriesName[]> {
    return (await this.#ask({ verb: "series", ...query }, HISTORY_LIMIT_MS, signal, readSeriesNames)).series;
  }

  async difference({ fromMs, toMs, ...asked }: DifferenceQuestion, signal: AbortSignal): Promise<MeasuredDifference> {
    const request = { verb: "difference", ...asked, from: { atMs: fromMs }, to: { atMs: toMs } } as const;
    const answer = await this.#ask(request, QUERY_LIMIT_MS, signal, differenceAnswer.read);
    const { instance: _instance, nowMs: _nowMs, ...difference } = answer;
    return difference;
  }

  pick(asked: Omit<PickRequest, "verb">, signal: AbortSignal): Promise<PickAnswer> {
    const limitMs = asked.where === undefined ? PICK_LIMIT_MS : HISTORY_LIMIT_MS;
    return this.#ask({ verb: "pick", ...asked }, limitMs, signal, pickAnswer.read);
  }

  alerts(events: number, beforeSequence: number | undefined, signal: AbortSignal): Promise<AlertsResult> {
    return this.#ask({ verb: "alerts", events, before: beforeSequence }, ANSWER_LIMIT_MS, signal, alertsAnswer.read);
  }

  triggers(withNearest: boolean, signal: AbortSignal): Promise<TriggerList> {
    return this.#ask({ verb: "triggers", nearest: withNearest }, ANSWER_LIMIT_MS, signal, triggersAnswer.read);
  }

  status(signal: AbortSignal): Promise<Status & CollectorStatus> {
    return this.#ask({ verb: "status" }, ANSWER_LIMIT_MS, signal, statusAnswer.read);
  }

  async #ask<T>(
    request: ExtensionRequest,
    totalLimitMs: number,
    signal: AbortSignal,
    read: (document: string) => T,
  ): Promise<T> {
    const options = { address: this.#address, clock: this.#clock, tls: this.#tls, totalLimitMs, signal };
    const document = await askLine(formatRequest(request), options);
    try {
      return read(document);
    } catch (error) {
      if (error instanceof RejectedError) {
        throw error.fault === undefined
          ? new CollectorRejected(error.code, error.message)
          : queryError(error.message, error.fault);
      }
      // Everything else that a reader throws says what is wrong with the document.
      throw new MalformedAnswer(`${request.verb}: ${messageOf(error)}`, { cause: error });
    }
  }
}

function queryError(message: string, { reason, offset }: ExpressionFault): QueryError {
  return new QueryError(REASONS.find((known) => known === reason) ?? "evaluation", message, offset);
}
