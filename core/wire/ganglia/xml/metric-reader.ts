/**
 * Reads the METRIC elements of a host into a frame. Each is first compared with the metric at this place in the previous
 * document, then with those that other hosts have under this name. Only otherwise it is parsed and remembered.
 *
 * A malformed metric is skipped up to the next one of its host: gmond truncates the line of any value with about 900 bytes,
 * and otherwise anyone who can run gmetric could hide a whole host with one.
 */
import { NONE } from "../../../model/hosts/cluster-index.js";
import { kindOf, type MetricMeta } from "../../../model/hosts/metric.js";
import { quoteName } from "../../../model/hosts/names.js";
import { isText } from "../text.js";
import {
  CUT,
  EMPTY_DOCUMENT,
  endOfPlainText,
  FAULT,
  isTagAt,
  LESS,
  sameBytes,
  skipSpace,
  type XmlDocument,
} from "./characters.js";
import type { ClusterMemory, HostMemory, MetricTemplate } from "./cluster-memory.js";
import type { FaultList } from "./error-list.js";
import type { ReaderLimits } from "./limits.js";
import { MetricScanner } from "./metric-scanner.js";
import { NumberScan } from "./number-scan.js";
import { decodeValue } from "./value-text.js";

const METRIC = "<METRIC";
const HOST_END = "</HOST";
/** After these tags, a metric belongs to another host. */
const OTHERS = ["<HOST", "</CLUSTER", "<CLUSTER", "</GRID", "<GRID", "</GANGLIA_XML"];

/** If the metadata of a name differ between hosts, there are many templates. Only the newest are tried. */
const CANDIDATES_MAX = 8;

/** Metadata that the index may not have for this host yet. */
export interface NewMeta {
  readonly column: number;
  readonly meta: MetricMeta;
}

export class MetricReader {
  /** Describes the error after read() has returned FAULT. */
  fault = "";
  /** The host's metrics, in order, to compare with next time. */
  templates: readonly MetricTemplate[] = [];
  readonly newMetas: NewMeta[] = [];

  readonly #limits: ReaderLimits;
  readonly #scanner: MetricScanner;
  readonly #number = new NumberScan();
  #document: XmlDocument = EMPTY_DOCUMENT;
  #faults: FaultList;

  // State of the current host.
  #texts: string[] = [];
  #textsRead = 0;
  #row = NONE;
  #referenceMs = 0;
  /** The position after the last metric. */
  #behind = 0;

  constructor(limits: ReaderLimits, faults: FaultList) {
    this.#limits = limits;
    this.#faults = faults;
    this.#scanner = new MetricScanner(limits);
  }

  begin(document: XmlDocument, faults: FaultList): void {
    this.#document = document;
    this.#faults = faults;
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#scanner.release();
  }

  /** Call before the metrics of a host, or if it has none. */
  clear(): void {
    this.templates = [];
    this.newMetas.length = 0;
  }

  /**
   * Cells get the remembered row of the host. The caller corrects it if the row is not known yet.
   *
   * @param start first position within the host
   * @param referenceMs the time to which ages are relative
   * @returns the position of the first element that is not a METRIC, or CUT, or FAULT
   */
  read(memory: ClusterMemory, host: HostMemory, start: number, referenceMs: number): number {
    this.clear();
    this.#texts = host.texts;
    this.#textsRead = 0;
    this.#row = host.row;
    this.#referenceMs = referenceMs;
    const { bytes } = this.#document;
    const expected = host.templates;
    // Set only if an unexpected metric appeared: the new order.
    let changed: MetricTemplate[] | undefined;
    let place = 0;
    let at = start;
    for (let count = 1; ; count++) {
      const template = expected[place];
      if (template !== undefined && this.#expect(memory, template, at)) {
        at = this.#behind;
        place++;
        changed?.push(template);
        continue;
      }
      at = skipSpace(bytes, at);
      if (!isTagAt(bytes, at, METRIC)) break;
      if (count > this.#limits.metricsPerHostMax) {
        this.fault = `more than ${this.#limits.metricsPerHostMax} metrics`;
        return FAULT;
      }
      changed ??= expected.slice(0, place);
      const result = this.#readOther(memory, host, at);
      if (typeof result === "number") {
        const next = result === FAULT ? findMetricOrEnd(bytes, at + METRIC.length) : CUT;
        if (next < 0) return result;
        this.#reject(host, this.fault);
        at = next;
        continue;
      }
      at = this.#behind;
      if (result === undefined) continue;
      changed.push(result);
      place = behindNear(expected, result, place);
    }
    if (place < expected.length) changed ??= expected.slice(0, place);
    this.templates = changed === undefined ? expected : shared(changed, memory.lastTemplates);
    return at;
  }

