/**
 * The state that the reader caches for a cluster between documents, so that it can compare instead of parse.
 *
 * In a METRIC element, only the value and its age change. The rest is stored once as a template with three parts:
 *
 *   <METRIC NAME="load_one" VAL=" | 0.89 | " TYPE="float" UNITS=" " TN=" | 12 | " TMAX="70" ... </METRIC>\n
 *          prefix                              middle                            suffix
 *
 * All hosts of a cluster share templates, so a few kilobytes are enough for thousands of hosts. Each host has an ordered
 * list of its templates. HOST tags are stored in the same way, one for each host, split at REPORTED and TN.
 */
import type { ClusterIndex } from "../../../model/hosts/cluster-index.js";
import { NONE } from "../../../model/hosts/cluster-index.js";
import { Frame } from "../../../model/hosts/frame.js";
import { type ClusterFacts, type HostFacts, NO_CLUSTER_FACTS } from "../../../model/hosts/host.js";
import type { MetricMeta } from "../../../model/hosts/metric.js";
import { hash } from "../text.js";
import { areBytesEqual, ByteStore, QUOTE, type XmlDocument } from "./characters.js";

/** The three fixed parts of an element around its two changing values, stored consecutively. */
export interface StoredParts {
  readonly at: number;
  readonly prefixLength: number;
  readonly middleLength: number;
  readonly suffixLength: number;
}

/** The positions of an element and its two values in a document. */
export interface ElementSpan {
  readonly start: number;
  readonly firstStart: number;
  readonly firstEnd: number;
  readonly secondStart: number;
  readonly secondEnd: number;
  readonly end: number;
}

export interface MetricTemplate extends StoredParts {
  readonly column: number;
  readonly meta: MetricMeta;
  readonly isText: boolean;
  /** The most recent text value from any host. It is reused because most text values are the same on all hosts. */
  lastText: string;
}

/** The cached state of a host. */
export class HostCache {
  readonly name: string;
  facts: HostFacts;
  row = NONE;
  /**
   * The facts object that the index held after this reader last updated the host. If the index later holds a different
   * object, another source has changed the host.
   */
  indexedFacts: HostFacts | undefined;
  tag: StoredParts | undefined;
  /** Templates in document order. Hosts with equal lists share one array, so it must never be modified in place. */
  templates: readonly MetricTemplate[] = [];
  /** Text values, in document order. */
  readonly texts: string[] = [];
  /** Sequence number of the last document that contained the host. */
  seenIn = 0;
  /** The host's last-seen time according to the last document that contained it, in epoch ms. */
  seenMs = 0;
  /** The host that followed this one in the previous document. */
  next: HostCache | undefined;

  constructor(facts: HostFacts) {
    this.name = facts.name;
    this.facts = facts;
  }

  /** Drops all references into the store. Call this when the store has been cleared. */
  clearCachedParts(): void {
    this.tag = undefined;
    this.templates = [];
  }
}

/** Maximum number of templates with the same hash. More than a few collisions indicate a hash-flooding attack. */
const COLLISIONS_MAX = 16;
/** Minimum amount of growth, in bytes, before the store is cleared to reclaim unused space. */
const RECLAIM_BYTES_MIN = 1_048_576;

/** The templates and hosts that the reader caches for one cluster between documents. */
export class ClusterCache {
  readonly name: string;
  readonly index: ClusterIndex;
  readonly frame: Frame;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /** Whether the source's clock skew exceeds the tolerance. */
  skewed = false;
  readonly hosts = new Map<string, HostCache>();
  /** The host that is expected to come first in a document. */
  first: HostCache | undefined;
  /** The metric templates of the previously read host. They are used to predict the metrics of a new host. */
  lastTemplates: readonly MetricTemplate[] = [];
  /** Sequence number of the last document that contained the cluster. */
  seenIn = 0;
  /** Whether the cluster has a CLUSTER element. gmond omits it if its configuration has no cluster section. */
  tagged = true;
  /** Number of CLUSTER elements with this name in the current document. */
  elements = 0;
  /** Number of hosts read from the current document. */
  hostsSeen = 0;

  readonly store = new ByteStore();
  readonly #bytesMax: number;
  /** Templates keyed by a hash of the metric name. In most clusters, each name has only one template. */
  readonly #byName = new Map<number, MetricTemplate[]>();
  /** Templates keyed by a hash of all three parts. */
  readonly #byContent = new Map<number, MetricTemplate[]>();
  /** Size of the store after the first complete document was cached; 0 until then. */
  #baselineBytes = 0;

  constructor(index: ClusterIndex, source: string, bytesMax: number) {
    this.name = index.name;
    this.index = index;
    this.frame = new Frame(index, source);
    this.#bytesMax = bytesMax;
  }

