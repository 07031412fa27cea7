/**
 * What the reader remembers of a cluster between documents, so that it can compare instead of parse.
 *
 * In a METRIC element, only the value and its age change. The rest is stored once as a template of three pieces:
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
import { ByteStore, QUOTE, sameBytes, type XmlDocument } from "./characters.js";

/** The three pieces of an element around its two changing values, stored consecutively. */
export interface Pieces {
  readonly at: number;
  readonly prefixLength: number;
  readonly middleLength: number;
  readonly suffixLength: number;
}

/** The positions of an element and its two values in a document. */
export interface ElementPlace {
  readonly start: number;
  readonly firstStart: number;
  readonly firstEnd: number;
  readonly secondStart: number;
  readonly secondEnd: number;
  readonly end: number;
}

export interface MetricTemplate extends Pieces {
  readonly column: number;
  readonly meta: MetricMeta;
  readonly isText: boolean;
  /** The latest text of any host. Most texts are the same on all hosts. */
  lastText: string;
}

/** The remembered state of a host. */
export class HostMemory {
  readonly name: string;
  facts: HostFacts;
  row = NONE;
  /**
   * The record in the index after this reader described the host. A different one means that another source has changed it.
   */
  known: HostFacts | undefined;
  tag: Pieces | undefined;
  /** Templates in the order of the document. Hosts with equal lists share them, so they are never changed in place. */
  templates: readonly MetricTemplate[] = [];
  /** Text values, in the order of the document. */
  readonly texts: string[] = [];
  /** Number of the last document that contained it. */
  seenIn = 0;
  /** When the host was last seen, according to that document, epoch ms. */
  seenMs = 0;
  /** The host that followed it. */
  next: HostMemory | undefined;

  constructor(facts: HostFacts) {
    this.name = facts.name;
    this.facts = facts;
  }

  /** Call when the store has been cleared. */
  forget(): void {
    this.tag = undefined;
    this.templates = [];
  }
}

/** Maximum number of templates with the same hash. More than a few are an attack that causes long searches. */
const ALIKE_MAX = 16;
/** Below this size, clearing the store is not worthwhile. */
const FORGET_BYTES_MIN = 1_048_576;

export class ClusterMemory {
  readonly name: string;
  readonly index: ClusterIndex;
  readonly frame: Frame;
  facts: ClusterFacts = NO_CLUSTER_FACTS;
  /** The source's clock deviates by more than is tolerated. */
  skewed = false;
  readonly hosts = new Map<string, HostMemory>();
  /** The expected first host of a document. */
  first: HostMemory | undefined;
  /** Metrics of the previous host: the best guess for an unknown one. */
  lastTemplates: readonly MetricTemplate[] = [];
  /** Number of the last document that contained it. */
  seenIn = 0;
  /** Whether there is a CLUSTER element. A gmond without a cluster section writes none. */
  tagged = true;
  /** Number of CLUSTER elements with this name in the current document. */
  elements = 0;
  /** Number of hosts read from the current document. */
  hostsSeen = 0;

  readonly store = new ByteStore();
  readonly #bytesMax: number;
  /** Templates by hash of the metric's name. In most clusters, each name has one. */
  readonly #byName = new Map<number, MetricTemplate[]>();
  /** Templates by hash of all three pieces. */
  readonly #byContent = new Map<number, MetricTemplate[]>();
  /** Size of the store after a complete document had been learnt; 0 if none has. */
  #learntBytes = 0;

  constructor(index: ClusterIndex, source: string, bytesMax: number) {
    this.name = index.name;
    this.index = index;
    this.frame = new Frame(index, source);
    this.#bytesMax = bytesMax;
  }

  /**
   * Returns templates that the METRIC element at this position may have, newest last.
   * @returns undefined if there is none
   */
  candidates(bytes: Uint8Array, at: number): readonly MetricTemplate[] | undefined {
    return this.#byName.get(nameKey(bytes, at));
  }

