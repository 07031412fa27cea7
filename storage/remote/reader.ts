import pLimit from "p-limit";
import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { getOrInsert } from "../../core/base/maps.js";
import { buildRequestHeaders } from "../../core/config/http.js";
import type { ManySamplesQuery, NamedSeries } from "../../core/model/history/archive.js";
import { joinSeries } from "../../core/model/history/join-series.js";
import type { NumberSeries, Series } from "../../core/model/history/series.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import { StorageError } from "../errors.js";
import { sliceByTime } from "../series.js";
import type { RemoteConfig } from "./config.js";
import { formatExcerpt, formatUrlForLog, post } from "./http.js";
import { buildColumnsSelector, buildSelector, getColumnName, getHostName } from "./names.js";
import { parseQueryResponse } from "./query-response.js";

/**
 * Maximum time range per request, because servers limit the range of a query. With one sample every 15 s, this is
 * 180,000 samples, or about 5 MB of JSON.
 */
const RANGE_MS = 31 * DAY_MS;

/**
 * Time range per request when reading many series. For 1,000 hosts with a sample every 15 s, the response is 24 MB. The
 * range is halved if a response is too large.
 */
const BULK_RANGE_MS = 4 * HOUR_MS;
const BULK_RANGE_MIN_MS = 60_000;

/** Size limit for one response, enough for more than a million samples. */
export const RESPONSE_BYTES_MAX = 80_000_000;

/** Maximum number of concurrent requests, which matches VictoriaMetrics' default concurrency limit. */
const CONCURRENT_READS = 4;

/** The series of all hosts, keyed by column. */
type Columns = ReadonlyMap<string, NamedSeries[]>;

/** Reads history from the remote store through the Prometheus API. */
export class RemoteReader {
  readonly #url: string;
  readonly #config: RemoteConfig;
  readonly #clock: Clock;
  readonly #limiter = pLimit(CONCURRENT_READS);
  readonly #closed = new AbortController();
  /**
   * Cached responses, keyed by the array of columns that are queried together and then by time range. An entry is
   * garbage collected along with the caller's array.
   */
  readonly #columnCache = new WeakMap<readonly string[], Map<string, Promise<Columns>>>();

  /** Creates a reader for the API at `base`, the value of the `query` setting. */
  constructor(base: string, config: RemoteConfig, clock: Clock) {
    this.#url = `${base.replace(/\/+$/, "")}/api/v1/query`;
    this.#config = config;
    this.#clock = clock;
  }

