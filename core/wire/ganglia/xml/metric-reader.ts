import { NONE } from "../../../model/hosts/cluster-index.js";
import { getValueKind, type MetricMeta } from "../../../model/hosts/metric.js";
import { quoteName } from "../../../model/hosts/names.js";
import { equalsText } from "../text.js";
import {
  areBytesEqual,
  EMPTY_DOCUMENT,
  findPlainTextEnd,
  isTagAt,
  LESS_THAN,
  MALFORMED,
  skipSpace,
  TRUNCATED,
  type XmlDocument,
} from "./characters.js";
import type { ClusterCache, HostCache, MetricTemplate } from "./cluster-cache.js";
import type { ErrorList } from "./error-list.js";
import type { ReaderLimits } from "./limits.js";
import { MetricScanner } from "./metric-scanner.js";
import { NumberScanner } from "./number-scan.js";
import { decodeValue } from "./value-text.js";

const METRIC = "<METRIC";
const HOST_END = "</HOST";
/** Tags that mark a host boundary: any metric that follows belongs to another host. */
const HOST_BOUNDARIES = ["<HOST", "</CLUSTER", "<CLUSTER", "</GRID", "<GRID", "</GANGLIA_XML"];

/**
 * Maximum number of templates to try per metric name, newest first. A name has many templates if its metadata differs
 * between hosts.
 */
const CANDIDATES_MAX = 8;

/** Metadata that the index may not have for this host yet. */
export interface NewMeta {
  readonly column: number;
  readonly meta: MetricMeta;
}

/**
 * Reads the METRIC elements of a host into a frame. Each element is first compared with the metric at the same position
 * in the previous document, then with other hosts' metrics of the same name. It is parsed and cached only if none of
 * them matches.
 *
 * After a malformed metric, reading resumes at the host's next metric. gmond truncates the line if a value reaches
 * about 900 bytes, so without this recovery anyone who can run gmetric could hide an entire host.
 */
export class MetricReader {
  /** Describes the error after read() has returned MALFORMED. */
  error = "";
  /** The templates of the host's metrics, in order, for comparison with the next document. */
  templates: readonly MetricTemplate[] = [];
  readonly newMetas: NewMeta[] = [];

  readonly #limits: ReaderLimits;
  readonly #scanner: MetricScanner;
  readonly #number = new NumberScanner();
  #document: XmlDocument = EMPTY_DOCUMENT;
  #errors: ErrorList;

  // State of the current host.
  #texts: string[] = [];
  #textsRead = 0;
  #row = NONE;
  #referenceMs = 0;
  /** The position after the last metric. */
  #metricEnd = 0;

  constructor(limits: ReaderLimits, errors: ErrorList) {
    this.#limits = limits;
    this.#errors = errors;
    this.#scanner = new MetricScanner(limits);
  }

  begin(document: XmlDocument, errors: ErrorList): void {
    this.#document = document;
    this.#errors = errors;
  }

  release(): void {
    this.#document = EMPTY_DOCUMENT;
    this.#scanner.release();
  }

  /** Resets the state. Call this before reading a host's metrics, or if the host has no metrics. */
  clear(): void {
    this.templates = [];
    this.newMetas.length = 0;
  }

