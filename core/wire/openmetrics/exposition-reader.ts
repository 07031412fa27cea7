import type { LabelPair } from "../../model/hosts/column-name.js";
import { quoteName } from "../../model/hosts/names.js";
import { countDecimals, parseNumber } from "../../model/hosts/number-text.js";
import { decodeText, hash, TextCache } from "../ganglia/text.js";
import { areBytesEqual, ByteStore, HASH, isAt, isSpace, LF } from "../ganglia/xml/characters.js";
import { NumberScanner } from "../ganglia/xml/number-scan.js";
import { type FamilyFacts, parseFamily } from "./family.js";
import { findNameEnd, findValueStart, OPEN_BRACE, parseLabels, parseQuotedMetric } from "./series-text.js";

export interface ExposedSeries extends FamilyFacts {
  /** The metric name as it appears on the sample lines. */
  readonly metric: string;
  readonly labels: readonly LabelPair[];
}

/** Selects the metrics to read, and assigns a numeric ID to each series. */
export interface SeriesRegistry {
  /** Whether samples with this name are wanted. The result is cached, so it must not change. */
  isWanted(metric: string): boolean;
  /**
   * Returns the permanent numeric ID of the series, or a negative number if there is no space. After a negative result,
   * the call is retried the next time the series appears.
   */
  assignNumber(series: ExposedSeries): number;
}

/**
 * Receives one sample.
 * @param value NaN if the sample's value is missing or infinite
 * @param decimals number of decimal places; see number-text.ts
 * @param timeMs epoch ms; NaN if the sample has no timestamp
 */
export type SampleCallback = (series: number, value: number, decimals: number, timeMs: number) => void;

export interface ExpositionOptions {
  readonly isOpenMetrics: boolean;
  /** Maximum number of samples to accept. Reading stops at this limit. */
  readonly samplesMax: number;
}

export interface ExpositionReport {
  /** Number of samples emitted. */
  readonly samples: number;
  /** Number of wanted samples whose series could not be assigned a number. */
  readonly unplaced: number;
  /** Number of lines skipped because they were malformed. */
  readonly malformed: number;
  /** Describes the first malformed line; "" if there is none. */
  readonly error: string;
  /** Whether reading stopped at the sample limit. */
  readonly isCut: boolean;
  /** Whether the response is complete. In OpenMetrics, this requires the end marker. */
  readonly isWhole: boolean;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** The part of a line that precedes the value. */
interface LinePrefix {
  /** Position in the store; NOT_STORED if there was no space. */
  readonly at: number;
  readonly length: number;
  readonly series: number;
  /** The prefix that followed this one in the previous response. */
  next: LinePrefix | undefined;
}

/**
 * Maximum number of cached prefixes, enough for 1,400 hosts with 8 individually labelled GPUs each. Additional prefixes
 * are not cached, which only affects speed.
 */
const PREFIXES_MAX = 300_000;
const PREFIX_BYTES_MAX = 64 * 2 ** 20;
/**
 * Number of responses after which a full prefix cache is cleared and rebuilt. This evicts prefixes that never recur,
 * such as those with job IDs. With a lower value, the reader would rebuild the cache constantly for a cluster that is
 * too large to fit.
 */
const REBUILD_AFTER_RESPONSES = 100_000;
/** Maximum number of prefixes with the same hash. More than a few collisions indicate a hash-flooding attack. */
const COLLISIONS_MAX = 16;
const NAMES_MAX = 10_000;
const NAME_CACHE_SLOTS = 4_096;

const NOT_STORED = -1;
const EXCERPT_BYTES = 100;

const NOT_FINITE = /^[+-]?(?:nan|inf|infinity)$/i;
const END = "# EOF";

/**
 * Parses exporter responses in Prometheus's text format and OpenMetrics 1.0.
 *
 * Similar nodes return the same series in the same order, and only the values differ. The prefix of each line, up to
 * its value, is therefore stored once for all nodes, together with the prefix that followed it. Comparing bytes is
 * usually enough to find the series, without creating strings. Unwanted metrics are skipped by name. The stored
 * prefixes affect only the speed, never the result.
 */
export class ExpositionReader {
  readonly #registry: SeriesRegistry;
  readonly #prefixesMax: number;
  readonly #relearnAfterResponses: number;
  readonly #numberScanner = new NumberScanner();
  readonly #names = new TextCache(NAME_CACHE_SLOTS);
  readonly #wanted = new Map<string, boolean>();
  readonly #store = new ByteStore();
  readonly #prefixes = new Map<number, LinePrefix[]>();
  #prefixCount = 0;
  #isFull = false;
  /** Number of responses since the prefixes were last cleared. */
  #responseCount = 0;
  #first: LinePrefix | undefined;
  /**
   * Position of the latest comment of each kind (such as HELP or TYPE), keyed by the keyword's first byte. The comments
   * provide the metadata when a new series appears.
   */
  readonly #comments = new Map<number, number>();
  #report: Mutable<ExpositionReport> = createReport();

