/**
 * Reads the answers of exporters: Prometheus's text format and OpenMetrics 1.0.
 *
 * Similar nodes return the same series in the same order, and only values differ. The text before each value is therefore
 * stored once for all of them, together with the text that followed it. Usually, comparing bytes is enough to find the
 * series, without creating strings. Unwanted metrics are skipped by name. The stored texts only affect the speed, never the
 * result.
 */
import type { LabelPair } from "../../model/hosts/column-name.js";
import { quoteName } from "../../model/hosts/names.js";
import { decimalsOf, parseNumber } from "../../model/hosts/number-text.js";
import { decodeText, hash, TextCache } from "../ganglia/text.js";
import { ByteStore, HASH, isAt, isSpace, LF, sameBytes } from "../ganglia/xml/characters.js";
import { NumberScan } from "../ganglia/xml/number-scan.js";
import { type FamilyFacts, familyOf } from "./family.js";
import { endOfName, labelsOf, OPEN, quotedMetric, startOfValue } from "./series-text.js";

export interface ExposedSeries extends FamilyFacts {
  /** The name of its samples. */
  readonly metric: string;
  readonly labels: readonly LabelPair[];
}

/** Assigns numbers to series. */
export interface SeriesNumbers {
  /** Whether samples with this name are wanted. Called occasionally; the answer must not change. */
  isWanted(metric: string): boolean;
  /** @returns the permanent number of the series; negative if there is no space, and called again next time */
  numberOf(series: ExposedSeries): number;
}

/**
 * @param value NaN if the sender has no value, or an infinite one
 * @param decimals see number-text
 * @param timeMs epoch ms; NaN if the sample has no timestamp
 */
export type SampleTaker = (series: number, value: number, decimals: number, timeMs: number) => void;

export interface ExpositionOptions {
  readonly isOpenMetrics: boolean;
  /** Maximum number of wanted samples; reading ends there. */
  readonly samplesMax: number;
}

export interface ExpositionReport {
  /** Number of samples passed on. */
  readonly samples: number;
  /** Number of wanted samples whose series has no number. */
  readonly unplaced: number;
  /** Number of skipped lines with an invalid format. */
  readonly malformed: number;
  /** The first of them; "" if there is none. */
  readonly fault: string;
  /** There were more samples than allowed. */
  readonly isCut: boolean;
  /** Whether the answer is complete; OpenMetrics marks the end. */
  readonly isWhole: boolean;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** The text from the beginning of a line to its value. */
interface KnownText {
  /** Position in the store; NOT_KEPT if there was no space. */
  readonly at: number;
  readonly length: number;
  readonly series: number;
  /** The text that followed it last time. */
  next: KnownText | undefined;
}

/**
 * Enough for 1,400 hosts with 8 GPUs that each have their own labels. Further texts are not stored, which only costs time.
 */
const TEXTS_MAX = 300_000;
const TEXT_BYTES_MAX = 64 * 2 ** 20;
/**
 * If there is no space, all texts are learnt again after this many answers, because labels such as job numbers never
 * return. With a lower number, a cluster that always needs more space would do little else.
 */
const ANSWERS_REMEMBERED = 100_000;
/** Maximum number of texts with the same hash. More than a few are an attack that causes long searches. */
const ALIKE_MAX = 16;
const NAMES_MAX = 10_000;
const NAMES_CACHED = 4_096;

const NOT_KEPT = -1;
const EXCERPT_BYTES = 100;

const NO_NUMBER = /^[+-]?(?:nan|inf|infinity)$/i;
const END = "# EOF";

export class ExpositionReader {
  readonly #numbers: SeriesNumbers;
  readonly #textsMax: number;
  readonly #answersRemembered: number;
  readonly #number = new NumberScan();
  readonly #names = new TextCache(NAMES_CACHED);
  readonly #wanted = new Map<string, boolean>();
  readonly #store = new ByteStore();
  readonly #texts = new Map<number, KnownText[]>();
  #textCount = 0;
  #isFull = false;
  /** Number of answers since all texts were forgotten. */
  #answers = 0;
  #first: KnownText | undefined;
  /** Position of the latest comment of each kind, by its third byte. They describe the family of a new series. */
  readonly #comments = new Map<number, number>();
  #report: Mutable<ExpositionReport> = newReport();

  constructor(numbers: SeriesNumbers, { textsMax = TEXTS_MAX, answersRemembered = ANSWERS_REMEMBERED } = {}) {
    this.#numbers = numbers;
    this.#textsMax = textsMax;
    this.#answersRemembered = answersRemembered;
  }

