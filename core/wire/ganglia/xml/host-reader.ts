import { NONE } from "../../../model/hosts/cluster-index.js";
import { type HostFacts, isSameHostFacts, UNSPECIFIED } from "../../../model/hosts/host.js";
import { findNameProblem, quoteName } from "../../../model/hosts/names.js";
import {
  areBytesEqual,
  EMPTY_DOCUMENT,
  isTagAt,
  LESS_THAN,
  MALFORMED,
  skipSpace,
  TRUNCATED,
  type XmlDocument,
} from "./characters.js";
import { type ClusterCache, type ElementSpan, HostCache } from "./cluster-cache.js";
import type { ErrorList } from "./error-list.js";
import type { ReaderLimits } from "./limits.js";
import { MetricReader } from "./metric-reader.js";
import { NumberScanner } from "./number-scan.js";
import type { SourceClock } from "./source-clock.js";
import { TagScanner } from "./tag-scanner.js";

const OPENING_TAG = "<HOST";
const CLOSING_TAG = "</HOST";
/** Length of the longest tag that is expected inside a HOST element. */
const TAG_LENGTH_MAX = "<METRIC".length;
/** Sentinel result for an element that differs from the expected element. */
const MISMATCH = -3;
/**
 * Reads a HOST element into a frame. The element is first compared byte by byte with the host at the same position in
 * the previous document. It is parsed only if it differs, and the new version is then cached.
 *
 * A host is committed once "</HOST>" has been read. If it turns out to be malformed before that, its values are
 * removed, whereas a single malformed metric is just skipped (see metric-reader.ts). A known host that is malformed
 * still counts as seen, because its tag was valid and it must not appear to be down.
 */
export class HostReader {
  /** Describes the error after read() has returned MALFORMED. */
  error = "";
  /** The host whose element was last read, whether or not it was valid; undefined if unknown. */
  host: HostCache | undefined;
  /** Whether the host has already appeared in this document, in which case this element replaces the earlier one. */
  isDuplicate = false;

  readonly #tag: TagScanner;
  readonly #metrics: MetricReader;
  readonly #number = new NumberScanner();
  #errors: ErrorList;
  #document: XmlDocument = EMPTY_DOCUMENT;
  #documentNumber = 0;

  // State of the current host.
  #reportedS = 0;
  #tnS = 0;
  #selfClosing = false;
  /** Whether the tag matches the cached tag. */
  #isExpected = false;
  /** Position of the HOST tag; undefined if the tag has a nonstandard layout and cannot be cached. */
  #tagSpan: ElementSpan | undefined;

  constructor(limits: ReaderLimits, errors: ErrorList) {
    this.#tag = new TagScanner(limits.attributeBytesMax);
    this.#errors = errors;
    this.#metrics = new MetricReader(limits, errors);
  }

  begin(document: XmlDocument, documentNumber: number, errors: ErrorList): void {
    this.#document = document;
    this.#documentNumber = documentNumber;
    this.#errors = errors;
    this.#metrics.begin(document, errors);
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#tag.release();
    this.#metrics.release();
    this.host = undefined;
  }

