/**
 * An archive on another machine, written by Prometheus remote write and read through the Prometheus API. Text metrics are
 * skipped, because the protocol has none.
 */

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
import { areNames, requireBatches } from "../batch.js";
import { StorageError } from "../errors.js";
import type { StoreHealth } from "../health.js";
import { cutSeries, endOf } from "../series.js";
import type { StoreLog } from "../store.js";
import { REMOTE_TRAITS } from "../traits.js";
import type { RemoteConfig } from "./config.js";
import { RemoteReader } from "./reader.js";
import { RemoteSender } from "./sender.js";
import { SentSeries } from "./sent-series.js";
import { wholeMs } from "./whole-ms.js";

/** Number of repeated values and markers sent together. When a large cluster ends, there are hundreds of thousands. */
const SAMPLES_PER_PART = 20_000;

/** How far back queries go if `since` is not configured. */
const READ_BACK_MS = 400 * DAY_MS;

export interface RemoteArchiveOptions {
  readonly config: RemoteConfig;
  readonly clock: Clock;
  readonly log: StoreLog;
}

export class RemoteArchive implements Archive {
  readonly traits = REMOTE_TRAITS;
  readonly #config: RemoteConfig;
  readonly #sender: RemoteSender;
  readonly #reader: RemoteReader | undefined;
  readonly #clock: Clock;
  readonly #sent = new SentSeries();
  #closing: Promise<void> | undefined;

  constructor({ config, clock, log }: RemoteArchiveOptions) {
    this.#config = config;
    this.#clock = clock;
    this.#sender = new RemoteSender({ config, clock, log });
    this.#reader = config.query === undefined ? undefined : new RemoteReader(config.query, config, clock);
  }

  /**
   * Resolves when the store has accepted or rejected the samples. @throws StorageError storage-remote if it is unavailable
   */
  async append(batches: readonly SeriesBatch[]): Promise<void> {
    this.#requireOpen();
    requireBatches(batches);
    const whole = wholeMs(batches);
    await this.#sender.send(this.#sent.missing(whole));
    this.#sent.note(whole);
  }

  async resume(batches: readonly SeriesBatch[], fromMs: number): Promise<void> {
    this.#requireOpen();
    this.#sent.resume(wholeMs(batches), fromMs);
  }

  /**
   * Repeats valid values, and marks the end of series. Only now is it known which hosts have sent nothing.
   */
  async endSpill(): Promise<void> {
    this.#requireOpen();
    for (const part of this.#sent.take(SAMPLES_PER_PART)) await this.#sender.send(part);
  }

  async read({ key, fromMs, toMs }: SeriesQuery): Promise<Series | undefined> {
    const found = await this.readMany({ ...key, fromMs, toMs, samplesMax: Number.POSITIVE_INFINITY });
    return found?.[0]?.series;
  }

  /** Uses one request for several hours, instead of one for each series. */
  async readMany(query: ManySamplesQuery): Promise<readonly NamedSeries[] | undefined> {
    this.#requireOpen();
    const held = this.#coverage();
    if (this.#reader === undefined || held === undefined) return undefined;
    const { cluster, host, metric } = query;
    if (!areNames(cluster, host ?? "-", metric ?? "-")) return [];
    const fromMs = Math.max(query.fromMs, held.fromMs);
    const toMs = Math.min(query.toMs, held.toMs + 1);
    if (!(fromMs < toMs)) return [];
    const found = await this.#reader.readMany({ ...query, fromMs, toMs });
    return found
      .map(({ name, series }) => ({ name, series: cutSeries(series, fromMs, endOf(query, name)) }))
      .filter(({ series }) => series.timesMs.length > 0);
  }

  /** The store does not report its coverage, so this is the range in which it is queried. */
  async coverage(): Promise<Coverage | undefined> {
    this.#requireOpen();
    return this.#coverage();
  }

  health(): StoreHealth {
    const counters = { ...this.#sender.counts, endedSeriesTotal: this.#sent.marked };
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
    return { fromMs: since === undefined ? nowMs - READ_BACK_MS : Date.parse(`${since}T00:00:00Z`), toMs: nowMs };
  }

  #requireOpen(): void {
    if (this.#closing !== undefined) throw new StorageError("storage-closed", "the remote archive is closed");
  }
}
