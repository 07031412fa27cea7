/**
 * Parses a METRIC element with its extra data.
 *
 *   <METRIC NAME VAL TYPE UNITS TN TMAX DMAX SLOPE SOURCE>
 *     <EXTRA_DATA> <EXTRA_ELEMENT NAME VAL/>* </EXTRA_DATA>
 *   </METRIC>
 */
import { type ExtraPair, isMetricType, isSlope, kindOf, type MetricMeta } from "../../../model/hosts/metric.js";
import { nameFault, quoteName } from "../../../model/hosts/names.js";
import { decimalsOf, parseNumber } from "../../../model/hosts/number-text.js";
import { skipSpace } from "./characters.js";
import type { ElementPlace } from "./cluster-memory.js";
import { ExtraReader } from "./extra-reader.js";
import type { ReaderLimits } from "./limits.js";
import { TagScanner } from "./tag-scanner.js";

const OPENING = "<METRIC";
const CLOSING = "</METRIC";

export class MetricScanner {
  /** Describes the error after scan() has returned FAULT. */
  fault = "";
  /** Why only this metric must be skipped; "" if it is valid. */
  rejection = "";
  meta: MetricMeta | undefined;
  isText = false;
  text = "";
  /** NaN for "nan", "inf" and anything else that is not a number. */
  value = Number.NaN;
  decimals = 0;
  /** Seconds since the value was measured. */
  tnS = 0;
  /** Of the element with VAL and TN, see TagScanner. */
  place: ElementPlace | undefined;

  readonly #tag: TagScanner;
  readonly #extra: ExtraReader;

  constructor(limits: ReaderLimits) {
    this.#tag = new TagScanner(limits.attributeBytesMax);
    this.#extra = new ExtraReader(CLOSING, limits);
  }

  /**
   * @param at position of "<METRIC"
   * @returns the position after the element and its white space, or CUT, or FAULT
   */
  scan(bytes: Uint8Array, at: number): number {
    const tag = this.#tag;
    let next = tag.scan(bytes, at + OPENING.length);
    if (next < 0) return this.#fail(next, tag.fault);
    const extra: ExtraPair[] = [];
    if (!tag.selfClosing) {
      next = this.#extra.read(bytes, next, extra);
      if (next < 0) return this.#fail(next, this.#extra.fault);
    }
    this.#interpret(extra);
    const end = skipSpace(bytes, next);
    this.place = tag.place(at, end, "VAL", "TN");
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
    this.rejection = metricFault(tag, name, type);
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
    this.isText = kindOf(type) === "text";
    this.text = tag.text("VAL", "");
    this.value = this.isText ? Number.NaN : parseNumber(this.text);
    this.decimals = this.isText ? 0 : decimalsOf(this.text);
    // TN is negative if the clock was set back.
    this.tnS = Math.max(0, tag.integer("TN", 0));
  }

  #fail(result: number, reason: string): number {
    // A tag that is malformed after the name still identifies the metric.
    this.fault = `metric ${quoteName(this.#tag.text("NAME", ""))}: ${reason}`;
    return result;
  }
}

function metricFault(tag: TagScanner, name: string, type: string): string {
  if (!tag.has("NAME") || !tag.has("VAL") || !tag.has("TYPE"))
    return `metric ${quoteName(name)} lacks NAME, VAL or TYPE`;
  const fault = nameFault(name);
  if (fault !== undefined) return `the metric name ${quoteName(name)} is rejected: ${fault}`;
  if (!isMetricType(type))
    return `metric ${quoteName(name)} has TYPE ${quoteName(type)}, which is not one of Ganglia's`;
  if (Number.isNaN(tag.integer("TN", 0))) return `metric ${quoteName(name)} has a TN that is not a number`;
  return "";
}
