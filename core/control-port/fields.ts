/** Fields shared by several request bodies. */
import { z } from "zod";
import { hasWildcard } from "../config/glob.js";
import { splitList } from "../config/host-pattern.js";

/** Maximum number of patterns, enough for a selection of several thousand hosts. */
const PATTERNS_MAX = 10_000;
/**
 * Maximum numbers of host lists and wildcard patterns. Plain names are cheap to look up, but these patterns must be
 * matched against every host, and silences repeat the match regularly.
 */
const LISTS_MAX = 500;
const WILDCARDS_MAX = 50;

/** Creates the schema for a list of name patterns, such as node[01-04] or gpu*. */
export const namePatterns = () =>
  z
    .array(z.string().min(1).max(512))
    .min(1)
    .max(PATTERNS_MAX)
    .refine((patterns) => {
      const all = patterns.flatMap(splitList);
      return all.filter(hasList).length <= LISTS_MAX && all.filter(hasWildcard).length <= WILDCARDS_MAX;
    }, `expected at most ${LISTS_MAX} lists such as node[01-04], and ${WILDCARDS_MAX} patterns with * or ?`);

const hasList = (pattern: string) => pattern.includes("[");

/** Creates the schema for a single line of text, which is stored verbatim and escaped whenever it is output. */
export const singleLine = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax)
    .regex(/^\P{Cc}*$/u, "expected one line without control characters");
