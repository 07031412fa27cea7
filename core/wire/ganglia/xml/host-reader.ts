/**
 * Reads a HOST element into a frame. It is first compared byte by byte with the host at this place in the previous
 * document. Only if it differs, it is parsed, and the difference is remembered.
 *
 * A host is used when "</HOST>" has been read. If it is malformed before that, its values are removed; a single malformed
 * metric is only skipped (see metric-reader.ts). A malformed but known host still counts as seen, because its tag was
 * valid, and it must not look dead.
 */
import { NONE } from "../../../model/hosts/cluster-index.js";
import { type HostFacts, sameHostFacts, UNSPECIFIED } from "../../../model/hosts/host.js";
import { nameFault, quoteName } from "../../../model/hosts/names.js";
import { CUT, EMPTY_DOCUMENT, FAULT, isTagAt, LESS, sameBytes, skipSpace, type XmlDocument } from "./characters.js";
import { type ClusterMemory, type ElementPlace, HostMemory } from "./cluster-memory.js";
import type { FaultList } from "./error-list.js";
import type { ReaderLimits } from "./limits.js";
import { MetricReader } from "./metric-reader.js";
import { NumberScan } from "./number-scan.js";
import type { SourceClock } from "./source-clock.js";
import { TagScanner } from "./tag-scanner.js";

const OPENING = "<HOST";
const CLOSING = "</HOST";
/** Length of the longest tag that may follow. */
const LONGEST = "<METRIC".length;
/** The element is not the expected one. */
const MISS = -3;
export class HostReader {
  /** Describes the error after read() has returned FAULT. */
  fault = "";
  /** The host whose element was read, valid or not; undefined if unknown. */
  host: HostMemory | undefined;
  /** The host has already appeared in this document, and replaces the earlier element. */
  again = false;

  readonly #tag: TagScanner;
  readonly #metrics: MetricReader;
  readonly #number = new NumberScan();
  #faults: FaultList;
  #document: XmlDocument = EMPTY_DOCUMENT;
  #documentNumber = 0;

  // State of the current host.
  #reportedS = 0;
  #tnS = 0;
  #selfClosing = false;
  /** Whether the tag is the remembered one. */
  #isExpected = false;
  /** Position of the tag; undefined if it has an unusual form and cannot be compared next time. */
  #tagPlace: ElementPlace | undefined;

  constructor(limits: ReaderLimits, faults: FaultList) {
    this.#tag = new TagScanner(limits.attributeBytesMax);
    this.#faults = faults;
    this.#metrics = new MetricReader(limits, faults);
  }

  begin(document: XmlDocument, documentNumber: number, faults: FaultList): void {
    this.#document = document;
    this.#documentNumber = documentNumber;
    this.#faults = faults;
    this.#metrics.begin(document, faults);
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#tag.release();
    this.#metrics.release();
    this.host = undefined;
  }