  /** @returns the template of this element, created if it is new; undefined if there is no space */
  learn(document: XmlDocument, place: ElementPlace, column: number, meta: MetricMeta): MetricTemplate | undefined {
    const key = contentKey(document.bytes, place);
    const alike = this.#byContent.get(key);
    const known = alike?.find((candidate) => this.isSame(document, place, candidate));
    if (known !== undefined) return known;
    if (alike !== undefined && alike.length >= ALIKE_MAX) return undefined;
    const pieces = this.keep(document, place);
    if (pieces === undefined) return undefined;
    const template: MetricTemplate = { ...pieces, column, meta, isText: meta.type === "string", lastText: "" };
    addTo(this.#byContent, key, template);
    addTo(this.#byName, nameKey(document.bytes, place.start), template);
    return template;
  }

  /** @returns undefined if there is no space */
  keep(document: XmlDocument, place: ElementPlace): Pieces | undefined {
    const prefixLength = place.firstStart - place.start;
    const middleLength = place.secondStart - place.firstEnd;
    const suffixLength = place.end - place.secondEnd;
    const at = this.store.used;
    if (at + prefixLength + middleLength + suffixLength > this.#bytesMax) return undefined;
    this.store.add(document.bytes, place.start, place.firstStart);
    this.store.add(document.bytes, place.firstEnd, place.secondStart);
    this.store.add(document.bytes, place.secondEnd, place.end);
    return { at, prefixLength, middleLength, suffixLength };
  }

  /** Removes hosts that were missing in this many documents, and clears the store if too much of it is unused. */
  tidy(documentNumber: number, absentMax: number): void {
    if (this.hosts.size > this.hostsSeen) {
      for (const [name, host] of this.hosts) {
        if (documentNumber - host.seenIn <= absentMax) continue;
        this.hosts.delete(name);
        // The `next` of another host may still refer to this one, so its expectations are cleared.
        host.forget();
        host.row = NONE;
        host.known = undefined;
      }
    }
    if (this.#learntBytes === 0) this.#learntBytes = this.store.used;
    else if (this.store.used > 2 * this.#learntBytes + FORGET_BYTES_MIN) this.#forgetBytes();
  }

  /** Templates refer to columns by number. Call before the frame is begun. */
  forgetColumns(): void {
    if (this.frame.releases !== this.index.releases) this.#forgetBytes();
  }

  #forgetBytes(): void {
    this.store.clear();
    this.#byName.clear();
    this.#byContent.clear();
    this.#learntBytes = 0;
    this.lastTemplates = [];
    for (const host of this.hosts.values()) host.forget();
  }

  /** Whether the element consists of exactly these pieces, apart from its two values. */
  isSame(document: XmlDocument, place: ElementPlace, kept: Pieces): boolean {
    const { view } = document;
    const store = this.store.view;
    const middleAt = kept.at + kept.prefixLength;
    const suffixAt = middleAt + kept.middleLength;
    return (
      kept.prefixLength === place.firstStart - place.start &&
      kept.middleLength === place.secondStart - place.firstEnd &&
      kept.suffixLength === place.end - place.secondEnd &&
      sameBytes(view, place.start, store, kept.at, kept.prefixLength) &&
      sameBytes(view, place.firstEnd, store, middleAt, kept.middleLength) &&
      sameBytes(view, place.secondEnd, store, suffixAt, kept.suffixLength)
    );
  }
}

/** Position of the name in documents of gmond and gmetad. For other writers the hash also works, but is less distinct. */
const NAME_AT = '<METRIC NAME="'.length;
const KEY_BYTES_MAX = 64;

function nameKey(bytes: Uint8Array, at: number): number {
  const start = at + NAME_AT;
  let end = start;
  while (end < start + KEY_BYTES_MAX && end < bytes.length && bytes[end] !== QUOTE) end++;
  return hash(bytes, start, end);
}

function contentKey(bytes: Uint8Array, place: ElementPlace): number {
  const prefix = hash(bytes, place.start, place.firstStart);
  const middle = hash(bytes, place.firstEnd, place.secondStart, prefix);
  return hash(bytes, place.secondEnd, place.end, middle);
}

function addTo(map: Map<number, MetricTemplate[]>, key: number, template: MetricTemplate): void {
  const others = map.get(key);
  if (others === undefined) map.set(key, [template]);
  else others.push(template);
}
