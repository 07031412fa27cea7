/**
 * Tracks what the store has received of each series, and what it lacks.
 *
 * Prometheus shows a sample for five minutes, but gmond sends some metrics only every 20 minutes. Values are therefore
 * repeated every minute while they are valid (4 x TMAX), up to the newest sample of their host. After that, the store gets
 * one staleness marker, so that graphs of a host that left end there.
 *
 * Whether a value has expired is decided by the newest sample of the same cluster, not by a clock. While a whole cluster is
 * silent, or samples are delayed, it is unknown which hosts have left, and after a marker sent too early the store would
 * reject the series' next samples as too old.
 */

import { getOrInsert } from "../../core/base/maps.js";
import type { SeriesBatch } from "../../core/model/history/archive.js";
import type { Series, SeriesKey } from "../../core/model/history/series.js";
import { isStale, TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import { FilledSamples } from "../filled-samples.js";

/**
 * 10,000 hosts with 100 metrics, 100 MB. For further series, nothing is repeated, no end is reported, and repeated samples
 * are sent again.
 */
const SERIES_MAX = 1_000_000;

const REPEAT_MS = 60_000;

/**
 * Series that have been silent for this much longer than their cluster are forgotten. This is also the longest time to
 * repeat a value at once.
 */

interface Sent {
  /** Time of its newest sample. */
  readonly timeMs: number;
  /** NaN if the series has ended. */
  readonly value: number;
  /** 0: unknown. The series is then neither repeated nor ended. */
  readonly tmaxS: number;
  /** See SeriesBatch. */
  readonly target: string | undefined;
  /** Time of the last sample sent to the store, repeated ones included. */
  readonly sentMs: number;
  /** An earlier process sent it to the store, with samples up to sentMs at most. */
  readonly isResumed?: boolean;
}

interface Cluster {
  newestMs: number;
  /** By host, then by metric. */
  readonly hosts: Map<string, Map<string, Sent>>;
}

export class SentSeries {
  readonly #clusters = new Map<string, Cluster>();
  readonly #filled = new FilledSamples();
  #count = 0;
  /** Number of markers sent since the start. */
  marked = 0;

  /** @returns samples that the store lacks, with repeated values in between */
  missing(batches: readonly SeriesBatch[]): SeriesBatch[] {
    return batches.flatMap((batch) => {
      const { series, tmaxS = 0 } = batch;
      if (series.kind !== "number") return [];
      const sent = this.#get(batch.key);
      const afterMs = afterOf(sent, series.timesMs[0] as number);
      // Without TMAX, values are not repeated.
      const stepMs = tmaxS > 0 ? REPEAT_MS : Number.POSITIVE_INFINITY;
      const holdMs = Math.min(holdsMs(tmaxS), DAY_MS);
      this.#begin(sent);
      for (let i = 0; i < series.timesMs.length; i++) {
        this.#filled.add(series.timesMs[i] as number, series.values[i] as number, afterMs, stepMs, holdMs);
      }
      return this.#filled.count === 0 ? [] : [{ ...batch, series: this.#taken() }];
    });
  }

  /**
   * Call after the store has accepted the result of missing() for these batches. If the call is missed, samples are only
   * sent again.
   */
  note(batches: readonly SeriesBatch[]): void {
    for (const { key, series, tmaxS = 0, target } of batches) {
      const timeMs = series.timesMs.at(-1);
      if (timeMs === undefined || series.kind !== "number") continue;
      const cluster = getOrInsert(this.#clusters, key.cluster, newCluster);
      cluster.newestMs = Math.max(cluster.newestMs, timeMs);
      const known = this.#get(key);
      if (known !== undefined && timeMs <= known.timeMs) continue;
      const sentMs = Math.max(timeMs, afterOf(known, series.timesMs[0] as number));
      this.#set(cluster, key, { timeMs, value: series.values.at(-1) as number, tmaxS, target, sentMs });
    }
  }

  /** @param batches one sample each, which the store already has @param fromMs the store has everything before this time */
  resume(batches: readonly SeriesBatch[], fromMs: number): void {
    for (const { key, series, tmaxS = 0, target } of batches) {
      if (series.kind !== "number" || this.#get(key) !== undefined) continue;
      const [timeMs, value] = [series.timesMs[0] as number, series.values[0] as number];
      const sent = { timeMs, value, tmaxS, target, sentMs: Math.floor(fromMs), isResumed: true };
      this.#set(getOrInsert(this.#clusters, key.cluster, newCluster), key, sent);
    }
  }

  /**
   * After a spill, returns repeated values that are still valid, and markers of series that have ended, in parts.
   * @returns parts; requesting the next one confirms that the previous one was sent
   */
  *take(samplesMax: number): Generator<SeriesBatch[]> {
    for (const [name, cluster] of this.#clusters) {
      let part: SeriesBatch[] = [];
      let samples = 0;
      for (const batch of this.#rest(name, cluster)) {
        part.push(batch);
        samples += batch.series.timesMs.length;
        if (samples < samplesMax) continue;
        yield part;
        this.#noteRest(cluster, part);
        part = [];
        samples = 0;
      }
      if (part.length > 0) yield part;
      this.#noteRest(cluster, part);
    }
  }

  *#rest(cluster: string, { newestMs, hosts }: Cluster): Generator<SeriesBatch> {
    for (const [host, metrics] of hosts) {
      let heardMs = Number.NEGATIVE_INFINITY;
      for (const { timeMs, isResumed } of metrics.values()) if (!isResumed) heardMs = Math.max(heardMs, timeMs);
      for (const [metric, sent] of metrics) {
        const { tmaxS, target } = sent;
        if (Number.isNaN(sent.value) || tmaxS === 0) {
          if (newestMs - sent.sentMs > DAY_MS) this.#forget(hosts, host, metric);
          continue;
        }
        this.#begin(sent);
        // One ms less, because the marker has the time of the end.
        this.#filled.carry(Math.min(heardMs, sent.sentMs + DAY_MS), sent.sentMs, REPEAT_MS, holdsMs(tmaxS) - 1);
        if (isStale((newestMs - sent.timeMs) / 1_000, tmaxS)) {
          const endMs = Math.floor(Math.max(sent.timeMs + holdsMs(tmaxS), sent.sentMs + 1));
          this.#filled.add(endMs, Number.NaN, sent.sentMs, Number.POSITIVE_INFINITY, 0);
        }
        if (this.#filled.count === 0) continue;
        yield { key: { cluster, host, metric }, type: "double", units: "", target, series: this.#taken() };
      }
    }
  }

  #noteRest(cluster: Cluster, part: readonly SeriesBatch[]): void {
    for (const { key, series } of part) {
      const known = this.#get(key);
      if (known === undefined || series.kind !== "number") continue;
      const sentMs = series.timesMs.at(-1) as number;
      const hasEnded = Number.isNaN(series.values.at(-1));
      if (hasEnded) this.marked++;
      const { timeMs, value, tmaxS, target } = known;
      this.#set(cluster, key, { timeMs, value: hasEnded ? Number.NaN : value, tmaxS, target, sentMs });
    }
  }

  /** Ended series are not repeated. */
  #begin(sent: Sent | undefined): void {
    const hasValue = sent !== undefined && !Number.isNaN(sent.value);
    this.#filled.begin(hasValue ? sent.timeMs : Number.NaN, sent?.value ?? Number.NaN);
  }

  #taken(): Series {
    const { times, values, count } = this.#filled;
    return { kind: "number", timesMs: times.slice(0, count), values: values.slice(0, count) };
  }

  #get({ cluster, host, metric }: SeriesKey): Sent | undefined {
    return this.#clusters.get(cluster)?.hosts.get(host)?.get(metric);
  }

  #set({ hosts }: Cluster, { host, metric }: SeriesKey, sent: Sent): void {
    const metrics = getOrInsert(hosts, host, () => new Map<string, Sent>());
    if (!metrics.has(metric)) {
      if (this.#count >= SERIES_MAX) return;
      this.#count++;
    }
    metrics.set(metric, sent);
  }

  #forget(hosts: Cluster["hosts"], host: string, metric: string): void {
    const metrics = hosts.get(host);
    if (metrics?.delete(metric)) this.#count--;
    if (metrics?.size === 0) hosts.delete(host);
  }
}

/**
 * Samples up to this time are not sent, because the store rejects those older than its newest. An earlier process is only known
 * to have sent nothing after sentMs, which may be the time of another cluster.
 */
function afterOf(sent: Sent | undefined, firstMs: number): number {
  if (sent === undefined) return Number.NEGATIVE_INFINITY;
  return sent.isResumed && firstMs <= sent.sentMs ? sent.timeMs : sent.sentMs;
}

function holdsMs(tmaxS: number): number {
  return TMAX_FACTOR * tmaxS * 1_000;
}

function newCluster(): Cluster {
  return { newestMs: Number.NEGATIVE_INFINITY, hosts: new Map() };
}
