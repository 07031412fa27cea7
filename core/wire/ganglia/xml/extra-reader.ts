/**
 * Reads the content of METRIC and METRICS:
 *
 *   <EXTRA_DATA> <EXTRA_ELEMENT NAME VAL/>* </EXTRA_DATA>
 */
import type { ExtraPair } from "../../../model/hosts/metric.js";
import { CUT, FAULT, isTagAt, LESS, skipSpace } from "./characters.js";
import type { ReaderLimits } from "./limits.js";
import { TagScanner } from "./tag-scanner.js";

const ELEMENT = "<EXTRA_ELEMENT";
const OTHERS = ["<EXTRA_DATA", "</EXTRA_DATA", "</EXTRA_ELEMENT"];
const LONGEST = "</EXTRA_ELEMENT".length;

export class ExtraReader {
  /** Describes the error after read() has returned FAULT. */
  fault = "";
  readonly #content: readonly string[];
  readonly #closing: string;
  readonly #pairsMax: number;
  readonly #tag: TagScanner;

  /** @param closing the beginning of the element's end tag: "</METRIC" */
  constructor(closing: string, limits: ReaderLimits) {
    this.#closing = closing;
    this.#content = [closing, ELEMENT, ...OTHERS];
    this.#pairsMax = limits.extraPairsMax;
    this.#tag = new TagScanner(limits.attributeBytesMax);
  }

  release(): void {
    this.#tag.release();
  }

  /**
   * @param start first position after the start tag
   * @param extra receives the pairs
   * @returns the position after the end tag, or CUT, or FAULT
   */
  read(bytes: Uint8Array, start: number, extra: ExtraPair[]): number {
    const tag = this.#tag;
    let at = start;
    for (;;) {
      at = skipSpace(bytes, at);
      if (at >= bytes.length) return CUT;
      if (bytes[at] !== LESS) return this.#fail(FAULT, "text between the tags of a metric");
      const word = this.#content.find((candidate) => isTagAt(bytes, at, candidate));
      if (word === undefined) {
        // An incomplete document may end within a tag.
        return bytes.length - at <= LONGEST ? CUT : this.#fail(FAULT, "a metric is not closed");
      }
      const next = tag.scan(bytes, at + word.length);
      if (next < 0) return this.#fail(next, tag.fault);
      if (word === this.#closing) return next;
      if (word === ELEMENT && tag.has("NAME") && tag.has("VAL") && extra.length < this.#pairsMax) {
        extra.push([tag.text("NAME", ""), tag.text("VAL", "")]);
      }
      at = next;
    }
  }

  #fail(result: number, reason: string): number {
    this.fault = reason;
    return result;
  }
}
