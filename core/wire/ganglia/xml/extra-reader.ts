/**
 * Reads the content of METRIC and METRICS:
 *
 *   <EXTRA_DATA> <EXTRA_ELEMENT NAME VAL/>* </EXTRA_DATA>
 */
import type { ExtraPair } from "../../../model/hosts/metric.js";
import { isTagAt, LESS_THAN, MALFORMED, skipSpace, TRUNCATED } from "./characters.js";
import type { ReaderLimits } from "./limits.js";
import { TagScanner } from "./tag-scanner.js";

const EXTRA_ELEMENT_TAG = "<EXTRA_ELEMENT";
const IGNORED_TAGS = ["<EXTRA_DATA", "</EXTRA_DATA", "</EXTRA_ELEMENT"];
const TAG_LENGTH_MAX = "</EXTRA_ELEMENT".length;

/** Parses the extra key-value pairs of a METRIC or METRICS element. */
export class ExtraReader {
  /** Describes the error after read() has returned MALFORMED. */
  error = "";
  readonly #allowedTags: readonly string[];
  readonly #closing: string;
  readonly #pairsMax: number;
  readonly #tag: TagScanner;

  /**
   * Creates a reader for one kind of element.
   * @param closing the beginning of the element's end tag, such as "</METRIC"
   */
  constructor(closing: string, limits: ReaderLimits) {
    this.#closing = closing;
    this.#allowedTags = [closing, EXTRA_ELEMENT_TAG, ...IGNORED_TAGS];
    this.#pairsMax = limits.extraPairsMax;
    this.#tag = new TagScanner(limits.attributeBytesMax);
  }

  release(): void {
    this.#tag.release();
  }

  /**
   * Reads the content of an element, up to and including its end tag.
   * @param start first position after the start tag
   * @param extra receives the pairs
   * @returns the position after the end tag, TRUNCATED, or MALFORMED
   */
  read(bytes: Uint8Array, start: number, extra: ExtraPair[]): number {
    const tag = this.#tag;
    let at = start;
    for (;;) {
      at = skipSpace(bytes, at);
      if (at >= bytes.length) return TRUNCATED;
      if (bytes[at] !== LESS_THAN) return this.#fail(MALFORMED, "unexpected text inside a METRIC element");
      const word = this.#allowedTags.find((candidate) => isTagAt(bytes, at, candidate));
      if (word === undefined) {
        // An incomplete document may end in the middle of a tag.
        return bytes.length - at <= TAG_LENGTH_MAX ? TRUNCATED : this.#fail(MALFORMED, "unclosed METRIC element");
      }
      const next = tag.scan(bytes, at + word.length);
      if (next < 0) return this.#fail(next, tag.error);
      if (word === this.#closing) return next;
      if (word === EXTRA_ELEMENT_TAG && tag.has("NAME") && tag.has("VAL") && extra.length < this.#pairsMax) {
        extra.push([tag.text("NAME", ""), tag.text("VAL", "")]);
      }
      at = next;
    }
  }

  #fail(result: number, reason: string): number {
    this.error = reason;
    return result;
  }
}
