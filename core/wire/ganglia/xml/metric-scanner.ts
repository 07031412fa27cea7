/**
 * Parses a METRIC element with its extra data.
 *
 *   <METRIC NAME VAL TYPE UNITS TN TMAX DMAX SLOPE SOURCE>
 *     <EXTRA_DATA> <EXTRA_ELEMENT NAME VAL/>* </EXTRA_DATA>
 *   </METRIC>
 */
import { type ExtraPair, getValueKind, isMetricType, isSlope, type MetricMeta } from "../../../model/hosts/metric.js";
import { findNameProblem, quoteName } from "../../../model/hosts/names.js";
import { countDecimals, parseNumber } from "../../../model/hosts/number-text.js";
import { skipSpace } from "./characters.js";
import type { ElementSpan } from "./cluster-cache.js";
import { ExtraReader } from "./extra-reader.js";
import type { ReaderLimits } from "./limits.js";
import { TagScanner } from "./tag-scanner.js";

const OPEN_TAG = "<METRIC";
const CLOSE_TAG = "</METRIC";

/** Parses one METRIC element at a time, and exposes the result in its fields. */
export class MetricScanner {
  /** Describes the error after scan() has returned MALFORMED. */
  error = "";
  /** The reason for skipping this metric (the rest of the host is still read); "" if the metric is valid. */
  rejection = "";
  meta: MetricMeta | undefined;
  isText = false;
  text = "";
  /** NaN for "nan", "inf" and anything else that is not a number. */
  value = Number.NaN;
  decimals = 0;
  /** Seconds since the value was measured. */
  tnS = 0;
  /** Positions of the element and of its VAL and TN values; see TagScanner. */
  span: ElementSpan | undefined;

  readonly #tag: TagScanner;
  readonly #extra: ExtraReader;

  constructor(limits: ReaderLimits) {
    this.#tag = new TagScanner(limits.attributeBytesMax);
    this.#extra = new ExtraReader(CLOSE_TAG, limits);
  }

  /**
   * Parses the element at this position.
   * @param at position of "<METRIC"
   * @returns the position after the element and its trailing whitespace, TRUNCATED, or MALFORMED
   */
  scan(bytes: Uint8Array, at: number): number {
    const tag = this.#tag;
    let next = tag.scan(bytes, at + OPEN_TAG.length);
    if (next < 0) return this.#fail(next, tag.error);
    const extra: ExtraPair[] = [];
    if (!tag.selfClosing) {
      next = this.#extra.read(bytes, next, extra);
      if (next < 0) return this.#fail(next, this.#extra.error);
    }
    this.#interpret(extra);
    const end = skipSpace(bytes, next);
    this.span = tag.getSpan(at, end, "VAL", "TN");
    return end;
  }

  release(): void {
    this.#tag.release();
    this.#extra.release();
  }

  #interpret(extra: readonly ExtraPair[]): void {
    const tag = this.#tag;
    const name = tag.text("NAME", "");
    const type = tag.text("TYPE", "");
    const slope = tag.text("SLOPE", "");
    this.meta = undefined;
    this.rejection = validateMetric(tag, name, type);
    if (this.rejection !== "" || !isMetricType(type)) return;
    this.meta = {
      name,
      type,
      units: tag.text("UNITS", ""),
      slope: isSlope(slope) ? slope : "unspecified",
      tmaxS: tag.seconds("TMAX"),
      dmaxS: tag.seconds("DMAX"),
      extra,
    };
    this.isText = getValueKind(type) === "text";
    this.text = tag.text("VAL", "");
    this.value = this.isText ? Number.NaN : parseNumber(this.text);
    this.decimals = this.isText ? 0 : countDecimals(this.text);
    // TN is negative if the clock was set back.
    this.tnS = Math.max(0, tag.integer("TN", 0));
  }

  #fail(result: number, reason: string): number {
    // Even a malformed tag identifies the metric, provided that the error comes after the name.
    this.error = `metric ${quoteName(this.#tag.text("NAME", ""))}: ${reason}`;
    return result;
  }
}

function validateMetric(tag: TagScanner, name: string, type: string): string {
  if (!tag.has("NAME") || !tag.has("VAL") || !tag.has("TYPE"))
    return `metric ${quoteName(name)} is missing NAME, VAL or TYPE`;
  const error = findNameProblem(name);
  if (error !== undefined) return `invalid metric name ${quoteName(name)}: ${error}`;
  if (!isMetricType(type)) return `metric ${quoteName(name)} has unknown TYPE ${quoteName(type)}`;
  if (Number.isNaN(tag.integer("TN", 0))) return `metric ${quoteName(name)} has a non-numeric TN`;
  return "";
}
