import type { Clock } from "../../core/base/clock.js";
import type {
  Archive,
  Coverage,
  ManySamplesQuery,
  NamedSeries,
  SeriesBatch,
  SeriesQuery,
} from "../../core/model/history/archive.js";
import type { Series } from "../../core/model/history/series.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { areValidNames, requireBatches } from "../batch.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import { getRangeEndMs, sliceByTime } from "../series.js";
import type { StoreLog } from "../store.js";
import { REMOTE_TRAITS } from "../traits.js";
import type { RemoteConfig } from "./config.js";
import { RemoteReader } from "./reader.js";
import { RemoteSender } from "./sender.js";
import { SentSeries } from "./sent-series.js";
import { toWholeMs } from "./whole-ms.js";

/**
 * Number of repeated values and staleness markers to send at a time. When a large cluster disappears, there are
 * hundreds of thousands of them.
 */
const SAMPLES_PER_PART = 20_000;

/** How far back queries go if `since` is not configured. */
const DEFAULT_LOOKBACK_MS = 400 * DAY_MS;

export interface RemoteArchiveOptions {
  readonly config: RemoteConfig;
  readonly clock: Clock;
  readonly log: StoreLog;
}

/**
 * An archive on another machine, written with Prometheus remote write and read through the Prometheus API. String
 * metrics are skipped, because the protocol does not support them.
 */
export class RemoteArchive implements Archive {
  readonly traits = REMOTE_TRAITS;
  readonly #config: RemoteConfig;
  readonly #sender: RemoteSender;
  readonly #reader: RemoteReader | undefined;
  readonly #clock: Clock;
  readonly #sentSeries = new SentSeries();
  #closing: Promise<void> | undefined;

  constructor({ config, clock, log }: RemoteArchiveOptions) {
    this.#config = config;
    this.#clock = clock;
    this.#sender = new RemoteSender({ config, clock, log });
    this.#reader = config.query === undefined ? undefined : new RemoteReader(config.query, config, clock);
  }

  /**
   * Sends samples, and resolves once the store has accepted or rejected them.
   * @throws StorageError storage-remote if the store is unavailable
   */
  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    requireBatches(batches);
    const rounded = toWholeMs(batches);
    await this.#sender.send(this.#sentSeries.findMissing(rounded));
    this.#sentSeries.recordSent(rounded);
  }

  async resume(batches: readonly SeriesBatch[], fromMs: number): Promise<void> {
    this.#requireOpen();
    this.#sentSeries.resume(toWholeMs(batches), fromMs);
  }

  /**
   * Repeats values that are still valid, and sends staleness markers for expired series. This must wait until the end
   * of the spill, when it is known which hosts were silent.
   */
  async endSpill(): Promise<void> {
    this.#requireOpen();
    for (const part of this.#sentSeries.takePending(SAMPLES_PER_PART)) await this.#sender.send(part);
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    const results = await this.readMany({ ...key, fromMs, toMs, samplesMax: Number.POSITIVE_INFINITY });
    return results?.[0]?.series;
  }

  /** Reads many series, using one request for every few hours of data instead of one request per series. */
  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    this.#requireOpen();
    const coverage = this.#coverage();
    if (this.#reader === undefined || coverage === undefined) return undefined;
    const { cluster, host, metric } = query;
    if (!areValidNames(cluster, host ?? "-", metric ?? "-")) return [];
    const fromMs = Math.max(query.fromMs, coverage.fromMs);
    const toMs = Math.min(query.toMs, coverage.toMs + 1);
    if (!(fromMs < toMs)) return [];
    const results = await this.#reader.readMany({ ...query, fromMs, toMs });
    return results
      .map(({ name, series }) => ({ name, series: sliceByTime(series, fromMs, getRangeEndMs(query, name)) }))
      .filter(({ series }) => series.timesMs.length > 0);
  }

  /** Returns the time range that the store is assumed to cover. The remote API does not report the actual range. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    return this.#coverage();
  }

  health(): StoreHealth {
    const counters = { ...this.#sender.counts, endedSeriesTotal: this.#sentSeries.markerCount };
    return { store: this.traits.name, message: this.#sender.message, counters };
  }

  close(): Promise<void> {
    this.#reader?.close();
    this.#closing ??= this.#sender.stop();
    return this.#closing;
  }

  #coverage(): Coverage | undefined {
    if (this.#reader === undefined) return undefined;
    const { since } = this.#config;
    const nowMs = this.#clock.nowMs();
    return {
      fromMs: since === undefined ? nowMs - DEFAULT_LOOKBACK_MS : Date.parse(`${since}T00:00:00Z`),
      toMs: nowMs,
    };
  }

  #requireOpen(): void {
    if (this.#closing !== undefined) throw new StorageError("storage-closed", "the remote archive is closed");
  }
}
