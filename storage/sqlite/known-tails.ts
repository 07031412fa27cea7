/**
 * Caches, by name, what an append needs to know of each series to extend its tail. An append changes every series, and
 * looking them up in the file took a third of a spill's time. The tails themselves are not cached.
 *
 * Valid only while no other program writes to the file. The archive clears the cache if SQLite reports such a write, and
 * after a failed transaction.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { resized } from "../../core/model/util/resized.js";
import { areAlike, type SeriesFacts } from "./series-facts.js";

/** Size of a series: 37 bytes in the arrays, about 50 in the map. */
const BYTES_PER_SERIES = 90;

/** A host has a map of its own. */
const BYTES_PER_HOST = 500;

/** About 600,000 series. At the limit, the cache is cleared, and filled again from the file. */
const BYTES_MAX = 64 * 2 ** 20;

export interface KnownTail {
  readonly id: number;
  readonly facts: SeriesFacts;
  readonly isText: boolean;
  /** Time of the newest sample; -Infinity if there is none. */
  readonly endMs: number;
  /** Samples and bytes of the tail. */
  readonly count: number;
  readonly bytes: number;
}

export class KnownTails {
  readonly #bytesMax: number;
  /** Index in the arrays, by cluster, host and metric. */
  readonly #clusters = new Map<string, Map<string, Map<string, number>>>();
  #count = 0;
  #bytesUsed = 0;
  ids = new Float64Array(0);
  endsMs = new Float64Array(0);
  counts = new Uint32Array(0);
  bytes = new Uint32Array(0);
  isText = new Uint8Array(0);
  /** Equal facts share one object. */
  #facts: SeriesFacts[] = [];
  /** The latest facts of each metric. */
  readonly #factsOf = new Map<string, SeriesFacts>();

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Number of series. */
  get size(): number {
    return this.#count;
  }

  /** Hot: called for each series of a spill. @returns its index in the arrays; undefined if it is not cached */
  placeOf({ cluster, host, metric }: SeriesKey): number | undefined {
    return this.#clusters.get(cluster)?.get(host)?.get(metric);
  }

  isAs(place: number, facts: SeriesFacts): boolean {
    return areAlike(this.#facts[place] as SeriesFacts, facts);
  }

  /** Updates the facts of a series. */
  describe(place: number, metric: string, { type, units, tmaxS, slope, target }: SeriesFacts): void {
    const facts = { type, units, tmaxS, slope, target };
    const last = this.#factsOf.get(metric);
    if (last === undefined || !areAlike(last, facts)) this.#factsOf.set(metric, facts);
    this.#facts[place] = this.#factsOf.get(metric) as SeriesFacts;
  }

  /** Adds or replaces a series. */
  set(key: SeriesKey, tail: KnownTail): void {
    const place = this.placeOf(key) ?? this.#add(key);
    this.ids[place] = tail.id;
    this.endsMs[place] = tail.endMs;
    this.counts[place] = tail.count;
    this.bytes[place] = tail.bytes;
    this.isText[place] = tail.isText ? 1 : 0;
    this.describe(place, key.metric, tail.facts);
  }

  /** Updates a series after samples were appended to its tail. */
  grow(place: number, endMs: number, count: number, bytes: number): void {
    this.endsMs[place] = endMs;
    this.counts[place] = (this.counts[place] as number) + count;
    this.bytes[place] = (this.bytes[place] as number) + bytes;
  }

  clear(): void {
    this.#clusters.clear();
    this.#count = 0;
    this.#bytesUsed = 0;
    this.#facts = [];
    this.#factsOf.clear();
    this.#resize(0);
  }

  #add({ cluster, host, metric }: SeriesKey): number {
    if (this.#bytesUsed >= this.#bytesMax) this.clear();
    const hosts = getOrInsert(this.#clusters, cluster, () => new Map<string, Map<string, number>>());
    const metrics = getOrInsert(hosts, host, () => new Map<string, number>());
    if (metrics.size === 0) this.#bytesUsed += BYTES_PER_HOST + 2 * (host.length + cluster.length);
    const place = this.#count++;
    metrics.set(metric, place);
    // Names are usually shared between series, but are counted for each.
    this.#bytesUsed += BYTES_PER_SERIES + 2 * metric.length;
    if (place === this.ids.length) this.#resize(Math.max(1_024, Math.ceil(place * 1.5)));
    return place;
  }

  #resize(length: number): void {
    this.ids = resized(this.ids, length);
    this.endsMs = resized(this.endsMs, length);
    this.counts = resized(this.counts, length);
    this.bytes = resized(this.bytes, length);
    this.isText = resized(this.isText, length);
  }
}