  /**
   * Returns the templates that may match the METRIC element at this position, newest last; undefined if there are none.
   */
  findCandidates(bytes: Uint8Array, at: number): readonly MetricTemplate[] | undefined {
    return this.#byName.get(hashName(bytes, at));
  }

  /** Returns the template for this element, creating it if necessary; undefined if there is no space. */
  getOrCreateTemplate(
    document: XmlDocument,
    span: ElementSpan,
    column: number,
    meta: MetricMeta,
  ): MetricTemplate | undefined {
    const key = hashContent(document.bytes, span);
    const bucket = this.#byContent.get(key);
    const existing = bucket?.find((candidate) => this.matches(document, span, candidate));
    if (existing !== undefined) return existing;
    if (bucket !== undefined && bucket.length >= COLLISIONS_MAX) return undefined;
    const parts = this.storeParts(document, span);
    if (parts === undefined) return undefined;
    const template: MetricTemplate = { ...parts, column, meta, isText: meta.type === "string", lastText: "" };
    addTo(this.#byContent, key, template);
    addTo(this.#byName, hashName(document.bytes, span.start), template);
    return template;
  }

  /** Copies the fixed parts of an element into the store. Returns undefined if there is no space. */
  storeParts(document: XmlDocument, span: ElementSpan): StoredParts | undefined {
    const prefixLength = span.firstStart - span.start;
    const middleLength = span.secondStart - span.firstEnd;
    const suffixLength = span.end - span.secondEnd;
    const at = this.store.used;
    if (at + prefixLength + middleLength + suffixLength > this.#bytesMax) return undefined;
    this.store.add(document.bytes, span.start, span.firstStart);
    this.store.add(document.bytes, span.firstEnd, span.secondStart);
    this.store.add(document.bytes, span.secondEnd, span.end);
    return { at, prefixLength, middleLength, suffixLength };
  }

  /**
   * Removes hosts that have been missing from more than `absentMax` documents, and clears the store if too much of it
   * is unused.
   */
  prune(documentNumber: number, absentMax: number): void {
    if (this.hosts.size > this.hostsSeen) {
      for (const [name, host] of this.hosts) {
        if (documentNumber - host.seenIn <= absentMax) continue;
        this.hosts.delete(name);
        // Clear the host's cached state, because another host's `next` pointer may still refer to it.
        host.clearCachedParts();
        host.row = NONE;
        host.indexedFacts = undefined;
      }
    }
    if (this.#baselineBytes === 0) this.#baselineBytes = this.store.used;
    else if (this.store.used > 2 * this.#baselineBytes + RECLAIM_BYTES_MIN) this.#clearStore();
  }

  /**
   * Discards the templates if the index has freed any columns, because templates refer to columns by number. Call this
   * before starting the frame.
   */
  invalidateIfColumnsFreed(): void {
    if (this.frame.releases !== this.index.releases) this.#clearStore();
  }

  #clearStore(): void {
    this.store.clear();
    this.#byName.clear();
    this.#byContent.clear();
    this.#baselineBytes = 0;
    this.lastTemplates = [];
    for (const host of this.hosts.values()) host.clearCachedParts();
  }

  /** Whether the element consists of exactly these parts, apart from its two values. */
  matches(document: XmlDocument, span: ElementSpan, stored: StoredParts): boolean {
    const { view } = document;
    const store = this.store.view;
    const middleAt = stored.at + stored.prefixLength;
    const suffixAt = middleAt + stored.middleLength;
    return (
      stored.prefixLength === span.firstStart - span.start &&
      stored.middleLength === span.secondStart - span.firstEnd &&
      stored.suffixLength === span.end - span.secondEnd &&
      areBytesEqual(view, span.start, store, stored.at, stored.prefixLength) &&
      areBytesEqual(view, span.firstEnd, store, middleAt, stored.middleLength) &&
      areBytesEqual(view, span.secondEnd, store, suffixAt, stored.suffixLength)
    );
  }
}

/**
 * Offset of the name in documents from gmond and gmetad. For documents from other programs, the hash still works but
 * collides more often.
 */
const NAME_OFFSET = '<METRIC NAME="'.length;
const KEY_BYTES_MAX = 64;

function hashName(bytes: Uint8Array, at: number): number {
  const start = at + NAME_OFFSET;
  let end = start;
  while (end < start + KEY_BYTES_MAX && end < bytes.length && bytes[end] !== QUOTE) end++;
  return hash(bytes, start, end);
}

function hashContent(bytes: Uint8Array, span: ElementSpan): number {
  const prefix = hash(bytes, span.start, span.firstStart);
  const middle = hash(bytes, span.firstEnd, span.secondStart, prefix);
  return hash(bytes, span.secondEnd, span.end, middle);
}

function addTo(map: Map<number, MetricTemplate[]>, key: number, template: MetricTemplate): void {
  const others = map.get(key);
  if (others === undefined) map.set(key, [template]);
  else others.push(template);
}
