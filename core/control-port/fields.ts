/** Fields that the bodies of several requests have. */
import { z } from "zod";
import { hasWildcard } from "../config/glob.js";
import { splitList } from "../config/host-pattern.js";

/** Some thousand hosts of a selection. */
const PATTERNS_MAX = 10_000;
/** The others are names, which take no time to find. These are compared with each host, for silences again and again. */
const LISTS_MAX = 500;
const WILDCARDS_MAX = 50;

/** node[01-04], gpu* */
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

/** One line, kept as written and encoded at each way out. */
export const lineOf = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax)
    .regex(/^\P{Cc}*$/u, "expected one line without control characters");
