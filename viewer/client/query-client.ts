import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { DifferenceRequest } from "../../core/difference/plan.js";
import type { TriggerList } from "../../core/model/alerts/trigger-info.js";
import type { MeasuredDifference } from "../../core/model/history/difference.js";
import type { CollectorAddress } from "../../core/net/private-socket.js";
import type { TlsPeer } from "../../core/net/tls-client.js";
import { QueryError } from "../../core/promql/error.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import { readChanges } from "../../core/wire/query-port/changes-reader.js";
import { differenceResponse } from "../../core/wire/query-port/difference-response.js";
import { type ExpressionProblem, RejectedError } from "../../core/wire/query-port/errors.js";
import { type HistorySeries, readHistory } from "../../core/wire/query-port/history.js";
import {
  alertsResponse,
  type ClusterMetadata,
  metadataResponse,
  type Status,
  statusResponse,
  triggersResponse,
} from "../../core/wire/query-port/json-responses.js";
import { type PickResponse, pickResponse } from "../../core/wire/query-port/pick-response.js";
import { type QueryResult, readQuery } from "../../core/wire/query-port/query.js";
import {
  formatRequest,
  type PickRequest,
  type QueryPortRequest,
  type ReaderPosition,
} from "../../core/wire/query-port/request.js";
import { readSeriesNames, type SeriesName } from "../../core/wire/query-port/series.js";
import {
  type AlertsResult,
  type CollectorClient,
  CollectorRejected,
  type CollectorStatus,
  type ExpressionQuery,
  type HistoryQuery,
  MalformedResponse,
  type SeriesQuery,
} from "./client.js";
import { sendLine } from "./line-client.js";

/**
 * Total timeout for a request, including reading the response. For long polls, the wait time is added to this value.
 */
const RESPONSE_TIMEOUT_MS = 15_000;
/**
 * Timeout for history requests. It is longer than the collector's 30 s limit, so that the collector's more informative
 * error arrives first.
 */
const HISTORY_TIMEOUT_MS = 40_000;
/** Timeout for queries. It exceeds the collector's limit, which can be configured up to 10 min. */
const QUERY_TIMEOUT_MS = 610_000;
/** Timeout for pick requests. It is short because a user is waiting to log in. */
const PICK_TIMEOUT_MS = 8_000;

/** Recognised error reasons. Any other reason, such as one from a newer version, is treated as "evaluation". */
const QUERY_ERROR_REASONS: readonly QueryError["reason"][] = ["syntax", "limit", "timeout", "canceled"];

/** A CollectorClient that sends its requests to a collector's query port. */
export class QueryClient implements CollectorClient {
  readonly #address: CollectorAddress;
  readonly #clock: Clock;
  readonly #tls: TlsPeer | undefined;

  /**
   * Creates a client without connecting yet.
   * @param tls certificates for a query port that requires them
   */
  constructor(address: CollectorAddress, clock: Clock, tls?: TlsPeer) {
    this.#address = address;
    this.#clock = clock;
    this.#tls = tls;
  }

  changes(since: ReaderPosition | undefined, waitMs: number, signal: AbortSignal): Promise<ChangesDocument> {
    return this.#send({ verb: "changes", since, waitMs }, waitMs + RESPONSE_TIMEOUT_MS, signal, readChanges);
  }

  async history({ fromMs, toMs, ...parameters }: HistoryQuery, signal: AbortSignal): Promise<readonly HistorySeries[]> {
    const request = { verb: "history", ...parameters, from: { atMs: fromMs }, to: { atMs: toMs } } as const;
    return (await this.#send(request, HISTORY_TIMEOUT_MS, signal, readHistory)).series;
  }

  /**
   * Fetches the metadata of clusters.
   * @param cluster a single cluster, or undefined for all
   * @param hosts whether to return host names
   */
  async metadata(
    cluster: string | undefined,
    hosts: boolean,
    signal: AbortSignal,
  ): Promise<readonly ClusterMetadata[]> {
    return (await this.#send({ verb: "metadata", cluster, hosts }, RESPONSE_TIMEOUT_MS, signal, metadataResponse.read))
      .clusters;
  }

  query(query: ExpressionQuery, signal: AbortSignal): Promise<QueryResult> {
    return this.#send({ verb: "query", ...query }, QUERY_TIMEOUT_MS, signal, readQuery);
  }

  async series(query: SeriesQuery, signal: AbortSignal): Promise<readonly SeriesName[]> {
    return (await this.#send({ verb: "series", ...query }, HISTORY_TIMEOUT_MS, signal, readSeriesNames)).series;
  }

  async difference(
    { fromMs, toMs, ...parameters }: DifferenceRequest,
    signal: AbortSignal,
  ): Promise<MeasuredDifference> {
    const request = { verb: "difference", ...parameters, from: { atMs: fromMs }, to: { atMs: toMs } } as const;
    const response = await this.#send(request, QUERY_TIMEOUT_MS, signal, differenceResponse.read);
    const { instance: _instance, nowMs: _nowMs, ...difference } = response;
    return difference;
  }

  pick(parameters: Omit<PickRequest, "verb">, signal: AbortSignal): Promise<PickResponse> {
    const limitMs = parameters.where === undefined ? PICK_TIMEOUT_MS : HISTORY_TIMEOUT_MS;
    return this.#send({ verb: "pick", ...parameters }, limitMs, signal, pickResponse.read);
  }

  alerts(events: number, beforeSequence: number | undefined, signal: AbortSignal): Promise<AlertsResult> {
    return this.#send(
      { verb: "alerts", events, before: beforeSequence },
      RESPONSE_TIMEOUT_MS,
      signal,
      alertsResponse.read,
    );
  }

  triggers(withNearest: boolean, signal: AbortSignal): Promise<TriggerList> {
    return this.#send({ verb: "triggers", nearest: withNearest }, RESPONSE_TIMEOUT_MS, signal, triggersResponse.read);
  }

  status(signal: AbortSignal): Promise<Status & CollectorStatus> {
    return this.#send({ verb: "status" }, RESPONSE_TIMEOUT_MS, signal, statusResponse.read);
  }

  async #send<T>(
    request: QueryPortRequest,
    totalLimitMs: number,
    signal: AbortSignal,
    read: (document: string) => T,
  ): Promise<T> {
    const options = { address: this.#address, clock: this.#clock, tls: this.#tls, totalLimitMs, signal };
    const document = await sendLine(formatRequest(request), options);
    try {
      return read(document);
    } catch (error) {
      if (error instanceof RejectedError) {
        throw error.problem === undefined
          ? new CollectorRejected(error.code, error.message)
          : toQueryError(error.message, error.problem);
      }
      // Any other reader error indicates a malformed document.
      throw new MalformedResponse(`${request.verb}: ${getErrorMessage(error)}`, { cause: error });
    }
  }
}

function toQueryError(message: string, { reason, offset }: ExpressionProblem): QueryError {
  return new QueryError(QUERY_ERROR_REASONS.find((known) => known === reason) ?? "evaluation", message, offset);
}
