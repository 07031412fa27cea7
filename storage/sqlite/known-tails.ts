import { getOrInsert } from "../../core/base/maps.js";
import type { SeriesKey } from "../../core/model/history/series.js";
import { resizeArray } from "../../core/model/util/resize-array.js";
import { isMetadataEqual, type SeriesMetadata } from "./series-metadata.js";

/** Memory per series: 37 bytes in the arrays, and about 50 in the map. */
const BYTES_PER_SERIES = 90;

/** Memory overhead per host, in bytes. Each host has its own map. */
const BYTES_PER_HOST = 500;

/** Maximum cache size, enough for about 600,000 series. A full cache is cleared and refilled from the database. */
const BYTES_MAX = 64 * 2 ** 20;

export interface KnownTail {
  readonly id: number;
  readonly metadata: SeriesMetadata;
  readonly isText: boolean;
  /** Time of the newest sample; -Infinity if there is none. */
  readonly endMs: number;
  /** Size of the tail, in samples and in bytes. */
  readonly count: number;
  readonly bytes: number;
}

/**
 * Caches the information needed to append to each series' tail, keyed by series name. An append touches every series,
 * and looking them up in the database took a third of the spill time. The tail blobs themselves are not cached.
 *
 * The cache is valid only while no other program writes to the file. The archive clears the cache when SQLite reports
 * an external write, and after a failed transaction.
 */
export class KnownTails {
  readonly #bytesMax: number;
  /** Slot in the arrays, keyed by cluster, host and metric. */
  readonly #clusters = new Map<string, Map<string, Map<string, number>>>();
  #count = 0;
  #bytesUsed = 0;
  ids = new Float64Array(0);
  endsMs = new Float64Array(0);
  counts = new Uint32Array(0);
  bytes = new Uint32Array(0);
  isText = new Uint8Array(0);
  /** Metadata by slot. Series with equal metadata share one object. */
  #metadata: SeriesMetadata[] = [];
  /** The latest metadata of each metric. */
  readonly #metadataByMetric = new Map<string, SeriesMetadata>();

  constructor(bytesMax = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Number of series. */
  get size(): number {
    return this.#count;
  }

  /**
   * Returns the slot of a series in the arrays, or undefined if it is not cached. Hot path: runs for each series of a
   * spill.
   */
  findSlot({ cluster, host, metric }: SeriesKey): number | undefined {
    return this.#clusters.get(cluster)?.get(host)?.get(metric);
  }

  hasMetadata(slot: number, metadata: SeriesMetadata): boolean {
    return isMetadataEqual(this.#metadata[slot] as SeriesMetadata, metadata);
  }

  /** Updates the metadata of a series. */
  setMetadata(slot: number, metric: string, { type, units, tmaxS, slope, target }: SeriesMetadata): void {
    const metadata = { type, units, tmaxS, slope, target };
    const last = this.#metadataByMetric.get(metric);
    if (last === undefined || !isMetadataEqual(last, metadata)) this.#metadataByMetric.set(metric, metadata);
    this.#metadata[slot] = this.#metadataByMetric.get(metric) as SeriesMetadata;
  }

  /** Adds or replaces a series. */
  set(key: SeriesKey, tail: KnownTail): void {
    const slot = this.findSlot(key) ?? this.#add(key);
    this.ids[slot] = tail.id;
    this.endsMs[slot] = tail.endMs;
    this.counts[slot] = tail.count;
    this.bytes[slot] = tail.bytes;
    this.isText[slot] = tail.isText ? 1 : 0;
    this.setMetadata(slot, key.metric, tail.metadata);
  }

  /** Updates a series after samples were appended to its tail. */
  grow(slot: number, endMs: number, count: number, bytes: number): void {
    this.endsMs[slot] = endMs;
    this.counts[slot] = (this.counts[slot] as number) + count;
    this.bytes[slot] = (this.bytes[slot] as number) + bytes;
  }

  clear(): void {
    this.#clusters.clear();
    this.#count = 0;
    this.#bytesUsed = 0;
    this.#metadata = [];
    this.#metadataByMetric.clear();
    this.#resize(0);
  }

  #add({ cluster, host, metric }: SeriesKey): number {
    if (this.#bytesUsed >= this.#bytesMax) this.clear();
    const hosts = getOrInsert(this.#clusters, cluster, () => new Map<string, Map<string, number>>());
    const metrics = getOrInsert(hosts, host, () => new Map<string, number>());
    if (metrics.size === 0) this.#bytesUsed += BYTES_PER_HOST + 2 * (host.length + cluster.length);
    const slot = this.#count++;
    metrics.set(metric, slot);
    // Name strings are usually shared between series, but the estimate counts them once per series.
    this.#bytesUsed += BYTES_PER_SERIES + 2 * metric.length;
    if (slot === this.ids.length) this.#resize(Math.max(1_024, Math.ceil(slot * 1.5)));
    return slot;
  }

  #resize(length: number): void {
    this.ids = resizeArray(this.ids, length);
    this.endsMs = resizeArray(this.endsMs, length);
    this.counts = resizeArray(this.counts, length);
    this.bytes = resizeArray(this.bytes, length);
    this.isText = resizeArray(this.isText, length);
  }
}
