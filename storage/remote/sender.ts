import { type Clock, withDeadline } from "../../core/base/clock.js";
import { buildRequestHeaders } from "../../core/config/http.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import { StorageError } from "../errors.js";
import { sliceByTime, sliceSeries } from "../series.js";
import type { StoreLog } from "../store.js";
import type { RemoteConfig } from "./config.js";
import { formatExcerpt, formatUrlForLog, type HttpResponse, post } from "./http.js";
import { encodeWriteRequest } from "./write-request.js";

/** Maximum response size. The response to a write is either empty or a one-line error. */
const RESPONSE_BYTES_MAX = 64 * 2 ** 10;

/** Minimum interval between log messages about rejections, which usually occur by the thousands. */
const REJECTION_LOG_INTERVAL_MS = 60_000;

/** How long to wait for the current request during shutdown. The thread must close within 4 s. */
const STOP_WAIT_MS = 2_000;

const HEADERS = Object.freeze({
  "content-type": "application/x-protobuf",
  "content-encoding": "snappy",
  "x-prometheus-remote-write-version": "0.1.0",
});

export interface SenderOptions {
  readonly config: RemoteConfig;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * Writes samples to the remote store, one request at a time, so that the samples of each series arrive in order.
 *
 * If the store is unavailable (5xx, 429, no response), the call rejects, and the caller retries it later. If the store
 * refuses the samples (any other 4xx), they are dropped and counted, as the protocol requires: otherwise, they would be
 * refused forever and block all later samples.
 */
export class RemoteSender {
  readonly #options: SenderOptions;
  readonly #stopController = new AbortController();
  readonly #counts = { requestsTotal: 0, sentSamplesTotal: 0, failuresTotal: 0, rejectedSamplesTotal: 0 };
  #queue: Promise<unknown> = Promise.resolve();
  /**
   * The store may already have samples up to this time, from an earlier process or from a request that received no
   * response.
   */
  #duplicatesUntilMs: number;
  #rejection = "";
  #rejectionLoggedMs = Number.NEGATIVE_INFINITY;
  #unloggedRejections = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#duplicatesUntilMs = options.clock.nowMs();
  }

  /** The last rejection message; "" if the last samples were accepted. */
  get message(): string {
    return this.#rejection;
  }

  get counts(): Readonly<Record<string, number>> {
    return { ...this.#counts };
  }

  /**
   * Sends batches once all earlier ones have been sent.
   * @param batches numeric series with times in whole ms
   * @throws StorageError storage-remote if the store is unavailable; it may have received some of the samples
   */
  async send(batches: readonly SeriesBatch[]): Promise<void> {
    const sent = this.#queue.then(async () => {
      for (const request of splitIntoRequests(batches, this.#options.config["samples-per-request"]))
        await this.#post(request);
    });
    this.#queue = sent.catch(() => {});
    await sent;
  }

  /** Waits briefly for the current request, then cancels it. Never rejects. */
  async stop(): Promise<void> {
    const createTimeoutError = () => new Error("timed out");
    await withDeadline(this.#options.clock, this.#queue, STOP_WAIT_MS, createTimeoutError).catch(() =>
      this.#stopController.abort(),
    );
    await this.#queue;
  }

  async #post(batches: readonly SeriesBatch[]): Promise<void> {
    const { config, clock } = this.#options;
    let response: HttpResponse;
    try {
      response = await post(clock, {
        url: config.write,
        headers: { ...(await buildRequestHeaders(config)), ...HEADERS },
        body: encodeWriteRequest(batches, config),
        timeoutMs: config.timeout,
        responseBytesMax: RESPONSE_BYTES_MAX,
        signal: this.#stopController.signal,
      });
    } catch (error) {
      throw this.#recordFailure((error as Error).message);
    }
    this.#counts.requestsTotal++;
    const { status } = response;
    const samples = countSamples(batches);
    if (status >= 200 && status < 300) {
      this.#counts.sentSamplesTotal += samples;
      this.#rejection = "";
    } else if (status < 400 || status >= 500 || status === 429) {
      throw this.#recordFailure(describeResponse(response));
    } else {
      // Prometheus rejects a whole request if it already has one of the samples.
      const halves = status === 400 ? splitInHalf(batches, this.#duplicatesUntilMs) : [];
      for (const half of halves) await this.#post(half);
      if (halves.length === 0) this.#recordRejection(response, samples);
    }
  }

  #recordFailure(message: string): StorageError {
    const { clock, config } = this.#options;
    this.#counts.failuresTotal++;
    this.#duplicatesUntilMs = clock.nowMs();
    return new StorageError("storage-remote", `cannot write to ${formatUrlForLog(config.write)}: ${message}`);
  }

  #recordRejection(response: HttpResponse, samples: number): void {
    const { clock, log, config } = this.#options;
    this.#counts.rejectedSamplesTotal += samples;
    this.#unloggedRejections += samples;
    this.#rejection = `samples were rejected: ${describeResponse(response)}`;
    if (clock.monotonicMs() - this.#rejectionLoggedMs < REJECTION_LOG_INTERVAL_MS) return;
    this.#rejectionLoggedMs = clock.monotonicMs();
    log.warn(
      `${formatUrlForLog(config.write)} rejected ${this.#unloggedRejections} samples, which were dropped: ${describeResponse(response)}`,
    );
    this.#unloggedRejections = 0;
  }
}

/** Splits batches into requests of at most `samplesMax` samples, preserving their order. */
function* splitIntoRequests(batches: readonly SeriesBatch[], samplesMax: number): Generator<SeriesBatch[]> {
  let request: SeriesBatch[] = [];
  let capacity = samplesMax;
  for (const batch of batches) {
    const count = batch.series.timesMs.length;
    for (let from = 0; from < count; ) {
      const to = Math.min(count, from + capacity);
      request.push({ ...batch, series: sliceSeries(batch.series, from, to) });
      capacity -= to - from;
      from = to;
      if (capacity > 0) continue;
      yield request;
      request = [];
      capacity = samplesMax;
    }
  }
  if (request.length > 0) yield request;
}

/**
 * Splits batches into older and newer samples. Returns an empty list if no sample can be a duplicate, or if all samples
 * have the same time.
 */
function splitInHalf(batches: readonly SeriesBatch[], duplicatesUntilMs: number): SeriesBatch[][] {
  let firstMs = Number.POSITIVE_INFINITY;
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const { series } of batches) {
    firstMs = Math.min(firstMs, series.timesMs[0] as number);
    lastMs = Math.max(lastMs, series.timesMs.at(-1) as number);
  }
  if (firstMs > duplicatesUntilMs || firstMs === lastMs) return [];
  const middleMs = Math.floor((firstMs + lastMs) / 2) + 1;
  const sliceBatches = (fromMs: number, toMs: number) =>
    batches
      .map((batch) => ({ ...batch, series: sliceByTime(batch.series, fromMs, toMs) }))
      .filter(({ series }) => series.timesMs.length > 0);
  return [sliceBatches(firstMs, middleMs), sliceBatches(middleMs, lastMs + 1)];
}

function countSamples(batches: readonly SeriesBatch[]): number {
  return batches.reduce((sum, { series }) => sum + series.timesMs.length, 0);
}

function describeResponse({ status, text }: HttpResponse): string {
  const detail = formatExcerpt(text);
  return detail === "" ? `HTTP ${status}` : `HTTP ${status}: ${detail}`;
}