  constructor(
    numbers: SeriesRegistry,
    { prefixesMax = PREFIXES_MAX, relearnAfterResponses = REBUILD_AFTER_RESPONSES } = {},
  ) {
    this.#registry = numbers;
    this.#prefixesMax = prefixesMax;
    this.#relearnAfterResponses = relearnAfterResponses;
  }

  read(
    bytes: Uint8Array,
    { isOpenMetrics, samplesMax }: ExpositionOptions,
    onSample: SampleCallback,
  ): ExpositionReport {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const number = this.#numberScanner;
    const store = this.#store;
    if (++this.#responseCount > this.#relearnAfterResponses && this.#isFull) this.#clearPrefixes();
    const report = createReport();
    this.#report = report;
    this.#comments.clear();
    let previous: LinePrefix | undefined;
    let expected = this.#first;
    for (let at = 0; at < bytes.length; ) {
      const first = bytes[at];
      if (isSpace(first)) {
        at++;
        continue;
      }
      if (first === HASH) {
        if (isOpenMetrics && isAt(bytes, at, END)) {
          report.isWhole = true;
          return report;
        }
        this.#comments.set(bytes[at + 2] ?? 0, at);
        at = findNextLine(bytes, at);
        continue;
      }
      let prefix = expected;
      const isExpected =
        prefix !== undefined &&
        areBytesEqual(view, at, store.view, prefix.at, prefix.length) &&
        // There may be whitespace between the name and the labels.
        bytes[at + prefix.length] !== OPEN_BRACE;
      if (prefix === undefined || !isExpected) {
        const valueAt = this.#findValue(bytes, at);
        prefix = valueAt < 0 ? undefined : this.#findPrefix(view, bytes, at, valueAt);
        if (prefix === undefined) {
          at = findNextLine(bytes, at);
          continue;
        }
        if (prefix.at !== NOT_STORED) {
          if (previous === undefined) this.#first = prefix;
          else previous.next = prefix;
        }
      }
      if (report.samples >= samplesMax) {
        report.isCut = true;
        return report;
      }
      previous = prefix;
      expected = prefix.next;
      const valueAt = at + prefix.length;
      if (number.scan(bytes, valueAt, LF)) {
        onSample(prefix.series, number.value, number.decimals, Number.NaN);
        report.samples++;
        at = number.end + 1;
      } else {
        at = this.#readSampleSlowPath(bytes, at, valueAt, prefix.series, isOpenMetrics, onSample);
      }
    }
    report.isWhole = !isOpenMetrics;
    return report;
  }

  /** Returns the position of the line's value; -1 if the line must be skipped. */
  #findValue(bytes: Uint8Array, at: number): number {
    const nameEnd = findNameEnd(bytes, at);
    const name = this.#names.decode(bytes, at, nameEnd) || parseQuotedMetric(bytes, at);
    let isWanted = this.#wanted.get(name);
    if (isWanted === undefined) {
      if (this.#wanted.size >= NAMES_MAX) this.#wanted.clear();
      isWanted = name === "" || this.#registry.isWanted(name);
      this.#wanted.set(name, isWanted);
    }
    if (!isWanted) return -1;
    const valueAt = name === "" ? -1 : findValueStart(bytes, nameEnd);
    if (valueAt < 0) this.#reportMalformed(bytes, at);
    return valueAt;
  }

  /**
   * Looks up a line's prefix, and stores it if it is new. Returns undefined if the series is invalid or has no number.
   */
  #findPrefix(view: DataView, bytes: Uint8Array, at: number, valueAt: number): LinePrefix | undefined {
    const key = hash(bytes, at, valueAt);
    const bucket = this.#prefixes.get(key);
    const length = valueAt - at;
    const prefix = bucket?.find(
      (text) => text.length === length && areBytesEqual(view, at, this.#store.view, text.at, length),
    );
    if (prefix !== undefined) return prefix;
    const nameEnd = findNameEnd(bytes, at);
    const labels = parseLabels(bytes, nameEnd, valueAt);
    if (labels === undefined) {
      this.#reportMalformed(bytes, at);
      return undefined;
    }
    const metric = decodeText(bytes, at, nameEnd) || parseQuotedMetric(bytes, at);
    const series = this.#registry.assignNumber({
      metric,
      labels,
      ...parseFamily(bytes, this.#comments.values(), metric),
    });
    if (series < 0) {
      this.#report.unplaced++;
      return undefined;
    }
    const text: LinePrefix = { at: this.#store.used, length, series, next: undefined };
    this.#isFull = this.#prefixCount >= this.#prefixesMax || this.#store.used + length > PREFIX_BYTES_MAX;
    if (this.#isFull || (bucket?.length ?? 0) >= COLLISIONS_MAX) return { ...text, at: NOT_STORED };
    this.#store.add(bytes, at, valueAt);
    this.#prefixCount++;
    if (bucket === undefined) this.#prefixes.set(key, [text]);
    else bucket.push(text);
    return text;
  }

  #clearPrefixes(): void {
    this.#store.clear();
    this.#prefixes.clear();
    this.#prefixCount = 0;
    this.#isFull = false;
    this.#responseCount = 0;
    this.#first = undefined;
  }

  /** Reads a value with a timestamp, an exemplar, or an unusual format. Returns the position of the next line. */
  #readSampleSlowPath(
    bytes: Uint8Array,
    at: number,
    valueAt: number,
    series: number,
    isOpenMetrics: boolean,
    onSample: SampleCallback,
  ): number {
    const next = findNextLine(bytes, valueAt);
    const [valueText = "", time = "#"] = decodeText(bytes, valueAt, next)
      .trim()
      .split(/[ \t]+/, 2);
    const value = parseNumber(valueText);
    const timeMs = time.startsWith("#") ? Number.NaN : parseNumber(time) * (isOpenMetrics ? 1_000 : 1);
    const hasValidTime = time.startsWith("#") || !Number.isNaN(timeMs);
    if (!hasValidTime || (Number.isNaN(value) && !NOT_FINITE.test(valueText))) {
      this.#reportMalformed(bytes, at);
      return next;
    }
    onSample(series, value, countDecimals(valueText), timeMs);
    this.#report.samples++;
    return next;
  }

  #reportMalformed(bytes: Uint8Array, at: number): void {
    this.#report.malformed++;
    if (this.#report.error !== "") return;
    const line = decodeText(bytes, at, Math.min(findNextLine(bytes, at), at + EXCERPT_BYTES)).trimEnd();
    this.#report.error = `invalid sample line: ${quoteName(line)}`;
  }
}

function createReport(): Mutable<ExpositionReport> {
  return { samples: 0, unplaced: 0, malformed: 0, error: "", isCut: false, isWhole: false };
}

function findNextLine(bytes: Uint8Array, at: number): number {
  const end = bytes.indexOf(LF, at);
  return end < 0 ? bytes.length : end + 1;
}