  /** @returns whether it is this metric, whose value was then added */
  #expect(memory: ClusterMemory, template: MetricTemplate, at: number): boolean {
    const { bytes, view } = this.#document;
    const store = memory.store.view;
    const number = this.#number;
    if (!sameBytes(view, at, store, template.at, template.prefixLength)) return false;
    const valueAt = at + template.prefixLength;
    const middleAt = template.at + template.prefixLength;
    let end: number;
    if (template.isText) {
      end = endOfPlainText(bytes, valueAt, this.#limits.attributeBytesMax);
      if (end < 0) return false;
    } else {
      if (!number.scan(bytes, valueAt) && !number.scanOther(bytes, valueAt)) return false;
      end = number.end;
    }
    const value = number.value;
    const decimals = number.decimals;
    if (!sameBytes(view, end, store, middleAt, template.middleLength)) return false;
    if (!number.scanCount(bytes, end + template.middleLength)) return false;
    if (!sameBytes(view, number.end, store, middleAt + template.middleLength, template.suffixLength)) return false;
    this.#behind = number.end + template.suffixLength;
    const timeMs = this.#referenceMs - number.value * 1_000;
    if (template.isText) this.#pushText(memory, template, valueAt, end, timeMs);
    else if (timeMs > 0) memory.frame.pushNumber(this.#row, template.column, value, timeMs, decimals);
    return true;
  }

  /** Uses the same string object as long as the text does not change. */
  #pushText(memory: ClusterMemory, template: MetricTemplate, start: number, end: number, timeMs: number): void {
    const { bytes } = this.#document;
    const place = this.#textsRead++;
    let text = this.#texts[place];
    if (text === undefined || !isText(bytes, start, end, text)) {
      text = isText(bytes, start, end, template.lastText) ? template.lastText : decodeValue(bytes, start, end);
      this.#texts[place] = text;
    }
    template.lastText = text;
    if (timeMs > 0) memory.frame.pushText(this.#row, template.column, text, timeMs);
  }

  /** @returns its template; undefined if it has none; or CUT, or FAULT */
  #readOther(memory: ClusterMemory, host: HostMemory, at: number): MetricTemplate | undefined | number {
    const known = this.#recognise(memory, at);
    if (known !== undefined) return known;
    this.#behind = this.#scanner.scan(this.#document.bytes, at);
    if (this.#behind === FAULT) this.fault = this.#scanner.fault;
    return this.#behind < 0 ? this.#behind : this.#take(memory, host);
  }

  /** @returns the matching template of another host, if there is one; the value was then added */
  #recognise(memory: ClusterMemory, at: number): MetricTemplate | undefined {
    const candidates = memory.candidates(this.#document.bytes, at);
    if (candidates === undefined) return undefined;
    for (let i = candidates.length - 1; i >= Math.max(0, candidates.length - CANDIDATES_MAX); i--) {
      const candidate = candidates[i] as MetricTemplate;
      if (!this.#expect(memory, candidate, at)) continue;
      this.newMetas.push(candidate);
      return candidate;
    }
    return undefined;
  }

  /**
   * Adds the metric just scanned.
   * @returns its template; undefined if it was rejected, or cannot be compared next time
   */
  #take(memory: ClusterMemory, host: HostMemory): MetricTemplate | undefined {
    const { meta, isText: asText, text, value, decimals, tnS } = this.#scanner;
    if (meta === undefined) return this.#reject(host, this.#scanner.rejection);
    const column = memory.index.column(meta.name, kindOf(meta.type), memory.frame.source);
    if (column === NONE) return this.#reject(host, `metric ${quoteName(meta.name)}: the cluster has too many metrics`);
    const timeMs = this.#referenceMs - tnS * 1_000;
    if (asText) this.#texts[this.#textsRead++] = text;
    if (timeMs > 0 && asText) memory.frame.pushText(this.#row, column, text, timeMs);
    if (timeMs > 0 && !asText) memory.frame.pushNumber(this.#row, column, value, timeMs, decimals);
    const template = this.#learn(memory, column, meta);
    this.newMetas.push(template ?? { column, meta });
    return template;
  }

  #learn(memory: ClusterMemory, column: number, meta: MetricMeta): MetricTemplate | undefined {
    const { place, text } = this.#scanner;
    // At the end of an incomplete document, the white space after the element may be missing.
    if (place === undefined || place.end >= this.#document.bytes.length) return undefined;
    const template = memory.learn(this.#document, place, column, meta);
    if (template !== undefined) template.lastText = text;
    return template;
  }

  #reject(host: HostMemory, reason: string): undefined {
    this.#faults.add(`host ${quoteName(host.name)}: ${reason}`);
    return undefined;
  }
}

/** @returns where the host continues or ends after a malformed metric; FAULT if another tag, or none, follows */
function findMetricOrEnd(bytes: Uint8Array, at: number): number {
  for (let next = bytes.indexOf(LESS, at); next >= 0; next = bytes.indexOf(LESS, next + 1)) {
    if (isTagAt(bytes, next, METRIC) || isTagAt(bytes, next, HOST_END)) return next;
    if (OTHERS.some((word) => isTagAt(bytes, next, word))) return FAULT;
  }
  return FAULT;
}

/** How many consecutive metrics may be missing before the rest of the host is looked up individually. */
const AHEAD_MAX = 64;

/** @returns the index after this template if it is among the next ones, otherwise the current index */
function behindNear(expected: readonly MetricTemplate[], template: MetricTemplate, place: number): number {
  const end = Math.min(expected.length, place + AHEAD_MAX);
  for (let at = place; at < end; at++) {
    if (expected[at] === template) return at + 1;
  }
  return place;
}

/** Returns the shared list if both are equal. */
function shared(list: readonly MetricTemplate[], others: readonly MetricTemplate[]): readonly MetricTemplate[] {
  const same = list.length === others.length && list.every((template, place) => template === others[place]);
  return same ? others : list;
}
