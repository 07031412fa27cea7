import { decodeText } from "../ganglia/text.js";
import { LF } from "../ganglia/xml/characters.js";
import { toPlainName, unescapeText } from "./series-text.js";

export interface FamilyFacts {
  /** The HELP text; "" if unknown. */
  readonly help: string;
  readonly unit: string;
  /** Whether the value only increases. */
  readonly isCounter: boolean;
}

const COMMENT = /^#[ \t]+(HELP|TYPE|UNIT)[ \t]+([^ \t]+)(.*)$/;
/** Maximum length of a comment; longer comments are truncated. */
const COMMENT_BYTES_MAX = 4_096;
/** Matches the suffixes that a sample name may add to its family name. */
const SUFFIX = /^(?:_(?:total|created|bucket|sum|count|gcount|gsum|info))?$/;
/** Suffixes of monotonically increasing samples, by metric type. */
const COUNTER_SUFFIXES: ReadonlyMap<string, RegExp> = new Map([
  ["counter", /^(?:_total)?$/],
  ["histogram", /^_(?:bucket|sum|count)$/],
  ["summary", /^_(?:sum|count)$/],
]);

/**
 * Reads the metadata of a metric from the comments above it.
 * @param comments positions of the comments that may describe the metric
 * @param metric the metric name as it appears on the sample lines
 */
export function parseFamily(bytes: Uint8Array, comments: Iterable<number>, metric: string): FamilyFacts {
  let [help, unit, isCounter] = ["", "", false];
  for (const start of comments) {
    const lineEnd = bytes.indexOf(LF, start);
    const end = Math.min(lineEnd < 0 ? bytes.length : lineEnd, start + COMMENT_BYTES_MAX);
    const match = COMMENT.exec(decodeText(bytes, start, end));
    const [, kind, rawName = "", untrimmed = ""] = match ?? [];
    const family = rawName.startsWith('"') ? toPlainName(unescapeText(rawName.slice(1, -1))) : rawName;
    const text = untrimmed.trim();
    if (match === null || !metric.startsWith(family)) continue;
    const suffix = metric.slice(family.length);
    if (!SUFFIX.test(suffix)) continue;
    if (kind === "HELP") help = unescapeText(text);
    else if (kind === "UNIT") unit = text;
    else isCounter = COUNTER_SUFFIXES.get(text)?.test(suffix) ?? false;
  }
  return { help, unit, isCounter };
}
