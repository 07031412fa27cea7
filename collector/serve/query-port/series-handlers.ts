import type { Clock } from "../../../core/base/clock.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import type { Logger } from "../../../core/base/log.js";
import { createQueueFullRejection } from "../../../core/base/rejection.js";
import { toPortSender } from "../../../core/net/client-limit.js";
import { withQueryTimeout } from "../../../core/promql/run.js";
import type {
  DifferenceRequest,
  DocumentFacts,
  HistoryRequest,
  QueryRequest,
  SeriesRequest,
} from "../../../core/wire/query-port/index.js";
import { handleDifference } from "./difference-handler.js";
import { handleHistory } from "./history-handler.js";
import { handleQuery, handleSeries, handleWhere } from "./query-handlers.js";
import type { DataSources, RequestContext } from "./request-context.js";
import { type QueryPortResponse, toErrorResponse } from "./response.js";
import { writeIncrementally } from "./write-incrementally.js";

/**
 * Maximum number of concurrent requests. It is one more than the viewer sends at once, to leave room for other clients.
 */
export const DATA_REQUESTS_MAX = 3;
/** Maximum number of queued requests. A page of charts sends about 40 at a time. */
export const WAITING_MAX = 200;

/**
 * An internal request that the collector sends for `pick`. The response is a JSON array with the hostKey of each host
 * that meets the condition.
 */
interface WhereRequest {
  readonly verb: "where";
  readonly expression: string;
}

export type DataRequest = HistoryRequest | QueryRequest | SeriesRequest | DifferenceRequest | WhereRequest;

export interface DataRequestPort {
  /**
   * Handles a request. Never rejects: errors become error documents.
   * @param signal cancels the request
   * @param client the client's address, used to schedule clients fairly
   */
  handle(request: DataRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse>;
}

export interface SeriesHandlersOptions {
  /** Returns the data sources. Called once per request; the request uses the result until it completes. */
  readonly sources: () => DataSources;
  readonly facts: () => DocumentFacts;
  /** The time limit for a request. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Handles time series requests (`history`, `query`, `series` and `difference`), limiting their concurrency and
 * duration.
 */
export class SeriesHandlers implements DataRequestPort {
  readonly #options: SeriesHandlersOptions;
  /** Limits the number of concurrent requests, because memory limits apply per request rather than in total. */
  readonly #limit = new FairLimit({
    concurrency: DATA_REQUESTS_MAX,
    waitingMax: WAITING_MAX,
    tooMany: createQueueFullRejection,
  });

  constructor(options: SeriesHandlersOptions) {
    this.#options = options;
  }

  async handle(request: DataRequest, signal: AbortSignal, client: string): Promise<QueryPortResponse> {
    const { sources, facts, timeoutMs, clock, logger } = this.#options;
    const nowMs = clock.nowMs();
    const write = async (stopSignal: AbortSignal) =>
      writeIncrementally(
        await dispatch(request, { ...sources(), nowMs, clock, signal: stopSignal, facts }),
        stopSignal,
      );
    try {
      const chunks = await this.#limit.run(toPortSender(client), () =>
        withQueryTimeout(write, clock, timeoutMs, signal),
      );
      return { build: () => chunks };
    } catch (error) {
      return toErrorResponse(error, request.verb, logger);
    }
  }
}

function dispatch(request: DataRequest, context: RequestContext): Promise<Iterable<string>> {
  if (request.verb === "history") return handleHistory(request, context);
  if (request.verb === "difference") return handleDifference(request, context);
  if (request.verb === "where") return handleWhere(request.expression, context);
  return request.verb === "query" ? handleQuery(request, context) : handleSeries(request, context);
}