  /**
   * Reads the metrics of one host. Cells are assigned the host's cached row; the caller corrects it if the row is not
   * known yet.
   * @param start the first position inside the HOST element
   * @param referenceMs the reference time for ages
   * @returns the position of the first element that is not a METRIC, or TRUNCATED or MALFORMED
   */
  read(memory: ClusterCache, host: HostCache, start: number, referenceMs: number): number {
    this.clear();
    this.#texts = host.texts;
    this.#textsRead = 0;
    this.#row = host.row;
    this.#referenceMs = referenceMs;
    const { bytes } = this.#document;
    const expected = host.templates;
    // The new order of the templates, set only once an unexpected metric has appeared.
    let newOrder: MetricTemplate[] | undefined;
    let position = 0;
    let at = start;
    for (let count = 1; ; count++) {
      const template = expected[position];
      if (template !== undefined && this.#match(memory, template, at)) {
        at = this.#metricEnd;
        position++;
        newOrder?.push(template);
        continue;
      }
      at = skipSpace(bytes, at);
      if (!isTagAt(bytes, at, METRIC)) break;
      if (count > this.#limits.metricsPerHostMax) {
        this.error = `more than ${this.#limits.metricsPerHostMax} metrics`;
        return MALFORMED;
      }
      newOrder ??= expected.slice(0, position);
      const result = this.#readUnexpected(memory, host, at);
      if (typeof result === "number") {
        const next = result === MALFORMED ? findMetricOrEnd(bytes, at + METRIC.length) : TRUNCATED;
        if (next < 0) return result;
        this.#reject(host, this.error);
        at = next;
        continue;
      }
      at = this.#metricEnd;
      if (result === undefined) continue;
      newOrder.push(result);
      position = resynchronize(expected, result, position);
    }
    if (position < expected.length) newOrder ??= expected.slice(0, position);
    this.templates = newOrder === undefined ? expected : reuseIfEqual(newOrder, memory.lastTemplates);
    return at;
  }