  /**
   * @param at position of "<HOST"
   * @param expected the host at this place in the previous document
   * @returns the position after the element, or CUT, or FAULT
   */
  read(memory: ClusterMemory, expected: HostMemory | undefined, at: number, clock: SourceClock): number {
    const { frame } = memory;
    const cells = frame.count;
    const texts = frame.texts.length;
    this.host = undefined;
    let next = this.#expectTag(memory, expected, at);
    if (next === MISS) next = this.#readTag(memory, at);
    const host = this.host as HostMemory | undefined;
    if (next < 0 || host === undefined) return next;
    const seenMs = clock.seenMs(this.#reportedS, this.#tnS);
    this.again = host.seenIn === this.#documentNumber;
    if (this.again) {
      // gmond identifies hosts by address, so a host whose address has changed appears twice, in any order.
      const reason = `host ${quoteName(host.name)} appears twice, the one seen last is kept`;
      if (seenMs <= host.seenMs) {
        this.host = undefined;
        return this.#fail(reason);
      }
      this.#faults.add(reason);
    }
    if (this.#selfClosing) this.#metrics.clear();
    else next = this.#readContent(memory, host, next, clock.referenceMs);
    if (next >= 0 && this.#commit(memory, host, cells, seenMs)) return next;
    frame.count = cells;
    frame.texts.length = texts;
    if (next === CUT) return CUT;
    const knownRow = memory.index.findRow(host.name);
    if (knownRow !== NONE && seenMs > 0) frame.seen(knownRow, seenMs);
    return FAULT;
  }

  #expectTag(memory: ClusterMemory, expected: HostMemory | undefined, at: number): number {
    const kept = expected?.tag;
    if (kept === undefined) return MISS;
    const { bytes, view } = this.#document;
    const store = memory.store.view;
    const number = this.#number;
    const middleAt = kept.at + kept.prefixLength;
    if (!sameBytes(view, at, store, kept.at, kept.prefixLength)) return MISS;
    if (!number.scanCount(bytes, at + kept.prefixLength)) return MISS;
    const reportedS = number.value;
    if (!sameBytes(view, number.end, store, middleAt, kept.middleLength)) return MISS;
    if (!number.scanCount(bytes, number.end + kept.middleLength)) return MISS;
    if (!sameBytes(view, number.end, store, middleAt + kept.middleLength, kept.suffixLength)) return MISS;
    this.#reportedS = reportedS;
    this.#tnS = number.value;
    this.#selfClosing = false;
    this.#isExpected = true;
    this.host = expected;
    return number.end + kept.suffixLength;
  }

  #readTag(memory: ClusterMemory, at: number): number {
    const tag = this.#tag;
    const { bytes } = this.#document;
    const behind = tag.scan(bytes, at + OPENING.length);
    if (behind === CUT) return CUT;
    // A tag that is malformed after the name still identifies the host.
    const name = tag.text("NAME", "");
    const reason = behind === FAULT ? tag.fault : tag.has("NAME") ? nameFault(name) : "there is no NAME";
    if (reason !== undefined) return this.#fail(`host ${quoteName(name)}: ${reason}`);
    const next = skipSpace(bytes, behind);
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
    this.#tagPlace = tag.selfClosing ? undefined : tag.place(at, next, "REPORTED", "TN");
    this.host = this.#remembered(memory, facts);
    return next;
  }

  #remembered(memory: ClusterMemory, facts: HostFacts): HostMemory {
    const known = memory.hosts.get(facts.name);
    if (known === undefined) {
      const host = new HostMemory(facts);
      host.templates = memory.lastTemplates;
      return host;
    }
    if (!sameHostFacts(known.facts, facts)) {
      known.facts = facts;
      // The host must be described again, and the remembered tag is outdated.
      known.known = undefined;
      known.tag = undefined;
    }
    return known;
  }

  /** @returns the position after "</HOST>", or CUT, or FAULT */
  #readContent(memory: ClusterMemory, host: HostMemory, start: number, referenceMs: number): number {
    const next = this.#metrics.read(memory, host, start, referenceMs);
    if (next === FAULT) return this.#failHost(host, this.#metrics.fault);
    return next === CUT ? CUT : this.#readEnd(host, next);
  }

  #readEnd(host: HostMemory, at: number): number {
    const { bytes } = this.#document;
    if (isTagAt(bytes, at, CLOSING)) {
      const next = this.#tag.scan(bytes, at + CLOSING.length);
      return next === FAULT ? this.#failHost(host, "a broken end tag") : next;
    }
    // An incomplete document may end within a tag.
    if (bytes.length - at <= LONGEST) return CUT;
    return this.#failHost(host, bytes[at] === LESS ? "it is not closed" : "text between the tags of a host");
  }

  /** Adds a complete host: finds its row, updates its metadata, and records when it was seen. */
  #commit(memory: ClusterMemory, host: HostMemory, firstCell: number, seenMs: number): boolean {
    const { index, frame } = memory;
    host.templates = this.#metrics.templates;
    // If the record differs, the row was released, or another source has described the host.
    const described = host.known !== undefined && index.host(host.row) === host.known;
    if (!described) {
      const row = index.row(host.name, frame.source);
      if (row === NONE) {
        this.#failHost(host, "the cluster has too many hosts");
        return false;
      }
      index.describeHost(row, host.facts);
      host.known = index.host(row);
      host.row = row;
      frame.rows.fill(row, firstCell, frame.count);
      for (const { column, meta } of host.templates) index.describeMetric(row, column, meta);
      memory.hosts.set(host.name, host);
    }
    for (const { column, meta } of this.#metrics.newMetas) index.describeMetric(host.row, column, meta);
    this.#keepTag(memory, host);
    host.seenIn = this.#documentNumber;
    host.seenMs = seenMs;
    memory.lastTemplates = host.templates;
    if (seenMs > 0) frame.seen(host.row, seenMs);
    return true;
  }

  #keepTag(memory: ClusterMemory, host: HostMemory): void {
    if (this.#isExpected) return;
    const place = this.#tagPlace;
    const same = place !== undefined && host.tag !== undefined && memory.isSame(this.#document, place, host.tag);
    if (!same) host.tag = place === undefined ? undefined : memory.keep(this.#document, place);
  }

  #failHost(host: HostMemory, reason: string): number {
    return this.#fail(`host ${quoteName(host.name)}: ${reason}`);
  }

  #fail(reason: string): number {
    this.fault = reason;
    return FAULT;
  }
}
