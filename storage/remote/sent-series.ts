import { getOrInsert } from "../../core/base/maps.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import type { Series, SeriesKey } from "../../core/model/history/series.js";
import { isStale, TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { FilledSamples } from "../filled-samples.js";

/**
 * Maximum number of tracked series, which is enough for 10,000 hosts with 100 metrics each and takes 100 MB. Series
 * beyond this limit do not get repeated values or staleness markers, and their duplicate samples are sent again.
 */
const SERIES_MAX = 1_000_000;

const REPEAT_MS = 60_000;

/**
 * The state of one series. The state is discarded once the series' last sample is more than a day older than the newest
 * sample in its cluster. A value is repeated for at most a day at a time.
 */

interface SeriesState {
  /** Time of the newest sample. */
  readonly timeMs: number;
  /** Value of the newest sample; NaN if the series has ended. */
  readonly value: number;
  /** TMAX in seconds, or 0 if unknown. Series without a TMAX get neither repeated values nor staleness markers. */
  readonly tmaxS: number;
  /** The exporter that the series came from; see SeriesBatch. */
  readonly target: string | undefined;
  /** Time of the last sample sent to the store, including repeated ones. */
  readonly sentMs: number;
  /**
   * Whether the series was sent by a previous process. If so, sentMs is an upper bound on the timestamps that were
   * sent.
   */
  readonly isResumed?: boolean;
}

interface Cluster {
  newestMs: number;
  /** Series keyed by host, then by metric. */
  readonly hosts: Map<string, Map<string, SeriesState>>;
}

/**
 * Tracks which samples of each series the store has received, and which it is missing.
 *
 * Prometheus shows a sample for five minutes, but gmond sends some metrics only every 20 minutes. Values are therefore
 * repeated every minute while they are valid (4 x TMAX), up to the newest sample of their host. After that, the store
 * receives one staleness marker, so that the graphs of a departed host end at that point.
 *
 * Expiry is measured against the newest sample of the same cluster, not against a clock. While a whole cluster is
 * silent, or samples are delayed, it is impossible to tell which hosts have left, and a marker sent too early would
 * make the store reject the series' next samples as too old.
 */
export class SentSeries {
  readonly #clusters = new Map<string, Cluster>();
  readonly #filled = new FilledSamples();
  #count = 0;
  /** Number of staleness markers sent since startup. */
  markerCount = 0;

  /** Returns the samples that the store is missing, with gaps filled by repeating the previous value. */
  findMissing(batches: readonly SeriesBatch[]): SeriesBatch[] {
    return batches.flatMap((batch) => {
      const { series, tmaxS = 0 } = batch;
      if (series.kind !== "number") return [];
      const sent = this.#get(batch.key);
      const cutoffMs = getCutoffMs(sent, series.timesMs[0] as number);
      // Without TMAX, values are not repeated.
      const stepMs = tmaxS > 0 ? REPEAT_MS : Number.POSITIVE_INFINITY;
      const validityMs = Math.min(getValidityMs(tmaxS), DAY_MS);
      this.#beginFill(sent);
      for (let i = 0; i < series.timesMs.length; i++) {
        this.#filled.add(series.timesMs[i] as number, series.values[i] as number, cutoffMs, stepMs, validityMs);
      }
      return this.#filled.count === 0 ? [] : [{ ...batch, series: this.#copyFilled() }];
    });
  }

  /**
   * Records batches as sent. Call this after the store has accepted the result of findMissing() for these batches. If
   * the call is skipped, the samples are merely sent again.
   */
  recordSent(batches: readonly SeriesBatch[]): void {
    for (const { key, series, tmaxS = 0, target } of batches) {
      const timeMs = series.timesMs.at(-1);
      if (timeMs === undefined || series.kind !== "number") continue;
      const cluster = getOrInsert(this.#clusters, key.cluster, createCluster);
      cluster.newestMs = Math.max(cluster.newestMs, timeMs);
      const previous = this.#get(key);
      if (previous !== undefined && timeMs <= previous.timeMs) continue;
      const sentMs = Math.max(timeMs, getCutoffMs(previous, series.timesMs[0] as number));
      this.#set(cluster, key, { timeMs, value: series.values.at(-1) as number, tmaxS, target, sentMs });
    }
  }

  /**
   * Restores the state of series after a restart.
   * @param batches one sample each, which the store already has
   * @param fromMs the time before which the store has all samples
   */
  resume(batches: readonly SeriesBatch[], fromMs: number): void {
    for (const { key, series, tmaxS = 0, target } of batches) {
      if (series.kind !== "number" || this.#get(key) !== undefined) continue;
      const [timeMs, value] = [series.timesMs[0] as number, series.values[0] as number];
      const sent = { timeMs, value, tmaxS, target, sentMs: Math.floor(fromMs), isResumed: true };
      this.#set(getOrInsert(this.#clusters, key.cluster, createCluster), key, sent);
    }
  }

  /**
   * Yields the data to send after a spill, in chunks: repeats of the values that are still valid, and staleness markers
   * for series that have ended. Requesting the next chunk marks the previous chunk as sent.
   */
  *takePending(samplesMax: number): Generator<SeriesBatch[]> {
    for (const [name, cluster] of this.#clusters) {
      let part: SeriesBatch[] = [];
      let samples = 0;
      for (const batch of this.#listPending(name, cluster)) {
        part.push(batch);
        samples += batch.series.timesMs.length;
        if (samples < samplesMax) continue;
        yield part;
        this.#recordPending(cluster, part);
        part = [];
        samples = 0;
      }
      if (part.length > 0) yield part;
      this.#recordPending(cluster, part);
    }
  }

  *#listPending(cluster: string, { newestMs, hosts }: Cluster): Generator<SeriesBatch> {
    for (const [host, metrics] of hosts) {
      let lastSeenMs = Number.NEGATIVE_INFINITY;
      for (const { timeMs, isResumed } of metrics.values()) if (!isResumed) lastSeenMs = Math.max(lastSeenMs, timeMs);
      for (const [metric, sent] of metrics) {
        const { tmaxS, target } = sent;
        if (Number.isNaN(sent.value) || tmaxS === 0) {
          if (newestMs - sent.sentMs > DAY_MS) this.#delete(hosts, host, metric);
          continue;
        }
        this.#beginFill(sent);
        // Stop one ms early, because the marker is placed at the expiry time.
        this.#filled.carryForward(
          Math.min(lastSeenMs, sent.sentMs + DAY_MS),
          sent.sentMs,
          REPEAT_MS,
          getValidityMs(tmaxS) - 1,
        );
        if (isStale((newestMs - sent.timeMs) / 1_000, tmaxS)) {
          const endMs = Math.floor(Math.max(sent.timeMs + getValidityMs(tmaxS), sent.sentMs + 1));
          this.#filled.add(endMs, Number.NaN, sent.sentMs, Number.POSITIVE_INFINITY, 0);
        }
        if (this.#filled.count === 0) continue;
        yield { key: { cluster, host, metric }, type: "double", units: "", target, series: this.#copyFilled() };
      }
    }
  }

  #recordPending(cluster: Cluster, part: readonly SeriesBatch[]): void {
    for (const { key, series } of part) {
      const previous = this.#get(key);
      if (previous === undefined || series.kind !== "number") continue;
      const sentMs = series.timesMs.at(-1) as number;
      const hasEnded = Number.isNaN(series.values.at(-1));
      if (hasEnded) this.markerCount++;
      const { timeMs, value, tmaxS, target } = previous;
      this.#set(cluster, key, { timeMs, value: hasEnded ? Number.NaN : value, tmaxS, target, sentMs });
    }
  }

  /** Starts gap filling from the last sample of a series, unless the series has ended. */
  #beginFill(sent: SeriesState | undefined): void {
    const hasValue = sent !== undefined && !Number.isNaN(sent.value);
    this.#filled.begin(hasValue ? sent.timeMs : Number.NaN, sent?.value ?? Number.NaN);
  }

  #copyFilled(): Series {
    const { times, values, count } = this.#filled;
    return { kind: "number", timesMs: times.slice(0, count), values: values.slice(0, count) };
  }

  #get({ cluster, host, metric }: SeriesKey): SeriesState | undefined {
    return this.#clusters.get(cluster)?.hosts.get(host)?.get(metric);
  }

  #set({ hosts }: Cluster, { host, metric }: SeriesKey, sent: SeriesState): void {
    const metrics = getOrInsert(hosts, host, () => new Map<string, SeriesState>());
    if (!metrics.has(metric)) {
      if (this.#count >= SERIES_MAX) return;
      this.#count++;
    }
    metrics.set(metric, sent);
  }

  #delete(hosts: Cluster["hosts"], host: string, metric: string): void {
    const metrics = hosts.get(host);
    if (metrics?.delete(metric)) this.#count--;
    if (metrics?.size === 0) hosts.delete(host);
  }
}

/**
 * Returns the time up to which samples are skipped, because the store rejects out-of-order samples. For a series
 * resumed from a previous process, sentMs is only an upper bound on what was sent, and may come from another cluster's
 * timestamps.
 */
function getCutoffMs(sent: SeriesState | undefined, firstMs: number): number {
  if (sent === undefined) return Number.NEGATIVE_INFINITY;
  return sent.isResumed && firstMs <= sent.sentMs ? sent.timeMs : sent.sentMs;
}

function getValidityMs(tmaxS: number): number {
  return TMAX_FACTOR * tmaxS * 1_000;
}

function createCluster(): Cluster {
  return { newestMs: Number.NEGATIVE_INFINITY, hosts: new Map() };
}