  /** Compares the element with a template and adds its value if it matches. Returns true on a match. */
  #match(memory: ClusterCache, template: MetricTemplate, at: number): boolean {
    const { bytes, view } = this.#document;
    const store = memory.store.view;
    const number = this.#number;
    if (!areBytesEqual(view, at, store, template.at, template.prefixLength)) return false;
    const valueAt = at + template.prefixLength;
    const middleAt = template.at + template.prefixLength;
    let end: number;
    if (template.isText) {
      end = findPlainTextEnd(bytes, valueAt, this.#limits.attributeBytesMax);
      if (end < 0) return false;
    } else {
      if (!number.scan(bytes, valueAt) && !number.scanSlowPath(bytes, valueAt)) return false;
      end = number.end;
    }
    const value = number.value;
    const decimals = number.decimals;
    if (!areBytesEqual(view, end, store, middleAt, template.middleLength)) return false;
    if (!number.scanCount(bytes, end + template.middleLength)) return false;
    if (!areBytesEqual(view, number.end, store, middleAt + template.middleLength, template.suffixLength)) return false;
    this.#metricEnd = number.end + template.suffixLength;
    const timeMs = this.#referenceMs - number.value * 1_000;
    if (template.isText) this.#pushText(memory, template, valueAt, end, timeMs);
    else if (timeMs > 0) memory.frame.pushNumber(this.#row, template.column, value, timeMs, decimals);
    return true;
  }

  /** Adds a text value, reusing the same string object as long as the text does not change. */
  #pushText(memory: ClusterCache, template: MetricTemplate, start: number, end: number, timeMs: number): void {
    const { bytes } = this.#document;
    const position = this.#textsRead++;
    let text = this.#texts[position];
    if (text === undefined || !equalsText(bytes, start, end, text)) {
      text = equalsText(bytes, start, end, template.lastText) ? template.lastText : decodeValue(bytes, start, end);
      this.#texts[position] = text;
    }
    template.lastText = text;
    if (timeMs > 0) memory.frame.pushText(this.#row, template.column, text, timeMs);
  }

  /** Reads an unexpected metric. Returns its template (undefined if it has none), or TRUNCATED or MALFORMED. */
  #readUnexpected(memory: ClusterCache, host: HostCache, at: number): MetricTemplate | undefined | number {
    const matched = this.#matchCandidates(memory, at);
    if (matched !== undefined) return matched;
    this.#metricEnd = this.#scanner.scan(this.#document.bytes, at);
    if (this.#metricEnd === MALFORMED) this.error = this.#scanner.error;
    return this.#metricEnd < 0 ? this.#metricEnd : this.#addScanned(memory, host);
  }

  /** Tries the templates of other hosts. If one matches, adds the value and returns that template. */
  #matchCandidates(memory: ClusterCache, at: number): MetricTemplate | undefined {
    const candidates = memory.findCandidates(this.#document.bytes, at);
    if (candidates === undefined) return undefined;
    for (let i = candidates.length - 1; i >= Math.max(0, candidates.length - CANDIDATES_MAX); i--) {
      const candidate = candidates[i] as MetricTemplate;
      if (!this.#match(memory, candidate, at)) continue;
      this.newMetas.push(candidate);
      return candidate;
    }
    return undefined;
  }

  /**
   * Adds the metric that was just scanned.
   * @returns its template, or undefined if the metric was rejected or cannot be used as a template
   */
  #addScanned(memory: ClusterCache, host: HostCache): MetricTemplate | undefined {
    const { meta, isText: asText, text, value, decimals, tnS } = this.#scanner;
    if (meta === undefined) return this.#reject(host, this.#scanner.rejection);
    const column = memory.index.column(meta.name, getValueKind(meta.type), memory.frame.source, host.name);
    if (column === NONE) return this.#reject(host, `metric ${quoteName(meta.name)}: the cluster has too many metrics`);
    const timeMs = this.#referenceMs - tnS * 1_000;
    if (asText) this.#texts[this.#textsRead++] = text;
    if (timeMs > 0 && asText) memory.frame.pushText(this.#row, column, text, timeMs);
    if (timeMs > 0 && !asText) memory.frame.pushNumber(this.#row, column, value, timeMs, decimals);
    const template = this.#cacheTemplate(memory, column, meta);
    this.newMetas.push(template ?? { column, meta });
    return template;
  }

  #cacheTemplate(memory: ClusterCache, column: number, meta: MetricMeta): MetricTemplate | undefined {
    const { span, text } = this.#scanner;
    // At the end of an incomplete document, the whitespace after the element may be missing.
    if (span === undefined || span.end >= this.#document.bytes.length) return undefined;
    const template = memory.getOrCreateTemplate(this.#document, span, column, meta);
    if (template !== undefined) template.lastText = text;
    return template;
  }

  #reject(host: HostCache, reason: string): undefined {
    this.#errors.add(`host ${quoteName(host.name)}: ${reason}`);
    return undefined;
  }
}

/**
 * Returns the position of the next metric or the host's closing tag after a malformed metric. Returns MALFORMED if a
 * host boundary or the end of the document comes first.
 */
function findMetricOrEnd(bytes: Uint8Array, at: number): number {
  for (let next = bytes.indexOf(LESS_THAN, at); next >= 0; next = bytes.indexOf(LESS_THAN, next + 1)) {
    if (isTagAt(bytes, next, METRIC) || isTagAt(bytes, next, HOST_END)) return next;
    if (HOST_BOUNDARIES.some((word) => isTagAt(bytes, next, word))) return MALFORMED;
  }
  return MALFORMED;
}

/**
 * How far to search ahead in the expected metric list after a mismatch. If more consecutive metrics are missing, the
 * host's remaining metrics are looked up individually.
 */
const LOOKAHEAD_MAX = 64;

/**
 * Searches the next few expected templates for `template`. Returns the index after the match, or `position` if there is
 * no match.
 */
function resynchronize(expected: readonly MetricTemplate[], template: MetricTemplate, position: number): number {
  const end = Math.min(expected.length, position + LOOKAHEAD_MAX);
  for (let at = position; at < end; at++) {
    if (expected[at] === template) return at + 1;
  }
  return position;
}

/** Returns `others` if the two lists are equal, so that hosts can share one array; otherwise returns `list`. */
function reuseIfEqual(list: readonly MetricTemplate[], others: readonly MetricTemplate[]): readonly MetricTemplate[] {
  const same = list.length === others.length && list.every((template, position) => template === others[position]);
  return same ? others : list;
}
