/**
 * Writes samples to the remote store, one request at a time, so that the samples of each series arrive in order.
 *
 * If the store is unavailable (5xx, 429, no answer), the call rejects, and the caller repeats it later. If the store
 * refuses the samples (any other 4xx), they are dropped and counted, as the protocol requires: they would be refused
 * forever and block all later samples.
 */

import { type Clock, withDeadline } from "../../core/base/clock.js";
import { requestHeaders } from "../../core/config/http.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import { StorageError } from "../errors.js";
import { cutSeries, sliceSeries } from "../series.js";
import type { StoreLog } from "../store.js";
import type { RemoteConfig } from "./config.js";
import { excerpt, type HttpAnswer, placeOf, post } from "./http.js";
import { encodeWriteRequest } from "./write-request.js";

/** Answers to writes are empty, or an error in one line. */
const ANSWER_BYTES_MAX = 64 * 2 ** 10;

/** Rejections usually come by the thousand. */
const REJECTION_LOGGED_EVERY_MS = 60_000;

/** The thread must close within 4 s. */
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

export class RemoteSender {
  readonly #options: SenderOptions;
  readonly #stopped = new AbortController();
  readonly #counts = { requestsTotal: 0, sentSamplesTotal: 0, failuresTotal: 0, rejectedSamplesTotal: 0 };
  #turn: Promise<unknown> = Promise.resolve();
  /** The store may already have samples up to this time, from an earlier process or from a request without an answer. */
  #repeatedUntilMs: number;
  #rejection = "";
  #rejectionLoggedMs = Number.NEGATIVE_INFINITY;
  #rejectedUnlogged = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#repeatedUntilMs = options.clock.nowMs();
  }

  /** The last rejection; "" if the last samples were accepted. */
  get message(): string {
    return this.#rejection;
  }

  get counts(): Readonly<Record<string, number>> {
    return { ...this.#counts };
  }

  /**
   * @param batches numeric series with times in whole ms
   * @throws StorageError storage-remote if the store is unavailable; it may have received some of the samples
   */
  async send(batches: readonly SeriesBatch[]): Promise<void> {
    const sent = this.#turn.then(async () => {
      for (const request of requestsOf(batches, this.#options.config["samples-per-request"])) await this.#post(request);
    });
    this.#turn = sent.catch(() => {});
    await sent;
  }

  /** Waits briefly for the current request, then cancels it. Never rejects. */
  async stop(): Promise<void> {
    const tooLate = () => new Error("too late");
    await withDeadline(this.#options.clock, this.#turn, STOP_WAIT_MS, tooLate).catch(() => this.#stopped.abort());
    await this.#turn;
  }

  async #post(batches: readonly SeriesBatch[]): Promise<void> {
    const { config, clock } = this.#options;
    let answer: HttpAnswer;
    try {
      answer = await post(clock, {
        url: config.write,
        headers: { ...(await requestHeaders(config)), ...HEADERS },
        body: encodeWriteRequest(batches, config),
        timeoutMs: config.timeout,
        answerBytesMax: ANSWER_BYTES_MAX,
        signal: this.#stopped.signal,
      });
    } catch (error) {
      throw this.#failed((error as Error).message);
    }
    this.#counts.requestsTotal++;
    const { status } = answer;
    const samples = samplesIn(batches);
    if (status >= 200 && status < 300) {
      this.#counts.sentSamplesTotal += samples;
      this.#rejection = "";
    } else if (status < 400 || status >= 500 || status === 429) {
      throw this.#failed(wordsOf(answer));
    } else {
      // Prometheus rejects a whole request if it already has one of the samples.
      const halves = status === 400 ? halvesOf(batches, this.#repeatedUntilMs) : [];
      for (const half of halves) await this.#post(half);
      if (halves.length === 0) this.#rejected(answer, samples);
    }
  }

  #failed(message: string): StorageError {
    const { clock, config } = this.#options;
    this.#counts.failuresTotal++;
    this.#repeatedUntilMs = clock.nowMs();
    return new StorageError("storage-remote", `cannot write to ${placeOf(config.write)}: ${message}`);
  }

  #rejected(answer: HttpAnswer, samples: number): void {
    const { clock, log, config } = this.#options;
    this.#counts.rejectedSamplesTotal += samples;
    this.#rejectedUnlogged += samples;
    this.#rejection = `samples are rejected: ${wordsOf(answer)}`;
    if (clock.monotonicMs() - this.#rejectionLoggedMs < REJECTION_LOGGED_EVERY_MS) return;
    this.#rejectionLoggedMs = clock.monotonicMs();
    log.warn(
      `${placeOf(config.write)} rejects ${this.#rejectedUnlogged} samples, they are dropped: ${wordsOf(answer)}`,
    );
    this.#rejectedUnlogged = 0;
  }
}

/** Splits batches into requests with at most this many samples, in order. */
function* requestsOf(batches: readonly SeriesBatch[], samplesMax: number): Generator<SeriesBatch[]> {
  let request: SeriesBatch[] = [];
  let room = samplesMax;
  for (const batch of batches) {
    const count = batch.series.timesMs.length;
    for (let from = 0; from < count; ) {
      const to = Math.min(count, from + room);
      request.push({ ...batch, series: sliceSeries(batch.series, from, to) });
      room -= to - from;
      from = to;
      if (room > 0) continue;
      yield request;
      request = [];
      room = samplesMax;
    }
  }
  if (request.length > 0) yield request;
}

/** @returns the older and the newer samples; nothing if none can be a repetition, or if all have the same time */
function halvesOf(batches: readonly SeriesBatch[], repeatedUntilMs: number): SeriesBatch[][] {
  let firstMs = Number.POSITIVE_INFINITY;
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const { series } of batches) {
    firstMs = Math.min(firstMs, series.timesMs[0] as number);
    lastMs = Math.max(lastMs, series.timesMs.at(-1) as number);
  }
  if (firstMs > repeatedUntilMs || firstMs === lastMs) return [];
  const middleMs = Math.floor((firstMs + lastMs) / 2) + 1;
  const part = (fromMs: number, toMs: number) =>
    batches
      .map((batch) => ({ ...batch, series: cutSeries(batch.series, fromMs, toMs) }))
      .filter(({ series }) => series.timesMs.length > 0);
  return [part(firstMs, middleMs), part(middleMs, lastMs + 1)];
}

function samplesIn(batches: readonly SeriesBatch[]): number {
  return batches.reduce((sum, { series }) => sum + series.timesMs.length, 0);
}

function wordsOf({ status, text }: HttpAnswer): string {
  const words = excerpt(text);
  return words === "" ? `HTTP ${status}` : `HTTP ${status}: ${words}`;
}