  /**
   * Returns samples with fromMs <= time < toMs; both bounds must be finite. Series are named by their host or metric,
   * whichever was not specified.
   * @throws StorageError storage-remote, storage-too-much
   */
  async readMany(query: ManySamplesQuery): Promise<NamedSeries[]> {
    const { cluster, host, metric, alike: relatedColumns = [], fromMs, toMs, samplesMax } = query;
    if (host === undefined && metric !== undefined && relatedColumns.length > 1) {
      return (await this.#readColumnGroup(query, relatedColumns)).get(metric) ?? [];
    }
    const getName = (labels: Readonly<Record<string, string>>) =>
      host === undefined ? getHostName(cluster, labels, this.#config) : (metric ?? getColumnName(labels, this.#config));
    const rangeMs = host === undefined || metric === undefined ? BULK_RANGE_MS : RANGE_MS;
    return this.#readNamed(buildSelector(query, this.#config), getName, fromMs, toMs, samplesMax, rangeMs);
  }

  /** Reads a group of related columns in one request, because the caller is about to query the rest of the group. */
  #readColumnGroup(
    { cluster, fromMs, toMs, samplesMax }: ManySamplesQuery,
    relatedColumns: readonly string[],
  ): Promise<Columns> {
    const byRange = getOrInsert(this.#columnCache, relatedColumns, () => new Map<string, Promise<Columns>>());
    return getOrInsert(byRange, `${fromMs}-${toMs}`, () =>
      this.#readColumns(buildColumnsSelector(cluster, relatedColumns, this.#config), fromMs, toMs, samplesMax),
    );
  }

  async #readColumns(selector: string, fromMs: number, toMs: number, samplesMax: number): Promise<Columns> {
    const getName = (labels: Readonly<Record<string, string>>) =>
      JSON.stringify([getColumnName(labels, this.#config), labels["host"] ?? ""]);
    const results = await this.#readNamed(selector, getName, fromMs, toMs, samplesMax);
    // Throw if the result was truncated, because a caller that reads a single column would not notice.
    if (results.reduce((sum, { series }) => sum + series.timesMs.length, 0) > samplesMax)
      throw this.#createTooLargeError(selector);
    const columns = new Map<string, NamedSeries[]>();
    for (const { name, series } of results) {
      const [column, host] = JSON.parse(name) as [string, string];
      getOrInsert(columns, column, () => []).push({ name: host, series });
    }
    return columns;
  }

  async #readNamed(
    selector: string,
    getName: (labels: Readonly<Record<string, string>>) => string,
    fromMs: number,
    toMs: number,
    samplesMax: number,
    rangeMs = BULK_RANGE_MS,
  ): Promise<NamedSeries[]> {
    const parts = new Map<string, Series[]>();
    let samples = 0;
    let lengthMs = rangeMs;
    for (let startMs = fromMs; startMs < toMs && samples <= samplesMax; ) {
      const endMs = Math.min(startMs + lengthMs, toMs);
      const response = await this.#limiter(() => this.#fetchRange(selector, getName, startMs, endMs));
      if (response === undefined && endMs - startMs > BULK_RANGE_MIN_MS) {
        lengthMs = Math.ceil((endMs - startMs) / 2);
        continue;
      }
      if (response === undefined) throw this.#createTooLargeError(selector);
      for (const [name, series] of response) {
        const part = sliceByTime(series, startMs, endMs);
        samples += part.timesMs.length;
        getOrInsert(parts, name, () => []).push(part);
      }
      startMs = endMs;
    }
    return Array.from(parts, ([name, seriesParts]) => ({ name, series: joinSeries(seriesParts) })).filter(
      (entry): entry is NamedSeries => entry.series !== undefined,
    );
  }

  /** Cancels all requests. */
  close(): void {
    this.#closed.abort();
  }

  /** Queries one time range. Returns undefined if the response is too large. */
  async #fetchRange(
    selector: string,
    getName: (labels: Readonly<Record<string, string>>) => string,
    fromMs: number,
    toMs: number,
  ): Promise<Map<string, NumberSeries> | undefined> {
    // Servers differ on whether a range selector includes its endpoints, so request one extra ms and trim the result
    // later.
    const startMs = Math.floor(fromMs) - 1;
    const endMs = Math.ceil(toMs);
    try {
      const response = await post(this.#clock, {
        url: this.#url,
        headers: await buildRequestHeaders(this.#config),
        body: new URLSearchParams({ query: `${selector}[${endMs - startMs}ms]`, time: (endMs / 1_000).toFixed(3) }),
        timeoutMs: this.#config.timeout,
        responseBytesMax: RESPONSE_BYTES_MAX,
        signal: this.#closed.signal,
      });
      if (response.isCut) return undefined;
      if (response.status !== 200) throw new Error(`HTTP ${response.status}: ${formatExcerpt(response.text)}`);
      return parseQueryResponse(response.text, getName);
    } catch (error) {
      const from = formatUrlForLog(this.#url);
      throw new StorageError(
        "storage-remote",
        `cannot read ${formatExcerpt(selector)} from ${from}: ${getErrorMessage(error)}`,
      );
    }
  }

  #createTooLargeError(selector: string): StorageError {
    return new StorageError(
      "storage-too-much",
      `cannot read ${formatExcerpt(selector)}: the response from ${formatUrlForLog(this.#url)} exceeds ` +
        `${RESPONSE_BYTES_MAX} bytes; request a shorter range`,
    );
  }
}