  /**
   * Reads one host and adds its values to the cluster's frame.
   * @param at position of "<HOST"
   * @param expected the host at this position in the previous document
   * @returns the position after the element, TRUNCATED, or MALFORMED
   */
  read(memory: ClusterCache, expected: HostCache | undefined, at: number, clock: SourceClock): number {
    const { frame } = memory;
    const cells = frame.count;
    const texts = frame.texts.length;
    this.host = undefined;
    let next = this.#matchTag(memory, expected, at);
    if (next === MISMATCH) next = this.#readTag(memory, at);
    const host = this.host as HostCache | undefined;
    if (next < 0 || host === undefined) return next;
    const seenMs = clock.computeLastSeenMs(this.#reportedS, this.#tnS);
    this.isDuplicate = host.seenIn === this.#documentNumber;
    if (this.isDuplicate) {
      // gmond identifies hosts by address, so a host whose address has changed appears twice, in any order.
      const reason = `host ${quoteName(host.name)} appears twice; keeping the most recently seen entry`;
      if (seenMs <= host.seenMs) {
        this.host = undefined;
        return this.#fail(reason);
      }
      this.#errors.add(reason);
    }
    if (this.#selfClosing) this.#metrics.clear();
    else next = this.#readContent(memory, host, next, clock.referenceMs);
    if (next >= 0 && this.#commit(memory, host, cells, seenMs)) return next;
    frame.count = cells;
    frame.texts.length = texts;
    if (next === TRUNCATED) return TRUNCATED;
    const knownRow = memory.index.findRow(host.name);
    if (knownRow !== NONE && seenMs > 0) frame.markSeen(knownRow, seenMs);
    return MALFORMED;
  }

  #matchTag(memory: ClusterCache, expected: HostCache | undefined, at: number): number {
    const stored = expected?.tag;
    if (stored === undefined) return MISMATCH;
    const { bytes, view } = this.#document;
    const store = memory.store.view;
    const number = this.#number;
    const middleAt = stored.at + stored.prefixLength;
    if (!areBytesEqual(view, at, store, stored.at, stored.prefixLength)) return MISMATCH;
    if (!number.scanCount(bytes, at + stored.prefixLength)) return MISMATCH;
    const reportedS = number.value;
    if (!areBytesEqual(view, number.end, store, middleAt, stored.middleLength)) return MISMATCH;
    if (!number.scanCount(bytes, number.end + stored.middleLength)) return MISMATCH;
    if (!areBytesEqual(view, number.end, store, middleAt + stored.middleLength, stored.suffixLength)) return MISMATCH;
    this.#reportedS = reportedS;
    this.#tnS = number.value;
    this.#selfClosing = false;
    this.#isExpected = true;
    this.host = expected;
    return number.end + stored.suffixLength;
  }

  #readTag(memory: ClusterCache, at: number): number {
    const tag = this.#tag;
    const { bytes } = this.#document;
    const tagEnd = tag.scan(bytes, at + OPENING_TAG.length);
    if (tagEnd === TRUNCATED) return TRUNCATED;
    // A tag that is malformed after the name still identifies the host.
    const name = tag.text("NAME", "");
    const reason =
      tagEnd === MALFORMED ? tag.error : tag.has("NAME") ? findNameProblem(name) : "missing NAME attribute";
    if (reason !== undefined) return this.#fail(`host ${quoteName(name)}: ${reason}`);
    const next = skipSpace(bytes, tagEnd);
    const facts: HostFacts = {
      name,
      ip: tag.text("IP", ""),
      tags: tag.text("TAGS", ""),
      location: tag.text("LOCATION", UNSPECIFIED),
      tmaxS: tag.seconds("TMAX"),
      dmaxS: tag.seconds("DMAX"),
      startedS: tag.seconds("GMOND_STARTED"),
    };
    this.#reportedS = tag.seconds("REPORTED");
    // TN is negative if the clock was set back.
    this.#tnS = tag.has("TN") ? Math.max(0, tag.integer("TN", 0)) || 0 : -1;
    this.#selfClosing = tag.selfClosing;
    this.#isExpected = false;
    this.#tagSpan = tag.selfClosing ? undefined : tag.getSpan(at, next, "REPORTED", "TN");
    this.host = this.#getHostCache(memory, facts);
    return next;
  }

  #getHostCache(memory: ClusterCache, facts: HostFacts): HostCache {
    const existing = memory.hosts.get(facts.name);
    if (existing === undefined) {
      const host = new HostCache(facts);
      host.templates = memory.lastTemplates;
      return host;
    }
    if (!isSameHostFacts(existing.facts, facts)) {
      existing.facts = facts;
      // The host's facts must be updated in the index, and the cached tag is outdated.
      existing.indexedFacts = undefined;
      existing.tag = undefined;
    }
    return existing;
  }

  /** Reads the metrics and the end tag. Returns the position after "</HOST>", TRUNCATED, or MALFORMED. */
  #readContent(memory: ClusterCache, host: HostCache, start: number, referenceMs: number): number {
    const next = this.#metrics.read(memory, host, start, referenceMs);
    if (next === MALFORMED) return this.#failHost(host, this.#metrics.error);
    return next === TRUNCATED ? TRUNCATED : this.#readEnd(host, next);
  }

  #readEnd(host: HostCache, at: number): number {
    const { bytes } = this.#document;
    if (isTagAt(bytes, at, CLOSING_TAG)) {
      const next = this.#tag.scan(bytes, at + CLOSING_TAG.length);
      return next === MALFORMED ? this.#failHost(host, "malformed end tag") : next;
    }
    // An incomplete document may end in the middle of a tag.
    if (bytes.length - at <= TAG_LENGTH_MAX) return TRUNCATED;
    return this.#failHost(
      host,
      bytes[at] === LESS_THAN ? "unclosed HOST element" : "unexpected text inside a HOST element",
    );
  }

  /** Adds a complete host: finds its row, updates its metadata, and records when it was seen. */
  #commit(memory: ClusterCache, host: HostCache, firstCell: number, seenMs: number): boolean {
    const { index, frame } = memory;
    host.templates = this.#metrics.templates;
    // If the facts object differs, either the row was freed or another source has updated the host.
    const isIndexCurrent = host.indexedFacts !== undefined && index.host(host.row) === host.indexedFacts;
    if (!isIndexCurrent) {
      const row = index.row(host.name, frame.source);
      if (row === NONE) {
        this.#failHost(host, "the cluster has too many hosts");
        return false;
      }
      index.setHostFacts(row, host.facts);
      host.indexedFacts = index.host(row);
      host.row = row;
      frame.rows.fill(row, firstCell, frame.count);
      for (const { column, meta } of host.templates) index.setMetricMeta(row, column, meta);
      memory.hosts.set(host.name, host);
    }
    for (const { column, meta } of this.#metrics.newMetas) index.setMetricMeta(host.row, column, meta);
    this.#storeTag(memory, host);
    host.seenIn = this.#documentNumber;
    host.seenMs = seenMs;
    memory.lastTemplates = host.templates;
    if (seenMs > 0) frame.markSeen(host.row, seenMs);
    return true;
  }

  #storeTag(memory: ClusterCache, host: HostCache): void {
    if (this.#isExpected) return;
    const span = this.#tagSpan;
    const same = span !== undefined && host.tag !== undefined && memory.matches(this.#document, span, host.tag);
    if (!same) host.tag = span === undefined ? undefined : memory.storeParts(this.#document, span);
  }

  #failHost(host: HostCache, reason: string): number {
    return this.#fail(`host ${quoteName(host.name)}: ${reason}`);
  }

  #fail(reason: string): number {
    this.error = reason;
    return MALFORMED;
  }
}