  read(bytes: Uint8Array, { isOpenMetrics, samplesMax }: ExpositionOptions, take: SampleTaker): ExpositionReport {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const number = this.#number;
    const store = this.#store;
    if (++this.#answers > this.#answersRemembered && this.#isFull) this.#forget();
    const report = newReport();
    this.#report = report;
    this.#comments.clear();
    let before: KnownText | undefined;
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
        at = nextLine(bytes, at);
        continue;
      }
      let known = expected;
      const isExpected =
        known !== undefined &&
        sameBytes(view, at, store.view, known.at, known.length) &&
        // There may be white space between name and labels.
        bytes[at + known.length] !== OPEN;
      if (known === undefined || !isExpected) {
        const valueAt = this.#valueAfterName(bytes, at);
        known = valueAt < 0 ? undefined : this.#find(view, bytes, at, valueAt);
        if (known === undefined) {
          at = nextLine(bytes, at);
          continue;
        }
        if (known.at !== NOT_KEPT) {
          if (before === undefined) this.#first = known;
          else before.next = known;
        }
      }
      if (report.samples >= samplesMax) {
        report.isCut = true;
        return report;
      }
      before = known;
      expected = known.next;
      const valueAt = at + known.length;
      if (number.scan(bytes, valueAt, LF)) {
        take(known.series, number.value, number.decimals, Number.NaN);
        report.samples++;
        at = number.end + 1;
      } else {
        at = this.#takeSlowly(bytes, at, valueAt, known.series, isOpenMetrics, take);
      }
    }
    report.isWhole = !isOpenMetrics;
    return report;
  }

  /** @returns position of the value; -1 if the line must be skipped */
  #valueAfterName(bytes: Uint8Array, at: number): number {
    const nameEnd = endOfName(bytes, at);
    const name = this.#names.decode(bytes, at, nameEnd) || quotedMetric(bytes, at);
    let isWanted = this.#wanted.get(name);
    if (isWanted === undefined) {
      if (this.#wanted.size >= NAMES_MAX) this.#wanted.clear();
      isWanted = name === "" || this.#numbers.isWanted(name);
      this.#wanted.set(name, isWanted);
    }
    if (!isWanted) return -1;
    const valueAt = name === "" ? -1 : startOfValue(bytes, nameEnd);
    if (valueAt < 0) this.#malformed(bytes, at);
    return valueAt;
  }

  /** @returns undefined if the series has no number */
  #find(view: DataView, bytes: Uint8Array, at: number, valueAt: number): KnownText | undefined {
    const key = hash(bytes, at, valueAt);
    const alike = this.#texts.get(key);
    const length = valueAt - at;
    const known = alike?.find(
      (text) => text.length === length && sameBytes(view, at, this.#store.view, text.at, length),
    );
    if (known !== undefined) return known;
    const nameEnd = endOfName(bytes, at);
    const labels = labelsOf(bytes, nameEnd, valueAt);
    if (labels === undefined) {
      this.#malformed(bytes, at);
      return undefined;
    }
    const metric = decodeText(bytes, at, nameEnd) || quotedMetric(bytes, at);
    const series = this.#numbers.numberOf({ metric, labels, ...familyOf(bytes, this.#comments.values(), metric) });
    if (series < 0) {
      this.#report.unplaced++;
      return undefined;
    }
    const text: KnownText = { at: this.#store.used, length, series, next: undefined };
    this.#isFull = this.#textCount >= this.#textsMax || this.#store.used + length > TEXT_BYTES_MAX;
    if (this.#isFull || (alike?.length ?? 0) >= ALIKE_MAX) return { ...text, at: NOT_KEPT };
    this.#store.add(bytes, at, valueAt);
    this.#textCount++;
    if (alike === undefined) this.#texts.set(key, [text]);
    else alike.push(text);
    return text;
  }

  #forget(): void {
    this.#store.clear();
    this.#texts.clear();
    this.#textCount = 0;
    this.#isFull = false;
    this.#answers = 0;
    this.#first = undefined;
  }

  /** Reads a value with a timestamp, an exemplar, or in another format. @returns the next line */
  #takeSlowly(
    bytes: Uint8Array,
    at: number,
    valueAt: number,
    series: number,
    isOpenMetrics: boolean,
    take: SampleTaker,
  ): number {
    const next = nextLine(bytes, valueAt);
    const [valueText = "", time = "#"] = decodeText(bytes, valueAt, next)
      .trim()
      .split(/[ \t]+/, 2);
    const value = parseNumber(valueText);
    const timeMs = time.startsWith("#") ? Number.NaN : parseNumber(time) * (isOpenMetrics ? 1_000 : 1);
    const isTimed = time.startsWith("#") || !Number.isNaN(timeMs);
    if (!isTimed || (Number.isNaN(value) && !NO_NUMBER.test(valueText))) {
      this.#malformed(bytes, at);
      return next;
    }
    take(series, value, decimalsOf(valueText), timeMs);
    this.#report.samples++;
    return next;
  }

  #malformed(bytes: Uint8Array, at: number): void {
    this.#report.malformed++;
    if (this.#report.fault !== "") return;
    const line = decodeText(bytes, at, Math.min(nextLine(bytes, at), at + EXCERPT_BYTES)).trimEnd();
    this.#report.fault = `not a sample: ${quoteName(line)}`;
  }
}

function newReport(): Mutable<ExpositionReport> {
  return { samples: 0, unplaced: 0, malformed: 0, fault: "", isCut: false, isWhole: false };
}

function nextLine(bytes: Uint8Array, at: number): number {
  const end = bytes.indexOf(LF, at);
  return end < 0 ? bytes.length : end + 1;
}
