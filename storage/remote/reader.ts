/** Reads history from the remote store through the Prometheus API. */

import pLimit from "p-limit";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { requestHeaders } from "../../core/config/http.js";
import type { ManySamplesQuery, NamedSeries } from "../../core/model/history/archive.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { NumberSeries, Series } from "../../core/model/history/series.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import { cutSeries } from "../series.js";
import type { RemoteConfig } from "./config.js";
import { excerpt, placeOf, post } from "./http.js";
import { hostOf, metricOf, selectorOf, selectorOfAlike } from "./names.js";
import { parseQueryAnswer } from "./query-response.js";

/** Range of one request: 180,000 samples at one every 15 s, about 5 MB of JSON. Servers limit the length of a range. */
const PIECE_MS = 31 * DAY_MS;

/**
 * Range of a request for many series: 24 MB for 1,000 hosts with a sample every 15 s. Halved if the answer is too large.
 */
const MANY_PIECE_MS = 4 * HOUR_MS;
const MANY_PIECE_MIN_MS = 60_000;

/** Limit of one answer: more than a million samples. */
export const ANSWER_BYTES_MAX = 80_000_000;

/** Concurrent requests, as many as VictoriaMetrics processes at a time by default. */
const CONCURRENT_READS = 4;

/** Series of all hosts by column. */
type Columns = ReadonlyMap<string, NamedSeries[]>;

export class RemoteReader {
  readonly #url: string;
  readonly #config: RemoteConfig;
  readonly #clock: Clock;
  readonly #limit = pLimit(CONCURRENT_READS);
  readonly #ended = new AbortController();
  /** Answers by the columns queried together, then by time range. Kept as long as the caller keeps the array of columns. */
  readonly #alike = new WeakMap<readonly string[], Map<string, Promise<Columns>>>();

  /** @param base the setting `query` */
  constructor(base: string, config: RemoteConfig, clock: Clock) {
    this.#url = `${base.replace(/\/+$/, "")}/api/v1/query`;
    this.#config = config;
    this.#clock = clock;
  }

  /**
   * Returns samples with fromMs <= time < toMs, both finite. Series are named by their host or metric, whichever was not
   * specified.
   * @throws StorageError storage-remote, storage-too-much
   */
  async readMany(query: ManySamplesQuery): Promise<NamedSeries[]> {
    const { cluster, host, metric, alike = [], fromMs, toMs, samplesMax } = query;
    if (host === undefined && metric !== undefined && alike.length > 1) {
      return (await this.#readAlike(query, alike)).get(metric) ?? [];
    }
    const nameOf = (labels: Readonly<Record<string, string>>) =>
      host === undefined ? hostOf(cluster, labels, this.#config) : (metric ?? metricOf(labels, this.#config));
    const pieceMs = host === undefined || metric === undefined ? MANY_PIECE_MS : PIECE_MS;
    return this.#readNamed(selectorOf(query, this.#config), nameOf, fromMs, toMs, samplesMax, pieceMs);
  }

  /** One request for all of these columns, because the caller will query the others next. */
  #readAlike({ cluster, fromMs, toMs, samplesMax }: ManySamplesQuery, alike: readonly string[]): Promise<Columns> {
    const pieces = getOrInsert(this.#alike, alike, () => new Map<string, Promise<Columns>>());
    return getOrInsert(pieces, `${fromMs}-${toMs}`, () =>
      this.#readColumns(selectorOfAlike(cluster, alike, this.#config), fromMs, toMs, samplesMax),
    );
  }

  async #readColumns(selector: string, fromMs: number, toMs: number, samplesMax: number): Promise<Columns> {
    const nameOf = (labels: Readonly<Record<string, string>>) =>
      JSON.stringify([metricOf(labels, this.#config), labels["host"] ?? ""]);
    const found = await this.#readNamed(selector, nameOf, fromMs, toMs, samplesMax);
    // The answer was truncated, which the reader of a single column would not notice.
    if (found.reduce((sum, { series }) => sum + series.timesMs.length, 0) > samplesMax) throw this.#tooMuch(selector);
    const columns = new Map<string, NamedSeries[]>();
    for (const { name, series } of found) {
      const [column, host] = JSON.parse(name) as [string, string];
      getOrInsert(columns, column, () => []).push({ name: host, series });
    }
    return columns;
  }

  async #readNamed(
    selector: string,
    nameOf: (labels: Readonly<Record<string, string>>) => string,
    fromMs: number,
    toMs: number,
    samplesMax: number,
    pieceMs = MANY_PIECE_MS,
  ): Promise<NamedSeries[]> {
    const parts = new Map<string, Series[]>();
    let samples = 0;
    let lengthMs = pieceMs;
    for (let startMs = fromMs; startMs < toMs && samples <= samplesMax; ) {
      const endMs = Math.min(startMs + lengthMs, toMs);
      const answer = await this.#limit(() => this.#ask(selector, nameOf, startMs, endMs));
      if (answer === undefined && endMs - startMs > MANY_PIECE_MIN_MS) {
        lengthMs = Math.ceil((endMs - startMs) / 2);
        continue;
      }
      if (answer === undefined) throw this.#tooMuch(selector);
      for (const [name, series] of answer) {
        const part = cutSeries(series, startMs, endMs);
        samples += part.timesMs.length;
        getOrInsert(parts, name, () => []).push(part);
      }
      startMs = endMs;
    }
    return Array.from(parts, ([name, each]) => ({ name, series: joinSeries(each) })).filter(
      (one): one is NamedSeries => one.series !== undefined,
    );
  }

  /** Cancels all requests. */
  close(): void {
    this.#ended.abort();
  }

  /** @returns undefined if the answer is too large */
  async #ask(
    selector: string,
    nameOf: (labels: Readonly<Record<string, string>>) => string,
    fromMs: number,
    toMs: number,
  ): Promise<Map<string, NumberSeries> | undefined> {
    // Servers differ in whether the ends of a range selector are included, so one more ms is requested and removed later.
    const startMs = Math.floor(fromMs) - 1;
    const endMs = Math.ceil(toMs);
    try {
      const answer = await post(this.#clock, {
        url: this.#url,
        headers: await requestHeaders(this.#config),
        body: new URLSearchParams({ query: `${selector}[${endMs - startMs}ms]`, time: (endMs / 1_000).toFixed(3) }),
        timeoutMs: this.#config.timeout,
        answerBytesMax: ANSWER_BYTES_MAX,
        signal: this.#ended.signal,
      });
      if (answer.isCut) return undefined;
      if (answer.status !== 200) throw new Error(`HTTP ${answer.status}: ${excerpt(answer.text)}`);
      return parseQueryAnswer(answer.text, nameOf);
    } catch (error) {
      const from = placeOf(this.#url);
      throw new StorageError("storage-remote", `cannot read ${excerpt(selector)} from ${from}: ${messageOf(error)}`);
    }
  }

  #tooMuch(selector: string): StorageError {
    return new StorageError(
      "storage-too-much",
      `cannot read ${excerpt(selector)}: the answer of ${placeOf(this.#url)} has more than ` +
        `${ANSWER_BYTES_MAX} bytes; ask for a shorter range`,
    );
  }
}
