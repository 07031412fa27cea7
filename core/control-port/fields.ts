/** Fields shared by several request bodies. */
import { z } from "zod";
import { estimateMatchCost, splitList } from "../config/host-pattern.js";

/** Maximum number of patterns, enough for a selection of several thousand hosts. */
const PATTERNS_MAX = 10_000;
/**
 * Maximum cost of matching one name; see estimateMatchCost. Silences are matched whenever alerts are evaluated, where
 * time slices would not help, so the cost of a request is limited instead.
 */
const MATCH_COST_MAX = 50;
export const COSTLY_PATTERNS_MESSAGE = `the patterns would take too long to match, expected at most ${MATCH_COST_MAX} short patterns with * or ?, and fewer if they also contain lists such as [01-04]`;

/** Whether patterns from a request can be matched against all hosts without delaying alerts. */
export function isCheapToMatch(patterns: readonly string[]): boolean {
  return patterns.flatMap(splitList).length <= PATTERNS_MAX && estimateMatchCost(patterns) <= MATCH_COST_MAX;
}

/** Creates the schema for a list of name patterns, such as node[01-04] or gpu*. */
export const namePatterns = () =>
  z
    .array(z.string().min(1).max(512, { abort: true }))
    .min(1)
    .max(PATTERNS_MAX)
    .refine(isCheapToMatch, COSTLY_PATTERNS_MESSAGE);

/** Creates the schema for a single line of text, which is stored verbatim and escaped whenever it is output. */
export const singleLine = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax)
    .regex(/^\P{Cc}*$/u, "expected one line without control characters");
